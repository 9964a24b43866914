package vaultsnapshot.stack.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.stack.StackVersion;
import vaultsnapshot.stack.check.StackCheck.Report;
import vaultsnapshot.stack.check.StackCheck.Result;
import vaultsnapshot.stack.check.StackCheck.StackFinding;

final class StackCheckTest {
  @ParameterizedTest
  @CsvSource({
    "true, passed, true",
    "true, not-tried, true",
    "false, not-tried, false",
    "true, note, true",
    "true, warning, false",
    "false, failed, false",
    "true, unknown, false"
  })
  void allIsWellOnlyWithoutProblems(boolean passed, String result, boolean well) {
    List<StackFinding> findings =
        StackCheck.parseFindings(Json.of("checks", List.of(Json.of("result", result))));
    assertThat(new Report(passed, findings, StackVersion.UNKNOWN).hasNoProblems()).isEqualTo(well);
  }

  @Test
  void errorOfTheFunctionIsAFailedCheck() {
    assertThat(StackCheck.parseFindings(Json.of("errorMessage", "Task timed out")))
        .containsExactly(
            new StackFinding(
                Result.FAILED,
                "function",
                "Task timed out (the stack's log group has the details)"));
  }

  @ParameterizedTest
  @CsvSource({
    "a@example.com, arn:1, PASSED, has confirmed",
    "a@example.com, PendingConfirmation, FAILED, --authenticate-on-unsubscribe true --topic-arn topic",
    "a@example.com, Deleted, FAILED, aws sns subscribe --profile ops --region eu-west-1 --protocol",
    "'', arn:1, PASSED, has a confirmed subscription",
    "'', PendingConfirmation, FAILED, No one receives alerts"
  })
  void mailNeedsAConfirmedSubscription(String email, String state, Result result, String text) {
    StackFinding finding =
        new AlarmTopicCheck(ParameterCheckTest.stack(Map.of()))
            .subscriptionFinding(email, "topic", List.of(state));
    assertThat(finding.result()).isEqualTo(result);
    assertThat(finding.text()).contains(text);
  }
}
