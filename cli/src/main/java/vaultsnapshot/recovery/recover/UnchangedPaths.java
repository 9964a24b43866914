package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.plan.IntendedOmission;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;
import vaultsnapshot.recovery.write.api.LiveMount;
import vaultsnapshot.recovery.write.api.LiveMounts;

/**
 * Finds the paths on the command line that a plan doesn't list because the cluster already matches
 * the snapshot there.
 */
final class UnchangedPaths {
  private final SnapshotMounts older;
  private final LiveMounts live;

  /**
   * The paths that the plan lists. The next field holds the same paths and all their parent paths.
   */
  private final Set<String> listed = new HashSet<>();

  private final Set<String> withPrefixes = new HashSet<>();

  /** The path of each mount in the running cluster, by UUID. */
  private final Map<String, String> currentPaths = new HashMap<>();

  UnchangedPaths(SnapshotMounts older, LiveMounts live, Plan plan, PathsLeftOut leftOut) {
    this.older = older;
    this.live = live;
    plan.changes().forEach(change -> add(change.path()));
    plan.skipped().stream()
        .filter(skip ->
            skip.category() != Skip.Category.OMITTED
                || skip.hasReason(IntendedOmission.UNCOMPARED)
                || skip.hasReason(MergeSkipReason.KEPT_CREDENTIALS))
        .forEach(skip -> add(skip.path()));
    leftOut.excluded().forEach(this::add);
    leftOut.notInSavedPlan().forEach(this::add);
  }

  private void add(FullPath path) {
    listed.add(path.text());
    withPrefixes.addAll(PathPrefixes.selfAndParents(path.text()));
  }

  List<WantedPath> find(RecoveryRequest request) throws IOException, InterruptedException {
    Set<WantedPath> selected = Set.copyOf(request.selection().paths());
    List<WantedPath> matching = new ArrayList<>();
    for (WantedPath path : request.commandLineSelection().paths()) {
      if (selected.contains(path)
          && !request.selection().excludes(path.path())
          && !isListed(path)) {
        matching.add(path);
      }
    }
    return matching;
  }

  private boolean isListed(WantedPath path) throws IOException, InterruptedException {
    Optional<NamespacedMount> owner = older.findMountOf(path.path());
    if (owner.isEmpty()
        || withPrefixes.contains(path.target())
        || listed.contains(owner.get().pathText())) {
      return true;
    }
    NamespacedMount mount = owner.get();
    String name = path.path().substring(mount.pathText().length());
    if (name.isEmpty() && listed.contains(mount.tuningPath().text())) {
      return true;
    }
    if (!mount.entry().isUserMounted()) {
      // The plan shows a local alias under its entity's path. So an alias counts as listed if the
      // plan lists anything in the identity mount.
      return listed.contains(path.stripped().path())
          || (name.startsWith("entity-alias/") && withPrefixes.contains(mount.pathText()));
    }
    WantedPath current = WantedPath.of(currentPathOf(mount) + name);
    return withPrefixes.contains(current.path())
        || listed.contains(current.stripped().path())
        || withPrefixes.contains(RecoverPlanner.storageKeyToApiPath(path, mount).path());
  }

  private String currentPathOf(NamespacedMount mount) throws IOException, InterruptedException {
    String path = currentPaths.get(mount.uuid());
    if (path == null) {
      path = live.find(mount).map(LiveMount::fullPath).orElse(mount.pathText());
      currentPaths.put(mount.uuid(), path);
    }
    return path;
  }
}
