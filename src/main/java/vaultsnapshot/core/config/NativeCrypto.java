package vaultsnapshot.core.config;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;

/**
 * Installs the Amazon Corretto Crypto Provider. Lambda's JVM uses only the C1 JIT compiler, with
 * which the JDK's own SHA-256 and AES-GCM take about twelve times as much CPU.
 */
public final class NativeCrypto {
  private NativeCrypto() {}

  /**
   * Installs the provider. Call this before the first TLS connection. On machines other than Linux
   * on x86_64, the JDK's own crypto stays in use.
   */
  public static void install() {
    AmazonCorrettoCryptoProvider.install();
  }

  /** Returns the name and version of the provider that computes SHA-256. */
  public static String provider() {
    try {
      Provider provider = MessageDigest.getInstance("SHA-256").getProvider();
      return provider.getName() + " " + provider.getVersionStr();
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java platform has SHA-256", impossible);
    }
  }
}
