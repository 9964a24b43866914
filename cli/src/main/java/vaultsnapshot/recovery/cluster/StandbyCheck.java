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
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.vault.DataApi;
import vaultsnapshot.vault.SystemApi;

/**
 * Checks the standby nodes. OpenBao standbys serve reads themselves, and keep stale quotas and
 * mounts if they miss a change while they are down.
 */
public record StandbyCheck(VaultSession cluster, TargetCluster target, PollingClock pollingClock) {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

  /** How long a standby is given to catch up with a restore before it is reported. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(20);

  /**
   * A standby that needs the user's attention.
   *
   * @param node the node's ID and address
   * @param isResponding true if the node responds, but is still paused or has stale data; false if
   *     it is sealed or can't be reached
   */
  public record StandbyProblem(String node, boolean isResponding) {}

  /** A standby has caught up if it serves {@code path}, and {@code field} matches or is absent. */
  public record ExpectedValue(String namespace, String path, String field, String fieldValue) {
    /** Expects the mount's UUID, because a stale standby can have another mount at its path. */
    public static ExpectedValue of(NamespacedMount mount) {
      return new ExpectedValue(
          mount.namespace(),
          "sys/internal/ui/mounts/" + mount.entry().path(),
          "uuid",
          mount.uuid());
    }
  }

  /** Returns the standbys that are unreachable or sealed. */
  public List<StandbyProblem> findUnavailable() throws IOException, InterruptedException {
    return findProblems(List.of());
  }

  /** Returns the standbys that are unavailable, still paused, or lack the expected values. */
  public List<StandbyProblem> findProblems(List<ExpectedValue> expected)
      throws IOException, InterruptedException {
    List<StandbyProblem> problems = new ArrayList<>();
    for (Map.Entry<String, URI> standby : target.standbyAddresses().entrySet()) {
      URI address = standby.getValue();
      // A standby can't be checked if it shares its address with another node. That happens if the
      // address is a load balancer's, or was guessed.
      boolean hasUniqueAddress = Collections.frequency(target.addresses(), address) == 1;
      String name = standby.getKey() + (hasUniqueAddress ? " (" + address + ")" : "");
      DataApi api =
          DataApi.of(cluster.withNode(cluster.node().withAddress(address)), "")
              .withTimeout(RESPONSE_TIMEOUT);
      if (!hasUniqueAddress || !probeIsUnsealed(address)) {
        problems.add(new StandbyProblem(name, /* isResponding= */ false));
      } else if (!pollingClock.pollUntil(
          CATCH_UP_TIMEOUT, () -> servesExpectedValues(api, expected))) {
        problems.add(new StandbyProblem(name, /* isResponding= */ true));
      }
    }
    return problems;
  }

  private boolean probeIsUnsealed(URI node) throws InterruptedException {
    try {
      return cluster.vault().isTrusted(node)
          && !SystemApi.of(cluster.withTimeout(RESPONSE_TIMEOUT).vault())
              .readSealStatus(node)
              .sealed();
    } catch (VaultException nodeUnavailable) {
      return false;
    }
  }

  private static boolean servesExpectedValues(DataApi api, List<ExpectedValue> expectedValues)
      throws VaultException, InterruptedException {
    for (ExpectedValue expected : expectedValues) {
      // Send each read twice to detect a standby that is still paused, because a pause lets one
      // request from each client address pass.
      for (int i = 0; i < 2; i++) {
        Optional<JsonObject> response = api.inNamespace(expected.namespace()).read(expected.path());
        if (response.isEmpty()
            || !Json.text(response.get(), expected.field())
                .orElse(expected.fieldValue())
                .equals(expected.fieldValue())) {
          return false;
        }
      }
    }
    return true;
  }
}
