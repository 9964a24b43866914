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

/** The entries of a snapshot with some changes. All others stay encrypted as they are. */
final class ChangedEntries implements RewrittenArchive.Entries {
  private final OpenSnapshot snapshot;

  /** Keys and folders. None is inside another, so the nearest one before a key decides about it. */
  private final NavigableSet<String> removed = new TreeSet<>();

  /** New entries by their keys or folders, in the order of the archive. */
  private final TreeMap<byte[], RewrittenArchive.Entries> added =
      new TreeMap<>(Arrays::compareUnsigned);

  /** The sizes of the single new entries, as they are stored. */
  private final Map<String, Integer> addedBytes = new HashMap<>();

  private Optional<DroppedTokens> tokens = Optional.empty();

  ChangedEntries(OpenSnapshot snapshot) {
    // Damaged records are carried along: without a policy, for example, its denials would vanish.
    this.snapshot = KnownDamage.reveal(snapshot);
  }

  void removeTokens(DroppedTokens dropped) {
    tokens = Optional.of(dropped);
  }

  /** Returns whether the snapshot's entry is removed, and no single entry replaces it. */
  boolean isDropped(String key) {
    return isRemoved(key) && !addedBytes.containsKey(key);
  }

  /** Removes an entry of the snapshot, or a folder if the key ends with a slash. */
  void remove(String key) {
    if (isRemoved(key)) {
      return;
    }
    if (key.endsWith("/")) {
      // In Unicode, the digit 0 follows the slash.
      removed.subSet(key, key.substring(0, key.length() - 1) + "0").clear();
    }
    removed.add(key);
  }

  /** Replaces an entry with a value as it is stored. An empty value removes it. */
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

  /** Replaces a folder with entries that can be too many for memory. */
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
