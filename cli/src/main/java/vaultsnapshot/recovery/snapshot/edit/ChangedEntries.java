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
  private final NavigableSet<String> removed = new TreeSet<>();

  /**
   * The writers of the new entries, by storage key or prefix, in the order of a snapshot archive.
   */
  private final TreeMap<byte[], RewrittenArchive.EntryWriter> added =
      new TreeMap<>(Arrays::compareUnsigned);

  /**
   * The size of each new entry's stored value, by storage key. Entries that are streamed for a
   * whole prefix aren't included.
   */
  private final Map<String, Integer> addedBytes = new HashMap<>();

  private Optional<DroppedTokens> tokens = Optional.empty();

  ChangedEntries(OpenSnapshot snapshot) {
    this(snapshot, Optional.empty());
  }

  ChangedEntries(OpenSnapshot snapshot, Optional<Keyring> newKeyring) {
    this.newKeyring = newKeyring;
    // Keep damaged records: dropping a damaged policy, for example, would also drop its deny rules.
    this.snapshot = KnownDamage.withDamagedRecords(snapshot);
  }

  void removeTokens(DroppedTokens dropped) {
    tokens = Optional.of(dropped);
  }

  /**
   * Returns whether the entry with this storage key is removed and not replaced. Replacements that
   * are streamed for a whole prefix don't count.
   */
  boolean isDropped(String key) {
    return isRemovedOrReplaced(key) && !addedBytes.containsKey(key);
  }

  /** Removes one entry, or everything under a prefix if the key ends with a slash. */
  void remove(String key) {
    if (isRemovedOrReplaced(key)) {
      return;
    }
    if (key.endsWith("/")) {
      // '0' is the character after '/', so this range covers everything under the prefix.
      removed.subSet(key, key.substring(0, key.length() - 1) + "0").clear();
    }
    removed.add(key);
  }

  /**
   * Adds or replaces an entry with a value that is stored as given, without encrypting it. An empty
   * {@code Optional} removes the entry.
   */
  void putRaw(String key, Optional<byte[]> value) {
    remove(key);
    if (value.isPresent()) {
      putStreamed(key, out -> RewrittenArchive.writeEntry(out, key, value.get()));
      addedBytes.put(key, value.get().length);
    }
  }

  /** Returns the size of the value that was added under this storage key, if there is one. */
  Optional<Integer> addedBytes(String key) {
    return Optional.ofNullable(addedBytes.get(key));
  }

  /**
   * Replaces everything under a storage prefix with new entries. The new entries are streamed when
   * the archive is written, because they may not fit in memory.
   */
  void putStreamed(String prefix, RewrittenArchive.EntryWriter entries) {
    remove(prefix);
    added.put(prefix.getBytes(StandardCharsets.UTF_8), entries);
  }

  /**
   * Encrypts the content with the result's keyring, and adds or replaces the entry with this
   * storage key.
   */
  void put(String key, byte[] content) {
    putRaw(key, Optional.of(newKeyring.orElse(snapshot.keyring()).encrypt(key, content)));
  }

  void put(String key, JsonObject content) {
    put(key, content.toString().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Replaces the snapshot's records at these storage keys with the target cluster's, or removes
   * them if the target has none.
   */
  void takeFrom(OpenSnapshot target, Collection<String> keys) throws IOException {
    for (String key : keys) {
      byte[] stored = target.coreEntries().get(key);
      if (stored != null && Keyring.isEncrypted(stored)) {
        put(key, target.keyring().decrypt(key, stored));
      } else {
        putRaw(key, Optional.ofNullable(stored));
      }
    }
  }

  boolean isEmpty() {
    return removed.isEmpty();
  }

  /**
   * Returns whether the snapshot's original entry with this storage key is left out of the result,
   * because it was removed or replaced.
   */
  boolean isRemovedOrReplaced(String key) {
    if (tokens.isPresent() && tokens.get().contains(key)) {
      return true;
    }
    String before = removed.floor(key);
    return before != null && (before.endsWith("/") ? key.startsWith(before) : key.equals(before));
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
    TreeMap<byte[], RewrittenArchive.EntryWriter> pending = new TreeMap<>(added);
    try (EntryReader reader = new EntryReader(snapshot.archive().open())) {
      while (reader.next("")) {
        String key = reader.key();
        byte[] keyBytes = key.getBytes(StandardCharsets.UTF_8);
        while (!pending.isEmpty() && Arrays.compareUnsigned(pending.firstKey(), keyBytes) < 0) {
          pending.pollFirstEntry().getValue().writeTo(out);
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
    for (RewrittenArchive.EntryWriter last : pending.values()) {
      last.writeTo(out);
    }
  }
}
