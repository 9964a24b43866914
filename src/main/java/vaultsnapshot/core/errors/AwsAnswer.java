package vaultsnapshot.core.errors;

import java.util.Optional;
import java.util.function.Function;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** An error that an AWS service returned. The SDK has null for each part that is missing. */
public record AwsAnswer(AwsServiceException error) {
  private static final String REQUEST_ID = "request id ";

  /** Matches the request ID in {@link #describe}, which differs for every request. */
  public static final String REQUEST_ID_PATTERN = REQUEST_ID + "[^);, ]*";

  /**
   * Returns the error code, or a status such as {@code HTTP 403}, because a response to HEAD has no
   * error code.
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
