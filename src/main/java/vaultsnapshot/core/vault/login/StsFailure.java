package vaultsnapshot.core.vault.login;

import java.net.SocketTimeoutException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.core.tasks.DeadlineCall;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultResponse;

/**
 * Explains an {@code aws} login that failed because Vault couldn't verify it with STS. Vault
 * reports each such failure with status 400, which it also uses for an IAM identity that the Vault
 * role doesn't allow.
 */
final class StsFailure {
  private static final Pattern STS_ERROR_PATTERN =
      Pattern.compile(
          "received error code (\\d{3}) from STS(?:.*?<Code>(\\w+)</Code>)?", Pattern.DOTALL);

  private static final Set<String> THROTTLING_CODES =
      Set.of("Throttling", "ThrottlingException", "RequestLimitExceeded");

  private static final String STS_UNREACHABLE_ADVICE =
      "Vault probably can't reach AWS STS to verify the login. Allow outbound HTTPS from every Vault node to STS. See docs/setup/login.md";

  private StsFailure() {}

  /**
   * Adds the likely cause to a login's timeout, and returns other failures unchanged. If a firewall
   * drops Vault's packets to STS, Vault can keep trying for longer than the client waits.
   */
  static VaultException explainIfTimeout(VaultException failure) {
    Throwable cause = failure.getCause();
    return failure.outcome() == VaultException.Outcome.UNKNOWN
            && (cause instanceof SocketTimeoutException || cause instanceof DeadlineCall.TimedOut)
        ? VaultException.connectionFailed(
            "%s. %s. If Vault can reach STS, check whether one of its audit devices is blocked"
                .formatted(
                    failure.messageWithoutAdvice().orElse(failure.getMessage()),
                    STS_UNREACHABLE_ADVICE),
            failure)
        : failure;
  }

  /** Returns an explanation if the login failed at STS, or empty if Vault itself rejected it. */
  static Optional<VaultException> explain(VaultResponse response, String regionAdvice) {
    if (response.status() == 504) {
      return Optional.of(response.toException(STS_UNREACHABLE_ADVICE));
    }
    String errors = String.join("; ", Json.textList(response.json().orElse(Json.of()), "errors"));
    // Vault retries STS's 429 and 5xx responses, and then reports them like a failed connection.
    if (errors.contains("error making request")) {
      String advice =
          "Vault couldn't reach AWS STS to verify the login, or STS was unavailable. If this persists, allow outbound HTTPS from every Vault node to STS, and check the auth mount's sts_endpoint. See docs/setup/login.md";
      return Optional.of(retryableError(response, advice));
    }
    Matcher stsError = STS_ERROR_PATTERN.matcher(errors);
    if (!stsError.find()) {
      return Optional.empty();
    }
    int status = Integer.parseInt(stsError.group(1));
    String code = Optional.ofNullable(stsError.group(2)).orElse("");
    if (status >= 500 || status == 429 || THROTTLING_CODES.contains(code)) {
      String advice = "AWS STS is throttling requests or is unavailable. Try again later";
      return Optional.of(retryableError(response, advice));
    }
    return Optional.of(
        switch (code) {
          case "ExpiredToken", "RequestExpired" ->
              retryableError(
                  response, "The signed login expired before AWS STS received it. Try again");
          case "SignatureDoesNotMatch", "InvalidClientTokenId" ->
              response.toException("AWS STS rejected the function's signature. " + regionAdvice);
          default ->
              response.toException(
                  "AWS STS rejected the request by which Vault verifies the login. Check the auth mount's sts_endpoint, and any proxy or VPC endpoint between Vault and STS");
        });
  }

  /** Unlike a password login, an {@code aws} login can be repeated without a lockout. */
  private static VaultException retryableError(VaultResponse response, String hint) {
    return VaultException.retryable(response.toException(hint).getMessage());
  }
}
