package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.damage.KnownDamage;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * A snapshot's storage entries, with some added, replaced or removed. Unchanged entries are copied
 * without re-encryption.
 */
final class ChangedEntries implements RewrittenArchive.Entries {
  private final OpenSnapshot snapshot;

  /**
   * The removed storage keys and prefixes. None is nested in another, so one floor lookup shows
   * whether a key is removed.
   */
  private final NavigableSet<String> removed = new TreeSet<>();

  /** New entries by storage key or prefix, in archive order. */
  private final TreeMap<byte[], RewrittenArchive.Entries> added =
      new TreeMap<>(Arrays::compareUnsigned);

  /** The stored size of each entry that was added individually. */
  private final Map<String, Integer> addedBytes = new HashMap<>();

  private Optional<DroppedTokens> tokens = Optional.empty();

  ChangedEntries(OpenSnapshot snapshot) {
    // Keep damaged records: dropping a damaged policy, for example, would also drop its deny rules.
    this.snapshot = KnownDamage.reveal(snapshot);
  }

  void removeTokens(DroppedTokens dropped) {
    tokens = Optional.of(dropped);
  }

  /** Returns whether the snapshot's entry is removed without an individually added replacement. */
  boolean isDropped(String key) {
    return isRemoved(key) && !addedBytes.containsKey(key);
  }

  /** Removes one entry, or everything under a prefix if the key ends with a slash. */
  void remove(String key) {
    if (isRemoved(key)) {
      return;
    }
    if (key.endsWith("/")) {
      // '0' is the character after '/', so this range covers everything under the prefix.
      removed.subSet(key, key.substring(0, key.length() - 1) + "0").clear();
    }
    removed.add(key);
  }

  /**
   * Replaces an entry with a raw storage value, without encrypting it. An empty value removes the
   * entry.
   */
  void replace(String key, Optional<byte[]> value) {
    remove(key);
    if (value.isPresent()) {
      replace(key, out -> RewrittenArchive.writeEntry(out, key, value.get()));
      addedBytes.put(key, value.get().length);
    }
  }

  /** Returns the size of the new entry with this key, if there is one. */
  Optional<Integer> addedBytes(String key) {
    return Optional.ofNullable(addedBytes.get(key));
  }

  /**
   * Replaces everything under a storage prefix with streamed entries, which may not fit in memory.
   */
  void replace(String folder, RewrittenArchive.Entries entries) {
    remove(folder);
    added.put(folder.getBytes(StandardCharsets.UTF_8), entries);
  }

  /** Adds or replaces an entry, and encrypts it with the snapshot's key. */
  void put(String key, byte[] content) {
    replace(key, Optional.of(snapshot.keyring().encrypt(key, content)));
  }

  void put(String key, JsonObject content) {
    put(key, content.toString().getBytes(StandardCharsets.UTF_8));
  }

  boolean isEmpty() {
    return removed.isEmpty();
  }

  /** Returns whether the snapshot's entry is removed or replaced. */
  boolean isRemoved(String key) {
    if (tokens.isPresent() && tokens.get().contains(key)) {
      return true;
    }
    String before = removed.floor(key);
    return before != null && (before.endsWith("/") ? key.startsWith(before) : key.equals(before));
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    TreeMap<byte[], RewrittenArchive.Entries> pending = new TreeMap<>(added);
    try (EntryReader reader = new EntryReader(snapshot.archive().open())) {
      while (reader.next("")) {
        String key = reader.key();
        byte[] keyBytes = key.getBytes(StandardCharsets.UTF_8);
        while (!pending.isEmpty() && Arrays.compareUnsigned(pending.firstKey(), keyBytes) < 0) {
          pending.pollFirstEntry().getValue().writeTo(out);
        }
        if (!isRemoved(key)) {
          RewrittenArchive.writeEntry(out, reader.entry());
        }
      }
    }
    for (RewrittenArchive.Entries last : pending.values()) {
      last.writeTo(out);
    }
  }
}
