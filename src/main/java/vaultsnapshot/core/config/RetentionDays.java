package vaultsnapshot.core.config;

import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** How many days to keep each tier's snapshots: the template's parameter RetentionDays. */
public record RetentionDays(int hourly, int daily, int weekly, int monthly) {
  /**
   * Applies while the configured retention is unknown, so that scheduled snapshots never expire.
   * Manual snapshots still do, because their period doesn't depend on this setting.
   */
  public static final RetentionDays FOREVER = new RetentionDays(99_999, 99_999, 99_999, 99_999);

  /** This variable is set for the Lambda functions, but not for the CLI. */
  private static final String VARIABLE = "RETENTION_DAYS";

  private static final String VALUE_DESCRIPTION =
      "the number of days to keep hourly, daily, weekly and monthly snapshots, such as 7,30,90,400";

  public static void addProblemIfUnset(Environment environment) {
    environment.textOrAddProblem(VARIABLE, VALUE_DESCRIPTION);
  }

  static Optional<RetentionDays> read(Environment environment) {
    Optional<String> text = environment.text(VARIABLE);
    Optional<RetentionDays> days = text.flatMap(RetentionDays::parse);
    if (text.isPresent() && days.isEmpty()) {
      // This continues the message "RETENTION_DAYS is 'VALUE'".
      environment.addInvalid(VARIABLE, ". Set it to " + VALUE_DESCRIPTION);
    }
    return days;
  }

  /** Parses the four periods from a text such as "7,30,90,400". Returns empty if it is invalid. */
  public static Optional<RetentionDays> parse(String text) {
    if (!text.matches("[1-9][0-9]{0,4}(,[1-9][0-9]{0,4}){3}")) {
      return Optional.empty();
    }
    int[] days = Stream.of(text.split(",")).mapToInt(Integer::parseInt).toArray();
    return Optional.of(new RetentionDays(days[0], days[1], days[2], days[3]));
  }

  public RetentionDays maxPerTier(RetentionDays other) {
    return new RetentionDays(
        Math.max(hourly, other.hourly),
        Math.max(daily, other.daily),
        Math.max(weekly, other.weekly),
        Math.max(monthly, other.monthly));
  }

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

  public String text() {
    return "%d,%d,%d,%d".formatted(hourly, daily, weekly, monthly);
  }
}
