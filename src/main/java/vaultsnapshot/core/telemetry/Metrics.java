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

  public static final String CLUSTER_DIMENSION = "Cluster";

  public static final String NEWEST_AGE_SECONDS = "NewestAgeSeconds";
  public static final String AUDIT_PROBLEMS = "AuditProblems";

  /**
   * Writes the metrics of a successful backup.
   *
   * @param clusterChanged whether the snapshot comes from another cluster than the previous
   *     snapshot
   * @param sizeDropPercent how much smaller the snapshot is than the previous one, if that is known
   */
  public void writeBackupStored(boolean clusterChanged, Optional<Long> sizeDropPercent) {
    write(Json.of("ClusterChanged", clusterChanged ? 1 : 0, "SizeDropPercent", sizeDropPercent));
  }

  public void writeSnapshotAge(long seconds) {
    write(Json.of(NEWEST_AGE_SECONDS, seconds));
  }

  /** A problem counts as new if the previous backup audit didn't report it. */
  public void writeAuditProblems(long problemCount, long newProblemCount) {
    write(Json.of(AUDIT_PROBLEMS, problemCount, "NewAuditProblems", newProblemCount));
  }

  private void write(JsonObject values) {
    JsonObject metrics =
        Json.of(
            "Namespace", NAMESPACE,
            "Dimensions", List.of(List.of(CLUSTER_DIMENSION)),
            "Metrics", values.keySet().stream().map(name -> Json.of("Name", name)).toList());
    // Lambda drops these lines, and so the metrics, unless its log level includes INFO.
    JsonObject line = log.startLine(Log.Level.INFO);
    line.add(
        "_aws", Json.of("Timestamp", log.clock().millis(), "CloudWatchMetrics", List.of(metrics)));
    line.addProperty(CLUSTER_DIMENSION, cluster);
    line.asMap().putAll(values.asMap());
    log.write(line);
  }
}
