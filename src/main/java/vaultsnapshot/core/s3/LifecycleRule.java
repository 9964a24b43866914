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
 * A lifecycle rule of the bucket.
 *
 * @param prefix applies to keys that begin with this text
 * @param tags applies to objects that have all these tags
 * @param expirationDays the age at which current versions expire
 * @param removesVersions whether current or older versions expire, after some days or at a date
 * @param archives whether objects move to a storage class in which they can't be read
 * @param abortDays the age at which incomplete uploads are aborted
 * @param noncurrentDays how long noncurrent versions are kept; empty if some are kept forever
 * @param filtersBySize whether it applies only to objects of some sizes
 */
public record LifecycleRule(
    String id,
    boolean enabled,
    String prefix,
    Map<String, String> tags,
    Optional<Integer> expirationDays,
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
        expirationDays.isPresent()
            || expiration.map(LifecycleExpiration::date).isPresent()
            || Optional.ofNullable(rule.noncurrentVersionExpiration())
                .map(NoncurrentVersionExpiration::noncurrentDays)
                .isPresent(),
        rule.transitions().stream()
            .anyMatch(move -> BucketObject.ARCHIVES.contains(move.storageClassAsString())),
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

  /** Whether the rule applies to some or all keys that begin with {@code directory}. */
  public boolean appliesTo(String directory) {
    return directory.startsWith(prefix) || prefix.startsWith(directory);
  }

  /** Whether the rule applies to all objects in {@code directory} that have its tags. */
  public boolean covers(String directory) {
    return directory.startsWith(prefix) && !filtersBySize;
  }
}
