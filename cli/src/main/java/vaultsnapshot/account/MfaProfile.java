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
import vaultsnapshot.core.text.Printable;

/**
 * The credentials of a profile whose role needs an MFA code. The SDK ignores {@code mfa_serial}.
 * Like the AWS CLI, this class prompts on the terminal, even if the command's streams are
 * redirected.
 */
final class MfaProfile implements AwsCredentialsProvider {
  private static final String TERMINAL = "/dev/tty";
  private static final Duration RENEW_BEFORE_END = Duration.ofMinutes(1);

  private final String profile;
  private final String serial;
  private final AwsCredentialsProvider source;
  private final StsClient sts;
  private final AssumeRoleRequest withoutCode;
  private Optional<Credentials> session = Optional.empty();

  MfaProfile(
      String profile,
      String serial,
      AwsCredentialsProvider source,
      StsClient sts,
      AssumeRoleRequest withoutCode) {
    this.profile = profile;
    this.serial = serial;
    this.source = source;
    this.sts = sts;
    this.withoutCode = withoutCode;
  }

  @Override
  public synchronized AwsCredentials resolveCredentials() {
    Instant soon = Instant.now().plus(RENEW_BEFORE_END);
    if (session.isEmpty() || session.get().expiration().isBefore(soon)) {
      session = Optional.of(assumeRole());
    }
    Credentials keys = session.get();
    return AwsSessionCredentials.create(
        keys.accessKeyId(), keys.secretAccessKey(), keys.sessionToken());
  }

  private Credentials assumeRole() {
    // Resolve the source credentials first: they can prompt too, and the MFA code would expire in
    // the meantime.
    source.resolveCredentials();
    AssumeRoleRequest.Builder request = withoutCode.toBuilder();
    // Without a terminal, try without a code, because not every role requires MFA.
    Optional<String> code = askForCode(serial);
    code.ifPresent(typed -> request.serialNumber(serial).tokenCode(typed));
    try {
      return sts.assumeRole(request.build()).credentials();
    } catch (AwsServiceException refused) {
      if (LoginFailure.isStsUnavailable(refused)) {
        throw refused;
      }
      String problem =
          code.isEmpty()
              ? "needs an MFA code, but there is no terminal to prompt for it. Instead of the profile, use the temporary credentials from: aws configure export-credentials --format env --profile "
                  + Printable.shellWord(profile)
              : "couldn't assume its role (%s). Check the MFA code. Each code works only once."
                  .formatted(new AwsErrorResponse(refused).code());
      SdkClientException failure = LoginFailure.of(profile, problem);
      failure.addSuppressed(refused);
      throw failure;
    }
  }

  private static Optional<String> askForCode(String serial) {
    try (RandomAccessFile terminal = new RandomAccessFile(TERMINAL, "rw")) {
      String typed = "";
      while (typed != null && !typed.strip().matches("\\d{6}")) {
        terminal.write(
            "Enter the 6-digit MFA code for %s: "
                .formatted(Printable.escapeLine(serial))
                .getBytes(UTF_8));
        typed = terminal.readLine();
      }
      return Optional.ofNullable(typed).map(String::strip);
    } catch (IOException noTerminal) {
      return Optional.empty();
    }
  }
}
