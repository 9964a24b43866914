package vaultsnapshot.recovery.snapshot.items;

import java.util.Optional;

/**
 * A planned change to an entity or group.
 *
 * @param itemPath the Vault path of the item that the plan shows this change under
 * @param storagePrefix the storage prefix of the identity mount that holds the entity or group
 * @param before the entity or group when the plan was made, or empty if it didn't exist
 * @param after the entity or group to write, or empty to delete it
 */
public record IdentityChange(
    String itemPath,
    String storagePrefix,
    String id,
    Optional<Identity> before,
    Optional<Identity> after) {
  public boolean isUnchangedSincePlanning(Optional<Identity> current) {
    if (before.isEmpty() || current.isEmpty()) {
      return before.isEmpty() && current.isEmpty();
    }
    return before.get().changesNeededIn(current.get()).isSame();
  }
}
