package vaultsnapshot.account;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import vaultsnapshot.core.errors.AwsSettingsError;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Printable;

/**
 * Chooses the AWS profile and Region of this process in the same order as SAM: the options, then
 * samconfig.toml, then the shell. Otherwise, {@code setup} and {@code sam deploy} could use
 * different accounts.
 */
public final class AwsProfileChoice {
  private static volatile Optional<String> typedProfile = Optional.empty();
  private static volatile Optional<String> typedRegion = Optional.empty();
  private static Optional<AwsCredentialsProvider> shellCredentials = Optional.empty();

  private AwsProfileChoice() {}

  /** Lets the SDK follow the variables that SAM reads and the SDK doesn't. */
  public static void useVariables(Map<String, String> variables) {
    String region = variables.getOrDefault("AWS_DEFAULT_REGION", "");
    if (variables.getOrDefault("AWS_REGION", "").isBlank() && !region.isBlank()) {
      System.setProperty("aws.region", region);
    }
    // For SAM, this one wins over AWS_PROFILE.
    String profile = variables.getOrDefault("AWS_DEFAULT_PROFILE", "");
    if (!profile.isBlank()) {
      System.setProperty("aws.profile", profile);
    }
  }

  /** Uses the values of {@code --profile} and {@code --region} for all requests. */
  public static void useOptions(Optional<String> profile, Optional<String> region) {
    typedProfile = profile;
    typedRegion = region;
    profile.ifPresent(name -> System.setProperty("aws.profile", name));
    region.ifPresent(name -> System.setProperty("aws.region", name));
  }

  public static Optional<String> typedProfile() {
    return typedProfile;
  }

  public static Optional<String> typedRegion() {
    return typedRegion;
  }

  /** Returns the options that were typed, each after a blank, for a command that we suggest. */
  public static String typedOptions() {
    return typedProfile.map(name -> " --profile " + Printable.shellWord(name)).orElse("")
        + typedRegion.map(name -> " --region " + Printable.shellWord(name)).orElse("");
  }

  /**
   * Returns the Region of the option, the shell or the profile.
   *
   * @param configured the profile in samconfig.toml
   */
  public static Optional<String> region(Optional<String> configured) throws InvalidInputException {
    Optional<String> chosen = typedProfile.or(() -> configured);
    requireProfile(chosen);
    DefaultAwsRegionProviderChain.Builder regions = DefaultAwsRegionProviderChain.builder();
    chosen.ifPresent(regions::profileName);
    try {
      return Optional.of(regions.build().getRegion().id());
    } catch (SdkClientException none) {
      return Optional.empty();
    }
  }

  /**
   * Like {@link #credentials}, but gets them at once, so that a login that has expired doesn't look
   * like a failed request.
   */
  public static AwsCredentialsProvider logIn(Optional<String> configured)
      throws InvalidInputException {
    AwsCredentialsProvider credentials = credentials(configured);
    try {
      credentials.resolveCredentials();
      return credentials;
    } catch (SdkException failure) {
      throw new InvalidInputException(
          "Configuration error",
          AwsSettingsError.explain(failure).orElse(Failures.sentence(failure)));
    }
  }

  /**
   * Returns the credentials, which all clients share. A profile of the option or the file wins over
   * keys in the variables, these win over the shell's profile, and that wins over this machine's
   * role.
   *
   * @param configured the profile in samconfig.toml
   */
  public static AwsCredentialsProvider credentials(Optional<String> configured)
      throws InvalidInputException {
    Optional<String> chosen = typedProfile.or(() -> configured);
    requireProfile(chosen);
    return chosen.isPresent() ? ProfileLogin.of(chosen.get()) : shellCredentials();
  }

  private static synchronized AwsCredentialsProvider shellCredentials()
      throws InvalidInputException {
    if (shellCredentials.isEmpty()) {
      AwsCredentialsProvider found = findShellCredentials();
      // A client closes a provider that can be closed, but the next client still needs it.
      shellCredentials = Optional.of(() -> found.resolveCredentials());
    }
    return shellCredentials.orElseThrow();
  }

  /** After a profile has failed, the SDK's default chain would go on to this machine's role. */
  private static AwsCredentialsProvider findShellCredentials() throws InvalidInputException {
    if (!ProfileChain.of(shellProfile()).hasOwnSource()) {
      return DefaultCredentialsProvider.builder().build();
    }
    AwsCredentialsProviderChain.Builder chain =
        AwsCredentialsProviderChain.builder()
            .addCredentialsProvider(SystemPropertyCredentialsProvider.create())
            .addCredentialsProvider(EnvironmentVariableCredentialsProvider.create());
    // For SAM, a profile's role wins over a web identity in the variables. Its other logins don't.
    if (!ProfileChain.of(shellProfile()).assumesRole()) {
      chain.addCredentialsProvider(WebIdentityTokenFileCredentialsProvider.create());
    }
    AwsCredentialsProvider variables = chain.build();
    try {
      variables.resolveCredentials();
      return variables;
    } catch (SdkClientException none) {
      return ProfileLogin.of(shellProfile());
    }
  }

  /** With a misspelled name, the SDK would go on to this machine's role, in whatever account. */
  private static void requireProfile(Optional<String> chosen) throws InvalidInputException {
    if (chosen.isEmpty() && (shellHasKeys() || shellProfile().equals("default"))) {
      return;
    }
    String name = chosen.orElse(shellProfile());
    Set<String> known = new TreeSet<>(profiles().profiles().keySet());
    if (!known.contains(name)) {
      throw new InvalidInputException(
          "Configuration error",
          Printable.line(
              "The AWS profile '%s' from %s doesn't exist. %s"
                  .formatted(
                      name,
                      origin(chosen),
                      known.isEmpty()
                          ? "You have no profiles. Create one with 'aws configure'."
                          : "Your profiles are: " + Problems.firstOf(known, ", "))));
    }
  }

  static ProfileFile profiles() throws InvalidInputException {
    try {
      return ProfileFile.defaultProfileFile();
    } catch (IllegalArgumentException | IllegalStateException malformed) {
      throw new InvalidInputException(
          "Configuration error",
          "~/.aws/config or ~/.aws/credentials can't be read: " + malformed.getMessage());
    }
  }

  private static String origin(Optional<String> chosen) {
    if (chosen.isPresent()) {
      return typedProfile.isPresent() ? "--profile" : "samconfig.toml";
    }
    return System.getProperty("aws.profile") == null ? "AWS_PROFILE" : "AWS_DEFAULT_PROFILE";
  }

  private static String shellProfile() {
    return ProfileFileSystemSetting.AWS_PROFILE
        .getStringValue()
        .filter(name -> !name.isBlank())
        .orElse("default");
  }

  private static boolean shellHasKeys() {
    return Stream.of(
            SdkSystemSetting.AWS_ACCESS_KEY_ID, SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE)
        .anyMatch(setting -> !setting.getStringValue().orElse("").isBlank());
  }
}
