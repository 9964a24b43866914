package vaultsnapshot.programs.bench;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.snapshots.KvSnapshot;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/**
 * Measures {@code diff} and {@code undo --dry-run} after many deletions. Start it with {@code
 * bench/accident}.
 */
public final class AccidentBench {
  /** OpenBao refuses a request with 1,000 texts. */
  private static final int ENTITIES_PER_DELETION = 500;

  private AccidentBench() {}

  /**
   * Writes the snapshot {@code from.snap} with so many items, which the cluster lacks afterwards.
   */
  @FunctionalInterface
  private interface Accident {
    void happen(BenchCluster cluster, int items) throws IOException;
  }

  /**
   * Measures each accident at a tenth of its size, and at its size.
   *
   * @param arguments the number of KV secrets, and the number of entities
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    List<String> rows = new ArrayList<>();
    rows.addAll(rows("KV secrets", Integer.parseInt(arguments[0]), AccidentBench::loseSecrets));
    rows.addAll(rows("entities", Integer.parseInt(arguments[1]), AccidentBench::loseEntities));
    System.out.println(
        "| deleted | command | wall time | peak memory | a tenth: wall time | a tenth: peak memory | time at ten times the changes | memory for one more change |");
    System.out.println("|---|---|---:|---:|---:|---:|---:|---:|");
    rows.forEach(System.out::println);
  }

  private static List<String> rows(String kind, int items, Accident accident)
      throws IOException, InterruptedException {
    List<Candidate> few = measure(items / 10, accident);
    List<Candidate> many = measure(items, accident);
    List<String> rows = new ArrayList<>();
    for (int i = 0; i < many.size(); i++) {
      double seconds = many.get(i).median(Cost::wallSeconds);
      double mib = many.get(i).median(Cost::peakMib);
      double fewSeconds = few.get(i).median(Cost::wallSeconds);
      double fewMib = few.get(i).median(Cost::peakMib);
      rows.add(
          String.format(
              Locale.ROOT,
              "| %,d %s | %s | %.1f s | %.0f MiB | %.1f s | %.0f MiB | %.1f times | %.1f KiB |",
              items,
              kind,
              many.get(i).name(),
              seconds,
              mib,
              fewSeconds,
              fewMib,
              seconds / fewSeconds,
              (mib - fewMib) * 1024 / (items - items / 10)));
    }
    return rows;
  }

  private static List<Candidate> measure(int items, Accident accident)
      throws IOException, InterruptedException {
    try (BenchCluster cluster = BenchCluster.start()) {
      accident.happen(cluster, items);
      cluster.snapshot("to.snap");
      String undo = "undo from.snap to.snap --dry-run --all";
      String lastItem = "-" + (items - 1);
      List<Candidate> candidates = new ArrayList<>();
      candidates.addAll(
          Candidate.forEachBuild(
              "`diff`", jar -> run(cluster, jar, "diff from.snap to.snap", items + " deleted")));
      candidates.addAll(
          Candidate.forEachBuild("`undo --dry-run`", jar -> run(cluster, jar, undo, lastItem)));
      return Candidate.measure(candidates);
    }
  }

  private static Cost run(BenchCluster cluster, Path jar, String arguments, String expected)
      throws IOException, InterruptedException {
    Cost cost = cluster.run(jar, arguments);
    if (!cluster.output().contains(expected)) {
      throw new IOException("This command printed a wrong result: " + arguments);
    }
    return cost;
  }

  /** The secrets are added only to the snapshot, because the server would need many minutes. */
  private static void loseSecrets(BenchCluster cluster, int count) throws IOException {
    BaoApi api = cluster.api();
    api.post("sys/mounts/secret", Json.of("type", "kv-v2"));
    api.awaitStatus("secret/config", 200);
    api.post("secret/data/kept", Json.of("data", Json.of("password", "1")));
    byte[] key = OpenableSnapshots.combine(cluster.unsealKeys().toArray(String[]::new));
    byte[] archive = Files.readAllBytes(cluster.snapshot("base.snap"));
    try (UnsealedSnapshot base = OpenableSnapshots.sealed(archive).unseal(SealCipher.forKey(key));
        OutputStream out = Files.newOutputStream(cluster.folder().resolve("from.snap"))) {
      KvSnapshot.writeWithRealNames(out, base, count);
    }
  }

  private static void loseEntities(BenchCluster cluster, int count) {
    BaoApi api = cluster.api();
    List<String> ids =
        IntStream.range(0, count)
            .parallel()
            .mapToObj(
                i -> api.post("identity/entity", Json.of("name", "user-" + i, "policies", "user")))
            .map(answer -> answer.text("id"))
            .toList();
    cluster.snapshot("from.snap");
    for (int i = 0; i < count; i += ENTITIES_PER_DELETION) {
      api.post(
          "identity/entity/batch-delete",
          Json.of("entity_ids", ids.subList(i, Math.min(count, i + ENTITIES_PER_DELETION))));
    }
  }
}
