package vaultsnapshot.core.telemetry;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;

/**
 * Writes the metrics that the alarms in template.yaml need, as log lines in CloudWatch's embedded
 * metric format. Each metric costs $0.30 a month, so everything else is only in the log.
 */
public record Metrics(Log log, String cluster) {
  public static final String NAMESPACE = "VaultSnapshot";

  /** The only dimension. */
  public static final String CLUSTER = "Cluster";

  public static final String AGE = "NewestAgeSeconds";
  public static final String AUDIT_PROBLEMS = "AuditProblems";

  /**
   * Writes the metrics of a stored snapshot.
   *
   * @param sizeDropPercent how much smaller the snapshot is than the previous one, if that is known
   */
  public void writeStored(boolean clusterChanged, Optional<Long> sizeDropPercent) {
    write(Json.of("ClusterChanged", clusterChanged ? 1 : 0, "SizeDropPercent", sizeDropPercent));
  }

  /** Writes the age of the newest snapshot. */
  public void writeAge(long seconds) {
    write(Json.of(AGE, seconds));
  }

  /**
   * Writes how many problems an audit found.
   *
   * @param newProblems the problems that the last audit didn't report
   */
  public void writeAudit(long problems, long newProblems) {
    write(Json.of(AUDIT_PROBLEMS, problems, "NewAuditProblems", newProblems));
  }

  private void write(JsonObject values) {
    JsonObject metrics =
        Json.of(
            "Namespace", NAMESPACE,
            "Dimensions", List.of(List.of(CLUSTER)),
            "Metrics", values.keySet().stream().map(name -> Json.of("Name", name)).toList());
    // Lambda drops lines below the function's log level, and with them their metrics.
    JsonObject line = log.emptyLine(Log.Level.INFO);
    line.add(
        "_aws", Json.of("Timestamp", log.clock().millis(), "CloudWatchMetrics", List.of(metrics)));
    line.addProperty(CLUSTER, cluster);
    line.asMap().putAll(values.asMap());
    log.write(line);
  }
}
