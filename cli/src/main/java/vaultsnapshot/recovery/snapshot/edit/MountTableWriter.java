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
record MountTableWriter(MountTables tables, ChangedEntries changes) {
  /**
   * Updates the mount tables to list exactly these mounts. Vault stores a whole table in one
   * storage entry, while OpenBao can also store each mount in an entry of its own. A mount stays in
   * its current entry if the target cluster can read it there.
   *
   * @param forVault whether the target cluster reads only Vault's format
   */
  void write(List<Mount> mounts, boolean forVault) throws IOException {
    for (String table : MountTables.TABLES) {
      write(table, mounts.stream().filter(each -> each.table().equals(table)).toList(), forVault);
    }
  }

  private void write(String table, List<Mount> wanted, boolean forVault) throws IOException {
    String tableKey = tables.storagePrefix() + table;
    Map<String, List<Mount>> entries = tables.entries(table);
    // First update the entry that holds a whole table, which is Vault's format.
    List<Mount> before = entries.getOrDefault(tableKey, List.of());
    List<Mount> inTable =
        forVault ? wanted : before.stream().filter(Set.copyOf(wanted)::contains).toList();
    boolean converted = forVault && !tables.areSingleEntries();
    if (converted || !inTable.equals(before)) {
      changes.put(tableKey, wholeTable(table, inTable, converted));
    }
    // Give each mount that isn't in the whole-table entry an entry of its own, which is OpenBao's
    // format. Keep the existing entries of wanted mounts, and remove all other per-mount entries.
    Set<Mount> single = new HashSet<>(wanted);
    inTable.forEach(single::remove);
    entries.remove(tableKey);
    entries.forEach((key, listed) -> {
      if (!single.removeAll(listed)) {
        changes.remove(key);
      }
    });
    single.forEach(mount -> changes.put(tableKey + "/" + mount.uuid(), mount.tableEntry()));
  }

  private static byte[] wholeTable(String table, List<Mount> mounts, boolean fromOpenBao)
      throws IOException {
    List<JsonObject> all = mounts.stream().map(mount -> mount.tableEntry().deepCopy()).toList();
    if (fromOpenBao) {
      all.forEach(mount -> mount.addProperty("namespace_id", "root"));
    }
    JsonObject json = Json.of("type", table.endsWith("auth") ? "auth" : "mounts", "entries", all);
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    compressed.write('G');
    try (OutputStream gzip = new GZIPOutputStream(compressed)) {
      gzip.write(json.toString().getBytes(StandardCharsets.UTF_8));
    }
    return compressed.toByteArray();
  }
}
