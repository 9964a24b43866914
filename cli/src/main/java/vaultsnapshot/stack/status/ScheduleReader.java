package vaultsnapshot.stack.status;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.eventbridge.model.DescribeRuleResponse;
import software.amazon.awssdk.services.eventbridge.model.ListTargetsByRuleRequest;
import software.amazon.awssdk.services.eventbridge.model.ResourceNotFoundException;
import software.amazon.awssdk.services.eventbridge.model.RuleState;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.Schedule;
import vaultsnapshot.stack.check.StackCheck.Result;
import vaultsnapshot.stack.check.StackCheck.StackFinding;
import vaultsnapshot.stack.status.HealthProblem.Severity;

/**
 * Checks the stack's schedules for backups, age checks and audits. It reads the EventBridge rules
 * rather than the stack's parameters, because people change the rules outside CloudFormation.
 */
record ScheduleReader(BackupStack stack) {
  static final String RULE_RESOURCE_TYPE = "AWS::Events::Rule";
  static final String BACKUP_RULE_ID = "SnapshotFunctionBackup";

  /** By logical ID. */
  private static final Map<String, String> AUDIT_RULE_TITLES =
      new TreeMap<>(
          Map.of(
              "AuditFunctionAge",
              "The age check's schedule",
              "AuditFunctionAudit",
              "The audit's schedule"));

  StatusColumn read() throws ExplainedException {
    StatusColumn backup =
        stack.hasSchedule()
            ? readBackupRuleHealth(stack.readResourceId(RULE_RESOURCE_TYPE, BACKUP_RULE_ID))
            : StatusColumn.ofLabel("your own"); // An external scheduler starts the backups.
    List<HealthProblem> problems = new ArrayList<>(backup.problems());
    for (Map.Entry<String, String> auditRule : AUDIT_RULE_TITLES.entrySet()) {
      String name = stack.readResourceId(RULE_RESOURCE_TYPE, auditRule.getKey());
      problems.addAll(readRuleHealth(auditRule.getValue(), name, Severity.WARNING).problems());
    }
    return new StatusColumn(backup.label(), Optional.empty(), problems, backup.findings());
  }

  /**
   * Checks the EventBridge rule that starts backups. A schedule that is too infrequent is reported
   * only if it has drifted from the stack's Schedule parameter, because {@code check} already
   * reports a parameter that is too infrequent. Any other drift is a note, which is a finding that,
   * unlike a problem, leaves the status healthy.
   */
  private StatusColumn readBackupRuleHealth(String name) throws ExplainedException {
    StatusColumn rule = readRuleHealth("The schedule", name, Severity.FAILED);
    if (!rule.problems().isEmpty()) {
      return rule;
    }
    Schedule schedule = new Schedule(rule.label());
    if (schedule.expression().equals(stack.parameter("Schedule"))) {
      return StatusColumn.ofLabel(schedule.describe());
    }
    Optional<Duration> interval = schedule.longestInterval();
    if (interval.isPresent() && interval.get().compareTo(stack.maxSnapshotAge()) > 0) {
      return StatusColumn.ofProblem(
          schedule.describe(),
          Severity.FAILED,
          "The schedule was changed to %s, which runs less often than MaxAgeHours (%s) requires. Set the EventBridge rule %s back to %s."
              .formatted(
                  schedule.expression(),
                  stack.parameter("MaxAgeHours"),
                  name,
                  stack.parameter("Schedule")));
    }
    String driftMessage =
        "The schedule is %s, which differs from the stack's Schedule, %s. Change the EventBridge rule %s back, or update the parameter."
            .formatted(schedule.expression(), stack.parameter("Schedule"), name);
    StackFinding drift = new StackFinding(Result.NOTE, "schedule", driftMessage);
    return new StatusColumn(
        schedule.describe(), /* time= */ Optional.empty(), List.of(), List.of(drift));
  }

  /** If the rule exists, is enabled and has a target, the label is its schedule expression. */
  private StatusColumn readRuleHealth(String title, String name, Severity severity)
      throws ExplainedException {
    DescribeRuleResponse rule;
    try {
      rule =
          call("events:DescribeRule", events -> events.describeRule(request -> request.name(name)));
    } catch (ExplainedException failure) {
      if (failure.getCause() instanceof ResourceNotFoundException) {
        return StatusColumn.ofProblem(
            "deleted",
            severity,
            "%s was deleted. Create the EventBridge rule %s again, as in template.yaml."
                .formatted(title, name));
      }
      throw failure;
    }
    if (rule.state() == RuleState.DISABLED) {
      return StatusColumn.ofProblem(
          "switched off",
          severity,
          "%s is disabled. Run: aws events enable-rule %s --name %s"
              .formatted(title, stack.aws().awsCliFlags(), TerminalText.shellQuote(name)));
    }
    ListTargetsByRuleRequest query = ListTargetsByRuleRequest.builder().rule(name).build();
    if (call("events:ListTargetsByRule", client -> client.listTargetsByRule(query).targets())
        .isEmpty()) {
      return StatusColumn.ofProblem(
          "no target",
          severity,
          "%s has no target. Add the function as a target of the EventBridge rule %s again, as in template.yaml."
              .formatted(title, name));
    }
    return StatusColumn.ofLabel(Objects.requireNonNullElse(rule.scheduleExpression(), "no times"));
  }

  private <T> T call(String action, Function<EventBridgeClient, T> request)
      throws ExplainedException {
    return stack.aws().call(EventBridgeClient.builder(), action, request);
  }
}
