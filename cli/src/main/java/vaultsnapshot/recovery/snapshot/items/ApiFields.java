package vaultsnapshot.recovery.snapshot.items;

import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How the API spells fields, and which are durations. A field has up to three names: stored ({@code
 * AllowedDNSSANs}), {@link FieldRules#displayName} ({@code allowed_dnssans}) and API ({@code
 * allowed_dns_sans}). JSON output and saved plans keep the display name, because scripts and
 * earlier files rely on it.
 */
public final class ApiFields {
  private static final Map<String, String> IRREGULAR_NAMES =
      Map.of(
          "allowed_dnssans", "allowed_dns_sans",
          "allowed_urisans", "allowed_uri_sans",
          "allowed_user_key_types_lengths", "allowed_user_key_lengths",
          "renewal_statements", "renew_statements");

  private static final Pattern WORD_BOUNDARY = Pattern.compile("(?<=[a-z])(?=[A-Z])");

  private static final Pattern DURATION_FIELD_NAME =
      Pattern.compile("(.*_)?(ttl|period|leeway|max_age|duration)");

  /** Matches a positive, whole number of seconds in nanoseconds, which is how Go stores it. */
  private static final Pattern WHOLE_SECONDS_IN_NANOS = Pattern.compile("\\d{1,9}0{9}");

  private ApiFields() {}

  static String snakeCase(String storedText) {
    return WORD_BOUNDARY.matcher(storedText).replaceAll("_").toLowerCase(Locale.ROOT);
  }

  public static String apiNameOfStoredField(String field) {
    return apiNameOf(snakeCase(field));
  }

  public static String apiNameOf(String displayName) {
    return IRREGULAR_NAMES.getOrDefault(displayName, displayName);
  }

  public static boolean isDurationField(String name) {
    return DURATION_FIELD_NAME.matcher(name).matches();
  }

  /** Returns a stored duration, or nothing unless it is a positive, whole number of seconds. */
  public static Optional<Duration> parseNanos(String storedText) {
    return Optional.of(storedText)
        .filter(WHOLE_SECONDS_IN_NANOS.asMatchPredicate())
        .map(nanos -> Duration.ofNanos(Long.parseLong(nanos)));
  }

  /** Returns a field's value as a user would type it, such as {@code 1h} for its nanoseconds. */
  public static String displayValue(String name, String value) {
    return parseNanos(value)
        .filter(_ -> isDurationField(name))
        .map(ApiFields::formatDuration)
        .orElse(value);
  }

  public static String formatDuration(Duration duration) {
    return duration.toString().substring("PT".length()).toLowerCase(Locale.ROOT);
  }
}
