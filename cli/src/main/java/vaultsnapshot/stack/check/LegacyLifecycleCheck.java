package vaultsnapshot.stack.check;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.LifecycleRule;
import vaultsnapshot.stack.BackupStack;
import vaultsnapshot.stack.check.StackCheck.Result;
import vaultsnapshot.stack.check.StackCheck.StackFinding;

/** Detects an early release's lifecycle rule, which needs extra steps in an upgrade. */
record LegacyLifecycleCheck(BackupStack stack, boolean usesPathStyle) {
  private static final String CHECK_NAME = "early version";
  private static final String UPGRADE_ADVICE =
      "read \"Early lifecycle rules\" in docs/operate/upgrade-steps.md before you upgrade.";
  private static final Duration S3_TIMEOUT = Duration.ofMinutes(1);

  /** Several releases share version 0.1.0, and only their lifecycle rules tell them apart. */
  Optional<StackFinding> run() throws InvalidInputException, InterruptedException {
    StorageSettings storage =
        new StorageSettings(stack.bucket(), stack.clusterName(), usesPathStyle);
    try (S3Client s3 = stack.aws().newS3Client(storage)) {
      Bucket bucket = new Bucket(s3, storage, Instant.now().plus(S3_TIMEOUT));
      List<LifecycleRule> rules = bucket.configuration().readLifecycleRules();
      return rules.stream().anyMatch(this::isEarlyReleaseRule)
          ? note(
              "The bucket has a 'monthly' lifecycle rule from an older vault-snapshot release. Upgrading the stack changes how snapshots expire, so "
                  + UPGRADE_ADVICE)
          : Optional.empty();
    } catch (BucketException unreadable) {
      return note(
          "Couldn't check for legacy lifecycle rules (s3:GetLifecycleConfiguration failed). They matter only when you upgrade this stack. If the bucket has a rule with 'monthly' in its name, "
              + UPGRADE_ADVICE);
    }
  }

  private boolean isEarlyReleaseRule(LifecycleRule rule) {
    return rule.overlapsPrefix(stack.clusterName() + "/") && rule.tags().containsValue("monthly");
  }

  private static Optional<StackFinding> note(String text) {
    return Optional.of(new StackFinding(Result.NOTE, CHECK_NAME, text));
  }
}
