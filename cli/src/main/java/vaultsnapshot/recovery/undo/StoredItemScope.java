package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import vaultsnapshot.recovery.merge.CaRecords;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * The part of {@link MergeScope} that has storage records of its own, such as roles, keys, policies
 * and quotas. It knows where to scan for these items, and which records to read there.
 */
final class StoredItemScope {
  private final Set<String> itemIds = new HashSet<>();

  /** The storage keys at which the items' changes were found. */
  private final Set<String> itemKeys = new HashSet<>();

  private final Set<String> itemPrefixes = new HashSet<>();
  private final Set<String> policyPrefixes = new HashSet<>();
  private boolean includesAllQuotas;

  void add(ParsedStorageKey parsedKey, Set<String> ids) {
    itemIds.addAll(ids);
    itemKeys.add(parsedKey.storageKey());
    itemPrefixes.add(prefixToScan(parsedKey));
  }

  void addAllQuotas() {
    includesAllQuotas = true;
    itemPrefixes.add("sys/" + Quotas.RATE_LIMIT_PREFIX);
  }

  void addAllPoliciesIn(String storagePrefix) {
    policyPrefixes.add(storagePrefix);
    itemPrefixes.add(storagePrefix);
  }

  /**
   * Returns the record's storage prefix, which is its mount's except for OpenBao's workflows. As
   * {@code sys/} can hold millions of tokens and leases, the key's first word is added there.
   */
  private static String prefixToScan(ParsedStorageKey parsedKey) {
    if (!parsedKey.mountStoragePrefix().endsWith("sys/")) {
      return parsedKey.prefixBeforeRelativeKey();
    }
    String firstWord = parsedKey.relativeKey().split("[/_]", 2)[0];
    return parsedKey.prefixBeforeRelativeKey() + firstWord;
  }

  Map<String, StoredItem> read(UnsealedSnapshot snapshot, StorageKeyParser keyParser)
      throws IOException {
    Map<String, StoredItem> itemsById =
        StoredItem.find(snapshot, keyParser, itemPrefixes, this::isNeededForMerge);
    itemsById.values().removeIf(item -> item.mainRecord().isEmpty());
    return itemsById;
  }

  private boolean isNeededForMerge(String itemPath, ParsedStorageKey parsedKey) {
    return itemKeys.contains(parsedKey.storageKey())
        || isReadEvenIfUnchanged(parsedKey)
        || belongsToChangedItem(itemPath, parsedKey);
  }

  /**
   * Returns whether the merge needs a record even if it hasn't changed. That includes all items
   * that are stored under their ID, because a recreated one has a new storage key, and all PKI
   * issuers and their private keys, because a CA needs its key.
   */
  private boolean isReadEvenIfUnchanged(ParsedStorageKey parsedKey) {
    return parsedKey.type().format().isStoredById()
        || CaRecords.isCaRecord(parsedKey)
        || (includesAllQuotas && parsedKey.isQuota())
        || policyPrefixes.stream().anyMatch(parsedKey.storageKey()::startsWith);
  }

  /** Matches by item ID, because the item's change may have been found in another record. */
  private boolean belongsToChangedItem(String itemPath, ParsedStorageKey parsedKey) {
    // Some storage keys give only the start of the item's path, and the record holds the rest.
    String nameInContent = itemPath.substring(parsedKey.path().length());
    return itemIds.contains(parsedKey.itemId(nameInContent));
  }
}
