package vaultsnapshot.cli.selection;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;
import vaultsnapshot.cli.advice.RawCommandLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * Reads the argument TO of {@code undo} and {@code diff}. A bare time such as 09:45 means today in
 * UTC, but after a FROM with a date, people often mean that date. {@code undo} would then revert
 * the work of all days in between.
 */
public record EndTimeResolver(RawCommandLine line, CommandContext context) {
  /** The longest period that plainly ends today, as from yesterday at 23:50 to 08:00. */
  private static final Duration MAX_OVERNIGHT_PERIOD = Duration.ofHours(24);

  /**
   * Returns TO with an age or a bare time replaced, as {@link RelativeTimeConverter} does.
   *
   * @throws InvalidInputException if TO is a bare time whose day is unclear, or in the future
   */
  public Optional<String> resolve(Optional<String> argument) throws InvalidInputException {
    if (argument.isEmpty()) {
      return argument;
    }
    int toIndex = line.positionalIndexes().get(1);
    String typedFrom = line.word(line.positionalIndexes().getFirst());
    String typedTo = line.word(toIndex);
    Optional<Instant> timeToday = parseAsTimeToday(typedTo);
    if (timeToday.isPresent() && hasDate(typedFrom)) {
      requireCertainDate(typedFrom, toIndex, timeToday.get());
    }
    UnquotedTimes.requireNoSplitTime(line, context);
    try {
      return Optional.of(new RelativeTimeConverter(context.clock()).convert(typedTo));
    } catch (TypeConversionException conversionFailure) {
      // A valid bare time only fails if it is in the future.
      String advice =
          timeToday.isEmpty()
              ? "\n" + RawCommandLine.helpAdvice(line.command())
              : line.withoutWord(toIndex)
                  .suggestionText("To include all changes until now, omit TO:", context);
      throw new InvalidInputException(
          "Invalid value for TO: " + Failures.message(conversionFailure) + advice);
    }
  }

  /** Returns today's instant for a valid time without a date, unless a file has that name. */
  private Optional<Instant> parseAsTimeToday(String argument) {
    if (!TimeConverter.isTimeOfDay(argument) || SnapshotFile.findFile(argument).isPresent()) {
      return Optional.empty();
    }
    String today = LocalDate.ofInstant(context.clock().instant(), ZoneOffset.UTC).toString();
    return TimeConverter.parseDateTime(TimeConverter.joinDateAndTime(today, argument));
  }

  private static boolean hasDate(String argument) {
    return TimeConverter.parseDateTimeOrDayEnd(argument).isPresent()
        && SnapshotFile.findFile(argument).isEmpty();
  }

  private void requireCertainDate(String typedFrom, int toIndex, Instant end)
      throws InvalidInputException {
    String typedTo = line.word(toIndex);
    String problem =
        "%s is read as TO, and without a date it means today in UTC"
            .formatted(line.describeWord(toIndex));
    if (TimeConverter.isDateOnly(typedFrom)) {
      int fromIndex = line.positionalIndexes().getFirst();
      RawCommandLine correctedLine =
          line.replaceWords(fromIndex, fromIndex, TimeConverter.joinDateAndTime(typedFrom, typedTo))
              .withoutWord(toIndex);
      throw correctedLine.errorWithSuggestion(
          problem + ". If it is FROM's time, type both as one word. Otherwise, add TO's date.",
          context);
    }

    OffsetDateTime start = TimeConverter.parseKeepingOffset(typedFrom);
    boolean isUtc = start.getOffset().equals(ZoneOffset.UTC);
    if (isUtc && !end.isAfter(start.toInstant().plus(MAX_OVERNIGHT_PERIOD))) {
      return;
    }
    String reason =
        isUtc ? ", which is over 24 hours after FROM." : ", but FROM has another offset.";
    // A time that names UTC itself doesn't take FROM's offset.
    boolean namesUtc = typedTo.endsWith("Z") || typedTo.endsWith("UTC");
    OffsetDateTime startInEndOffset =
        namesUtc ? start.withOffsetSameInstant(ZoneOffset.UTC) : start;
    OffsetDateTime meantEnd =
        firstAfter(startInEndOffset, LocalTime.ofInstant(end, ZoneOffset.UTC));
    throw line.replaceWords(toIndex, toIndex, meantEnd.toString())
        .errorWithSuggestion(problem + reason + " Add its date.", context);
  }

  private static OffsetDateTime firstAfter(OffsetDateTime start, LocalTime time) {
    OffsetDateTime sameDay = start.with(time);
    return sameDay.isAfter(start) ? sameDay : sameDay.plusDays(1);
  }
}
