package vaultsnapshot.lambda.check;

import static vaultsnapshot.lambda.check.SetupReport.Result.FAILED;
import static vaultsnapshot.lambda.check.SetupReport.Result.PASSED;
import static vaultsnapshot.lambda.check.SetupReport.Result.WARNING;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.catalog.Tier;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.LifecycleRule;
import vaultsnapshot.core.tasks.Task;

/**
 * Compares the bucket's settings with those of the template.
 *
 * <p>A setting that lets the newest snapshot expire, or archives it, is {@code FAILED}. Other
 * differences are {@code WARNING}.
 */
public record BucketCheck(Bucket bucket) {
  private static final String APPLY =
      " Deploy the stack again, or set up your own bucket as docs/configuration.md describes.";

  /** The condition key of statements that exempt administrators. */
  private static final String ADMINISTRATORS = "aws:PrincipalArn";

  private record Finding(SetupReport.Result result, String text) {}

  public List<SetupReport.Check> checks() throws InterruptedException {
    return List.of(
        check("bucket: versions", () -> checkVersioning(bucket.versioned())),
        check("bucket: public access", () -> checkPublicAccess(bucket.publicAccessBlocked())),
        check("bucket: lifecycle", () -> checkLifecycle(bucket.lifecycle())),
        check("bucket: policy", () -> checkPolicy(bucket.policy())));
  }

  private static SetupReport.Check check(String name, Task<Finding> check)
      throws InterruptedException {
    try {
      Finding finding = check.run();
      return new SetupReport.Check(name, finding.result(), finding.text());
    } catch (IOException failure) {
      boolean harmless =
          failure instanceof BucketException s3 && (s3.canRetry() || s3.isUnsupported());
      return new SetupReport.Check(
          name,
          harmless ? WARNING : FAILED,
          "The setting couldn't be read: " + failure.getMessage());
    }
  }

  private static Finding checkVersioning(boolean versioned) {
    return versioned
        ? new Finding(PASSED, "Versioning is on.")
        : new Finding(WARNING, "Versioning is off, so deletions are final. Turn it on.");
  }

  private static Finding checkPublicAccess(boolean blocked) {
    return blocked
        ? new Finding(PASSED, "Public access is blocked.")
        : new Finding(WARNING, "S3's Block Public Access is off. Turn on all four settings.");
  }

  private Finding checkLifecycle(List<LifecycleRule> all) {
    List<LifecycleRule> rules =
        all.stream()
            .filter(rule -> rule.enabled() && rule.appliesTo(bucket.settings().keyPrefix()))
            .toList();
    // A DELETE without a version id makes the newest snapshot a noncurrent version. It must not
    // expire either, so that you can restore it.
    List<String> dangerous =
        rules.stream()
            .filter(rule -> rule.removesVersions() || rule.archives())
            .filter(rule -> !rule.tags().containsKey(Tier.TAG))
            .map(LifecycleRule::id)
            .toList();
    if (!dangerous.isEmpty()) {
      return new Finding(
          FAILED,
          "The lifecycle rules %s delete the newest snapshots too, or move them to Glacier, where a restore must wait for hours. Add a filter for the tag '%s', or another prefix."
              .formatted(dangerous, Tier.TAG));
    }
    List<String> differences = differences(rules);
    return differences.isEmpty()
        ? new Finding(PASSED, "Superseded snapshots expire, and nothing else.")
        : new Finding(
            WARNING,
            "Lifecycle rules are missing or different: %s.%s"
                .formatted(String.join(", ", differences), APPLY));
  }

  private List<String> differences(List<LifecycleRule> rules) {
    List<String> differences = new ArrayList<>();
    Optional<RetentionDays> days = bucket.settings().retentionDays();
    for (Tier tier : Tier.values()) {
      Optional<Integer> found =
          rules.stream()
              .filter(rule -> rule.tags().equals(Map.of(Tier.TAG, tier.tagValue())))
              .flatMap(rule -> rule.expirationDays().stream())
              .min(Integer::compareTo);
      Optional<Integer> expected = days.map(tier::days).or(() -> found);
      if (found.isEmpty()) {
        // Only earlier versions used the other tags.
        if (tier == Tier.HOURLY || tier == Tier.MANUAL) {
          differences.add("no expiration of " + tier.tagValue() + " snapshots");
        }
      } else if (!found.equals(expected)) {
        differences.add(
            "%s snapshots expire after %s days, expected %s"
                .formatted(tier.tagValue(), found.get(), expected.orElseThrow()));
      }
    }
    if (rules.stream().noneMatch(rule -> rule.abortDays().isPresent())) {
      differences.add("no AbortIncompleteMultipartUpload, so you pay for leftovers of failed runs");
    }
    return differences;
  }

  private Finding checkPolicy(Optional<String> json) {
    BucketPolicy policy = BucketPolicy.parse(json);
    StorageSettings settings = bucket.settings();
    String arn = "s3:::" + settings.bucket();
    String snapshot = arn + "/" + settings.keyPrefix() + "20261122T020000Z.snap";
    List<String> missing = new ArrayList<>();
    if (!policy.denies("s3:GetObject", snapshot, "aws:SecureTransport")) {
      missing.add("calls without TLS");
    }
    if (!policy.denies("s3:PutObject", snapshot, "s3:if-none-match")) {
      missing.add("overwriting");
    }
    if (settings.onlyAdministratorsDelete()
        && !(policy.denies("s3:DeleteObjectVersion", snapshot, ADMINISTRATORS)
            && policy.denies("s3:PutObjectTagging", snapshot, ADMINISTRATORS)
            && policy.denies("s3:PutLifecycleConfiguration", arn, ADMINISTRATORS))) {
      missing.add("deletion by others than AdministratorArns");
    }
    return missing.isEmpty()
        ? new Finding(PASSED, "The bucket policy protects the snapshots.")
        : new Finding(
            WARNING, "The bucket policy doesn't deny " + String.join(", ", missing) + "." + APPLY);
  }
}
