package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.recovery.tasks.ParallelCalls;

/** Two unpacked snapshots. Closing the pair closes both. */
public record SnapshotPair(UnpackedSnapshot first, UnpackedSnapshot second)
    implements AutoCloseable {
  /** Unpacks two snapshots in parallel, and shows the progress of only the first. */
  public static SnapshotPair unpack(
      CommandContext context, SelectedSnapshot first, SelectedSnapshot second)
      throws IOException, InterruptedException {
    Map<Integer, UnpackedSnapshot> files = new ConcurrentSkipListMap<>();
    try {
      ParallelCalls.run(calls -> {
        calls.add(() -> files.put(0, UnpackedSnapshot.unpack(context, first)));
        calls.add(() -> files.put(1, UnpackedSnapshot.unpackSilently(context, second)));
      });
    } catch (IOException | InterruptedException | RuntimeException failure) {
      for (UnpackedSnapshot done : files.values()) {
        done.close();
      }
      throw failure;
    }
    List<UnpackedSnapshot> inOrder = List.copyOf(files.values());
    return new SnapshotPair(inOrder.getFirst(), inOrder.getLast());
  }

  @Override
  public void close() throws IOException {
    try (first) {
      second.close();
    }
  }
}
