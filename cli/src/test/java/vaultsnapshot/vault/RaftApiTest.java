package vaultsnapshot.vault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.TEMPORARY;
import static vaultsnapshot.support.fakes.LoopbackServer.lostAnswer;

import com.google.gson.JsonObject;
import java.net.URI;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.secret.Pem;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.SharedCertificates;

final class RaftApiTest {
  private static final String JOIN = "/v1/sys/storage/raft/join";
  private static final String CUBBYHOLE = "/v1/cubbyhole/vault-snapshot";
  private static final VaultToken TOKEN = VaultToken.fromUser(new Secret("t"));
  private static final URI LEADER = URI.create("https://leader:8200");

  @AutoClose private final FakeVault node = FakeVault.startLeader();

  @AutoClose private final TestVaultClient client = TestVaultClient.of(node.address());

  @Test
  void joinSendsLeaderAndCaWithoutToken() throws Exception {
    node.answer(JOIN, FakeVault.json(200, "{\"joined\":true}"));
    join();
    RecordedRequest request = node.requests(JOIN).getFirst();
    assertThat(request.getHeaders().get("X-Vault-Token")).isNull();
    JsonObject body = Json.parseObject(FakeVault.body(request)).orElseThrow();
    assertThat(body.get("leader_api_addr").getAsString()).isEqualTo(LEADER.toString());
    assertThat(
            Pem.parseCertificateChain(
                "ca", body.get("leader_ca_cert").getAsString(), new InputProblems()))
        .containsExactly(SharedCertificates.CA.certificate());
  }

  @Test
  void refusedChangeIsNotRepeated() {
    node.answer(JOIN, FakeVault.error(503, "busy"));
    assertThatThrownBy(this::join).is(TEMPORARY);
    assertThat(node.requests(JOIN)).hasSize(1);
  }

  @Test
  void lostResponseIsUnclearButFailedConnectionIsNot() {
    node.answer(JOIN, lostAnswer());
    assertThatThrownBy(this::join)
        .isInstanceOf(UnclearChangeException.class)
        .hasMessageContaining("The change may have been made despite the error");
    node.close();
    assertThatThrownBy(this::join).is(TEMPORARY).hasMessageContaining("no connection");
  }

  /** Gateways can answer in JSON too, but only Vault's responses have {@code errors}. */
  @Test
  void gatewayErrorIsUnclear() {
    node.answer(JOIN, FakeVault.json(503, "{\"message\":\"upstream connect error\"}"));
    assertThatThrownBy(this::join).isInstanceOf(UnclearChangeException.class);
  }

  @Test
  void restoreRemovesTheMark() throws Exception {
    node.answer(CUBBYHOLE, FakeVault.json(204, ""));
    raft().writeMarker("before");
    assertThat(FakeVault.body(node.requests(CUBBYHOLE).getFirst())).contains("before");

    assertThat(isMarkedAfter(200, "{\"data\":{\"restore\":\"before\"}}")).isTrue();
    assertThat(isMarkedAfter(200, "{\"data\":{\"restore\":\"of an earlier restore\"}}")).isFalse();
    assertThat(isMarkedAfter(404, "{\"errors\":[]}")).isFalse();
    assertThat(isMarkedAfter(403, "{\"errors\":[\"permission denied\"]}")).isFalse();
  }

  /** Otherwise the answer of a load balancer would end the wait for the restore. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          503 | {"errors":["Vault is sealed"]}
          200 | <html>Maintenance</html>
          403 | <html>Forbidden</html>
          404 | <html>Not found</html>
          """)
  void unclearAnswerIsNoProofOfRestore(int status, String answer) {
    assertThatThrownBy(() -> isMarkedAfter(status, answer)).isInstanceOf(VaultException.class);
  }

  private boolean isMarkedAfter(int status, String answer) throws Exception {
    node.answer(CUBBYHOLE, FakeVault.json(status, answer));
    return raft().hasMarker("before");
  }

  private RaftApi raft() {
    return RaftApi.of(client.session(TestVaultClient.activeNode(node.address()), TOKEN));
  }

  private void join() throws Exception {
    NodeApi.of(client.client()).join(node.address(), LEADER);
  }
}
