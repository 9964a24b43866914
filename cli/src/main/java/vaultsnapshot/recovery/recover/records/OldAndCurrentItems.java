package vaultsnapshot.recovery.recover.records;

import java.util.Arrays;
import java.util.Map;
import vaultsnapshot.recovery.merge.CaRecords;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * The items that {@link RecordPlanner} has read from the two snapshots.
 *
 * @param oldItems the older snapshot's items, by item ID
 * @param currentItems the running cluster's items, by item ID
 * @param currentRecords the running cluster's decrypted records at the storage keys of the old
 *     items, by storage key
 */
record OldAndCurrentItems(
    Map<String, StoredItem> oldItems,
    Map<String, StoredItem> currentItems,
    Map<String, byte[]> currentRecords) {
  CaRecords caRecords() {
    return new CaRecords(oldItems, currentItems);
  }

  boolean hasChangedRecord(StoredItem oldItem) {
    return oldItem.contentsByKey().entrySet().stream()
        .anyMatch(record -> !Arrays.equals(record.getValue(), currentRecords.get(record.getKey())));
  }

  /** Omits the records, so that their secrets can't end up in logs or error messages. */
  @Override
  public String toString() {
    return "stored items";
  }
}
