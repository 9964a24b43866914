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
 * @param counts the count of each metric, by its name without the configurable prefix, such as
 *     {@code token.create}
 */
public record MetricsInterval(Instant start, Map<String, Long> counts) {
  /**
   * The length of a metrics interval. Intervals begin at multiples of it, by the server's clock.
   */
  public static final Duration LENGTH = Duration.ofSeconds(10);

  private static final DateTimeFormatter GO_TIME_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss '+0000 UTC'", Locale.ROOT);

  /**
   * Matches the names of the route, token, lease and database metrics. It matches only the end of a
   * name, because the metrics prefix is configurable.
   */
  private static final Pattern RELEVANT_METRIC_NAME =
      Pattern.compile("(?s)(?:^|[.])(route[.].+|(?:token|expire|database)[.][^.]+)$");

  /**
   * Parses a response of {@code sys/metrics}. Returns empty if it has an unexpected format, or
   * comes from a standby.
   */
  static Optional<MetricsInterval> parse(JsonObject response) {
    if (!(response.get("Samples") instanceof JsonArray samples) || isFromStandby(response)) {
      return Optional.empty();
    }
    Map<String, Long> counts = new TreeMap<>();
    for (JsonElement element : samples) {
      JsonObject sample = element instanceof JsonObject object ? object : Json.of();
      Optional<String> name = Json.text(sample, "Name");
      Optional<Integer> count =
          Json.wholeNumber(sample, "Count")
              .filter(number -> number >= 0 && number <= Integer.MAX_VALUE)
              .map(Long::intValue);
      // Reject the whole response, because skipping a malformed sample could hide a client's write.
      if (name.isEmpty() || count.isEmpty()) {
        return Optional.empty();
      }
      Matcher nameMatcher = RELEVANT_METRIC_NAME.matcher(name.get());
      if (nameMatcher.find()) {
        counts.merge(nameMatcher.group(1), count.get().longValue(), Long::sum);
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

  /**
   * Returns whether the metrics come from a standby node. Behind a load balancer, a new connection
   * can reach a standby, which reports its own metrics instead of the active node's.
   */
  private static boolean isFromStandby(JsonObject response) {
    return Json.objects(response, "Gauges").stream()
        .filter(gauge -> Json.text(gauge, "Name").orElse("").endsWith(".core.active"))
        .anyMatch(gauge -> Json.wholeNumber(gauge, "Value").equals(Optional.of(0L)));
  }

  /** Returns the time until the next interval begins. */
  public static Duration timeUntilNextInterval(Instant serverTime) {
    return LENGTH.minusMillis(Math.floorMod(serverTime.toEpochMilli(), LENGTH.toMillis()));
  }
}
