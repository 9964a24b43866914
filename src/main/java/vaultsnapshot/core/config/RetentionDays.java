package vaultsnapshot.core.config;

import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How many days to keep hourly, daily, weekly and monthly snapshots: the template's parameter
 * {@code RetentionDays}.
 */
public record RetentionDays(int hourly, int daily, int weekly, int monthly) {
  /**
   * The retention that applies while the configured retention is unknown. Scheduled snapshots then
   * never expire. Manual snapshots still do, because their period doesn't depend on this setting.
   */
  public static final RetentionDays FOREVER = new RetentionDays(99_999, 99_999, 99_999, 99_999);

  /**
   * The environment variable with the four periods. It is set for the Lambda functions, but not for
   * the CLI.
   */
  private static final String VARIABLE = "RETENTION_DAYS";

  private static final String VALUE_DESCRIPTION =
      "the number of days to keep hourly, daily, weekly and monthly snapshots, such as 2,14,60,400";

  /** Adds a problem if {@code RETENTION_DAYS} is unset. */
  public static void reportIfUnset(Environment environment) {
    environment.textOrReportMissing(VARIABLE, VALUE_DESCRIPTION);
  }

  static Optional<RetentionDays> read(Environment environment) {
    Optional<String> text = environment.text(VARIABLE);
    Optional<RetentionDays> days = text.flatMap(RetentionDays::parse);
    if (text.isPresent() && days.isEmpty()) {
      environment.reportInvalid(VARIABLE, ". Set it to " + VALUE_DESCRIPTION);
    }
    return days;
  }

  /**
   * Parses the hourly, daily, weekly and monthly periods from a text such as "2,14,60,400". Returns
   * empty for any other format.
   */
  public static Optional<RetentionDays> parse(String text) {
    if (!text.matches("[1-9][0-9]{0,4}(,[1-9][0-9]{0,4}){3}")) {
      return Optional.empty();
    }
    int[] days = Stream.of(text.split(",")).mapToInt(Integer::parseInt).toArray();
    return Optional.of(new RetentionDays(days[0], days[1], days[2], days[3]));
  }

  /**
   * Combines this retention with {@code other}, taking the longer of the two hourly periods, of the
   * two daily periods, and so on.
   */
  public RetentionDays maxPerTier(RetentionDays other) {
    return new RetentionDays(
        Math.max(hourly, other.hourly),
        Math.max(daily, other.daily),
        Math.max(weekly, other.weekly),
        Math.max(monthly, other.monthly));
  }

  /** Combines this retention with {@code other}, taking the shorter period of each tier. */
  public RetentionDays minPerTier(RetentionDays other) {
    return new RetentionDays(
        Math.min(hourly, other.hourly),
        Math.min(daily, other.daily),
        Math.min(weekly, other.weekly),
        Math.min(monthly, other.monthly));
  }

  /** Returns whether each period is at least as long as in {@code other}. */
  public boolean isAtLeast(RetentionDays other) {
    return maxPerTier(other).equals(this);
  }

  public int longestDays() {
    return IntStream.of(hourly, daily, weekly, monthly).max().orElseThrow();
  }

  /** Returns the four periods in the format that {@link #parse} reads, such as "2,14,60,400". */
  public String text() {
    return "%d,%d,%d,%d".formatted(hourly, daily, weekly, monthly);
  }
}
