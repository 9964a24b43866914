package vaultsnapshot.core.s3;

import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.GetObjectTaggingResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;

/**
 * Makes the SDK retry a 200 response that lacks the operation's result, such as the ETag of a new
 * object.
 *
 * <p>S3 sends the status of CompleteMultipartUpload before it knows the outcome, and a proxy can
 * answer any request with its own page. In both cases, the SDK would report a success whose fields
 * are all empty.
 *
 * <p>Don't require a request ID or a checksum, because some S3-compatible stores omit them.
 */
final class RequiredResults implements ExecutionInterceptor {
  /** Lets {@link S3ErrorMapper} recognize this failure once the retries are over. */
  static final class MissingResultException extends Exception {
    MissingResultException(String resultName) {
      super("the response had status 200, but no " + resultName);
    }
  }

  @Override
  public void afterUnmarshalling(
      Context.AfterUnmarshalling context, ExecutionAttributes attributes) {
    switch (context.response()) {
      case CompleteMultipartUploadResponse commit -> require(isSet(commit.eTag()), "ETag");
      case PutObjectResponse put -> require(isSet(put.eTag()), "ETag");
      case HeadObjectResponse head -> require(isSet(head.eTag()), "ETag");
      case CreateMultipartUploadResponse upload -> require(isSet(upload.uploadId()), "upload ID");
      case GetObjectTaggingResponse tags -> require(tags.hasTagSet(), "TagSet");
      case ListObjectsV2Response page ->
          require(isSet(page.name()) || page.hasContents(), "listing");
      case ListObjectVersionsResponse page ->
          require(isSet(page.name()) || page.hasVersions(), "listing");
      default -> {}
    }
  }

  private static void require(boolean isPresent, String resultName) {
    if (!isPresent) {
      MissingResultException cause = new MissingResultException(resultName);
      throw RetryableException.create(cause.getMessage(), cause);
    }
  }

  private static boolean isSet(@Nullable String value) {
    return value != null && !value.isEmpty();
  }
}
