package vaultsnapshot.recovery.snapshot.storage;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import vaultsnapshot.core.archive.ArchiveContent;
import vaultsnapshot.core.tasks.Task;

/** Reads the entries of an archive on two threads, if the archive can be split. */
public final class ParallelScan {
  private ParallelScan() {}

  /** Reads one thread's share of the entries, which arrive in key order. */
  @FunctionalInterface
  public interface Worker {
    void read(EntryReader share) throws IOException;
  }

  /** Gives each entry to exactly one call of {@code worker}, and closes the archive. */
  public static void run(ArchiveContent archive, Worker worker) throws IOException {
    try (EntryReader first = new EntryReader(archive)) {
      Optional<ArchiveContent> rest = first.archive().split();
      if (rest.isEmpty()) {
        worker.read(first);
        return;
      }
      // After a failure, this waits for the other thread. ParallelCalls would interrupt it, which
      // closes the file's channel for every reader of the snapshot.
      try (EntryReader second = new EntryReader(rest.get());
          ExecutorService thread = Executors.newSingleThreadExecutor()) {
        Future<Boolean> other =
            thread.submit(() -> {
              worker.read(second);
              return true;
            });
        worker.read(first);
        Task.await(other);
      }
    } catch (InterruptedException interrupted) {
      // Report the interrupt as a read of the file does.
      Thread.currentThread().interrupt();
      throw new ClosedByInterruptException();
    }
  }
}
