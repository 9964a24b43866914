package vaultsnapshot.stack.status;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.AlarmMuteRuleStatus;
import software.amazon.awssdk.services.cloudwatch.model.AlarmMuteRuleSummary;
import software.amazon.awssdk.services.cloudwatch.model.ResourceNotFoundException;
import vaultsnapshot.core.errors.AwsErrorResponse;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.stack.AwsClients;
import vaultsnapshot.stack.check.StackCheck.Result;
import vaultsnapshot.stack.check.StackCheck.StackFinding;

/**
 * Finds the CloudWatch mute rules that currently silence a stack's alarms. They need a separate
 * request, because an alarm's description doesn't show them.
 */
record MuteRuleCheck(AwsClients aws) {
  private static final String CHECK_NAME = "mute rules";

  /** AWS uses the error code UnknownOperationException. LocalStack says so only in the message. */
  private static final Pattern UNKNOWN_OPERATION = Pattern.compile("(?i)unknown ?operation");

  /** Takes the alarms' CloudWatch names, by the titles that users see, such as TooOldAlarm. */
  List<StackFinding> check(Map<String, String> namesByTitle) {
    try {
      List<List<AlarmMuteRuleSummary>> rulesOfEachAlarm =
          aws.callForEach(
              CloudWatchClient.builder(),
              "cloudwatch:ListAlarmMuteRules",
              namesByTitle.values(),
              MuteRuleCheck::listActiveRules);
      return findingsFor(List.copyOf(namesByTitle.keySet()), rulesOfEachAlarm);
    } catch (ExplainedException failure) {
      return isUnsupportedOperation(failure)
          ? List.of()
          : List.of(
              StackFinding.couldNotCheck(CHECK_NAME, "a mute rule silences the alarms", failure));
    }
  }

  /** An endpoint that doesn't support mute rules, such as LocalStack, can't have any. */
  private static boolean isUnsupportedOperation(ExplainedException failure) {
    return failure.getCause() instanceof AwsServiceException error
        && UNKNOWN_OPERATION.matcher(new AwsErrorResponse(error).describe()).find();
  }

  private List<StackFinding> findingsFor(
      List<String> titles, List<List<AlarmMuteRuleSummary>> rulesOfEachAlarm) {
    Map<String, List<String>> titlesByRule = new TreeMap<>();
    for (int i = 0; i < titles.size(); i++) {
      for (AlarmMuteRuleSummary rule : rulesOfEachAlarm.get(i)) {
        titlesByRule
            .computeIfAbsent(rule.alarmMuteRuleArn(), _ -> new ArrayList<>())
            .add(titles.get(i));
      }
    }
    return titlesByRule.entrySet().stream()
        .map(rule ->
            new StackFinding(
                Result.FAILED,
                CHECK_NAME,
                "The mute rule %s suppresses alerts from %s. Wait until its mute window ends, or remove these alarms from the rule."
                    .formatted(rule.getKey(), String.join(", ", rule.getValue()))))
        .toList();
  }

  private static List<AlarmMuteRuleSummary> listActiveRules(
      CloudWatchClient cloudWatch, String alarm) {
    try {
      return cloudWatch
          .listAlarmMuteRulesPaginator(
              request -> request.alarmName(alarm).statuses(AlarmMuteRuleStatus.ACTIVE))
          .alarmMuteRuleSummaries()
          .stream()
          .toList();
    } catch (ResourceNotFoundException noRule) {
      // AWS declares this error without saying when it occurs. Other alarms may still have rules.
      return List.of();
    }
  }
}
