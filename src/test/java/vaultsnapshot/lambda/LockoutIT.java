package vaultsnapshot.lambda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.login.SessionEndResult;
import vaultsnapshot.support.backup.PreparedCluster;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;

@Tag("both-products")
final class LockoutIT {
  @Test
  void errorExplainsHowToUnlockTheAppRole() throws Exception {
    PreparedCluster prepared = PreparedCluster.shared();
    LocalCluster cluster = prepared.openBao();
    prepared.setup().enableAuth("approle", "locked");
    BaoSetup.AppRole role =
        prepared.setup().appRole("locked", "backup", PreparedCluster.POLICIES, Map.of());
    Login wrong = new Login.AppRole("locked", role.roleId(), Optional.of(new Secret("wrong")));
    Login correct =
        new Login.AppRole("locked", role.roleId(), Optional.of(new Secret(role.secretId())));
    try (TestVaultClient vault =
        new TestVaultClient(
            TestVaultClient.settings(List.of(cluster.ca().certificate()), cluster.addresses()))) {
      ActiveNode node = vault.findActiveNode();
      for (int attempt = 0; attempt < 5; attempt++) {
        assertThatThrownBy(() -> vault.login(node, wrong))
            .hasMessageContaining("Rotate the credentials");
      }
      String unlock = Page.read("docs/setup/login.md").command("vault write -f sys/locked-users");

      assertThatThrownBy(() -> vault.login(node, correct))
          .hasMessageContainingAll("locked out", unlock);

      JsonObject namespace =
          Json.objects(cluster.admin().get("sys/locked-users").data(), "by_namespace").getFirst();
      JsonObject mount =
          Json.objects(namespace, "mount_accessors").stream()
              .filter(each -> Json.textList(each, "alias_identifiers").contains(role.roleId()))
              .findFirst()
              .orElseThrow();
      cluster
          .admin()
          .post(
              unlock
                  .replace("vault write -f ", "")
                  .replace("MOUNT_ACCESSOR", mount.get("mount_accessor").getAsString())
                  .replace("ALIAS_IDENTIFIER", role.roleId()));
      assertThat(vault.revoke(node, vault.login(node, correct)))
          .isInstanceOf(SessionEndResult.Revoked.class);
    }
  }
}
