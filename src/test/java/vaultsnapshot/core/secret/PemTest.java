package vaultsnapshot.core.secret;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.fakes.SharedCertificates;

final class PemTest {
  private final InputProblems problems = new InputProblems();

  @Test
  void keysInPkcs8AreRead() {
    HeldCertificate ec = new HeldCertificate.Builder().build();
    HeldCertificate rsa = new HeldCertificate.Builder().rsa2048().build();

    for (HeldCertificate held : new HeldCertificate[] {ec, rsa}) {
      Secret oneLine = new Secret(held.privateKeyPkcs8Pem().replace('\n', ' '));
      assertThat(Pem.parsePrivateKey("key", oneLine, problems))
          .contains(held.keyPair().getPrivate());
    }
    assertThat(problems.messages()).isEmpty();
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
      assertThat(Pem.parseCertificateChain("ca_cert", form, problems)).isNotEmpty();
    }
    assertThat(problems.messages()).isEmpty();
  }

  @Test
  void damagedCertificateBeforeAWholeOneIsRefused() {
    String pem = new HeldCertificate.Builder().build().certificatePem();
    assertThat(Pem.parseCertificateChain("ca_cert", pem.substring(0, 300) + "\n" + pem, problems))
        .isEmpty();
    assertThat(problems.messages()).singleElement().asString().contains("damaged certificate");
  }

  @Test
  void onlyACaBundleSkipsACertificate() {
    String pem = SharedCertificates.CA_WITHOUT_SUBJECT + SharedCertificates.CA.pem();

    Pem.Bundle bundle = Pem.parseCaBundle("ca_cert", pem, problems);

    assertThat(bundle.certificates()).containsExactly(SharedCertificates.CA.certificate());
    assertThat(bundle.skipReasons()).singleElement().asString().startsWith("certificate 1 of 2");
    assertThat(problems.messages()).isEmpty();
    assertThat(Pem.parseCertificateChain("client_cert", pem, problems)).isEmpty();
    assertThat(problems.messages()).hasSize(1);
  }

  @Test
  void damagedKeyIsReadOrRefusedWithoutAnException() {
    HeldCertificate rsa = new HeldCertificate.Builder().rsa2048().build();
    assertThat(
            Pem.parsePrivateKey("key", new Secret(rsa.privateKeyPkcs1Pem()), problems)
                .orElseThrow()
                .getEncoded())
        .isEqualTo(rsa.keyPair().getPrivate().getEncoded());
    byte[] pkcs1 =
        Base64.getMimeDecoder().decode(rsa.privateKeyPkcs1Pem().replaceAll("-----.*", ""));
    byte[] sec1 =
        HexFormat.of().parseHex("30310201010420" + "11".repeat(32) + "a00a06082a8648ce3d030107");
    assertThat(Pem.parsePrivateKey("key", pemOf(sec1), problems)).isPresent();
    Random random = Seed.random();

    for (int i = 0; i < 1_000; i++) {
      byte[] whole = i % 2 == 0 ? pkcs1 : sec1;
      byte[] damaged =
          Arrays.copyOf(
              whole, random.nextBoolean() ? whole.length : 1 + random.nextInt(whole.length));
      damaged[random.nextInt(Math.min(damaged.length, sec1.length))] = (byte) random.nextInt();
      InputProblems found = new InputProblems();

      assertThat(Pem.parsePrivateKey("key", pemOf(damaged), found).isPresent())
          .isEqualTo(found.messages().isEmpty());
    }
  }

  private static Secret pemOf(byte[] der) {
    return new Secret(
        "-----BEGIN EC PRIVATE KEY-----%s-----END EC PRIVATE KEY-----"
            .formatted(Base64.getEncoder().encodeToString(der)));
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
    assertThat(Pem.parsePrivateKey("client_key", new Secret(pem), problems)).isEmpty();

    assertThat(problems.messages())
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
    assertThat(Pem.parseCertificateChain("VAULT_CACERT", pem, problems)).isEmpty();

    assertThat(problems.messages()).singleElement().asString().startsWith("VAULT_CACERT contains");
  }
}
