package vaultsnapshot.contents;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * The lists of a snapshot's secrets engines and login methods.
 *
 * <p>HashiCorp Vault has one entry for each table. OpenBao has one for each engine, below the
 * table's name, and also reads Vault's form.
 */
final class MountTables {
  static final String ENTRIES = "(namespaces/[^/]+/)?core/(local-)?(mounts|auth)(/.*)?";

  private static final List<String> TABLES =
      List.of("core/mounts", "core/local-mounts", "core/auth", "core/local-auth");

  private final OpenSnapshot snapshot;
  private final String folder;

  MountTables(OpenSnapshot snapshot) {
    this(snapshot, "");
  }

  /**
   * @param folder the folder of a namespace; empty for the root namespace
   */
  MountTables(OpenSnapshot snapshot, String folder) {
    this.snapshot = snapshot;
    this.folder = folder;
  }

  /** Returns all engines and login methods. */
  List<Mount> mounts() throws IOException {
    List<Mount> mounts = new ArrayList<>();
    for (String table : TABLES) {
      for (JsonObject content : contents(table).values()) {
        descriptions(content).forEach(mount -> mounts.add(new Mount(table, mount)));
      }
    }
    return mounts;
  }

  /** Returns whether the cluster stores its tables in Vault's form. */
  boolean haveVaultsForm() {
    return haveVaultsForm(snapshot.entries().keySet());
  }

  static boolean haveVaultsForm(Set<String> keys) {
    return keys.contains(TABLES.getFirst());
  }

  /**
   * Returns the entries that change if the snapshot has only some of its mounts. An empty value
   * removes the entry.
   *
   * @param vaultsForm whether the target only reads Vault's form
   */
  Map<String, Optional<byte[]>> keepOnly(Predicate<Mount> kept, boolean vaultsForm)
      throws IOException {
    Map<String, Optional<byte[]>> changes = new TreeMap<>();
    boolean join = vaultsForm && !haveVaultsForm();
    for (String table : TABLES) {
      JsonArray joined = new JsonArray();
      for (Map.Entry<String, JsonObject> entry : contents(table).entrySet()) {
        JsonArray remaining = new JsonArray();
        List<JsonObject> all = descriptions(entry.getValue()).toList();
        all.stream().filter(mount -> kept.test(new Mount(table, mount))).forEach(remaining::add);
        joined.addAll(remaining);
        if (join || (remaining.isEmpty() && !entry.getKey().equals(table))) {
          changes.put(entry.getKey(), Optional.empty());
        } else if (remaining.size() < all.size()) {
          changes.put(entry.getKey(), Optional.of(encrypt(entry.getKey(), table, remaining)));
        }
      }
      if (join) {
        joined.forEach(mount -> mount.getAsJsonObject().addProperty("namespace_id", "root"));
        changes.put(table, Optional.of(encrypt(table, table, joined)));
      }
    }
    return changes;
  }

  /**
   * Returns the entries that change if mounts leave and join the tables. An empty value removes the
   * entry.
   */
  Map<String, Optional<byte[]>> replace(List<Mount> removed, List<Mount> added) throws IOException {
    Map<String, Optional<byte[]>> changes = new TreeMap<>();
    if (haveVaultsForm()) {
      List<Mount> all = mounts();
      all.removeAll(removed);
      all.addAll(added);
      for (String table :
          Stream.concat(removed.stream(), added.stream()).map(Mount::table).distinct().toList()) {
        JsonArray listed = new JsonArray();
        all.stream()
            .filter(mount -> mount.table().equals(table))
            .forEach(mount -> listed.add(mount.description()));
        changes.put(table, Optional.of(encrypt(table, table, listed)));
      }
      return changes;
    }
    removed.forEach(old -> changes.put(folder + old.table() + "/" + old.uuid(), Optional.empty()));
    for (Mount mount : added) {
      String key = folder + mount.table() + "/" + mount.uuid();
      byte[] json = mount.description().toString().getBytes(StandardCharsets.UTF_8);
      changes.put(key, Optional.of(snapshot.keyring().encrypt(key, json)));
    }
    return changes;
  }

  private Map<String, JsonObject> contents(String table) throws IOException {
    Map<String, JsonObject> contents = new TreeMap<>();
    for (Map.Entry<String, byte[]> entry : snapshot.entries().entrySet()) {
      if ((entry.getKey() + "/").startsWith(folder + table + "/")) {
        contents.put(entry.getKey(), snapshot.json(entry.getKey(), entry.getValue()));
      }
    }
    return contents;
  }

  static Stream<JsonObject> descriptions(JsonObject content) {
    if (!content.has("entries")) {
      return Stream.of(content);
    }
    // Vault stores null for an empty table.
    return content.get("entries") instanceof JsonArray mounts
        ? mounts.asList().stream().map(JsonElement::getAsJsonObject)
        : Stream.empty();
  }

  private byte[] encrypt(String key, String table, JsonArray mounts) throws IOException {
    JsonObject json = new JsonObject();
    json.addProperty("type", table.endsWith("auth") ? "auth" : "mounts");
    json.add("entries", mounts);
    ByteArrayOutputStream compressed = new ByteArrayOutputStream();
    compressed.write('G');
    try (OutputStream gzip = new GZIPOutputStream(compressed)) {
      gzip.write(json.toString().getBytes(StandardCharsets.UTF_8));
    }
    return snapshot.keyring().encrypt(key, compressed.toByteArray());
  }
}
