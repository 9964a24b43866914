package vaultsnapshot.core.catalog;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import vaultsnapshot.core.config.RetentionDays;

/**
 * Interprets the value of a snapshot's S3 object tag {@value RetentionTier#TAG_KEY}, including
 * values that users or earlier versions set.
 */
public final class RetentionTag {
  /** The value that keeps an object indefinitely. The backup function may not replace it. */
  public static final String KEEP_FOREVER_VALUE = "kept";

  private static final String UNTIL_PREFIX = "until-";

  private RetentionTag() {}

  /** Returns "until-" and the last whole UTC day before {@code end}, or "kept" for no end. */
  public static String valueToKeepUntil(Instant end) {
    return end.equals(Instant.MAX)
        ? KEEP_FOREVER_VALUE
        : UNTIL_PREFIX + LocalDate.ofInstant(end, ZoneOffset.UTC).minusDays(1);
  }

  /**
   * Returns when a snapshot with this tag value may expire. For a tier's name, that is after the
   * tier's period. For a value such as {@code until-2028-01-31}, it is the end of that UTC day.
   * With any other value, the snapshot never expires.
   */
  public static Instant keptUntil(String value, Instant storedAt, RetentionDays days) {
    for (RetentionTier tier : RetentionTier.values()) {
      if (value.equals(tier.tagValue())) {
        return storedAt.plus(Duration.ofDays(tier.daysToKeep(days)));
      }
    }
    return endOfDate(value).orElse(Instant.MAX);
  }

  /** Returns the end of the UTC day in a value such as {@code until-2028-01-31}. */
  public static Optional<Instant> endOfDate(String value) {
    if (!value.startsWith(UNTIL_PREFIX)) {
      return Optional.empty();
    }
    try {
      LocalDate date = LocalDate.parse(value.substring(UNTIL_PREFIX.length()));
      return Optional.of(date.plusDays(1).atStartOfDay().toInstant(ZoneOffset.UTC));
    } catch (DateTimeParseException notADate) {
      return Optional.empty();
    }
  }
}
