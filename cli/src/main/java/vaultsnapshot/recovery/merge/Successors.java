package vaultsnapshot.recovery.merge;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * Finds the items that have replaced deleted ones. If Vault stores an item by its ID, as it does a
 * PKI issuer, recreating the item makes a new storage record. Only the name, or the certificate or
 * key material, then ties it to the old item.
 */
public final class Successors {
  private final Map<String, StoredItem> old;
  private final Map<String, StoredItem> later;

  /**
   * An index of the later items that Vault stores by ID. Each is listed under its name, and under
   * its certificate or key material.
   */
  private final Map<String, StoredItem> holders = new HashMap<>();

  /**
   * Creates a lookup between two states of the cluster, each given as a map from item ID to item.
   */
  public Successors(Map<String, StoredItem> old, Map<String, StoredItem> later) {
    this.old = old;
    this.later = later;
    for (StoredItem item : later.values()) {
      if (item.mainPart().isPresent() && item.parsedKey().type().form().isStoredById()) {
        holders.put(item.mainPart().get().nameKey(), item);
        CaRecords.materialOf(item).ifPresent(material -> holders.put(material, item));
      }
    }
  }

  /**
   * Returns what the later state has in place of an old item: the item itself, or else a new item
   * with the same certificate or key material, or else a new item with the same name.
   */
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

  /**
   * Returns a different item that has this item's name in the later of the two states being
   * compared.
   */
  public Optional<StoredItem> namesakeOf(StoredItem item) {
    StoredItem holder = holders.get(item.mainPart().orElseThrow().nameKey());
    if (holder == null || holder.id().equals(item.id())) {
      return Optional.empty();
    }
    return Optional.of(holder);
  }

  private boolean isNew(StoredItem item) {
    return !old.containsKey(item.id());
  }
}
