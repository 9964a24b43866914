package vaultsnapshot.account;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileProperty;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * A profile, followed by those through which it reaches its role ({@code source_profile}).
 *
 * @param profiles empty if the profile doesn't exist
 * @param isCircle whether the profiles are each other's sources. The SDK explains that
 */
record ProfileChain(String name, List<Profile> profiles, boolean isCircle) {
  static final String MFA_SERIAL = "mfa_serial";

  private static final String[] IDENTITY_CENTER = {
    "sso_session",
    ProfileProperty.SSO_START_URL,
    ProfileProperty.SSO_ACCOUNT_ID,
    ProfileProperty.SSO_ROLE_NAME
  };

  static ProfileChain of(String name) throws InvalidInputException {
    ProfileFile file = AwsProfileChoice.profiles();
    List<Profile> profiles = new ArrayList<>();
    Optional<Profile> next = file.profile(name);
    while (next.isPresent() && !profiles.contains(next.get())) {
      Profile profile = next.get();
      profiles.add(profile);
      next =
          profile
              .property(ProfileProperty.SOURCE_PROFILE)
              .filter(source -> isRole(profile) && !source.equals(profile.name()))
              .flatMap(file::profile);
    }
    return new ProfileChain(name, profiles, next.isPresent());
  }

  /** Whether the profile says where its credentials come from, and not only a Region or such. */
  boolean hasOwnSource() {
    return !profiles.isEmpty()
        && (has(profiles.getFirst(), IDENTITY_CENTER)
            || has(
                profiles.getFirst(),
                ProfileProperty.ROLE_ARN,
                ProfileProperty.LOGIN_SESSION,
                ProfileProperty.CREDENTIAL_PROCESS,
                ProfileProperty.AWS_ACCESS_KEY_ID,
                ProfileProperty.AWS_SECRET_ACCESS_KEY,
                ProfileProperty.AWS_SESSION_TOKEN));
  }

  /** Whether the profile reaches a role from other credentials, and not from a web identity. */
  boolean assumesRole() {
    return !profiles.isEmpty()
        && isRole(profiles.getFirst())
        && !has(profiles.getFirst(), ProfileProperty.WEB_IDENTITY_TOKEN_FILE);
  }

  boolean needsMfaCode() {
    return !isCircle
        && profiles.stream().anyMatch(profile -> isRole(profile) && has(profile, MFA_SERIAL));
  }

  /** Returns the profile with which a person logs in to IAM Identity Center. */
  Optional<String> withIdentityCenter() {
    return with(IDENTITY_CENTER);
  }

  /** Returns the first profile that has one of these settings. */
  Optional<String> with(String... settings) {
    return profiles.stream().filter(one -> has(one, settings)).map(Profile::name).findFirst();
  }

  private static boolean isRole(Profile profile) {
    return has(profile, ProfileProperty.ROLE_ARN);
  }

  private static boolean has(Profile profile, String... settings) {
    return Stream.of(settings).anyMatch(profile.properties()::containsKey);
  }

  /** The profiles contain keys. */
  @Override
  public String toString() {
    return name;
  }
}
