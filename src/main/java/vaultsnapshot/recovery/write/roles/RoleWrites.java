package vaultsnapshot.recovery.write.roles;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.TestedVersions;
import vaultsnapshot.recovery.snapshot.edit.SnapshotMerge;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.write.api.WriteLog;
import vaultsnapshot.recovery.write.pause.MergedItem;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.pause.PresentCluster;

/** Replaces a pause that would write only roles with API requests. */
public final class RoleWrites {
  private RoleWrites() {}

  /**
   * Returns a write for every part of the pause, or none at all if any part needs the pause.
   *
   * @param parts what the pause would write, by the path of each item
   */
  public static Map<FullPath, RoleWrite> insteadOf(
      Map<FullPath, PauseContent> parts, PresentCluster cluster, OpenSnapshot older)
      throws IOException, InterruptedException {
    Map<FullPath, RoleWrite> writes = new TreeMap<>();
    for (Map.Entry<FullPath, PauseContent> part : parts.entrySet()) {
      Optional<RoleWrite> write =
          onlyItem(part.getValue())
              .filter(item -> !isExternalPlugin(item.engine().mount()))
              .flatMap(item -> RoleWrite.of(item, cluster.target().openBao()));
      if (write.isEmpty()) {
        return Map.of();
      }
      writes.put(part.getKey(), write.get());
    }
    // An untested server may give defaults to fields that RoleKind doesn't list.
    if (writes.isEmpty() || TestedVersions.areOlderThan(cluster.target().version())) {
      return Map.of();
    }
    SnapshotMerge.requireSameCluster(cluster.snapshot(), older, List.of());
    for (RoleWrite write : writes.values()) {
      if (!Task.unlessRefused(() -> write.isAllowed(cluster.session())).orElse(false)) {
        return Map.of();
      }
    }
    return writes;
  }

  /** Writes the roles. A failure doesn't stop the others. */
  public static void run(Map<FullPath, RoleWrite> roles, DataApi activeNode, WriteLog log)
      throws IOException, InterruptedException {
    for (Map.Entry<FullPath, RoleWrite> role : roles.entrySet()) {
      log.attempt(role.getKey(), () -> role.getValue().run(activeNode));
    }
  }

  private static Optional<MergedItem> onlyItem(PauseContent part) {
    return part.engines().isEmpty() && part.alongside().isEmpty() && part.items().size() == 1
        ? Optional.of(part.items().getFirst())
        : Optional.empty();
  }

  /** An external plugin can have the name of a built-in one. */
  private static boolean isExternalPlugin(Mount mount) {
    return Fields.isSet(mount.description().get("running_sha256"));
  }
}
