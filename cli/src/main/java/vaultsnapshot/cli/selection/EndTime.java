package vaultsnapshot.cli.selection;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Optional;
import picocli.CommandLine.TypeConversionException;
import vaultsnapshot.cli.advice.TypedLine;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * Reads the argument TO of {@code undo} and {@code diff}. A bare time such as 09:45 means today in
 * UTC, but after a FROM with a date, people often mean that date. {@code undo} would then revert
 * the work of all days in between.
 */
public record EndTime(TypedLine line, CommandContext context) {
  /** The longest period that plainly ends today, as from yesterday at 23:50 to 08:00. */
  private static final Duration OVERNIGHT = Duration.ofHours(24);

  /**
   * Returns TO with an age or a bare time replaced, as {@link RelativeTime} does.
   *
   * @throws InvalidInputException if TO is a bare time whose day is unclear, or in the future
   */
  public Optional<String> resolve(Optional<String> argument) throws InvalidInputException {
    if (argument.isEmpty()) {
      return argument;
    }
    int toIndex = line.positionals().get(1);
    String from = line.word(line.positionals().getFirst());
    String to = line.word(toIndex);
    Optional<Instant> bareTime = parseBareTime(to);
    if (bareTime.isPresent() && isDated(from)) {
      requireClearDay(from, toIndex, bareTime.get());
    }
    SplitTimes.refuse(line, context);
    try {
      return Optional.of(new RelativeTime(context.clock()).convert(to));
    } catch (TypeConversionException invalid) {
      // A valid bare time only fails if it is in the future.
      String advice =
          bareTime.isEmpty()
              ? ""
              : line.remove(toIndex).suggest("To include all changes until now, omit TO:", context);
      throw new InvalidInputException(
          "Invalid value for TO: " + Failures.message(invalid) + advice);
    }
  }

  /** Returns today's instant for a valid time without a date, unless a file has that name. */
  private Optional<Instant> parseBareTime(String argument) {
    if (!TimeConverter.isBareTime(argument) || SnapshotFile.find(argument).isPresent()) {
      return Optional.empty();
    }
    String today = LocalDate.ofInstant(context.clock().instant(), ZoneOffset.UTC).toString();
    return TimeConverter.parseDateTime(TimeConverter.onDay(today, argument));
  }

  private static boolean isDated(String argument) {
    return TimeConverter.parseUpperBound(argument).isPresent()
        && SnapshotFile.find(argument).isEmpty();
  }

  private void requireClearDay(String from, int toIndex, Instant end) throws InvalidInputException {
    String to = line.word(toIndex);
    String problem =
        "%s is read as TO, and without a date it means today in UTC".formatted(line.quote(toIndex));
    if (TimeConverter.isDate(from)) {
      int fromIndex = line.positionals().getFirst();
      TypedLine meant =
          line.replace(fromIndex, fromIndex, TimeConverter.onDay(from, to)).remove(toIndex);
      throw meant.suggestAfter(
          problem + ". If it is FROM's time, type both as one word. Otherwise, add TO's date.",
          context);
    }

    OffsetDateTime start = TimeConverter.withTypedOffset(from);
    boolean isUtc = start.getOffset().equals(ZoneOffset.UTC);
    if (isUtc && !end.isAfter(start.toInstant().plus(OVERNIGHT))) {
      return;
    }
    String reason =
        isUtc ? ", which is over 24 hours after FROM." : ", but FROM has another offset.";
    // A time that names UTC itself doesn't take FROM's offset.
    boolean namesUtc = to.endsWith("Z") || to.endsWith("UTC");
    OffsetDateTime base = namesUtc ? start.withOffsetSameInstant(ZoneOffset.UTC) : start;
    OffsetDateTime meantEnd = firstAfter(base, LocalTime.ofInstant(end, ZoneOffset.UTC));
    throw line.replace(toIndex, toIndex, meantEnd.toString())
        .suggestAfter(problem + reason + " Add its date.", context);
  }

  private static OffsetDateTime firstAfter(OffsetDateTime start, LocalTime time) {
    OffsetDateTime sameDay = start.with(time);
    return sameDay.isAfter(start) ? sameDay : sameDay.plusDays(1);
  }
}
