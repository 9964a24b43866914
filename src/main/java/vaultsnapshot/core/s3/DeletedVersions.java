package vaultsnapshot.core.s3;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.model.DeleteMarkerEntry;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

/** Reads the noncurrent versions that deleted and overwritten objects leave in a {@link Bucket}. */
public record DeletedVersions(Bucket bucket) {
  /** Lists this cluster's deleted and overwritten objects whose oldest version still exists. */
  public List<DeletedObject> list() throws BucketException, InterruptedException {
    ListObjectVersionsRequest.Builder request =
        ListObjectVersionsRequest.builder()
            .encodingType(bucket.keyEncodingFor(bucket.settings().clusterPrefix()))
            .bucket(bucket.name())
            .prefix(bucket.settings().fullKey(bucket.settings().clusterPrefix()));
    Map<String, List<ObjectVersion>> versions = new TreeMap<>();
    Map<String, List<Instant>> markerTimes = new HashMap<>();
    PaginationGuard pagination = new PaginationGuard(bucket.settings());
    ListObjectVersionsResponse page;
    do {
      page = bucket.send(request.build(), bucket.s3()::listObjectVersions);
      for (ObjectVersion version : page.versions()) {
        versions.computeIfAbsent(version.key(), _ -> new ArrayList<>()).add(version);
      }
      for (DeleteMarkerEntry marker : page.deleteMarkers()) {
        markerTimes
            .computeIfAbsent(marker.key(), _ -> new ArrayList<>())
            .add(latestCreationTime(marker));
      }
      request.keyMarker(page.nextKeyMarker()).versionIdMarker(page.nextVersionIdMarker());
    } while (pagination.hasNextPage(
        Boolean.TRUE.equals(page.isTruncated()), page.nextKeyMarker(), page.nextVersionIdMarker()));
    List<DeletedObject> deleted = new ArrayList<>();
    versions.forEach((key, keyVersions) ->
        findDeletion(keyVersions, markerTimes.getOrDefault(key, List.of()))
            .ifPresent(deleted::add));
    return deleted;
  }

  /**
   * Returns the latest time at which a delete marker can have been created. S3 dates a lifecycle
   * rule's marker at midnight UTC of the day on which the rule acts, whatever the hour.
   */
  private static Instant latestCreationTime(DeleteMarkerEntry marker) {
    Instant time = marker.lastModified();
    return time.equals(time.truncatedTo(ChronoUnit.DAYS))
        ? time.plus(Duration.ofDays(1)).minusMillis(1)
        : time;
  }

  /**
   * Returns the oldest version of an S3 key as a deleted object, if that version is no longer
   * current. A newer version counts as a deletion, because it hides the original just as a delete
   * marker does.
   */
  private Optional<DeletedObject> findDeletion(
      List<ObjectVersion> newestFirst, List<Instant> markerTimes) {
    ObjectVersion original = newestFirst.getLast();
    if (Boolean.TRUE.equals(original.isLatest())) {
      return Optional.empty();
    }
    String key = bucket.relativeKey(original.key());
    Instant storedAt = original.lastModified();
    return Stream.concat(
            newestFirst.reversed().stream().skip(1).map(ObjectVersion::lastModified),
            markerTimes.stream().filter(time -> !time.isBefore(storedAt)))
        .min(Comparator.naturalOrder())
        .map(deletedAt -> new DeletedObject(key, original.versionId(), storedAt, deletedAt));
  }

  /** Returns empty if S3 has permanently removed the original version since it was listed. */
  public Optional<BucketObject> headOriginal(DeletedObject deleted)
      throws BucketException, InterruptedException {
    HeadObjectRequest request =
        bucket.headObjectRequest(deleted.key()).versionId(deleted.versionId()).build();
    Optional<HeadObjectResponse> head =
        bucket.sendOrEmptyIfAbsent(request, bucket.s3()::headObject);
    return head.isEmpty()
        ? Optional.empty()
        : Optional.of(BucketObject.of(bucket.settings(), deleted.key(), head.get()));
  }
}
