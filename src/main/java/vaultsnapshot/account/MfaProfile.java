package vaultsnapshot.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.AssumeRoleRequest;
import software.amazon.awssdk.services.sts.model.Credentials;
import vaultsnapshot.core.config.AwsHttpClients;
import vaultsnapshot.core.errors.AwsAnswer;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;

/**
 * The credentials of a profile whose role needs an MFA code. The SDK ignores {@code mfa_serial}.
 * Like the AWS CLI, this class asks on the terminal, also if the command's streams are redirected.
 */
final class MfaProfile implements AwsCredentialsProvider {
  private static final String TERMINAL = "/dev/tty";
  private static final Duration RENEW_BEFORE_END = Duration.ofMinutes(1);

  private final Profile profile;
  private final AwsCredentialsProvider source;
  private Optional<Credentials> session = Optional.empty();

  private MfaProfile(Profile profile, AwsCredentialsProvider source) {
    this.profile = profile;
    this.source = source;
  }

  /** Returns the credentials of a role that needs a code, or is reached through such a role. */
  static MfaProfile of(Profile role) throws InvalidInputException {
    return new MfaProfile(role, sourceOf(role));
  }

  private static AwsCredentialsProvider sourceOf(Profile role) throws InvalidInputException {
    Optional<String> source = role.property(ProfileProperty.SOURCE_PROFILE);
    if (source.isEmpty()) {
      return switch (role.property(ProfileProperty.CREDENTIAL_SOURCE).orElse("")) {
        case "Ec2InstanceMetadata" -> InstanceProfileCredentialsProvider.create();
        case "EcsContainer" -> ContainerCredentialsProvider.builder().build();
        default -> EnvironmentVariableCredentialsProvider.create();
      };
    }
    if (!source.get().equals(role.name())) {
      return ProfileLogin.of(source.get());
    }
    return () ->
        AwsBasicCredentials.create(
            required(role, ProfileProperty.AWS_ACCESS_KEY_ID),
            required(role, ProfileProperty.AWS_SECRET_ACCESS_KEY));
  }

  private static String required(Profile role, String property) {
    return role.property(property)
        .orElseThrow(() -> LoginFailure.of(role.name(), "has no " + property + "."));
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
    AwsCredentials user = source.resolveCredentials();
    AssumeRoleRequest.Builder request =
        AssumeRoleRequest.builder()
            .roleArn(required(profile, ProfileProperty.ROLE_ARN))
            .roleSessionName(
                profile.property(ProfileProperty.ROLE_SESSION_NAME).orElse("vault-snapshot"));
    profile.property(ProfileProperty.EXTERNAL_ID).ifPresent(request::externalId);
    profile
        .property(ProfileProperty.DURATION_SECONDS)
        .filter(seconds -> seconds.matches("\\d{1,6}"))
        .ifPresent(seconds -> request.durationSeconds(Integer.valueOf(seconds)));

    // Without a terminal, the request goes out without a code: not each role insists on one.
    Optional<String> serial = profile.property(ProfileChain.MFA_SERIAL);
    Optional<String> code = serial.flatMap(MfaProfile::askForCode);
    code.ifPresent(typed -> request.serialNumber(serial.orElseThrow()).tokenCode(typed));
    try (StsClient sts =
        StsClient.builder()
            .region(Region.of(region()))
            .httpClientBuilder(AwsHttpClients.builder())
            .credentialsProvider(StaticCredentialsProvider.create(user))
            .build()) {
      return sts.assumeRole(request.build()).credentials();
    } catch (AwsServiceException refused) {
      String problem =
          serial.isPresent() && code.isEmpty()
              ? "needs an MFA code, but there is no terminal to prompt for it. Instead of the profile, use the temporary credentials from: aws configure export-credentials --format env --profile "
                  + Printable.shellWord(profile.name())
              : "couldn't assume its role (%s). Check the MFA code. Each code works only once."
                  .formatted(new AwsAnswer(refused).code());
      SdkClientException failure = LoginFailure.of(profile.name(), problem);
      failure.addSuppressed(refused);
      throw failure;
    }
  }

  private String region() {
    return SdkSystemSetting.AWS_REGION
        .getStringValue()
        .filter(region -> !region.isBlank())
        .or(() -> profile.property(ProfileProperty.REGION))
        .orElse(Region.US_EAST_1.id());
  }

  private static Optional<String> askForCode(String serial) {
    try (RandomAccessFile terminal = new RandomAccessFile(TERMINAL, "rw")) {
      String typed = "";
      while (typed != null && !typed.strip().matches("\\d{6}")) {
        terminal.write(
            "Enter the 6-digit MFA code for %s: "
                .formatted(Printable.line(serial))
                .getBytes(UTF_8));
        typed = terminal.readLine();
      }
      return Optional.ofNullable(typed).map(String::strip);
    } catch (IOException noTerminal) {
      return Optional.empty();
    }
  }
}
