package vaultsnapshot.core.s3;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.config.StorageSettings;

/**
 * Decides whether a listing has another page. A faulty S3-compatible store can omit or repeat the
 * token, which would hide the newest snapshots or never end the listing.
 */
final class PaginationGuard {
  private final StorageSettings settings;
  private final Set<List<String>> seenTokens = new HashSet<>();

  PaginationGuard(StorageSettings settings) {
    this.settings = settings;
  }

  /** Fails if the listing is truncated, but the tokens don't lead to a new page. */
  boolean hasNextPage(boolean isTruncated, @Nullable String... tokens) throws BucketException {
    List<String> next = Arrays.stream(tokens).map(token -> Objects.toString(token, "")).toList();
    if (isTruncated && (next.stream().allMatch(String::isEmpty) || !seenTokens.add(next))) {
      throw new BucketException(
          "%s: the listing is incomplete, because the server truncated it without a new token for the next page. Check your S3-compatible store, and any proxy or cache in front of it"
              .formatted(settings.s3Url(settings.clusterPrefix())));
    }
    return isTruncated;
  }
}
