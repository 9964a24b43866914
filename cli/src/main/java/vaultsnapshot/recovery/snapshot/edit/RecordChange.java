package vaultsnapshot.recovery.snapshot.edit;

import java.util.Arrays;
import java.util.Optional;

/**
 * A planned change to one storage record.
 *
 * @param itemPath the Vault path of the item that the record belongs to
 * @param mountUuid the UUID of the item's mount
 * @param key the record's storage key
 * @param before the record's decrypted content when the plan was made, or empty if it didn't exist
 * @param after the decrypted content to write, or empty to delete the record
 */
public record RecordChange(
    String itemPath,
    String mountUuid,
    String key,
    Optional<byte[]> before,
    Optional<byte[]> after) {
  /** Returns whether the record is unchanged since the plan, or already has the new content. */
  boolean appliesTo(Optional<byte[]> content) {
    return isSame(content, before) || isSame(content, after);
  }

  private static boolean isSame(Optional<byte[]> one, Optional<byte[]> other) {
    return Arrays.equals(one.orElse(null), other.orElse(null));
  }

  /** Omits the content, which is secret, and the key, which can contain the hash of a secret. */
  @Override
  public String toString() {
    return itemPath;
  }
}
