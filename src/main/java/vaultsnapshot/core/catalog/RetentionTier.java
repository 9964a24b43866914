package vaultsnapshot.core.catalog;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.temporal.TemporalAdjusters;
import java.util.Locale;
import java.util.stream.Stream;
import vaultsnapshot.core.config.RetentionDays;

/** The retention tiers, each with its own retention period. */
public enum RetentionTier {
  HOURLY,
  DAILY,
  WEEKLY,
  MONTHLY,
  MANUAL;

  /**
   * The key of the S3 object tag that the bucket's lifecycle rules filter on. The function sets it
   * to {@code hourly} (for every scheduled snapshot) or {@code manual} once a snapshot's retention
   * period has expired. Objects without this tag never expire.
   */
  public static final String TAG_KEY = "retention";

  private static final int MANUAL_DAYS = 90;

  public String tagValue() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** A retention tag with the name of any tier counts as marking the object for expiration. */
  public static boolean isTierTagValue(String value) {
    return Stream.of(values()).anyMatch(tier -> tier.tagValue().equals(value));
  }

  public int daysToKeep(RetentionDays days) {
    return switch (this) {
      case HOURLY -> days.hourly();
      case DAILY -> days.daily();
      case WEEKLY -> days.weekly();
      case MONTHLY -> days.monthly();
      case MANUAL -> MANUAL_DAYS;
    };
  }

  /** Returns the first day of the calendar week or month, or for other tiers, the day itself. */
  LocalDate firstCalendarDay(LocalDate day) {
    return switch (this) {
      case WEEKLY -> day.with(TemporalAdjusters.previousOrSame(DayOfWeek.MONDAY));
      case MONTHLY -> day.withDayOfMonth(1);
      default -> day;
    };
  }
}
