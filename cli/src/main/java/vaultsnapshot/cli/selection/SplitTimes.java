package vaultsnapshot.cli.selection;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import vaultsnapshot.cli.advice.TypedLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * Finds a time that the shell has split into words, because it had no quotes: {@code 2026-11-22
 * 09:30 UTC}. Plans and logs print times in that form.
 */
public final class SplitTimes {
  private static final Pattern OFFSET = Pattern.compile("[+-]\\d\\d?(:?\\d\\d)?");
  private static final Pattern TIME_OF_DAY = Pattern.compile("\\d?\\d:\\d\\d.*");

  private SplitTimes() {}

  /** Returns the message that refuses a line with a split time. */
  public static Optional<String> find(TypedLine line, CommandContext context) {
    OptionalInt half = findSecondHalf(line);
    if (half.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "The space before %s splits a time into two arguments. Type it as one word.%s"
            .formatted(line.quote(half.getAsInt()), join(line).suggestAsMeant(context)));
  }

  public static void refuse(TypedLine line, CommandContext context) throws InvalidInputException {
    Optional<String> message = find(line, context);
    if (message.isPresent()) {
      throw new InvalidInputException(message.get());
    }
  }

  /** Returns the index of the first word that continues the time before it. */
  private static OptionalInt findSecondHalf(TypedLine line) {
    return IntStream.range(1, line.endOfOptions())
        .filter(index -> joinAt(line, index).isPresent())
        .findFirst();
  }

  public static boolean isSecondHalf(TypedLine line, int index) {
    return joinAt(line, index).isPresent();
  }

  /** Returns the line with each time in one word. */
  public static TypedLine join(TypedLine line) {
    OptionalInt half = findSecondHalf(line);
    if (half.isEmpty()) {
      return line;
    }
    int index = half.getAsInt();
    return join(line.replace(index - 1, index, joinAt(line, index).orElseThrow()));
  }

  /** Returns whether a word is an offset such as +01:00, or a zone such as Europe/Berlin. */
  public static boolean isZone(String word) {
    return OFFSET.matcher(word).matches() || ZoneId.getAvailableZoneIds().contains(word);
  }

  /** Returns a word joined with the one before it, if the two are one time. */
  private static Optional<String> joinAt(TypedLine line, int index) {
    String before = line.wordBefore(index);
    // The first half can be attached to its option: --snapshot=2026-11-22.
    String option = before.startsWith("--") ? before.substring(0, before.indexOf('=') + 1) : "";
    return join(before.substring(option.length()), line.word(index)).map(option::concat);
  }

  private static Optional<String> join(String first, String second) {
    if (TimeConverter.isDate(first)) {
      return Optional.of(TimeConverter.onDay(first, second))
          .filter(time -> TIME_OF_DAY.matcher(second).matches())
          .filter(time -> TimeConverter.parseDateTime(time).isPresent());
    }
    boolean isUtc = second.matches("Z|UTC|GMT");
    if (TimeConverter.isBareTime(first)) {
      return Optional.of(first + "Z").filter(time -> isUtc && TimeConverter.isBareTime(time));
    }
    if (!TimeConverter.lacksZone(first)) {
      return Optional.empty();
    }
    return (isUtc ? Optional.of("Z") : offsetOf(second, first))
        .map(first::concat)
        .filter(time -> TimeConverter.parseDateTime(time).isPresent());
  }

  private static Optional<String> offsetOf(String zone, String localTime) {
    if (OFFSET.matcher(zone).matches()) {
      return Optional.of(zone);
    }
    if (!isZone(zone)) {
      return Optional.empty();
    }
    return TimeConverter.parseDateTime(localTime)
        .map(time -> LocalDateTime.ofInstant(time, ZoneOffset.UTC))
        .map(time -> time.atZone(ZoneId.of(zone)).getOffset().getId());
  }
}
