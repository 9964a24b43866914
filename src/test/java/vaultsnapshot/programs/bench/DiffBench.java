package vaultsnapshot.programs.bench;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.WorkFolder;

/**
 * Compares {@code diff} of two snapshots with {@code verify} of one. Start it with {@code
 * bench/diff}.
 */
public final class DiffBench {
  /** In base64, each secret has half a megabyte. */
  private static final int SECRET_BYTES = 375_000;

  private static final int CHANGES = 20;

  private DiffBench() {}

  /**
   * Prints the medians and their ratios.
   *
   * @param arguments the size of each snapshot in MB
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (WorkFolder folder = WorkFolder.temporary("bench")) {
      takeSnapshots(folder, Integer.parseInt(arguments[0]));
      String command = "cd '%s' && %s ".formatted(folder.resolve(""), CommandJvm.command());
      List<Cost> verify = new ArrayList<>();
      List<Cost> diff = new ArrayList<>();
      for (int i = 0; i < Candidate.ROUNDS; i++) {
        verify.add(Cost.ofCommand(command + "verify to.snap > /dev/null", Map.of()));
        diff.add(Cost.ofCommand(command + "diff from.snap to.snap < keys > changes", Map.of()));
        if (Files.readAllLines(folder.resolve("changes")).size() != CHANGES + 1) {
          throw new IllegalStateException("diff didn't find exactly the changes");
        }
      }
      System.out.printf(
          "Each snapshot has %d MB.%n", Files.size(folder.resolve("to.snap")) / 1_000_000);
      print("seconds", verify, diff, Cost::wallSeconds);
      print("CPU seconds", verify, diff, Cost::cpuSeconds);
      print("MiB of memory", verify, diff, Cost::peakMib);
    }
  }

  /** The server ends before the measurement, so that it takes no processor time. */
  private static void takeSnapshots(WorkFolder folder, int megabytes) throws IOException {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      BaoApi api = cluster.admin();
      api.post("sys/mounts/large", Json.of("type", "kv"));
      IntStream.range(0, 2 * megabytes).parallel().forEach(i -> api.post("large/" + i, secret(i)));
      String member =
          api.post("identity/entity", Json.of("name", "ann")).data().get("id").getAsString();
      api.post("identity/group/name/dev", Json.of("policies", "a"));
      api.snapshot(folder.resolve("from.snap"));
      IntStream.range(0, CHANGES).forEach(i -> api.post("large/" + i, secret(-1 - i)));
      // For the name of a member, diff reads a part of a snapshot again.
      api.post("identity/group/name/dev", Json.of("member_entity_ids", member));
      api.snapshot(folder.resolve("to.snap"));
      Path keys = folder.resolve("keys");
      Files.write(keys, cluster.keys().unsealKeys());
    }
  }

  private static JsonObject secret(int seed) {
    byte[] value = new byte[SECRET_BYTES];
    new Random(seed).nextBytes(value);
    return Json.of("password", Base64.getEncoder().encodeToString(value));
  }

  private static void print(
      String unit, List<Cost> verify, List<Cost> diff, ToDoubleFunction<Cost> figure) {
    double one = verify.stream().mapToDouble(figure).sorted().toArray()[Candidate.ROUNDS / 2];
    double two = diff.stream().mapToDouble(figure).sorted().toArray()[Candidate.ROUNDS / 2];
    System.out.printf("%-14s verify %6.1f  diff %6.1f  ratio %.2f%n", unit, one, two, two / one);
  }
}
