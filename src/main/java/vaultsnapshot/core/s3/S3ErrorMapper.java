package vaultsnapshot.core.s3;

import java.net.UnknownHostException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.model.S3Request;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.errors.AwsErrorResponse;
import vaultsnapshot.core.errors.AwsSettingsError;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.s3.RequiredResults.MissingResultException;

/** Turns a failed S3 request into an exception that says what failed, why, and what to do. */
public record S3ErrorMapper(
    StorageSettings settings, Region region, S3Operation operation, String key) {
  private static final String NETWORK_ADVICE =
      "Check the network connection to S3. A function in a VPC needs a gateway endpoint for S3 or a NAT gateway. If AWS_ENDPOINT_URL_S3 is set, check it too";

  private static final String PROXY_ADVICE =
      ". Retries failed too. Try again later. If the error persists, check proxies and gateways between this program and S3";

  S3ErrorMapper(StorageSettings settings, Region region, S3Request request) {
    this(
        settings,
        region,
        S3Operation.of(request),
        request
            .getValueForField("Key", String.class)
            .or(() -> request.getValueForField("Prefix", String.class))
            .orElse(""));
  }

  BucketException deadlinePassedError() {
    return BucketException.retryable(
        describeRequest()
            + " wasn't sent, because the run timed out. The log shows how long each stage took");
  }

  InterruptedException toInterrupted(SdkException cause) {
    Thread.interrupted(); // Clear the flag, because the exception now reports the interrupt.
    InterruptedException interrupted =
        new InterruptedException(describeRequest() + " was interrupted");
    interrupted.initCause(cause);
    return interrupted;
  }

  public BucketException explain(SdkException failure) {
    return failure instanceof AwsServiceException error
        ? explainErrorResponse(error)
        : explainClientError(failure);
  }

  private BucketException explainErrorResponse(AwsServiceException error) {
    AwsErrorResponse response = new AwsErrorResponse(error);
    String hint = new S3ErrorHints(settings, region, operation).adviceFor(response);
    String message =
        describeRequest() + " failed: " + response.describe() + (hint.isEmpty() ? "" : ". " + hint);
    return new BucketException(message, isRetryable(error, response.codeOrStatus()), error);
  }

  private BucketException explainClientError(SdkException failure) {
    Optional<String> permanentReason =
        AwsSettingsError.explain(failure).or(() -> untrustedCertificateMessage(failure));
    String reason = permanentReason.orElseGet(() -> connectionFailureMessage(failure));
    return new BucketException(
        describeRequest() + " failed: " + reason, permanentReason.isEmpty(), failure);
  }

  private String describeRequest() {
    return "s3://%s/%s: %s".formatted(settings.bucket(), key, operation.apiName());
  }

  private boolean isRetryable(AwsServiceException error, String code) {
    if (operation == S3Operation.GET && error.statusCode() == 412) {
      // The object was replaced, so its ETag wouldn't match in a retry either.
      return false;
    }
    return (error.statusCode() >= 500 && error.statusCode() != 501)
        || error.statusCode() == 429
        || switch (code) {
          // These errors are transient, although S3 can send them with status 200 or 400.
          case "InternalError", "SlowDown", "ServiceUnavailable", "RequestTimeout" -> true;
          case "IncompleteBody" -> true;
          // These errors ruin only the current upload, so a new upload can succeed.
          case "BadDigest", "InvalidDigest", "XAmzContentChecksumMismatch" -> true;
          case "NoSuchUpload", "InvalidPart", "PreconditionFailed", "OperationAborted" -> true;
          default -> error.statusCode() == 409 || error.statusCode() == 412;
        };
  }

  private static Optional<String> untrustedCertificateMessage(SdkException failure) {
    return Failures.causeChain(failure).stream()
        .filter(SSLException.class::isInstance)
        .map(Throwable::getMessage)
        .filter(message -> message != null && message.contains("PKIX"))
        .findFirst()
        .map(message ->
            "the S3 endpoint's certificate isn't trusted (%s). Check AWS_ENDPOINT_URL_S3, and proxies that intercept TLS"
                .formatted(message));
  }

  private String connectionFailureMessage(SdkException failure) {
    if (failure instanceof ApiCallTimeoutException) {
      return "the request timed out before S3 responded. " + NETWORK_ADVICE;
    }
    for (Throwable cause : Failures.causeChain(failure)) {
      if (cause instanceof MissingResultException) {
        return cause.getMessage() + PROXY_ADVICE;
      }
      if (cause instanceof XMLStreamException) {
        return "the response wasn't valid XML" + PROXY_ADVICE;
      }
    }
    String rootCause = Failures.causeChain(failure).getLast().toString();
    // By default, the SDK puts the bucket's name in the host name. Not every store supports that.
    if (rootCause.contains(" " + settings.bucket() + ".") && !rootCause.contains(".amazonaws.")) {
      return rootCause
          + ". This host name can't be resolved. Your S3-compatible store probably expects the bucket's name in the path: set S3_PATH_STYLE=true";
    }
    return Failures.causeChain(failure).stream().anyMatch(UnknownHostException.class::isInstance)
        ? "%s. This host name can't be resolved. Check DNS, the VPC's endpoint for S3, and AWS_ENDPOINT_URL_S3"
            .formatted(rootCause)
        : rootCause + ". Retries failed too. " + NETWORK_ADVICE;
  }
}
