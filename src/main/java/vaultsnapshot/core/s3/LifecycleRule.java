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
 * @param expiresCurrent whether the rule expires current versions, after some days or at a date
 * @param removesVersions whether the rule expires any current or noncurrent versions, either after
 *     some days or at a date
 * @param archives whether the rule moves objects to an archive storage class, in which they can't
 *     be read directly
 * @param abortDays the age in days at which incomplete multipart uploads are aborted
 * @param noncurrentDays how many days noncurrent versions are kept; empty if the rule doesn't
 *     expire them, or always keeps the newest of them
 * @param filtersBySize whether the rule applies only to objects above or below some size
 */
public record LifecycleRule(
    String id,
    boolean enabled,
    String prefix,
    Map<String, String> tags,
    Optional<Integer> expirationDays,
    boolean expiresCurrent,
    boolean removesVersions,
    boolean archives,
    Optional<Integer> abortDays,
    Optional<Integer> noncurrentDays,
    boolean filtersBySize) {

  static LifecycleRule of(software.amazon.awssdk.services.s3.model.LifecycleRule rule) {
    Optional<LifecycleRuleFilter> filter = Optional.ofNullable(rule.filter());
    Optional<LifecycleRuleAndOperator> and = filter.map(LifecycleRuleFilter::and);
    Optional<LifecycleExpiration> expiration = Optional.ofNullable(rule.expiration());
    Optional<Integer> expirationDays = expiration.map(LifecycleExpiration::days);
    boolean expiresCurrent =
        expirationDays.isPresent() || expiration.map(LifecycleExpiration::date).isPresent();
    Map<String, String> tags = new HashMap<>();
    filter.map(LifecycleRuleFilter::tag).ifPresent(tag -> tags.put(tag.key(), tag.value()));
    and.ifPresent(all -> all.tags().forEach(tag -> tags.put(tag.key(), tag.value())));
    return new LifecycleRule(
        Optional.ofNullable(rule.id()).orElse(""),
        rule.status() == ExpirationStatus.ENABLED,
        and.map(LifecycleRuleAndOperator::prefix)
            .or(() -> filter.map(LifecycleRuleFilter::prefix))
            .or(() -> prefixWithoutFilter(rule))
            .orElse(""),
        tags,
        expirationDays,
        expiresCurrent,
        expiresCurrent
            || Optional.ofNullable(rule.noncurrentVersionExpiration())
                .map(NoncurrentVersionExpiration::noncurrentDays)
                .isPresent(),
        rule.transitions().stream()
            .anyMatch(
                move -> BucketObject.ARCHIVE_STORAGE_CLASSES.contains(move.storageClassAsString())),
        Optional.ofNullable(rule.abortIncompleteMultipartUpload())
            .map(AbortIncompleteMultipartUpload::daysAfterInitiation),
        Optional.ofNullable(rule.noncurrentVersionExpiration())
            .filter(older -> Optional.ofNullable(older.newerNoncurrentVersions()).orElse(0) == 0)
            .map(NoncurrentVersionExpiration::noncurrentDays),
        Stream.of(
                filter.map(LifecycleRuleFilter::objectSizeGreaterThan),
                filter.map(LifecycleRuleFilter::objectSizeLessThan),
                and.map(LifecycleRuleAndOperator::objectSizeGreaterThan),
                and.map(LifecycleRuleAndOperator::objectSizeLessThan))
            .anyMatch(bytes -> bytes.orElse(0L) > 1));
  }

  @SuppressWarnings("deprecation") // Other tools still write this older form.
  private static Optional<String> prefixWithoutFilter(
      software.amazon.awssdk.services.s3.model.LifecycleRule rule) {
    return Optional.ofNullable(rule.prefix());
  }

  /**
   * Returns whether the rule's prefix matches at least some of the S3 keys that begin with {@code
   * directory}.
   */
  public boolean appliesTo(String directory) {
    return directory.startsWith(prefix) || prefix.startsWith(directory);
  }

  /**
   * Returns whether the rule applies to every object under the S3 prefix {@code directory},
   * provided that the object has the rule's tags.
   */
  public boolean covers(String directory) {
    return directory.startsWith(prefix) && !filtersBySize;
  }
}
