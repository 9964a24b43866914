package vaultsnapshot.cli.selection;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * Detects a time argument in the future. Times are UTC, so this happens when users east of UTC type
 * their local time.
 */
public final class FutureTimeCheck {
  /** A time may be slightly in the future, because clocks differ and people round up. */
  private static final Duration TOLERANCE = Duration.ofMinutes(5);

  /** A date is only in the future if it has begun in no time zone. */
  private static final ZoneOffset EASTERNMOST_OFFSET = ZoneOffset.ofHours(14);

  private FutureTimeCheck() {}

  /** Rejects a future time, which would select a snapshot from after the incident. */
  public static void requireNotFuture(CommandContext context, String errorPrefix, String argument)
      throws InvalidInputException {
    if (isFuture(context, argument)) {
      throw new InvalidInputException(errorPrefix, futureTimeMessage(context, argument));
    }
  }

  private static boolean isFuture(CommandContext context, String argument) {
    Instant now = context.clock().instant();
    if (TimeConverter.parseDateTime(argument).isPresent()) {
      return TimeConverter.parseDateTime(argument).get().isAfter(now.plus(TOLERANCE));
    }
    return TimeConverter.parseDateTimeOrDayEnd(argument).isPresent()
        && LocalDate.parse(argument).isAfter(LocalDate.ofInstant(now, EASTERNMOST_OFFSET));
  }

  private static String futureTimeMessage(CommandContext context, String argument) {
    Instant now = context.clock().instant().truncatedTo(ChronoUnit.MINUTES);
    ZoneOffset localOffset = context.zone().getRules().getOffset(now);
    ZoneOffset example = localOffset.equals(ZoneOffset.UTC) ? ZoneOffset.ofHours(9) : localOffset;
    return "%s is in the future. It is %s now, and times are UTC. For a local time, add its offset, as in %s. To select today's newest snapshot, pass the date alone, as in %s. To see the snapshots' times, run:%s"
        .formatted(
            argument,
            now.atOffset(ZoneOffset.UTC),
            now.atOffset(example),
            LocalDate.ofInstant(now, ZoneOffset.UTC),
            CommandRenderer.of(context).onNewLine("list"));
  }
}
