package vaultsnapshot.lambda.check;

import static vaultsnapshot.lambda.check.SetupReport.Result.FAILED;
import static vaultsnapshot.lambda.check.SetupReport.Result.PASSED;
import static vaultsnapshot.lambda.check.SetupReport.Result.WARNING;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import vaultsnapshot.core.catalog.RetentionTier;
import vaultsnapshot.core.config.RetentionDays;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.BucketConfiguration;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.LifecycleRule;
import vaultsnapshot.core.tasks.IoSupplier;

/**
 * Compares the bucket's settings with those that the CloudFormation template creates.
 *
 * <p>A setting that lets the newest snapshot expire, or archives it, is {@code FAILED}. Other
 * differences are {@code WARNING}.
 */
public record BucketCheck(Bucket bucket) {
  private static final String HOW_TO_FIX =
      " If the stack created the bucket, deploy the current template, and revert any changes made outside the stack. CloudFormation's drift detection lists them. If you use your own bucket, configure it as docs/setup/existing-bucket.md describes.";

  /** The minimum number of days in which a deleted or expired snapshot can be undeleted. */
  private static final int MIN_NONCURRENT_DAYS = 7;

  /** The audit stores an identifying fact for each fault to recognize it, so don't change them. */
  public record BucketFinding(SetupReport.Check check, List<String> identifyingFacts) {}

  private record Assessment(
      SetupReport.Result result, String text, Collection<String> identifyingFacts) {
    static Assessment passed(String text) {
      return new Assessment(PASSED, text, List.of());
    }
  }

  public List<SetupReport.Check> runChecks() throws InterruptedException {
    return collectFindings().stream().map(BucketFinding::check).toList();
  }

  public List<BucketFinding> collectFindings() throws InterruptedException {
    BucketConfiguration config = bucket.configuration();
    return List.of(
        runCheck("bucket: versions", () -> checkVersioning(config.isVersioned())),
        runCheck("bucket: public access", () -> checkPublicAccess(config.isPublicAccessBlocked())),
        runCheck("bucket: lifecycle", () -> checkLifecycle(config.readLifecycleRules())),
        runCheck("bucket: policy", () -> checkPolicy(config.readPolicy())));
  }

  private static BucketFinding runCheck(String name, IoSupplier<Assessment> check)
      throws InterruptedException {
    Assessment found;
    try {
      found = check.get();
    } catch (IOException failure) {
      boolean isUnavailable =
          failure instanceof BucketException bucketFailure
              && (bucketFailure.canRetry() || bucketFailure.isUnsupported());
      String text = "The setting couldn't be read: " + failure.getMessage();
      String identifyingFact = isUnavailable ? "unavailable" : "refused";
      found = new Assessment(isUnavailable ? WARNING : FAILED, text, List.of(identifyingFact));
    }
    return new BucketFinding(
        new SetupReport.Check(name, found.result(), found.text()),
        List.copyOf(found.identifyingFacts()));
  }

  private static Assessment checkVersioning(boolean versioned) {
    return versioned
        ? Assessment.passed("Versioning is on.")
        : new Assessment(
            WARNING, "Versioning is off, so deletions are final. Turn it on.", List.of("off"));
  }

  private static Assessment checkPublicAccess(boolean blocked) {
    return blocked
        ? Assessment.passed("Public access is blocked.")
        : new Assessment(
            WARNING, "S3's Block Public Access is off. Turn on all four settings.", List.of("off"));
  }

  private Assessment checkLifecycle(List<LifecycleRule> allRules) {
    List<LifecycleRule> rules =
        allRules.stream()
            .filter(
                rule -> rule.enabled() && rule.overlapsPrefix(bucket.settings().clusterPrefix()))
            .toList();
    // A rule that deletes only noncurrent versions is dangerous too. A DELETE without a version ID
    // makes the newest snapshot a noncurrent version, which must stay so that you can undelete it.
    List<LifecycleRule> harmful =
        rules.stream()
            .filter(rule -> rule.expiresAnyVersions() || rule.archivesObjects())
            .filter(rule -> !rule.tags().containsKey(RetentionTier.TAG_KEY))
            .toList();
    Map<String, List<String>> idsByHarm = new TreeMap<>();
    for (LifecycleRule rule : harmful) {
      idsByHarm.computeIfAbsent(describeHarm(rule), _ -> new ArrayList<>()).add(rule.id());
    }
    if (!idsByHarm.isEmpty()) {
      List<String> reasons = new ArrayList<>();
      idsByHarm.forEach(
          (harm, ids) -> reasons.add("The lifecycle rules %s would %s.".formatted(ids, harm)));
      return new Assessment(
          FAILED,
          "%s Restrict these rules to objects with the tag '%s', which the function adds only to snapshots that may expire. Or limit them to a prefix without snapshots."
              .formatted(String.join(" ", reasons), RetentionTier.TAG_KEY),
          harmful.stream().map(BucketCheck::identifyingFactOf).toList());
    }
    Map<String, String> differences = differencesFromTemplate(rules);
    return differences.isEmpty()
        ? Assessment.passed("Lifecycle rules delete old snapshots and keep the newest.")
        : new Assessment(
            WARNING,
            "The bucket's lifecycle rules need fixing: %s.%s"
                .formatted(String.join("; ", differences.values()), HOW_TO_FIX),
            differences.keySet());
  }

  private static String identifyingFactOf(LifecycleRule harmful) {
    String versions =
        harmful.expiresCurrentVersions() || harmful.archivesObjects() ? "current" : "noncurrent";
    return "removes-%s:%s:%s".formatted(versions, harmful.id(), new TreeMap<>(harmful.tags()));
  }

  /** Says what a rule that ignores the retention tag would do, worded to follow "would". */
  private static String describeHarm(LifecycleRule rule) {
    String tags =
        rule.tags().entrySet().stream()
            .map(tag -> tag.getKey() + "=" + tag.getValue())
            .sorted()
            .collect(Collectors.joining(" and "));
    String snapshots =
        tags.isEmpty() ? "even your newest snapshots" : "any snapshot tagged " + tags;
    return rule.expiresCurrentVersions() || rule.archivesObjects()
        ? "delete or archive " + snapshots
        : "expire noncurrent versions, which you need to undelete "
            + (tags.isEmpty() ? "a snapshot" : snapshots);
  }

  /** Returns the text of each difference from the template's rules, by its fact. */
  private Map<String, String> differencesFromTemplate(List<LifecycleRule> rules) {
    Map<String, String> differences = new LinkedHashMap<>();
    Optional<RetentionDays> days = bucket.settings().retentionDays();
    for (RetentionTier tier : RetentionTier.values()) {
      String tag = tier.tagValue();
      List<LifecycleRule> tierRules =
          rules.stream()
              .filter(rule -> rule.tags().equals(Map.of(RetentionTier.TAG_KEY, tag)))
              .toList();
      Optional<Integer> found = shortestDays(tierRules, LifecycleRule::expirationDays);
      Optional<Integer> expectedDays = days.map(tier::daysToKeep);
      if (found.isEmpty()) {
        // Only earlier versions of the function set the other tiers' tags.
        if (tier == RetentionTier.HOURLY || tier == RetentionTier.MANUAL) {
          differences.put("no-expiration:" + tag, "no rule expires " + tag + " snapshots");
        }
      } else if (expectedDays.isPresent() && found.get() > expectedDays.get()) {
        // Fewer days delete nothing early, because the function only tags expired snapshots.
        differences.put(
            "expiration-days:" + tag + ":" + found.get(),
            "%s snapshots expire after %s days, expected %s"
                .formatted(tag, found.get(), expectedDays.get()));
      }
      if (found.isPresent() && !anyCoversPrefix(tierRules, LifecycleRule::expirationDays)) {
        differences.put("partial-expiration:" + tag, "only some " + tag + " snapshots expire");
      } else if (found.isPresent() && !anyCoversPrefix(tierRules, LifecycleRule::noncurrentDays)) {
        differences.put(
            "no-noncurrent-expiration:" + tag,
            "no NoncurrentVersionExpiration rule covers all %s snapshots, so S3 keeps deleted versions forever"
                .formatted(tag));
      }
    }
    shortestDays(rules, LifecycleRule::noncurrentDays)
        .filter(noncurrentDays -> noncurrentDays < MIN_NONCURRENT_DAYS)
        .ifPresent(noncurrentDays ->
            differences.put(
                "noncurrent-days:" + noncurrentDays,
                "NoncurrentDays is %d, but must be at least %d to give you time to undelete a snapshot"
                    .formatted(noncurrentDays, MIN_NONCURRENT_DAYS)));
    rules.stream()
        .filter(rule ->
            rule.expiresAnyVersions()
                && !RetentionTier.isTierTagValue(
                    rule.tags().getOrDefault(RetentionTier.TAG_KEY, "")))
        .forEach(rule ->
            differences.put(
                "removes-kept:" + rule.id(),
                "the lifecycle rule '%s' deletes snapshots that you tagged to be kept"
                    .formatted(rule.id())));
    if (!anyCoversPrefix(rules, LifecycleRule::abortUploadDays)) {
      differences.put(
          "no-abort",
          "no AbortIncompleteMultipartUpload, so you pay for incomplete uploads from failed runs");
    }
    return differences;
  }

  private static Optional<Integer> shortestDays(
      List<LifecycleRule> rules, Function<LifecycleRule, Optional<Integer>> days) {
    return rules.stream().flatMap(rule -> days.apply(rule).stream()).min(Integer::compareTo);
  }

  /** Returns whether a rule sets {@code days} and covers the cluster's whole S3 prefix. */
  private boolean anyCoversPrefix(
      List<LifecycleRule> rules, Function<LifecycleRule, Optional<Integer>> days) {
    return rules.stream()
        .anyMatch(rule ->
            rule.coversAllUnder(bucket.settings().clusterPrefix()) && days.apply(rule).isPresent());
  }

  private Assessment checkPolicy(Optional<String> json) {
    BucketPolicy policy = BucketPolicy.parse(json);
    Map<String, String> maybeMissing = missingDenials(policy);
    if (maybeMissing.isEmpty()) {
      return Assessment.passed("The bucket policy protects the snapshots.");
    }
    // A denial is certainly missing if even the conditions that can't be evaluated don't supply it.
    Collection<String> missing = missingDenials(policy.assumingUnknownConditionsHold()).values();
    List<String> uncertain =
        maybeMissing.values().stream().filter(denial -> !missing.contains(denial)).toList();
    List<String> sentences = new ArrayList<>();
    if (!missing.isEmpty()) {
      sentences.add("The bucket policy doesn't deny " + String.join(" or ", missing) + ".");
    }
    if (!uncertain.isEmpty()) {
      sentences.add(
          "This check can't confirm that the bucket policy denies %s. The statement is missing, has a condition that the check can't evaluate, or exempts every role or user, as role/* in AdministratorArns does."
              .formatted(String.join(" or ", uncertain)));
    }
    return new Assessment(WARNING, String.join(" ", sentences) + HOW_TO_FIX, maybeMissing.keySet());
  }

  /** Returns the text of each denial that the policy lacks, by its fact. */
  private Map<String, String> missingDenials(BucketPolicy policy) {
    StorageSettings settings = bucket.settings();
    // BucketPolicy takes ARNs without a partition. The snapshot's name is only a sample.
    String bucketArn = "s3:::" + settings.bucket();
    String snapshotArn = bucketArn + "/" + settings.clusterPrefix() + "20261122T020000Z.snap";
    Map<String, String> textsByFact = new LinkedHashMap<>();
    if (!policy.deniesPlainHttp("s3:GetObject", snapshotArn)
        || !policy.deniesPlainHttp("s3:PutObject", snapshotArn)) {
      textsByFact.put("plain-http", "unencrypted (non-TLS) requests");
    }
    if (!policy.deniesOverwriting(snapshotArn)) {
      textsByFact.put("overwriting", "overwriting snapshots");
    }
    if (settings.onlyAdministratorsDelete()
        && !(policy.denies("s3:DeleteObjectVersion", snapshotArn)
            && policy.denies("s3:PutObjectTagging", snapshotArn)
            && policy.denies("s3:PutLifecycleConfiguration", bucketArn))) {
      textsByFact.put(
          "deletion",
          "deletion by principals that aren't in the stack parameter AdministratorArns");
    } else if (settings.onlyAdministratorsDelete()
        && !(policy.denies("s3:DeleteObjectTagging", snapshotArn)
            && policy.denies("s3:DeleteObjectVersionTagging", snapshotArn))) {
      textsByFact.put("tag-removal", "removal of retention tags by non-administrators");
    }
    return textsByFact;
  }
}
