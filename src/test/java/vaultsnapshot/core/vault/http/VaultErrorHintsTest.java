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
      value = {
        "RESTORE|500|read tcp 10.0.0.1: i/o timeout|Increase http_read_timeout",
        "RESTORE|500|failed to read request body|Increase http_read_timeout",
        "RESTORE|403|no|\"sys/storage/raft/snapshot\" { capabilities = [\"update\"]",
        "RAFT_CONFIGURATION|403|permission denied, invalid token|run 'vault login' again",
        "RESTORE|400|use the snapshot-force API|taken with different unseal keys",
        "RESTORE|400|a different autoseal key; use the snapshot-force API|can use its seal",
        "RAFT_CONFIGURATION|400|raft storage is not in use|storage is not Raft",
        "WRITE_SECRET|500|JSON object exceeds allowed entry count|max_json_object_entry_count",
        "WRITE_SECRET|500|key type not supported|Check the node",
        "JOIN|500|no|must be able to reach the leader",
        "BOOTSTRAP|500|cannot write to readonly storage|disable_standby_reads = true",
        "SNAPSHOT|500|no|Check the node",
        "HEALTH|504|no|network.md"
      })
  void errorGetsHint(VaultOperation operation, int status, String errors, String hint) {
    assertThat(VaultErrorHints.adviceFor(operation, status, errors)).contains(hint);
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
  void gatewaysErrorIsTransient(VaultOperation operation, int status, String hint) {
    URI address = URI.create("https://vault:8200");
    VaultException failure =
        new VaultResponse(
                VaultRequest.of(operation),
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
            VaultRequest.of(VaultOperation.JOIN), address, 400, Duration.ZERO, "", body);
    assertThat(response.toException())
        .hasMessageEndingWith("an HTTPS server'. Use https:// in VAULT_ADDR");
  }
}
