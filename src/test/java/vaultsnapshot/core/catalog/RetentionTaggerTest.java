package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.snapshots.SyntheticSnapshot;

final class RetentionTaggerTest {
  private static final String NOW = "2026-11-22T02:00:00Z";
  private static final String NOW_KEY = "prod/20261122T020000Z.snap";

  /** An hourly snapshot, between two others. */
  private static final String OLD = "prod/20260801T030000Z.snap";

  /** How long hourly, daily, weekly and monthly snapshots are kept. */
  private static final String RETENTION_DAYS = "2,14,60,400";

  private static final String UNKNOWN_RETENTION_DAYS = "";
  private static final Map<String, String> NO_METADATA = Map.of();

  /** More refusals than any run has retries. */
  private static final int ALWAYS = 99;

  @TempDir private Path temporary;
  @AutoClose private BackupFixture backup;
  private FakeBucket bucket;
  private FakeVault vault;

  @BeforeEach
  void start() {
    backup = new BackupFixture(100, temporary);
    bucket = backup.bucket();
    vault = backup.vault();
    vault.serveSnapshot(SyntheticSnapshot.small(100));
    put("prod/20260801T020000Z.snap");
    put("prod/20260801T040000Z.snap");
  }

  @Test
  void snapshotsAndReceiptsAreTaggedWhenTheirDaysAreOver() throws Exception {
    putDailyInNovember(18, 19, 20, 21);
    for (String hour : List.of("03", "04")) {
      put("prod/20261119T" + hour + "0000Z.snap");
      bucket.put("prod/20261119T" + hour + "0000Z.json", new byte[] {1}, NO_METADATA);
    }
    backup.run(BackupFixture.scheduled(NOW));
    assertThat(expiring())
        .containsExactly(
            "prod/20261119T030000Z.json",
            "prod/20261119T030000Z.snap",
            "prod/20261119T040000Z.json",
            "prod/20261119T040000Z.snap");
    assertThat(backup.log()).contains("\"message\":\"Old snapshots tagged", "\"count\":2");
    int requests = bucket.requests("PUT .*tagging.*").size();
    backup.run(BackupFixture.scheduled(NOW));
    assertThat(bucket.requests("PUT .*tagging.*")).as("not tagged again").hasSize(requests);
  }

  /** The function has no RETENTION_DAYS in the template of an earlier version. */
  @Test
  void nothingExpiresIfTheDaysOfYesterdayAreUnknown() throws Exception {
    put(OLD);
    putDailyInNovember(18, 19, 20);
    bucket.put(keyOf("2026-11-21"), new byte[] {1}, NO_METADATA);
    assertThat(backup.run(BackupFixture.scheduled(NOW)).status()).isEqualTo(ReceiptStatus.STORED);
    assertThat(expiring()).isEmpty();
    new RetentionTagger(
            new SnapshotCatalog(bucket.bucket(FakeBucket.settings(UNKNOWN_RETENTION_DAYS))))
        .tagExpired();
    assertThat(expiring()).isEmpty();
    backup.run(BackupFixture.scheduled("2026-11-23T02:00:00Z"));
    assertThat(expiring()).containsExactly(OLD);
  }

  /** The command line doesn't know RetentionDays, and some people take all backups with it. */
  @Test
  void manualSnapshotsExpireWithoutRetentionDays() throws Exception {
    putDailyInNovember(18, 19, 20);
    for (String name :
        List.of(
            "0801T050000Z-before-restore",
            "0802T050000Z-a",
            "0901T050000Z-a",
            "1118T050000Z-a",
            "1119T050000Z-a",
            "1120T050000Z-a")) {
      put("prod/2026" + name + ".snap");
    }
    new RetentionTagger(
            new SnapshotCatalog(bucket.bucket(FakeBucket.settings(UNKNOWN_RETENTION_DAYS))))
        .tagExpired();
    assertThat(expiring()).containsExactly("prod/20260802T050000Z-a.snap");
  }

  @Test
  void manualSnapshotsShowTheDaysAfterTheScheduleHasEnded() throws Exception {
    put(OLD);
    for (String day : List.of("10", "11", "12")) {
      bucket.put(keyOf("2026-11-" + day), new byte[] {1}, NO_METADATA);
    }
    put("prod/20261119T020000Z-a.snap");
    put("prod/20261121T020000Z-a.snap");
    new RetentionTagger(new SnapshotCatalog(bucket.bucket(FakeBucket.settings(RETENTION_DAYS))))
        .tagExpired();
    assertThat(expiring()).contains(OLD);
  }

  @Test
  void changeOfTheClusterIsReported() throws Exception {
    bucket.put(
        keyOf("2026-11-21"),
        new byte[] {1},
        Map.of("cluster-id", "another", "raft-applied-index", "5000"));
    Receipt first = backup.run(BackupFixture.scheduled(NOW));
    assertThat(first.previousKey()).contains(keyOf("2026-11-21"));
    assertThat(first.clusterChange().orElseThrow()).contains("changed from another to");
    assertThat(backup.log())
        .contains("The cluster has changed", keyOf("2026-11-21"))
        .contains("VAULT_ADDR may point to the wrong cluster", "first delete " + NOW_KEY);
    assertThat(bucket.metadata(NOW_KEY)).containsKey("cluster-change");
    assertThat(backup.run(BackupFixture.scheduled("2026-11-22T03:00:00Z")).clusterChange())
        .isEmpty();
  }

  /** After a restore of an older snapshot, a new cluster has the same ID. */
  @Test
  void lowerRaftIndexIsAClusterChange() throws Exception {
    bucket.put(
        keyOf("2026-11-21"),
        new byte[] {1},
        Map.of("cluster-id", FakeVault.CLUSTER_ID, "raft-applied-index", "5000"));
    Receipt receipt = backup.run(BackupFixture.scheduled(NOW));
    assertThat(receipt.clusterChange().orElseThrow())
        .isEqualTo("The Raft index decreased from 5000 to 100");
  }

  /** One of several consecutive snapshots whose retention period has expired. */
  record Neighbor(Map<String, String> metadata, boolean expires) {}

  static Stream<List<Neighbor>> neighbors() {
    return Stream.of(
        List.of(expires(cluster("a")), expires(cluster("a")), expires(cluster("a"))),
        List.of(kept(cluster("a")), kept(cluster("b")), expires(cluster("b"))),
        List.of(expires(cluster("a")), expires(NO_METADATA), expires(cluster("a"))),
        List.of(kept(NO_METADATA), kept(Map.of("cluster-change", "marked")), expires(NO_METADATA)),
        List.of(expires(index(8)), kept(index(8)), kept(index(7))),
        List.of(expires(index(7)), expires(index(8)), expires(index(8))),
        // Lambda delivered the first event late.
        List.of(expires(indexAt(9, "09:00")), expires(indexAt(8, "03:10")), expires(NO_METADATA)),
        List.of(kept(indexAt(7, "09:00")), kept(indexAt(8, "03:10")), expires(NO_METADATA)));
  }

  @ParameterizedTest
  @MethodSource("neighbors")
  void neighboursOfAChangeAreKept(List<Neighbor> snapshots) throws Exception {
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < snapshots.size(); i++) {
      bucket.put(consecutiveKey(i), new byte[] {1}, snapshots.get(i).metadata());
      if (snapshots.get(i).expires()) {
        expected.add(consecutiveKey(i));
      }
    }
    putDailyInNovember(18, 19, 20, 21);
    new RetentionTagger(bucket.catalog()).tagExpired();
    assertThat(expiring()).isEqualTo(expected);
  }

  private static Neighbor expires(Map<String, String> metadata) {
    return new Neighbor(metadata, /* expires= */ true);
  }

  private static Neighbor kept(Map<String, String> metadata) {
    return new Neighbor(metadata, /* expires= */ false);
  }

  private static Map<String, String> cluster(String id) {
    return Map.of("cluster-id", id);
  }

  private static Map<String, String> index(int raftIndex) {
    return Map.of("raft-applied-index", String.valueOf(raftIndex));
  }

  private static Map<String, String> indexAt(int raftIndex, String timeTaken) {
    return Map.of(
        "raft-applied-index",
        String.valueOf(raftIndex),
        "taken-at",
        "2026-08-01T" + timeTaken + ":00Z");
  }

  @ParameterizedTest
  @CsvSource({"403, AccessDenied", "404, NoSuchKey"})
  void neighboursOfAnUnreadableSnapshotAreKept(int status, String code) throws Exception {
    IntStream.range(0, 4).forEach(i -> put(consecutiveKey(i)));
    putDailyInNovember(18, 19, 20, 21);
    bucket.refusing(ALWAYS, "HEAD " + consecutiveKey(1) + ".*", status, code);
    new RetentionTagger(bucket.catalog()).tagExpired();
    assertThat(expiring()).containsExactly(consecutiveKey(3));
  }

  private static String consecutiveKey(int number) {
    return "prod/20260801T03" + number + "000Z.snap";
  }

  /** Only the backup before a restore contains the data that the restore replaced. */
  @Test
  void manualSnapshotsStayFor90DaysAndThoseBeforeARestoreLonger() throws Exception {
    putDailyInNovember(18, 19, 20, 21);
    for (String label : List.of("a", "before-restore", "c", "d", "e")) {
      put("prod/20260801T020000Z-" + label + ".snap");
    }
    backup.run(BackupFixture.scheduled(NOW));
    assertThat(expiring()).containsExactly("prod/20260801T020000Z-a.snap");
    assertThat(bucket.tags("prod/20260801T020000Z-a.snap")).containsEntry("retention", "manual");
  }

  /** All these snapshots are older than their days. */
  @ParameterizedTest
  @CsvSource({
    "kept, kept",
    "until-2026-11-22, until-2026-11-22",
    "until-2026-11-21, hourly",
    "monthly, monthly",
    "weekly, hourly",
    "until-sunday, until-sunday"
  })
  void tagsOfPeopleAndEarlierVersionsStayValid(String before, String after) throws Exception {
    put(OLD);
    putDailyInNovember(18, 19, 20, 21);
    bucket.tag(OLD, Map.of("retention", before));
    backup.run(BackupFixture.scheduled(NOW));
    assertThat(bucket.tags(OLD)).containsEntry("retention", after);
  }

  /** It has only one neighbour to be compared with. */
  @Test
  void oldestSnapshotCanExpire() throws Exception {
    putDailyInNovember(18, 19, 20);
    for (String time : List.of("0701T05", "1118T05", "1119T05", "1120T05")) {
      put("prod/2026" + time + "0000Z-a.snap");
    }
    backup.run(BackupFixture.scheduled(NOW));
    assertThat(expiring()).contains("prod/20260701T050000Z-a.snap");
  }

  @Test
  void taggingStopsAfterFiveRefusals() throws Exception {
    putDailyInNovember(18, 19, 20, 21);
    for (int minute = 10; minute < 30; minute++) {
      put("prod/20260801T03" + minute + "00Z.snap");
    }
    String tagging = "PUT .*20260801T03.*snap \\[tagging\\]";
    bucket.refusing(ALWAYS, tagging, 403, "AccessDenied");
    backup.run(BackupFixture.scheduled(NOW));
    assertThat(bucket.requests(tagging)).hasSizeBetween(1, 5);
  }

  @Test
  void keptSnapshotsDontDelayOneThatHasJustLeftTheNewest() throws Exception {
    for (int minute = 10; minute < 60; minute++) {
      put("prod/20260801T03" + minute + "00Z.snap");
      bucket.tag("prod/20260801T03" + minute + "00Z.snap", Map.of("retention", "kept"));
    }
    putDailyInNovember(18, 19, 20, 21);
    put("prod/20261121T023000Z.snap");
    for (String time : List.of("0701T0500", "1118T0500", "1119T0500", "1121T0240")) {
      put("prod/2026" + time + "00Z-a.snap");
    }
    new RetentionTagger(bucket.catalog()).tagExpired();
    assertThat(expiring()).contains("prod/20260701T050000Z-a.snap");
  }

  /** A mass deletion between frequent backups keeps a whole hour's snapshots. */
  @Test
  void keptSnapshotsDontDelayOneThatExpiredJustBeforeThem() throws Exception {
    putDailyInNovember(18, 19, 20, 21);
    put("prod/20261119T030000Z.snap");
    for (int minute = 10; minute < 22; minute++) {
      String key = "prod/20261119T03" + minute + "00Z.snap";
      put(key);
      bucket.tag(key, Map.of("retention", "until-2027-01-18"));
    }
    put("prod/20261122T010000Z.snap");
    backup.run(BackupFixture.scheduled(NOW));
    assertThat(expiring()).containsExactly("prod/20261119T030000Z.snap");
  }

  @Test
  void localRunTagsNothing() throws Exception {
    put(OLD);
    putDailyInNovember(18, 19, 20, 21);
    backup.with("AWS_SAM_LOCAL", "true").run(BackupFixture.scheduled(NOW));
    assertThat(bucket.requests("PUT .*tagging.*")).isEmpty();
    backup.with("AWS_SAM_LOCAL", "").run(BackupFixture.scheduled(NOW));
    assertThat(expiring()).contains(OLD);
  }

  @Test
  void backupSucceedsIfTaggingFails() throws Exception {
    put(OLD);
    putDailyInNovember(19, 20, 21);
    bucket.refusing(ALWAYS, "PUT .*snap \\[tagging\\]", 403, "AccessDenied");
    assertThat(backup.run(BackupFixture.scheduled(NOW)).status()).isEqualTo(ReceiptStatus.STORED);
    assertThat(backup.log()).contains("Not all old snapshots could be tagged", "PutObjectTagging");
  }

  @Test
  void oneRefusedObjectDoesNotStopTheOthers() throws Exception {
    putDailyInNovember(18, 19, 20, 21);
    for (int minute = 10; minute < 15; minute++) {
      put("prod/20261118T03" + minute + "00Z.snap");
    }
    bucket
        .refusing(ALWAYS, "HEAD .*20261118T031000Z.snap \\[\\]", 400, "KMS.DisabledException")
        .refusing(ALWAYS, "PUT .*20261118T031200Z.json \\[tagging\\]", 405, "MethodNotAllowed")
        .refusing(ALWAYS, "PUT .*20261118T031300Z.snap \\[tagging\\]", 500, "InternalError");
    backup.run(BackupFixture.scheduled(NOW));
    assertThat(backup.log()).contains("Not all old snapshots could be tagged");
    assertThat(expiring())
        .containsExactly("prod/20261118T031200Z.snap", "prod/20261118T031400Z.snap");
  }

  /** Vault can write its own audit log into this folder. */
  @Test
  void onlyOlderRecordsOfTheAuditExpire() throws Exception {
    List<String> records =
        List.of("19700101", "20261119", "20261120", "20261121").stream()
            .map(day -> "prod/audit/" + day + "T000000Z-000.json")
            .toList();
    records.forEach(this::put);
    List.of("prod/audit/20261119.log", "prod/audit/20261119T000000Z.json").forEach(this::put);
    backup.run(BackupFixture.scheduled(NOW));
    assertThat(expiring()).isEqualTo(records.subList(1, 3));
  }

  @Test
  void expiryReplacesAVirusScannersTags() throws Exception {
    List<String> keys = List.of(OLD, OLD.replace(".snap", ".json"));
    for (String key : keys) {
      put(key);
      bucket.tag(key, Map.of("scan", "clean"));
    }
    putDailyInNovember(18, 19, 20, 21);
    backup.run(BackupFixture.scheduled(NOW));
    assertThat(keys).allSatisfy(key -> assertThat(bucket.tags(key)).containsOnlyKeys("retention"));
  }

  @Test
  void auditRecordExpiresDespiteAVirusScannersTag() throws Exception {
    Bucket s3 = bucket.bucket(FakeBucket.settings(RETENTION_DAYS));
    List<String> records =
        List.of("19700101", "20261119", "20261120", "20261121").stream()
            .map(day -> "prod/audit/" + day + "T000000Z-000.json")
            .toList();
    for (String key : records) {
      put(key);
      s3.replaceTags(key, "scan", "clean");
    }
    s3.replaceTags(records.get(1), "retention", "kept");
    backup.run(BackupFixture.scheduled(NOW));
    assertThat(expiring()).containsExactly(records.get(2));
    assertThat(bucket.tags(records.get(2))).containsOnlyKeys("retention");
  }

  /** They come from a computer with a wrong clock, or were copied. */
  @Test
  void snapshotsWithNamesInTheFutureDontSupersedeOthers() throws Exception {
    putDailyInNovember(19, 20, 21);
    for (String year : List.of("2097", "2098", "2099")) {
      put(keyOf(year + "-12-31"));
      bucket.storedAt(keyOf(year + "-12-31"), Instant.parse(NOW));
    }
    Receipt receipt = backup.run(BackupFixture.scheduled(NOW));
    assertThat(receipt.previousKey()).contains(keyOf("2026-11-21"));
    assertThat(expiring()).isEmpty();
  }

  private List<String> expiring() {
    return bucket.keys().stream()
        .filter(key -> RetentionTier.isTierTagValue(bucket.tags(key).getOrDefault("retention", "")))
        .toList();
  }

  private void putDailyInNovember(int... days) {
    for (int day : days) {
      put(keyOf("2026-11-%02d".formatted(day)));
    }
  }

  private void put(String key) {
    bucket.put(key, new byte[] {1}, Map.of("retention-days", RETENTION_DAYS));
  }

  private static String keyOf(String date) {
    return "prod/" + date.replace("-", "") + "T020000Z.snap";
  }
}
