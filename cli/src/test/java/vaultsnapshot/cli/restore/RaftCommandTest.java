package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.SharedCertificates;

final class RaftCommandTest {
  @ParameterizedTest
  @CsvSource({
    "'\"sealed\":false', '\"sealed\":true', with the cluster's unseal keys",
    "'shamir\",\"initialized\":true,\"sealed\":false', 'awskms\",\"initialized\":false,\"sealed\":true', will auto-unseal",
    "shamir, awskms, already belongs to a cluster",
    "shamir, shamir, already belongs to a cluster"
  })
  void joinSaysWhatTheNodeNeeds(String replaced, String replacement, String message) {
    try (FakeVault node = FakeVault.startWithoutTls().replaceInSealStatus(replaced, replacement)) {
      node.answer("/v1/sys/storage/raft/join", FakeVault.json(200, "{\"joined\":true}"));
      TestCommandLine cli = new TestCommandLine(Map.of("VAULT_ADDR", node.address().toString()));
      assertThat(cli.run(List.of(), "raft", "join", "https://leader:8200")).as(cli.err()).isZero();
      assertThat(cli.out()).contains(message);
    }
  }

  @Test
  void joinSaysThatItSendsTheClientKey(@TempDir Path folder) throws IOException {
    var client = SharedCertificates.CA.clientCertificate("operator");
    Path certificate = Files.writeString(folder.resolve("client.pem"), client.certificatePem());
    Path key = Files.writeString(folder.resolve("client.key"), client.privateKeyPkcs8Pem());
    try (FakeVault node = FakeVault.startWithoutTls().asLeader()) {
      node.answer("/v1/sys/storage/raft/join", FakeVault.json(200, "{\"joined\":true}"));
      TestCommandLine cli =
          new TestCommandLine(
              Map.of(
                  "VAULT_ADDR",
                  node.address().toString(),
                  "VAULT_CLIENT_CERT",
                  certificate.toString(),
                  "VAULT_CLIENT_KEY",
                  key.toString()));

      assertThat(cli.run(List.of(), "raft", "join", "https://leader:8200")).as(cli.err()).isZero();
      assertThat(cli.err()).contains("private key", node.address().toString());
    }
  }
}
