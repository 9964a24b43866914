package vaultsnapshot.recovery.contents.rewrite;

import java.util.Optional;

/**
 * A record that gets other content. Nothing means that there is no such record.
 *
 * @param item the path of the item that it belongs to
 * @param engineId the UUID of the item's engine
 * @param before its decrypted content when the plan was made
 */
public record RecordChange(
    String item, String engineId, String key, Optional<byte[]> before, Optional<byte[]> after) {
  /** Leaves out the cluster's data. Keys can contain the hashes of secrets. */
  @Override
  public String toString() {
    return item;
  }
}
