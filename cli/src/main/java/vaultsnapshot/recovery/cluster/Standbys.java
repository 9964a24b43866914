package vaultsnapshot.recovery.cluster;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.vault.DataApi;
import vaultsnapshot.vault.SystemApi;

/**
 * Checks the standby nodes. OpenBao standbys serve reads themselves, and keep stale quotas and
 * mounts if they miss a change while they are down.
 */
public record Standbys(VaultSession cluster, TargetCluster target, Polling polling) {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  /** How long a standby is given to catch up with a restore before it is reported. */
  private static final Duration CATCHING_UP = Duration.ofSeconds(20);

  /**
   * A standby that needs the user's attention.
   *
   * @param node the node's ID and address
   * @param answers true if the node responds, but is still paused or has stale data; false if it is
   *     sealed or can't be reached
   */
  public record Problem(String node, boolean answers) {}

  /**
   * A value to read from each standby. The standby has caught up when the response at {@code path}
   * has {@code id} in {@code field}.
   */
  public record Expected(String namespace, String path, String field, String id) {
    /**
     * Returns the expectation that a standby shows the mount with its UUID. The path alone proves
     * nothing, because a stale standby can have a different mount at the same path.
     */
    public static Expected of(NamespacedMount mount) {
      return new Expected(
          mount.namespace(),
          "sys/internal/ui/mounts/" + mount.entry().path(),
          "uuid",
          mount.uuid());
    }
  }

  /** Returns the standbys that are unreachable or sealed. */
  public List<Problem> findSilent() throws IOException, InterruptedException {
    return check(List.of());
  }

  /**
   * Returns the standbys that are unreachable, sealed or still paused, or don't return the expected
   * values.
   */
  public List<Problem> check(List<Expected> expected) throws IOException, InterruptedException {
    List<Problem> problems = new ArrayList<>();
    for (Map.Entry<String, URI> standby : target.standbys().entrySet()) {
      URI address = standby.getValue();
      // A standby can't be checked if it shares its address with another node. That happens if the
      // address is a load balancer's, or was guessed.
      boolean ownAddress = Collections.frequency(target.addresses(), address) == 1;
      String name = standby.getKey() + (ownAddress ? " (" + address + ")" : "");
      DataApi api =
          DataApi.of(cluster.at(cluster.node().withAddress(address)), "").within(ANSWER_LIMIT);
      if (!ownAddress || !isUnsealed(address)) {
        problems.add(new Problem(name, false));
      } else if (!polling.until(CATCHING_UP, () -> serves(api, expected))) {
        problems.add(new Problem(name, true));
      }
    }
    return problems;
  }

  private boolean isUnsealed(URI node) throws InterruptedException {
    try {
      return cluster.vault().isTrusted(node)
          && !SystemApi.of(cluster.within(ANSWER_LIMIT).vault()).sealStatus(node).sealed();
    } catch (VaultException silent) {
      return false;
    }
  }

  private static boolean serves(DataApi api, List<Expected> all)
      throws VaultException, InterruptedException {
    for (Expected expected : all) {
      // Send each read twice to detect a standby that is still paused, because a pause lets one
      // request from each client address pass.
      for (int i = 0; i < 2; i++) {
        Optional<JsonObject> answer = api.in(expected.namespace()).read(expected.path());
        if (answer.isEmpty()
            || !Json.text(answer.get(), expected.field())
                .orElse(expected.id())
                .equals(expected.id())) {
          return false;
        }
      }
    }
    return true;
  }
}
