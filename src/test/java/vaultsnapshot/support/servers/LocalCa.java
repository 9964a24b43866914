package vaultsnapshot.support.servers;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import vaultsnapshot.core.aws.NativeCrypto;
import vaultsnapshot.support.Unchecked;

/** A private CA. Its certificates are valid for one day. */
public final class LocalCa {
  /** The password of the files that {@link #writeTrustStore} writes. */
  public static final String TRUST_STORE_PASSWORD = "changeit";

  static {
    // The tests run without the optimising compiler, which the JDK's own TLS needs.
    NativeCrypto.install();
    // Key stores derive their keys in 10,000 rounds, which every TLS context and child JVM would
    // repeat.
    for (String use : List.of("keyPbe", "certPbe", "mac")) {
      System.setProperty("keystore.pkcs12." + use + "IterationCount", "1");
    }
  }

  private final HeldCertificate ca =
      new HeldCertificate.Builder()
          .commonName("vault-snapshot test CA")
          .certificateAuthority(0)
          .build();

  public X509Certificate certificate() {
    return ca.certificate();
  }

  /** Issues a certificate. */
  public HeldCertificate issue(HeldCertificate.Builder certificate) {
    return certificate.signedBy(ca).build();
  }

  /** Returns the CA's certificate as PEM. */
  public String pem() {
    return ca.certificatePem();
  }

  /** Issues a server certificate for localhost, 127.0.0.1 and more names. */
  public HeldCertificate serverCertificate(String... names) {
    HeldCertificate.Builder builder =
        new HeldCertificate.Builder()
            .commonName("localhost")
            .addSubjectAlternativeName("localhost")
            .addSubjectAlternativeName("127.0.0.1");
    for (String name : names) {
      builder.addSubjectAlternativeName(name);
    }
    return issue(builder);
  }

  /** Issues a client certificate. */
  public HeldCertificate clientCertificate(String commonName) {
    return issue(new HeldCertificate.Builder().commonName(commonName));
  }

  /** Returns a TLS context that trusts only this CA. */
  public SSLContext sslContext() {
    return trust().build().sslContext();
  }

  /** Returns a TLS context that trusts only this CA and presents a certificate. */
  public SSLContext sslContext(HeldCertificate certificate) {
    return trust().heldCertificate(certificate).build().sslContext();
  }

  /** Returns a trust manager that trusts only this CA. */
  public TrustManager trustManager() {
    return trust().build().trustManager();
  }

  /** Writes the CA's certificate to a PEM file. */
  public Path writePem(Path file) {
    return Unchecked.get(() -> Files.writeString(file, pem()));
  }

  /** Writes the CA's certificate to a PKCS#12 file for {@code javax.net.ssl.trustStore}. */
  public Path writeTrustStore(Path file) {
    try (OutputStream out = Files.newOutputStream(file)) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setCertificateEntry("ca", ca.certificate());
      store.store(out, TRUST_STORE_PASSWORD.toCharArray());
      return file;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } catch (GeneralSecurityException failure) {
      throw new IllegalStateException(failure);
    }
  }

  private HandshakeCertificates.Builder trust() {
    return new HandshakeCertificates.Builder().addTrustedCertificate(ca.certificate());
  }
}
