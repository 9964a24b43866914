package vaultsnapshot.recovery.gate;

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
import vaultsnapshot.recovery.cluster.PollTimer;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.vault.LogicalApi;
import vaultsnapshot.vault.NodeApi;

/**
 * Checks the standby nodes. OpenBao standbys serve reads themselves, and keep stale quotas and
 * mounts if they miss a change while they are down.
 */
public record StandbyCheck(VaultSession session, TargetCluster target, PollTimer timer) {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

  /** How long a standby is given to catch up with a restore before it is reported. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(20);

  /**
   * A standby that needs the user's attention.
   *
   * @param label the node's ID and address
   * @param isStale true if the node is still paused or has outdated data; false if it can't be
   *     checked, because it is sealed or unreachable, or its address is shared or untrusted
   */
  public record StandbyProblem(String label, boolean isStale) {}

  /** A standby has caught up if it serves {@code path}, and {@code field} matches or is absent. */
  public record ExpectedValue(String namespace, String path, String field, String fieldValue) {
    /** Expects the mount's UUID, because a stale standby can have another mount at its path. */
    public static ExpectedValue ofMountUuid(NamespacedMount mount) {
      return new ExpectedValue(
          mount.namespace(),
          "sys/internal/ui/mounts/" + mount.tableEntry().path(),
          "uuid",
          mount.uuid());
    }
  }

  /**
   * Looks for a pause that only an OpenBao standby knows. A standby keeps a pause's quotas after
   * its restore. If somebody then overwrites the stored state, the active node has no trace of it.
   */
  public static Optional<ClientPause> findLeftoverPause(VaultSession session)
      throws IOException, InterruptedException {
    for (URI address : TargetCluster.readReportedAddresses(session).values()) {
      if (address.equals(session.node().address()) || !session.client().isTrusted(address)) {
        continue;
      }
      VaultSession standby = session.withNode(session.node().withAddress(address));
      try {
        Optional<ClientPause> pause =
            ClientPause.readCurrent(LogicalApi.of(standby, "").withTimeout(RESPONSE_TIMEOUT));
        if (pause.isPresent()) {
          return pause;
        }
      } catch (VaultException unreachable) {
        // The caller's advice covers a node that still rejects requests.
      }
    }
    return Optional.empty();
  }

  /** Expects no values, so it sends no reads and doesn't notice a stale or paused standby. */
  public List<StandbyProblem> findUncheckable() throws IOException, InterruptedException {
    return findProblems(List.of());
  }

  /** Returns the standbys that can't be checked, are still paused, or lack the expected values. */
  public List<StandbyProblem> findProblems(List<ExpectedValue> expected)
      throws IOException, InterruptedException {
    List<StandbyProblem> problems = new ArrayList<>();
    for (Map.Entry<String, URI> standby : target.standbyAddresses().entrySet()) {
      URI address = standby.getValue();
      // A standby can't be checked if it shares its address with another node. That happens if the
      // address is a load balancer's, or was guessed.
      boolean hasUniqueAddress = Collections.frequency(target.addresses(), address) == 1;
      String label = standby.getKey() + (hasUniqueAddress ? " (" + address + ")" : "");
      LogicalApi api =
          LogicalApi.of(session.withNode(session.node().withAddress(address)), "")
              .withTimeout(RESPONSE_TIMEOUT);
      if (!hasUniqueAddress || !probeUsable(address)) {
        problems.add(new StandbyProblem(label, /* isStale= */ false));
      } else if (!timer.pollUntil(CATCH_UP_TIMEOUT, () -> servesExpectedValues(api, expected))) {
        problems.add(new StandbyProblem(label, /* isStale= */ true));
      }
    }
    return problems;
  }

  private boolean probeUsable(URI node) throws InterruptedException {
    try {
      return session.client().isTrusted(node)
          && !NodeApi.of(session.withTimeout(RESPONSE_TIMEOUT).client())
              .readSealStatus(node)
              .sealed();
    } catch (VaultException nodeUnavailable) {
      return false;
    }
  }

  private static boolean servesExpectedValues(LogicalApi api, List<ExpectedValue> expectedValues)
      throws VaultException, InterruptedException {
    for (ExpectedValue expected : expectedValues) {
      // Send each read twice to detect a standby that is still paused, because a pause without a
      // gate lets one request from each client address pass.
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
