package vaultsnapshot.recovery.merge;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * Finds the items that have taken the place of old ones. One that is stored by its ID has another
 * record.
 */
public final class Successors {
  private final Map<String, StoredItem> old;
  private final Map<String, StoredItem> later;

  /** The later items that are stored by their IDs, by their names and by their keys. */
  private final Map<String, StoredItem> holders = new HashMap<>();

  /** Both have the items by their IDs. */
  public Successors(Map<String, StoredItem> old, Map<String, StoredItem> later) {
    this.old = old;
    this.later = later;
    for (StoredItem item : later.values()) {
      if (item.main().isPresent() && item.source().type().form().isStoredById()) {
        holders.put(item.main().get().nameKey(), item);
        CaRecords.materialOf(item).ifPresent(material -> holders.put(material, item));
      }
    }
  }

  /** Returns the item itself, or a new one with its key or its name. */
  public Optional<StoredItem> inPlaceOf(StoredItem item) {
    return Optional.ofNullable(later.get(item.id()))
        .or(() -> CaRecords.materialOf(item).map(holders::get).filter(this::isNew))
        .or(() -> namesakeOf(item).filter(this::isNew));
  }

  /** Returns the other item that has its name. */
  public Optional<StoredItem> namesakeOf(StoredItem item) {
    return Optional.ofNullable(holders.get(item.main().orElseThrow().nameKey()))
        .filter(other -> !other.id().equals(item.id()));
  }

  private boolean isNew(StoredItem item) {
    return !old.containsKey(item.id());
  }
}
