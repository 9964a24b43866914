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
public final class SuccessorFinder {
  private final Map<String, StoredItem> oldItems;
  private final Map<String, StoredItem> laterItems;

  /** The later items that Vault stores by ID, each under its name and its certificate or key. */
  private final Map<String, StoredItem> byNameOrMaterial = new HashMap<>();

  /** Takes two states of the cluster, each as a map from item ID to item. */
  public SuccessorFinder(Map<String, StoredItem> oldItems, Map<String, StoredItem> laterItems) {
    this.oldItems = oldItems;
    this.laterItems = laterItems;
    for (StoredItem item : laterItems.values()) {
      if (item.mainRecord().isPresent() && item.parsedKey().type().format().isStoredById()) {
        byNameOrMaterial.put(item.mainRecord().get().qualifiedName(), item);
        CaRecords.keyMaterialOf(item).ifPresent(material -> byNameOrMaterial.put(material, item));
      }
    }
  }

  /**
   * Returns what the later state has in place of an old item: the item itself, or else a new item
   * with the same certificate or key material, or else a new item with the same name.
   */
  public Optional<StoredItem> findSelfOrSuccessor(StoredItem item) {
    StoredItem sameItem = laterItems.get(item.id());
    if (sameItem != null) {
      return Optional.of(sameItem);
    }
    Optional<StoredItem> sameMaterial = CaRecords.keyMaterialOf(item).map(byNameOrMaterial::get);
    if (sameMaterial.isPresent() && isNew(sameMaterial.get())) {
      return sameMaterial;
    }
    return findSameNamed(item).filter(this::isNew);
  }

  /** Returns a different later item with the same name, among those that Vault stores by ID. */
  public Optional<StoredItem> findSameNamed(StoredItem item) {
    StoredItem other = byNameOrMaterial.get(item.mainRecord().orElseThrow().qualifiedName());
    if (other == null || other.id().equals(item.id())) {
      return Optional.empty();
    }
    return Optional.of(other);
  }

  private boolean isNew(StoredItem item) {
    return !oldItems.containsKey(item.id());
  }
}
