package vaultsnapshot.recovery.inspect.diff;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.inspect.diff.Change.Kind;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;

/**
 * Counts the AppRole secret IDs that differ between two snapshots. A secret ID's record doesn't
 * name its role, so a role is identified by its <i>ID prefix</i>, the storage prefix of its secret
 * IDs. The results are complete only after the comparison has passed all records.
 */
final class SecretIdCounts {
  private final DiffSide first;
  private final DiffSide second;
  private final Set<String> idPrefixesOfChangedRoles = new HashSet<>();
  private final Map<String, Long> addedOrDeletedCounts = new HashMap<>();
  private final Map<String, Long> destroyedCounts = new HashMap<>();
  private final Set<String> unchangedRoleFolders = new HashSet<>();

  SecretIdCounts(DiffSide first, DiffSide second) {
    this.first = first;
    this.second = second;
  }

  void addChangedRole(String idPrefix) {
    idPrefixesOfChangedRoles.add(idPrefix);
  }

  /** Returns false if a deleted secret ID may have expired or been used up, which is routine. */
  boolean wasDestroyed(ParsedStorageKey deletedKey) throws IOException {
    // Add a second, because the snapshot's time is rounded to seconds. A secret ID that expired
    // within that second must not count as destroyed.
    Instant latestTime = second.takenAt.plusSeconds(1);
    return first.readItemRecords(deletedKey).getFirst().isSecretIdSurelyValidAt(latestTime);
  }

  /** Roles sort before secret IDs, so {@link #addChangedRole} has already seen a changed role. */
  void countUnlessRoutine(ParsedStorageKey parsedKey, boolean wasDestroyed) {
    String idPrefix = parsedKey.secretIdPrefix();
    boolean hasRoleChanged = idPrefixesOfChangedRoles.contains(idPrefix);
    if (hasRoleChanged) {
      addedOrDeletedCounts.merge(idPrefix, 1L, Long::sum);
    }
    if (wasDestroyed) {
      destroyedCounts.merge(idPrefix, 1L, Long::sum);
      if (!hasRoleChanged) {
        unchangedRoleFolders.add(parsedKey.mountStoragePrefix() + "role/");
      }
    }
  }

  /** Covers only the roles that have destroyed secret IDs. */
  Set<String> idPrefixesOfUnchangedRoles() {
    Set<String> idPrefixes = new HashSet<>(destroyedCounts.keySet());
    idPrefixes.removeAll(idPrefixesOfChangedRoles);
    return idPrefixes;
  }

  Set<String> unchangedRoleFolders() {
    return unchangedRoleFolders;
  }

  /** Counts all secret IDs of an added or deleted role, and otherwise only the destroyed ones. */
  Optional<Long> countFor(DifferingItem role) {
    Map<String, Long> counts = role.kind() == Kind.CHANGED ? destroyedCounts : addedOrDeletedCounts;
    return role.mainRecords()
        .flatMap(record -> record.secretIdPrefix().stream())
        .findFirst()
        .map(counts::get);
  }
}
