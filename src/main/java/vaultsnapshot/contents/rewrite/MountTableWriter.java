package vaultsnapshot.contents.rewrite;

import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import vaultsnapshot.contents.Mount;
import vaultsnapshot.contents.MountTables;
import vaultsnapshot.text.Json;

/** Changes the lists of a namespace's secrets engines and login methods. */
record MountTableWriter(MountTables tables, ChangedEntries changes) {
  /**
   * Writes the entries that change if the namespace has exactly these mounts. Each mount stays in
   * its entry if the target can read it there.
   *
   * @param forVault whether the target only reads Vault's form
   */
  void write(List<Mount> mounts, boolean forVault) throws IOException {
    for (String table : MountTables.TABLES) {
      String key = tables.folder() + table;
      Map<String, List<Mount>> before = tables.entries(table);
      Map<Mount, String> places = new HashMap<>();
      before.forEach((entry, listed) -> listed.forEach(mount -> places.put(mount, entry)));
      Map<String, List<Mount>> after = new TreeMap<>();
      if (forVault || before.containsKey(key)) {
        after.put(key, new ArrayList<>());
      }
      for (Mount mount : mounts.stream().filter(each -> each.table().equals(table)).toList()) {
        String place = forVault ? key : places.getOrDefault(mount, key + "/" + mount.uuid());
        after.computeIfAbsent(place, _ -> new ArrayList<>()).add(mount);
      }
      before.keySet().stream().filter(old -> !after.containsKey(old)).forEach(changes::remove);
      after.entrySet().removeAll(before.entrySet());
      List<Mount> whole = after.remove(key);
      if (whole != null) {
        changes.put(key, wholeTable(table, whole, forVault && !tables.haveVaultsForm()));
      }
      after.forEach((entry, listed) -> changes.put(entry, listed.getFirst().description()));
    }
  }

  private static byte[] wholeTable(String table, List<Mount> mounts, boolean fromOpenBao)
      throws IOException {
    List<JsonObject> entries = mounts.stream().map(Mount::description).toList();
    JsonObject json =
        Json.of("type", table.endsWith("auth") ? "auth" : "mounts", "entries", entries);
    if (fromOpenBao) {
      Json.objects(json, "entries").forEach(mount -> mount.addProperty("namespace_id", "root"));
    }
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    compressed.write('G');
    try (OutputStream gzip = new GZIPOutputStream(compressed)) {
      gzip.write(json.toString().getBytes(StandardCharsets.UTF_8));
    }
    return compressed.toByteArray();
  }
}
