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
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.services.sts.model.StsException;
import vaultsnapshot.core.errors.AwsAnswer;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;

/** Says why a profile gives no credentials, and how to log in again. */
final class LoginFailure {
  private static final int MAX_CAUSE_LENGTH = 600;

  private LoginFailure() {}

  /**
   * Returns a failure that can pass through the SDK's clients. {@code AwsSettingsError} finds the
   * message in it.
   *
   * @param problem continues the sentence "The AWS profile ..."
   */
  static SdkClientException of(String profile, String problem) {
    InvalidInputException explained =
        new InvalidInputException(
            "Configuration error",
            Printable.line("The AWS profile '%s' %s".formatted(profile, problem)));
    return SdkClientException.create(explained.problems().getFirst(), explained);
  }

  static SdkClientException explain(ProfileChain chain, RuntimeException failure) {
    if (failure instanceof SdkClientException explained
        && failure.getCause() instanceof InvalidInputException) {
      return explained;
    }
    if (!chain.hasOwnSource()) {
      return of(
          chain.name(),
          "has no credentials. Choose another profile, or run: aws configure"
              + option(chain.name()));
    }
    List<Throwable> causes = Failures.chain(failure);
    return of(
        chain.name(),
        "failed to provide credentials: %s. %s"
            .formatted(cause(chain, causes.getLast()), remedy(chain, causes)));
  }

  private static String cause(ProfileChain chain, Throwable root) {
    // The parser quotes what it has read, which can be a key.
    if (root.getClass().getName().contains(".jackson.")) {
      return "the credential data isn't valid JSON";
    }
    String text =
        switch (root) {
          case NoSuchFileException _ when chain.withIdentityCenter().isPresent() ->
              "you aren't logged in";
          case NoSuchFileException missing -> "the file " + missing.getFile() + " doesn't exist";
          case UnknownHostException _ ->
              "a host name can't be resolved (" + root.getMessage() + ")";
          case InterruptedException _ -> "the login was interrupted";
          case AwsServiceException refused -> new AwsAnswer(refused).describe();
          default -> Failures.message(root);
        };
    String line = text.strip().replaceAll("\\s+", " ").replaceFirst("\\.$", "");
    return line.length() > MAX_CAUSE_LENGTH ? line.substring(0, MAX_CAUSE_LENGTH) + ".." : line;
  }

  private static String remedy(ProfileChain chain, List<Throwable> causes) {
    if (causes.stream().anyMatch(LoginFailure::isOfNetwork)) {
      return "Check your network and HTTPS_PROXY.";
    }
    // If STS has answered, the login before the role has worked.
    return logInAgain(chain)
        .filter(_ -> causes.stream().noneMatch(StsException.class::isInstance))
        .orElse(
            "Check the profile's access keys and role. To test it, run: aws sts get-caller-identity"
                + option(chain.name()));
  }

  private static boolean isOfNetwork(Throwable cause) {
    return cause instanceof SocketException
        || cause instanceof UnknownHostException
        || cause instanceof InterruptedIOException
        || cause instanceof SSLException;
  }

  private static Optional<String> logInAgain(ProfileChain chain) {
    return chain
        .withIdentityCenter()
        .map(name -> "To log in, run: aws sso login" + option(name))
        .or(() ->
            chain
                .with(ProfileProperty.LOGIN_SESSION)
                .map(name -> "To log in, run: aws login" + option(name)))
        .or(() ->
            chain
                .with(ProfileProperty.CREDENTIAL_PROCESS)
                .map(name ->
                    "The profile '%s' gets its credentials from an external tool. Log in to that tool, or correct credential_process in your AWS config file."
                        .formatted(name)));
  }

  private static String option(String profile) {
    return " --profile " + Printable.shellWord(profile);
  }
}
