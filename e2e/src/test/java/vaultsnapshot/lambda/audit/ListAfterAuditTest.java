package vaultsnapshot.lambda.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.recovery.listing.SnapshotPageReader;
import vaultsnapshot.support.backup.StoredSnapshots;
import vaultsnapshot.support.fakes.FakeBucket;

final class ListAfterAuditTest {
  private static final String NEWEST = "prod/20261104T080000Z.snap";
  private static final Instant NOW = Instant.parse("2026-11-04T12:00:00Z");

  /** S3 calls use the machine's clock, so the deadline must be in the future. */
  private static final Instant DEADLINE = Instant.parse("2100-01-01T00:00:00Z");

  @AutoClose private final FakeBucket bucket = new FakeBucket();

  @Test
  void listDoesNotCallADamagedSnapshotVerified() throws Exception {
    StoredSnapshots snapshots = new StoredSnapshots(bucket);
    snapshots.add(Instant.parse("2026-11-04T05:00:00Z"));
    snapshots.add(Instant.parse("2026-11-04T08:00:00Z"));
    byte[] bytes = bucket.content(NEWEST);
    bytes[bytes.length / 2] ^= 1;
    bucket.put(NEWEST, bytes, bucket.metadata(NEWEST));
    Log log = Log.to(new PrintStream(OutputStream.nullOutputStream()), () -> NOW);
    new Audit(bucket.catalog().withDeadline(DEADLINE), Optional.empty(), log, () -> NOW)
        .run(/* storesRecord= */ true);

    List<String> notes = new ArrayList<>();
    SnapshotPageReader reader = new SnapshotPageReader(bucket.catalog(), "prod", notes::add);
    assertThat(reader.readPage(Optional.empty(), Optional.empty(), 2).entries())
        .extracting(entry -> entry.unverifiedReason().orElse("verified"))
        .containsExactly("damaged, says the audit", "verified");

    bucket.refusing(1, "GET prod/audit/.*", 403, "AccessDenied");
    reader.readPage(Optional.empty(), Optional.empty(), 2);
    assertThat(notes).singleElement().asString().contains("last backup audit can't be read");
  }
}
