package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.MountTables;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/** Rewrites the mount tables of a namespace. */
record MountTableWriter(MountTables tables, EntryEdits edits) {
  /**
   * Updates the mount tables to list exactly these mounts. Vault stores a whole table in one
   * storage entry, while OpenBao can also store each mount in an entry of its own. A mount stays in
   * its current entry if the target cluster can read it there.
   */
  void write(List<Mount> mounts, boolean needsVaultFormat) throws IOException {
    for (String table : MountTables.TABLE_KEYS) {
      List<Mount> tableMounts =
          mounts.stream().filter(mount -> mount.tableName().equals(table)).toList();
      write(table, tableMounts, needsVaultFormat);
    }
  }

  private void write(String table, List<Mount> tableMounts, boolean needsVaultFormat)
      throws IOException {
    String tableKey = tables.storagePrefix() + table;
    Map<String, List<Mount>> entries = tables.mountsByStorageKey(table);
    // First update the entry that holds a whole table, which is Vault's format.
    List<Mount> previous = entries.getOrDefault(tableKey, List.of());
    List<Mount> wholeTableMounts =
        needsVaultFormat
            ? tableMounts
            : previous.stream().filter(Set.copyOf(tableMounts)::contains).toList();
    boolean isConverting = needsVaultFormat && !tables.hasVaultFormat();
    if (isConverting || !wholeTableMounts.equals(previous)) {
      edits.put(tableKey, serializeWholeTable(table, wholeTableMounts, isConverting));
    }
    // Give each mount that isn't in the whole-table entry an entry of its own, which is OpenBao's
    // format. Keep the existing entries of these mounts, and remove all other per-mount entries.
    Set<Mount> separateMounts = new HashSet<>(tableMounts);
    wholeTableMounts.forEach(separateMounts::remove);
    entries.remove(tableKey);
    entries.forEach((key, listedMounts) -> {
      boolean isKept = separateMounts.removeAll(listedMounts);
      if (!isKept) {
        edits.deleteKeyOrPrefix(key);
      }
    });
    separateMounts.forEach(mount -> edits.put(tableKey + "/" + mount.uuid(), mount.json()));
  }

  private static byte[] serializeWholeTable(String table, List<Mount> mounts, boolean isConverting)
      throws IOException {
    List<JsonObject> entries = mounts.stream().map(mount -> mount.json().deepCopy()).toList();
    if (isConverting) {
      // Only the root namespace is ever converted to Vault's format.
      entries.forEach(mount -> mount.addProperty("namespace_id", "root"));
    }
    JsonObject json =
        Json.of("type", table.endsWith("auth") ? "auth" : "mounts", "entries", entries);
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    compressed.write('G'); // Vault's marker for gzip.
    try (OutputStream gzip = new GZIPOutputStream(compressed)) {
      gzip.write(json.toString().getBytes(StandardCharsets.UTF_8));
    }
    return compressed.toByteArray();
  }
}
