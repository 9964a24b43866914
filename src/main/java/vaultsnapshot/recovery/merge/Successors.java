package vaultsnapshot.recovery.merge;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * Finds the items that have taken the place of old ones. If an item is stored by its ID, as a CA
 * is, recreating it makes another record, which only its name or its key ties to the old one.
 */
public final class Successors {
  private final Map<String, StoredItem> old;
  private final Map<String, StoredItem> later;

  /** The later items that are stored by their IDs, by their names and by their keys. */
  private final Map<String, StoredItem> holders = new HashMap<>();

  /** Takes the old and the later items by ID. */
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
    StoredItem itself = later.get(item.id());
    if (itself != null) {
      return Optional.of(itself);
    }
    Optional<StoredItem> withSameKey = CaRecords.materialOf(item).map(holders::get);
    if (withSameKey.isPresent() && isNew(withSameKey.get())) {
      return withSameKey;
    }
    return namesakeOf(item).filter(this::isNew);
  }

  /** Returns a different item with the same name in the later state. */
  public Optional<StoredItem> namesakeOf(StoredItem item) {
    StoredItem holder = holders.get(item.main().orElseThrow().nameKey());
    if (holder == null || holder.id().equals(item.id())) {
      return Optional.empty();
    }
    return Optional.of(holder);
  }

  private boolean isNew(StoredItem item) {
    return !old.containsKey(item.id());
  }
}
