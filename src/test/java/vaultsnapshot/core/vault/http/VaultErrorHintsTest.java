package vaultsnapshot.core.vault.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VaultErrorHintsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"SNAPSHOT|500|no|Check the node", "HEALTH|504|no|network.md"})
  void errorGetsHint(String operation, int status, String errors, String hint) throws Exception {
    assertThat(VaultErrorHints.adviceFor(named(operation), status, errors)).contains(hint);
  }

  @ParameterizedTest
  @CsvSource({
    "SNAPSHOT, 504, Increase the timeout",
    "SNAPSHOT, 524, Increase the timeout",
    "HEALTH, 502, network.md",
    "HEALTH, 520, network.md",
    "LOGIN, 521, network.md",
    "LOGIN, 522, network.md",
    "LOGIN, 523, network.md",
    "SNAPSHOT, 530, network.md"
  })
  void gatewaysErrorIsTransient(String operation, int status, String hint) throws Exception {
    URI address = URI.create("https://vault:8200");
    VaultException failure =
        new VaultResponse(
                VaultRequest.of(named(operation)),
                address,
                status,
                Duration.ZERO,
                ", sent by cloudflare",
                "<html>")
            .toException();

    assertThat(failure.canRetry()).isTrue();
    assertThat(failure)
        .hasMessageContainingAll("doesn't come from Vault, sent by cloudflare", hint);
  }

  @Test
  void missingTlsIsExplained() {
    URI address = URI.create("http://127.0.0.1:8200");
    String body = "Client sent an HTTP request to an HTTPS server.";
    VaultResponse response =
        new VaultResponse(
            VaultRequest.of(VaultOperation.LOGIN), address, 400, Duration.ZERO, "", body);
    assertThat(response.toException())
        .hasMessageEndingWith("an HTTPS server'. Use https:// in VAULT_ADDR");
  }

  private static VaultOperation named(String constant) throws ReflectiveOperationException {
    return (VaultOperation) VaultOperation.class.getField(constant).get(null);
  }
}
