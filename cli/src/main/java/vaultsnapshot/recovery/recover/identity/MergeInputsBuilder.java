package vaultsnapshot.recovery.recover.identity;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.IdentityMerge;
import vaultsnapshot.recovery.merge.IdentityMergeOptions;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.LiveMounts;

/**
 * Builds the three states that {@link IdentityMerge} expects, for one namespace. They have only
 * what that merge looks at: entities, groups, and the auth methods that their aliases refer to.
 */
final class MergeInputsBuilder {
  private final SnapshotMounts oldMounts;
  private final MountState mountState;
  private final IdentityStore originals;

  private final Map<String, MountState> oldAuthMethodsByUuid = new HashMap<>();

  /** The snapshot's auth methods that this run recovers, or that the cluster may still have. */
  private final Map<String, MountState> usableAuthMethodsByUuid = new HashMap<>();

  MergeInputsBuilder(
      SnapshotMounts oldMounts,
      MountState mountState,
      IdentityStore originals,
      LiveMounts liveMounts,
      Set<String> recoveredMountUuids)
      throws IOException, InterruptedException {
    this.oldMounts = oldMounts;
    this.mountState = mountState;
    this.originals = originals;

    String namespace = mountState.mount().namespace();
    for (NamespacedMount method : oldMounts.all()) {
      if (method.tableEntry().isAuthMethod() && method.namespace().equals(namespace)) {
        MountState state =
            new MountState(method, oldMounts.storagePrefixOf(method), /* isNewAndEmpty= */ false);
        oldAuthMethodsByUuid.put(method.uuid(), state);
        if (recoveredMountUuids.contains(method.uuid()) || liveMounts.mayHaveAuthMethod(method)) {
          usableAuthMethodsByUuid.put(method.uuid(), state);
        }
      }
    }
  }

  /** Treats everything that differs from the snapshot as part of the incident. */
  MergeInputs build(IdentityStore currentIdentities, IdentityMergeOptions options) {
    // Original IDs are kept by a pause, which writes to storage and so can write every field.
    UnaryOperator<Identity> writableParts =
        options.keepsOriginalIds() ? UnaryOperator.identity() : Identity::withOnlyApiWritableFields;
    ClusterState current = stateOf(usableAuthMethodsByUuid, currentIdentities.map(writableParts));
    ClusterState before = stateOf(oldAuthMethodsByUuid, originals.map(writableParts));
    return new MergeInputs(before, current, current);
  }

  private ClusterState stateOf(Map<String, MountState> methods, IdentityStore identities) {
    NamespacedMount mount = mountState.mount();
    Map<String, FullPath> namespaces =
        Map.of(
            oldMounts.namespaceReaderOf(mount).storagePrefix(),
            new FullPath(mount.namespacePrefix()));
    return new ClusterState(
        methods,
        namespaces,
        /* items= */ Map.of(),
        /* settingsAndSystemItems= */ Map.of(),
        /* secrets= */ Map.of(),
        Map.of(mountState.storagePrefix(), identities),
        /* quotaTargets= */ Map.of());
  }
}
