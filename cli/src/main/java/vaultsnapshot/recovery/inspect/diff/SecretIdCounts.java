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
 * name its role, so a role is identified by the storage prefix of its secret IDs.
 */
final class SecretIdCounts {
  private final SnapshotCursor before;
  private final SnapshotCursor after;
  private final Set<String> prefixesOfChangedRoles = new HashSet<>();
  private final Map<String, Long> addedOrDeletedCounts = new HashMap<>();
  private final Map<String, Long> destroyedCounts = new HashMap<>();
  private final Set<String> rolePrefixesToSearch = new HashSet<>();

  SecretIdCounts(SnapshotCursor before, SnapshotCursor after) {
    this.before = before;
    this.after = after;
  }

  void addChangedRole(String secretIdPrefix) {
    prefixesOfChangedRoles.add(secretIdPrefix);
  }

  /**
   * Counts an AppRole secret ID that only one snapshot has. A role's storage record sorts before
   * its secret IDs, so it is already known whether the role has changed.
   *
   * @param side the snapshot that has the secret ID
   * @return true if someone destroyed the secret ID; false if it is new, or may have expired or
   *     been used up, which is routine
   */
  boolean countAndCheckDestroyed(ParsedStorageKey parsedKey, SnapshotCursor side)
      throws IOException {
    String prefix = parsedKey.secretIdPrefix();
    boolean hasRoleChanged = prefixesOfChangedRoles.contains(prefix);
    if (hasRoleChanged) {
      addedOrDeletedCounts.merge(prefix, 1L, Long::sum);
    }
    // Add a second, because the snapshot's time is rounded to seconds. A secret ID that expired
    // within that second must not count as destroyed.
    Instant latestTimeOfAfter = after.takenAt.plusSeconds(1);
    boolean wasDestroyed =
        side.equals(before)
            && before.readParts(parsedKey).getFirst().isSecretIdSurelyValidAt(latestTimeOfAfter);
    if (wasDestroyed) {
      destroyedCounts.merge(prefix, 1L, Long::sum);
      if (!hasRoleChanged) {
        rolePrefixesToSearch.add(parsedKey.mountStoragePrefix() + "role/");
      }
    }
    return wasDestroyed;
  }

  /** Returns the prefixes of the destroyed secret IDs whose roles aren't among the changed ones. */
  Set<String> prefixesWithoutRole() {
    Set<String> prefixes = new HashSet<>(destroyedCounts.keySet());
    prefixes.removeAll(prefixesOfChangedRoles);
    return prefixes;
  }

  /** Returns the storage prefixes that hold the roles of {@link #prefixesWithoutRole}. */
  Set<String> rolePrefixesToSearch() {
    return rolePrefixesToSearch;
  }

  /**
   * Counts the secret IDs that were added or deleted with a role, or destroyed in one that stays.
   */
  Optional<Long> countFor(DifferingItem role) {
    Map<String, Long> counts = role.kind() == Kind.CHANGED ? destroyedCounts : addedOrDeletedCounts;
    return role.presentMainParts()
        .flatMap(part -> part.secretIdPrefix().stream())
        .findFirst()
        .map(counts::get);
  }
}
