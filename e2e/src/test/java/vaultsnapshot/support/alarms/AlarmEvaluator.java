package vaultsnapshot.support.alarms;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.alarms.MetricStore.Metric;
import vaultsnapshot.support.alarms.MetricStore.Sample;

/**
 * Evaluates an {@code AWS::CloudWatch::Alarm} each minute over a sliding window, as the CloudWatch
 * user guide describes under "Evaluating an alarm" and "How alarm state is evaluated when data is
 * missing". It throws for anything that it doesn't model.
 */
public final class AlarmEvaluator {
  /**
   * How many more periods CloudWatch reads in case some lack data. AWS doesn't publish the number,
   * so this is the one in the guide's examples.
   */
  private static final int EXTRA_PERIODS = 2;

  private static final Pattern FILL =
      Pattern.compile("FILL\\((\\w+), (\\d+)\\)(?: / (\\d+) - ([\\d.]+))?");

  private final JsonObject alarm;
  private final Metric metric;
  private final String statistic;
  private final Duration period;
  private final int periods;
  private final double threshold;
  private final Optional<Fill> expression;

  public enum State {
    OK,
    ALARM
  }

  public record Change(Instant time, State state) {}

  /** The expression {@code FILL(metric, filler) / divisor - subtrahend}. */
  private record Fill(double filler, double divisor, double subtrahend) {
    double apply(Optional<Double> value) {
      return value.orElse(filler) / divisor - subtrahend;
    }
  }

  /** Takes the alarm's properties, with all references resolved. */
  public AlarmEvaluator(JsonObject alarm) {
    this.alarm = alarm;
    periods = alarm.get("EvaluationPeriods").getAsInt();
    threshold = alarm.get("Threshold").getAsDouble();
    if (alarm.has("Metrics")) {
      List<JsonObject> queries = Json.objects(alarm, "Metrics");
      JsonObject source = queries.getLast().getAsJsonObject("MetricStat");
      metric = metric(source.getAsJsonObject("Metric"));
      statistic = text(source, "Stat");
      period = Duration.ofSeconds(source.get("Period").getAsLong());
      expression = Optional.of(fill(queries));
    } else {
      metric = metric(alarm);
      statistic = text(alarm, "Statistic");
      period = Duration.ofSeconds(alarm.get("Period").getAsLong());
      expression = Optional.empty();
    }
  }

  private static Metric metric(JsonObject json) {
    Map<String, String> dimensions = new HashMap<>();
    for (JsonObject dimension : Json.objects(json, "Dimensions")) {
      dimensions.put(text(dimension, "Name"), text(dimension, "Value"));
    }
    return new Metric(text(json, "Namespace"), text(json, "MetricName"), dimensions);
  }

  private static Fill fill(List<JsonObject> queries) {
    Matcher parts = FILL.matcher(text(queries.getFirst(), "Expression"));
    if (queries.size() != 2
        || !parts.matches()
        || !parts.group(1).equals(text(queries.getLast(), "Id"))
        || !text(queries.getLast(), "ReturnData").equals("false")) {
      throw notModelled(queries.toString());
    }
    double filler = Double.parseDouble(parts.group(2));
    return parts.group(3) == null
        ? new Fill(filler, 1, 0)
        : new Fill(filler, Double.parseDouble(parts.group(3)), Double.parseDouble(parts.group(4)));
  }

  /** Returns the changes of state between these times, for an alarm that starts as OK. */
  public List<Change> changes(MetricStore store, Instant start, Instant end) {
    List<Change> changes = new ArrayList<>();
    State state = State.OK;
    for (Instant now = start; now.isBefore(end); now = now.plusSeconds(60)) {
      State next = evaluate(store, now).orElse(state);
      if (next != state) {
        changes.add(new Change(now, next));
      }
      state = next;
    }
    return changes;
  }

  /** Returns the state at this time, or nothing if the alarm keeps its state. */
  Optional<State> evaluate(MetricStore store, Instant now) {
    List<Double> points = newestPoints(store, now);
    long breaching = points.stream().filter(this::breaches).count();
    int needed =
        alarm.has("DatapointsToAlarm") ? alarm.get("DatapointsToAlarm").getAsInt() : periods;
    int missing = periods - points.size();
    String treatment = text(alarm, "TreatMissingData");
    return switch (treatment) {
      case "breaching" -> Optional.of(breaching + missing >= needed ? State.ALARM : State.OK);
      case "notBreaching" -> Optional.of(breaching >= needed ? State.ALARM : State.OK);
      case "ignore" -> {
        if (breaching >= needed) {
          yield Optional.of(State.ALARM);
        }
        yield breaching < points.size() ? Optional.of(State.OK) : Optional.empty();
      }
      default -> throw notModelled(treatment);
    };
  }

  /** Returns at most {@code EvaluationPeriods} data points. Periods without one are skipped. */
  private List<Double> newestPoints(MetricStore store, Instant now) {
    Map<Long, DoubleSummaryStatistics> byAge = new TreeMap<>();
    Instant start = now.minus(period.multipliedBy(periods + EXTRA_PERIODS));
    for (Sample sample : store.read(metric, start, now)) {
      long age = Duration.between(sample.time(), now).toSeconds() / period.toSeconds();
      byAge.computeIfAbsent(age, _ -> new DoubleSummaryStatistics()).accept(sample.value());
    }
    if (expression.isEmpty()) {
      return byAge.values().stream().limit(periods).map(this::aggregate).toList();
    }
    List<Double> points = new ArrayList<>();
    for (long age = 0; age < periods; age++) {
      points.add(expression.get().apply(Optional.ofNullable(byAge.get(age)).map(this::aggregate)));
    }
    return points;
  }

  private double aggregate(DoubleSummaryStatistics samples) {
    return switch (statistic) {
      case "Maximum" -> samples.getMax();
      case "Minimum" -> samples.getMin();
      case "SampleCount" -> (double) samples.getCount();
      default -> throw notModelled(statistic);
    };
  }

  private boolean breaches(double value) {
    String comparison = text(alarm, "ComparisonOperator");
    return switch (comparison) {
      case "GreaterThanThreshold" -> value > threshold;
      case "GreaterThanOrEqualToThreshold" -> value >= threshold;
      case "LessThanThreshold" -> value < threshold;
      case "LessThanOrEqualToThreshold" -> value <= threshold;
      default -> throw notModelled(comparison);
    };
  }

  private static String text(JsonObject json, String name) {
    return json.get(name).getAsString();
  }

  private static IllegalArgumentException notModelled(String setting) {
    return new IllegalArgumentException("The alarm evaluator doesn't model " + setting);
  }
}
