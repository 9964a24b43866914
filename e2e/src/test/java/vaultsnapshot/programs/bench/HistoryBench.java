package vaultsnapshot.programs.bench;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.snapshots.OtherToolsFiles;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/**
 * Measures how {@code --history} selects among 10,000 objects of a year. Start it with {@code
 * bench/history}.
 */
public final class HistoryBench {
  private static final int OBJECTS = 10_000;
  private static final Duration INTERVAL = Duration.ofDays(365).dividedBy(OBJECTS);
  private static final int MAX_REQUESTS = 100;
  private static final int MAX_MIB = 200;

  private HistoryBench() {}

  /** Prints the table, and fails if a figure exceeds its limit. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Instant now = Instant.now();
    boolean isWithinLimits = true;
    try (FakeBucket bucket = new FakeBucket().withPages();
        WorkFolder folder = WorkFolder.temporary("history")) {
      for (int age = 0; age < OBJECTS; age++) {
        Instant time = now.minus(INTERVAL.multipliedBy(age));
        // Each snapshot is larger than the 16 KiB that a probe reads.
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        SyntheticSnapshot.write(snapshot, 1, 17_000, OBJECTS - age);
        bucket.put(key(age), OtherToolsFiles.dated(snapshot.toByteArray(), time), Map.of());
        bucket.storedAt(key(age), time.plusSeconds(5));
      }
      System.out.println("| | requests | wall time | peak memory |\n|---|---:|---:|---:|");
      isWithinLimits &= measure(bucket, folder, "`newest`", "newest", 0, MAX_REQUESTS);
      isWithinLimits &= measure(bucket, folder, "`2h`", "2h", 3, MAX_REQUESTS);

      for (int age = 0; age < OBJECTS; age++) {
        bucket.storedAt(key(age), now.plus(Duration.ofHours(1)));
      }
      isWithinLimits &=
          measure(
              bucket, folder, "`newest` after a bulk copy", "newest", 0, OBJECTS + MAX_REQUESTS);
    }
    System.exit(isWithinLimits ? 0 : 1);
  }

  private static String key(int age) {
    return "vault/raft-%d.snap".formatted(age);
  }

  private static boolean measure(
      FakeBucket bucket,
      WorkFolder folder,
      String name,
      String argument,
      int expectedAge,
      int maxRequests)
      throws IOException, InterruptedException {
    bucket.forgetRequests();
    Path output = folder.resolve("output");
    Cost cost =
        Cost.ofCommand(
            "%s verify %s --history s3://backups/vault/ > '%s' 2>&1"
                .formatted(CommandJvm.command(), argument, output),
            bucket.environment(folder.path()));
    if (!Files.readString(output).contains("good  s3://backups/" + key(expectedAge))) {
      throw new IOException("The command selected a wrong snapshot:\n" + Files.readString(output));
    }
    int requests = bucket.requests(".*").size();
    System.out.printf(
        Locale.ROOT,
        "| %s | %d | %.1f s | %.0f MiB |%n",
        name,
        requests,
        cost.wallSeconds(),
        cost.peakMib());
    return requests <= maxRequests && cost.peakMib() < MAX_MIB;
  }
}
