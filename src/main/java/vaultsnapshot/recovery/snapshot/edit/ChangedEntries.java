package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/** The entries of a snapshot with some changes. All others stay encrypted as they are. */
final class ChangedEntries implements RewrittenArchive.Entries {
  private final OpenSnapshot snapshot;
  private final Set<String> removed = new HashSet<>();

  /** New entries by their keys or folders, in the order of the archive. */
  private final TreeMap<byte[], RewrittenArchive.Entries> added =
      new TreeMap<>(Arrays::compareUnsigned);

  /** The sizes of the single new entries, as they are stored. */
  private final Map<String, Integer> addedBytes = new HashMap<>();

  ChangedEntries(OpenSnapshot snapshot) {
    this.snapshot = snapshot;
  }

  /** Removes an entry of the snapshot, or a folder if the key ends with a slash. */
  void remove(String key) {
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

  /** Returns whether the snapshot's entry is removed or replaced. */
  boolean isRemoved(String key) {
    for (int slash = key.indexOf('/'); slash >= 0; slash = key.indexOf('/', slash + 1)) {
      if (removed.contains(key.substring(0, slash + 1))) {
        return true;
      }
    }
    return removed.contains(key);
  }

  @Override
  public void writeTo(OutputStream out) throws IOException {
    TreeMap<byte[], RewrittenArchive.Entries> pending = new TreeMap<>(added);
    try (EntryReader reader = new EntryReader(snapshot.archive().open())) {
      while (reader.next("")) {
        String key = reader.key();
        moveTo(out, pending.headMap(key.getBytes(StandardCharsets.UTF_8)));
        if (!isRemoved(key)) {
          RewrittenArchive.writeEntry(out, reader.entry());
        }
      }
    }
    moveTo(out, pending);
  }

  private static void moveTo(OutputStream out, Map<byte[], RewrittenArchive.Entries> entries)
      throws IOException {
    for (RewrittenArchive.Entries next : entries.values()) {
      next.writeTo(out);
    }
    entries.clear();
  }
}
