package vaultsnapshot.core.config;

import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * How many days to keep hourly, daily, weekly and monthly snapshots: the template's parameter
 * {@code RetentionDays}.
 */
public record RetentionDays(int hourly, int daily, int weekly, int monthly) {
  /** Applies while the settings are unknown. Then only manual snapshots expire. */
  public static final RetentionDays FOR_EVER = new RetentionDays(99_999, 99_999, 99_999, 99_999);

  /** The environment variable. Only the functions have it. */
  private static final String VARIABLE = "RETENTION_DAYS";

  private static final String EXPECTED =
      "the number of days to keep hourly, daily, weekly and monthly snapshots, such as 2,14,60,400";

  /** Adds a problem if the variable is unset. */
  public static void require(Environment environment) {
    environment.required(VARIABLE, EXPECTED);
  }

  static Optional<RetentionDays> read(Environment environment) {
    Optional<String> text = environment.text(VARIABLE);
    Optional<RetentionDays> days = text.flatMap(RetentionDays::parse);
    if (text.isPresent() && days.isEmpty()) {
      environment.refuse(VARIABLE, ". Set it to " + EXPECTED);
    }
    return days;
  }

  /** Reads four numbers, separated by commas. Returns empty for any other input. */
  public static Optional<RetentionDays> parse(String text) {
    if (!text.matches("[1-9][0-9]{0,4}(,[1-9][0-9]{0,4}){3}")) {
      return Optional.empty();
    }
    int[] days = Stream.of(text.split(",")).mapToInt(Integer::parseInt).toArray();
    return Optional.of(new RetentionDays(days[0], days[1], days[2], days[3]));
  }

  /** Returns the longer of the two periods for each tier. */
  public RetentionDays orLonger(RetentionDays other) {
    return new RetentionDays(
        Math.max(hourly, other.hourly),
        Math.max(daily, other.daily),
        Math.max(weekly, other.weekly),
        Math.max(monthly, other.monthly));
  }

  public int longest() {
    return IntStream.of(hourly, daily, weekly, monthly).max().orElseThrow();
  }

  /** Returns the text that {@link #parse} reads. */
  public String text() {
    return "%d,%d,%d,%d".formatted(hourly, daily, weekly, monthly);
  }
}
