package vaultsnapshot.stack;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An EventBridge schedule, such as {@code rate(1 hour)} or {@code cron(0 2 * * ? *)}. */
public record Schedule(String expression) {
  private static final Pattern RATE = Pattern.compile("rate\\((\\d{1,9}) (minute|hour|day)s?\\)");
  private static final Pattern CRON = Pattern.compile("cron\\((.*)\\)");

  /** Returns a rate in words, such as "every 6 hours", and a cron expression unchanged. */
  public String describe() {
    if (!RATE.matcher(expression).matches()) {
      return expression;
    }
    return expression.replaceFirst("rate\\((?:1 )?(.*)\\)", "every $1");
  }

  /** Returns the longest time between two runs, or nothing if it can't be calculated. */
  public Optional<Duration> longestInterval() {
    Matcher rate = RATE.matcher(expression);
    if (rate.matches()) {
      ChronoUnit unit = ChronoUnit.valueOf(rate.group(2).toUpperCase(Locale.ROOT) + "S");
      return Optional.of(Duration.of(Long.parseLong(rate.group(1)), unit));
    }
    Matcher cron = CRON.matcher(expression);
    if (!cron.matches()) {
      return Optional.empty();
    }
    return Cron.parse(cron.group(1)).flatMap(Cron::longestInterval);
  }
}
