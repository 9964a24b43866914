package vaultsnapshot.recovery.recover.identity;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.IdentityMerge;
import vaultsnapshot.recovery.merge.IdentityMergeOptions;
import vaultsnapshot.recovery.merge.MergeInputs;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.AliasCase;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.LiveMounts;
import vaultsnapshot.recovery.write.api.MountClient;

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
          NamespacedMount current = withCurrentAliasCase(method, liveMounts);
          usableAuthMethodsByUuid.put(
              method.uuid(),
              new MountState(current, state.storagePrefix(), /* isNewAndEmpty= */ false));
        }
      }
    }
  }

  /** Somebody may have tuned a case-sensitive auth method to ignore case since the snapshot. */
  private static NamespacedMount withCurrentAliasCase(NamespacedMount method, LiveMounts liveMounts)
      throws IOException, InterruptedException {
    Mount old = method.tableEntry();
    Optional<MountClient> live =
        AliasCase.isSensitive(old.json()) ? liveMounts.findByUuid(method) : Optional.empty();
    if (live.isEmpty() || AliasCase.isSensitive(live.get().entryJson())) {
      return method;
    }
    JsonObject entry = old.json().deepCopy();
    Json.objectOrEmpty(entry, "config").remove(AliasCase.TUNING_FIELD);
    return new NamespacedMount(method.namespace(), new Mount(old.tableName(), entry));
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
