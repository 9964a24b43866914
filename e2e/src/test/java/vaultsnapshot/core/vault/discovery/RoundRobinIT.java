package vaultsnapshot.core.vault.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.support.production.ProductionCluster;
import vaultsnapshot.support.production.SlowLink;
import vaultsnapshot.support.production.WorkingClients;
import vaultsnapshot.support.servers.proxies.HaProxy;
import vaultsnapshot.vault.VaultVariables;

/**
 * Over this link, one try takes as long as two requests of the clients. With three nodes, evenly
 * spaced tries therefore keep reaching the same one.
 */
final class RoundRobinIT {
  @AutoClose private ProductionCluster production;
  @AutoClose private WorkingClients clients;
  @AutoClose private VaultClient vault;

  @BeforeEach
  void start() throws IOException {
    production =
        new ProductionCluster(HaProxy.Mode.HTTP_ROUND_ROBIN, SlowLink.VPN_ROUND_TRIP, _ -> {});
    clients = production.startClients();
    vault =
        new VaultClient(
            VaultVariables.readSettings(
                new Environment(production.variables(), new InputProblems())),
            Instant.now().plus(Duration.ofMinutes(10)));
  }

  @Test
  void steadyTrafficDoesNotHideTheLeader() throws InterruptedException {
    ActiveNode node = new ActiveNode(vault.addresses().getFirst(), "", "", 0, "", 0, 0);
    List<VaultException> misses = new ArrayList<>();

    for (int search = 0; search < 40; search++) {
      try {
        vault.recheckActiveNode(node);
      } catch (VaultException miss) {
        misses.add(miss);
      }
    }
    clients.finish();

    // Even independent tries can all miss, but rarely.
    assertThat(misses).hasSizeLessThan(3);
  }
}
