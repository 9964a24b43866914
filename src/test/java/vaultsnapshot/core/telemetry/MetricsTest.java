package vaultsnapshot.core.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class MetricsTest {
  private static final Instant NOW = Instant.parse("2026-11-23T02:00:09.5Z");

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final Metrics metrics =
      new Metrics(
          Log.to(new PrintStream(out, false, StandardCharsets.UTF_8), () -> NOW), "production");

  /** CloudWatch user guide, 'Specification: Embedded metric format'. */
  @Test
  void lineHasTheEmbeddedMetricFormat() {
    metrics.writeAuditProblems(1, 0);
    assertThat(JsonParser.parseString(out.toString(StandardCharsets.UTF_8)))
        .isEqualTo(
            JsonParser.parseString(
                """
                {"timestamp": "2026-11-23T02:00:09.500Z", "level": "INFO",
                 "_aws": {"Timestamp": 1795399209500, "CloudWatchMetrics": [
                   {"Namespace": "VaultSnapshot", "Dimensions": [["Cluster"]],
                    "Metrics": [{"Name": "AuditProblems"}, {"Name": "NewAuditProblems"}]}]},
                 "Cluster": "production", "AuditProblems": 1, "NewAuditProblems": 0}
                """));
  }

  @Test
  void firstSnapshotHasNoSizeDrop() {
    metrics.writeBackupStored(true, Optional.empty());
    assertThat(line().has("SizeDropPercent")).isFalse();
    assertThat(line().get("ClusterChanged").getAsInt()).isEqualTo(1);
  }

  private JsonObject line() {
    return JsonParser.parseString(out.toString(StandardCharsets.UTF_8)).getAsJsonObject();
  }
}
