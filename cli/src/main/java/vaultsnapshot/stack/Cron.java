package vaultsnapshot.stack;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A parsed EventBridge cron expression: the values that each of its fields matches.
 *
 * @param weekdays the days of the week, from 1 for Sunday to 7 for Saturday
 */
record Cron(
    SortedSet<Integer> minutes,
    SortedSet<Integer> hours,
    Set<Integer> daysOfMonth,
    Set<Integer> months,
    Set<Integer> weekdays) {
  private static final List<String> MONTHS =
      List.of("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC");
  private static final List<String> WEEKDAYS =
      List.of("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT");

  /** Matches a value or a range, optionally with a step, as in {@code 8-18/2}. */
  private static final Pattern RANGE = Pattern.compile("(\\w+)(?:-(\\w+))?(?:/([1-9]\\d?))?");

  /**
   * Starts the two years that are simulated to find the longest interval. Any two years will do:
   * they contain every interval, except those around a leap day.
   */
  private static final LocalDate SIMULATION_START = LocalDate.of(2027, 1, 1);

  /** Returns empty if the expression restricts the year, or uses L, W or # for its days. */
  static Optional<Cron> parse(String text) {
    List<String> fields = List.of(text.toUpperCase(Locale.ROOT).split(" ", -1));
    if (fields.size() != 6 || !fields.get(5).equals("*")) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Cron(
              parseField(fields.get(0), 0, 59, List.of()),
              parseField(fields.get(1), 0, 23, List.of()),
              parseField(fields.get(2), 1, 31, List.of()),
              parseField(fields.get(3), 1, 12, MONTHS),
              parseField(fields.get(4), 1, 7, WEEKDAYS)));
    } catch (IllegalArgumentException unknownForm) {
      return Optional.empty();
    }
  }

  private static SortedSet<Integer> parseField(String field, int min, int max, List<String> names) {
    SortedSet<Integer> values = new TreeSet<>();
    int valueCount = max - min + 1;
    for (String part : field.replaceAll("[*?]", min + "-" + max).split(",", -1)) {
      Matcher range = RANGE.matcher(part);
      if (!range.matches()) {
        throw new IllegalArgumentException(part);
      }
      int firstValue = parseValue(range.group(1), names);
      int step = range.group(3) == null ? 1 : Integer.parseInt(range.group(3));
      int lastValue = range.group(3) == null ? firstValue : max;
      if (range.group(2) != null) {
        lastValue = parseValue(range.group(2), names);
      }
      // A range such as 22-2 wraps around.
      int span = Math.floorMod(lastValue - firstValue, valueCount);
      for (int offset = 0; offset <= span; offset += step) {
        values.add(min + Math.floorMod(firstValue - min + offset, valueCount));
      }
    }
    return values;
  }

  private static int parseValue(String text, List<String> names) {
    return names.contains(text) ? names.indexOf(text) + 1 : Integer.parseInt(text);
  }

  /** Returns empty if the expression matches fewer than two times in two years. */
  Optional<Duration> longestInterval() {
    List<Instant> runs = new ArrayList<>();
    for (LocalDate day : SIMULATION_START.datesUntil(SIMULATION_START.plusYears(2)).toList()) {
      if (matchesDay(day)) {
        runs.addAll(runsOn(day));
      }
    }
    return IntStream.range(1, runs.size())
        .mapToObj(i -> Duration.between(runs.get(i - 1), runs.get(i)))
        .max(Comparator.naturalOrder());
  }

  private boolean matchesDay(LocalDate day) {
    int weekday = day.getDayOfWeek().getValue() % 7 + 1; // Java's day 1 is Monday, not Sunday.
    return daysOfMonth.contains(day.getDayOfMonth())
        && months.contains(day.getMonthValue())
        && weekdays.contains(weekday);
  }

  private List<Instant> runsOn(LocalDate day) {
    List<Instant> runs = new ArrayList<>();
    for (int hour : hours) {
      for (int minute : minutes) {
        runs.add(day.atTime(hour, minute).toInstant(ZoneOffset.UTC));
      }
    }
    return runs;
  }
}
