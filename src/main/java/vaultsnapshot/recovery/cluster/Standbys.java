package vaultsnapshot.recovery.cluster;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.edit.LostMount;

/**
 * Checks the nodes that aren't active. Those of OpenBao answer reads themselves, and keep their
 * rate limits and engines if they miss a change while they are down.
 */
public record Standbys(VaultSession cluster, TargetCluster target, Polling polling) {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  /** A standby needs this time to catch up with a restore. */
  private static final Duration CATCHING_UP = Duration.ofSeconds(20);

  /**
   * A node that needs the user's attention.
   *
   * @param node its ID and address
   * @param answers whether it answers wrongly, or can't be asked at all
   */
  public record Problem(String node, boolean answers) {}

  /** Returns the nodes that can't be asked. */
  public List<Problem> findSilent() throws IOException, InterruptedException {
    return check(List.of());
  }

  /** Returns the nodes that can't be asked, are still paused, or lack one of these mounts. */
  public List<Problem> check(List<LostMount> mounts) throws IOException, InterruptedException {
    List<Problem> problems = new ArrayList<>();
    for (Map.Entry<String, URI> standby : target.standbys().entrySet()) {
      URI address = standby.getValue();
      // Several nodes have one address if that is a load balancer's, or if it was guessed.
      boolean ownAddress = Collections.frequency(target.addresses(), address) == 1;
      String name = standby.getKey() + (ownAddress ? " (" + address + ")" : "");
      DataApi api = cluster.at(cluster.node().withAddress(address)).data("").within(ANSWER_LIMIT);
      if (!ownAddress || !isUnsealed(address)) {
        problems.add(new Problem(name, false));
      } else if (!polling.until(CATCHING_UP, () -> serves(api, mounts))) {
        problems.add(new Problem(name, true));
      }
    }
    return problems;
  }

  private boolean isUnsealed(URI node) throws InterruptedException {
    try {
      return cluster.vault().isTrusted(node)
          && !cluster.within(ANSWER_LIMIT).vault().system().sealStatus(node).sealed();
    } catch (VaultException silent) {
      return false;
    }
  }

  private static boolean serves(DataApi api, List<LostMount> mounts)
      throws VaultException, InterruptedException {
    for (LostMount lost : mounts) {
      // One request from each address passes a pause.
      for (int i = 0; i < 2; i++) {
        if (api.in(lost.namespace())
            .read("sys/internal/ui/mounts/" + lost.mount().path())
            .isEmpty()) {
          return false;
        }
      }
    }
    return true;
  }
}
