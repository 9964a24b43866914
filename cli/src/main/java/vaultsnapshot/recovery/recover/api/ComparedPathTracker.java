package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.MountClient;

/**
 * Tells which paths {@code recover} has compared with the snapshot, once planning has ended. The
 * check of a saved plan uses this to tell an item that now matches from one that was overlooked.
 * Nothing else needs it, so further requests to the cluster are made on demand.
 */
final class ComparedPathTracker implements ComparedPaths {
  private final SnapshotMounts oldMounts;
  private final LiveMounts liveMounts;
  private final PlanDraft draft;
  private final Set<String> comparedMountPaths = new HashSet<>();
  private final Map<String, IoSupplier<DifferenceAndWrite>> lazyComparisons = new HashMap<>();
  private final Map<String, Optional<String>> currentPathsByUuid = new HashMap<>();

  ComparedPathTracker(SnapshotMounts oldMounts, LiveMounts liveMounts, PlanDraft draft) {
    this.oldMounts = oldMounts;
    this.liveMounts = liveMounts;
    this.draft = draft;
  }

  void addComparedMount(MountClient mount) {
    comparedMountPaths.add(mount.fullPath());
  }

  /**
   * Registers engine settings that the user didn't request, so that they can be compared on demand.
   * A saved plan lists such settings if their mount was missing when it was made, but a new plan
   * doesn't once the mount exists.
   */
  void addLazyComparison(String path, IoSupplier<DifferenceAndWrite> comparisonTask) {
    lazyComparisons.put(path, comparisonTask);
  }

  @Override
  public boolean checkCompared(FullPath path) throws IOException, InterruptedException {
    IoSupplier<DifferenceAndWrite> settingsComparison = lazyComparisons.get(path.text());
    if (settingsComparison != null) {
      // The plan doesn't list these settings, so they only count if they match.
      return IoSupplier.emptyOnPermanentFailure(settingsComparison)
          .filter(comparison -> comparison.difference().state() == Difference.State.SAME)
          .isPresent();
    }
    // Tune settings count as compared if their mount exists, unless a pause recovers it whole.
    Optional<NamespacedMount> tunedMount =
        oldMounts.all().stream()
            .filter(oldMount -> path.text().endsWith("/tune") && oldMount.tunePath().equals(path))
            .findFirst();
    if (tunedMount.isPresent()) {
      return !draft.isAssignedToPause(tunedMount.get().fullPathText())
          && liveMounts.findByUuidOrPath(tunedMount.get()).isPresent();
    }
    Optional<NamespacedMount> owningMount = oldMounts.findMountOf(path.text());
    if (draft.isAssignedToPause(path.text())
        || owningMount
            .filter(oldMount -> !oldMount.tableEntry().isUserMountedOrToken())
            .isPresent()) {
      return true; // The pause's items keep their paths, and built-in mounts can't move or vanish.
    }
    return isInUnmovedOrComparedMount(path, owningMount);
  }

  /** The plan lists API writes under their mount's current path, so its old path doesn't count. */
  private boolean isInUnmovedOrComparedMount(FullPath path, Optional<NamespacedMount> mount)
      throws IOException, InterruptedException {
    Optional<String> current = mount.isEmpty() ? Optional.empty() : readCurrentPath(mount.get());
    if (current.isEmpty()) {
      // The cluster has no original mount for this path, but another may have received the items.
      return path.selfAndParents().stream()
          .map(FullPath::text)
          .anyMatch(comparedMountPaths::contains);
    }
    // A mount that a pause recovers as a whole isn't compared item by item.
    return current.get().equals(mount.get().fullPathText())
        && !draft.isAssignedToPause(current.get());
  }

  private Optional<String> readCurrentPath(NamespacedMount mount)
      throws IOException, InterruptedException {
    if (!currentPathsByUuid.containsKey(mount.uuid())) {
      currentPathsByUuid.put(mount.uuid(), liveMounts.findByUuid(mount).map(MountClient::fullPath));
    }
    return currentPathsByUuid.getOrDefault(mount.uuid(), Optional.empty());
  }
}
