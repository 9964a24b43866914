package vaultsnapshot.cli.selection;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a UTC date or time, or an age such as {@code 2h}. A date means the day's start. */
public record TimeConverter(InstantSource clock) implements ITypeConverter<Instant> {
  public static final String FORMATS_HELP =
      "30m, 12h, 90d, 2w, or a UTC date or time such as 09:13 (today), 2026-11-22 or 2026-11-22T02:00Z.";

  /** Matches an age such as {@code 2h}. As in Vault's durations, m means minutes. */
  private static final Pattern AGE = Pattern.compile("(\\d{1,6})([mhdw])");

  private static final Pattern TIME_OF_DAY =
      Pattern.compile("\\d?\\d:\\d\\d(:\\d\\d(\\.\\d+)?)?(Z| UTC)?");

  /** Matches the time in a snapshot's name, such as {@code 20261122T020000Z}. */
  private static final Pattern NAME_TIMESTAMP =
      Pattern.compile("(\\d{4})(\\d\\d)(\\d\\dT\\d\\d)(\\d\\d)(\\d\\dZ)");

  private static final int DATE_LENGTH = "2026-11-22".length();

  /** Seconds are optional, and the default zone is UTC. */
  private static final DateTimeFormatter DATE_TIME_FORMAT =
      DateTimeFormatter.ISO_DATE_TIME.withZone(ZoneOffset.UTC);

  /**
   * Parses a date with an optional time. A date alone means the last second of that UTC day.
   * Returns nothing for any other text.
   */
  public static Optional<Instant> parseDateTimeOrDayEnd(String text) {
    try {
      Instant time = parseAbsolute(text);
      return Optional.of(
          text.length() == DATE_LENGTH ? time.plus(Duration.ofDays(1)).minusSeconds(1) : time);
    } catch (TypeConversionException notATime) {
      return Optional.empty();
    }
  }

  /** Parses a date with a time, in whole seconds. Other text, even a date, gives nothing. */
  public static Optional<Instant> parseDateTime(String text) {
    if (text.length() == DATE_LENGTH) {
      return Optional.empty();
    }
    return parseDateTimeOrDayEnd(text).map(time -> time.truncatedTo(ChronoUnit.SECONDS));
  }

  /** Returns whether a text is a date or a time that doesn't name its zone. */
  static boolean lacksZone(String text) {
    return parseDateTimeOrDayEnd(text).isPresent()
        && !toIso(text).substring(DATE_LENGTH).matches(".*[Zz+-].*");
  }

  static boolean dependsOnNow(String text) {
    return AGE.matcher(text).matches() || isTimeOfDay(text);
  }

  /** Returns whether a text is a time without a date, such as {@code 09:30}. */
  public static boolean isTimeOfDay(String text) {
    return TIME_OF_DAY.matcher(text).matches();
  }

  static boolean isDateOnly(String text) {
    return text.length() == DATE_LENGTH && parseDateTimeOrDayEnd(text).isPresent();
  }

  /** Puts a date before a bare time, and pads an hour of one digit. */
  static String joinDateAndTime(String date, String time) {
    return date + (time.indexOf(':') == 1 ? "T0" : "T") + time;
  }

  /** Parses a valid date with a time, and keeps its offset. */
  static OffsetDateTime parseKeepingOffset(String text) {
    return lacksZone(text)
        ? parseAbsolute(text).atOffset(ZoneOffset.UTC)
        : OffsetDateTime.parse(toIso(text), DateTimeFormatter.ISO_DATE_TIME);
  }

  @Override
  public Instant convert(String text) {
    if (isTimeOfDay(text)) {
      return parseAsToday(text);
    }
    Optional<Duration> age = parseAge(text);
    if (age.isEmpty()) {
      // Only this method reads 20261122T020000Z as a time. A snapshot argument takes it as a name.
      return parseAbsolute(NAME_TIMESTAMP.matcher(text).replaceFirst("$1-$2-$3:$4:$5"));
    }
    return clock.instant().truncatedTo(ChronoUnit.SECONDS).minus(age.get());
  }

  public static Optional<Duration> parseAge(String text) {
    Matcher ageMatcher = AGE.matcher(text);
    if (!ageMatcher.matches()) {
      return Optional.empty();
    }
    Duration unit =
        switch (ageMatcher.group(2)) {
          case "m" -> Duration.ofMinutes(1);
          case "h" -> Duration.ofHours(1);
          case "d" -> Duration.ofDays(1);
          default -> Duration.ofDays(7);
        };
    return Optional.of(unit.multipliedBy(Long.parseLong(ageMatcher.group(1))));
  }

  /** Rejects a future time, because the user could mean either yesterday or another time zone. */
  private Instant parseAsToday(String text) {
    OffsetDateTime now = clock.instant().atOffset(ZoneOffset.UTC);
    Instant time = parseAbsolute(joinDateAndTime(now.toLocalDate().toString(), text));
    if (time.isAfter(now.toInstant())) {
      throw new TypeConversionException(
          "%s is in the future: a time without a date means today in UTC, and it is %s now. Add the date, and the offset for a local time. To select today's newest snapshot, pass the date alone, as in %s."
              .formatted(text, now.truncatedTo(ChronoUnit.MINUTES), now.toLocalDate()));
    }
    return time;
  }

  /** Converts the forms in plans ({@code 13:23:00 UTC}) and in the server's log ({@code +0100}). */
  private static String toIso(String text) {
    return text.replaceFirst(" UTC$", "Z")
        .replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2")
        .replace(' ', 'T');
  }

  private static Instant parseAbsolute(String text) {
    try {
      return text.length() == DATE_LENGTH
          ? LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant()
          : Instant.from(DATE_TIME_FORMAT.parse(toIso(text)));
    } catch (DateTimeException notATime) {
      throw new TypeConversionException("Use " + FORMATS_HELP);
    }
  }
}
