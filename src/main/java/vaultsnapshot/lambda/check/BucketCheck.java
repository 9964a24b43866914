package vaultsnapshot.lambda.check;

import static vaultsnapshot.lambda.check.SetupReport.Result.FAILED;
import static vaultsnapshot.lambda.check.SetupReport.Result.PASSED;
import static vaultsnapshot.lambda.check.SetupReport.Result.WARNING;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import vaultsnapshot.core.catalog.Tier;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.LifecycleRule;
import vaultsnapshot.core.tasks.Task;

/**
 * Compares the bucket's settings with those that the CloudFormation template creates.
 *
 * <p>A setting that lets the newest snapshot expire, or archives it, is {@code FAILED}. Other
 * differences are {@code WARNING}.
 */
public record BucketCheck(Bucket bucket) {
  private static final String APPLY =
      " If the stack created the bucket, deploy the current template, and revert any changes made outside the stack. CloudFormation's drift detection lists them. If you use your own bucket, configure it as docs/setup/existing-bucket.md describes.";

  /** The minimum number of days in which a deleted or expired snapshot can be undeleted. */
  private static final int NONCURRENT_DAYS = 7;

  private record Assessment(SetupReport.Result result, String text) {}

  public List<SetupReport.Check> checks() throws InterruptedException {
    return List.of(
        check("bucket: versions", () -> checkVersioning(bucket.configuration().versioned())),
        check(
            "bucket: public access",
            () -> checkPublicAccess(bucket.configuration().publicAccessBlocked())),
        check("bucket: lifecycle", () -> checkLifecycle(bucket.configuration().lifecycle())),
        check("bucket: policy", () -> checkPolicy(bucket.configuration().policy())));
  }

  private static SetupReport.Check check(String name, Task<Assessment> check)
      throws InterruptedException {
    try {
      Assessment finding = check.run();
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

  private static Assessment checkVersioning(boolean versioned) {
    return versioned
        ? new Assessment(PASSED, "Versioning is on.")
        : new Assessment(WARNING, "Versioning is off, so deletions are final. Turn it on.");
  }

  private static Assessment checkPublicAccess(boolean blocked) {
    return blocked
        ? new Assessment(PASSED, "Public access is blocked.")
        : new Assessment(WARNING, "S3's Block Public Access is off. Turn on all four settings.");
  }

  private Assessment checkLifecycle(List<LifecycleRule> all) {
    List<LifecycleRule> rules =
        all.stream()
            .filter(rule -> rule.enabled() && rule.appliesTo(bucket.settings().keyPrefix()))
            .toList();
    // A rule that deletes only noncurrent versions is dangerous too. A DELETE without a version ID
    // makes the newest snapshot a noncurrent version, which must stay so that you can undelete it.
    Map<String, List<String>> idsByHarm =
        rules.stream()
            .filter(rule -> rule.removesVersions() || rule.archives())
            .filter(rule -> !rule.tags().containsKey(Tier.TAG))
            .collect(
                Collectors.groupingBy(
                    BucketCheck::harm,
                    TreeMap::new,
                    Collectors.mapping(LifecycleRule::id, Collectors.toList())));
    if (!idsByHarm.isEmpty()) {
      List<String> reasons = new ArrayList<>();
      idsByHarm.forEach(
          (harm, ids) -> reasons.add("The lifecycle rules %s would %s.".formatted(ids, harm)));
      return new Assessment(
          FAILED,
          "%s Restrict these rules to objects with the tag '%s', which the function adds only to snapshots that may expire. Or limit them to a prefix without snapshots."
              .formatted(String.join(" ", reasons), Tier.TAG));
    }
    List<String> differences = differences(rules);
    return differences.isEmpty()
        ? new Assessment(PASSED, "Lifecycle rules delete old snapshots and keep the newest.")
        : new Assessment(
            WARNING,
            "The bucket's lifecycle rules need fixing: %s.%s"
                .formatted(String.join("; ", differences), APPLY));
  }

  /** Says what a rule that ignores the retention tag would do, worded to follow "would". */
  private static String harm(LifecycleRule rule) {
    String tags =
        rule.tags().entrySet().stream()
            .map(tag -> tag.getKey() + "=" + tag.getValue())
            .sorted()
            .collect(Collectors.joining(" and "));
    String snapshots =
        tags.isEmpty() ? "even your newest snapshots" : "any snapshot tagged " + tags;
    return rule.expiresCurrent() || rule.archives()
        ? "delete or archive " + snapshots
        : "expire noncurrent versions, which you need to undelete "
            + (tags.isEmpty() ? "a snapshot" : snapshots);
  }

  private List<String> differences(List<LifecycleRule> rules) {
    List<String> differences = new ArrayList<>();
    Optional<RetentionDays> days = bucket.settings().retentionDays();
    for (Tier tier : Tier.values()) {
      List<LifecycleRule> own =
          rules.stream()
              .filter(rule -> rule.tags().equals(Map.of(Tier.TAG, tier.tagValue())))
              .toList();
      Optional<Integer> found = shortest(own, LifecycleRule::expirationDays);
      Optional<Integer> expected = days.map(tier::days).or(() -> found);
      if (found.isEmpty()) {
        // Require a rule only for the hourly and manual tags. Only earlier versions of the function
        // set the other tiers' tags.
        if (tier == Tier.HOURLY || tier == Tier.MANUAL) {
          differences.add("no rule expires " + tier.tagValue() + " snapshots");
        }
      } else if (!found.equals(expected)) {
        differences.add(
            "%s snapshots expire after %s days, expected %s"
                .formatted(tier.tagValue(), found.get(), expected.orElseThrow()));
      }
      if (found.isPresent() && !coverAll(own, LifecycleRule::expirationDays)) {
        differences.add("only some " + tier.tagValue() + " snapshots expire");
      } else if (found.isPresent() && !coverAll(own, LifecycleRule::noncurrentDays)) {
        differences.add(
            "no NoncurrentVersionExpiration rule covers all %s snapshots, so S3 keeps deleted versions forever"
                .formatted(tier.tagValue()));
      }
    }
    shortest(rules, LifecycleRule::noncurrentDays)
        .filter(kept -> kept < NONCURRENT_DAYS)
        .ifPresent(kept ->
            differences.add(
                "NoncurrentDays is %d, but must be at least %d to give you time to undelete a snapshot"
                    .formatted(kept, NONCURRENT_DAYS)));
    rules.stream()
        .filter(
            rule -> rule.removesVersions() && !Tier.isTag(rule.tags().getOrDefault(Tier.TAG, "")))
        .forEach(rule ->
            differences.add(
                "the lifecycle rule '%s' deletes snapshots that you tagged to be kept"
                    .formatted(rule.id())));
    if (!coverAll(rules, LifecycleRule::abortDays)) {
      differences.add(
          "no AbortIncompleteMultipartUpload, so you pay for incomplete uploads from failed runs");
    }
    return differences;
  }

  private static Optional<Integer> shortest(
      List<LifecycleRule> rules, Function<LifecycleRule, Optional<Integer>> days) {
    return rules.stream().flatMap(rule -> days.apply(rule).stream()).min(Integer::compareTo);
  }

  /**
   * Returns whether one of the lifecycle rules covers the cluster's whole S3 prefix, and has the
   * action whose number of days {@code days} reads.
   */
  private boolean coverAll(
      List<LifecycleRule> rules, Function<LifecycleRule, Optional<Integer>> days) {
    return rules.stream()
        .anyMatch(
            rule -> rule.covers(bucket.settings().keyPrefix()) && days.apply(rule).isPresent());
  }

  private Assessment checkPolicy(Optional<String> json) {
    BucketPolicy policy = BucketPolicy.parse(json);
    StorageSettings settings = bucket.settings();
    String arn = "s3:::" + settings.bucket();
    String snapshot = arn + "/" + settings.keyPrefix() + "20261122T020000Z.snap";
    List<String> missing = new ArrayList<>();
    if (!policy.deniesPlainHttp("s3:GetObject", snapshot)
        || !policy.deniesPlainHttp("s3:PutObject", snapshot)) {
      missing.add("unencrypted (non-TLS) requests");
    }
    if (!policy.deniesOverwriting(snapshot)) {
      missing.add("overwriting snapshots");
    }
    if (settings.onlyAdministratorsDelete()
        && !(policy.denies("s3:DeleteObjectVersion", snapshot)
            && policy.denies("s3:PutObjectTagging", snapshot)
            && policy.denies("s3:PutLifecycleConfiguration", arn))) {
      missing.add("deletion by principals that aren't in the stack parameter AdministratorArns");
    } else if (settings.onlyAdministratorsDelete()
        && !(policy.denies("s3:DeleteObjectTagging", snapshot)
            && policy.denies("s3:DeleteObjectVersionTagging", snapshot))) {
      missing.add("removal of retention tags by non-administrators");
    }
    return missing.isEmpty()
        ? new Assessment(PASSED, "The bucket policy protects the snapshots.")
        : new Assessment(
            WARNING,
            "The bucket policy doesn't deny " + String.join(" or ", missing) + "." + APPLY);
  }
}
