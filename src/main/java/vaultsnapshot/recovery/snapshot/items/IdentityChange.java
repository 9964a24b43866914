package vaultsnapshot.recovery.snapshot.items;

import java.util.Optional;

/**
 * A planned change to an entity or group. An empty value means that it doesn't exist.
 *
 * @param item the path of the item that causes the change
 * @param folder the storage prefix of its identity mount
 * @param before what it was when the plan was made
 */
public record IdentityChange(
    String item, String folder, String id, Optional<Identity> before, Optional<Identity> after) {
  /** Returns whether the identity is unchanged since the plan was made. */
  public boolean appliesTo(Optional<Identity> current) {
    if (before.isEmpty() || current.isEmpty()) {
      return before.isEmpty() && current.isEmpty();
    }
    return before.get().compareWithLater(current.get()).isSame();
  }
}
