package vaultsnapshot.core.catalog;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ServiceClientConfiguration;
import software.amazon.awssdk.services.s3.model.DeleteMarkerEntry;
import software.amazon.awssdk.services.s3.model.GetObjectTaggingRequest;
import software.amazon.awssdk.services.s3.model.GetObjectTaggingResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.PutObjectTaggingRequest;
import software.amazon.awssdk.services.s3.model.PutObjectTaggingResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.Tag;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.DeletedObject;

/**
 * A bucket without a server, so that a test can simulate years in a second. It knows only the
 * requests of {@link RetentionTagger}, and of the audit's retention checks.
 */
final class MemoryBucket implements S3Client {
  private final TreeMap<String, Stored> objects = new TreeMap<>();
  private final List<DeletedObject> noncurrent = new ArrayList<>();

  /** The lifecycle rules: after how many days they delete objects with a tag. */
  Map<String, Integer> rules = Map.of();

  /** The keys of all objects that got a tag. */
  final Set<String> tagged = new HashSet<>();

  /** How many of the next requests for tags are refused. */
  int refusals;

  private record Stored(Instant at, Map<String, String> metadata, Map<String, String> tags) {}

  @Override
  public S3ServiceClientConfiguration serviceClientConfiguration() {
    return S3ServiceClientConfiguration.builder().region(Region.EU_CENTRAL_1).build();
  }

  SnapshotCatalog catalog(StorageSettings settings) {
    return new SnapshotCatalog(new Bucket(this, settings, Instant.now().plusSeconds(600)));
  }

  void put(String key, Instant at, Map<String, String> metadata) {
    objects.put(key, new Stored(at, metadata, new HashMap<>()));
  }

  Map<String, String> tags(String key) {
    return find(key).tags();
  }

  Set<String> keys() {
    return objects.keySet();
  }

  /** Deletes what the lifecycle rules delete at this midnight, and returns the keys. */
  List<String> expire(Instant midnight) {
    List<String> expired =
        objects.entrySet().stream()
            .filter(object -> {
              Integer age = rules.get(object.getValue().tags().getOrDefault("retention", ""));
              return age != null
                  && !object.getValue().at().plus(Duration.ofDays(age)).isAfter(midnight);
            })
            .map(Map.Entry::getKey)
            .toList();
    expired.forEach(key -> delete(key, midnight));
    noncurrent.removeIf(each -> !each.deletedAt().plus(Duration.ofDays(7)).isAfter(midnight));
    return expired;
  }

  void delete(String key, Instant time) {
    noncurrent.add(new DeletedObject(key, "version", find(key).at(), time));
    objects.remove(key);
  }

  /** Omits the current versions, which show no deletion. */
  @Override
  public ListObjectVersionsResponse listObjectVersions(ListObjectVersionsRequest request) {
    List<ObjectVersion> versions = new ArrayList<>();
    List<DeleteMarkerEntry> markers = new ArrayList<>();
    for (DeletedObject each : noncurrent) {
      versions.add(
          ObjectVersion.builder()
              .key(each.key())
              .versionId(each.versionId())
              .lastModified(each.storedAt())
              .build());
      markers.add(
          DeleteMarkerEntry.builder().key(each.key()).lastModified(each.deletedAt()).build());
    }
    return ListObjectVersionsResponse.builder().versions(versions).deleteMarkers(markers).build();
  }

  @Override
  public ListObjectsV2Response listObjectsV2(ListObjectsV2Request request) {
    return ListObjectsV2Response.builder()
        .contents(
            objects.entrySet().stream()
                .map(object ->
                    S3Object.builder()
                        .key(object.getKey())
                        .size(1L)
                        .lastModified(object.getValue().at())
                        .build())
                .toList())
        .build();
  }

  @Override
  public GetObjectTaggingResponse getObjectTagging(GetObjectTaggingRequest request) {
    return GetObjectTaggingResponse.builder()
        .tagSet(
            find(request.key()).tags().entrySet().stream()
                .map(tag -> Tag.builder().key(tag.getKey()).value(tag.getValue()).build())
                .toList())
        .build();
  }

  @Override
  public PutObjectTaggingResponse putObjectTagging(PutObjectTaggingRequest request) {
    Stored stored = find(request.key());
    if (refusals-- > 0) {
      throw failure(403, "AccessDenied");
    }
    tagged.add(request.key());
    request.tagging().tagSet().forEach(tag -> stored.tags().put(tag.key(), tag.value()));
    return PutObjectTaggingResponse.builder().build();
  }

  @Override
  public HeadObjectResponse headObject(HeadObjectRequest request) {
    return HeadObjectResponse.builder()
        .contentLength(1L)
        .eTag("etag")
        .metadata(find(request.key()).metadata())
        .build();
  }

  @Override
  public String serviceName() {
    return SERVICE_NAME;
  }

  @Override
  public void close() {}

  private Stored find(String key) {
    Stored stored = objects.get(key);
    if (stored == null) {
      throw key.endsWith(".json") ? failure(405, "MethodNotAllowed") : failure(404, "NoSuchKey");
    }
    return stored;
  }

  private static RuntimeException failure(int status, String code) {
    return S3Exception.builder()
        .statusCode(status)
        .awsErrorDetails(AwsErrorDetails.builder().errorCode(code).build())
        .build();
  }
}
