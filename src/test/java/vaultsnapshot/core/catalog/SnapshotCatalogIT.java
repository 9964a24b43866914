package vaultsnapshot.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.TEMPORARY;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.ChecksumMode;
import software.amazon.awssdk.services.s3.model.ChecksumType;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ObjectLockMode;
import software.amazon.awssdk.services.s3.model.ObjectLockRetentionMode;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.s3.AlreadyCommittedException;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.core.s3.PartBuffers;
import vaultsnapshot.core.s3.ResumingObjectReader;
import vaultsnapshot.core.s3.S3Clients;
import vaultsnapshot.core.s3.SnapshotUpload;
import vaultsnapshot.core.stream.Crc32c;
import vaultsnapshot.support.servers.aws.LocalAws;

/** Tests the catalog against LocalStack, over TLS, with the S3 client of the function. */
@Tag("aws")
final class SnapshotCatalogIT {
  private static final int MIB = 1024 * 1024;

  /** The smallest parts that S3 accepts. */
  private static final PartBuffers BUFFERS = new PartBuffers(5 * MIB);

  private static final byte[] SMALL = bytes(100_000);
  private static final byte[] LARGE = bytes(10 * MIB + 1);
  private static final SnapshotName NAME = name("2026-11-22T02:00:00Z");
  private static final Map<String, String> METADATA =
      Map.of("run-id", "run-1", "cluster-id", "1e3305cd");

  private final StorageSettings settings =
      new StorageSettings("backups-" + UUID.randomUUID(), "prod", true);

  @AutoClose private final S3Client s3 = client().build();

  private final SnapshotCatalog catalog = new SnapshotCatalog(new Bucket(s3, settings, soon()));

  @BeforeEach
  void createBucket() {
    LocalAws.shared().createBucket(settings.bucket());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void snapshotIsStoredWithChecksumAndMetadata(boolean large) throws Exception {
    byte[] snapshot = large ? LARGE : SMALL;
    BucketObject stored = store(NAME, snapshot, METADATA);
    assertThat(stored.versionId()).isPresent();

    HeadObjectResponse head =
        s3.headObject(request ->
            request.bucket(settings.bucket()).key(stored.key()).checksumMode(ChecksumMode.ENABLED));
    assertThat(head.contentType()).isEqualTo("application/gzip");
    assertThat(head.checksumType()).isEqualTo(ChecksumType.FULL_OBJECT);
    assertThat(head.checksumCRC32C()).isEqualTo(stored.crc32c().orElseThrow());
    assertThat(head.metadata()).isEqualTo(METADATA);

    BucketObject found = catalog.headWithChecksum(NAME).orElseThrow();
    assertThat(found).usingRecursiveComparison().ignoringFields("storedAt").isEqualTo(stored);
    assertThat(readBack(NAME)).isEqualTo(snapshot);
    assertThat(unfinishedUploads()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void storedSnapshotIsNotOverwritten(boolean large) throws Exception {
    byte[] second = large ? LARGE : SMALL;
    store(NAME, bytes(77), METADATA);
    assertThatThrownBy(() -> store(NAME, second, Map.of("run-id", "run-2")))
        .isInstanceOfSatisfying(
            AlreadyCommittedException.class,
            failure -> assertThat(failure.existing().runId()).contains("run-1"));
    assertThat(readBack(NAME)).isEqualTo(bytes(77));
    assertThat(unfinishedUploads()).isZero();
  }

  @Test
  void onlyOneOfTwoParallelUploadsSucceeds() throws Exception {
    try (SnapshotUpload first = catalog.startUpload(NAME, METADATA, BUFFERS);
        SnapshotUpload second = catalog.startUpload(NAME, Map.of("run-id", "run-2"), BUFFERS)) {
      send(first, LARGE);
      send(second, LARGE);
      commit(first, LARGE);
      assertThatThrownBy(() -> commit(second, LARGE)).isInstanceOf(AlreadyCommittedException.class);
    }
    assertThat(unfinishedUploads()).isZero();
  }

  @Test
  void uploadWithoutCommitLeavesNothing() throws Exception {
    try (SnapshotUpload upload = catalog.startUpload(NAME, METADATA, BUFFERS)) {
      send(upload, LARGE);
      assertThat(catalog.head(NAME)).isEmpty();
      assertThat(catalog.listNewestFirst()).isEmpty();
      assertThat(unfinishedUploads()).isEqualTo(1);
    }
    assertThat(catalog.head(NAME)).isEmpty();
    assertThat(unfinishedUploads()).isZero();
  }

  /** S3 compares the object with the bytes that were verified. */
  @Test
  void otherBytesThanTheVerifiedOnesAreNotStored() throws Exception {
    try (SnapshotUpload upload = catalog.startUpload(NAME, METADATA, BUFFERS)) {
      send(upload, LARGE);
      assertThatThrownBy(() -> upload.commit(LARGE.length, Crc32c.base64Of(SMALL, 9), soon()))
          .is(TEMPORARY);
    }
    assertThat(catalog.head(NAME)).isEmpty();
    assertThat(unfinishedUploads()).isZero();
  }

  /** Each of the four buffers is used again. */
  @Test
  void snapshotCanBeLargerThanAllBuffers() throws Exception {
    byte[] snapshot = bytes(35 * MIB + 1);
    store(NAME, snapshot, METADATA);
    assertThat(readBack(NAME)).isEqualTo(snapshot);
  }

  @Test
  void bucketWithObjectLockWorks() throws Exception {
    StorageSettings locked = new StorageSettings("locked-" + UUID.randomUUID(), "prod", true);
    s3.createBucket(request ->
        request
            .bucket(locked.bucket())
            .objectLockEnabledForBucket(true)
            .createBucketConfiguration(
                configuration -> configuration.locationConstraint(LocalAws.REGION)));
    s3.putObjectLockConfiguration(request ->
        request
            .bucket(locked.bucket())
            .objectLockConfiguration(configuration ->
                configuration
                    .objectLockEnabled("Enabled")
                    .rule(rule ->
                        rule.defaultRetention(retention ->
                            retention.mode(ObjectLockRetentionMode.GOVERNANCE).days(1)))));
    SnapshotCatalog lockedCatalog = new SnapshotCatalog(new Bucket(s3, locked, soon()));
    try (SnapshotUpload upload = lockedCatalog.startUpload(NAME, METADATA, BUFFERS)) {
      send(upload, LARGE);
      BucketObject stored = commit(upload, LARGE);
      assertThat(
              s3.headObject(head -> head.bucket(locked.bucket()).key(stored.key()))
                  .objectLockMode())
          .isEqualTo(ObjectLockMode.GOVERNANCE);
    }
    lockedCatalog.putReceipt(NAME, "{}");
    lockedCatalog.putRetentionTag(NAME, "daily");
    assertThat(lockedCatalog.readRetentionTag(NAME)).contains("daily");
  }

  @Test
  void listingContainsAllPages() throws Exception {
    Instant first = Instant.parse("2026-01-01T00:00:00Z");
    Set<Instant> withReceipt = new HashSet<>();
    for (int hour = 0; hour < 25; hour++) {
      SnapshotName name = name(first.plus(Duration.ofHours(hour)).toString());
      putEmpty(name.key());
      if (hour % 8 == 0) {
        withReceipt.add(name.timestamp());
        putEmpty(name.receiptKey());
      }
    }
    putEmpty("prod/notes.txt");
    putEmpty("production/20260101T000000Z.snap");

    List<ListedSnapshot> listed;
    try (S3Client paging = clientWithPagesOf(10)) {
      listed = new SnapshotCatalog(new Bucket(paging, settings, soon())).listNewestFirst();
    }

    assertThat(listed)
        .hasSize(25)
        .allMatch(one -> withReceipt.contains(one.name().timestamp()) == one.hasReceipt());
    assertThat(listed)
        .extracting(one -> one.name().timestamp())
        .isSortedAccordingTo(Comparator.reverseOrder());
  }

  @Test
  void receiptIsNotOverwritten() throws Exception {
    assertThat(catalog.bucket().readText(NAME.receiptKey())).isEmpty();
    catalog.putReceipt(NAME, "{\"first\":1}");
    assertThatThrownBy(() -> catalog.putReceipt(NAME, "{\"second\":2}"))
        .isInstanceOf(BucketException.class)
        .hasMessageContaining("PreconditionFailed");
    assertThat(catalog.bucket().readText(NAME.receiptKey())).contains("{\"first\":1}");
  }

  @Test
  void retentionTagReplacesAllTags() throws Exception {
    store(NAME, SMALL, METADATA);
    assertThat(catalog.readRetentionTag(NAME)).isEmpty();
    catalog.putRetentionTag(NAME, "daily");
    catalog.putReceipt(NAME, "{}");
    catalog.putRetentionTag(NAME, "weekly");
    assertThat(catalog.readRetentionTag(NAME)).contains("weekly");
    assertThat(
            s3.getObjectTagging(request -> request.bucket(settings.bucket()).key(NAME.receiptKey()))
                .tagSet())
        .singleElement()
        .asString()
        .contains("retention", "weekly");
  }

  private S3ClientBuilder client() {
    return S3Clients.builder(
            settings,
            Apache5HttpClient.builder()
                .tlsTrustManagersProvider(
                    () -> new TrustManager[] {LocalAws.shared().ca().trustManager()}))
        .endpointOverride(LocalAws.shared().endpoint())
        .region(Region.of(LocalAws.REGION))
        .credentialsProvider(LocalAws.credentials());
  }

  /** By default, a page has 1,000 keys, and LocalStack is slow to store so many objects. */
  private S3Client clientWithPagesOf(int keys) {
    ExecutionInterceptor shortPages =
        new ExecutionInterceptor() {
          @Override
          public SdkRequest modifyRequest(
              Context.ModifyRequest context, ExecutionAttributes unused) {
            return ((ListObjectsV2Request) context.request()).toBuilder().maxKeys(keys).build();
          }
        };
    S3ClientBuilder builder = client();
    return builder
        .overrideConfiguration(
            builder.overrideConfiguration().toBuilder().addExecutionInterceptor(shortPages).build())
        .build();
  }

  private BucketObject store(SnapshotName name, byte[] snapshot, Map<String, String> metadata)
      throws IOException, InterruptedException {
    try (SnapshotUpload upload = catalog.startUpload(name, metadata, BUFFERS)) {
      send(upload, snapshot);
      return commit(upload, snapshot);
    }
  }

  private static void send(SnapshotUpload upload, byte[] snapshot)
      throws IOException, InterruptedException {
    upload.write(snapshot);
    upload.sendRemainingParts();
  }

  private static BucketObject commit(SnapshotUpload upload, byte[] snapshot)
      throws IOException, InterruptedException {
    return upload.commit(snapshot.length, Crc32c.base64Of(snapshot, snapshot.length), soon());
  }

  private byte[] readBack(SnapshotName name) throws IOException, InterruptedException {
    BucketObject version = catalog.head(name).orElseThrow();
    try (ResumingObjectReader object = catalog.open(version)) {
      return object.readAllBytes();
    }
  }

  private void putEmpty(String key) {
    s3.putObject(request -> request.bucket(settings.bucket()).key(key), RequestBody.empty());
  }

  private int unfinishedUploads() {
    return s3.listMultipartUploads(request -> request.bucket(settings.bucket())).uploads().size();
  }

  private static SnapshotName name(String time) {
    return new SnapshotName("prod", Instant.parse(time), Optional.empty());
  }

  private static byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  private static Instant soon() {
    return Instant.now().plusSeconds(120);
  }
}
