package vaultsnapshot.recovery.cluster;

import java.net.URI;
import java.time.Instant;
import java.util.Map;
import mockwebserver3.MockResponse;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.vault.VaultVariables;

/** Connects to a {@link FakeVault} without a search or a login. */
final class FakeSessions {
  private FakeSessions() {}

  static MockResponse data(String json) {
    return FakeVault.json(200, ("{'data':" + json + "}").replace('\'', '"'));
  }

  static VaultSession session(VaultClient client, FakeVault node) {
    return new VaultSession(
        client,
        new ActiveNode(node.address(), "id", "2.0.1", 0, "awskms", 1, 1),
        VaultToken.fromUser(new Secret(FakeVault.TOKEN)));
  }

  static VaultClient connect(URI address) {
    Environment variables =
        new Environment(Map.of("VAULT_ADDR", address.toString()), new InputProblems());
    return new VaultClient(VaultVariables.readSettings(variables), Instant.now().plusSeconds(60));
  }
}
