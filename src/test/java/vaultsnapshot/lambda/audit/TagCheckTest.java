package vaultsnapshot.lambda.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotListing;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.lambda.audit.AuditRecord.AuditEntry;
import vaultsnapshot.lambda.audit.ReadBackCheck.TrackedSnapshot;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.fakes.FakeBucket;

final class TagCheckTest {
  private static final Instant NOW = Instant.parse("2026-11-22T02:00:00Z");

  @TempDir private Path temporary;

  @Test
  void tagWithAProblemIsReadBeforeUnreadOnesAndThoseBeforeTheRest() throws Exception {
    String hadProblem = keyOf(250);
    String wasRead = keyOf(60);
    Instant yesterday = NOW.minus(Duration.ofDays(1));

    Map<String, Instant> after = check(Map.of(hadProblem, Instant.EPOCH, wasRead, yesterday));

    assertThat(after).containsEntry(hadProblem, NOW).containsEntry(wasRead, yesterday);
    assertThat(after.values()).filteredOn(NOW::equals).hasSize(100);
  }

  /** Checks more tags than one audit reads. Takes and returns their read times by S3 key. */
  private Map<String, Instant> check(Map<String, Instant> readTimes) throws Exception {
    try (BackupFixture backups = new BackupFixture(100, temporary)) {
      FakeBucket bucket = backups.bucket();
      for (int hoursAgo = 1; hoursAgo <= 260; hoursAgo++) {
        bucket.put(keyOf(hoursAgo), new byte[] {1}, Map.of());
        bucket.tag(keyOf(hoursAgo), Map.of("retention", "hourly"));
      }
      SnapshotCatalog catalog = bucket.catalog();
      SnapshotListing listing = catalog.readListing();
      List<TrackedSnapshot> snapshots = new ArrayList<>();
      for (ListedSnapshot listed : listing.snapshots()) {
        Optional<Instant> readAt = Optional.ofNullable(readTimes.get(listed.name().key()));
        AuditEntry entry = AuditEntry.of(listed, Optional.empty());
        snapshots.add(new TrackedSnapshot(listed, entry.withPrediction(Optional.empty(), readAt)));
      }

      Log log = Log.to(new PrintStream(OutputStream.nullOutputStream()), () -> NOW);
      TagCheck check = new TagCheck(catalog, listing, NOW, new ProblemList(log), log);
      Map<String, Instant> after = new HashMap<>();
      for (TrackedSnapshot each : check.run(snapshots)) {
        each.entry().tagReadAt().ifPresent(time -> after.put(each.entry().key(), time));
      }
      return after;
    }
  }

  private static String keyOf(int hoursAgo) {
    return new SnapshotName("prod", NOW.minus(Duration.ofHours(hoursAgo)), Optional.empty()).key();
  }
}
