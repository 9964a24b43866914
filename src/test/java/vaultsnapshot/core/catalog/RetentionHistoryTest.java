package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.support.fakes.FakeBucket;

/**
 * A snapshot in the tables is {@code HOUR:DAYS}: when it was stored, and the daily period that it
 * records. The current one is 7. Instead of DAYS, {@code cli} marks a manual snapshot without
 * settings, and {@code gone} one that has expired.
 */
final class RetentionHistoryTest {
  private static final Instant START = Instant.parse("2026-03-03T00:00:00Z");

  private final MemoryBucket bucket = new MemoryBucket();
  private final SnapshotCatalog catalog = bucket.catalog(FakeBucket.settings(daily(7).text()));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # snapshots                          | periods  | hours at which decreases apply
          0:3 30:7                             | 1,7,1,1  | ''
          0:14 30:14                           | 3,14,1,1 | unknown
          0:14 10:7 20:7 81:7                  | 3,14,1,1 | 82
          0:14 10:7 20:7 82:7                  | 1,7,1,1  | ''
          0:14 10:14 20:14 30:7 40:7 50:7 60:7 | 3,14,1,1 | 102
          0:14 10:7 40:7                       | 3,14,1,1 | 82
          0:14 10:cli 20:7 90:7                | 3,14,1,1 | 92
          0:14 10:cli 40:7                     | 3,14,1,1 | 112
          0:30 20:14 50:7 80:7                 | 3,30,1,1 | 122 92
          # A missing snapshot ends the delay only if the decrease can have expired it.
          0:14 10:gone 50:7 90:7               | 1,7,1,1  | ''
          0:14 10:gone 80:7 90:7               | 3,14,1,1 | 152
          30:14 40:gone 50:7 90:7              | 3,14,1,1 | 122
          """)
  void shorterPeriodAppliesThreeDaysAfterItsFirstBackup(
      String snapshots, String periods, String hours) throws Exception {
    SnapshotListing listing = store(snapshots);
    RetentionHistory history = new RetentionHistory(catalog, listing);

    assertThat(history.readEffectiveRetentionAt(listing.lastStoredAt()).map(RetentionDays::text))
        .hasValue(periods);
    assertThat(
            history.findPendingDecreases().stream()
                .map(decrease ->
                    decrease.appliesAt().map(RetentionHistoryTest::hourOf).orElse("unknown"))
                .collect(Collectors.joining(" ")))
        .isEqualTo(hours);
  }

  @ParameterizedTest
  @CsvSource({"0, 23, 7", "0, 24, 5", "0, 47, 5", "0, 48, 3", "48, 72, 7"})
  void shortestPeriodOmitsTheLastDay(int start, int end, int days) throws Exception {
    RetentionHistory history = new RetentionHistory(catalog, store("1:5 24:3 48:14"));

    assertThat(history.readShortestRetention(hour(start), hour(end), daily(7)))
        .isEqualTo(daily(days));
  }

  /** The daily snapshot is kept for 168 hours instead of 336. */
  @ParameterizedTest
  @CsvSource({", false", "167, false", "168, true", "335, true", "336, false"})
  void decreaseAlertsOnlyIfItExpiresAPromisedSnapshot(Integer appliesAt, boolean alerts)
      throws Exception {
    RetentionDecrease decrease =
        new RetentionDecrease(
            daily(14), daily(7), Optional.ofNullable(appliesAt).map(RetentionHistoryTest::hour));

    assertThat(decrease.willExpireLongTerm(store("0:14 1:14 2:14 3:14 4:14").snapshots()))
        .isEqualTo(alerts);
  }

  @Test
  void alertSaysUntilWhenAMistakeCanBeCorrected() {
    assertThat(new RetentionDecrease(daily(14), daily(7), Optional.of(START)).describe())
        .contains("from 1,14,1,1 to 1,7,1,1", "at " + START);
  }

  private SnapshotListing store(String snapshots) throws Exception {
    String previous = "";
    for (String snapshot : snapshots.split(" ", -1)) {
      String[] parts = snapshot.split(":", 2);
      Instant time = hour(Integer.parseInt(parts[0]));
      String key =
          new SnapshotName("prod", time, Optional.of(parts[1]).filter("cli"::equals)).key();
      switch (parts[1]) {
        case "gone" -> {}
        case "cli" -> bucket.put(key, time, Map.of("previous-key", previous));
        default ->
            bucket.put(
                key,
                time,
                Map.of(
                    "previous-key",
                    previous,
                    "retention-days",
                    daily(Integer.parseInt(parts[1])).text()));
      }
      previous = key;
    }
    return catalog.readListing();
  }

  private static RetentionDays daily(int days) {
    return new RetentionDays(1, days, 1, 1);
  }

  private static Instant hour(int number) {
    return START.plus(Duration.ofHours(number));
  }

  private static String hourOf(Instant time) {
    return Long.toString(Duration.between(START, time).toHours());
  }
}
