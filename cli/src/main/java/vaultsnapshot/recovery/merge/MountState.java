package vaultsnapshot.recovery.merge;

import java.util.List;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A mount in one state of the cluster: before the incident, after it, or now.
 *
 * @param isNewAndEmpty whether the mount was enabled after the snapshot from before the incident,
 *     and contains no data
 * @param pathsChangedLater the items that were written or deleted after the incident. They are only
 *     known for a current mount that could be moved aside
 */
public record MountState(
    NamespacedMount mount,
    String storagePrefix,
    boolean isNewAndEmpty,
    List<FullPath> pathsChangedLater) {
  public MountState(NamespacedMount mount, String storagePrefix, boolean isNewAndEmpty) {
    this(mount, storagePrefix, isNewAndEmpty, List.of());
  }

  public String uuid() {
    return mount.uuid();
  }

  public FullPath path() {
    return mount.path();
  }

  /** A namespace that was deleted and recreated has a different storage prefix. */
  String namespaceStoragePrefix() {
    return storagePrefix.substring(
        0, storagePrefix.length() - mount.tableEntry().storagePrefix().length());
  }
}
