package vaultsnapshot.support.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.alarms.MetricStore.Metric;
import vaultsnapshot.support.alarms.MetricStore.Sample;

final class AlarmEvaluatorTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  /**
   * The cases for missing data in the CloudWatch user guide, with three evaluation periods. The
   * oldest period comes first: X breaches, 0 doesn't, and - has no data.
   */
  @ParameterizedTest
  @CsvSource({
    "0-X-X, 3, OK OK OK",
    "0----, 3, OK OK OK",
    "-----, 3, unchanged ALARM OK",
    "0XX-X, 3, ALARM ALARM ALARM",
    "----X, 3, unchanged ALARM OK",
    "X----, 3, unchanged ALARM OK",
    "0-X-X, 2, ALARM ALARM ALARM",
    "00X0X, 2, ALARM ALARM ALARM",
    "0-X--, 2, OK ALARM OK",
    "----0, 2, OK ALARM OK",
    "----X, 2, unchanged ALARM OK"
  })
  void missingDataIsTreatedAsDocumented(String points, int needed, String expected) {
    MetricStore store = new MetricStore();
    for (int i = 0; i < points.length(); i++) {
      Instant time = NOW.minusSeconds(60L * (points.length() - 1 - i));
      if (points.charAt(i) != '-') {
        double value = points.charAt(i) == 'X' ? 1 : 0;
        store.add(new Metric("Space", "Name", Map.of()), new Sample(time, time, value));
      }
    }
    JsonObject alarm =
        Json.parseObject(
                """
                {"Namespace": "Space", "MetricName": "Name", "Statistic": "Maximum", "Period": 60,
                "EvaluationPeriods": 3, "ComparisonOperator": "GreaterThanThreshold", "Threshold": 0}
                """)
            .orElseThrow();
    alarm.addProperty("DatapointsToAlarm", needed);

    List<String> states = new ArrayList<>();
    for (String treatment : List.of("ignore", "breaching", "notBreaching")) {
      alarm.addProperty("TreatMissingData", treatment);
      states.add(
          new AlarmEvaluator(alarm).evaluate(store, NOW).map(Enum::name).orElse("unchanged"));
    }

    assertThat(String.join(" ", states)).isEqualTo(expected);
  }
}
