package vaultsnapshot.account;

import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.sts.model.RegionDisabledException;
import software.amazon.awssdk.services.sts.model.StsException;
import vaultsnapshot.account.ProfileChain.CredentialKind;
import vaultsnapshot.core.errors.AwsErrorResponse;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;

/** Explains why a profile failed to provide credentials, and how to log in again. */
final class AwsLoginErrors {
  private static final int MAX_CAUSE_LENGTH = 600;

  private AwsLoginErrors() {}

  /**
   * Returns an exception of a type that the SDK's clients pass on, for {@code AwsSettingsError} to
   * unwrap. {@code problem} is the rest of a sentence that begins "The AWS profile 'NAME'".
   */
  static SdkClientException profileError(String profile, String problem) {
    return configurationError("The AWS profile '%s' %s".formatted(profile, problem));
  }

  private static SdkClientException configurationError(String message) {
    InvalidInputException invalid =
        new InvalidInputException("Configuration error", TerminalText.escapeLine(message));
    return SdkClientException.create(invalid.problems().getFirst(), invalid);
  }

  static SdkClientException noCredentialsError(String profile) {
    return profileError(
        profile,
        "has no credentials. Choose another profile, or run: aws configure"
            + profileOption(profile));
  }

  static SdkClientException webIdentityError(RuntimeException failure) {
    String cause =
        describeCause(CredentialKind.WEB_IDENTITY, Failures.causeChain(failure).getLast());
    String advice =
        connectionAdvice(failure)
            .orElse("Correct or unset AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ROLE_ARN.");
    return configurationError(
        "The web identity in your environment failed to provide AWS credentials: %s. %s"
            .formatted(cause, advice));
  }

  static SdkClientException explain(ProfileChain chain, RuntimeException failure) {
    List<Throwable> causes = Failures.causeChain(failure);
    if (causes.getLast() instanceof InvalidInputException invalid) {
      return SdkClientException.create(invalid.problems().getFirst(), invalid);
    }
    String cause = describeCause(chain.loginLink().kind(), causes.getLast());
    String advice = connectionAdvice(failure).orElse(profileAdvice(chain, causes));
    return profileError(
        chain.requestedProfile(), "failed to provide credentials: " + cause + ". " + advice);
  }

  /** Returns whether STS is down or disabled in the Region, so that no credentials would work. */
  static boolean isStsUnavailable(Throwable cause) {
    return cause instanceof RegionDisabledException
        || (cause instanceof StsException error && error.statusCode() >= 500);
  }

  private static String describeCause(CredentialKind kind, Throwable rootCause) {
    // The JSON parser's message quotes its input, which can contain a secret access key.
    if (rootCause.getClass().getName().contains(".jackson.")) {
      return "the credential data isn't valid JSON";
    }
    String text =
        switch (rootCause) {
          case NoSuchFileException _ when kind == CredentialKind.IDENTITY_CENTER ->
              "you aren't logged in";
          case NoSuchFileException missing -> "the file " + missing.getFile() + " doesn't exist";
          case UnknownHostException _ ->
              "a host name can't be resolved (" + rootCause.getMessage() + ")";
          case InterruptedException _ -> "the login was interrupted";
          case AwsServiceException serviceError -> new AwsErrorResponse(serviceError).describe();
          default -> Failures.message(rootCause);
        };
    String line = text.strip().replaceAll("\\s+", " ").replaceFirst("\\.$", "");
    // Two dots are enough, because the callers add a period.
    return line.length() > MAX_CAUSE_LENGTH ? line.substring(0, MAX_CAUSE_LENGTH) + ".." : line;
  }

  private static Optional<String> connectionAdvice(RuntimeException failure) {
    List<Throwable> causes = Failures.causeChain(failure);
    if (causes.stream().anyMatch(AwsLoginErrors::isStsUnavailable)) {
      return Optional.of(
          "STS is unavailable in this Region. Retry, or choose another Region with --region.");
    }
    if (causes.stream().anyMatch(AwsLoginErrors::isNetworkFailure)) {
      return Optional.of(
          CaBundle.adviceFor(failure).orElse("Check the Region, your network and HTTPS_PROXY."));
    }
    return Optional.empty();
  }

  private static String profileAdvice(ProfileChain chain, List<Throwable> causes) {
    String generalAdvice =
        "Check the profile's access keys and role. To test it, run: aws sts get-caller-identity"
            + profileOption(chain.requestedProfile());
    // An error from STS means that the login worked, and only assuming the role failed.
    if (causes.stream().anyMatch(StsException.class::isInstance)) {
      return generalAdvice;
    }

    String name = chain.loginLink().profile();
    return switch (chain.loginLink().kind()) {
      case IDENTITY_CENTER -> "To log in, run: aws sso login" + profileOption(name);
      case AWS_LOGIN -> "To log in, run: aws login" + profileOption(name);
      case PROCESS ->
          "The profile '%s' gets its credentials from an external tool. Log in to that tool, or correct credential_process in your AWS config file."
              .formatted(name);
      default -> generalAdvice;
    };
  }

  private static boolean isNetworkFailure(Throwable cause) {
    return cause instanceof SocketException
        || cause instanceof UnknownHostException
        || cause instanceof InterruptedIOException
        || cause instanceof SSLException;
  }

  private static String profileOption(String profile) {
    return " --profile " + TerminalText.shellQuote(profile);
  }
}
