package vaultsnapshot.core.aws;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Installs the Amazon Corretto Crypto Provider. Lambda's JVM uses only the C1 JIT compiler, with
 * which the JDK's own SHA-256 and AES-GCM take about twelve times as much CPU.
 */
public final class NativeCrypto {
  private NativeCrypto() {}

  /**
   * Installs the provider. Call this before the first TLS connection. If there is no native library
   * for this machine, the JDK's own crypto stays in use.
   */
  public static void install() {
    if (System.getProperty("os.arch").equals("aarch64")) {
      // The provider's bundled library is for x86-64. The one for ARM is on the library path.
      System.setProperty("com.amazon.corretto.crypto.provider.useExternalLib", "true");
    }
    Security.insertProviderAt(new FilteredProvider(AmazonCorrettoCryptoProvider.INSTANCE), 1);
  }

  /** Returns whether the provider is installed, and its native library works. */
  public static boolean isActive() {
    return describeProvider().startsWith(AmazonCorrettoCryptoProvider.PROVIDER_NAME);
  }

  /** Returns the name and version of the provider that computes SHA-256. */
  public static String describeProvider() {
    try {
      Provider provider = MessageDigest.getInstance("SHA-256").getProvider();
      return provider.getName() + " " + provider.getVersionStr();
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java platform has SHA-256", impossible);
    }
  }

  /**
   * Leaves TLS key agreement to the JDK. Java 27 asks for a "Generic" secret, which the provider's
   * ECDH rejects, and Lambda updates its Java without a deployment.
   */
  private static final class FilteredProvider extends Provider {
    /** Digests, ciphers and MACs process bulk data. The others save CPU time in a cold start. */
    private static final Set<String> DELEGATED_SERVICE_TYPES =
        Set.of(
            "MessageDigest",
            "Cipher",
            "Mac",
            "Signature",
            "KeyFactory",
            "KeyPairGenerator",
            "SecureRandom");

    private final Provider delegate;

    FilteredProvider(Provider delegate) {
      super(delegate.getName(), delegate.getVersionStr(), delegate.getInfo());
      this.delegate = delegate;
    }

    @Override
    public @Nullable Service getService(String type, String algorithm) {
      return DELEGATED_SERVICE_TYPES.contains(type) ? delegate.getService(type, algorithm) : null;
    }

    @Override
    public Set<Service> getServices() {
      return delegate.getServices().stream()
          .filter(service -> DELEGATED_SERVICE_TYPES.contains(service.getType()))
          .collect(Collectors.toUnmodifiableSet());
    }
  }
}
