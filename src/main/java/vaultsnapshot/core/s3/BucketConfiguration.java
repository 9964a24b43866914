package vaultsnapshot.core.s3;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.GetBucketEncryptionRequest;
import software.amazon.awssdk.services.s3.model.GetBucketLifecycleConfigurationRequest;
import software.amazon.awssdk.services.s3.model.GetBucketPolicyRequest;
import software.amazon.awssdk.services.s3.model.GetBucketPolicyResponse;
import software.amazon.awssdk.services.s3.model.GetBucketVersioningRequest;
import software.amazon.awssdk.services.s3.model.GetPublicAccessBlockRequest;
import software.amazon.awssdk.services.s3.model.GetPublicAccessBlockResponse;
import software.amazon.awssdk.services.s3.model.PublicAccessBlockConfiguration;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionByDefault;

/** Reads a bucket's versioning, public access block, lifecycle rules, policy and encryption. */
public record BucketConfiguration(Bucket bucket) {
  public boolean isVersioned() throws BucketException, InterruptedException {
    GetBucketVersioningRequest request =
        GetBucketVersioningRequest.builder().bucket(bucket.name()).build();
    return bucket
        .sendOrEmptyIfAbsent(request, bucket.s3()::getBucketVersioning)
        .filter(response -> response.status() == BucketVersioningStatus.ENABLED)
        .isPresent();
  }

  public boolean isPublicAccessBlocked() throws BucketException, InterruptedException {
    GetPublicAccessBlockRequest request =
        GetPublicAccessBlockRequest.builder().bucket(bucket.name()).build();
    return bucket
        .sendOrEmptyIfAbsent(request, bucket.s3()::getPublicAccessBlock)
        .map(GetPublicAccessBlockResponse::publicAccessBlockConfiguration)
        .filter(BucketConfiguration::blocksAllPublicAccess)
        .isPresent();
  }

  private static boolean blocksAllPublicAccess(PublicAccessBlockConfiguration block) {
    return Stream.of(
            block.blockPublicAcls(),
            block.blockPublicPolicy(),
            block.ignorePublicAcls(),
            block.restrictPublicBuckets())
        .allMatch(Boolean.TRUE::equals);
  }

  /** Returns all lifecycle rules, including disabled ones. */
  public List<LifecycleRule> readLifecycleRules() throws BucketException, InterruptedException {
    GetBucketLifecycleConfigurationRequest request =
        GetBucketLifecycleConfigurationRequest.builder().bucket(bucket.name()).build();
    return bucket
        .sendOrEmptyIfAbsent(request, bucket.s3()::getBucketLifecycleConfiguration)
        .stream()
        .flatMap(response -> response.rules().stream())
        .map(LifecycleRule::of)
        .toList();
  }

  public Optional<String> readPolicy() throws BucketException, InterruptedException {
    GetBucketPolicyRequest request = GetBucketPolicyRequest.builder().bucket(bucket.name()).build();
    return bucket
        .sendOrEmptyIfAbsent(request, bucket.s3()::getBucketPolicy)
        .map(GetBucketPolicyResponse::policy);
  }

  /**
   * Returns the encryption to request if a policy denies uploads without encryption headers:
   * SSE-KMS with the stack's KMS key if any, or else the bucket's default, if that can be read.
   */
  Optional<ServerSideEncryptionByDefault> resolveEncryption() throws InterruptedException {
    if (bucket.settings().kmsKeyArn().isPresent()) {
      return Optional.of(
          ServerSideEncryptionByDefault.builder()
              .sseAlgorithm(ServerSideEncryption.AWS_KMS)
              .kmsMasterKeyID(bucket.settings().kmsKeyArn().get())
              .build());
    }
    GetBucketEncryptionRequest request =
        GetBucketEncryptionRequest.builder().bucket(bucket.name()).build();
    try {
      return bucket.sendOrEmptyIfAbsent(request, bucket.s3()::getBucketEncryption).stream()
          .flatMap(response -> response.serverSideEncryptionConfiguration().rules().stream())
          .flatMap(rule -> Stream.ofNullable(rule.applyServerSideEncryptionByDefault()))
          .findFirst();
    } catch (BucketException unreadable) {
      // The caller then reports why its upload was denied, which is more useful.
      return Optional.empty();
    }
  }
}
