package vaultsnapshot.account;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileProperty;

/**
 * An AWS profile, followed by its chain of {@code source_profile} references.
 *
 * @param links the profiles in the chain, each with its source of credentials, starting with the
 *     named profile. The list is empty if that profile doesn't exist, and ends early at a missing
 *     or circular {@code source_profile}
 */
record ProfileChain(String requestedProfile, List<Link> links) {
  /**
   * Where a profile's credentials come from. If a profile configures several sources, the AWS CLI
   * uses the first in this order.
   */
  enum CredentialKind {
    ROLE,
    WEB_IDENTITY,
    IDENTITY_CENTER,
    CREDENTIALS_FILE,
    AWS_LOGIN,
    PROCESS,
    CONFIG_FILE,
    NONE
  }

  record Link(String profile, CredentialKind kind) {}

  static ProfileChain of(ProfileFiles files, String name) {
    List<Link> links = new ArrayList<>();
    Optional<Profile> nextProfile = files.mergedFile().profile(name);
    while (nextProfile.isPresent()) {
      Profile profile = nextProfile.get();
      // In a source profile, access keys take precedence over a role. This lets a profile with both
      // name itself as its source_profile.
      boolean usesRole = canAssumeRole(profile) && (links.isEmpty() || !hasAccessKeys(profile));
      Link link = new Link(profile.name(), usesRole ? CredentialKind.ROLE : kindOf(files, profile));
      if (links.contains(link)) {
        break;
      }
      links.add(link);
      Optional<String> sourceName = profile.property(ProfileProperty.SOURCE_PROFILE);
      nextProfile = usesRole ? sourceName.flatMap(files.mergedFile()::profile) : Optional.empty();
    }
    return new ProfileChain(name, List.copyOf(links));
  }

  Link first() {
    return links.isEmpty() ? new Link(requestedProfile, CredentialKind.NONE) : links.getFirst();
  }

  /** Returns the profile that provides the initial credentials, and that the user logs in to. */
  Link loginLink() {
    return links.isEmpty() ? first() : links.getLast();
  }

  /** Returns the chain without its first profile, or nothing if that has no source profile. */
  Optional<ProfileChain> sourceChain() {
    return links.size() < 2
        ? Optional.empty()
        : Optional.of(new ProfileChain(links.get(1).profile(), links.subList(1, links.size())));
  }

  private static CredentialKind kindOf(ProfileFiles files, Profile profile) {
    Optional<Profile> inCredentialsFile = files.credentialsFile().profile(profile.name());
    if (hasAnySetting(profile, ProfileProperty.ROLE_ARN)
        && hasAnySetting(profile, ProfileProperty.WEB_IDENTITY_TOKEN_FILE)) {
      return CredentialKind.WEB_IDENTITY;
    } else if (hasAnySetting(
        profile, ProfileProperty.SSO_ACCOUNT_ID, ProfileProperty.SSO_ROLE_NAME)) {
      return CredentialKind.IDENTITY_CENTER;
    } else if (inCredentialsFile.flatMap(AccessKeys::toCredentials).isPresent()) {
      return CredentialKind.CREDENTIALS_FILE;
    } else if (hasAnySetting(profile, ProfileProperty.LOGIN_SESSION)) {
      return CredentialKind.AWS_LOGIN;
    } else if (hasAnySetting(profile, ProfileProperty.CREDENTIAL_PROCESS)) {
      return CredentialKind.PROCESS;
    } else if (hasAccessKeys(profile)
        || hasAnySetting(profile, ProfileProperty.AWS_SESSION_TOKEN)) {
      return CredentialKind.CONFIG_FILE;
    }
    // An incomplete SSO or role profile must fail, and not fall back to this machine's IAM role.
    if (hasAnySetting(profile, "sso_session", ProfileProperty.SSO_START_URL)) {
      return CredentialKind.IDENTITY_CENTER;
    }
    return hasAnySetting(profile, ProfileProperty.ROLE_ARN)
        ? CredentialKind.ROLE
        : CredentialKind.NONE;
  }

  private static boolean canAssumeRole(Profile profile) {
    return hasAnySetting(profile, ProfileProperty.ROLE_ARN)
        && hasAnySetting(profile, ProfileProperty.SOURCE_PROFILE, ProfileProperty.CREDENTIAL_SOURCE)
        && !hasAnySetting(profile, ProfileProperty.WEB_IDENTITY_TOKEN_FILE);
  }

  private static boolean hasAccessKeys(Profile profile) {
    return hasAnySetting(
        profile, ProfileProperty.AWS_ACCESS_KEY_ID, ProfileProperty.AWS_SECRET_ACCESS_KEY);
  }

  private static boolean hasAnySetting(Profile profile, String... settings) {
    return Stream.of(settings).anyMatch(profile.properties()::containsKey);
  }
}
