package vaultsnapshot.recovery.inspect.diff;

import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;

/**
 * A change between two snapshots, with the identifiers needed to find its item in other snapshots.
 *
 * @param parsedKey the item's main storage record, from the first snapshot if that has the item
 * @param ids the item's IDs, which can be storage keys. A recreated item can have two
 * @param fullPaths the item's Vault paths in both snapshots, including the namespace. For a mount's
 *     tuning settings, also the mount's path
 */
public record ChangedItem(
    Change change,
    ParsedStorageKey parsedKey,
    Set<String> ids,
    Set<String> fullPaths,
    Optional<PolicyTexts> policyTexts) {
  /** A policy's text in the two snapshots. It is empty where the policy doesn't exist. */
  public record PolicyTexts(String before, String after) {}

  static ChangedItem of(Change change, ParsedStorageKey parsedKey) {
    return new ChangedItem(
        change,
        parsedKey,
        Set.of(parsedKey.storageKey()),
        Set.of(parsedKey.path()),
        Optional.empty());
  }

  /** Leaves out the storage key, because it can contain the hash of a secret. */
  @Override
  public String toString() {
    return change.path();
  }
}
