package vaultsnapshot.stack.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.cloudwatch.model.AlarmHistoryItem;

final class AlarmPublishCheckTest {
  private static final String FAILED = "Failed to execute action arn:alarms";

  @ParameterizedTest
  @CsvSource({
    "Successfully executed action arn:alarms, false",
    "Successfully executed action arn:alarms-other, true",
    "Alarm updated from OK to ALARM, true",
    "Failed to execute action arn:alarms. Received error: denied, true"
  })
  void onlyALaterSuccessWithTheSameTopicEndsAFailure(String later, boolean stillFails) {
    List<AlarmHistoryItem> history = List.of(item(2, later), item(1, FAILED));
    assertThat(AlarmPublishCheck.lastAttemptIfFailed(history, "arn:alarms").isPresent())
        .isEqualTo(stillFails);
  }

  @Test
  void failureOfAnEarlierTopicDoesntCount() {
    assertThat(AlarmPublishCheck.lastAttemptIfFailed(List.of(item(1, FAILED)), "arn:new"))
        .isEmpty();
  }

  private static AlarmHistoryItem item(int second, String summary) {
    return AlarmHistoryItem.builder()
        .timestamp(Instant.ofEpochSecond(second))
        .historySummary(summary)
        .build();
  }
}
