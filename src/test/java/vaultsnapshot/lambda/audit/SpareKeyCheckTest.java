package vaultsnapshot.lambda.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.snapshots.RecordedSnapshots;

final class SpareKeyCheckTest {
  private static final String KEY = "prod/spare-keys/first.json";
  private static final Instant START = Instant.parse("2026-11-04T06:00:00Z");
  private static final String STATUS = "x-amz-replication-status";
  private static final Optional<String> REPLICA = Optional.of("arn:aws:s3:::replica");
  private static final Optional<String> OTHER_REPLICA = Optional.of("arn:aws:s3:::other");
  private static final byte[] SPARE = RecordedSnapshots.read("awskms-spare-key.json");

  @AutoClose private final FakeBucket bucket = new FakeBucket();
  private int day;
  private Optional<String> replica = Optional.empty();

  @BeforeEach
  void fill() throws Exception {
    bucket.put("prod/20261101T000000Z.snap", RecordedSnapshots.read("awskms.snap"), Map.of());
    bucket.put(KEY, SPARE, Map.of());
    assertThat(audit()).isEmpty();
  }

  @Test
  void lostSpareKeyIsReportedUntilItIsBackOrAMonthIsOver() throws Exception {
    bucket.remove(KEY);
    assertThat(audit()).singleElement().asString().contains("is gone", "vault-snapshot spare-key");
    assertThat(audit()).hasSize(1);
    bucket.put(KEY, SPARE, Map.of());
    assertThat(audit()).isEmpty();
    bucket.remove(KEY);
    assertThat(audit()).hasSize(1);
    day += 29;
    assertThat(audit()).hasSize(1);
    assertThat(audit()).isEmpty();
  }

  @Test
  void changedSpareKeyStaysReported() throws Exception {
    String changed = new String(SPARE, StandardCharsets.UTF_8).replaceFirst("\"20", "\"19");
    bucket.put(KEY, changed.getBytes(StandardCharsets.UTF_8), Map.of());
    assertThat(audit()).singleElement().asString().contains("was changed");
    assertThat(audit()).hasSize(1);
    bucket.put(KEY, SPARE, Map.of());
    assertThat(audit()).isEmpty();
  }

  @Test
  void taggedUncopiedAndUnreadableOnesAreReported() throws Exception {
    bucket.tag(KEY, Map.of("retention", "hourly"));
    bucket.header(KEY, STATUS, "FAILED");
    bucket.put("prod/spare-keys/second.json", new byte[] {'{'}, Map.of());
    assertThat(String.join("\n", audit()))
        .contains("delete-object-tagging", "failed to copy", "second.json isn't a spare key");
  }

  @Test
  void misfitStaysReportedWhileTheNewestSnapshotCantBeRead() throws Exception {
    bucket.put(
        "prod/20261102T000000Z.snap", RecordedSnapshots.read("vault-1.15.3-awskms.snap"), Map.of());
    assertThat(audit()).singleElement().asString().contains("root key or KMS key has changed");
    bucket.put("prod/20261103T000000Z.snap", new byte[] {1}, Map.of());
    assertThat(audit()).hasSize(1);
    // The cluster has moved to unseal keys.
    bucket.put("prod/20261104T000000Z.snap", RecordedSnapshots.read("snapshot.snap"), Map.of());
    assertThat(audit()).isEmpty();
  }

  /** Until a restart, a cluster with a new KMS key keeps its stored root key. */
  @Test
  void otherKmsKeyInTheChecksumsIsReported() throws Exception {
    bucket.put(
        "prod/20261102T000000Z.snap", RecordedSnapshots.withOtherKmsKeyInChecksums(), Map.of());

    assertThat(audit()).singleElement().asString().contains("root key or KMS key has changed");
  }

  @Test
  void spareKeyFromBeforeTheReplicaIsReportedUntilAMatchingOneIsReplicated() throws Exception {
    replica = REPLICA;
    assertThat(audit()).singleElement().asString().contains("replica", "vault-snapshot spare-key");

    String forOtherRootKey = new String(SPARE, StandardCharsets.UTF_8).replace("2746a7", "000000");
    putReplicated("prod/spare-keys/other.json", forOtherRootKey.getBytes(StandardCharsets.UTF_8));
    assertThat(audit()).hasSize(1);

    putReplicated("prod/spare-keys/second.json", SPARE);
    assertThat(audit()).isEmpty();
  }

  /** S3 still reports the status COMPLETED, which is about the former replica. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void spareKeyInAFormerReplicaIsReported(boolean hasAuditWithoutReplica) throws Exception {
    replica = REPLICA;
    bucket.header(KEY, STATUS, "COMPLETED");
    assertThat(audit()).isEmpty();
    if (hasAuditWithoutReplica) {
      replica = Optional.empty();
      assertThat(audit()).isEmpty();
    }

    replica = OTHER_REPLICA;
    assertThat(audit()).singleElement().asString().contains("replica bucket has no spare key");
    assertThat(audit()).hasSize(1);

    putReplicated("prod/spare-keys/second.json", SPARE);
    assertThat(audit()).isEmpty();
  }

  @Test
  void spareKeyThatFollowsTheNewReplicaAtOnceRaisesNoAlarm() throws Exception {
    replica = REPLICA;
    bucket.header(KEY, STATUS, "COMPLETED");
    audit();

    replica = OTHER_REPLICA;
    putReplicated("prod/spare-keys/second.json", SPARE);
    assertThat(audit()).isEmpty();
    assertThat(audit()).isEmpty();
  }

  @Test
  void formerReplicaStillHasItsSpareKey() throws Exception {
    replica = REPLICA;
    bucket.header(KEY, STATUS, "COMPLETED");
    audit();
    replica = OTHER_REPLICA;
    audit();

    replica = REPLICA;
    assertThat(audit()).isEmpty();
  }

  @Test
  void replicationMayTakeSixHours() throws Exception {
    replica = REPLICA;
    bucket.header(KEY, STATUS, "PENDING");
    Instant storedAt = bucket.catalog().bucket().head(KEY).orElseThrow().storedAt().orElseThrow();
    Instant limit = storedAt.plus(Duration.ofHours(6));
    assertThat(auditAt(limit.minusSeconds(1))).isEmpty();
    assertThat(auditAt(limit)).hasSize(1);
  }

  @Test
  void failedReplicationIsOneProblem() throws Exception {
    replica = REPLICA;
    bucket.header(KEY, STATUS, "FAILED");
    assertThat(audit()).singleElement().asString().contains("failed to copy");
  }

  @Test
  void replicaWithoutAnySpareKeyIsNoProblem() throws Exception {
    replica = REPLICA;
    bucket.keys().stream().filter(key -> key.endsWith(".json")).forEach(bucket::remove);
    assertThat(audit()).isEmpty();
  }

  @Test
  void multiRegionKeyNeedsNoReplicatedSpareKey() throws Exception {
    String text = new String(SPARE, StandardCharsets.UTF_8).replace(":key/", ":key/mrk-");
    bucket.put(KEY, text.getBytes(StandardCharsets.UTF_8), Map.of());
    SpareKey spareKey = SpareKey.fromJson(KEY, text);
    ProblemList problems = new ProblemList(silentLog(START));
    SpareKeyCheck check =
        new SpareKeyCheck(bucket.catalog().bucket(), REPLICA, Optional.empty(), problems);

    check.checkStoredSpareKeys(START);
    check.checkMatchesNewestSnapshot(
        new SealFingerprint(
            spareKey.rootKeyEntrySha256(),
            spareKey.recoveryKeyEntrySha256(),
            Optional.of(spareKey.kmsKeyArn())));

    assertThat(problems.all()).isEmpty();
  }

  private static Log silentLog(Instant now) {
    return Log.to(new PrintStream(OutputStream.nullOutputStream()), () -> now);
  }

  private void putReplicated(String key, byte[] content) {
    bucket.put(key, content, Map.of());
    bucket.header(key, STATUS, "COMPLETED");
  }

  /** Runs the next day's audit, and returns its problems with spare keys. */
  private List<String> audit() throws Exception {
    return auditAt(START.plus(Duration.ofDays(day++)));
  }

  private List<String> auditAt(Instant now) throws Exception {
    SnapshotCatalog catalog = bucket.catalog().withDeadline(Instant.parse("2100-01-01T00:00:00Z"));
    return new Audit(catalog, replica, silentLog(now), () -> now)
        .run(/* storesRecord= */ true).problems().stream()
            .filter(problem -> problem.subject().contains("spare-keys/"))
            .map(AuditReport.AuditProblem::message)
            .toList();
  }
}
