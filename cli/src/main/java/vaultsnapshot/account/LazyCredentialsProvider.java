package vaultsnapshot.account;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

/**
 * Creates the SDK's provider for a profile, web identity or machine role on first use. That one
 * caches and renews the credentials. All clients of a command share it, because a {@code
 * credential_process} can ask for a password, and AWS accepts each MFA code only once.
 */
final class LazyCredentialsProvider implements AwsCredentialsProvider {
  private final Supplier<AwsCredentialsProvider> factory;
  private Optional<AwsCredentialsProvider> delegate = Optional.empty();

  /**
   * The failure of the first attempt to get credentials, which is rethrown instead of trying again.
   * A failed renewal isn't stored, because AWS may recover soon.
   */
  private Optional<RuntimeException> firstFailure = Optional.empty();

  LazyCredentialsProvider(Supplier<AwsCredentialsProvider> factory) {
    this.factory = factory;
  }

  @Override
  public synchronized AwsCredentials resolveCredentials() {
    if (delegate.isPresent()) {
      return delegate.get().resolveCredentials();
    }
    if (firstFailure.isPresent()) {
      throw firstFailure.get();
    }
    try {
      AwsCredentialsProvider provider = factory.get();
      AwsCredentials credentials = provider.resolveCredentials();
      delegate = Optional.of(provider);
      return credentials;
    } catch (RuntimeException failure) {
      firstFailure = Optional.of(failure);
      throw failure;
    }
  }

  /**
   * Returns a provider that replaces any failure with an explanation. Each SDK provider throws
   * different exceptions, including generic ones such as IllegalStateException.
   */
  AwsCredentialsProvider withFailureExplanation(
      Function<RuntimeException, SdkClientException> explainer) {
    return () -> {
      try {
        return resolveCredentials();
      } catch (RuntimeException failure) {
        throw explainer.apply(failure);
      }
    };
  }
}
