package vaultsnapshot.support.alarms;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import vaultsnapshot.core.text.Json;

/** The samples that CloudWatch has received. */
public final class MetricStore {
  private final Map<Metric, NavigableMap<Instant, List<Sample>>> samples = new HashMap<>();

  /** CloudWatch treats each combination of dimensions as another metric. */
  public record Metric(String namespace, String name, Map<String, String> dimensions) {}

  /** One value. Alarms can't see it before {@code arrivedAt}, but it counts for {@code time}. */
  public record Sample(Instant time, Instant arrivedAt, double value) {}

  public void add(Metric metric, Sample sample) {
    samples
        .computeIfAbsent(metric, _ -> new TreeMap<>())
        .computeIfAbsent(sample.time(), _ -> new ArrayList<>())
        .add(sample);
  }

  /** Adds the metrics of a log line, if it is in the embedded metric format. */
  public void addLogLine(JsonObject line, Instant arrivedAt) {
    if (!(line.get("_aws") instanceof JsonObject metadata)) {
      return;
    }
    Instant time = Instant.ofEpochMilli(metadata.get("Timestamp").getAsLong());
    for (JsonObject directive : Json.objects(metadata, "CloudWatchMetrics")) {
      for (JsonElement names : directive.getAsJsonArray("Dimensions")) {
        Map<String, String> dimensions = new HashMap<>();
        for (JsonElement name : names.getAsJsonArray()) {
          dimensions.put(name.getAsString(), line.get(name.getAsString()).getAsString());
        }
        for (JsonObject definition : Json.objects(directive, "Metrics")) {
          String name = definition.get("Name").getAsString();
          add(
              new Metric(directive.get("Namespace").getAsString(), name, dimensions),
              new Sample(time, arrivedAt, line.get(name).getAsDouble()));
        }
      }
    }
  }

  /** Returns the samples for the times after {@code start} that have arrived by {@code now}. */
  List<Sample> read(Metric metric, Instant start, Instant now) {
    return samples
        .getOrDefault(metric, new TreeMap<>())
        .subMap(start, false, now, true)
        .values()
        .stream()
        .flatMap(List::stream)
        .filter(sample -> !sample.arrivedAt().isAfter(now))
        .toList();
  }
}
