package vaultsnapshot.core.s3;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Lists a cluster's objects in the order of their keys, with one request for each page. */
public final class ObjectPages {
  private final Bucket bucket;
  private final PaginationGuard pagination;
  private final ListObjectsV2Request.Builder request;
  private boolean hasNext = true;

  public ObjectPages(Bucket bucket, Optional<String> startAfter) {
    this.bucket = bucket;
    pagination = new PaginationGuard(bucket.settings());
    request = bucket.listObjectsRequest(bucket.settings().clusterPrefix());
    startAfter.map(bucket.settings()::fullKey).ifPresent(request::startAfter);
    // The response repeats this key too, which includes the prefix.
    startAfter.ifPresent(key -> request.encodingType(bucket.keyEncodingFor(key)));
  }

  public boolean hasNext() {
    return hasNext;
  }

  public List<S3Object> readNextPage() throws BucketException, InterruptedException {
    ListObjectsV2Response page = bucket.send(request.build(), bucket.s3()::listObjectsV2);
    String token = Objects.requireNonNullElse(page.nextContinuationToken(), "");
    // If a store omits IsTruncated, only its token shows that there is more.
    hasNext =
        pagination.hasNextPage(
            Objects.requireNonNullElse(page.isTruncated(), !token.isEmpty()), token);
    request.startAfter(null).continuationToken(token);
    return page.contents().stream()
        .map(object -> object.copy(builder -> builder.key(bucket.relativeKey(object.key()))))
        .toList();
  }
}
