package vaultsnapshot.account;

import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.InstanceProfileRegionProvider;
import vaultsnapshot.core.config.ProxySettings;
import vaultsnapshot.core.config.SecretLookalikes;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;

/**
 * Creates a command's AWS sessions, and reads no file until one is needed. It chooses the profile
 * as SAM does: {@code --profile}, then samconfig.toml, then the shell. Otherwise, {@code setup} and
 * {@code sam deploy} could use different accounts. The callers choose the Region in the same order,
 * from {@link #regionOption}, samconfig.toml and {@link #configuredRegion}.
 */
public final class AwsSessions {
  private record SessionKey(Optional<String> profile, String region) {}

  private final AwsVariables variables;
  private final CredentialProviders providers;
  private final Map<SessionKey, AwsSession> sessions = new HashMap<>();
  private Optional<ProfileFiles> files = Optional.empty();
  private Optional<ClockCheck> clockCheck = Optional.empty();
  private volatile Optional<String> profileOption = Optional.empty();
  private volatile Optional<String> regionOption = Optional.empty();

  private Consumer<String> onWarning = _ -> {};

  public AwsSessions(Map<String, String> variables) {
    this.variables = new AwsVariables(variables);
    this.providers = new CredentialProviders(this.variables);
  }

  /** Call this with {@code --profile} and {@code --region} before the command runs. */
  public void useOptions(Optional<String> profile, Optional<String> region) {
    profileOption = profile;
    regionOption = region;
  }

  /**
   * Warns once if AWS's time differs from {@code clock}, and once if requests to AWS bypass a SOCKS
   * proxy. Call this before the first session.
   */
  public synchronized void enableWarnings(InstantSource clock, Consumer<String> onWarning) {
    clockCheck = Optional.of(new ClockCheck(clock, onWarning));
    this.onWarning = onWarning;
  }

  public Optional<String> profileOption() {
    return profileOption;
  }

  public Optional<String> regionOption() {
    return regionOption;
  }

  /** Returns {@code --profile} and {@code --region} as given, each with a leading space. */
  public String optionsToSuggest() {
    return profileOption.map(name -> " --profile " + TerminalText.shellQuote(name)).orElse("")
        + regionOption.map(name -> " --region " + TerminalText.shellQuote(name)).orElse("");
  }

  /**
   * Returns the Region from {@code --region}, the environment or the AWS profile, in that order.
   * {@code samProfile} is the AWS profile that samconfig.toml specifies, if any.
   */
  public Optional<String> configuredRegion(Optional<String> samProfile)
      throws InvalidInputException {
    String profile = requireProfile(profileOption.or(() -> samProfile));
    Optional<String> profileRegion = files().setting(profile, ProfileProperty.REGION);
    // A Region becomes part of host names, and so of errors and DNS queries.
    if (regionOption.isEmpty()
        && variables.region().filter(SecretLookalikes::mayBeSecret).isPresent()) {
      throw new InvalidInputException(
          "Configuration error",
          "AWS_REGION or AWS_DEFAULT_REGION looks like a secret. Set it to a Region such as eu-central-1.");
    }
    return regionOption.or(variables::region).or(() -> profileRegion);
  }

  /** Returns {@link #configuredRegion}, or else the Region of this EC2 instance. */
  public Optional<String> configuredOrEc2Region(Optional<String> samProfile)
      throws InvalidInputException {
    Optional<String> region = configuredRegion(samProfile);
    if (region.isPresent() || !variables.allowsInstanceMetadata()) {
      return region;
    }
    try {
      // Wrap the provider in a chain, which turns each of its failures into an SdkClientException.
      return Optional.of(
          new AwsRegionProviderChain(new InstanceProfileRegionProvider()).getRegion().id());
    } catch (SdkClientException noInstanceRegion) {
      return Optional.empty();
    }
  }

  /**
   * Returns the session for a Region, without fetching credentials. All sessions of a profile share
   * their credentials, so STS is called in the Region of the profile's first session.
   */
  public synchronized AwsSession session(Optional<String> samProfile, String region)
      throws InvalidInputException {
    Optional<String> chosenName = profileOption.or(() -> samProfile);
    SessionKey key = new SessionKey(chosenName, region);
    AwsSession session = sessions.get(key);
    if (session == null) {
      String profile = requireProfile(chosenName);
      ClientSettings settings =
          new ClientSettings(
              variables,
              files(),
              profile,
              region,
              CaBundle.loadTrustManagers(variables, files(), profile),
              clockCheck);
      session =
          new AwsSession(
              settings,
              chosenName.isPresent()
                  ? providers.forProfile(settings)
                  : providers.defaultProvider(settings));
      if (sessions.isEmpty()) {
        warnIfSocksProxy();
      }
      sessions.put(key, session);
    }
    return session;
  }

  private void warnIfSocksProxy() {
    Optional<String> proxy = variables.get("HTTPS_PROXY").or(() -> variables.get("https_proxy"));
    if (proxy.filter(ProxySettings::isSocksUrl).isPresent()) {
      onWarning.accept(
          "Warning: Requests to AWS don't use the SOCKS proxy in HTTPS_PROXY. To use it only for Vault, and clear this warning, set VAULT_PROXY_ADDR instead.");
    }
  }

  /**
   * Returns the name of the AWS profile to use, and rejects a profile that doesn't exist.
   * Otherwise, a typo would fall back to this machine's IAM role, which may be in another account.
   */
  private String requireProfile(Optional<String> chosenName) throws InvalidInputException {
    String name = chosenName.orElse(variables.profile());
    Set<String> names = new TreeSet<>(files().mergedFile().profiles().keySet());
    // The shell's profile may be missing if it is the default, or variables supply the credentials.
    boolean mayBeMissing =
        chosenName.isEmpty() && (name.equals("default") || providers.environmentHasCredentials());
    if (mayBeMissing || names.contains(name)) {
      return name;
    }
    String problem;
    if (!name.matches("[\\w/.%@:+-]*")) {
      problem =
          "has a name that the AWS SDK for Java can't read. Rename the profile, using only letters, digits, dashes and underscores.";
    } else if (names.isEmpty()) {
      problem = "doesn't exist. You have no profiles. Create one with 'aws configure'.";
    } else {
      problem = "doesn't exist. Your profiles are: " + InputProblems.joinFirstTen(names, ", ");
    }
    throw new InvalidInputException(
        "Configuration error",
        TerminalText.escapeLine(
            "The AWS profile %s from %s %s"
                .formatted(
                    SecretLookalikes.quoteOrHide(name), profileOrigin(chosenName), problem)));
  }

  private synchronized ProfileFiles files() throws InvalidInputException {
    if (files.isEmpty()) {
      files = Optional.of(ProfileFiles.read(variables));
    }
    return files.orElseThrow();
  }

  private String profileOrigin(Optional<String> chosenName) {
    if (chosenName.isPresent()) {
      return profileOption.isPresent() ? "--profile" : "samconfig.toml";
    }
    return variables.get("AWS_DEFAULT_PROFILE").isPresent() ? "AWS_DEFAULT_PROFILE" : "AWS_PROFILE";
  }
}
