package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.MountClient;

/** Finds the command line's paths that a plan doesn't list, as they already match the snapshot. */
final class UnchangedPaths {
  private final SnapshotMounts oldMounts;
  private final LiveMounts liveMounts;

  /** The paths that the plan lists. Dropped paths count too, because they may still differ. */
  private final Set<String> listedPaths = new HashSet<>();

  private final Set<String> listedPathsAndParents = new HashSet<>();

  private final Map<String, String> mountPathsByUuid = new HashMap<>();

  UnchangedPaths(SnapshotMounts oldMounts, LiveMounts liveMounts, Plan plan, DroppedPaths dropped) {
    this.oldMounts = oldMounts;
    this.liveMounts = liveMounts;
    plan.changes().forEach(change -> add(change.path()));
    // Add the skipped items that may differ. An OMITTED item matches as far as it can be recovered,
    // so add it only if it wasn't compared or keeps its current credentials.
    plan.skipped().stream()
        .filter(skip ->
            skip.category() != Skip.Category.OMITTED
                || skip.hasReason(OmissionReason.UNCOMPARED)
                || skip.hasReason(MergeSkipReason.KEPT_CREDENTIALS))
        .forEach(skip -> add(skip.path()));
    dropped.excluded().forEach(this::add);
    dropped.notInSavedPlan().forEach(this::add);
  }

  private void add(FullPath path) {
    listedPaths.add(path.text());
    listedPathsAndParents.addAll(PathPrefixes.selfAndParents(path.text()));
  }

  List<RequestedPath> find(RecoveryRequest request) throws IOException, InterruptedException {
    // A search through older snapshots may select only some of the command line's paths.
    Set<RequestedPath> selected = Set.copyOf(request.selection().paths());
    List<RequestedPath> unchangedPaths = new ArrayList<>();
    for (RequestedPath path : request.commandLineSelection().paths()) {
      if (selected.contains(path)
          && !request.selection().excludes(path.path())
          && !isListedOrHasNoMount(path)) {
        unchangedPaths.add(path);
      }
    }
    return unchangedPaths;
  }

  /** The plan can list a path as its target, its mount, or its path after a move of the mount. */
  private boolean isListedOrHasNoMount(RequestedPath path)
      throws IOException, InterruptedException {
    Optional<NamespacedMount> owningMount = oldMounts.findMountOf(path.path());
    if (owningMount.isEmpty()
        || listedPathsAndParents.contains(path.target())
        || listedPaths.contains(owningMount.get().fullPathText())) {
      return true;
    }
    NamespacedMount mount = owningMount.get();
    String name = path.path().substring(mount.fullPathText().length());
    if (name.isEmpty() && listedPaths.contains(mount.tunePath().text())) {
      return true;
    }
    if (!mount.tableEntry().isUserMountedOrToken()) {
      // This is a built-in mount, such as identity/. The plan shows a local alias under its
      // entity's path, so an alias counts as listed if the plan lists anything in that mount.
      return listedPaths.contains(path.withoutTrailingSlashOrSpace().path())
          || (name.startsWith("entity-alias/")
              && listedPathsAndParents.contains(mount.fullPathText()));
    }
    // The user may also have typed a trailing slash or space.
    RequestedPath currentPath = RequestedPath.of(currentPathOf(mount) + name);
    return listedPathsAndParents.contains(currentPath.path())
        || listedPaths.contains(currentPath.withoutTrailingSlashOrSpace().path());
  }

  private String currentPathOf(NamespacedMount mount) throws IOException, InterruptedException {
    String path = mountPathsByUuid.get(mount.uuid());
    if (path == null) {
      path = liveMounts.findByUuid(mount).map(MountClient::fullPath).orElse(mount.fullPathText());
      mountPathsByUuid.put(mount.uuid(), path);
    }
    return path;
  }
}
