package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;

/**
 * Measures the commands that read many snapshots of a bucket. Start it with {@code bench/search}.
 */
public final class SearchBench {
  private static final int SNAPSHOTS = 48;
  private static final String BUCKET = "bench-search";
  private static final String SECRET = "secret/team-0/lost";
  private static final String ROLE = "auth/approle/role/lost";

  /** A secret of 1 KB takes about this much with its metadata. */
  private static final int SECRET_BYTES = 1_700;

  private static final List<Scenario> SCENARIOS =
      List.of(
          new Scenario("search for a secret", "recover " + SECRET, "+ " + SECRET),
          new Scenario("search for a role", "recover " + ROLE, "+ " + ROLE),
          new Scenario("`diff --since`", "diff --since 3d", "DELETED"),
          new Scenario("`diff` of two", "diff 47h newest", "2 deleted"),
          new Scenario("`diff` of two files", "diff 47.snap 0.snap", "2 deleted"));

  /** A command, and a text that its output must contain. */
  private record Scenario(String name, String arguments, String expected) {}

  private SearchBench() {}

  /**
   * Prints the table.
   *
   * @param arguments the size of each snapshot in MB
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    List<String> rows = new ArrayList<>();
    try (BenchCluster cluster = BenchCluster.start()) {
      fillBucket(cluster, Integer.parseInt(arguments[0]));
      for (Scenario scenario : SCENARIOS) {
        List<Candidate> builds =
            Candidate.measure(
                Candidate.forEachBuild(scenario.name(), jar -> run(cluster, jar, scenario)));
        rows.add(
            "| %s | %s | %s | %s |"
                .formatted(
                    scenario.name(),
                    cell(builds, "%.1f s", Cost::wallSeconds),
                    cell(builds, "%.1f s", Cost::cpuSeconds),
                    cell(builds, "%.0f MiB", Cost::peakMib)));
      }
    }
    System.out.println("| | wall time | CPU time | peak memory |\n|---|---:|---:|---:|");
    rows.forEach(System.out::println);
    // LocalStack ends with the JVM.
    System.exit(0);
  }

  /** Only the oldest snapshot has the lost items. Each hour, somebody changes another secret. */
  private static void fillBucket(BenchCluster cluster, int megabytes) throws IOException {
    BaoApi api = cluster.api();
    KvEngines.mount(api, "secret", "2");
    new BaoSetup(api).enableAuth("approle", "approle");
    api.post(ROLE, Json.of());
    put(api, "team-0/lost");
    IntStream.range(0, megabytes * 1_000_000 / SECRET_BYTES)
        .parallel()
        .forEach(i -> put(api, "team-%d/%d".formatted(i % 100, i)));
    LocalAws.shared().createBucket(BUCKET);
    Instant now = Instant.now().truncatedTo(ChronoUnit.MINUTES);
    for (int age = SNAPSHOTS - 1; age >= 0; age--) {
      Path file = cluster.snapshot(age + ".snap");
      String key =
          new SnapshotName(
                  "bench", now.minus(Duration.ofHours(age).plusMinutes(30)), Optional.empty())
              .key();
      LocalAws.shared().putObject(BUCKET, key, file);
      if (age == 0) {
        System.out.printf(
            "Each of the %d snapshots has %s.%n", SNAPSHOTS, Amounts.formatSize(Files.size(file)));
      }
      if (age > 0 && age < SNAPSHOTS - 1) {
        Files.delete(file);
      }
      api.delete("secret/metadata/team-0/lost");
      api.delete(ROLE);
      put(api, "team-%d/%d".formatted(age, age));
    }
  }

  private static void put(BaoApi api, String name) {
    byte[] value = new byte[750];
    ThreadLocalRandom.current().nextBytes(value);
    api.post(
        "secret/data/" + name,
        Json.of("data", Json.of("value", Base64.getEncoder().encodeToString(value))));
  }

  /** Agrees to the search, and ends at the plan, so that each round finds the same cluster. */
  private static Cost run(BenchCluster cluster, Path jar, Scenario scenario)
      throws IOException, InterruptedException {
    Files.write(
        cluster.folder().resolve("answers"),
        Stream.concat(cluster.unsealKeys().stream(), Stream.of("yes", "no")).toList());
    Map<String, String> variables = new HashMap<>(LocalAws.shared().environment());
    variables.putAll(
        Map.of(
            "SNAPSHOT_BUCKET",
            BUCKET,
            "CLUSTER_NAME",
            "bench",
            "AWS_CA_BUNDLE",
            LocalAws.shared().caFile().toString()));
    Cost cost =
        cluster.shell(
            "%s %s < answers > output 2>&1 || true"
                .formatted(CommandJvm.command(jar), scenario.arguments()),
            variables);
    if (!cluster.output().contains(scenario.expected())) {
      throw new IOException(
          "This command printed a wrong result: %s\n%s"
              .formatted(scenario.arguments(), cluster.output()));
    }
    return cost;
  }

  /** Returns the median, and its ratio to the baseline's. */
  private static String cell(List<Candidate> builds, String format, ToDoubleFunction<Cost> figure) {
    double current = builds.getFirst().median(figure);
    return String.format(Locale.ROOT, format, current)
        + (builds.size() == 1
            ? ""
            : String.format(Locale.ROOT, " (%.2f)", current / builds.getLast().median(figure)));
  }
}
