package vaultsnapshot.account;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;
import vaultsnapshot.core.errors.InvalidInputException;

/**
 * The credentials of one profile, and never those of another source. All clients of a command share
 * them, because a {@code credential_process} can ask for a password, and AWS accepts each MFA code
 * only once. The SDK's providers renew them before they expire.
 */
final class ProfileLogin implements AwsCredentialsProvider {
  private static final Map<String, ProfileLogin> BY_NAME = new HashMap<>();

  private final ProfileChain chain;
  private final AwsCredentialsProvider source;
  private boolean hasWorked;

  /** A login that has never worked isn't repeated. A renewal is, because AWS can be back soon. */
  private Optional<SdkClientException> firstFailure = Optional.empty();

  private ProfileLogin(ProfileChain chain, AwsCredentialsProvider source) {
    this.chain = chain;
    this.source = source;
  }

  /** Returns the login of a profile. It does nothing until it is asked for credentials. */
  static synchronized ProfileLogin of(String name) throws InvalidInputException {
    ProfileLogin login = BY_NAME.get(name);
    if (login == null) {
      ProfileChain chain = ProfileChain.of(name);
      login =
          new ProfileLogin(
              chain,
              chain.needsMfaCode()
                  ? MfaProfile.of(chain.profiles().getFirst())
                  : ProfileCredentialsProvider.create(name));
      BY_NAME.put(name, login);
    }
    return login;
  }

  @Override
  public synchronized AwsCredentials resolveCredentials() {
    if (firstFailure.isPresent()) {
      throw firstFailure.get();
    }
    try {
      AwsCredentials credentials = source.resolveCredentials();
      hasWorked = true;
      return credentials;
    } catch (RuntimeException failure) {
      // Each source of the SDK has other exceptions, also plain ones such as IllegalStateException.
      SdkClientException explained = LoginFailure.explain(chain, failure);
      firstFailure = Optional.of(explained).filter(_ -> !hasWorked);
      throw explained;
    }
  }
}
