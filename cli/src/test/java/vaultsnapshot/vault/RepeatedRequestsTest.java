package vaultsnapshot.vault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.TEMPORARY;
import static vaultsnapshot.support.clients.TestVaultClient.activeNode;
import static vaultsnapshot.support.fakes.FakeVault.error;
import static vaultsnapshot.support.fakes.FakeVault.json;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import java.util.Optional;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.RecordedResponses;

/** Counts which requests are repeated. {@code NodeOutageIT} has the real nodes. */
final class RepeatedRequestsTest {
  private static final String LOGIN = "/v1/auth/approle/login";
  private static final String DATA = "/v1/secret/db";
  private static final Login APP_ROLE = new Login.AppRole("approle", "role", Optional.empty());
  private static final MockResponse SEALED = error(503, "Vault is sealed");

  @AutoClose private final FakeVault balancer = FakeVault.startLeader();
  @AutoClose private final TestVaultClient client = TestVaultClient.of(balancer.address());
  private final VaultSession session =
      new VaultSession(
          client.client(),
          activeNode(balancer.address()),
          VaultToken.fromUser(new Secret("hvs.token")));

  @ParameterizedTest
  @CsvSource({
    "503, Vault is sealed",
    "500, error during forwarding RPC request: rpc error: code = FailedPrecondition desc = node is not in HA cluster membership"
  })
  void loginAndWriteAreRepeated(int status, String error) throws Exception {
    balancer.answer(LOGIN, error(status, error), RecordedResponses.answer("approle-login"));
    balancer.answer(DATA, error(status, error), json(200, "{}"));

    client.login(session.node(), APP_ROLE);
    LogicalApi.of(session, "").write("secret/db", Json.of());

    assertThat(balancer.requests(LOGIN)).hasSize(2);
    assertThat(balancer.requests(DATA)).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "502 | Bad Gateway",
        "503 | Vault is sealed",
        "500 | {\"errors\":[\"internal error\"]}"
      })
  void otherErrorsRepeatNothing(int status, String body) {
    balancer.answer(LOGIN, text(status, body)).answer(DATA, text(status, body));

    assertThatThrownBy(() -> client.login(session.node(), APP_ROLE)).is(TEMPORARY);
    assertThatThrownBy(() -> LogicalApi.of(session, "").write("secret/db", Json.of()))
        .is(TEMPORARY);

    assertThat(balancer.requests()).hasSize(2);
  }

  @Test
  void pinnedRequestsAreNotRepeated() {
    balancer.answer(DATA, SEALED).answer(FakeVault.SNAPSHOT, SEALED);

    assertThatThrownBy(
            () -> LogicalApi.of(SessionPinning.pinned(session), "").write("secret/db", Json.of()))
        .hasMessageContaining("Unseal the node");
    assertThatThrownBy(() -> SessionPinning.pinned(session).startDownload())
        .hasMessageContaining("Unseal the node");

    assertThat(balancer.requests(DATA)).hasSize(1);
    assertThat(balancer.requests(FakeVault.SNAPSHOT)).hasSize(1);
  }

  @Test
  void requestsForOneNodeAreNotRepeated() {
    balancer.answer("/v1/sys/unseal", SEALED).answer("/v1/sys/storage/raft/bootstrap", SEALED);

    assertThatThrownBy(
            () -> NodeApi.of(client.client()).unseal(balancer.address(), new Secret("key")))
        .is(TEMPORARY);
    assertThatThrownBy(() -> NodeApi.of(client.client()).bootstrap(balancer.address()))
        .is(TEMPORARY);

    assertThat(balancer.requests()).hasSize(2);
  }
}
