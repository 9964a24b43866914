package vaultsnapshot.recovery.compare;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;

/**
 * Looks up the IDs by which items refer to each other, such as entity IDs and auth method
 * accessors, in the running cluster.
 */
public interface ItemIdLookup {
  /**
   * Returns whether an item with this ID exists in the running cluster, or empty if that can't be
   * found out.
   *
   * @param oldItem the item that had the ID in the snapshot being recovered from, if there was one
   */
  Optional<Boolean> checkExists(String id, Optional<IdentifiedItem> oldItem)
      throws IOException, InterruptedException;

  List<Referrer> referrersOf(String id);

  /**
   * An item that refers to another item's ID.
   *
   * @param id the referring item's own {@link ItemRecord#id}
   * @param path the referring item's Vault path, including its namespace
   */
  record Referrer(String id, String path) {}
}
