package vaultsnapshot.recovery.snapshot.edit;

import java.util.Arrays;
import java.util.Optional;

/**
 * A planned change to one storage record. An empty value means that the record doesn't exist.
 *
 * @param item the path of the item that the record belongs to
 * @param mountId the UUID of the item's mount
 * @param before the record's decrypted content when the plan was made
 */
public record RecordChange(
    String item, String mountId, String key, Optional<byte[]> before, Optional<byte[]> after) {
  /**
   * Returns whether the record's current content is still as planned, or already has the new value.
   */
  boolean appliesTo(Optional<byte[]> content) {
    return isSame(content, before) || isSame(content, after);
  }

  private static boolean isSame(Optional<byte[]> one, Optional<byte[]> other) {
    return Arrays.equals(one.orElse(null), other.orElse(null));
  }

  /** Leaves out the cluster's data. Keys can contain the hashes of secrets. */
  @Override
  public String toString() {
    return item;
  }
}
