package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.selection.SnapshotHistory.Entry;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoSupplier;

/**
 * Downloads a series of snapshots, and prefetches the next snapshot in the background while the
 * caller reads the current one. Only the caller's thread decrypts them, so a background download
 * never prompts for keys.
 */
public final class SnapshotDownloads implements AutoCloseable {
  /**
   * The free disk space that a prefetch requires, as a multiple of the snapshot's size. The caller
   * keeps up to three unpacked snapshots, and a fourth must not take the space that they need.
   */
  private static final int FREE_SPACE_FACTOR = 10;

  private final CommandContext context;
  private final SnapshotHistory history;
  private final Map<Entry, Entry> successors = new HashMap<>();
  private final Map<Entry, Download> prefetches = new HashMap<>();

  private record Download(ExecutorService executor, Future<UnpackedSnapshot> future) {}

  /** Takes the series in the order in which the caller will probably fetch it. Starts nothing. */
  public SnapshotDownloads(CommandContext context, SnapshotHistory history, List<Entry> series) {
    this.context = context;
    this.history = history;
    for (int i = 1; i < series.size(); i++) {
      successors.put(series.get(i - 1), series.get(i));
    }
  }

  /**
   * Returns a verified local copy, which the caller closes. A caller that plans from it must still
   * {@link UnpackedSnapshot#loadSha256 load its SHA-256}, and have {@code SnapshotGate} compare it
   * with its neighbors. Both are postponed, because they cost time and requests.
   */
  public UnpackedSnapshot fetch(Entry entry) throws IOException, InterruptedException {
    if (!prefetches.containsKey(entry)) {
      cancelPrefetches();
    }
    if (successors.containsKey(entry)) {
      prefetchIfPossible(successors.get(entry));
    }
    Download download = prefetches.get(entry);
    if (download != null) {
      try {
        UnpackedSnapshot snapshot = IoSupplier.await(download.future());
        prefetches.remove(entry);
        download.executor().close();
        return snapshot.postponeRaftChecks();
      } catch (DamagedArchiveException damaged) {
        prefetches.remove(entry);
        download.executor().close();
        throw damaged;
      } catch (IOException failure) {
        // The prefetch may have lacked disk space or bandwidth, so cancel all background downloads
        // and retry in the foreground. If the failure had another cause, the retry reports it.
        cancelPrefetches();
      }
    }
    return UnpackedSnapshot.unpack(context, history.snapshotOf(entry)).postponeRaftChecks();
  }

  private void prefetchIfPossible(Entry nextEntry) throws IOException, InterruptedException {
    // Searches skip pre-restore backups, and S3 can't serve an archived snapshot.
    if (nextEntry.isPreRestoreBackup()
        || nextEntry.isArchived()
        || context.temporaryDirectory().toFile().getUsableSpace()
            < FREE_SPACE_FACTOR * nextEntry.sizeBytes()) {
      return;
    }
    SelectedSnapshot selected;
    try {
      // Send the first request from the caller's thread, because renewing AWS credentials can
      // prompt for an MFA code.
      selected = history.snapshotOf(nextEntry);
    } catch (ExplainedException reportedByFetch) {
      return;
    }
    ExecutorService executor =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("download-ahead").factory());
    prefetches.put(
        nextEntry,
        new Download(
            executor, executor.submit(() -> UnpackedSnapshot.unpackSilently(context, selected))));
  }

  public void cancelPrefetches() throws IOException {
    for (Download download : prefetches.values()) {
      download.executor().shutdownNow();
      download.executor().close();
      if (download.future().state() == Future.State.SUCCESS) {
        download.future().resultNow().close();
      }
    }
    prefetches.clear();
  }

  @Override
  public void close() throws IOException {
    context.statusLine().erase();
    cancelPrefetches();
  }
}
