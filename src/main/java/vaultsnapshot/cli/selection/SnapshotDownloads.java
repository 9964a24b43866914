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
 * Downloads a series of snapshots, at most one ahead of the caller. Only the caller's thread
 * decrypts them, so a download never asks for keys.
 */
public final class SnapshotDownloads implements AutoCloseable {
  /**
   * Prefetch only with this multiple of the snapshot's size free: the caller keeps up to three
   * unpacked snapshots, and a fourth must not take their disk space.
   */
  private static final int FREE_SPACE_FACTOR = 10;

  private final CommandContext context;
  private final CatalogConnection store;
  private final Map<String, ListedSnapshot> successors = new HashMap<>();
  private final Map<String, Download> started = new HashMap<>();

  private record Download(ExecutorService thread, Future<TemporarySnapshot> copy) {}

  /**
   * Starts no download yet.
   *
   * @param series in the order in which the caller will probably fetch them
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
   * Returns a verified copy, which the caller closes. Only a plan needs the archive's hash, so that
   * is left to {@link TemporarySnapshot#hash}.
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
        // Retry without a parallel download, which frees disk space and bandwidth. Otherwise, the
        // retry reports the same error.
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
      // Renewing AWS credentials can prompt for an MFA code, so this thread sends the first
      // request.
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
