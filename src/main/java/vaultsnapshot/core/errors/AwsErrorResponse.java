package vaultsnapshot.core.errors;

import java.util.Optional;
import java.util.function.Function;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Gives null-safe access to the error response of an AWS service. The SDK's exception returns null
 * for each part that the response lacks.
 */
public record AwsErrorResponse(AwsServiceException error) {
  private static final String REQUEST_ID = "request id ";

  /**
   * A regular expression for the request ID in the text from {@link #describe}. Callers use it to
   * remove the ID, which differs for every request.
   */
  public static final String REQUEST_ID_PATTERN = REQUEST_ID + "[^);, ]*";

  /**
   * Returns AWS's error code. If the response has no code, as is always the case for a HEAD
   * request, returns the status instead, such as {@code HTTP 403}.
   */
  public String code() {
    return sentCode().orElse("HTTP " + error.statusCode());
  }

  public Optional<String> sentCode() {
    return part(AwsErrorDetails::errorCode).filter(code -> !code.isBlank());
  }

  public String message() {
    return part(AwsErrorDetails::errorMessage).orElse("");
  }

  public Optional<String> header(String name) {
    return part(AwsErrorDetails::sdkHttpResponse).flatMap(all -> all.firstMatchingHeader(name));
  }

  private <T> Optional<T> part(Function<AwsErrorDetails, T> part) {
    return Optional.ofNullable(error.awsErrorDetails()).map(part);
  }

  public String describe() {
    String message = message().isBlank() ? "" : " '" + message() + "'";
    String status = sentCode().isEmpty() ? "" : "HTTP " + error.statusCode() + ", ";
    String requestId = Optional.ofNullable(error.requestId()).orElse("none");
    return code() + message + " (" + status + REQUEST_ID + requestId + ")";
  }
}
