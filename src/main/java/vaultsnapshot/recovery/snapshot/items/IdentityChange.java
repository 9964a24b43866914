package vaultsnapshot.recovery.snapshot.items;

import java.util.Optional;

/**
 * An entity or group that gets other content. Nothing means that it doesn't exist.
 *
 * @param item the path of the item that causes the change
 * @param folder the folder of its mount in the storage
 * @param before what it was when the plan was made
 */
public record IdentityChange(
    String item, String folder, String id, Optional<Identity> before, Optional<Identity> after) {
  /** Returns whether replacing this loses nothing that the plan didn't know. */
  public boolean appliesTo(Optional<Identity> current) {
    if (before.isEmpty() || current.isEmpty()) {
      return before.isEmpty() && current.isEmpty();
    }
    return before.get().compareWithLater(current.get()).isSame();
  }
}
