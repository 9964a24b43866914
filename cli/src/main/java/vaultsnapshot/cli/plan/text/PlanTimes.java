package vaultsnapshot.cli.plan.text;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.terminal.AgeText;
import vaultsnapshot.recovery.plan.TimeWindow;

/** Formats the times in a plan. All are in UTC. */
public final class PlanTimes {
  private static final DateTimeFormatter DATE_TIME_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

  private PlanTimes() {}

  static String formatWithZone(Instant time) {
    return formatWithoutZone(time) + " UTC";
  }

  /** Formats the time in a note, which can be any text if someone has edited a saved plan. */
  static String formatWithZone(String time) {
    try {
      return formatWithZone(Instant.parse(time));
    } catch (DateTimeException notATimestamp) {
      return ShellText.quote(time);
    }
  }

  public static String formatWithoutZone(Instant time) {
    return DATE_TIME_FORMAT.format(time);
  }

  public static String formatWithAge(Instant time, Instant now) {
    Duration age = Duration.between(time, now);
    return age.toMinutes() < 1
        ? formatWithZone(time)
        : formatWithZone(time) + ", " + AgeText.ago(age);
  }

  /** Describes an interval that starts on the day in a plan's header. */
  public static String describeInterval(Instant start, Instant end) {
    return "between %s and %s"
        .formatted(formatOmittingSameDate(start, start), formatOmittingSameDate(end, start));
  }

  /** Describes the times outside a window, as in "outside 13:40-13:45" or "before 13:40". */
  static String describeOutside(TimeWindow window) {
    Optional<String> start = window.start().map(time -> formatWindowBound(time, window));
    // An end that was typed without seconds is that minute's last second.
    Optional<String> end =
        window
            .end()
            .map(time -> formatWindowBound(time, window).replaceFirst("(:\\d\\d):59$", "$1"));
    if (start.isPresent() && end.isPresent()) {
      return "outside " + start.get() + "-" + end.get();
    }
    return start
        .map("before "::concat)
        .or(() -> end.map("after "::concat))
        .orElse("outside the requested times");
  }

  private static String formatWindowBound(Instant time, TimeWindow window) {
    return formatOmittingSameDate(time, window.start().orElse(time)).replaceFirst(":00$", "");
  }

  /** When a KV v2 secret was written or deleted. */
  record WriteTime(Instant time, String text) {}

  static List<WriteTime> formatWriteTimes(List<Instant> times, PlanReport report) {
    // Omit the date that the user typed for the incident, or else the one in the plan's header.
    Optional<Instant> typedTime = report.incidentWindow().start().or(report.incidentWindow()::end);
    Instant referenceTime =
        typedTime
            .or(() -> report.snapshots().stream().map(PlanReport.Snapshot::takenAt).findFirst())
            .orElse(Instant.EPOCH);
    return times.stream()
        .sorted()
        .map(time -> new WriteTime(time, formatOmittingSameDate(time, referenceTime)))
        .toList();
  }

  /** Shortens an ISO time on the day of {@code referenceTime}. Other text stays as it is. */
  static String shortenIfSameDay(String text, Instant referenceTime) {
    return text.replaceFirst(
        "^" + referenceTime.atZone(ZoneOffset.UTC).toLocalDate() + "T(.*)Z$", "$1");
  }

  private static String formatOmittingSameDate(Instant time, Instant referenceTime) {
    String datePrefix = formatWithoutZone(referenceTime).replaceFirst(" .*", " ");
    return formatWithoutZone(time).replace(datePrefix, "");
  }
}
