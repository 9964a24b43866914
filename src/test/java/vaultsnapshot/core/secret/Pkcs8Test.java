package vaultsnapshot.core.secret;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses the JDK's own providers, because the native one reads an RSA key without any conversion. */
final class Pkcs8Test {
  @Test
  void jdkReadsAConvertedRsaKey() throws GeneralSecurityException {
    HeldCertificate rsa = new HeldCertificate.Builder().rsa2048().build();
    byte[] pkcs1 =
        Base64.getMimeDecoder().decode(rsa.privateKeyPkcs1Pem().replaceAll("-----.*", ""));

    assertThat(read("RSA", "SunRsaSign", Pkcs8.wrapRsaKey(pkcs1)).getEncoded())
        .isEqualTo(rsa.keyPair().getPrivate().getEncoded());
  }

  /** The columns hold the DER before the private value, and between it and the public point. */
  @ParameterizedTest
  @CsvSource({
    "256, 30770201010420, a00a06082a8648ce3d030107a14403420004",
    "384, 3081a40201010430, a00706052b81040022a16403620004",
    "521, 3081dc0201010442, a00706052b81040023a181890381860004"
  })
  void jdkReadsAConvertedEcKey(int bits, String start, String middle)
      throws GeneralSecurityException {
    String value = "01".repeat(Math.ceilDiv(bits, Byte.SIZE));
    byte[] sec1 = HexFormat.of().parseHex(start + value + middle + value + value);

    ECPrivateKey key = (ECPrivateKey) read("EC", "SunEC", Pkcs8.wrapEcKey(sec1).orElseThrow());

    assertThat(key.getS()).isEqualTo(new BigInteger(value, 16));
    assertThat(key.getParams().getOrder().bitLength()).isEqualTo(bits);
  }

  private static PrivateKey read(String algorithm, String provider, byte[] pkcs8)
      throws GeneralSecurityException {
    return KeyFactory.getInstance(algorithm, provider)
        .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
  }
}
