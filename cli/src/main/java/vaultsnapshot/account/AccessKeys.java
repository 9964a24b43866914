package vaultsnapshot.account;

import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileProperty;

/** Reads static access keys from environment variables or a profile. */
final class AccessKeys {
  private AccessKeys() {}

  static Optional<AwsCredentials> toCredentials(Profile profile) {
    return toCredentials(
        profile.property(ProfileProperty.AWS_ACCESS_KEY_ID),
        profile.property(ProfileProperty.AWS_SECRET_ACCESS_KEY),
        profile.property(ProfileProperty.AWS_SESSION_TOKEN));
  }

  static Optional<AwsCredentials> toCredentials(
      Optional<String> id, Optional<String> secret, Optional<String> token) {
    if (id.isEmpty() || secret.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        token.orElse("").isEmpty()
            ? AwsBasicCredentials.create(id.get(), secret.get())
            : AwsSessionCredentials.create(id.get(), secret.get(), token.orElseThrow()));
  }
}
