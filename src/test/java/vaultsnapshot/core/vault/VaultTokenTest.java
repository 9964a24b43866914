package vaultsnapshot.core.vault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.PERMANENT;
import static vaultsnapshot.support.clients.TestVaultClient.activeNode;
import static vaultsnapshot.support.fakes.FakeVault.CAPABILITIES;
import static vaultsnapshot.support.fakes.FakeVault.REVOKE;
import static vaultsnapshot.support.fakes.FakeVault.json;

import java.io.IOException;
import java.util.List;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.vault.login.SessionEndResult;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.RecordedResponses;

final class VaultTokenTest {
  private static final String PATH = "sys/storage/raft/snapshot";
  private static final VaultToken SERVICE = token(VaultToken.Kind.SERVICE);

  @AutoClose private final FakeVault node = FakeVault.start();
  @AutoClose private final TestVaultClient client = TestVaultClient.of(node.address());

  @Test
  void capabilitiesAreRead() throws IOException, InterruptedException {
    node.answer(CAPABILITIES, RecordedResponses.answer("capabilities-self"));
    assertThat(capabilities(SERVICE)).containsExactly("read");
    RecordedRequest request = node.requests(CAPABILITIES).getFirst();
    assertThat(FakeVault.body(request)).isEqualTo("{\"paths\":[\"" + PATH + "\"]}");
    assertThat(request.getHeaders().get("X-Vault-Token")).isEqualTo("hvs.a-token");
  }

  @Test
  void capabilitiesOfOtherPathsAreRefused() {
    for (String body :
        List.of(
            "{\"sys/other\":[\"read\"]}",
            "{\"%s\":[null]}".formatted(PATH),
            "{\"%s\":[[\"read\"]]}".formatted(PATH))) {
      node.answer(CAPABILITIES, json(200, body));
      assertThatThrownBy(() -> capabilities(SERVICE))
          .is(PERMANENT)
          .hasMessageContaining("the response has no list for " + PATH);
    }
  }

  @Test
  void serviceTokenIsRevoked() throws IOException, InterruptedException {
    node.answer(REVOKE, RecordedResponses.answer("revoke-self"));
    assertThat(client.revoke(activeNode(node.address()), SERVICE))
        .isEqualTo(new SessionEndResult.Revoked());
    RecordedRequest request = node.requests(REVOKE).getFirst();
    assertThat(request.getMethod()).isEqualTo("POST");
    assertThat(request.getHeaders().get("X-Vault-Token")).isEqualTo("hvs.a-token");
  }

  @Test
  void batchTokenIsNotRevoked() throws IOException, InterruptedException {
    assertThat(client.revoke(activeNode(node.address()), token(VaultToken.Kind.BATCH)))
        .isInstanceOf(SessionEndResult.NoNeedToRevoke.class);
    assertThat(node.requests()).isEmpty();
  }

  @Test
  void refusedRevocationIsReturnedAsFailed() throws IOException, InterruptedException {
    node.answer(REVOKE, RecordedResponses.answer("no-token-snapshot"));
    assertThat(client.revoke(activeNode(node.address()), SERVICE))
        .isInstanceOfSatisfying(
            SessionEndResult.RevocationFailed.class,
            failed ->
                assertThat(failed.reason())
                    .contains("returned 403: 'permission denied")
                    .contains("path \"auth/token/revoke-self\""));
    assertThat(node.requests(REVOKE)).hasSize(1);
  }

  private List<String> capabilities(VaultToken token) throws IOException, InterruptedException {
    return client.session(activeNode(node.address()), token).readCapabilities(PATH);
  }

  private static VaultToken token(VaultToken.Kind kind) {
    return new VaultToken(new Secret("hvs.a-token"), kind);
  }
}
