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
  private final Set<String> changedRoleKeys = new HashSet<>();
  private final Map<String, Long> addedOrDeletedCounts = new HashMap<>();
  private final Map<String, Long> destroyedCounts = new HashMap<>();
  private final Set<String> prefixesToSearch = new HashSet<>();

  SecretIdCounts(DiffSide first, DiffSide second) {
    this.first = first;
    this.second = second;
  }

  void addChangedRole(String roleKey) {
    changedRoleKeys.add(roleKey);
  }

  /** Returns false if a deleted secret ID may have expired or been used up, which is routine. */
  boolean wasDestroyed(ParsedStorageKey deletedKey) throws IOException {
    // Add a second, because the snapshot's time is rounded to seconds. A secret ID that expired
    // within that second must not count as destroyed.
    Instant latestTime = second.takenAt.plusSeconds(1);
    return first.readItemRecords(deletedKey).getFirst().isSecretIdSurelyValidAt(latestTime);
  }

  /** Roles sort before secret IDs, so {@link #addChangedRole} has already been called. */
  void count(ParsedStorageKey parsedKey, boolean wasDestroyed) {
    String roleKey = parsedKey.secretIdPrefix();
    boolean hasRoleChanged = changedRoleKeys.contains(roleKey);
    if (hasRoleChanged) {
      addedOrDeletedCounts.merge(roleKey, 1L, Long::sum);
    }
    if (wasDestroyed) {
      destroyedCounts.merge(roleKey, 1L, Long::sum);
      if (!hasRoleChanged) {
        prefixesToSearch.add(parsedKey.mountStoragePrefix() + "role/");
      }
    }
  }

  /** Covers only the roles that have destroyed secret IDs. */
  Set<String> unchangedRoleKeys() {
    Set<String> roleKeys = new HashSet<>(destroyedCounts.keySet());
    roleKeys.removeAll(changedRoleKeys);
    return roleKeys;
  }

  Set<String> prefixesToSearch() {
    return prefixesToSearch;
  }

  /** Counts all of an added or deleted role's secret IDs, but another role's destroyed ones. */
  Optional<Long> countFor(DifferingItem role) {
    Map<String, Long> counts = role.kind() == Kind.CHANGED ? destroyedCounts : addedOrDeletedCounts;
    return role.mainRecords()
        .flatMap(record -> record.secretIdPrefix().stream())
        .findFirst()
        .map(counts::get);
  }
}
