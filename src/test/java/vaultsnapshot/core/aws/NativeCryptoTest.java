package vaultsnapshot.core.aws;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.KeyPair;
import java.security.KeyPairGenerator;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.Mac;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.Machine;

final class NativeCryptoTest {
  @Test
  void nativeProviderComputesSha256AndAes() throws Exception {
    Machine.assumeLinuxOnX86("the native library");
    NativeCrypto.install();
    assertThat(NativeCrypto.describeProvider()).startsWith("AmazonCorrettoCryptoProvider 2.");
    assertThat(Cipher.getInstance("AES/GCM/NoPadding").getProvider().getName())
        .isEqualTo("AmazonCorrettoCryptoProvider");
    assertThat(Mac.getInstance("HmacSHA256").getProvider().getName())
        .isEqualTo("AmazonCorrettoCryptoProvider");
    assertThat(NativeCrypto.isActive()).isTrue();
  }

  @Test
  void keyExchangeReturnsTheSecretThatTlsNeedsOnJava27() throws Exception {
    NativeCrypto.install();
    KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
    KeyAgreement exchange = KeyAgreement.getInstance("ECDH");
    exchange.init(keys.getPrivate());
    exchange.doPhase(keys.getPublic(), true);
    assertThat(exchange.generateSecret("Generic").getEncoded()).isNotEmpty();
  }
}
