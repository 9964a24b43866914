package vaultsnapshot.recovery.restore.check;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.vault.CliOperations;
import vaultsnapshot.vault.StatusApi;

/** Detects a rolling upgrade, which the restarts after a restore could complete unintentionally. */
public final class NodeVersionCheck {
  private NodeVersionCheck() {}

  /** Asks only the active node, so that this also works through a tunnel or a load balancer. */
  public static Optional<TargetWarning> run(VaultSession session, TargetCluster target)
      throws InterruptedException {
    if (target.standbyAddresses().isEmpty()) {
      return Optional.empty();
    }
    List<ServerVersion> versions =
        readNodes(session).stream()
            .flatMap(node -> Json.text(node, "version").stream())
            .filter(version -> !version.isEmpty())
            .map(target.version()::withNumber)
            .distinct()
            .toList();
    boolean areMixed =
        versions.stream().anyMatch(version -> versions.stream().anyMatch(version::isOlderThan));
    return areMixed ? Optional.of(new TargetWarning.MixedVersions(versions)) : Optional.empty();
  }

  private static List<JsonObject> readNodes(VaultSession session) throws InterruptedException {
    try {
      return Json.objects(
          new StatusApi(session).readUnlessRefused(CliOperations.NODES).orElseGet(JsonObject::new),
          "nodes");
    } catch (VaultException nodesUnreadable) {
      // A restore must not fail for the sake of a warning.
      return List.of();
    }
  }
}
