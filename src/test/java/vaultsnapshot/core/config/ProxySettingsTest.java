package vaultsnapshot.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.errors.InputProblems;

final class ProxySettingsTest {
  private final InputProblems problems = new InputProblems();

  /** The expected results are those of Go's package httpproxy, which {@code vault} uses. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "https://vault.example.com:8200 | other.com | true",
        "https://vault.example.com:8200 | example.com | false",
        "https://vault.example.com:8200 | .example.com | false",
        "https://vault.example.com:8200 | *.example.com | false",
        "https://vault.example.com:8200 | a.com, VAULT.example.com | false",
        "https://vault.example.com:8200 | vault.example.com:8200 | false",
        "https://vault.example.com:8200 | vault.example.com:443 | true",
        "https://vault.example.com:8200 | * | false",
        "https://example.com:8200 | .example.com | true",
        "https://myexample.com:8200 | example.com | true",
        "https://10.1.2.3:8200 | 10.0.0.0/8 | false",
        "https://10.1.2.3:8200 | 10.1.2.0/23 | false",
        "https://10.1.2.3:8200 | 10.1.4.0/23 | true",
        "https://10.1.2.3:8200 | 10.1.2.3 | false",
        "https://[fd00::1]:8200 | fd00::/8 | false",
        "https://[fd00::1]:8200 | fd00::1 | false",
        "https://vault.example.com:8200 | 10.0.0.0/8 | true",
        "https://localhost:8200 | other.com | false",
        "https://127.0.0.1:8200 | other.com | false"
      })
  void noProxyExcludesHosts(URI address, String noProxy, boolean usesProxy) {
    ProxySettings settings = read(Map.of("HTTPS_PROXY", "proxy:3128", "NO_PROXY", noProxy));
    assertThat(settings.proxyFor(address).isPresent()).isEqualTo(usesProxy);
  }

  @Test
  void lowerCaseNamesWorkToo() {
    ProxySettings settings = read(Map.of("https_proxy", "http://me:canary@proxy.example.com"));
    assertThat(settings.proxyUrl()).contains(URI.create("http://proxy.example.com:80"));
    assertThat(settings.userInfo()).contains(new Secret("me:canary"));
    assertThat(settings.toString()).doesNotContain("canary");
  }

  @ParameterizedTest
  @ValueSource(strings = {"socks5://me:canary@proxy:1080", "http://me:canary@", "http://a canary"})
  void otherProxiesAreRefused(String proxy) {
    read(Map.of("HTTPS_PROXY", proxy));
    assertThat(problems.messages())
        .singleElement()
        .asString()
        .startsWith("HTTPS_PROXY isn't an HTTP proxy")
        .doesNotContain("canary");
  }

  @ParameterizedTest
  @CsvSource({
    "http://127.0.0.1:8200, http://proxy:3128, true",
    "http://127.0.0.1:8200, socks5://proxy, true",
    "http://127.0.0.1:8200, socks5://127.0.0.1:1080, false",
    "https://127.0.0.1:8200, http://proxy:3128, false"
  })
  void httpThroughARemoteProxyIsRefused(URI address, String proxy, boolean isRefused) {
    ProxySettings.readForCli(
        new Environment(Map.of("VAULT_PROXY_ADDR", proxy), problems), List.of(address));

    assertThat(problems.messages()).hasSize(isRefused ? 1 : 0);
  }

  @Test
  void noProxyAppliesToSocks() {
    Map<String, String> variables = Map.of("HTTPS_PROXY", "socks5://bastion", "NO_PROXY", "near");
    ProxySettings settings =
        ProxySettings.readForCli(new Environment(variables, problems), List.of());

    assertThat(settings.proxyFor(URI.create("https://near"))).isEmpty();
    assertThat(settings.proxyFor(URI.create("https://far")))
        .contains(URI.create("socks5://bastion:1080"));
  }

  @Test
  void awsAndTheFunctionIgnoreVaultsProxyVariables() {
    assertThat(read(Map.of("VAULT_PROXY_ADDR", "proxy:1", "VAULT_HTTP_PROXY", "proxy:1")))
        .isEqualTo(ProxySettings.NONE);
  }

  private ProxySettings read(Map<String, String> variables) {
    return ProxySettings.read(new Environment(variables, problems), "HTTPS_PROXY");
  }
}
