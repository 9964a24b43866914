package vaultsnapshot.recovery.snapshot.storage;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import vaultsnapshot.core.archive.ArchiveCursor;
import vaultsnapshot.core.tasks.IoSupplier;

/** Reads the entries of an archive on two threads, if the archive can be split. */
public final class ParallelScan {
  private ParallelScan() {}

  /** Reads one thread's part of the entries, in key order. It must be thread-safe. */
  @FunctionalInterface
  public interface Worker {
    void read(EntryReader entries) throws IOException;
  }

  /** Gives each entry to exactly one call of {@code worker}, and closes the archive. */
  public static void run(ArchiveCursor archive, Worker worker) throws IOException {
    try (EntryReader firstReader = new EntryReader(archive)) {
      Optional<ArchiveCursor> secondHalf = firstReader.cursor().splitOffHalf();
      if (secondHalf.isEmpty()) {
        worker.read(firstReader);
        return;
      }
      // After a failure, closing the executor waits for its thread. An interrupt, as from
      // ParallelCalls, closes the file's channel for every reader of the snapshot.
      try (EntryReader secondReader = new EntryReader(secondHalf.get());
          ExecutorService executor = Executors.newSingleThreadExecutor()) {
        Future<Boolean> secondRead =
            executor.submit(() -> {
              worker.read(secondReader);
              return true;
            });
        worker.read(firstReader);
        IoSupplier.awaitInStream(secondRead);
      }
    }
  }
}
