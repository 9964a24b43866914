package vaultsnapshot.core.catalog;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import vaultsnapshot.core.config.RetentionDays;

/** The values of the tag {@value Tier#TAG} that people and earlier versions set. */
public final class RetentionTag {
  private static final String UNTIL = "until-";

  private RetentionTag() {}

  /**
   * Returns until when a tag keeps a snapshot: a tier for its days, {@code until-2028-01-31} until
   * the end of this day, and any other value for ever.
   */
  public static Instant end(String value, Instant storedAt, RetentionDays days) {
    for (Tier tier : Tier.values()) {
      if (value.equals(tier.tagValue())) {
        return storedAt.plus(Duration.ofDays(tier.days(days)));
      }
    }
    if (value.startsWith(UNTIL)) {
      try {
        LocalDate date = LocalDate.parse(value.substring(UNTIL.length()));
        return date.plusDays(1).atStartOfDay().toInstant(ZoneOffset.UTC);
      } catch (DateTimeParseException ofAPerson) {
        return Instant.MAX;
      }
    }
    return Instant.MAX;
  }
}
