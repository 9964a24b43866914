package vaultsnapshot.core.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.assertj.core.api.InstanceOfAssertFactories.THROWABLE;
import static vaultsnapshot.support.Explained.PERMANENT;
import static vaultsnapshot.support.Explained.TEMPORARY;
import static vaultsnapshot.support.fakes.FakeBucket.GET;
import static vaultsnapshot.support.fakes.FakeBucket.HEAD;
import static vaultsnapshot.support.fakes.FakeBucket.LIST;
import static vaultsnapshot.support.fakes.FakeBucket.PUT_TAGS;
import static vaultsnapshot.support.fakes.FakeBucket.UPLOAD_PART;
import static vaultsnapshot.support.fakes.FakeBucket.error;
import static vaultsnapshot.support.fakes.LoopbackServer.noAnswer;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import vaultsnapshot.core.s3.Bucket;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.support.fakes.FakeBucket;
import vaultsnapshot.support.fakes.LoopbackServer;

final class SnapshotCatalogTest {
  private static final String KEY = "prod/20261122T020000Z.snap";
  private static final String RECEIPT = "prod/20261122T020000Z.json";
  private static final byte[] CONTENT = "{\"a\":1}".getBytes(UTF_8);
  private static final SnapshotName NAME =
      new SnapshotName("prod", Instant.parse("2026-11-22T02:00:00Z"), Optional.empty());

  @AutoClose private final FakeBucket bucket = new FakeBucket();
  private final SnapshotCatalog catalog = bucket.catalog();

  @Test
  void snapshotIsFoundWithChecksumAndMetadata() throws Exception {
    bucket.put(KEY, CONTENT, Map.of("run-id", "run-1"));
    assertThat(catalog.headWithChecksum(NAME))
        .contains(
            new BucketObject(
                "backups",
                KEY,
                Optional.of("version-of-20261122T020000Z.snap"),
                "\"bb6cb5c68df4652941caf652a366f2d8\"",
                CONTENT.length,
                Optional.of("z/fVag=="),
                Map.of("run-id", "run-1"),
                "STANDARD",
                BucketObject.Availability.READABLE,
                Optional.empty(),
                Optional.of(Instant.parse("2026-11-22T02:00:07Z"))));
    assertThat(header(bucket.received(HEAD).getFirst(), "x-amz-checksum-mode"))
        .isEqualTo("ENABLED");
  }

  @Test
  void unversionedObjectHasNoVersionId() throws Exception {
    bucket.put(KEY, CONTENT, Map.of());
    bucket.header(KEY, "x-amz-version-id", "null");
    assertThat(catalog.head(NAME).orElseThrow().versionId()).isEmpty();
  }

  @Test
  void missingSnapshotIsEmpty() throws Exception {
    assertThat(catalog.head(NAME)).isEmpty();
  }

  @Test
  void deniedLookupNamesMissingPermissions() {
    bucket.refusing(1, HEAD, 403, "");
    assertThatThrownBy(() -> catalog.head(NAME))
        .is(PERMANENT)
        .hasMessageContainingAll(
            "HeadObject failed: HTTP 403",
            "Allow s3:GetObject on arn:aws:s3:::backups/prod/*",
            "s3:ListBucket on arn:aws:s3:::backups",
            "kms:Decrypt");
  }

  @Test
  void deniedHeadIsExplainedByGet() {
    bucket
        .refusing(1, HEAD, 403, "")
        .answering(
            GET,
            denied(
                "s3:ListBucket",
                "because no identity-based policy allows the s3:ListBucket action"));
    assertThatThrownBy(() -> catalog.head(NAME))
        .is(PERMANENT)
        .hasMessageContainingAll(
            "Allow s3:ListBucket on arn:aws:s3:::backups in the IAM role's policy", "IfExists")
        .satisfies(failure ->
            assertThat(failure.getSuppressed())
                .singleElement(THROWABLE)
                .hasMessageContaining("HeadObject failed: HTTP 403"));
    assertThat(header(bucket.received(GET).getFirst(), "Range")).isEqualTo("bytes=0-0");
  }

  @Test
  void answerWithoutSizeIsRefused() {
    bucket.answering(
        HEAD,
        text(200, "").newBuilder().addHeader("ETag", "1").removeHeader("Content-Length").build());
    assertThatThrownBy(() -> catalog.head(NAME))
        .is(PERMANENT)
        .hasMessageContaining("HeadObject returned no Content-Length");
  }

  @Test
  void deniedHeadFailsEvenIfGetSucceeds() {
    bucket.refusing(2, HEAD, 403, "").answering(GET, text(200, "x"), error(503, "SlowDown"));
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> catalog.head(NAME))
          .is(PERMANENT)
          .hasMessageContaining("HeadObject failed: HTTP 403");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "because no identity-based policy allows the s3:PutObjectTagging action"
            + "|Allow s3:PutObjectTagging on arn:aws:s3:::backups/prod/* in the IAM role's policy",
        "because no permissions boundary allows the s3:PutObjectTagging action"
            + "|Allow s3:PutObjectTagging on arn:aws:s3:::backups/prod/* in the permissions"
            + " boundary",
        "with an explicit deny in a resource-based policy"
            + "|A statement in the bucket policy denies s3:PutObjectTagging on",
        "with an explicit deny in an identity-based policy"
            + "|A statement in the IAM role's policy denies s3:PutObjectTagging on",
        "with an explicit deny in a service control policy"
            + "|A statement in the service control policy denies s3:PutObjectTagging on"
      })
  void deniedRequestNamesThePolicyToChange(String reason, String remedy) {
    bucket.answering(PUT_TAGS, denied("s3:PutObjectTagging", reason));
    assertThatThrownBy(() -> catalog.putRetentionTag(NAME, "daily"))
        .is(PERMANENT)
        .hasMessageContaining(remedy);
  }

  @Test
  void listingReadsAllPages() throws Exception {
    bucket.answering(
        LIST,
        page("next-1", "20261120T020000Z.snap", "20261120T020000Z.json"),
        page("next-2", "20261121T020000Z-before.snap", "notes.txt", "20261121T020000Z.snap"),
        page("", "20261122T020000Z.snap"));
    assertThat(catalog.listNewestFirst())
        .extracting(
            listed -> listed.name().formatTime() + listed.name().label().orElse(""),
            ListedSnapshot::hasReceipt)
        .containsExactly(
            tuple("20261122T020000Z", false),
            tuple("20261121T020000Zbefore", false),
            tuple("20261121T020000Z", false),
            tuple("20261120T020000Z", true));
    assertThat(bucket.received(LIST))
        .extracting(request -> request.getUrl().queryParameter("continuation-token"))
        .containsExactly(null, "next-1", "next-2");
  }

  @Test
  void receiptIsStoredWithOneRequest() throws Exception {
    catalog.putReceipt(NAME, "{\"a\":1}");
    assertThat(bucket.content(RECEIPT)).isEqualTo(CONTENT);
    assertThat(bucket.received(".*"))
        .singleElement()
        .satisfies(put -> assertThat(header(put, "Content-Type")).isEqualTo("application/json"));
  }

  @Test
  void receiptIsRead() throws Exception {
    bucket.put(RECEIPT, CONTENT, Map.of());
    assertThat(catalog.bucket().readText(NAME.receiptKey())).contains("{\"a\":1}");
  }

  @Test
  void deniedReceiptIsAnError() {
    bucket.refusing(9, "PUT .*", 403, "AccessDenied");
    assertThatThrownBy(() -> catalog.putReceipt(NAME, "{}"))
        .is(PERMANENT)
        .hasMessageContaining("20261122T020000Z.json: PutObject failed: AccessDenied");
    assertThat(bucket.requests("PUT .*")).hasSize(1);
  }

  /** Repeated, because each failed read must return its connection to the pool. */
  @Test
  void tooLargeReceiptIsRefused() {
    bucket.put(RECEIPT, new byte[2 << 20], Map.of());
    for (int i = 0; i < 10; i++) {
      assertThatThrownBy(() -> catalog.bucket().readText(NAME.receiptKey()))
          .is(PERMANENT)
          .hasMessageContaining("larger than the maximum of 1048576 bytes");
    }
  }

  @Test
  void missingReceiptIsEmpty() throws Exception {
    assertThat(catalog.bucket().readText(NAME.receiptKey())).isEmpty();
  }

  @Test
  void missingReceiptIsEmptyBehindAGatewayWithItsOwn404Page() throws Exception {
    bucket.answering(FakeBucket.GET, LoopbackServer.text(404, "404 page not found"));

    assertThat(catalog.readReceipt(NAME)).isEmpty();
  }

  @Test
  void gateways404DoesNotHideAReceiptThatExists() {
    bucket.put(RECEIPT, CONTENT, Map.of());
    bucket.answering(FakeBucket.GET, LoopbackServer.text(404, "404 page not found"));

    assertThatThrownBy(() -> catalog.readReceipt(NAME)).hasMessageContaining("404");
  }

  @Test
  void gateways404ForTagsIsAnError() {
    bucket.answering("GET .*tagging.*", LoopbackServer.text(404, "404 page not found"));

    assertThatThrownBy(() -> catalog.readRetentionTag(NAME)).hasMessageContaining("404");
  }

  @Test
  void missingBucketIsAnError() {
    bucket.refusing(9, ".*", 404, "NoSuchBucket");
    assertThatThrownBy(() -> catalog.bucket().readText(NAME.receiptKey()))
        .is(PERMANENT)
        .hasMessageContaining("NoSuchBucket");
    assertThatThrownBy(() -> catalog.putRetentionTag(NAME, "weekly"))
        .is(PERMANENT)
        .hasMessageContaining("NoSuchBucket");
    assertThat(bucket.requests(PUT_TAGS)).as("fails at the receipt").hasSize(1);
  }

  @Test
  void snapshotIsTaggedAfterItsReceipt() throws Exception {
    bucket.put(KEY, CONTENT, Map.of());
    bucket.put(RECEIPT, CONTENT, Map.of());
    catalog.putRetentionTag(NAME, "weekly");
    assertThat(bucket.requests(".*"))
        .containsExactly("PUT " + RECEIPT + " [tagging]", "PUT " + KEY + " [tagging]");
    assertThat(bucket.tags(RECEIPT)).isEqualTo(Map.of("retention", "weekly"));
    assertThat(bucket.tags(KEY)).isEqualTo(Map.of("retention", "weekly"));
  }

  @Test
  void snapshotWithoutReceiptIsTagged() throws Exception {
    bucket.put(KEY, CONTENT, Map.of());
    catalog.putRetentionTag(NAME, "weekly");
    assertThat(bucket.tags(KEY)).containsKey("retention");
  }

  @Test
  void snapshotIsNotTaggedIfItsReceiptFails() {
    bucket.refusing(9, PUT_TAGS, 403, "AccessDenied");
    assertThatThrownBy(() -> catalog.putRetentionTag(NAME, "weekly"))
        .hasMessageContaining("Allow s3:PutObjectTagging on arn:aws:s3:::backups/prod/*");
    assertThat(bucket.requests(".*")).hasSize(1);
  }

  @Test
  void tagsAreRead() throws Exception {
    bucket.put(KEY, CONTENT, Map.of());
    bucket.tag(KEY, Map.of("retention", "daily"));
    assertThat(catalog.readRetentionTag(NAME)).contains("daily");
  }

  @Test
  void uploadProbeSendsOneByteAndAborts() throws Exception {
    catalog.testUpload();
    String key = "prod/19700101T000000Z-check.snap";
    assertThat(bucket.requests(".*"))
        .containsExactly(
            "POST " + key + " [uploads]",
            "PUT " + key + " [partNumber, uploadId]",
            "POST " + key + " [uploadId]",
            "DELETE " + key + " [uploadId]");
    assertThat(bucket.received(UPLOAD_PART).getFirst().getBodySize()).isEqualTo(1);
  }

  @Test
  void deniedUploadProbeIsAborted() {
    bucket.refusing(9, UPLOAD_PART, 403, "AccessDenied");
    assertThatThrownBy(() -> catalog.testUpload()).is(PERMANENT);
    assertThat(bucket.unfinishedUploads()).isZero();
  }

  @Test
  void otherProbesLookUpAndList() throws Exception {
    catalog.head(catalog.nameForPermissionTest());
    catalog.listNewestFirst();
    assertThat(bucket.requests(HEAD + "|" + LIST)).hasSize(2).isEqualTo(bucket.requests(".*"));
  }

  @ParameterizedTest
  @CsvSource({
    "404, NoSuchBucket, correct SNAPSHOT_BUCKET ('backups')",
    "301, PermanentRedirect, needs a bucket in its own region",
    "400, AuthorizationHeaderMalformed, needs a bucket in its own region",
    "403, AccessDenied, Allow s3:ListBucket on arn:aws:s3:::backups (s3:prefix prod/*)",
    "400, ExpiredToken, The AWS credentials are expired or wrong",
    "403, InvalidAccessKeyId, The AWS credentials are expired or wrong",
    "403, SignatureDoesNotMatch, The AWS credentials are expired or wrong",
    "403, RequestTimeTooSkewed, clock",
    "400, KMS.NotFoundException, doesn't exist in the bucket's region",
    "400, KMS.AccessDeniedException, Allow kms:GenerateDataKey and kms:Decrypt",
    "403, InvalidObjectState, aws s3api restore-object",
    "400, SomethingNew, SomethingNew 'S3's own words' (HTTP 400; request id REQUEST1)"
  })
  void permanentErrorSaysWhatToChange(int status, String code, String remedy) {
    bucket.refusing(9, LIST, status, code);
    assertThatThrownBy(() -> catalog.listNewestFirst())
        .is(PERMANENT)
        .hasMessageStartingWith("s3://backups/prod/: ListObjectsV2 failed: " + code)
        .hasMessageContaining(remedy.replace(';', ','));
  }

  @ParameterizedTest
  @CsvSource({
    "500, InternalError",
    "500, SomethingNew",
    "503, ServiceUnavailable",
    "400, RequestTimeout"
  })
  void temporaryErrorIsRetryable(int status, String code) {
    bucket.refusing(9, LIST, status, code);
    assertThatThrownBy(() -> catalog.listNewestFirst()).is(TEMPORARY).hasMessageContaining(code);
    assertThat(bucket.requests(LIST)).hasSizeGreaterThan(1);
  }

  @Test
  void untrustedCertificateIsPermanent() {
    try (S3Client distrusting = bucket.client(Apache5HttpClient.builder())) {
      assertThatThrownBy(() -> bucket(distrusting).list())
          .is(PERMANENT)
          .hasMessageContainingAll(
              "the S3 endpoint's certificate isn't trusted (", "PKIX", "Check AWS_ENDPOINT_URL_S3");
    }
  }

  @Test
  void refusedConnectionIsRetryable() {
    try (S3Client client = bucket.client(Apache5HttpClient.builder())) {
      bucket.close();
      assertThatThrownBy(() -> bucket(client).list())
          .is(TEMPORARY)
          .hasMessageContaining("Connection refused")
          .hasMessageNotContaining("host name can't be resolved");
    }
  }

  @Test
  void deniedKmsKeyNamesMissingPermissions() {
    bucket.answering(LIST, denied("kms:GenerateDataKey", ""));
    assertThatThrownBy(() -> catalog.listNewestFirst())
        .hasMessageContaining("Allow kms:GenerateDataKey and kms:Decrypt on the bucket's key");
  }

  @Test
  void errorWithoutReasonNamesUsualCauses() {
    bucket.refusing(1, HEAD, 400, "");
    assertThatThrownBy(() -> catalog.head(NAME))
        .is(PERMANENT)
        .hasMessageContaining("expired credentials or a bucket in another region");
  }

  @Test
  void bucketInAnotherRegionIsReported() {
    bucket.answering(
        HEAD, error(301, "").newBuilder().addHeader("x-amz-bucket-region", "us-west-2").build());
    assertThatThrownBy(() -> catalog.head(NAME))
        .is(PERMANENT)
        .hasMessageContaining("The bucket is in the region us-west-2");
    assertThat(bucket.requests(GET)).as("would give the same answer").isEmpty();
  }

  @Test
  void requestEndsAtItsDeadline() {
    bucket.answering(LIST, noAnswer());
    assertThatThrownBy(() -> catalog.withDeadline(Instant.now().plusSeconds(3)).listNewestFirst())
        .is(TEMPORARY)
        .hasMessageContaining("the request timed out before S3 responded");
  }

  @Test
  void noRequestIsSentAfterTheDeadline() {
    assertThatThrownBy(() -> catalog.withDeadline(Instant.now().minusSeconds(1)).listNewestFirst())
        .is(TEMPORARY)
        .hasMessage(
            "s3://backups/prod/: ListObjectsV2 wasn't sent, because the run timed out. The log shows how long each stage took");
    assertThat(bucket.requests(".*")).isEmpty();
  }

  @Test
  void interruptedRequestThrowsInterruptedException() {
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> catalog.listNewestFirst()).isInstanceOf(InterruptedException.class);
    assertThat(Thread.currentThread().isInterrupted()).isFalse();
  }

  private static Bucket bucket(S3Client client) {
    return new Bucket(client, FakeBucket.SETTINGS, Instant.now().plusSeconds(60));
  }

  private static String header(RecordedRequest request, String name) {
    return request.getHeaders().get(name);
  }

  /** Returns S3's answer to callers from the bucket's own account. */
  private static MockResponse denied(String action, String reason) {
    return text(
        403,
        "<Error><Code>AccessDenied</Code><Message>User: arn:aws:sts::123456789012:assumed-role/role/function is not authorized to perform: %s on resource: \"arn:aws:s3:::backups\" %s</Message></Error>"
            .formatted(action, reason));
  }

  private static MockResponse page(String next, String... files) {
    String token = "<NextContinuationToken>" + next + "</NextContinuationToken>";
    return text(
        200,
        Stream.of(files)
            .map(
                "<Contents><Key>prod/%s</Key><Size>7</Size><LastModified>2026-11-22T02:00:07Z</LastModified></Contents>"
                    ::formatted)
            .collect(
                Collectors.joining(
                    "",
                    "<ListBucketResult><Name>backups</Name>" + (next.isEmpty() ? "" : token),
                    "</ListBucketResult>")));
  }
}
