package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.support.fakes.FakeBucket;

/** Plays months and years of backups. {@link BackupHistory} checks each deletion. */
@Execution(ExecutionMode.CONCURRENT)
final class RetentionTest {
  private static final String DEFAULT = "2,14,60,400";
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);

  /** One for each schedule. The system property {@code samples} adds more, as in other tests. */
  static IntStream seeds() {
    return IntStream.range(0, Math.max(5, Integer.getInteger("samples", 0) / 1_000));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {"1,30,1,1 30", "2,90,60,400 90", "2,14,60,400 14", "50,1,1,1 50"})
  void everyDayHasASnapshot(String days, int expected) throws Exception {
    BackupHistory history = new BackupHistory(0, days);
    history.backUp(Duration.ofHours(8), 120);
    assertThat(history.daysInARow()).isBetween(expected, expected + 2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {"2,14,60,400 1,30,1,1", "1,30,1,1 2,14,60,400"})
  void changedDaysDeleteNothingThatTheyPromise(String before, String after) throws Exception {
    BackupHistory history = new BackupHistory(0, before);
    history.backUp(DAY, 100);
    int days = history.daysInARow();
    history.setDays(after);
    history.backUp(DAY, 5);
    assertThat(history.daysInARow()).isGreaterThanOrEqualTo(Math.min(days, 14));
    history.backUp(DAY, 60);
  }

  @Test
  void mistakeCanBeCorrectedForThreeDays() throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    history.backUp(HOUR, 30);
    history.setDays("1,1,1,1");
    history.backUp(HOUR, 3);
    history.setDays(DEFAULT);
    history.backUp(HOUR, 1);
    assertThat(history.daysInARow()).isEqualTo(14);
    history.setDays("1,1,1,1");
    history.backUp(HOUR, 5);
    assertThat(history.daysInARow()).isLessThan(4);
  }

  /** A gap stands for a new stack that reuses the bucket. */
  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      value = {"2,14,60 0", "2,14,60 20", "1,1,1 0", "1,1,1 20"})
  void decreaseAlertsOnceAndAppliesAtItsDate(String shortTiers, int gap) throws Exception {
    BackupHistory history = new BackupHistory(0, shortTiers + ",2555");
    history.backUp(DAY, 100);
    history.backUp(HOUR, 4);
    String oldest = history.all.firstKey();
    history.setDays(shortTiers + ",70");
    history.pass(Duration.ofDays(gap).plusHours(15));
    Instant date = history.now.plus(Duration.ofDays(3));

    history.backUp(HOUR, 3);
    assertThat(history.expiring).doesNotContain(oldest);
    history.backUp(HOUR, 1);
    assertThat(history.expiring).contains(oldest);

    for (int day = 0; day < 10; day++) {
      history.backUp(HOUR, 1);
      SnapshotCatalog catalog = history.bucket.catalog(FakeBucket.settings(shortTiers + ",70"));
      assertThat(new RetentionHistory(catalog, catalog.readListing()).findPendingDecreases())
          .isEmpty();
    }
    assertThat(history.decreaseAlerts)
        .singleElement()
        .asString()
        .contains("from %1$s,2555 to %1$s,70".formatted(shortTiers), date.toString());
  }

  @Test
  void snapshotsOfTheCliDontShortenTheDelay() throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    history.backUp(DAY, 100);
    for (int i = 0; i < 8; i++) {
      String key = new SnapshotName("prod", history.now, Optional.of("cli-" + i)).key();
      history.bucket.put(key, history.now, Map.of());
    }
    history.pass(HOUR);
    history.setDays("2,14,60,70");
    history.backUp(HOUR, 3);
    assertThat(history.expiring).doesNotContain(history.all.firstKey());
    assertThat(history.decreaseAlerts).hasSize(1);
  }

  @Test
  void yearWithHarmlessChangesRaisesNoAlarm() throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    for (String days : List.of(DEFAULT, "7,14,60,2555", DEFAULT, "1,30,90,400")) {
      history.setDays(days);
      history.backUp(Duration.ofHours(4), 92);
    }
    assertThat(history.decreaseAlerts).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 25})
  void expiryWhileAuditsWereMissedIsNoDeletion(int days) throws Exception {
    BackupHistory history = new BackupHistory(0, "1,2,2,3");
    history.audit();
    history.audits = false;
    history.backUp(Duration.ofHours(4), days);
    history.setDays("7,30,90,400");
    assertThat(history.audit()).isEmpty();
  }

  /** At the last audit, the snapshot was still among the newest. */
  @Test
  void expiryJustBeforeAnIncreaseIsNoDeletion() throws Exception {
    BackupHistory history = new BackupHistory(0, "1,1,1,1");
    history.backUp(Duration.ofHours(12), 5);
    history.setDays("14,14,14,14");
    assertThat(history.audit()).isEmpty();
  }

  @Test
  void deletionOfAMonthlySnapshotThatNoAuditHasSeenIsReported() throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    history.backUp(Duration.ofHours(4), 31);
    history.audits = false;
    history.backUp(Duration.ofHours(4), 5);
    String monthly = "prod/20260201T003000Z.snap";
    history.bucket.delete(monthly, history.now);
    assertThat(history.audit()).singleElement().asString().contains("expired: " + monthly + ".");
  }

  /** The audit itself asks for this deletion. */
  @Test
  void misdatedSnapshotMayBeDeleted() throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    history.backUp(DAY, 2);
    history.bucket.put("prod/20990101T000000Z.snap", history.now, Map.of());
    history.bucket.delete("prod/20990101T000000Z.snap", history.now);
    assertThat(history.audit()).isEmpty();
  }

  @Test
  void deletionAfterACorrectedDecreaseIsReported() throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    history.backUp(DAY, 100);
    history.setDays("2,14,60,70");
    history.backUp(DAY, 2);
    history.setDays(DEFAULT);
    history.backUp(DAY, 1);
    history.bucket.delete(history.all.firstKey(), history.now);
    assertThat(history.audit()).singleElement().asString().contains(history.all.firstKey());
  }

  @Test
  void decreaseOfEqualPeriodsAlerts() throws Exception {
    BackupHistory history = new BackupHistory(0, "365,365,365,365");
    history.backUp(DAY, 60);
    history.setDays("36,36,36,36");
    history.backUp(DAY, 5);
    assertThat(history.expiring).hasSizeGreaterThan(25);
    assertThat(history.decreaseAlerts).hasSize(1);
  }

  @Test
  void secondDecreaseAlertsAgain() throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    history.backUp(DAY, 100);
    for (String days : List.of("2,14,60,80", "2,14,60,50")) {
      history.setDays(days);
      history.backUp(DAY, 1);
      assertThat(history.newProblems()).isPositive();
      history.backUp(DAY, 1);
      assertThat(history.newProblems()).isZero();
    }
  }

  /** The first is a monthly snapshot, and the second only an hourly one. */
  @ParameterizedTest
  @ValueSource(strings = {"prod/20260101T003000Z.snap", "prod/20260101T083000Z.snap"})
  void deletionAfterADecreaseOfEqualPeriodsThatLastedHoursIsReported(String key) throws Exception {
    BackupHistory history = new BackupHistory(0, "90,90,90,90");
    history.backUp(Duration.ofHours(8), 40);
    history.setDays("9,9,9,9");
    history.audit();
    history.setDays("90,90,90,90");
    history.backUp(Duration.ofHours(8), 1);
    history.bucket.delete(key, history.now);

    assertThat(history.audit()).singleElement().asString().contains("expired: " + key + ".");
    SnapshotCatalog catalog = history.bucket.catalog(FakeBucket.settings("90,90,90,90"));
    assertThat(
            Retention.periodsOf(
                catalog.listNewestFirst(), RetentionDays.parse("90,90,90,90").orElseThrow()))
        .as("the tier is still that of the longest period")
        .filteredOn(period -> period.snapshotName().key().equals("prod/20260201T003000Z.snap"))
        .extracting(Retention.RetentionPeriod::tier)
        .containsExactly(Optional.of(RetentionTier.HOURLY));
  }

  @Test
  void deletionOfAMonthWithTheAuditsRecordsIsReportedOnce() throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    history.backUp(DAY, 40);
    for (String key : List.copyOf(history.bucket.keys())) {
      if (key.contains("202602")) {
        history.bucket.delete(key, history.now);
      }
    }
    history.loseAuditRecords();

    List<String> problems = history.audit();

    assertThat(problems)
        .singleElement()
        .asString()
        .contains("expired: prod/20260201T003000Z.snap", "and 4 more");
    assertThat(history.audit()).isEqualTo(problems);
  }

  /** It can reuse a bucket, which somebody may have cleaned up. */
  @Test
  void newStackReportsNoDeletion() throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    history.audits = false;
    history.backUp(DAY, 10);
    history.bucket.delete(history.all.firstKey(), history.now);
    assertThat(history.audit()).isEmpty();
  }

  /** An existing bucket keeps its rule, which deletes the snapshots that were already tagged. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void increaseRaisesNoAlarm(boolean keepsRules) throws Exception {
    BackupHistory history = new BackupHistory(0, "2,14,60,400");
    history.backUp(Duration.ofHours(4), 16);
    history.backUp(history.now, Optional.empty());
    history.pass(Duration.ofHours(4));
    history.backUp(history.now, Optional.empty());
    history.pass(Duration.ofHours(4));
    history.setDays("7,30,90,400");
    if (keepsRules) {
      history.bucket.deployRules("2,14,60,400");
    }
    history.backUp(Duration.ofHours(4), 20);
    assertThat(history.audit()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 5, 9})
  void expiryUnderShorterPeriodsIsNoDeletionWithoutARecord(int daysSinceIncrease) throws Exception {
    BackupHistory history = new BackupHistory(0, "1,2,2,3");
    history.audits = false;
    history.backUp(Duration.ofHours(4), 20);
    history.setDays("7,30,90,400");
    history.backUp(Duration.ofHours(4), daysSinceIncrease);
    history.loseAuditRecords();
    assertThat(history.audit()).isEmpty();
  }

  /** {@link BackupHistory} requires each alert that is due, and allows no other. */
  @ParameterizedTest
  @MethodSource("seeds")
  void randomChangesAlertExactlyIfLongTermSnapshotsExpire(int seed) throws Exception {
    Random random = new Random(seed * 0x9E3779B97F4A7C15L);
    BackupHistory history = new BackupHistory(seed, randomDays(random));
    Duration interval = Duration.ofHours(List.of(12, 8, 24, 6, 24).get(seed % 5));
    for (int change = 0; change < 30; change++) {
      history.backUp(interval, 1 + random.nextInt(random.nextBoolean() ? 3 : 20));
      history.setDays(randomDays(random));
    }
    assertThat(history.decreaseAlerts).isNotEmpty();
    assertThat(history.expiring).isNotEmpty();
  }

  /** The audit advises to add missing rules. */
  @Test
  void missingRuleCanBeAddedLater() throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    Map<String, Integer> rules = history.bucket.rules;
    history.bucket.rules = Map.of("manual", 90);
    history.backUp(DAY, 200);
    assertThat(history.bucket.keys()).hasSize(200);
    history.bucket.rules = rules;
    history.backUp(DAY, 3);
    assertThat(history.bucket.keys()).hasSizeBetween(20, 40);
  }

  @ParameterizedTest
  @CsvSource({"53", "60", "90", "600"})
  void lastSnapshotBeforeAPauseStays(int days) throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    history.backUp(DAY, 45);
    String last = history.all.lastKey();
    history.pass(Duration.ofDays(days));
    assertThat(history.bucket.keys()).as("nothing expires without backups").contains(last);
    history.backUp(DAY, 300);
    assertThat(history.bucket.keys()).contains(last);
    history.backUp(DAY, 150);
    assertThat(history.bucket.keys()).doesNotContain(last);
  }

  @Test
  void dailyBackupInAZoneWithSummerTimeIsDaily() throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    List<String> keys = new ArrayList<>();
    for (LocalDate day = LocalDate.of(2026, 3, 20);
        day.getDayOfYear() < 96;
        day = day.plusDays(1)) {
      Instant time = day.atTime(LocalTime.of(1, 30)).atZone(ZoneId.of("Europe/Berlin")).toInstant();
      history.pass(Duration.between(history.now, time));
      keys.add(history.backUp(time, Optional.empty()));
    }
    assertThat(history.bucket.keys()).containsAll(keys.subList(keys.size() - 14, keys.size()));
  }

  @Test
  void bothSidesOfAClusterChangeStay() throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    history.backUp(HOUR, 20);
    String last = history.all.lastKey();
    history.changeCluster();
    String first = history.backUp(history.now, Optional.empty());
    history.pass(HOUR);
    history.backUp(Duration.ofHours(8), 390);
    assertThat(history.bucket.keys()).contains(last, first);
    history.backUp(Duration.ofHours(8), 20);
    assertThat(history.bucket.keys()).doesNotContain(last, first);
  }

  /** They tagged snapshots early. Owners of a bucket may keep its lifecycle rules. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void snapshotsOfEarlierVersionsStay(boolean withOldRules) throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    history.backUpLikeEarlierVersions(100);
    assertThat(history.expiring).as("by the new package with the old template").isEmpty();
    if (!withOldRules) {
      history.setDays(DEFAULT);
    }
    history.backUp(Duration.ofHours(8), 30);
    assertThat(history.daysInARow()).isEqualTo(14);
    history.backUp(Duration.ofHours(8), 380);
    assertThat(history.bucket.keys()).hasSizeBetween(25, 45);
  }

  @Test
  void rollbackToAnEarlierVersionLosesNothing() throws Exception {
    BackupHistory history = new BackupHistory(0, DEFAULT);
    history.backUp(Duration.ofHours(8), 100);
    history.backUpLikeEarlierVersions(350);
    assertThat(history.daysInARow()).isEqualTo(14);
  }

  /** With hourly backups, a late event is stored after five newer ones. */
  @Test
  void eventsInAnotherOrderLoseNothing() throws Exception {
    BackupHistory history = new BackupHistory(1, DEFAULT);
    history.faults = true;
    history.backUp(HOUR, 40);
    assertThat(history.daysInARow()).isBetween(14, 16);
  }

  /** For any schedule, pause and change of the settings. */
  @ParameterizedTest
  @MethodSource("seeds")
  void promisesAreKeptForYearsAndNothingElseStays(int seed) throws Exception {
    Random random = new Random(seed * 0x9E3779B97F4A7C15L);
    BackupHistory history = new BackupHistory(seed, randomDays(random));
    Duration interval = Duration.ofHours(List.of(12, 8, 24, 72, 168).get(seed % 5));
    Instant end = history.now.plus(Duration.ofDays(730));
    while (history.now.isBefore(end)) {
      history.faults = seed % 2 == 1 && random.nextInt(3) == 0;
      history.backUp(interval, 2 + random.nextInt(60));
      switch (random.nextInt(5)) {
        case 0 -> history.pass(Duration.ofDays(random.nextInt(random.nextBoolean() ? 10 : 200)));
        case 1 -> history.changeCluster();
        case 2, 3 -> history.setDays(randomDays(random));
        default -> {}
      }
    }
    history.faults = false;
    history.setDays("1,1,1,1");
    history.backUp(interval, 120);
    assertThat(history.bucket.keys().size()).isLessThan(20);
  }

  private static String randomDays(Random random) {
    int[] choices = {1, 2, 3, 14, 30, 60, 90, 400};
    if (random.nextInt(3) == 0) {
      return "%1$d,%1$d,%1$d,%1$d".formatted(choices[random.nextInt(6)]);
    }
    return "%d,%d,%d,%d"
        .formatted(
            choices[random.nextInt(5)],
            choices[random.nextInt(8)],
            choices[random.nextInt(8)],
            choices[random.nextInt(8)]);
  }
}
