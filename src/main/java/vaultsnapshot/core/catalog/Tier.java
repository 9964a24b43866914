package vaultsnapshot.core.catalog;

import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.temporal.TemporalAdjusters;
import java.util.Locale;
import java.util.stream.Stream;
import vaultsnapshot.core.config.RetentionDays;

/** The retention tiers, each with its own retention period. */
public enum Tier {
  HOURLY,
  DAILY,
  WEEKLY,
  MONTHLY,
  MANUAL;

  /** The object tag that the bucket's lifecycle rules read. Objects without it never expire. */
  public static final String TAG = "retention";

  private static final int MANUAL_DAYS = 90;

  /** Returns the value of the object tag, such as {@code hourly}. */
  public String tagValue() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns whether the value of an object tag lets the object expire. */
  public static boolean isTag(String value) {
    return Stream.of(values()).anyMatch(tier -> tier.tagValue().equals(value));
  }

  /** Returns how many days to keep these snapshots. */
  public int days(RetentionDays days) {
    return switch (this) {
      case HOURLY -> days.hourly();
      case DAILY -> days.daily();
      case WEEKLY -> days.weekly();
      case MONTHLY -> days.monthly();
      case MANUAL -> MANUAL_DAYS;
    };
  }

  /** Returns the first day of the week or month, or the day itself. */
  LocalDate periodStart(LocalDate day) {
    return switch (this) {
      case WEEKLY -> day.with(TemporalAdjusters.previousOrSame(DayOfWeek.MONDAY));
      case MONTHLY -> day.withDayOfMonth(1);
      default -> day;
    };
  }
}
