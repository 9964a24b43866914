package vaultsnapshot.cli.plan.text;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.plan.TimeWindow;

/** Formats the times in a plan. All are in UTC. */
public final class Times {
  private static final DateTimeFormatter FULL =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private Times() {}

  static String full(Instant time) {
    return inUtc(time) + " UTC";
  }

  /** Formats the time in a note, which can be any text if someone has edited a saved plan. */
  static String full(String time) {
    try {
      return full(Instant.parse(time));
    } catch (DateTimeException edited) {
      return SafeText.word(time);
    }
  }

  /** Formats a time for a place that already names the time zone. */
  public static String inUtc(Instant time) {
    return FULL.format(time);
  }

  public static String withAge(Instant time, Instant now) {
    Duration age = Duration.between(time, now);
    return age.toMinutes() < 1 ? full(time) : full(time) + ", " + Amounts.ago(age);
  }

  /** Describes an interval that starts on the day in a plan's header. */
  public static String between(Instant start, Instant end) {
    return "between %s and %s".formatted(brief(start, start), brief(end, start));
  }

  /** Describes the times outside a window, as in "outside 13:40-13:45" or "before 13:40". */
  static String describeOutside(TimeWindow window) {
    Optional<String> start = window.start().map(time -> asTyped(time, window));
    Optional<String> end = window.end().map(time -> asTyped(time, window));
    if (start.isPresent() && end.isPresent()) {
      return "outside " + start.get() + "-" + end.get();
    }
    return start
        .map("before "::concat)
        .or(() -> end.map("after "::concat))
        .orElse("outside the requested times");
  }

  private static String asTyped(Instant time, TimeWindow window) {
    return brief(time, window.start().orElse(time)).replaceFirst(":00$", "");
  }

  /** The time at which an item was written, and that time formatted for a plan. */
  record Written(Instant time, String text) {}

  static List<Written> written(List<Instant> times, PlanReport report) {
    Instant day =
        report
            .window()
            .start()
            .or(report.window()::end)
            .or(() -> report.snapshots().stream().map(PlanReport.Snapshot::takenAt).findFirst())
            .orElse(Instant.EPOCH);
    return times.stream().sorted().map(time -> new Written(time, brief(time, day))).toList();
  }

  /** Shortens an ISO time on the same day as {@code other}. Any other text is returned as is. */
  static String withoutDate(String text, Instant other) {
    return text.replaceFirst("^" + other.atZone(ZoneOffset.UTC).toLocalDate() + "T(.*)Z$", "$1");
  }

  /** Formats a time, without its date if {@code other} is on the same day. */
  private static String brief(Instant time, Instant other) {
    return FULL.format(time).replace(FULL.format(other).replaceFirst(" .*", " "), "");
  }
}
