package vaultsnapshot.core.secret;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.List;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.Problems;

final class PemTest {
  private final Problems problems = new Problems();

  @Test
  void keysInPkcs8AreRead() {
    HeldCertificate ec = new HeldCertificate.Builder().build();
    HeldCertificate rsa = new HeldCertificate.Builder().rsa2048().build();

    for (HeldCertificate held : new HeldCertificate[] {ec, rsa}) {
      Secret oneLine = new Secret(held.privateKeyPkcs8Pem().replace('\n', ' '));
      assertThat(Pem.privateKey("key", oneLine, problems)).contains(held.keyPair().getPrivate());
    }
    assertThat(problems.found()).isEmpty();
  }

  @Test
  void certificatesAreReadInAllForms() {
    String pem = new HeldCertificate.Builder().build().certificatePem();
    String base64 = Base64.getMimeEncoder().encodeToString(pem.getBytes(UTF_8));
    for (String form :
        List.of(
            pem + pem,
            pem.replace("\n", "\r\n"),
            pem.replace("\n", "\\n"),
            pem.replace("\n", "\\r\\n"),
            pem.replace("\n", "\\\\n"),
            pem.replace("\n", "\u00A0"),
            base64)) {
      assertThat(Pem.certificates("ca_cert", form, problems)).isNotEmpty();
    }
    assertThat(problems.found()).isEmpty();
  }

  @Test
  void damagedCertificateBeforeAWholeOneIsRefused() {
    String pem = new HeldCertificate.Builder().build().certificatePem();
    assertThat(Pem.certificates("ca_cert", pem.substring(0, 300) + "\n" + pem, problems)).isEmpty();
    assertThat(problems.found()).singleElement().asString().contains("damaged certificate");
  }

  // c2VjcmV0 is "secret" in base64.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "c2VjcmV0",
        "-----BEGIN RSA PRIVATE KEY-----\nc2VjcmV0\n-----END RSA PRIVATE KEY-----",
        "-----BEGIN EC PRIVATE KEY-----\nc2VjcmV0\n-----END EC PRIVATE KEY-----",
        "-----BEGIN ENCRYPTED PRIVATE KEY-----\nc2VjcmV0\n-----END ENCRYPTED PRIVATE KEY-----",
        "-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----",
        "-----BEGIN PRIVATE KEY-----\nc2*VjcmV0\n-----END PRIVATE KEY-----"
      })
  void problemWithKeyShowsHowToConvertIt(String pem) {
    assertThat(Pem.privateKey("client_key", new Secret(pem), problems)).isEmpty();

    assertThat(problems.found())
        .singleElement()
        .asString()
        .startsWith("client_key ")
        .contains("openssl pkcs8 -topk8 -nocrypt -in key.pem -out key8.pem")
        .doesNotContain("VjcmV0");
  }

  // Without a problem, the client would trust the JVM's own CAs.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "no PEM at all",
        "-----BEGIN CERTIFICATE-----\nnot base64!\n-----END CERTIFICATE-----",
        "-----BEGIN CERTIFICATE-----\nAAAA",
        "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----",
        "-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----"
      })
  void unreadableCertificateIsRefused(String pem) {
    assertThat(Pem.certificates("VAULT_CACERT", pem, problems)).isEmpty();

    assertThat(problems.found()).singleElement().asString().startsWith("VAULT_CACERT contains");
  }
}
