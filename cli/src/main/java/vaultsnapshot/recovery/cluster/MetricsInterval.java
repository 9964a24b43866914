package vaultsnapshot.recovery.cluster;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;

/**
 * A response of {@code sys/metrics}: a node's counters for its last completed interval. Nodes
 * collect them even without a {@code telemetry} block.
 *
 * @param counts the count of each metric that can show a write, by its name without the
 *     configurable prefix, such as {@code token.create}
 */
public record MetricsInterval(Instant start, Map<String, Long> counts) {
  /** Intervals begin at multiples of their length, by the server's clock. */
  public static final Duration LENGTH = Duration.ofSeconds(10);

  private static final DateTimeFormatter GO_TIME_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss '+0000 UTC'", Locale.ROOT);

  /** Counts requests (route.update.kv-), tokens, leases (expire.register) and database calls. */
  private static final Pattern WRITE_METRIC_NAME =
      Pattern.compile("(?s)(?:^|[.])(route[.].+|(?:token|expire|database)[.][^.]+)$");

  /** Returns empty if the response has an unexpected format, or comes from a standby. */
  static Optional<MetricsInterval> parse(JsonObject response) {
    if (!(response.get("Samples") instanceof JsonArray samples) || isFromStandby(response)) {
      return Optional.empty();
    }
    Map<String, Long> counts = new TreeMap<>();
    for (JsonElement element : samples) {
      JsonObject sample = element instanceof JsonObject object ? object : Json.of();
      Optional<String> name = Json.text(sample, "Name");
      Optional<Long> count =
          Json.wholeNumber(sample, "Count")
              .filter(value -> value >= 0 && value <= Integer.MAX_VALUE);
      // Reject the whole response, because skipping a malformed sample could hide a client's write.
      if (name.isEmpty() || count.isEmpty()) {
        return Optional.empty();
      }
      Matcher nameMatcher = WRITE_METRIC_NAME.matcher(name.get());
      if (nameMatcher.find()) {
        counts.merge(nameMatcher.group(1), count.get(), Long::sum);
      }
    }
    try {
      LocalDateTime start =
          LocalDateTime.parse(Json.text(response, "Timestamp").orElse(""), GO_TIME_FORMAT);
      return Optional.of(new MetricsInterval(start.toInstant(ZoneOffset.UTC), counts));
    } catch (DateTimeParseException invalidTimestamp) {
      return Optional.empty();
    }
  }

  /** Behind a load balancer, a new connection can reach a standby, which has its own metrics. */
  private static boolean isFromStandby(JsonObject response) {
    return Json.objects(response, "Gauges").stream()
        .filter(gauge -> Json.text(gauge, "Name").orElse("").endsWith(".core.active"))
        .anyMatch(gauge -> Json.wholeNumber(gauge, "Value").equals(Optional.of(0L)));
  }

  public static Duration timeUntilNextInterval(Instant serverTime) {
    return LENGTH.minusMillis(Math.floorMod(serverTime.toEpochMilli(), LENGTH.toMillis()));
  }
}
