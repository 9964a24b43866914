package vaultsnapshot.recovery.compare;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.items.ItemPart;

/** The IDs that the running cluster has, as far as they are known. */
public interface ClusterIds {
  /**
   * Returns whether an ID exists, or nothing if that can't be found out.
   *
   * @param owner the item with that ID in the older snapshot, if it was there
   */
  Optional<Boolean> has(String id, Optional<IdOwner> owner)
      throws IOException, InterruptedException;

  /** Returns the items that refer to an ID. */
  List<Referrer> referrersOf(String id);

  /**
   * An item that refers to an ID.
   *
   * @param id as {@link ItemPart#id} has it
   */
  record Referrer(String id, String path) {}
}
