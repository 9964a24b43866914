package vaultsnapshot.programs.bench;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.fakes.FakeBucket;

/**
 * Measures a backup of a real server beside a download that discards the snapshot, and estimates
 * the largest snapshot that fits into Lambda's time limit. Start it with {@code bench/limit}.
 */
public final class ServerBackupBench {
  /** In base64, each secret has 4 kB. */
  private static final int SECRET_BYTES = 3_000;

  private static final int SECRETS_PER_MEGABYTE = 250;
  private static final int LAMBDA_SECONDS = 900;

  /** Half of Lambda's 625 Mbps, because the download and the upload may share that limit. */
  private static final double LAMBDA_MEGABYTES_PER_SECOND = 625.0 / 8 / 2;

  private static final String CURL =
      "curl -fsS --cacert \"$VAULT_CACERT\" -H \"X-Vault-Token: $VAULT_TOKEN\" -o /dev/null \"$VAULT_ADDR/v1/sys/storage/raft/snapshot\"";

  private ServerBackupBench() {}

  /**
   * Measures an empty cluster, which shows the cost of a cold start, and then a filled one.
   *
   * @param arguments the size of the data in MB
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    try (BenchCluster cluster = BenchCluster.start()) {
      List<Candidate> empty = measure(cluster);
      cluster.api().post("sys/mounts/kept", Json.of("type", "kv"));
      IntStream.range(0, SECRETS_PER_MEGABYTE * Integer.parseInt(arguments[0]))
          .parallel()
          .forEach(i -> cluster.api().post("kept/" + i, secret(i)));
      double megabytes = Files.size(cluster.snapshot("size.snap")) / 1e6;
      List<Candidate> filled = measure(cluster);
      System.out.printf(Locale.ROOT, "%nThe snapshot has %.0f MB.%n", megabytes);
      for (int i = 0; i < filled.size(); i++) {
        double seconds = filled.get(i).median(Cost::wallSeconds);
        double rate = megabytes / (seconds - empty.get(i).median(Cost::wallSeconds));
        System.out.printf(
            Locale.ROOT,
            "%s: %.1f s (%.2f), %.0f MB/s after the start, about %.0f GB in 15 minutes%n",
            filled.get(i).name(),
            seconds,
            seconds / filled.getFirst().median(Cost::wallSeconds),
            rate,
            Math.min(rate, LAMBDA_MEGABYTES_PER_SECOND) * LAMBDA_SECONDS / 1e3);
      }
    }
  }

  private static List<Candidate> measure(BenchCluster cluster)
      throws IOException, InterruptedException {
    JsonObject login =
        Json.of(
            "token", cluster.server().keys().rootToken(), "ca_cert", cluster.server().ca().pem());
    try (FakeBucket s3 = BackupBench.startAws(login)) {
      Candidate.Run backup =
          () -> {
            Cost cost =
                BackupBench.invoke(
                    Repository.file("target/function"),
                    BackupBench.environment(cluster.server().vaultAddress(), s3, cluster.folder()));
            s3.forgetRequests();
            return cost;
          };
      return Candidate.measure(
          List.of(
              new Candidate("curl -o /dev/null", () -> cluster.shell(CURL)),
              new Candidate("backup", backup)));
    }
  }

  private static JsonObject secret(int seed) {
    byte[] value = new byte[SECRET_BYTES];
    new Random(seed).nextBytes(value);
    return Json.of("password", Base64.getEncoder().encodeToString(value));
  }
}
