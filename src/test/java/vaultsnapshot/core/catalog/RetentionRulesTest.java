package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.catalog.Retention.RetentionPeriod;
import vaultsnapshot.core.config.RetentionDays;

/** The exact end of single snapshots' retention. {@link RetentionTest} plays whole years. */
final class RetentionRulesTest {
  private static final RetentionDays DAYS = new RetentionDays(2, 14, 60, 400);

  /** Each row has three snapshots in a row, and the result for the middle one. */
  @ParameterizedTest
  @CsvSource({
    // An hourly one counts from the next snapshot, because it has the newest data until then.
    "03-04T01, 03-04T02, 03-04T05, HOURLY, 2026-03-06T05",
    "03-03T23, 03-04T02, 03-04T05, DAILY, 2026-03-18T02",
    // 9 March is a Monday.
    "03-08T23, 03-09T02, 03-09T05, WEEKLY, 2026-05-08T02",
    "03-31T23, 04-01T02, 04-01T05, MONTHLY, 2027-05-06T02",
    // The last one before a day without a backup stands for that day.
    "03-04T01, 03-04T02, 03-06T05, DAILY, 2026-03-19T00",
    "03-08T01, 03-08T02, 03-10T05, WEEKLY, 2026-05-08T00",
    "03-31T01, 03-31T02, 04-02T05, MONTHLY, 2027-05-06T00",
    // Summer time can move a daily backup to 23:00 on the same day.
    "03-28T23, 03-29T00, 03-29T23, DAILY, 2026-04-12T00",
    "03-04T01, 03-04T02, 03-05T22, HOURLY, 2026-03-07T22",
    "03-04T01, 03-04T02, 03-05T23, DAILY, 2026-03-19T00",
    "03-08T01, 03-08T02, 03-09T23, DAILY, 2026-03-23T00"
  })
  void scheduledSnapshotGetsItsLongestPeriod(
      String before, String time, String after, RetentionTier tier, String end) {
    List<ListedSnapshot> all = new ArrayList<>();
    for (String each : List.of(before, time, after, "12-01T00", "12-02T00", "12-03T00")) {
      all.add(scheduled(each));
    }

    RetentionPeriod period = Retention.periodsOf(all, DAYS).get(1);

    assertThat(period.tier()).hasValue(tier);
    assertThat(period.end()).isEqualTo(end + ":00:00Z");
  }

  @Test
  void threeNewestNeverExpireAndTheFirstOneIsMonthly() {
    List<ListedSnapshot> all =
        List.of("03-04T04", "03-04T01", "03-04T03", "03-04T02").stream()
            .map(RetentionRulesTest::scheduled)
            .toList();

    assertThat(Retention.periodsOf(all, DAYS))
        .extracting(RetentionPeriod::end)
        .containsExactly(
            Instant.parse("2027-04-08T01:00:00Z"), Instant.MAX, Instant.MAX, Instant.MAX);
  }

  private static ListedSnapshot scheduled(String dayAndHour) {
    Instant time = Instant.parse("2026-" + dayAndHour + ":00:00Z");
    return new ListedSnapshot(new SnapshotName("prod", time, Optional.empty()), time, 1, "", true);
  }

  @Test
  void shortestPeriodsIncludeTheNewestSnapshots() {
    List<RetentionPeriod> periods =
        Retention.minimumPeriodsOf(List.of(scheduled("03-04T01"), scheduled("03-04T02")), DAYS);

    assertThat(periods).extracting(RetentionPeriod::isLongTerm).containsExactly(true, false);
    assertThat(periods.getLast().end()).isEqualTo("2026-03-06T02:00:00Z");
  }
}
