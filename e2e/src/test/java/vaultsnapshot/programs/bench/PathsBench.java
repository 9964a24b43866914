package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.LocalCluster;

/**
 * Shows that the cost of {@code recover --paths} hardly grows with the number of lines. Start it
 * with {@code bench/paths}.
 */
public final class PathsBench {
  private static final double MAX_MEMORY_RATIO = 1.5;

  private PathsBench() {}

  /**
   * Prints the costs, and fails if ten times the paths need too much memory.
   *
   * @param arguments the number of entities, and the smaller number of paths
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    int entities = Integer.parseInt(arguments[0]);
    int paths = Integer.parseInt(arguments[1]);
    try (WorkFolder folder = WorkFolder.temporary("bench");
        LocalCluster openBao = LocalCluster.start(1)) {
      IntStream.range(0, entities)
          .parallel()
          .forEach(i -> openBao.admin().post(path(i), Json.of("policies", "user")));
      Path snapshot = openBao.admin().snapshot(folder.resolve("bench.snap"));

      Cost few = recover(openBao, folder, snapshot, 0, paths);
      Cost many = recover(openBao, folder, snapshot, paths, 10 * paths);

      double ratio = many.peakMib() / few.peakMib();
      System.out.printf(
          "Ten times the paths need %.2f times the memory, and %.2f times the CPU.%n",
          ratio, many.cpuSeconds() / few.cpuSeconds());
      if (ratio > MAX_MEMORY_RATIO) {
        throw new IllegalStateException("The memory grows with the number of paths");
      }
    }
  }

  /** Deletes some entities, and recovers them. */
  private static Cost recover(
      LocalCluster openBao, WorkFolder folder, Path snapshot, int first, int count)
      throws IOException, InterruptedException {
    List<String> paths = IntStream.range(first, first + count).mapToObj(PathsBench::path).toList();
    paths.forEach(openBao.admin()::delete);
    List<String> answers = new ArrayList<>(openBao.keys().quorum());
    answers.add("yes");
    Cost cost =
        Cost.ofCommand(
            "%s recover --paths '%s' --snapshot '%s' < '%s' > /dev/null"
                .formatted(
                    CommandJvm.command(),
                    Files.write(folder.resolve("paths"), paths),
                    snapshot,
                    Files.write(folder.resolve("answers"), answers)),
            openBao.variables());
    paths.forEach(openBao.admin()::get);
    System.out.printf(
        "%d paths: %.0f MiB, %.1f s of CPU%n", count, cost.peakMib(), cost.cpuSeconds());
    return cost;
  }

  private static String path(int number) {
    return "identity/entity/name/user-" + number;
  }
}
