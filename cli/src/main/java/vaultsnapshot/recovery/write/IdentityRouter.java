package vaultsnapshot.recovery.write;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.compare.IdChanges;
import vaultsnapshot.recovery.compare.IdScanner;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.pause.PauseContent;
import vaultsnapshot.recovery.pause.PauseItem;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.edit.RecordChange;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.Identity;

/**
 * Decides whether entities and groups are written through the API or during a pause, and computes
 * the storage records for a pause. Entities and groups refer to each other, so all of them in a
 * namespace are written the same way: through the API if that preserves every ID, and otherwise
 * during the pause.
 */
public final class IdentityRouter {
  private final SnapshotMounts oldMounts;

  /** The {@code identity/} mounts whose entities and groups are written during the pause. */
  private final Set<String> prefixesWrittenInPause = new HashSet<>();

  /** The old keys for login MFA, by storage key. Vault stores them separately from entities. */
  private final Map<String, byte[]> oldTotpKeys;

  private final Map<String, byte[]> currentTotpKeys;

  /** A run that pauses anyway sets {@code writesAllInPause}, even for writes that need no pause. */
  public IdentityRouter(
      SnapshotMounts oldMounts,
      SnapshotMounts currentMounts,
      List<WantedWrite> writes,
      boolean writesAllInPause)
      throws IOException {
    this.oldMounts = oldMounts;

    Set<String> totpStorageKeys = new HashSet<>();
    for (WantedWrite write : writes) {
      if (write instanceof WantedWrite.EntityOrGroup identity
          && (writesAllInPause || needsPause(identity))) {
        prefixesWrittenInPause.add(identity.mountState().storagePrefix());
        totpStorageKeys.addAll(totpStorageKeysOf(identity));
      }
    }
    this.oldTotpKeys = oldMounts.snapshot().readRecords(totpStorageKeys);
    this.currentTotpKeys = currentMounts.snapshot().readRecords(totpStorageKeys);
  }

  /** The API can't restore an original ID or MFA secrets. A removal needs a pause too. */
  public static boolean needsPause(WantedWrite.EntityOrGroup write) {
    if (write.current().isEmpty() || write.wanted().isEmpty() || write.revertsMfaSecrets()) {
      return true;
    }
    List<Alias> currentAliases = write.current().get().aliases();
    return !write.wanted().get().aliases().stream()
        .allMatch(alias -> currentAliases.stream().anyMatch(alias::hasSameFields));
  }

  /** Returns empty content if this entity or group is written through the API. */
  public PauseContent pauseContentOf(WantedWrite.EntityOrGroup write) {
    if (!prefixesWrittenInPause.contains(write.mountState().storagePrefix())) {
      return PauseContent.NOTHING;
    }
    String path = write.item().path().text();
    String systemMountUuid = oldMounts.systemMount(write.namespace()).uuid();
    List<RecordChange> totpKeyChanges =
        totpStorageKeysOf(write).stream()
            .filter(oldTotpKeys::containsKey)
            .map(key ->
                new RecordChange(
                    path,
                    systemMountUuid,
                    key,
                    Optional.ofNullable(currentTotpKeys.get(key)),
                    Optional.ofNullable(oldTotpKeys.get(key))))
            .toList();

    return PauseContent.of(
        new PauseItem(
            path,
            write.mountState().mount(),
            /* relativeKey= */ "",
            /* loginName= */ Optional.empty(),
            /* hasOldCredentials= */ false,
            totpKeyChanges,
            List.of(write.toIdentityChange(path))),
        /* dependentChanges= */ List.of());
  }

  private List<String> totpStorageKeysOf(WantedWrite.EntityOrGroup write) {
    if (!write.revertsMfaSecrets()) {
      return List.of();
    }
    String prefix = oldMounts.storagePrefixOf(oldMounts.systemMount(write.namespace()));
    return write.wanted().stream()
        .flatMap(entity -> entity.mfaMethodIds().stream())
        .map(method -> "%smfa/totpkeys/%s/%s".formatted(prefix, method, write.item().id()))
        .toList();
  }

  /** Returns the IDs, and the references to IDs, that these writes together add and remove. */
  public static IdChanges idChangesOf(List<WantedWrite.EntityOrGroup> writes) {
    List<Identity> current = writes.stream().flatMap(write -> write.current().stream()).toList();
    List<Identity> wanted = writes.stream().flatMap(write -> write.wanted().stream()).toList();
    return IdChanges.ofReferences(idsReferencedBy(current), idsReferencedBy(wanted))
        .withItemIds(idsOf(current), idsOf(wanted))
        .withOverwrittenIds(idsOf(current)); // Each is rewritten or deleted, even if its ID stays.
  }

  private static Set<String> idsReferencedBy(List<Identity> identities) {
    return identities.stream()
        .flatMap(each -> IdScanner.referencesIn(each.toRecordWithoutStorageKey()).stream())
        .collect(Collectors.toSet());
  }

  private static Set<String> idsOf(List<Identity> identities) {
    return identities.stream().map(Identity::id).collect(Collectors.toSet());
  }
}
