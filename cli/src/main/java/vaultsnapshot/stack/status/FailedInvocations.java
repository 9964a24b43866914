package vaultsnapshot.stack.status;

import java.time.Instant;
import java.util.Optional;
import software.amazon.awssdk.arns.Arn;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.Metric;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.stack.BackupStack;

/**
 * Finds scheduled backups that EventBridge couldn't start. They leave nothing in the function's
 * log, and a manual backup still succeeds.
 */
record FailedInvocations(BackupStack stack, Instant now) {
  /** Returns the likely cause and its fix, if an invocation has failed after {@code since}. */
  Optional<String> findFailureAdvice(Instant since) {
    if (!stack.hasSchedule()) {
      return Optional.empty();
    }
    try {
      String rule =
          stack.readResourceId(ScheduleReader.RULE_RESOURCE_TYPE, ScheduleReader.BACKUP_RULE_ID);
      Metric failureMetric =
          Metric.builder()
              .namespace("AWS/Events")
              .metricName("FailedInvocations")
              .dimensions(Dimension.builder().name("RuleName").value(rule).build())
              .build();
      return ClusterMetrics.of(stack)
          .readLastPoint(failureMetric, now)
          .filter(lastPoint -> lastPoint.value() > 0 && lastPoint.time().isAfter(since))
          .map(lastPoint -> advice(rule, lastPoint.time()));
    } catch (ExplainedException unreadable) {
      // Don't throw, which would turn the backup's column from "overdue" into "unknown". Other
      // columns need the same permissions, and report that they are missing.
      return Optional.empty();
    }
  }

  private String advice(String rule, Instant time) {
    Arn ruleArn =
        Arn.fromString(stack.arn()).toBuilder().service("events").resource("rule/" + rule).build();
    return "EventBridge last failed to invoke the function at %s, probably because it has lost its permission. Unless you have restored the permission since, run: aws lambda add-permission %s --function-name %s --statement-id backup-schedule --action lambda:InvokeFunction --principal events.amazonaws.com --source-arn %s"
        .formatted(
            time,
            stack.aws().awsCliFlags(),
            TerminalText.shellQuote(stack.backupFunctionName()),
            TerminalText.shellQuote(ruleArn.toString()));
  }
}
