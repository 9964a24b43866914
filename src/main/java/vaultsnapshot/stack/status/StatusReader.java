package vaultsnapshot.stack.status;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.eventbridge.model.DescribeRuleResponse;
import software.amazon.awssdk.services.eventbridge.model.ResourceNotFoundException;
import software.amazon.awssdk.services.eventbridge.model.RuleState;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.Schedule;
import vaultsnapshot.stack.status.ClusterMetrics.Point;
import vaultsnapshot.stack.status.Problem.Severity;

/**
 * Reads the status of a stack's cluster. It changes nothing.
 *
 * @param pathStyle whether S3 URLs contain the bucket in their path
 */
public record StatusReader(BackupStack stack, boolean pathStyle, Instant now) {
  private static final Duration S3_LIMIT = Duration.ofMinutes(3);

  public ClusterStatus read() throws InterruptedException {
    try {
      return readColumns();
    } catch (ExplainedException incomplete) {
      return ClusterStatus.unknown(
          stack.cluster(), stack.name(), stack.account().region(), incomplete);
    }
  }

  private ClusterStatus readColumns() throws ExplainedException, InterruptedException {
    stack.requireFunction();
    StorageSettings storage = new StorageSettings(stack.bucket(), stack.cluster(), pathStyle);
    try (S3Client s3 = stack.account().s3(storage)) {
      Bucket bucket = new Bucket(s3, storage, Instant.now().plus(S3_LIMIT));
      BucketStatus stored = new BucketStatus(stack, new SnapshotCatalog(bucket), now);
      Health lastBackup = Health.read(stored::lastBackup);
      return new ClusterStatus(
          stack.cluster(),
          stack.name(),
          stack.account().region(),
          lastBackup,
          Health.read(this::schedule),
          Health.read(stored::lastAudit),
          Health.read(stored::copy),
          Health.read(this::restoreTest),
          Health.read(new AlarmStatus(stack, lastBackup, now)::read));
    }
  }

  /** Reads the rule itself, because people switch it off without CloudFormation. */
  private Health schedule() throws ExplainedException {
    if (!stack.hasSchedule()) {
      return Health.good("your own");
    }
    String name = stack.resource("AWS::Events::Rule", "SnapshotFunctionBackup");
    DescribeRuleResponse rule;
    try {
      rule =
          stack
              .account()
              .call(
                  EventBridgeClient.builder(),
                  "events:DescribeRule",
                  events -> events.describeRule(request -> request.name(name)));
    } catch (ExplainedException failure) {
      if (failure.getCause() instanceof ResourceNotFoundException) {
        return Health.bad(
            "deleted",
            Severity.FAILED,
            "The schedule was deleted. Create the EventBridge rule %s again, with the function %s as its target."
                .formatted(name, stack.function()));
      }
      throw failure;
    }
    if (rule.state() == RuleState.DISABLED) {
      return Health.bad(
          "switched off",
          Severity.FAILED,
          "The schedule is switched off. Run: aws events enable-rule %s --name %s"
              .formatted(stack.account().cliOptions(), Printable.shellWord(name)));
    }
    String expression = Objects.requireNonNullElse(rule.scheduleExpression(), "no times");
    return Health.good(new Schedule(expression).describe());
  }

  /** Restore tests are optional, so only a failed one is a problem. */
  private Health restoreTest() throws ExplainedException {
    Optional<Point> last = ClusterMetrics.of(stack).last(ClusterMetrics.RESTORE_TEST_FAILED, now);
    if (last.isEmpty()) {
      return Health.good("never");
    }
    if (last.get().value() == 0) {
      return Health.good("passed").at(last.get().time());
    }
    return Health.bad(
            "failed",
            Severity.WARNING,
            "The last restore test failed. Read the output of its job, fix the cause, and run it again.")
        .at(last.get().time());
  }
}
