package vaultsnapshot.stack.status;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.GetMetricDataRequest;
import software.amazon.awssdk.services.cloudwatch.model.GetMetricDataResponse;
import software.amazon.awssdk.services.cloudwatch.model.Metric;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataResult;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;
import software.amazon.awssdk.services.cloudwatch.model.MetricStat;
import software.amazon.awssdk.services.cloudwatch.model.StatusCode;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.telemetry.Metrics;
import vaultsnapshot.stack.AwsClients;
import vaultsnapshot.stack.BackupStack;

/** A cluster's metrics in CloudWatch. In each of them, a higher value is worse. */
public record ClusterMetrics(AwsClients aws, String cluster) {
  /** CloudWatch keeps hourly points for this many days. */
  public static final int HOURLY_RETENTION_DAYS = 455;

  /** This metric is 0 for a restore test that passed, and 1 for one that failed. */
  static final String RESTORE_TEST_FAILED = "RestoreTestFailed";

  static final Duration HOUR = Duration.ofHours(1);
  static final Duration DAY = Duration.ofDays(1);

  /** CloudWatch keeps one-minute data points for 15 days, so this leaves a margin of one day. */
  private static final Duration MINUTE_POINTS_RETENTION = Duration.ofDays(14);

  /** A metric's maximum value during the period that starts at {@code time}. */
  record Datapoint(Instant time, double value) {}

  static ClusterMetrics of(BackupStack stack) {
    return new ClusterMetrics(stack.aws(), stack.clusterName());
  }

  public void recordRestoreTest(boolean passed) throws ExplainedException {
    MetricDatum result =
        MetricDatum.builder()
            .metricName(RESTORE_TEST_FAILED)
            .dimensions(clusterDimension())
            .value(passed ? 0.0 : 1.0)
            .build();
    aws.call(
        CloudWatchClient.builder(),
        "cloudwatch:PutMetricData",
        cloudWatch ->
            cloudWatch.putMetricData(
                request -> request.namespace(Metrics.NAMESPACE).metricData(result)));
  }

  Optional<Datapoint> readLastPoint(String name, Instant now) throws ExplainedException {
    return readLastPoint(metric(name), now);
  }

  /** Narrows the last week with data down to the day, the hour and, if recent, the minute. */
  Optional<Datapoint> readLastPoint(Metric metric, Instant now) throws ExplainedException {
    Instant end = now.truncatedTo(ChronoUnit.DAYS).plus(DAY);
    Instant start = end.minus(Duration.ofDays(HOURLY_RETENTION_DAYS));
    Optional<Datapoint> lastPoint = Optional.empty();
    for (Duration period : List.of(Duration.ofDays(7), DAY, HOUR, Duration.ofMinutes(1))) {
      if (period.compareTo(HOUR) < 0 && start.plus(MINUTE_POINTS_RETENTION).isBefore(now)) {
        break;
      }
      List<Datapoint> points = readPoints(metric, start, end, period);
      if (points.isEmpty()) {
        break;
      }
      lastPoint = Optional.of(points.getLast());
      start = points.getLast().time();
      end = start.plus(period);
    }
    return lastPoint;
  }

  /** Returns a point for each period that has data, the oldest first. */
  List<Datapoint> readPoints(String name, Instant start, Instant end, Duration period)
      throws ExplainedException {
    return readPoints(metric(name), start, end, period);
  }

  private List<Datapoint> readPoints(Metric metric, Instant start, Instant end, Duration period)
      throws ExplainedException {
    MetricStat stat =
        MetricStat.builder()
            .metric(metric)
            .stat("Maximum")
            .period((int) period.toSeconds())
            .build();
    GetMetricDataRequest request =
        GetMetricDataRequest.builder()
            .metricDataQueries(MetricDataQuery.builder().id("points").metricStat(stat).build())
            .startTime(start)
            .endTime(end)
            .build();
    return collectPoints(
        metric.metricName(),
        aws.call(
            CloudWatchClient.builder(),
            "cloudwatch:GetMetricData",
            cloudWatch -> cloudWatch.getMetricDataPaginator(request).stream().toList()));
  }

  /** Checks each result's status, because CloudWatch returns 200 even if a read failed. */
  static List<Datapoint> collectPoints(String name, List<GetMetricDataResponse> pages)
      throws ExplainedException {
    List<Datapoint> points = new ArrayList<>();
    for (GetMetricDataResponse page : pages) {
      for (MetricDataResult result : page.metricDataResults()) {
        boolean hasNextPage =
            result.statusCode() == StatusCode.PARTIAL_DATA && page.nextToken() != null;
        if (result.statusCode() != StatusCode.COMPLETE && !hasNextPage) {
          throw new ExplainedException(
              "cloudwatch:GetMetricData returned %s for the metric %s. Check your permissions, and try again."
                  .formatted(result.statusCodeAsString(), name));
        }
        for (int i = 0; i < result.timestamps().size(); i++) {
          points.add(new Datapoint(result.timestamps().get(i), result.values().get(i)));
        }
      }
    }
    points.sort(Comparator.comparing(Datapoint::time));
    return points;
  }

  private Metric metric(String name) {
    return Metric.builder()
        .namespace(Metrics.NAMESPACE)
        .metricName(name)
        .dimensions(clusterDimension())
        .build();
  }

  private Dimension clusterDimension() {
    return Dimension.builder().name(Metrics.CLUSTER_DIMENSION).value(cluster).build();
  }
}
