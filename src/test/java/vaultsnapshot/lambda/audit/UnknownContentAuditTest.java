package vaultsnapshot.lambda.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.support.backup.StoredSnapshots;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.snapshots.ExtraMember;
import vaultsnapshot.support.snapshots.RecordedSnapshots;
import vaultsnapshot.support.template.ExampleStack;

/** The server is upgraded to a version whose snapshots this release doesn't fully know. */
final class UnknownContentAuditTest {
  private static final Instant START = Instant.parse("2026-11-04T08:00:00Z");

  @AutoClose private final FakeBucket bucket = new FakeBucket();
  private Instant now = START;

  @BeforeEach
  void protect() {
    bucket
        .configured("versioning", FakeBucket.VERSIONING)
        .configured("publicAccessBlock", FakeBucket.NO_PUBLIC_ACCESS)
        .expiring(2, 14, 60, 400)
        .configured("policy", ExampleStack.bucketPolicy("backups"));
  }

  @Test
  void unknownMemberIsReported() throws Exception {
    backUp(withMember());

    assertThat(problems(audit()))
        .singleElement()
        .asString()
        .contains("extra.bin", "unable to open");
  }

  @Test
  void movedSealIsReported() throws Exception {
    backUp(RecordedSnapshots.withMovedSeal());

    assertThat(problems(audit())).singleElement().asString().contains("core/seals/");
  }

  @Test
  void problemIsNewOnlyOnce() throws Exception {
    backUp(withMember());
    assertThat(audit().newProblems()).isOne();
    backUp(withMember());

    AuditReport later = audit();

    assertThat(later.problems()).hasSize(1);
    assertThat(later.newProblems()).isZero();
  }

  @Test
  void problemStaysIfTheNewestSnapshotIsDamaged() throws Exception {
    backUp(withMember());
    audit();
    backUp(withMember());
    bucket.put(new SnapshotName("prod", now, Optional.empty()).key(), new byte[] {1}, Map.of());

    assertThat(problems(audit())).anyMatch(problem -> problem.contains("extra.bin"));
  }

  @Test
  void problemEndsWithAKnownSnapshot() throws Exception {
    backUp(withMember());
    audit();
    backUp(RecordedSnapshots.read("snapshot.snap"));

    assertThat(audit().problems()).isEmpty();
  }

  @Test
  void recordOfAnEarlierReleaseHasNoUnknownContent() throws Exception {
    String earlier =
        """
        {"finishedAt":"2026-11-03T08:00:00Z","snapshots":[],"losses":[],"problems":[],"retentionDays":{}}
        """;

    assertThat(AuditRecord.fromJson("key", earlier).unknownContent()).isEmpty();
  }

  private static byte[] withMember() {
    return ExtraMember.addTo(RecordedSnapshots.read("snapshot.snap"));
  }

  private void backUp(byte[] archive) throws Exception {
    now = now.plus(Duration.ofHours(1));
    new StoredSnapshots(bucket, archive).add(now);
  }

  private AuditReport audit() throws Exception {
    Log log = Log.to(new PrintStream(OutputStream.nullOutputStream()), () -> now);
    SnapshotCatalog catalog = bucket.catalog().withDeadline(Instant.parse("2100-01-01T00:00:00Z"));
    return new Audit(catalog, Optional.empty(), log, () -> now).run(/* storesRecord= */ true);
  }

  private static List<String> problems(AuditReport report) {
    return report.problems().stream().map(AuditReport.AuditProblem::message).toList();
  }
}
