package vaultsnapshot.stack.status;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.StateValue;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.check.AlarmPublishCheck;
import vaultsnapshot.stack.check.AlarmTopicCheck;
import vaultsnapshot.stack.check.StackCheck.Result;
import vaultsnapshot.stack.check.StackCheck.StackFinding;
import vaultsnapshot.stack.status.HealthProblem.Severity;

/** Finds the alarms of a stack that are firing, or that can't alert anybody. */
record AlarmReader(
    BackupStack stack,
    StatusColumn lastBackup,
    FunctionLog backupLog,
    FunctionLog auditLog,
    Instant now) {
  /** This alarm has no action on purpose: NewAuditProblemsAlarm sends the email instead. */
  private static final String ALARM_WITHOUT_ACTION = "AuditProblemsAlarm";

  static final String CHECK_NAME = "alarms";

  StatusColumn read() throws ExplainedException {
    Map<String, String> namesByTitle = new LinkedHashMap<>();
    // An alarm's title is its logical ID, except that the alerts and the docs call
    // ClusterTooOldAlarm TooOldAlarm.
    stack
        .readResourceIds("AWS::CloudWatch::Alarm")
        .forEach((logicalId, name) ->
            namesByTitle.put(logicalId.replace("ClusterTooOldAlarm", "TooOldAlarm"), name));
    if (namesByTitle.isEmpty()) {
      StackFinding noAlarms =
          cantAlert("The stack has no alarms. Redeploy it with an unmodified template.yaml.");
      return new StatusColumn(
          "deleted", /* time= */ Optional.empty(), List.of(), List.of(noAlarms));
    }
    Map<String, MetricAlarm> alarms = readAlarms(namesByTitle.values());
    MetricAlarm failedEvents = alarms.get(namesByTitle.getOrDefault("FailedEventsAlarm", ""));
    boolean hasFailedRun = failedEvents != null && failedEvents.stateValue() == StateValue.ALARM;
    List<String> labels = new ArrayList<>();
    List<HealthProblem> problems = new ArrayList<>();
    List<StackFinding> findings = new ArrayList<>();
    Map<String, String> alertingNamesByTitle = new LinkedHashMap<>(namesByTitle);
    for (Map.Entry<String, String> resource : namesByTitle.entrySet()) {
      String title = resource.getKey();
      MetricAlarm alarm = alarms.get(resource.getValue());
      if (alarm == null) {
        labels.add(title + " deleted");
        findings.add(
            cantAlert(
                "%s was deleted, so it can't alert you. Create the alarm %s again, as in template.yaml."
                    .formatted(title, resource.getValue())));
        continue;
      }
      if (alarm.stateValue() == StateValue.ALARM) {
        labels.add(title);
        Severity severity = severity(title);
        String advice = firingAdvice(title, alarm, hasFailedRun);
        problems.add(new HealthProblem(severity, title + " is firing. " + advice));
      }
      if (alarm.alarmActions().isEmpty() && title.equals(ALARM_WITHOUT_ACTION)) {
        // Disabling or muting it suppresses no alert.
        alertingNamesByTitle.remove(title);
      } else if (alarm.alarmActions().isEmpty()) {
        labels.add(title + " muted");
        findings.add(
            cantAlert(
                "%s has no action, so it alerts no one. Add the stack's SNS topic to the alarm %s again."
                    .formatted(title, alarm.alarmName())));
      } else if (Boolean.FALSE.equals(alarm.actionsEnabled())) {
        labels.add(title + " muted");
        findings.add(
            cantAlert(
                "%s sends no alerts, because its actions are disabled. Run: aws cloudwatch enable-alarm-actions %s --alarm-names %s"
                    .formatted(
                        title,
                        stack.aws().awsCliFlags(),
                        TerminalText.shellQuote(alarm.alarmName()))));
      }
    }
    for (StackFinding finding : checkDelivery(alertingNamesByTitle)) {
      findings.add(finding);
      switch (finding.result()) {
        case FAILED -> labels.add("no mail");
        case WARNING -> labels.add(StatusColumn.UNKNOWN);
        case NOTE, NOT_TRIED, PASSED -> {}
      }
    }
    String label = labels.isEmpty() ? "none" : String.join(", ", new LinkedHashSet<>(labels));
    return new StatusColumn(label, /* time= */ Optional.empty(), problems, findings);
  }

  private static StackFinding cantAlert(String text) {
    return new StackFinding(Result.FAILED, CHECK_NAME, text);
  }

  private List<StackFinding> checkDelivery(Map<String, String> namesByTitle) {
    List<StackFinding> findings =
        new ArrayList<>(new MuteRuleCheck(stack.aws()).check(namesByTitle));
    findings.addAll(new AlarmPublishCheck(stack).check());
    findings.addAll(
        new AlarmTopicCheck(stack).checkSubscription(/* checksUnsubscribeLink= */ false));
    return findings;
  }

  private Map<String, MetricAlarm> readAlarms(Collection<String> names) throws ExplainedException {
    return stack
        .aws()
        .call(
            CloudWatchClient.builder(),
            "cloudwatch:DescribeAlarms",
            cloudWatch ->
                cloudWatch
                    .describeAlarmsPaginator(request -> request.alarmNames(names))
                    .metricAlarms()
                    .stream()
                    .collect(Collectors.toMap(MetricAlarm::alarmName, alarm -> alarm)));
  }

  private String firingAdvice(String title, MetricAlarm alarm, boolean hasFailedRun) {
    // Search every related log, not only until the first error, because the status shows each.
    List<LoggedError> errors =
        relatedLogs(title).stream().flatMap(log -> log.findError().stream()).toList();
    if (!errors.isEmpty()) {
      return "Fix the logged error. To clear the alarm, see its entry in docs/operate/alarms.md.";
    }
    if (stack.isTooNewForOverdue(now)
        && Set.of("TooOldAlarm", "AuditMissingAlarm").contains(title)
        && !hasFailedRun
        && backupLog.findError().isEmpty()) {
      return "This is expected, because the stack is new. Run 'vault-snapshot backup' if you haven't yet. The alarm clears within an hour after that.";
    }
    return Objects.requireNonNullElse(alarm.alarmDescription(), "See docs/operate/alarms.md.");
  }

  /** Returns the logs of the functions whose failure can fire this alarm. */
  private List<FunctionLog> relatedLogs(String title) {
    return switch (title) {
      // TooOldAlarm also fires if the audit function's hourly age check fails.
      case "FailedEventsAlarm", "TooOldAlarm" -> List.of(backupLog, auditLog);
      case "AuditMissingAlarm" -> List.of(auditLog);
      default -> List.of();
    };
  }

  private Severity severity(String title) {
    // Until the first backup is due, a firing alarm is only a warning.
    if (lastBackup.label().equals(BucketStatusReader.NONE_YET)) {
      return Severity.WARNING;
    }
    boolean isFailure =
        switch (title) {
          case "FailedEventsAlarm" -> true;
          // For a new stack, this alarm is only a warning, because the first backup audit can run
          // before the first backup.
          case "NewAuditProblemsAlarm" -> !stack.isTooNewForOverdue(now);
          // This alarm lags by up to an hour, so treat it as a failure only if the age of the last
          // backup couldn't be read from the bucket itself.
          case "TooOldAlarm" ->
              lastBackup.label().equals(StatusColumn.UNKNOWN)
                  && stack.hasSchedule()
                  && !stack.isTooNewForOverdue(now);
          default -> false;
        };
    return isFailure ? Severity.FAILED : Severity.WARNING;
  }
}
