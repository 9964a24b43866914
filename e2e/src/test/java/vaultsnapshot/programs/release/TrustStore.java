package vaultsnapshot.programs.release;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;

/** Converts a PEM file with CAs, the first argument, to a Java trust store, the second one. */
final class TrustStore {
  private TrustStore() {}

  static void main(String[] files) throws Exception {
    // Without a password, Java adds no random salt, so each build writes the same file.
    System.setProperty("keystore.pkcs12.certPbeAlgorithm", "NONE");
    System.setProperty("keystore.pkcs12.macAlgorithm", "NONE");
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (InputStream pem = Files.newInputStream(Path.of(files[0]))) {
      for (Certificate ca : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        store.setCertificateEntry("ca-" + store.size(), ca);
      }
    }
    try (OutputStream out = Files.newOutputStream(Path.of(files[1]))) {
      store.store(out, null);
    }
  }
}
