package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.damage.DamagedRecords;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * A snapshot's storage entries, with some added, replaced or removed. The other entries are only
 * re-encrypted if the result gets another keyring.
 */
final class EntryEdits implements RewrittenArchive.EntryWriter {
  private final UnsealedSnapshot snapshot;
  private final Optional<Keyring> newKeyring;

  /**
   * The removed storage keys and prefixes. No element lies under another element's prefix, so a
   * single {@code floor} lookup shows whether a storage key is removed.
   */
  private final NavigableSet<String> deletedOrReplacedKeys = new TreeSet<>();

  /** The writers of the new entries, by storage key or prefix, in archive order. */
  private final TreeMap<byte[], RewrittenArchive.EntryWriter> addedWriters =
      new TreeMap<>(Arrays::compareUnsigned);

  /** The size of each new entry's stored value, by storage key. Excludes streamed entries. */
  private final Map<String, Integer> addedValueSize = new HashMap<>();

  private Optional<DroppedTokens> droppedTokens = Optional.empty();

  private BiConsumer<String, byte[]> inPlaceEdit = (_, _) -> {};

  EntryEdits(UnsealedSnapshot snapshot) {
    this(snapshot, Optional.empty());
  }

  EntryEdits(UnsealedSnapshot snapshot, Optional<Keyring> newKeyring) {
    this.newKeyring = newKeyring;
    // Keep damaged records: dropping a damaged policy, for example, would also drop its deny rules.
    this.snapshot = DamagedRecords.unfilteredView(snapshot);
  }

  void deleteTokens(DroppedTokens tokens) {
    droppedTokens = Optional.of(tokens);
  }

  /**
   * Passes each re-encrypted entry's storage key and content to {@code edit}, which may change the
   * content in place. Unlike {@link #put}, this keeps nothing in memory.
   */
  void editWhileReencrypting(BiConsumer<String, byte[]> edit) {
    inPlaceEdit = edit;
  }

  /** Returns whether the entry is removed and not put back. A streamed one counts as removed. */
  boolean isDeleted(String key) {
    return isDeletedOrReplaced(key) && !addedValueSize.containsKey(key);
  }

  /** A key that ends with a slash is a prefix. */
  void deleteKeyOrPrefix(String key) {
    if (isDeletedOrReplaced(key)) {
      return;
    }
    if (key.endsWith("/")) {
      // '0' is the character after '/', so this range covers everything under the prefix.
      deletedOrReplacedKeys.subSet(key, key.substring(0, key.length() - 1) + "0").clear();
    }
    deletedOrReplacedKeys.add(key);
  }

  /** Adds or replaces an entry without encrypting it. An absent value removes the entry. */
  void putAsStored(String key, Optional<byte[]> value) {
    deleteKeyOrPrefix(key);
    if (value.isPresent()) {
      replaceKeyOrPrefix(key, out -> RewrittenArchive.writeEntry(out, key, value.get()));
      addedValueSize.put(key, value.get().length);
    }
  }

  Optional<Integer> addedValueSize(String key) {
    return Optional.ofNullable(addedValueSize.get(key));
  }

  /** Replaces a key, or everything under a prefix, with entries that may not fit in memory. */
  void replaceKeyOrPrefix(String keyOrPrefix, RewrittenArchive.EntryWriter entries) {
    deleteKeyOrPrefix(keyOrPrefix);
    addedWriters.put(keyOrPrefix.getBytes(StandardCharsets.UTF_8), entries);
  }

  /** Adds or replaces an entry, encrypted with the result's keyring. */
  void put(String key, byte[] content) {
    putAsStored(key, Optional.of(newKeyring.orElse(snapshot.keyring()).encrypt(key, content)));
  }

  void put(String key, JsonObject content) {
    put(key, content.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Replaces these records with the target cluster's, or removes them if the target has none. */
  void copyFrom(UnsealedSnapshot target, Collection<String> keys) throws IOException {
    for (String key : keys) {
      byte[] storedValue = target.rawCoreEntries().get(key);
      if (storedValue != null && Keyring.looksEncrypted(storedValue)) {
        put(key, target.keyring().decrypt(key, storedValue));
      } else {
        putAsStored(key, Optional.ofNullable(storedValue));
      }
    }
  }

  /** This set shows all edits: a put deletes its key, and tokens go only with deleted leases. */
  boolean isEmpty() {
    return deletedOrReplacedKeys.isEmpty();
  }

  boolean isDeletedOrReplaced(String key) {
    if (droppedTokens.isPresent() && droppedTokens.get().ownsKey(key)) {
      return true;
    }
    String floorKey = deletedOrReplacedKeys.floor(key);
    return floorKey != null
        && (floorKey.endsWith("/") ? key.startsWith(floorKey) : key.equals(floorKey));
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    write(out, newKeyring);
  }

  @Override
  public void writeForSize(OutputStream out) throws IOException {
    // Re-encryption doesn't change an entry's size.
    write(out, Optional.empty());
  }

  private void write(OutputStream out, Optional<Keyring> keyring) throws IOException {
    TreeMap<byte[], RewrittenArchive.EntryWriter> pending = new TreeMap<>(addedWriters);
    try (EntryReader reader = new EntryReader(snapshot.archive().open())) {
      while (reader.nextWithPrefix("")) {
        String key = reader.key();
        byte[] keyBytes = key.getBytes(StandardCharsets.UTF_8);
        while (!pending.isEmpty() && Arrays.compareUnsigned(pending.firstKey(), keyBytes) < 0) {
          pending.pollFirstEntry().getValue().writeTo(out);
        }
        if (!isDeletedOrReplaced(key)) {
          RewrittenArchive.writeEntry(
              out,
              keyring.isPresent()
                  ? keyring
                      .get()
                      .reencrypt(
                          reader, snapshot.keyring(), content -> inPlaceEdit.accept(key, content))
                  : reader.serializedEntry());
        }
      }
    }
    for (RewrittenArchive.EntryWriter writer : pending.values()) {
      writer.writeTo(out);
    }
  }
}
