package vaultsnapshot.cli.selection;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a date or time in UTC. A date means the beginning of the day. */
public final class TimeConverter implements ITypeConverter<Instant> {
  private static final int DATE_LENGTH = "2026-11-22".length();

  /** Seconds are optional. */
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ISO_DATE_TIME.withZone(ZoneOffset.UTC);

  /** Returns the time, or the last second of the day for a date, or nothing for other text. */
  public static Optional<Instant> endOf(String text) {
    try {
      Instant time = new TimeConverter().convert(text);
      return Optional.of(
          text.length() == DATE_LENGTH ? time.plus(Duration.ofDays(1)).minusSeconds(1) : time);
    } catch (TypeConversionException notATime) {
      return Optional.empty();
    }
  }

  @Override
  public Instant convert(String text) {
    try {
      return text.length() == DATE_LENGTH
          ? LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant()
          : Instant.from(TIME.parse(text.replace(' ', 'T')));
    } catch (DateTimeException notATime) {
      throw new TypeConversionException(
          "got '" + text + "'. Use a UTC date or time: 2026-11-22 or 2026-11-22T02:00:00Z");
    }
  }
}
