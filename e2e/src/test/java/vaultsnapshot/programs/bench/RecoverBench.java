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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;

/**
 * Recovers many secrets from a snapshot of 1 GB, and compares this with a shell loop. Start it with
 * {@code bench/recover}.
 */
public final class RecoverBench {
  private static final int LARGE_BYTES = 500_000;
  private static final int LOOP = 200;

  private RecoverBench() {}

  /**
   * Prints the times.
   *
   * @param arguments the number of secrets, and the size of the other data in MB
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    int count = Integer.parseInt(arguments[0]);
    int loops = Math.min(count, LOOP);
    // In base64, each has two thirds of a megabyte.
    int largeSecrets = Integer.parseInt(arguments[1]) * 3 / 2;
    try (WorkFolder folder = WorkFolder.temporary("bench");
        LocalCluster openBao = LocalCluster.start(1)) {
      BaoApi api = openBao.admin();
      for (String engine : List.of("large", "secret")) {
        JsonObject mount = new JsonObject();
        mount.addProperty("type", engine.equals("secret") ? "kv-v2" : "kv");
        api.post("sys/mounts/" + engine, mount);
      }
      api.awaitStatus("secret/config", 200);
      Random random = new Random(1);
      byte[] value = new byte[LARGE_BYTES];
      for (int i = 0; i < largeSecrets; i++) {
        random.nextBytes(value);
        api.post("large/" + i, secret(Base64.getEncoder().encodeToString(value)));
      }
      IntStream.range(0, count)
          .parallel()
          .forEach(i -> api.post("secret/data/app/" + i, Json.of("data", secret("password " + i))));
      Path snapshot = api.snapshot(folder.resolve("bench.snap"));

      Map<String, String> environment = openBao.variables();
      List<String> answers = new ArrayList<>(openBao.keys().unsealKeys());
      answers = new ArrayList<>(answers.subList(0, openBao.keys().threshold()));
      answers.addAll(List.of("yes", "yes"));
      Path input = Files.write(folder.resolve("answers"), answers);
      // Each run gets its own mount, so that it has to write every secret.
      AtomicInteger runs = new AtomicInteger();
      List<Candidate> recoveries =
          Candidate.measure(
              Candidate.forEachBuild(
                  "recover",
                  jar ->
                      Cost.ofCommand(
                          "%s recover secret/ --to new-%d/ --snapshot '%s' < '%s' > /dev/null"
                              .formatted(
                                  CommandJvm.command(jar), runs.incrementAndGet(), snapshot, input),
                          environment)));
      System.out.printf("The snapshot has %d MB.%n", Files.size(snapshot) / 1_000_000);
      for (Candidate recovery : recoveries) {
        System.out.printf(
            "%s: %.1f s, %.0f MiB of peak memory%n",
            recovery.name(), recovery.median(Cost::wallSeconds), recovery.median(Cost::peakMib));
      }
      Cost loop =
          Cost.ofCommand(
              "for i in $(seq %d); do '%s' kv put new-1/loop/$i password=x$i; done > /dev/null"
                  .formatted(loops, InstalledTools.openBao()),
              environment);
      System.out.printf(
          "A shell loop with 'bao kv put' writes %.0f secrets/s.%n", loops / loop.wallSeconds());
    }
  }

  private static JsonObject secret(String password) {
    return Json.of("password", password);
  }
}
