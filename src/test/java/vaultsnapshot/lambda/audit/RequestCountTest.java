package vaultsnapshot.lambda.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

/** The requests of a run depend on what has changed, not on the number of stored snapshots. */
final class RequestCountTest {
  private static final Instant NOW = Instant.parse("2026-11-22T02:00:00Z");

  @TempDir private Path temporary;

  private record Count(int backup, int firstAudit, int nextAudit) {}

  @Test
  void moreSnapshotsNeedOnlyAFewMoreRequests() throws Exception {
    Count few = count(200);
    int snapshots = Math.min(Integer.getInteger("samples", 2_000), 20_000);
    Count many = count(snapshots);
    System.out.println("Requests with 200 snapshots: " + few + ", with " + snapshots + ": " + many);
    assertThat(many.backup()).isLessThanOrEqualTo(few.backup() + 10);
    assertThat(many.firstAudit()).isLessThanOrEqualTo(few.firstAudit() + 10);
    // Only the larger bucket has old snapshots to read: four, with three requests each.
    assertThat(many.nextAudit()).isLessThanOrEqualTo(few.nextAudit() + 12);
  }

  private Count count(int snapshots) throws Exception {
    try (BackupFixture backups = new BackupFixture(100, temporary)) {
      FakeBucket bucket = backups.bucket();
      backups.vault().serveSnapshot(SyntheticSnapshot.small(100));
      for (int i = 1; i <= snapshots; i++) {
        Instant time = NOW.minus(Duration.ofHours(i));
        SnapshotName name = new SnapshotName("prod", time, Optional.empty());
        bucket.put(name.key(), new byte[] {1}, Map.of("retention-days", "2,14,60,400"));
        bucket.put(name.receiptKey(), new byte[] {1}, Map.of());
        if (i > 3) {
          bucket.tag(name.key(), Map.of("retention", "hourly"));
        }
      }
      bucket.answering("GET .*versions.*", LoopbackServer.text(200, deletedVersions(snapshots)));
      int before = requests(bucket);
      backups.run(BackupFixture.scheduled(NOW.toString()));
      int backup = requests(bucket);
      audit(bucket, NOW.plusSeconds(60));
      int firstAudit = requests(bucket);
      backups.run(BackupFixture.scheduled("2026-11-22T03:00:00Z"));
      int secondBackup = requests(bucket);
      audit(bucket, NOW.plus(Duration.ofDays(1)));
      return new Count(backup - before, firstAudit - backup, requests(bucket) - secondBackup);
    }
  }

  /** Returns a listing of snapshots that were stored and deleted between the two audits. */
  private static String deletedVersions(int count) {
    return IntStream.range(0, count)
        .mapToObj(i ->
            "<Key>prod/20261122T040000Z-n%d.snap</Key><VersionId>1</VersionId><LastModified>2026-11-22T04:00:00Z</LastModified>"
                .formatted(i))
        .map("<Version>%1$s</Version><DeleteMarker>%1$s</DeleteMarker>"::formatted)
        .collect(Collectors.joining("", "<ListVersionsResult>", "</ListVersionsResult>"));
  }

  private static void audit(FakeBucket bucket, Instant now) throws Exception {
    new Audit(
            bucket.catalog().withDeadline(Instant.now().plusSeconds(600)),
            Optional.empty(),
            Log.to(new PrintStream(OutputStream.nullOutputStream(), false, UTF_8), () -> now),
            () -> now)
        .run(/* storesRecord= */ true);
  }

  private static int requests(FakeBucket bucket) {
    return bucket.requests(".*").size();
  }
}
