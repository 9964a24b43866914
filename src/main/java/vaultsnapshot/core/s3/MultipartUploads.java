package vaultsnapshot.core.s3;

import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.AbortMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.ChecksumType;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.services.s3.model.UploadPartResponse;
import vaultsnapshot.core.stream.Crc32c;

/** The requests for the multipart uploads in a {@link Bucket}. */
public record MultipartUploads(Bucket bucket) {
  /** An attempt to upload a part may take this long, plus one second for each MiB. */
  private static final Duration BASE_TIMEOUT = Duration.ofSeconds(60);

  private static final int MIB = 1 << 20;

  CreateMultipartUploadResponse create(String key, Map<String, String> metadata)
      throws BucketException, InterruptedException {
    CreateMultipartUploadRequest request =
        CreateMultipartUploadRequest.builder()
            .bucket(bucket.name())
            .key(bucket.settings().fullKey(key))
            .contentType("application/gzip")
            .metadata(metadata)
            .checksumAlgorithm(ChecksumAlgorithm.CRC32_C)
            .checksumType(ChecksumType.FULL_OBJECT)
            .build();
    // If S3 denies the request, the bucket retries it with its encryption settings as headers.
    return bucket.sendCreateRequest(
        request,
        encryption ->
            request.toBuilder()
                .serverSideEncryption(encryption.sseAlgorithm())
                .ssekmsKeyId(encryption.kmsMasterKeyID())
                .build(),
        bucket.s3()::createMultipartUpload);
  }

  /** Checks S3's checksum of the part. Each attempt has a timeout, because an upload can hang. */
  CompletedPart sendPart(String key, String uploadId, int partNumber, byte[] buffer, int length)
      throws BucketException, InterruptedException {
    String crc32c = Crc32c.base64Of(buffer, length);
    // Give the SDK a new stream over the same buffer for each attempt, so that it can retry without
    // copying the part.
    RequestBody part =
        RequestBody.fromContentProvider(
            () -> new ByteArrayInputStream(buffer, 0, length), length, "application/octet-stream");
    UploadPartRequest request =
        UploadPartRequest.builder()
            .bucket(bucket.name())
            .key(bucket.settings().fullKey(key))
            .uploadId(uploadId)
            .partNumber(partNumber)
            .checksumCRC32C(crc32c)
            .build();
    Duration timeout = BASE_TIMEOUT.plusSeconds(length / MIB);
    UploadPartResponse response =
        bucket.send(
            request,
            overrides -> overrides.apiCallAttemptTimeout(timeout),
            partRequest -> bucket.s3().uploadPart(partRequest, part));
    // Some S3-compatible stores return no checksum, so a missing checksum counts as a match.
    String received = Optional.ofNullable(response.checksumCRC32C()).orElse(crc32c);
    if (!received.equals(crc32c)) {
      throw BucketException.retryable(
          "%s: part %d was corrupted in transit to S3 (CRC32C %s sent, %s received). Check proxies and gateways in between"
              .formatted(bucket.settings().s3Url(key), partNumber, crc32c, received));
    }
    return CompletedPart.builder()
        .partNumber(partNumber)
        .eTag(response.eTag())
        .checksumCRC32C(crc32c)
        .build();
  }

  /**
   * Completes a multipart upload, which makes the object visible. S3 refuses if the key already
   * exists, or if the uploaded bytes don't have the given size and checksum.
   */
  CompleteMultipartUploadResponse complete(
      String key, String uploadId, List<CompletedPart> parts, long sizeBytes, String crc32c)
      throws BucketException, InterruptedException {
    CompleteMultipartUploadRequest request =
        CompleteMultipartUploadRequest.builder()
            .bucket(bucket.name())
            .key(bucket.settings().fullKey(key))
            .uploadId(uploadId)
            .multipartUpload(upload -> upload.parts(parts))
            .checksumType(ChecksumType.FULL_OBJECT)
            .checksumCRC32C(crc32c)
            .mpuObjectSize(sizeBytes)
            .ifNoneMatch("*")
            .build();
    return bucket.send(request, bucket.s3()::completeMultipartUpload);
  }

  /** Deletes the parts. Don't call this if a request to complete the upload may have succeeded. */
  void abort(String key, String uploadId) throws BucketException, InterruptedException {
    AbortMultipartUploadRequest request =
        AbortMultipartUploadRequest.builder()
            .bucket(bucket.name())
            .key(bucket.settings().fullKey(key))
            .uploadId(uploadId)
            .build();
    bucket.sendOrEmptyIfAbsent(request, bucket.s3()::abortMultipartUpload);
  }

  /** Returns this cluster's uploads that were neither completed nor aborted. */
  public List<MultipartUpload> listUnfinished() throws BucketException, InterruptedException {
    ListMultipartUploadsRequest.Builder request =
        ListMultipartUploadsRequest.builder()
            .encodingType(bucket.keyEncodingFor(bucket.settings().clusterPrefix()))
            .bucket(bucket.name())
            .prefix(bucket.settings().fullKey(bucket.settings().clusterPrefix()));
    List<MultipartUpload> uploads = new ArrayList<>();
    PaginationGuard pagination = new PaginationGuard(bucket.settings());
    ListMultipartUploadsResponse page;
    do {
      page = bucket.send(request.build(), bucket.s3()::listMultipartUploads);
      uploads.addAll(page.uploads());
      request.keyMarker(page.nextKeyMarker()).uploadIdMarker(page.nextUploadIdMarker());
    } while (pagination.hasNextPage(
        Boolean.TRUE.equals(page.isTruncated()), page.nextKeyMarker(), page.nextUploadIdMarker()));
    return uploads;
  }
}
