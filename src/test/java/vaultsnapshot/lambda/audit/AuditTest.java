package vaultsnapshot.lambda.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.catalog.RetentionTier;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.telemetry.Log;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.lambda.audit.AuditReport.AuditProblem;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.backup.StoredSnapshots;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.template.ExampleStack;

final class AuditTest {
  private static final String MONTHLY = "20261001T020000Z";
  private static final String WEEKLY = "20261005T020000Z";
  private static final String DAILY = "20261103T020000Z";
  private static final String HOURLY = "20261103T080000Z";
  private static final String NEWEST = "20261104T080000Z";
  private static final Instant NOW = Instant.parse("2026-11-04T12:00:00Z");

  /** S3 calls use the machine's clock, so the deadline must be in the future. */
  private static final Instant DEADLINE = Instant.parse("2100-01-01T00:00:00Z");

  @AutoClose private final FakeBucket bucket = new FakeBucket();
  private Optional<String> replica = Optional.empty();
  private StorageSettings settings = FakeBucket.SETTINGS;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final StoredSnapshots snapshots = new StoredSnapshots(bucket);

  @BeforeEach
  void fill() throws Exception {
    for (String stamp :
        List.of(MONTHLY, WEEKLY, DAILY, HOURLY, "20261104T020000Z", "20261104T050000Z", NEWEST)) {
      snapshots.add(time(stamp));
    }
    snapshots.supersede(time(MONTHLY), RetentionTier.MONTHLY);
    snapshots.supersede(time(WEEKLY), RetentionTier.WEEKLY);
    snapshots.supersede(time(DAILY), RetentionTier.DAILY);
    snapshots.supersede(time(HOURLY), RetentionTier.HOURLY);
    bucket
        .configured("versioning", FakeBucket.VERSIONING)
        .configured("publicAccessBlock", FakeBucket.NO_PUBLIC_ACCESS)
        .expiring(2, 14, 60, 400)
        .configured("policy", ExampleStack.bucketPolicy("backups"));
  }

  @Test
  void intactBucketHasNoProblems() throws Exception {
    AuditReport report = audit();
    assertThat(report.problems()).isEmpty();
    assertThat(report.snapshots()).isEqualTo(7);
    assertThat(report.readBack())
        .as("the newest one, and those that weren't read for 30 days")
        .containsExactly(snapshot(NEWEST), snapshot(MONTHLY), snapshot(WEEKLY));
  }

  @Test
  void allProblemsAreReportedAndNothingIsChanged() throws Exception {
    causeManyProblems();
    int requests = bucket.requests("(PUT|POST|DELETE) .*").size();

    AuditReport report = audit(NOW.plus(Duration.ofDays(6)));

    Map<String, String> problems =
        report.problems().stream()
            .collect(Collectors.toMap(AuditProblem::subject, AuditProblem::message));
    assertThat(problems)
        .containsOnlyKeys(
            snapshot(MONTHLY),
            snapshot(DAILY),
            snapshot(NEWEST),
            snapshot(WEEKLY),
            snapshot("20261101T060000Z"),
            snapshot("20991231T000000Z"),
            "prod/",
            "bucket: lifecycle");
    assertThat(problems.get(snapshot(MONTHLY))).contains("damaged", "SHA-256 of state.bin");
    assertThat(problems.get(snapshot(DAILY)))
        .contains("no receipt", "{\"time\":\"2026-11-03T02:00:00Z\"}");
    assertThat(problems.get(snapshot(NEWEST)))
        .contains("retention=hourly", "delete-object-tagging");
    assertThat(problems.get(snapshot(WEEKLY))).contains("Batch Replication");
    assertThat(problems.get(snapshot("20261101T060000Z"))).contains("abort-multipart-upload");
    assertThat(problems.get(snapshot("20991231T000000Z"))).contains("ignore this snapshot");
    assertThat(problems.get("prod/")).contains("storage class GLACIER");
    assertThat(problems.get("bucket: lifecycle")).contains("expire after 30 days, expected 14");
    assertThat(log.toString(UTF_8)).contains("Audit found a problem", snapshot(DAILY));
    assertThat(bucket.requests("(PUT|POST|DELETE) .*").stream().skip(requests))
        .as("the mark and the record")
        .hasSize(2)
        .allMatch(request -> request.startsWith("PUT prod/audit/"));
  }

  private void causeManyProblems() {
    damage(MONTHLY);
    bucket.tag(snapshot(MONTHLY), Map.of("retention", "monthly"));
    bucket.remove(receipt(DAILY));
    bucket.tag(snapshot(NEWEST), Map.of("retention", "hourly"));
    bucket.header(snapshot(WEEKLY), "x-amz-replication-status", "FAILED");
    bucket.header(snapshot("20261104T020000Z"), "x-amz-storage-class", "GLACIER");
    bucket.beginUpload(snapshot("20261101T060000Z"), time(MONTHLY));
    bucket.put("prod/20991231T000000Z.snap", new byte[] {1}, Map.of());
    bucket.storedAt("prod/20991231T000000Z.snap", NOW);
    bucket.expiring(2, 30, 60, 400);
  }

  /** Returns the record of an audit that found a deletion and many other problems. */
  private JsonObject auditManyProblems() throws Exception {
    causeManyProblems();
    snapshots.add(time("20261102T020000Z"));
    bucket.delete(snapshot("20261102T020000Z"));
    assertThat(audit(NOW.plus(Duration.ofDays(6))).newProblems()).isEqualTo(9);
    String key = bucket.catalog().auditRecordKey(NOW.plus(Duration.ofDays(6)));
    return Json.parseObject(new String(bucket.content(key), UTF_8)).orElseThrow();
  }

  /** Replaces the record of {@link #auditManyProblems}, and runs the next audit. */
  private AuditReport auditAfter(JsonObject record) throws Exception {
    String key = bucket.catalog().auditRecordKey(NOW.plus(Duration.ofDays(6)));
    bucket.put(key, record.toString().getBytes(UTF_8), Map.of());
    AuditReport report = audit(NOW.plus(Duration.ofDays(7)));
    assertThat(report.problems()).hasSize(9);
    return report;
  }

  @Test
  void rewordedProblemsAreNotNew() throws Exception {
    JsonObject record = auditManyProblems();
    record.getAsJsonArray("problems").asList().replaceAll(_ -> new JsonPrimitive("other words"));
    assertThat(auditAfter(record).newProblems()).isZero();
  }

  /** That record has only the texts of its problems, so each is reported once more. */
  @Test
  void recordOfRelease10StillOpens() throws Exception {
    int problems = Json.objects(auditManyProblems(), "codedProblems").size();
    String stored = Files.readString(Repository.file("src/test/resources/audit-record-0.10.json"));

    assertThat(auditAfter(Json.parseObject(stored).orElseThrow()).newProblems())
        .isEqualTo(problems);
  }

  @Test
  void recordHasACodeForEachProblem() throws Exception {
    JsonObject record = auditManyProblems();
    assertThat(Json.objects(record, "codedProblems"))
        .extracting(problem -> problem.get("code").getAsString())
        .containsExactlyInAnyOrder(
            "receipt-missing",
            "snapshot-misdated",
            "snapshot-archived",
            "incomplete-upload",
            "bucket-setting",
            "snapshots-deleted",
            "newest-tagged",
            "snapshot-damaged",
            "snapshot-not-replicated");
  }

  @Test
  void codeOfALaterReleaseIsOnlyAnotherProblem() throws Exception {
    JsonObject record = auditManyProblems();
    Json.objects(record, "codedProblems").getFirst().addProperty("code", "from-the-future");
    assertThat(auditAfter(record).newProblems()).isEqualTo(1);
  }

  @Test
  void secondDeletionIsNew() throws Exception {
    audit(NOW);
    bucket.delete(snapshot(MONTHLY));
    assertThat(audit(NOW.plus(Duration.ofDays(1))).newProblems()).isEqualTo(1);
    bucket.delete(snapshot(WEEKLY));
    assertThat(audit(NOW.plus(Duration.ofDays(2))).newProblems()).isEqualTo(1);
    assertThat(audit(NOW.plus(Duration.ofDays(3))).newProblems()).isZero();
  }

  @Test
  void furtherFaultOfASettingIsNewButAPartialFixIsNot() throws Exception {
    bucket.expiring(2, 30, 60, 400);
    assertThat(audit(NOW).newProblems()).isEqualTo(1);
    bucket.expiring(2, 30, 90, 400);
    assertThat(audit(NOW.plusSeconds(60)).newProblems()).isEqualTo(1);
    bucket.expiring(2, 14, 90, 400);
    AuditReport report = audit(NOW.plusSeconds(120));
    assertThat(report.problems()).hasSize(1);
    assertThat(report.newProblems()).isZero();
  }

  @Test
  void unreadableReceiptDoesNotMarkItsSnapshotAsDamaged() throws Exception {
    bucket.put(receipt(MONTHLY), "{".getBytes(UTF_8), Map.of());

    assertThat(audit(NOW).problems())
        .singleElement()
        .extracting(AuditProblem::message)
        .asString()
        .contains("passed its checksums", receipt(MONTHLY))
        .doesNotContain("Don't restore");
  }

  @Test
  void unreadableReceiptDoesNotHideDamage() throws Exception {
    bucket.put(receipt(MONTHLY), "{".getBytes(UTF_8), Map.of());
    damage(MONTHLY);

    assertThat(audit(NOW).problems())
        .singleElement()
        .extracting(AuditProblem::message)
        .asString()
        .contains("Don't restore");
  }

  @Test
  void defectStaysReportedUntilItIsGone() throws Exception {
    byte[] good = bucket.content(snapshot(MONTHLY));
    damage(MONTHLY);
    assertThat(audit(NOW).newProblems()).isEqualTo(1);
    AuditReport next = audit(NOW.plus(Duration.ofDays(1)));
    assertThat(next.problems()).hasSize(1);
    assertThat(next.newProblems()).isZero();
    AuditReport withoutTime = audit(DEADLINE);
    assertThat(withoutTime.readBack()).isEmpty();
    assertThat(withoutTime.problems()).extracting(AuditProblem::subject).contains("verification");
    assertThat(withoutTime.problems())
        .filteredOn(problem -> problem.subject().equals(snapshot(MONTHLY)))
        .singleElement()
        .satisfies(problem -> assertThat(problem.message()).contains("damaged"));
    bucket.put(snapshot(MONTHLY), good, bucket.metadata(snapshot(MONTHLY)));
    assertThat(audit(NOW.plus(Duration.ofDays(2))).problems()).isEmpty();
  }

  /** The first problem is accepted, so its alarm stays on. */
  @Test
  void onlyNewProblemsAreCountedAsNew() throws Exception {
    bucket.configured("versioning", "<VersioningConfiguration/>");
    bucket.refusing(9, "GET .*publicAccessBlock.*", 403, "AccessDenied");
    assertThat(audit(NOW).newProblems()).isEqualTo(2);
    damage(WEEKLY);
    bucket.storedAt(snapshot(WEEKLY), NOW);
    AuditReport report = audit(NOW.plus(Duration.ofDays(1)));
    assertThat(report.problems()).hasSize(3);
    assertThat(report.newProblems()).isEqualTo(1);
    assertThat(log.toString(UTF_8)).contains("\"new\":true", "\"new\":false");
  }

  @Test
  void deletedSnapshotsAreReportedForSevenDays() throws Exception {
    assertThat(audit(NOW).problems()).isEmpty();
    bucket.delete(snapshot(MONTHLY));
    bucket.delete(receipt(MONTHLY));
    for (int days : List.of(1, 6)) {
      assertThat(audit(NOW.plus(Duration.ofDays(days))).problems())
          .singleElement()
          .satisfies(problem ->
              assertThat(problem.message())
                  .startsWith(
                      "Snapshots were deleted before their retention period expired: "
                          + snapshot(MONTHLY)));
    }
    assertThat(audit(NOW.plus(Duration.ofDays(9))).problems()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"403, AccessDenied, 2", "501, NotImplemented, 1", "500, InternalError, 2"})
  void recordedDeletionIsReportedIfVersionsCantBeListed(int status, String code, int problems)
      throws Exception {
    audit(NOW);
    bucket.delete(snapshot(MONTHLY));
    bucket.refusing(9, "GET .*versions.*", status, code);
    assertThat(audit(NOW.plus(Duration.ofDays(1))).problems())
        .hasSize(problems)
        .anyMatch(problem -> problem.message().contains(snapshot(MONTHLY)));
  }

  @Test
  void deniedVersionHistoryAlertsOnce() throws Exception {
    audit(NOW);
    bucket.refusing(99, "GET .*versions.*", 403, "AccessDenied");

    AuditReport first = audit(NOW.plusSeconds(60));
    assertThat(first.problems())
        .singleElement()
        .satisfies(problem ->
            assertThat(problem.message()).contains("couldn't check", "s3:ListBucketVersions"));
    assertThat(first.newProblems()).isOne();

    AuditReport second = audit(NOW.plusSeconds(120));
    assertThat(second.problems()).hasSize(1);
    assertThat(second.newProblems()).isZero();
  }

  @Test
  void recordFromBeforeAnUpgradeCausesNoProblem() throws Exception {
    audit(NOW);
    removePeriodsFromRecord(NOW);
    assertThat(audit(NOW.plus(Duration.ofDays(1))).problems()).isEmpty();
  }

  private void removePeriodsFromRecord(Instant auditTime) {
    String key = bucket.catalog().auditRecordKey(auditTime);
    JsonObject record = Json.parseObject(new String(bucket.content(key), UTF_8)).orElseThrow();
    assertThat(record.remove("retention")).isNotNull();
    bucket.put(key, record.toString().getBytes(UTF_8), Map.of());
  }

  @Test
  void restoredSnapshotsAreNoLongerReported() throws Exception {
    audit(NOW);
    byte[] content = bucket.content(snapshot(WEEKLY));
    Map<String, String> metadata = bucket.metadata(snapshot(WEEKLY));
    bucket.delete(snapshot(WEEKLY));
    assertThat(audit(NOW.plus(Duration.ofDays(1))).problems()).hasSize(1);
    bucket.put(snapshot(WEEKLY), content, metadata);
    assertThat(audit(NOW.plus(Duration.ofDays(2))).problems()).isEmpty();
  }

  @Test
  void expiredSnapshotsAreNotMissing() throws Exception {
    audit(NOW);
    bucket.remove(snapshot(HOURLY));
    bucket.remove(receipt(HOURLY));
    assertThat(audit(time("20261106T120000Z")).problems()).isEmpty();
    settings = FakeBucket.settings("2,14,20,30");
    bucket.expiring(2, 14, 20, 30);
    bucket.remove(snapshot(MONTHLY));
    assertThat(audit(time("20261107T120000Z")).problems()).as("fewer days").isEmpty();
  }

  /** The next audit finds it missing when it is 28 or 47 hours old. */
  @ParameterizedTest
  @ValueSource(ints = {4, 23})
  void deletionOfASnapshotThatIsTooYoungForTheLifecycleRuleIsReported(int hoursOld)
      throws Exception {
    Instant first = time(HOURLY).plus(Duration.ofHours(hoursOld));
    addHourlySnapshotsAfter(time(HOURLY));
    audit(first);
    bucket.delete(snapshot(HOURLY));
    bucket.delete(receipt(HOURLY));
    assertThat(audit(first.plus(Duration.ofDays(1))).problems())
        .filteredOn(problem -> problem.subject().equals("prod/"))
        .singleElement()
        .satisfies(problem -> assertThat(problem.message()).contains("deleted before", HOURLY));
  }

  private void addHourlySnapshotsAfter(Instant time) throws Exception {
    for (int hours : List.of(1, 2, 3)) {
      snapshots.add(time.plus(Duration.ofHours(hours)));
    }
  }

  /** The records of earlier versions don't say which periods applied. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void snapshotThatExpiredJustBeforeRetentionWasRaisedIsNotMissing(boolean recordHasPeriods)
      throws Exception {
    Instant first = time("20261105T120000Z");
    audit(first);
    if (!recordHasPeriods) {
      removePeriodsFromRecord(first);
    }
    bucket.remove(snapshot(HOURLY));
    bucket.remove(receipt(HOURLY));
    settings = FakeBucket.settings("7,14,60,400");
    bucket.expiring(7, 14, 60, 400);
    assertThat(audit(first.plus(Duration.ofDays(1))).problems()).isEmpty();
  }

  @Test
  void snapshotThatExpiresDuringAnAuditIsNotMissing() throws Exception {
    bucket.before(
        "GET .*" + HOURLY + ".snap \\[tagging\\]",
        () -> List.of(snapshot(HOURLY), receipt(HOURLY)).forEach(bucket::remove));
    assertThat(audit(time("20261106T120000Z")).problems()).isEmpty();
    assertThat(bucket.keys()).doesNotContain(snapshot(HOURLY));
    assertThat(audit(time("20261107T120000Z")).problems()).isEmpty();
  }

  @Test
  void keptSnapshotThatIsDeletedDuringAnAuditIsMissing() throws Exception {
    bucket.tag(snapshot(HOURLY), Map.of("retention", "kept"));
    audit(time("20261106T120000Z"));
    bucket.before("GET .*" + HOURLY + ".snap \\[tagging\\]", () -> bucket.remove(snapshot(HOURLY)));
    audit(time("20261107T120000Z"));
    assertThat(audit(time("20261108T120000Z")).problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.message()).contains("deleted before", HOURLY));
  }

  /** Until then, they were among the newest ones. */
  @Test
  void snapshotsThatExpireWhenBackupsStartAgainAreNotMissing() throws Exception {
    Instant restart = NOW.plus(Duration.ofDays(90));
    audit(restart);
    for (int hours : List.of(1, 2, 3)) {
      snapshots.add(restart.plus(Duration.ofHours(hours)));
    }
    bucket.tag(snapshot(NEWEST), Map.of("retention", "monthly"));
    for (String stamp : List.of("20261104T020000Z", "20261104T050000Z")) {
      bucket.remove(snapshot(stamp));
      bucket.remove(receipt(stamp));
    }
    assertThat(audit(restart.plus(Duration.ofDays(1))).problems()).isEmpty();
  }

  @Test
  void deletionOfTheWholeFolderIsReported() throws Exception {
    audit(NOW);
    byte[] content = bucket.content(snapshot(NEWEST));
    byte[] receipt = bucket.content(receipt(NEWEST));
    Map<String, String> metadata = bucket.metadata(snapshot(NEWEST));
    bucket.keys().forEach(bucket::delete);
    bucket.put(snapshot(NEWEST), content, metadata);
    bucket.put(receipt(NEWEST), receipt, Map.of());
    for (int days : List.of(1, 2)) {
      assertThat(audit(NOW.plus(Duration.ofDays(days))).problems())
          .singleElement()
          .satisfies(problem ->
              assertThat(problem.message())
                  .startsWith("Everything under the cluster's S3 prefix was deleted"));
    }
  }

  @Test
  void damagedRecordIsReplacedAfterSevenDays() throws Exception {
    audit(NOW);
    bucket.put("prod/audit/20261104T120000Z-000.json", "{}".getBytes(UTF_8), Map.of());
    damage(NEWEST);
    List<String> keys = bucket.keys();

    assertThat(audit(NOW.plus(Duration.ofDays(7)).minusSeconds(1)).problems())
        .extracting(AuditProblem::message)
        .satisfiesExactly(
            history -> assertThat(history).contains("saved no result", "result file is damaged"),
            other -> assertThat(other).contains("The snapshot is damaged"));
    assertThat(bucket.keys()).isEqualTo(keys);

    assertThat(audit(NOW.plus(Duration.ofDays(7))).problems().getFirst().message())
        .contains("has started a new history", "may go unreported");
    assertThat(audit(NOW.plus(Duration.ofDays(8))).problems())
        .extracting(AuditProblem::subject)
        .containsExactly(snapshot(NEWEST));
  }

  @Test
  void failedLookupDoesNotHideTheDeletionOfTheWholeFolder() throws Exception {
    audit(NOW);
    bucket.keys().forEach(bucket::delete);
    snapshots.add(NOW.plusSeconds(60));
    bucket.refusing(1, "HEAD prod/audit/.*", 403, "AccessDenied");

    assertThat(audit(NOW.plus(Duration.ofDays(1))).problems().getFirst().message())
        .contains("saved no result");
    assertThat(audit(NOW.plus(Duration.ofDays(2))).problems().getFirst().message())
        .startsWith("Everything under the cluster's S3 prefix was deleted");
  }

  @Test
  void failedReadDoesNotEraseKnownDamage() throws Exception {
    damage(NEWEST);
    audit(NOW);
    bucket.refusing(1, "GET .*" + NEWEST + ".snap \\[\\]", 403, "AccessDenied");
    assertThat(audit(NOW.plus(Duration.ofDays(1))).problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.message()).contains("Don't restore"));
  }

  @Test
  void snapshotsWithAnotherTagAreKeptWithoutAProblem() throws Exception {
    bucket.tag(snapshot(HOURLY), Map.of("retention", "kept"));
    bucket.tag(snapshot(NEWEST), Map.of("retention", "kept"));
    assertThat(audit(NOW.plus(Duration.ofDays(20))).problems()).isEmpty();
  }

  /** For example, the function has no permission to add it. */
  @Test
  void snapshotWithoutTheTagThatItNeedsIsReported() throws Exception {
    for (int day : List.of(5, 8, 9)) {
      snapshots.add(NOW.plus(Duration.ofDays(day)));
    }
    snapshots.supersede(time("20261104T050000Z"), RetentionTier.HOURLY);
    bucket.tag(snapshot(HOURLY), Map.of());
    assertThat(audit(NOW.plus(Duration.ofDays(9))).problems())
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.subject()).isEqualTo("prod/");
          assertThat(problem.message()).contains("lack the tag 'retention'", snapshot(HOURLY));
        });
  }

  /** Only its receipt shows that it existed. */
  @Test
  void deletionOfANewSnapshotIsReported() throws Exception {
    audit(NOW);
    String added = "20261104T140000Z";
    snapshots.add(time(added));
    bucket.delete(snapshot(added));
    for (int days : List.of(1, 6)) {
      assertThat(audit(NOW.plus(Duration.ofDays(days))).problems())
          .singleElement()
          .satisfies(problem -> assertThat(problem.message()).contains(snapshot(added)));
    }
    assertThat(audit(NOW.plus(Duration.ofDays(9))).problems()).isEmpty();
  }

  @Test
  void deletionOfTheNewestSnapshotsIsReported() throws Exception {
    audit(NOW);
    for (String stamp : List.of("20261104T020000Z", "20261104T050000Z", NEWEST)) {
      bucket.delete(snapshot(stamp));
      bucket.delete(receipt(stamp));
    }
    assertThat(audit(NOW.plus(Duration.ofDays(4))).problems())
        .filteredOn(problem -> problem.subject().equals("prod/"))
        .singleElement()
        .satisfies(problem -> assertThat(problem.message()).contains(snapshot(NEWEST)));
  }

  /** They don't show that the scheduled backups work. */
  @Test
  void manualSnapshotsDontCountForTheAge() throws Exception {
    bucket.put("prod/20261104T110000Z-by-hand.snap", new byte[] {1}, Map.of());
    assertThat(auditAt(() -> NOW).readAge().seconds()).isEqualTo(4 * 3600);
    bucket.keys().stream().filter(key -> !key.contains("by-hand")).forEach(bucket::remove);
    assertThat(auditAt(() -> NOW).readAge().seconds()).as("no schedule").isEqualTo(3600);
  }

  @Test
  void newSnapshotMayStillLackItsReceipt() throws Exception {
    bucket.remove(receipt(NEWEST));
    assertThat(audit(time(NEWEST).plusSeconds(60)).problems()).isEmpty();
  }

  @Test
  void backupDuringTheAuditCausesNoProblem() throws Exception {
    String third = "20261104T020000Z";
    String next = "20261104T115900Z";
    bucket.before(
        "GET .*" + third + ".snap \\[tagging\\]",
        () -> {
          bucket.put(snapshot(next), new byte[] {1}, Map.of());
          bucket.tag(snapshot(third), Map.of("retention", "daily"));
        });
    assertThat(audit().problems()).isEmpty();
  }

  @Test
  void auditContinuesAfterAFailedCheck() throws Exception {
    bucket.refusing(1, "GET .*" + NEWEST + ".snap \\[tagging\\]", 403, "AccessDenied");
    AuditReport report = audit();
    assertThat(report.problems())
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.subject()).isEqualTo(snapshot(NEWEST));
          assertThat(problem.message()).contains("couldn't check", "s3:GetObjectTagging");
        });
    assertThat(report.readBack()).hasSize(3);
  }

  @Test
  void newestAndOlderSnapshotsTakeTurnsIfOnlyOneFits() throws Exception {
    List<AuditReport> reports =
        List.of(
            auditThatTimesOutAt(MONTHLY, 4),
            auditThatTimesOutAt(NEWEST, 3),
            auditThatTimesOutAt(WEEKLY, 2),
            auditThatTimesOutAt(NEWEST, 1));

    assertThat(reports)
        .flatExtracting(AuditReport::readBack)
        .containsExactly(snapshot(NEWEST), snapshot(MONTHLY), snapshot(NEWEST), snapshot(WEEKLY));
    assertThat(reports).flatExtracting(AuditReport::problems).isEmpty();
    assertThat(log.toString(UTF_8)).contains("no time left", snapshot(DAILY));
  }

  @Test
  void timeoutDoesNotEraseKnownDamage() throws Exception {
    damage(NEWEST);
    // After two audits, no other snapshot is due.
    audit(DEADLINE.minus(Duration.ofHours(2)));
    audit(DEADLINE.minus(Duration.ofHours(1)));
    assertThat(auditThatTimesOutAt(NEWEST, 1).problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.message()).contains("Don't restore"));
  }

  @Test
  void snapshotThatIsTooLargeForAnAuditIsReportedAsSuch() throws Exception {
    AuditReport report = auditThatTimesOutAt(NEWEST, 1);
    assertThat(report.problems())
        .filteredOn(problem -> problem.message().contains("can't verify snapshots of this size"))
        .hasSize(1);
    assertThat(report.notReadBack()).isEqualTo(3);
  }

  private AuditReport auditThatTimesOutAt(String stamp, int minutesLeft) throws Exception {
    AtomicReference<Instant> time =
        new AtomicReference<>(DEADLINE.minus(Duration.ofMinutes(minutesLeft)));
    String download = "GET .*" + stamp + ".snap \\[\\]";
    bucket
        .before(download, () -> time.set(DEADLINE.minusSeconds(minutesLeft)))
        .refusing(1, download, 403, "AccessDenied");
    return auditAt(time::get).run(/* storesRecord= */ true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"HEAD", "GET"})
  void listedSnapshotThatAGatewayDoesNotFindIsUnreadable(String method) throws Exception {
    bucket.answering(method + " " + snapshot(NEWEST) + " \\[\\]", LoopbackServer.text(404, ""));
    assertThat(audit().problems())
        .singleElement()
        .satisfies(problem ->
            assertThat(problem.message()).contains("couldn't read the snapshot", "gateway"));
  }

  @Test
  void snapshotThatExpiresJustBeforeItsDownloadIsNeitherReadNorAProblem() throws Exception {
    bucket.before("GET " + receipt(WEEKLY) + " .*", () -> bucket.remove(snapshot(WEEKLY)));
    AuditReport report = audit();
    assertThat(report.problems()).isEmpty();
    assertThat(report.readBack()).containsExactly(snapshot(NEWEST), snapshot(MONTHLY));
  }

  @Test
  void auditComparesS3sChecksum() throws Exception {
    bucket.header(snapshot(NEWEST), "x-amz-checksum-crc32c", "AAAAAA==");
    assertThat(audit().problems()).singleElement().asString().contains("but S3 reports AAAAAA==");
  }

  /** KMS deletes a key after 7 to 30 days, so the next routine read could be too late. */
  @Test
  void retiredKeyIsReportedAtOnceAndOnlyForItsSnapshot() throws Exception {
    audit(NOW);
    bucket.withoutKey("prod/" + MONTHLY + ".*", "KMS.KMSInvalidStateException");
    assertThat(audit(NOW.plus(Duration.ofDays(1))).problems())
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.subject()).isEqualTo(snapshot(MONTHLY));
          assertThat(problem.message()).contains("cancel-key-deletion");
        });
    assertThat(audit(NOW.plus(Duration.ofDays(2))).newProblems()).isZero();
  }

  @Test
  void retiredKeyOfRecentSnapshotsIsOneProblem() throws Exception {
    audit(NOW);
    bucket.withoutKey("prod/20261103T.*", "KMS.KMSInvalidStateException");
    assertThat(audit(NOW.plus(Duration.ofHours(1))).problems())
        .singleElement()
        .extracting(AuditProblem::message)
        .asString()
        .contains(snapshot(HOURLY), "cancel-key-deletion");

    bucket.withoutKey("prod/20261104T05.*", "KMS.KMSInvalidStateException");
    assertThat(audit(NOW.plus(Duration.ofHours(2))).newProblems()).isZero();
  }

  @Test
  void retiredKeyOfTheNewestSnapshotIsReportedOnce() throws Exception {
    bucket.withoutKey("prod/" + NEWEST + ".*", "KMS.KMSInvalidStateException");
    assertThat(audit().problems())
        .extracting(AuditProblem::subject)
        .containsExactly(snapshot(NEWEST));

    snapshots.add(NOW.plus(Duration.ofHours(2)));
    assertThat(audit(NOW.plus(Duration.ofHours(3))).newProblems()).isZero();
  }

  @Test
  void archivingKeepsEarlierDamage() throws Exception {
    damage(MONTHLY);
    audit(NOW);
    bucket.archive(snapshot(MONTHLY));
    assertThat(audit(NOW.plus(Duration.ofDays(1))).problems())
        .singleElement()
        .asString()
        .contains("SHA-256 of state.bin");
  }

  @Test
  void archivedSnapshotThatAnEarlierReleaseCalledDamagedIsOnlyArchived() throws Exception {
    audit(NOW);
    bucket.archive(snapshot(MONTHLY));
    String key = bucket.catalog().auditRecordKey(NOW);
    JsonObject record = Json.parseObject(new String(bucket.content(key), UTF_8)).orElseThrow();
    Json.objects(record, "snapshots")
        .getLast()
        .addProperty(
            "defect",
            "The snapshot is damaged or has been replaced: The snapshot can't be read. It is archived in the storage class INTELLIGENT_TIERING. Don't restore it.");
    bucket.put(key, record.toString().getBytes(UTF_8), Map.of());

    Instant next = NOW.plus(Duration.ofDays(1));
    assertThat(audit(next).problems())
        .singleElement()
        .asString()
        .contains("aws s3api restore-object")
        .doesNotContain("damaged");
    assertThat(new String(bucket.content(bucket.catalog().auditRecordKey(next)), UTF_8))
        .contains("snapshot-archived");
  }

  @Test
  void deniedSnapshotDoesNotHideASharedPrefix() throws Exception {
    for (String key : List.of(snapshot(HOURLY), snapshot("20261104T050000Z"))) {
      bucket.put(key, bucket.content(key), Map.of("cluster-id", "other"));
    }
    bucket.refusing(99, "(HEAD|GET) " + snapshot(DAILY) + " .*", 403, "AccessDenied");
    assertThat(audit().problems()).anyMatch(problem -> problem.message().startsWith("Several"));
  }

  @Test
  void fixedReadErrorIsRetriedBeforeManyOldSnapshots() throws Exception {
    for (int month = 0; month < 30; month++) {
      snapshots.add(time("20260801T000000Z").minus(Duration.ofDays(31L * month)));
    }
    settings = FakeBucket.settings("2,14,60,4000");
    bucket.expiring(2, 14, 60, 4000);
    bucket.refusing(1, "GET " + snapshot(NEWEST) + " \\[\\]", 403, "AccessDenied");
    assertThat(audit(NOW).problems()).hasSize(1);
    snapshots.add(NOW.plusSeconds(60));
    AuditReport next = audit(NOW.plus(Duration.ofDays(1)));
    assertThat(next.problems()).isEmpty();
    assertThat(next.readBack()).as("the newest, the retry and three old ones").hasSize(5);
  }

  @ParameterizedTest
  @CsvSource({"29, 0", "31, 1"})
  void s3HasAMonthToAbortAnUpload(int days, int problems) throws Exception {
    bucket.beginUpload(snapshot("20261001T060000Z"), NOW.minus(Duration.ofDays(days)));
    assertThat(audit().problems())
        .hasSize(problems)
        .noneMatch(problem -> problem.message().contains("lifecycle"));
  }

  @ParameterizedTest
  @CsvSource({HOURLY + ", hourly, 0", HOURLY + ", kept, 1", DAILY + ", hourly, 1"})
  void receiptMayOnlyBeGoneIfItsSnapshotIsDueAndTagged(String stamp, String tag, int problems)
      throws Exception {
    snapshots.add(time("20261106T080000Z"));
    bucket.tag(snapshot(stamp), Map.of("retention", tag));
    bucket.remove(receipt(stamp));
    assertThat(audit(time("20261106T120000Z")).problems())
        .hasSize(problems)
        .allMatch(problem -> problem.message().contains("no receipt"));
  }

  @Test
  void keptReceiptDoesNotHideALaterDenialOfTagging() throws Exception {
    for (int day : List.of(5, 8, 9)) {
      snapshots.add(NOW.plus(Duration.ofDays(day)));
    }
    snapshots.supersede(time("20261104T050000Z"), RetentionTier.HOURLY);
    bucket.tag(snapshot(HOURLY), Map.of());
    bucket.tag(receipt(HOURLY), Map.of("retention", "kept"));
    assertThat(audit(NOW.plus(Duration.ofDays(9))).problems())
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.subject()).isEqualTo(snapshot(HOURLY));
          assertThat(problem.message()).contains("its receipt has retention=kept");
        });

    bucket.tag(snapshot("20261104T050000Z"), Map.of());
    assertThat(audit(NOW.plus(Duration.ofDays(10))).newProblems()).isOne();
  }

  /** Retention leaves fewer than 50 daily backups, so the newest 50 would include the old ones. */
  @ParameterizedTest
  @CsvSource({"20, 1", "31, 0"})
  void sharedPrefixIsReportedFor30Days(int days, int problems) throws Exception {
    for (String key : List.of(snapshot(HOURLY), snapshot("20261104T050000Z"))) {
      bucket.put(key, bucket.content(key), Map.of("cluster-id", "other"));
    }
    for (int day = days - 3; day <= days; day++) {
      snapshots.add(NOW.plus(Duration.ofDays(day)));
    }
    assertThat(audit(NOW.plus(Duration.ofDays(days))).problems())
        .filteredOn(problem -> problem.message().startsWith("Several clusters"))
        .hasSize(problems);
  }

  @Test
  void clustersThatShareTheFolderAreReported() throws Exception {
    for (String key : List.of(snapshot(HOURLY), snapshot("20261104T050000Z"))) {
      bucket.put(key, bucket.content(key), Map.of("cluster-id", "other"));
    }
    assertThat(audit().problems())
        .singleElement()
        .satisfies(problem ->
            assertThat(problem.message()).startsWith("Several clusters store their snapshots"));
  }

  /** Lambda can deliver an event hours late. */
  @Test
  void ageIsThatOfTheData() throws Exception {
    String key = snapshot(NEWEST);
    bucket.put(key, bucket.content(key), Map.of("taken-at", "2026-11-04T11:00:00Z"));
    assertThat(auditAt(() -> NOW).readAge().seconds()).isEqualTo(3600);
  }

  @Test
  void emptyBucketIsReportedAndFiresTheAgeAlarm() throws Exception {
    assertThat(auditAt(() -> NOW).readAge().seconds()).isEqualTo(4 * 3600);
    bucket.keys().forEach(bucket::remove);
    assertThat(auditAt(() -> NOW).readAge().seconds()).isEqualTo(Duration.ofDays(3650).toSeconds());
    assertThat(audit().problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.message()).contains("contains no snapshot"));
  }

  @Test
  void namesInPrintedCommandsAreQuoted() throws Exception {
    bucket.beginUpload("prod/$(date)", time(MONTHLY));
    assertThat(audit(NOW.plus(Duration.ofDays(6))).problems().getFirst().message())
        .endsWith("--key 'prod/$(date)' --upload-id 'upload-of-prod/$(date)'");
  }

  /** The snapshot of 05:00 is the newest one that has had six hours. */
  @ParameterizedTest
  @CsvSource({
    "COMPLETED, ''",
    "COMPLETE, ''",
    "PENDING, waited more than 6 hours",
    "FAILED, fails to copy"
  })
  void snapshotMustBeCopiedAfterSomeHours(String status, String problem) throws Exception {
    replica = Optional.of("arn:aws:s3:::replica");
    bucket.header(snapshot("20261104T050000Z"), "x-amz-replication-status", status);
    bucket.header(snapshot(NEWEST), "x-amz-replication-status", "PENDING");
    assertThat(copyProblems(NOW))
        .hasSize(problem.isEmpty() ? 0 : 1)
        .allMatch(text -> text.contains(problem));
  }

  @Test
  void onlySnapshotsAfterReplicationWasTurnedOnNeedACopy() throws Exception {
    replica = Optional.of("arn:aws:s3:::replica");
    assertThat(copyProblems(NOW)).isEmpty();
    assertThat(copyProblems(NOW.plus(Duration.ofHours(8)))).isEmpty();

    snapshots.add(NOW.plus(Duration.ofHours(9)));
    assertThat(copyProblems(NOW.plus(Duration.ofHours(10)))).as("it still has time").isEmpty();
    assertThat(copyProblems(NOW.plus(Duration.ofHours(16))))
        .singleElement()
        .asString()
        .contains("no longer copies snapshots to arn:aws:s3:::replica");

    replica = Optional.of("arn:aws:s3:::another");
    assertThat(copyProblems(NOW.plus(Duration.ofHours(17)))).isEmpty();
  }

  private List<String> copyProblems(Instant now) throws Exception {
    return audit(now).problems().stream()
        .filter(problem -> problem.subject().equals("replica"))
        .map(AuditProblem::message)
        .toList();
  }

  private void damage(String stamp) {
    byte[] bytes = bucket.content(snapshot(stamp));
    bytes[bytes.length / 2] ^= 1;
    Map<String, String> tags = bucket.tags(snapshot(stamp));
    bucket.put(snapshot(stamp), bytes, bucket.metadata(snapshot(stamp)));
    bucket.tag(snapshot(stamp), tags);
  }

  private AuditReport audit() throws Exception {
    return audit(NOW);
  }

  private AuditReport audit(Instant now) throws Exception {
    return auditAt(() -> now).run(/* storesRecord= */ true);
  }

  private Audit auditAt(InstantSource clock) {
    return new Audit(
        new SnapshotCatalog(bucket.bucket(settings)).withDeadline(DEADLINE),
        replica,
        Log.to(new PrintStream(log, true, UTF_8), () -> NOW),
        clock);
  }

  private static Instant time(String stamp) {
    return Instant.parse(stamp.replaceFirst("(....)(..)(..T..)(..)(..)Z", "$1-$2-$3:$4:$5Z"));
  }

  private static String snapshot(String stamp) {
    return "prod/" + stamp + ".snap";
  }

  private static String receipt(String stamp) {
    return "prod/" + stamp + ".json";
  }
}
