package vaultsnapshot.stack.check;

import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.AlarmHistoryItem;
import software.amazon.awssdk.services.cloudwatch.model.HistoryItemType;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.check.StackCheck.Result;
import vaultsnapshot.stack.check.StackCheck.StackFinding;

/**
 * Checks whether CloudWatch could publish a stack's most recent alarm notification to SNS. If the
 * policy of the topic or of its KMS key denies CloudWatch, the failure shows up only in the alarm's
 * history.
 */
public record AlarmPublishCheck(BackupStack stack) {
  private static final String FAILURE_PREFIX = "Failed to execute action ";
  private static final String SUCCESS_PREFIX = "Successfully executed action ";

  /** Returns a finding only if the last attempt failed, or if the history can't be read. */
  public List<StackFinding> check() {
    try {
      Collection<String> alarms = stack.readResourceIds("AWS::CloudWatch::Alarm").values();
      String topic = stack.readAlarmTopicArn();
      List<AlarmHistoryItem> actions =
          stack
              .aws()
              .callForEach(
                  CloudWatchClient.builder(),
                  "cloudwatch:DescribeAlarmHistory",
                  alarms,
                  AlarmPublishCheck::readActions)
              .stream()
              .flatMap(List::stream)
              .toList();
      return lastAttemptIfFailed(actions, topic)
          .map(failure -> failureFinding(failure, topic))
          .stream()
          .toList();
    } catch (ExplainedException failure) {
      return List.of(
          StackFinding.couldNotCheck(
              AlarmTopicCheck.TOPIC_CHECK_NAME,
              "CloudWatch delivered its last alarm notification",
              failure));
    }
  }

  private static List<AlarmHistoryItem> readActions(CloudWatchClient cloudWatch, String alarm) {
    return cloudWatch
        .describeAlarmHistoryPaginator(
            request -> request.alarmName(alarm).historyItemType(HistoryItemType.ACTION))
        .alarmHistoryItems()
        .stream()
        .toList();
  }

  /** All alarms share one topic, so a successful test alert from any alarm clears the problem. */
  static Optional<AlarmHistoryItem> lastAttemptIfFailed(
      List<AlarmHistoryItem> actions, String topic) {
    // Only count attempts to publish to the current topic. An alarm can have other actions, and the
    // stack may have used another topic before. A reason can follow the ARN, as in "Failed to
    // execute action ARN. Received error: ...".
    Pattern attemptPattern =
        Pattern.compile(
            "(?s)(%s|%s)%s(\\.? .*)?"
                .formatted(FAILURE_PREFIX, SUCCESS_PREFIX, Pattern.quote(topic)));
    return actions.stream()
        .filter(item -> attemptPattern.matcher(String.valueOf(item.historySummary())).matches())
        .max(Comparator.comparing(AlarmHistoryItem::timestamp))
        .filter(item -> item.historySummary().startsWith(FAILURE_PREFIX));
  }

  private static StackFinding failureFinding(AlarmHistoryItem failure, String topic) {
    String reason =
        Json.parseObject(String.valueOf(failure.historyData()))
            .flatMap(data -> Json.text(data, "error"))
            .orElse(failure.historySummary());
    return new StackFinding(
        Result.FAILED,
        AlarmTopicCheck.TOPIC_CHECK_NAME,
        "CloudWatch couldn't send the notification for the alarm %s at %s: '%s'. Allow cloudwatch.amazonaws.com in the policies of the topic %s and of its KMS key. Then follow \"Send a test alert\" in docs/operate/alarms.md."
            .formatted(
                failure.alarmName(),
                failure.timestamp().truncatedTo(ChronoUnit.SECONDS),
                TerminalText.escapeLine(reason),
                topic));
  }
}
