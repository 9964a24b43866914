package vaultsnapshot.recovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.RateLimitWait;
import vaultsnapshot.core.vault.login.VaultToken;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.vault.LogicalApi;
import vaultsnapshot.vault.VaultVariables;

/** Doesn't restore: on an overloaded machine, that could deadlock Vault despite the guard. */
@Tag("vault")
final class AutopilotTickIT {
  @Test
  void idleSingleNodeShowsItsTickToATokenWithTheDocumentedPolicy() throws Exception {
    try (LocalCluster cluster =
            LocalCluster.builder().product(Product.VAULT).withAutopilot().start();
        VaultClient client = connect(cluster)) {
      String policy = Page.read("docs/outage/restore-hangs.md").blocks("hcl");
      cluster.admin().put("sys/policies/acl/tick", Json.of("policy", policy));
      JsonObject auth =
          cluster.admin().post("auth/token/create", Json.of("policies", List.of("tick"))).auth();
      Secret token = new Secret(auth.get("client_token").getAsString());
      VaultSession session =
          new VaultSession(client, client.findActiveNode(), VaultToken.fromUser(token));
      AutopilotWatch tick = new AutopilotWatch(session, PollTimer.REAL_TIME);

      // A stall of the machine spoils one observation.
      assertThat(
              PollTimer.REAL_TIME.pollUntil(
                  Duration.ofMinutes(1), () -> tick.observeTickTime().isPresent()))
          .isTrue();
      assertThat(LogicalApi.of(session, "").list("cubbyhole")).isEmpty();
    }
  }

  @Test
  void pollingDoesNotLeaveTheClientBlocked() throws Exception {
    try (LocalCluster cluster =
            LocalCluster.builder().product(Product.VAULT).withAutopilot().start();
        VaultClient client = connect(cluster)) {
      VaultSession session =
          new VaultSession(
              client,
              client.findActiveNode(),
              VaultToken.fromUser(new Secret(cluster.keys().rootToken())));
      cluster
          .admin()
          .post(
              "sys/quotas/rate-limit/all",
              Json.of("rate", 3, "interval", "5s", "block_interval", "5s"));

      assertThat(
              new AutopilotWatch(
                      session.withRateLimitWait(RateLimitWait.upTo(Duration.ofMinutes(1))),
                      PollTimer.REAL_TIME)
                  .observeTickTime())
          .isEmpty();

      assertThat(cluster.admin().statusOf("sys/mounts")).hasValue(200);
    }
  }

  private static VaultClient connect(LocalCluster cluster) {
    Map<String, String> variables = cluster.variables();
    return new VaultClient(
        VaultVariables.readSettings(new Environment(variables, new InputProblems())),
        Instant.now().plusSeconds(300));
  }
}
