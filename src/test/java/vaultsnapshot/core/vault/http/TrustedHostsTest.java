package vaultsnapshot.core.vault.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.List;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.SharedCertificates;

final class TrustedHostsTest {
  private static final URI CONFIGURED = URI.create("https://vault.example.com:8200");
  private static final URI OTHER = URI.create("https://other.example.com:8200");

  @Test
  void configuredHostIsTrustedOnAllPorts() {
    TrustedHosts hosts = new TrustedHosts(settings(List.of()));
    assertThat(hosts.isTrusted(CONFIGURED)).isTrue();
    assertThat(hosts.isTrusted(URI.create("https://vault.example.com:8201"))).isTrue();
    assertThat(hosts.isTrusted(OTHER)).isFalse();
  }

  @Test
  void allowedHostIsTrusted() {
    TrustedHosts hosts =
        new TrustedHosts(TestVaultClient.withAllowedHost("*.example.com", settings(List.of())));
    assertThat(hosts.isTrusted(OTHER)).isTrue();
    assertThat(hosts.isTrusted(URI.create("https://example.org:8200"))).isFalse();
  }

  @Test
  void privateCaMakesAllHostsTrusted() {
    TrustedHosts hosts = new TrustedHosts(settings(List.of(SharedCertificates.CA.certificate())));
    assertThat(hosts.isTrusted(OTHER)).isTrue();
  }

  @Test
  void publicCaMakesNoOtherHostTrusted() {
    TrustedHosts hosts = new TrustedHosts(TestVaultClient.withPublicCa(CONFIGURED));
    assertThat(hosts.isTrusted(CONFIGURED)).isTrue();
    assertThat(hosts.isTrusted(OTHER)).isFalse();
  }

  /** It can belong to a public CA, whose root the JVM may not know yet. */
  @Test
  void intermediateCertificateNeedsItsRoot() {
    HeldCertificate root = new HeldCertificate.Builder().certificateAuthority(1).build();
    X509Certificate intermediate =
        new HeldCertificate.Builder().certificateAuthority(0).signedBy(root).build().certificate();
    assertThat(new TrustedHosts(settings(List.of(intermediate))).isTrusted(OTHER)).isFalse();
    assertThat(
            new TrustedHosts(settings(List.of(intermediate, root.certificate()))).isTrusted(OTHER))
        .isTrue();
  }

  @Test
  void httpIsTrustedOnlyOnLoopback() {
    TrustedHosts hosts = new TrustedHosts(settings(List.of(SharedCertificates.CA.certificate())));
    assertThat(hosts.isTrusted(URI.create("http://other.example.com:8200"))).isFalse();
    assertThat(hosts.isTrusted(URI.create("http://127.0.0.1:8200"))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "https://tools.example.com, https://tools.example.com:443/vault, false",
    "https://TOOLS.example.com:443/, https://tools.example.com:443/vault, false",
    "https://tools.example.com/vault/, https://tools.example.com/vault/, true",
    "https://tools.example.com/wiki, https://tools.example.com/wiki, false",
    "https://tools.example.com:8200, https://tools.example.com:8200, true"
  })
  void reportedAddressIsLocated(URI reported, URI located, boolean isTrustedAsReported) {
    TrustedHosts hosts =
        new TrustedHosts(
            TestVaultClient.settings(URI.create("https://tools.example.com:443/vault")));
    assertThat(hosts.routesTo(reported)).containsExactly(located);
    assertThat(hosts.isTrusted(reported)).isEqualTo(isTrustedAsReported);
  }

  private static VaultSettings settings(List<X509Certificate> cas) {
    return TestVaultClient.settings(cas, List.of(CONFIGURED));
  }
}
