package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;

/** Refuses to give the running cluster records from a newer version or from the other product. */
record VersionGuard(ServerVersion snapshotVersion, ServerVersion clusterVersion) {
  private static final int MAX_PATHS = 10;

  static VersionGuard between(UnsealedSnapshot snapshot, UnsealedSnapshot cluster)
      throws IOException {
    return new VersionGuard(
        ServerVersion.lastInstalled(snapshot), ServerVersion.lastInstalled(cluster));
  }

  /** Fails unless the cluster can read the snapshot's roles, which are written through the API. */
  void requireCompatibleRoles() throws ExplainedException {
    requireSameProduct();
    if (clusterVersion.isOlderThan(snapshotVersion)) {
      throw newerVersionError("the roles that you selected");
    }
  }

  /** Fails unless the cluster can read the changes. Rotations pass, as they add no new field. */
  void requireCompatible(SnapshotMerge.Changes changes, SnapshotMounts clusterMounts)
      throws IOException {
    requireSameProduct();
    if (!clusterVersion.isOlderThan(snapshotVersion)) {
      return;
    }
    Set<String> refusedItems = new TreeSet<>();
    changes.mounts().forEach(mount -> refusedItems.add(mount.fullPathText()));
    for (RecordChange change : changes.records()) {
      if (!RotatedRecords.isRotation(change, clusterMounts)) {
        refusedItems.add(change.itemPath());
      }
    }
    if (!changes.identities().isEmpty()) {
      refusedItems.add("entities and groups");
    }
    if (!refusedItems.isEmpty()) {
      throw newerVersionError(formatFirstPaths(refusedItems));
    }
  }

  private static String formatFirstPaths(Set<String> paths) {
    String shownPaths = String.join(", ", paths.stream().limit(MAX_PATHS).toList());
    int omittedCount = paths.size() - MAX_PATHS;
    return TerminalText.escapeLine(
        omittedCount > 0 ? "%s and %d more".formatted(shownPaths, omittedCount) : shownPaths);
  }

  private void requireSameProduct() throws ExplainedException {
    if (snapshotVersion.isOpenBao() != clusterVersion.isOpenBao()) {
      throw new ExplainedException(
          "The snapshot comes from %s, but the cluster runs %s. From a different product, you can recover only KV secrets, policies, CAs, and transit keys that the cluster doesn't have. For other items, use a snapshot from the cluster's own product."
              .formatted(snapshotVersion, clusterVersion));
    }
  }

  private ExplainedException newerVersionError(String items) {
    return new ExplainedException(
        "The snapshot comes from %s, but the cluster runs %s, which may misread %s. From a newer version, you can recover KV secrets, policies, missing transit keys that you name individually, and the rotations of transit keys and database passwords whose settings haven't changed. PKI issuers need a command of their own. Leave out the other items, or use a snapshot from the cluster's version or an older one. After a rollback, see docs/outage/upgrade-failed.md#if-recover-refuses-an-item"
            .formatted(snapshotVersion, clusterVersion, items));
  }
}
