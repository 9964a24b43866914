package vaultsnapshot.stack.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.cloudwatch.model.GetMetricDataResponse;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataResult;
import vaultsnapshot.stack.status.ClusterMetrics.Datapoint;

/** Answers from CloudWatch's API reference that LocalStack never gives. */
final class ClusterMetricsTest {
  @Test
  void pagesAreJoinedWithTheOldestPointFirst() throws Exception {
    GetMetricDataResponse first = page("PartialData", 2).toBuilder().nextToken("more").build();
    assertThat(ClusterMetrics.collectPoints("Age", List.of(first, page("Complete", 1))))
        .extracting(Datapoint::value)
        .containsExactly(1.0, 2.0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Forbidden", "InternalError", "PartialData"})
  void incompleteAnswerIsAFailure(String status) {
    assertThatThrownBy(() -> ClusterMetrics.collectPoints("Age", List.of(page(status, 1))))
        .hasMessageContaining("cloudwatch:GetMetricData returned " + status);
  }

  private static GetMetricDataResponse page(String status, int number) {
    return GetMetricDataResponse.builder()
        .metricDataResults(
            MetricDataResult.builder()
                .statusCode(status)
                .timestamps(Instant.ofEpochSecond(number))
                .values((double) number)
                .build())
        .build();
  }
}
