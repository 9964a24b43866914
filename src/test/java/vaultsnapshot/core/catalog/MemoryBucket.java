package vaultsnapshot.core.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ServiceClientConfiguration;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.DeleteMarkerEntry;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.GetBucketLifecycleConfigurationRequest;
import software.amazon.awssdk.services.s3.model.GetBucketLifecycleConfigurationResponse;
import software.amazon.awssdk.services.s3.model.GetBucketPolicyRequest;
import software.amazon.awssdk.services.s3.model.GetBucketPolicyResponse;
import software.amazon.awssdk.services.s3.model.GetBucketVersioningRequest;
import software.amazon.awssdk.services.s3.model.GetBucketVersioningResponse;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.GetObjectTaggingRequest;
import software.amazon.awssdk.services.s3.model.GetObjectTaggingResponse;
import software.amazon.awssdk.services.s3.model.GetPublicAccessBlockRequest;
import software.amazon.awssdk.services.s3.model.GetPublicAccessBlockResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectTaggingRequest;
import software.amazon.awssdk.services.s3.model.PutObjectTaggingResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.Tag;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.template.ExampleStack;

/**
 * A versioned bucket without a server, so that a test can simulate years in a second. It has the
 * template's settings, and knows only the requests of {@link RetentionTagger} and the audit.
 */
final class MemoryBucket implements S3Client {
  /** The rules of the template for each value of RetentionDays. */
  private static final Map<String, Map<String, Integer>> RULES = new ConcurrentHashMap<>();

  private static final String POLICY = ExampleStack.bucketPolicy(FakeBucket.SETTINGS.bucket());
  private static final int NONCURRENT_DAYS = 7;

  private final TreeMap<String, Stored> objects = new TreeMap<>();

  private final Map<String, Deleted> noncurrent = new TreeMap<>();

  /** The lifecycle rules: after how many days they delete objects with a tag. */
  Map<String, Integer> rules = Map.of();

  /** The keys of all objects that got a tag. */
  final Set<String> tagged = new HashSet<>();

  /** How many of the next requests for tags are refused. */
  int refusals;

  /** The listed keys for which a gateway answers HEAD and GET with 404. */
  final Set<String> hidden = new HashSet<>();

  /** How long a download takes, by key. It advances {@link #now}. */
  final Map<String, Duration> readTimes = new HashMap<>();

  final AtomicInteger requests = new AtomicInteger();

  /** The simulated time of the current request. */
  Instant now = Instant.EPOCH;

  /**
   * An object.
   *
   * @param listedBytes the size in listings, which can simulate a large archive
   */
  private record Stored(
      Instant at,
      Map<String, String> metadata,
      Map<String, String> tags,
      Supplier<byte[]> content,
      long listedBytes) {}

  private record Deleted(Stored object, Instant markerTime) {}

  @Override
  public S3ServiceClientConfiguration serviceClientConfiguration() {
    return S3ServiceClientConfiguration.builder().region(Region.EU_CENTRAL_1).build();
  }

  SnapshotCatalog catalog(StorageSettings settings) {
    return new SnapshotCatalog(new Bucket(this, settings, Instant.now().plusSeconds(600)));
  }

  void deployRules(String retentionDays) {
    rules =
        RULES.computeIfAbsent(
            retentionDays, days -> ExampleStack.with(Map.of("RetentionDays", days)).expirations());
  }

  void put(String key, Instant at, Map<String, String> metadata) {
    put(key, at, metadata, () -> new byte[1], 1);
  }

  void put(
      String key,
      Instant at,
      Map<String, String> metadata,
      Supplier<byte[]> content,
      long listedBytes) {
    objects.put(key, new Stored(at, metadata, new HashMap<>(), content, listedBytes));
  }

  Map<String, String> tags(String key) {
    return find(key).tags();
  }

  Set<String> keys() {
    return objects.keySet();
  }

  /** Returns the keys of the objects that a lifecycle rule may delete at this time. */
  List<String> eligible(Instant time) {
    return objects.entrySet().stream()
        .filter(object -> {
          Integer age = rules.get(object.getValue().tags().getOrDefault(RetentionTier.TAG_KEY, ""));
          return age != null && !object.getValue().at().plus(Duration.ofDays(age)).isAfter(time);
        })
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Applies the lifecycle rules punctually at this midnight, and returns the deleted keys. */
  List<String> expire(Instant midnight) {
    List<String> expired = eligible(midnight);
    expired.forEach(key -> delete(key, midnight));
    eraseOldVersions(midnight);
    return expired;
  }

  void eraseOldVersions(Instant time) {
    Instant limit = time.minus(Duration.ofDays(NONCURRENT_DAYS));
    noncurrent.values().removeIf(each -> !each.markerTime().isAfter(limit));
  }

  void delete(String key, Instant markerTime) {
    noncurrent.put(key, new Deleted(find(key), markerTime));
    objects.remove(key);
  }

  /** Removes an object's delete marker. */
  void undelete(String key) {
    objects.put(key, Optional.ofNullable(noncurrent.remove(key)).orElseThrow().object());
  }

  /** Omits the current versions, which show no deletion. */
  @Override
  public ListObjectVersionsResponse listObjectVersions(ListObjectVersionsRequest request) {
    requests.incrementAndGet();
    List<ObjectVersion> versions = new ArrayList<>();
    List<DeleteMarkerEntry> markers = new ArrayList<>();
    noncurrent.forEach((key, each) -> {
      versions.add(
          ObjectVersion.builder()
              .key(key)
              .versionId("version")
              .lastModified(each.object().at())
              .build());
      markers.add(DeleteMarkerEntry.builder().key(key).lastModified(each.markerTime()).build());
    });
    return ListObjectVersionsResponse.builder().versions(versions).deleteMarkers(markers).build();
  }

  @Override
  public ListObjectsV2Response listObjectsV2(ListObjectsV2Request request) {
    requests.incrementAndGet();
    return ListObjectsV2Response.builder()
        .contents(
            objects.subMap(request.prefix(), request.prefix() + "~").entrySet().stream()
                .map(object ->
                    S3Object.builder()
                        .key(object.getKey())
                        .size(object.getValue().listedBytes())
                        .lastModified(object.getValue().at())
                        .build())
                .toList())
        .build();
  }

  @Override
  public GetObjectTaggingResponse getObjectTagging(GetObjectTaggingRequest request) {
    requests.incrementAndGet();
    return GetObjectTaggingResponse.builder()
        .tagSet(
            find(request.key()).tags().entrySet().stream()
                .map(tag -> Tag.builder().key(tag.getKey()).value(tag.getValue()).build())
                .toList())
        .build();
  }

  /** Like the function's IAM policy, refuses to change the tag of a kept object. */
  @Override
  public PutObjectTaggingResponse putObjectTagging(PutObjectTaggingRequest request) {
    requests.incrementAndGet();
    Stored stored = find(request.key());
    if (refusals-- > 0 || stored.tags().containsValue("kept")) {
      throw failure(403, "AccessDenied");
    }
    tagged.add(request.key());
    request.tagging().tagSet().forEach(tag -> stored.tags().put(tag.key(), tag.value()));
    return PutObjectTaggingResponse.builder().build();
  }

  @Override
  public HeadObjectResponse headObject(HeadObjectRequest request) {
    requests.incrementAndGet();
    Stored stored =
        request.versionId() == null ? read(request.key()) : noncurrent.get(request.key()).object();
    return HeadObjectResponse.builder()
        .contentLength((long) stored.content().get().length)
        .eTag("etag")
        .metadata(stored.metadata())
        .build();
  }

  @Override
  public ResponseInputStream<GetObjectResponse> getObject(GetObjectRequest request) {
    requests.incrementAndGet();
    byte[] content = read(request.key()).content().get();
    // The timeout counts from the machine's clock, so this gives the caller's deadline.
    Duration timeout = request.overrideConfiguration().orElseThrow().apiCallTimeout().orElseThrow();
    Instant deadline = Instant.now().plus(timeout);
    Instant end = now.plus(readTimes.getOrDefault(request.key(), Duration.ZERO));
    now = end.isAfter(deadline) ? deadline : end;
    if (end.isAfter(deadline)) {
      throw ApiCallTimeoutException.create(timeout.toMillis());
    }
    return new ResponseInputStream<>(
        GetObjectResponse.builder().eTag("etag").contentLength((long) content.length).build(),
        new ByteArrayInputStream(content),
        Duration.ZERO);
  }

  @Override
  public <T> T getObject(
      GetObjectRequest request, ResponseTransformer<GetObjectResponse, T> transformer) {
    ResponseInputStream<GetObjectResponse> body = getObject(request);
    try {
      return transformer.transform(body.response(), AbortableInputStream.create(body));
    } catch (Exception impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  @Override
  public PutObjectResponse putObject(PutObjectRequest request, RequestBody body) {
    requests.incrementAndGet();
    try (InputStream content = body.contentStreamProvider().newStream()) {
      String text = new String(content.readAllBytes(), UTF_8);
      put(request.key(), now, Map.of(), () -> text.getBytes(UTF_8), text.length());
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return PutObjectResponse.builder().build();
  }

  @Override
  public ListMultipartUploadsResponse listMultipartUploads(ListMultipartUploadsRequest request) {
    requests.incrementAndGet();
    return ListMultipartUploadsResponse.builder().build();
  }

  @Override
  public GetBucketVersioningResponse getBucketVersioning(GetBucketVersioningRequest request) {
    requests.incrementAndGet();
    return GetBucketVersioningResponse.builder().status(BucketVersioningStatus.ENABLED).build();
  }

  @Override
  public GetPublicAccessBlockResponse getPublicAccessBlock(GetPublicAccessBlockRequest request) {
    requests.incrementAndGet();
    return GetPublicAccessBlockResponse.builder()
        .publicAccessBlockConfiguration(block ->
            block
                .blockPublicAcls(true)
                .blockPublicPolicy(true)
                .ignorePublicAcls(true)
                .restrictPublicBuckets(true))
        .build();
  }

  @Override
  public GetBucketPolicyResponse getBucketPolicy(GetBucketPolicyRequest request) {
    requests.incrementAndGet();
    return GetBucketPolicyResponse.builder().policy(POLICY).build();
  }

  @Override
  public GetBucketLifecycleConfigurationResponse getBucketLifecycleConfiguration(
      GetBucketLifecycleConfigurationRequest request) {
    requests.incrementAndGet();
    List<LifecycleRule> all = new ArrayList<>();
    rules.forEach((value, days) ->
        all.add(
            LifecycleRule.builder()
                .status(ExpirationStatus.ENABLED)
                .filter(filter -> filter.tag(tag -> tag.key(RetentionTier.TAG_KEY).value(value)))
                .expiration(expiration -> expiration.days(days))
                .noncurrentVersionExpiration(old -> old.noncurrentDays(NONCURRENT_DAYS))
                .build()));
    all.add(
        LifecycleRule.builder()
            .status(ExpirationStatus.ENABLED)
            .filter(filter -> filter.prefix(""))
            .abortIncompleteMultipartUpload(abort -> abort.daysAfterInitiation(1))
            .build());
    return GetBucketLifecycleConfigurationResponse.builder().rules(all).build();
  }

  @Override
  public String serviceName() {
    return SERVICE_NAME;
  }

  @Override
  public void close() {}

  private Stored read(String key) {
    if (hidden.contains(key) || !objects.containsKey(key)) {
      throw failure(404, "NoSuchKey");
    }
    return find(key);
  }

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
