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
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * A snapshot's storage entries, with some added, replaced or removed. The other entries are only
 * re-encrypted if the result gets another keyring.
 */
final class ChangedEntries implements RewrittenArchive.EntryWriter {
  private final OpenSnapshot snapshot;
  private final Optional<Keyring> newKeyring;

  /**
   * The removed storage keys and prefixes. No element lies under another element's prefix, so a
   * single {@code floor} lookup shows whether a storage key is removed.
   */
  private final NavigableSet<String> removedKeys = new TreeSet<>();

  /** The writers of the new entries, by storage key or prefix, in archive order. */
  private final TreeMap<byte[], RewrittenArchive.EntryWriter> addedWriters =
      new TreeMap<>(Arrays::compareUnsigned);

  /** The size of each new entry's stored value, by storage key. Excludes streamed entries. */
  private final Map<String, Integer> addedValueBytes = new HashMap<>();

  private Optional<DroppedTokens> droppedTokens = Optional.empty();

  ChangedEntries(OpenSnapshot snapshot) {
    this(snapshot, Optional.empty());
  }

  ChangedEntries(OpenSnapshot snapshot, Optional<Keyring> newKeyring) {
    this.newKeyring = newKeyring;
    // Keep damaged records: dropping a damaged policy, for example, would also drop its deny rules.
    this.snapshot = KnownDamage.unfiltered(snapshot);
  }

  void removeTokens(DroppedTokens tokensToDrop) {
    droppedTokens = Optional.of(tokensToDrop);
  }

  /** Returns whether the entry is removed and not replaced. Streamed replacements don't count. */
  boolean isDropped(String key) {
    return isRemovedOrReplaced(key) && !addedValueBytes.containsKey(key);
  }

  /** Removes one entry, or everything under a prefix if the key ends with a slash. */
  void remove(String key) {
    if (isRemovedOrReplaced(key)) {
      return;
    }
    if (key.endsWith("/")) {
      // '0' is the character after '/', so this range covers everything under the prefix.
      removedKeys.subSet(key, key.substring(0, key.length() - 1) + "0").clear();
    }
    removedKeys.add(key);
  }

  /** Adds or replaces an entry without encrypting it. An absent value removes the entry. */
  void putRaw(String key, Optional<byte[]> value) {
    remove(key);
    if (value.isPresent()) {
      putStreamed(key, out -> RewrittenArchive.writeEntry(out, key, value.get()));
      addedValueBytes.put(key, value.get().length);
    }
  }

  Optional<Integer> addedValueBytes(String key) {
    return Optional.ofNullable(addedValueBytes.get(key));
  }

  /** Replaces everything under a prefix with entries that may not fit in memory. */
  void putStreamed(String prefix, RewrittenArchive.EntryWriter entries) {
    remove(prefix);
    addedWriters.put(prefix.getBytes(StandardCharsets.UTF_8), entries);
  }

  /** Adds or replaces an entry, encrypted with the result's keyring. */
  void put(String key, byte[] content) {
    putRaw(key, Optional.of(newKeyring.orElse(snapshot.keyring()).encrypt(key, content)));
  }

  void put(String key, JsonObject content) {
    put(key, content.toString().getBytes(StandardCharsets.UTF_8));
  }

  /** Replaces these records with the target cluster's, or removes them if the target has none. */
  void takeFrom(OpenSnapshot target, Collection<String> keys) throws IOException {
    for (String key : keys) {
      byte[] storedValue = target.coreEntries().get(key);
      if (storedValue != null && Keyring.isEncrypted(storedValue)) {
        put(key, target.keyring().decrypt(key, storedValue));
      } else {
        putRaw(key, Optional.ofNullable(storedValue));
      }
    }
  }

  /** Every change removes a key: an added entry its own, and a dropped token its lease. */
  boolean isEmpty() {
    return removedKeys.isEmpty();
  }

  boolean isRemovedOrReplaced(String key) {
    if (droppedTokens.isPresent() && droppedTokens.get().coversKey(key)) {
      return true;
    }
    String floorKey = removedKeys.floor(key);
    return floorKey != null
        && (floorKey.endsWith("/") ? key.startsWith(floorKey) : key.equals(floorKey));
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    write(out, newKeyring);
  }

  @Override
  public void writeForCounting(OutputStream out) throws IOException {
    // Re-encryption doesn't change an entry's size.
    write(out, Optional.empty());
  }

  private void write(OutputStream out, Optional<Keyring> keyring) throws IOException {
    TreeMap<byte[], RewrittenArchive.EntryWriter> pendingWriters = new TreeMap<>(addedWriters);
    try (EntryReader reader = new EntryReader(snapshot.archive().open())) {
      while (reader.next("")) {
        String key = reader.key();
        byte[] keyBytes = key.getBytes(StandardCharsets.UTF_8);
        while (!pendingWriters.isEmpty()
            && Arrays.compareUnsigned(pendingWriters.firstKey(), keyBytes) < 0) {
          pendingWriters.pollFirstEntry().getValue().writeTo(out);
        }
        if (!isRemovedOrReplaced(key)) {
          RewrittenArchive.writeEntry(
              out,
              keyring.isPresent()
                  ? keyring.get().reencrypt(reader, snapshot.keyring())
                  : reader.serializedEntry());
        }
      }
    }
    for (RewrittenArchive.EntryWriter remainingWriter : pendingWriters.values()) {
      remainingWriter.writeTo(out);
    }
  }
}
