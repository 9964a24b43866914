package vaultsnapshot.core.s3;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.model.AbortIncompleteMultipartUpload;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleExpiration;
import software.amazon.awssdk.services.s3.model.LifecycleRuleAndOperator;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;
import software.amazon.awssdk.services.s3.model.NoncurrentVersionExpiration;

/**
 * A lifecycle rule of the S3 bucket.
 *
 * @param prefix the S3 key prefix to which the rule is limited; empty for all keys
 * @param tags the tags that an object must all have for the rule to apply
 * @param expirationDays the age in days at which current versions expire
 * @param expiresCurrentVersions whether it expires current versions, by age or at a date
 * @param expiresAnyVersions whether it expires current or noncurrent versions
 * @param archivesObjects whether the rule moves objects to an archive storage class, in which they
 *     can't be read directly
 * @param abortUploadDays the age in days at which incomplete multipart uploads are aborted
 * @param noncurrentDays how many days noncurrent versions are kept; empty if the rule doesn't
 *     expire them, or always keeps the newest of them
 * @param filtersBySize whether it has a size limit, apart from the trivial ones of 0 and 1 byte
 */
public record LifecycleRule(
    String id,
    boolean enabled,
    String prefix,
    Map<String, String> tags,
    Optional<Integer> expirationDays,
    boolean expiresCurrentVersions,
    boolean expiresAnyVersions,
    boolean archivesObjects,
    Optional<Integer> abortUploadDays,
    Optional<Integer> noncurrentDays,
    boolean filtersBySize) {

  static LifecycleRule of(software.amazon.awssdk.services.s3.model.LifecycleRule rule) {
    Optional<LifecycleRuleFilter> filter = Optional.ofNullable(rule.filter());
    Optional<LifecycleRuleAndOperator> andOperator = filter.map(LifecycleRuleFilter::and);
    Optional<LifecycleExpiration> expiration = Optional.ofNullable(rule.expiration());
    Optional<Integer> expirationDays = expiration.map(LifecycleExpiration::days);
    boolean expiresCurrentVersions =
        expirationDays.isPresent() || expiration.map(LifecycleExpiration::date).isPresent();
    Map<String, String> tags = new HashMap<>();
    filter.map(LifecycleRuleFilter::tag).ifPresent(tag -> tags.put(tag.key(), tag.value()));
    andOperator.ifPresent(
        operator -> operator.tags().forEach(tag -> tags.put(tag.key(), tag.value())));
    return new LifecycleRule(
        Optional.ofNullable(rule.id()).orElse(""),
        rule.status() == ExpirationStatus.ENABLED,
        andOperator
            .map(LifecycleRuleAndOperator::prefix)
            .or(() -> filter.map(LifecycleRuleFilter::prefix))
            .or(() -> legacyPrefix(rule))
            .orElse(""),
        tags,
        expirationDays,
        expiresCurrentVersions,
        expiresCurrentVersions
            || Optional.ofNullable(rule.noncurrentVersionExpiration())
                .map(NoncurrentVersionExpiration::noncurrentDays)
                .isPresent(),
        rule.transitions().stream()
            .anyMatch(transition ->
                BucketObject.ARCHIVE_STORAGE_CLASSES.contains(transition.storageClassAsString())),
        Optional.ofNullable(rule.abortIncompleteMultipartUpload())
            .map(AbortIncompleteMultipartUpload::daysAfterInitiation),
        Optional.ofNullable(rule.noncurrentVersionExpiration())
            .filter(expiry -> Optional.ofNullable(expiry.newerNoncurrentVersions()).orElse(0) == 0)
            .map(NoncurrentVersionExpiration::noncurrentDays),
        Stream.of(
                filter.map(LifecycleRuleFilter::objectSizeGreaterThan),
                filter.map(LifecycleRuleFilter::objectSizeLessThan),
                andOperator.map(LifecycleRuleAndOperator::objectSizeGreaterThan),
                andOperator.map(LifecycleRuleAndOperator::objectSizeLessThan))
            .anyMatch(bytes -> bytes.orElse(0L) > 1));
  }

  @SuppressWarnings("deprecation") // Other tools still write this older form.
  private static Optional<String> legacyPrefix(
      software.amazon.awssdk.services.s3.model.LifecycleRule rule) {
    return Optional.ofNullable(rule.prefix());
  }

  /** Returns whether the rule's prefix matches some of the S3 keys under {@code keyPrefix}. */
  public boolean overlapsPrefix(String keyPrefix) {
    return keyPrefix.startsWith(prefix) || prefix.startsWith(keyPrefix);
  }

  /** Returns whether the rule applies to every object under the prefix that has the rule's tags. */
  public boolean coversAllUnder(String keyPrefix) {
    return keyPrefix.startsWith(prefix) && !filtersBySize;
  }
}
