package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;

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
  private final CatalogConnection store;
  private final Map<String, ListedSnapshot> successors = new HashMap<>();
  private final Map<String, Download> started = new HashMap<>();

  private record Download(ExecutorService thread, Future<TemporarySnapshot> copy) {}

  /**
   * Prepares the downloads, without starting any.
   *
   * @param series the snapshots, in the order in which the caller will probably fetch them
   */
  public SnapshotDownloads(
      CommandContext context, CatalogConnection store, List<ListedSnapshot> series) {
    this.context = context;
    this.store = store;
    for (int i = 1; i < series.size(); i++) {
      successors.put(series.get(i - 1).name().key(), series.get(i));
    }
  }

  /**
   * Returns a verified local copy of the snapshot with this S3 key. The caller closes the copy. Its
   * SHA-256 isn't computed, because only a plan needs that; see {@link TemporarySnapshot#hash}.
   */
  public TemporarySnapshot fetch(String key) throws IOException, InterruptedException {
    if (!started.containsKey(key)) {
      cancel();
    }
    if (successors.containsKey(key)) {
      start(successors.get(key));
    }
    Download download = started.get(key);
    if (download != null) {
      try {
        TemporarySnapshot copy = Task.await(download.copy());
        started.remove(key);
        download.thread().close();
        return copy;
      } catch (DamagedArchiveException damaged) {
        started.remove(key);
        download.thread().close();
        throw damaged;
      } catch (IOException failure) {
        // The prefetch may have lacked disk space or bandwidth, so cancel all background downloads
        // and retry in the foreground. If the failure had another cause, the retry reports it.
        cancel();
      }
    }
    return TemporarySnapshot.copy(context, SnapshotInBucket.select(store, key));
  }

  private void start(ListedSnapshot next) throws IOException, InterruptedException {
    if (next.name().beforeRestore()
        || next.isArchived()
        || context.temporaryFolder().toFile().getUsableSpace()
            < FREE_SPACE_FACTOR * next.sizeBytes()) {
      return;
    }
    SelectedSnapshot selected;
    try {
      // Send the first request from the caller's thread, because renewing AWS credentials can
      // prompt for an MFA code.
      selected = SnapshotInBucket.select(store, next.name().key());
    } catch (ExplainedException reportedWhenItIsFetched) {
      return;
    }
    ExecutorService thread =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("download-ahead").factory());
    started.put(
        next.name().key(),
        new Download(
            thread, thread.submit(() -> TemporarySnapshot.copyInBackground(context, selected))));
  }

  /** Cancels the prefetch, and deletes its file. */
  public void cancel() throws IOException {
    for (Download download : started.values()) {
      download.thread().shutdownNow();
      download.thread().close();
      if (download.copy().state() == Future.State.SUCCESS) {
        download.copy().resultNow().close();
      }
    }
    started.clear();
  }

  @Override
  public void close() throws IOException {
    context.status().erase();
    cancel();
  }
}
