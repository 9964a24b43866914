package vaultsnapshot.cli.selection;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ProgressLine;
import vaultsnapshot.core.archive.ArchiveCursor;
import vaultsnapshot.recovery.snapshot.unpacked.UnpackedArchive;

/** Shows the progress of each pass over an unpacked snapshot, as bytes read or entries done. */
public final class SnapshotProgress {
  private final ProgressLine line;

  /** Several passes can run at the same time, but only the first uses the line. */
  private final AtomicBoolean isLineTaken = new AtomicBoolean();

  private boolean showsEntryCount;

  SnapshotProgress(CommandContext context) {
    this.line = new ProgressLine(context);
  }

  ArchiveCursor startPass(UnpackedArchive archive) {
    if (showsEntryCount || isLineTaken.getAndSet(true)) {
      return archive.openCursor(_ -> {}, () -> {});
    }
    return archive.openCursor(
        line.forStage("Reading", archive.stateSizeBytes()),
        () -> {
          line.clear();
          isLineTaken.set(false);
        });
  }

  /**
   * Permanently switches from bytes to entries, for work in which reading takes only a small part
   * of the time. The result takes the number of entries done so far.
   */
  public IntConsumer countEntries(String stage, Optional<Integer> total) {
    showsEntryCount = true;
    return done -> line.showEntryCount(stage, done, total);
  }

  public void clear() {
    line.clear();
  }
}
