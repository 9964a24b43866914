package vaultsnapshot.core.errors;

import java.util.Optional;
import java.util.function.Function;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Wraps an AWS error response, because the SDK returns null for each part that is missing. */
public record AwsErrorResponse(AwsServiceException error) {
  private static final String REQUEST_ID_PREFIX = "request id ";

  /** Lets callers remove the request ID, which always differs, from {@link #describe}'s text. */
  public static final String REQUEST_ID_PATTERN = REQUEST_ID_PREFIX + "[^);, ]*";

  /**
   * Returns AWS's error code. If the response has no code, as is always the case for a HEAD
   * request, returns the status instead, such as {@code HTTP 403}.
   */
  public String codeOrStatus() {
    return errorCode().orElse("HTTP " + error.statusCode());
  }

  public Optional<String> errorCode() {
    return detail(AwsErrorDetails::errorCode).filter(code -> !code.isBlank());
  }

  public String message() {
    return detail(AwsErrorDetails::errorMessage).orElse("");
  }

  public Optional<String> header(String name) {
    return detail(AwsErrorDetails::sdkHttpResponse)
        .flatMap(response -> response.firstMatchingHeader(name));
  }

  private <T> Optional<T> detail(Function<AwsErrorDetails, T> getter) {
    return Optional.ofNullable(error.awsErrorDetails()).map(getter);
  }

  public String describe() {
    String message = message().isBlank() ? "" : " '" + message() + "'";
    String status = errorCode().isEmpty() ? "" : "HTTP " + error.statusCode() + ", ";
    String requestId = Optional.ofNullable(error.requestId()).orElse("none");
    return codeOrStatus() + message + " (" + status + REQUEST_ID_PREFIX + requestId + ")";
  }
}
