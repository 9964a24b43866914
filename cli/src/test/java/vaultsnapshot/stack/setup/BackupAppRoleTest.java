package vaultsnapshot.stack.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.stack.setup.SetupPlan.LoginResource;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;

final class BackupAppRoleTest {
  private static final String ROLE = "/v1/auth/approle/role/snapshot";

  @AutoClose private final FakeVault node = FakeVault.startLeader();

  @AutoClose
  private final TestVaultClient client =
      new TestVaultClient(TestVaultClient.settings(node.address()));

  private final BackupAppRole role =
      new BackupAppRole(
          client.session(
              TestVaultClient.activeNode(node.address()), VaultToken.fromUser(new Secret("token"))),
          "snapshot");

  @Test
  void standbyThatLacksTheNewMountOrRoleStopsNothing() throws Exception {
    for (String path : List.of(ROLE, ROLE + "/role-id", ROLE + "/secret-id")) {
      AtomicBoolean hasCaughtUp = new AtomicBoolean();
      node.answer(
          path,
          _ ->
              hasCaughtUp.getAndSet(true)
                  ? FakeVault.json(
                      200, Json.of("data", Json.of("role_id", "r", "secret_id", "s")).toString())
                  : FakeVault.error(404, "not found"));
    }

    role.create(Set.of(LoginResource.ROLE));

    assertThat(role.issueCredentials().roleId()).isEqualTo("r");
  }

  @Test
  void requestThatMayHaveIssuedASecretIdIsNotRepeated() {
    node.answer(
        ROLE + "/role-id",
        FakeVault.json(200, Json.of("data", Json.of("role_id", "r")).toString()));
    node.answer(ROLE + "/secret-id", FakeVault.error(500, "timeout"));

    assertThatThrownBy(role::issueCredentials).hasMessageContaining("timeout");

    assertThat(node.requests(ROLE + "/secret-id")).hasSize(1);
  }
}
