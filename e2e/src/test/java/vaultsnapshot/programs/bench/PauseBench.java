package vaultsnapshot.programs.bench;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoApi;

/**
 * Compares the pause of {@code recover} with the plan's estimate, and with the time in which {@code
 * curl} saves a snapshot and restores it. Start it with {@code bench/pause}.
 */
public final class PauseBench {
  /** In base64, each secret has 100 kB. */
  private static final int SECRET_BYTES = 75_000;

  static final int SECRETS_PER_MEGABYTE = 10;

  private static final String CURL =
      "curl -fsS --cacert \"$VAULT_CACERT\" -H \"X-Vault-Token: $VAULT_TOKEN\" \"$VAULT_ADDR/v1/sys/storage/raft/snapshot\" ";
  static final Pattern ESTIMATE = Pattern.compile("Downtime: about (\\d+) (s|min)");
  private static final Pattern REPORT = Pattern.compile("It lasted (\\d+) (s|min)");

  /** The times of one round, in seconds. */
  private record Round(double curl, double errors, double estimated, double reported) {}

  private PauseBench() {}

  /**
   * Measures an almost empty cluster, and then a filled one.
   *
   * @param arguments the size of the data in MB
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    int megabytes = Integer.parseInt(arguments[0]);
    try (BenchCluster cluster = BenchCluster.start()) {
      BaoApi api = cluster.api();
      for (String engine : List.of("kept", "lost")) {
        api.post("sys/mounts/" + engine, Json.of("type", "kv"));
        api.post(engine + "/app", Json.of("password", "1"));
      }
      cluster.snapshot("before.snap");
      String empty = measure(cluster, "almost none");
      fill(api, megabytes);
      String filled = measure(cluster, megabytes + " MB");
      System.out.println(
          "| data | `curl` saves and restores | clients get errors | the plan's estimate | the command's report |");
      System.out.println("|---|---:|---:|---:|---:|");
      System.out.println(empty);
      System.out.println(filled);
    }
  }

  static void fill(BaoApi api, int megabytes) {
    IntStream.range(0, SECRETS_PER_MEGABYTE * megabytes)
        .parallel()
        .forEach(i -> api.post("kept/" + i, secret(i)));
  }

  static JsonObject secret(int seed) {
    byte[] value = new byte[SECRET_BYTES];
    new Random(seed).nextBytes(value);
    return Json.of("password", Base64.getEncoder().encodeToString(value));
  }

  /** Returns a row of the table for each build. */
  private static String measure(BenchCluster cluster, String data)
      throws IOException, InterruptedException {
    Map<String, List<Round>> rows = new LinkedHashMap<>();
    for (int i = 0; i < Candidate.ROUNDS; i++) {
      double curl = saveAndRestore(cluster);
      for (CliBuild build : CliBuild.all()) {
        double errors = recover(cluster, build.jar());
        String output = cluster.output();
        Round round = new Round(curl, errors, seconds(ESTIMATE, output), seconds(REPORT, output));
        rows.computeIfAbsent(data + build.suffix(), _ -> new ArrayList<>()).add(round);
        System.out.println(data + build.suffix() + ": " + round);
      }
    }
    return rows.entrySet().stream()
        .map(each -> row(each.getKey(), each.getValue()))
        .collect(Collectors.joining("\n"));
  }

  private static String row(String data, List<Round> rounds) {
    double curl = Candidate.median(rounds, Round::curl);
    double errors = Candidate.median(rounds, Round::errors);
    return String.format(
        Locale.ROOT,
        "| %s | %.1f s | %.1f s (%.2f) | %.0f s | %.0f s |",
        data,
        curl,
        errors,
        errors / curl,
        Candidate.median(rounds, Round::estimated),
        Candidate.median(rounds, Round::reported));
  }

  private static double saveAndRestore(BenchCluster cluster)
      throws IOException, InterruptedException {
    BaoApi api = cluster.api();
    double saving = cluster.shell(CURL + "-o curl.snap").wallSeconds();
    // The server answers before it has restored the snapshot. This secret is gone afterwards.
    api.post("kept/mark", Json.of("written", "later"));
    long start = System.nanoTime();
    cluster.shell(CURL + "-X POST -T curl.snap");
    Waiting.until(
        "the restore",
        Duration.ofMinutes(10),
        () ->
            api.statusOf("kept/mark").equals(Optional.of(404))
                && api.statusOf("kept/app").equals(Optional.of(200)));
    return saving + (System.nanoTime() - start) / 1e9;
  }

  /** Returns for how many seconds a client got errors. */
  private static double recover(BenchCluster cluster, Path jar)
      throws IOException, InterruptedException {
    BaoApi api = cluster.api();
    api.delete("sys/mounts/lost");
    try (ReadingClient client = new ReadingClient(api, "kept/app")) {
      cluster.run(
          jar,
          "recover lost/ --whole --snapshot before.snap --confirm "
              + cluster.server().leader().address().getHost());
      api.get("lost/app");
      return client.longestGapSeconds();
    }
  }

  static double seconds(Pattern sentence, String output) {
    Matcher found = sentence.matcher(output);
    if (!found.find()) {
      throw new IllegalStateException(
          "The command didn't print '%s': %s".formatted(sentence, output));
    }
    return Integer.parseInt(found.group(1)) * (found.group(2).equals("s") ? 1 : 60);
  }
}
