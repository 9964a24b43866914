package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.snapshot.MountTables;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * The size of a snapshot's largest mount table. Vault stores each table as one storage entry, so
 * {@code max_entry_size} limits it.
 *
 * @param isBuiltByCli whether the CLI built the table, so that it may exceed the limit without any
 *     Vault server having rejected it yet
 */
public record MountTableSize(int bytes, boolean isBuiltByCli) {
  /** Reads the size of the largest mount table from a snapshot archive, and closes the stream. */
  public static MountTableSize read(InputStream archive) throws IOException {
    int largest = 0;
    try (EntryReader reader = new EntryReader(archive)) {
      while (reader.nextWithPrefix("core/")) {
        if (MountTables.TABLE_KEYS.contains(reader.key())) {
          largest = Math.max(largest, reader.value().length);
        }
      }
    }
    return new MountTableSize(largest, /* isBuiltByCli= */ false);
  }

  /**
   * Returns the size that the largest mount table would have after adding these mounts to the root
   * namespace, replacing any mounts at the same paths.
   */
  public static MountTableSize afterAdding(UnsealedSnapshot cluster, List<Mount> addedMounts)
      throws IOException {
    MountTables tables = new MountTables(cluster, /* storagePrefix= */ "");
    Set<String> paths = addedMounts.stream().map(Mount::path).collect(Collectors.toSet());
    List<Mount> allMounts = new ArrayList<>(tables.mounts());
    allMounts.removeIf(mount -> paths.contains(mount.path()));
    allMounts.addAll(addedMounts);
    EntryEdits edits = new EntryEdits(cluster);
    new MountTableWriter(tables, edits).write(allMounts, tables.hasVaultFormat());
    return afterChanges(cluster, edits);
  }

  static MountTableSize afterChanges(UnsealedSnapshot snapshot, EntryEdits edits) {
    MountTableSize largest = new MountTableSize(0, /* isBuiltByCli= */ false);
    for (String table : MountTables.TABLE_KEYS) {
      Optional<Integer> newSize = edits.addedValueSize(table);
      int bytes = newSize.orElse(snapshot.rawCoreEntries().getOrDefault(table, new byte[0]).length);
      if (bytes > largest.bytes()) {
        largest = new MountTableSize(bytes, newSize.isPresent());
      }
    }
    return largest;
  }
}
