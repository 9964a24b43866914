package vaultsnapshot.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.AssumeRoleRequest;
import software.amazon.awssdk.services.sts.model.Credentials;
import vaultsnapshot.core.errors.AwsErrorResponse;
import vaultsnapshot.core.text.TerminalText;

/**
 * The credentials of a profile whose role needs an MFA code. The SDK ignores {@code mfa_serial}.
 * Like the AWS CLI, this class prompts on the terminal, even if the command's streams are
 * redirected.
 */
final class MfaCredentialsProvider implements AwsCredentialsProvider {
  private static final String TERMINAL_DEVICE = "/dev/tty";
  private static final Duration RENEWAL_MARGIN = Duration.ofMinutes(1);

  /** After a wrong code, the requests that were waiting for it fail, instead of each prompting. */
  private static final Duration SHARED_FAILURE_TIME = Duration.ofSeconds(1);

  private final String profile;
  private final String mfaSerial;
  private final AwsCredentialsProvider sourceProvider;
  private final StsClient sts;
  private final AssumeRoleRequest requestWithoutCode;
  private Optional<Credentials> session = Optional.empty();
  private Optional<Refusal> lastRefusal = Optional.empty();

  private record Refusal(SdkClientException failure, Instant sharedUntil) {}

  MfaCredentialsProvider(
      String profile,
      String mfaSerial,
      AwsCredentialsProvider sourceProvider,
      StsClient sts,
      AssumeRoleRequest requestWithoutCode) {
    this.profile = profile;
    this.mfaSerial = mfaSerial;
    this.sourceProvider = sourceProvider;
    this.sts = sts;
    this.requestWithoutCode = requestWithoutCode;
  }

  @Override
  public synchronized AwsCredentials resolveCredentials() {
    Instant renewalCutoff = Instant.now().plus(RENEWAL_MARGIN);
    if (session.isEmpty() || session.get().expiration().isBefore(renewalCutoff)) {
      session = Optional.of(assumeRole());
    }
    Credentials keys = session.get();
    return AwsSessionCredentials.create(
        keys.accessKeyId(), keys.secretAccessKey(), keys.sessionToken());
  }

  private Credentials assumeRole() {
    if (lastRefusal.isPresent() && Instant.now().isBefore(lastRefusal.get().sharedUntil())) {
      throw lastRefusal.get().failure();
    }
    // Get the source credentials cached first: they can prompt too, and the MFA code would expire
    // in the meantime.
    sourceProvider.resolveCredentials();
    AssumeRoleRequest.Builder request = requestWithoutCode.toBuilder();
    // Without a terminal, try without a code, because not every role requires MFA.
    Optional<String> code = askForCode();
    code.ifPresent(typedCode -> request.serialNumber(mfaSerial).tokenCode(typedCode));
    try {
      return sts.assumeRole(request.build()).credentials();
    } catch (AwsServiceException stsError) {
      if (AwsLoginErrors.isStsUnavailable(stsError)) {
        throw stsError;
      }
      String problem =
          code.isEmpty()
              ? "needs an MFA code, but there is no terminal to prompt for it. Instead of the profile, use the temporary credentials from: aws configure export-credentials --format env --profile "
                  + TerminalText.shellQuote(profile)
              : "couldn't assume its role (%s). Check the MFA code. Each code works only once."
                  .formatted(new AwsErrorResponse(stsError).codeOrStatus());
      SdkClientException failure = AwsLoginErrors.profileError(profile, problem);
      failure.addSuppressed(stsError);
      lastRefusal = Optional.of(new Refusal(failure, Instant.now().plus(SHARED_FAILURE_TIME)));
      throw failure;
    }
  }

  private Optional<String> askForCode() {
    try (RandomAccessFile terminal = new RandomAccessFile(TERMINAL_DEVICE, "rw")) {
      String typedCode = "";
      while (typedCode != null && !typedCode.strip().matches("\\d{6}")) {
        terminal.write(
            "Enter the 6-digit MFA code for %s: "
                .formatted(TerminalText.escapeLine(mfaSerial))
                .getBytes(UTF_8));
        typedCode = terminal.readLine();
      }
      return Optional.ofNullable(typedCode).map(String::strip);
    } catch (IOException noTerminal) {
      return Optional.empty();
    }
  }
}
