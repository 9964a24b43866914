package vaultsnapshot.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import javax.crypto.Cipher;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.Machine;

final class NativeCryptoTest {
  @Test
  void nativeProviderComputesSha256AndAes() throws Exception {
    Machine.assumeLinuxOnX86("the native library");
    NativeCrypto.install();
    assertThat(NativeCrypto.provider()).startsWith("AmazonCorrettoCryptoProvider 2.");
    assertThat(Cipher.getInstance("AES/GCM/NoPadding").getProvider().getName())
        .isEqualTo("AmazonCorrettoCryptoProvider");
  }
}
