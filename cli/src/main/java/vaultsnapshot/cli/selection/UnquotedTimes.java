package vaultsnapshot.cli.selection;

import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import vaultsnapshot.cli.advice.RawCommandLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * Finds a time that the shell has split into words, because it had no quotes: {@code 2026-11-22
 * 09:30 UTC}. Plans and logs print times in that form.
 */
public final class UnquotedTimes {
  private static final Pattern OFFSET = Pattern.compile("[+-]\\d\\d?(:?\\d\\d)?");
  private static final Pattern TIME_OF_DAY = Pattern.compile("\\d?\\d:\\d\\d.*");

  private UnquotedTimes() {}

  public static Optional<String> findSplitTimeError(RawCommandLine line, CommandContext context) {
    OptionalInt secondHalf = findSecondHalf(line);
    if (secondHalf.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "The space before %s splits a time into two arguments. Type it as one word.%s"
            .formatted(
                line.describeWord(secondHalf.getAsInt()), joinTimes(line).didYouMeanText(context)));
  }

  public static void requireNoSplitTime(RawCommandLine line, CommandContext context)
      throws InvalidInputException {
    Optional<String> message = findSplitTimeError(line, context);
    if (message.isPresent()) {
      throw new InvalidInputException(message.get());
    }
  }

  /** Returns the index of the first word that continues the time before it. */
  private static OptionalInt findSecondHalf(RawCommandLine line) {
    return IntStream.range(1, line.endOfOptions())
        .filter(index -> joinAt(line, index).isPresent())
        .findFirst();
  }

  public static boolean continuesTime(RawCommandLine line, int index) {
    return joinAt(line, index).isPresent();
  }

  public static RawCommandLine joinTimes(RawCommandLine line) {
    OptionalInt secondHalf = findSecondHalf(line);
    if (secondHalf.isEmpty()) {
      return line;
    }
    int index = secondHalf.getAsInt();
    return joinTimes(line.replaceWords(index - 1, index, joinAt(line, index).orElseThrow()));
  }

  /** Returns whether a word is an offset such as +01:00, or a zone such as Europe/Berlin. */
  public static boolean isZone(String word) {
    return OFFSET.matcher(word).matches() || ZoneId.getAvailableZoneIds().contains(word);
  }

  /** Returns a word joined with the one before it, if the two are one time. */
  private static Optional<String> joinAt(RawCommandLine line, int index) {
    String previousWord = line.wordBefore(index);
    // The first half can be attached to its option: --snapshot=2026-11-22.
    String optionPrefix =
        previousWord.startsWith("--")
            ? previousWord.substring(0, previousWord.indexOf('=') + 1)
            : "";
    return joinHalves(previousWord.substring(optionPrefix.length()), line.word(index))
        .map(optionPrefix::concat);
  }

  /** Joins "2026-11-22" and "09:30", "09:30" and "UTC", or "2026-11-22T09:30" and a zone. */
  private static Optional<String> joinHalves(String firstHalf, String secondHalf) {
    if (TimeConverter.isDateOnly(firstHalf)) {
      return Optional.of(TimeConverter.joinDateAndTime(firstHalf, secondHalf))
          .filter(time -> TIME_OF_DAY.matcher(secondHalf).matches())
          .filter(time -> TimeConverter.parseDateTime(time).isPresent());
    }
    boolean isUtc = secondHalf.matches("Z|UTC|GMT");
    if (TimeConverter.isTimeOfDay(firstHalf)) {
      return Optional.of(firstHalf + "Z").filter(time -> isUtc && TimeConverter.isTimeOfDay(time));
    }
    if (!TimeConverter.lacksZone(firstHalf)) {
      return Optional.empty();
    }
    return (isUtc ? Optional.of("Z") : offsetOf(secondHalf, firstHalf))
        .map(firstHalf::concat)
        .filter(time -> TimeConverter.parseDateTime(time).isPresent());
  }

  private static Optional<String> offsetOf(String zone, String localTime) {
    if (OFFSET.matcher(zone).matches()) {
      return Optional.of(zone);
    }
    if (!isZone(zone)) {
      return Optional.empty();
    }
    // A time without a zone is parsed as UTC, so converting it back gives the typed local time.
    return TimeConverter.parseDateTime(localTime)
        .map(time -> LocalDateTime.ofInstant(time, ZoneOffset.UTC))
        .map(time -> time.atZone(ZoneId.of(zone)).getOffset().getId());
  }
}
