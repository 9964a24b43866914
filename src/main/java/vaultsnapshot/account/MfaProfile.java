package vaultsnapshot.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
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
  private static final String SERIAL = "mfa_serial";
  private static final String TERMINAL = "/dev/tty";
  private static final Duration RENEW_BEFORE_END = Duration.ofMinutes(1);

  /** A command has many clients, and AWS accepts each code only once. */
  private static final Map<String, MfaProfile> BY_NAME = new ConcurrentHashMap<>();

  private final Profile profile;
  private final AwsCredentialsProvider source;
  private Optional<Credentials> session = Optional.empty();

  private MfaProfile(Profile profile, AwsCredentialsProvider source) {
    this.profile = profile;
    this.source = source;
  }

  /** Returns the credentials of any profile, whether or not it needs a code. */
  static AwsCredentialsProvider credentials(String name) throws InvalidInputException {
    if (!needsCode(name)) {
      return ProfileCredentialsProvider.create(name);
    }
    Profile profile = AwsProfileChoice.profiles().profile(name).orElseThrow();
    AwsCredentialsProvider source = sourceOf(profile);
    return BY_NAME.computeIfAbsent(name, _ -> new MfaProfile(profile, source));
  }

  /** Whether the profile's role needs a code, or a role through which the profile reaches it. */
  static boolean needsCode(String name) throws InvalidInputException {
    ProfileFile file = AwsProfileChoice.profiles();
    Set<String> seen = new HashSet<>();
    boolean needsCode = false;
    Optional<Profile> next = file.profile(name);
    while (next.isPresent() && next.get().property(ProfileProperty.ROLE_ARN).isPresent()) {
      Profile role = next.get();
      if (!seen.add(role.name())) {
        // The SDK explains such a circle.
        return false;
      }
      needsCode |= role.property(SERIAL).isPresent();
      next =
          role.property(ProfileProperty.SOURCE_PROFILE)
              .filter(source -> !source.equals(role.name()))
              .flatMap(file::profile);
    }
    return needsCode;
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
      return credentials(source.get());
    }
    return () ->
        AwsBasicCredentials.create(
            required(role, ProfileProperty.AWS_ACCESS_KEY_ID),
            required(role, ProfileProperty.AWS_SECRET_ACCESS_KEY));
  }

  private static String required(Profile role, String property) {
    return role.property(property)
        .orElseThrow(() -> failure(role, "has no " + property + ".", Optional.empty()));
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
    Optional<String> serial = profile.property(SERIAL);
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
              ? "needs an MFA code, and there is no terminal to ask for it. Give the command the keys that this prints, and no profile: aws configure export-credentials --format env --profile "
                  + Printable.shellWord(profile.name())
              : "was refused its role (%s). Check the MFA code. Each code works only once."
                  .formatted(new AwsAnswer(refused).code());
      throw failure(profile, problem, Optional.of(refused));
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
            "Enter the 6 digits of the MFA code for %s: "
                .formatted(Printable.line(serial))
                .getBytes(UTF_8));
        typed = terminal.readLine();
      }
      return Optional.ofNullable(typed).map(String::strip);
    } catch (IOException noTerminal) {
      return Optional.empty();
    }
  }

  private static SdkClientException failure(
      Profile role, String problem, Optional<AwsServiceException> answer) {
    InvalidInputException explained =
        new InvalidInputException(
            "Settings", Printable.line("The AWS profile '%s' %s".formatted(role.name(), problem)));
    answer.ifPresent(explained::addSuppressed);
    return SdkClientException.create(explained.problems().getFirst(), explained);
  }
}
