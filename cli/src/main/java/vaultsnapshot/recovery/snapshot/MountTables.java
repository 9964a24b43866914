package vaultsnapshot.recovery.snapshot;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/**
 * The mount tables of a namespace in a snapshot, which list its secrets engines and auth methods.
 *
 * <p>HashiCorp Vault stores each table as one entry. OpenBao stores one entry per mount, under the
 * table's name, and also reads Vault's format.
 *
 * @param storagePrefix the namespace's storage prefix; empty for the root namespace
 */
public record MountTables(UnsealedSnapshot snapshot, String storagePrefix) {
  /** Matches the entries of all {@link #TABLE_KEYS}, in any namespace and either format. */
  public static final String TABLE_KEY_REGEX =
      "(namespaces/[^/]+/)?core/(local-)?(mounts|auth)(/.*)?";

  public static final List<String> TABLE_KEYS =
      List.of("core/mounts", "core/local-mounts", "core/auth", "core/local-auth");

  public List<Mount> mounts() throws IOException {
    List<Mount> mounts = new ArrayList<>();
    for (String table : TABLE_KEYS) {
      mountsByStorageKey(table).values().forEach(mounts::addAll);
    }
    return mounts;
  }

  /** Tests the root namespace's {@code core/mounts}, because the format is the whole cluster's. */
  public boolean hasVaultFormat() {
    return hasVaultFormat(snapshot.rawCoreEntries().keySet());
  }

  public static boolean hasVaultFormat(Set<String> keys) {
    return keys.contains(TABLE_KEYS.getFirst());
  }

  /** Returns a table's mounts, grouped by the storage key of the entry that lists them. */
  public Map<String, List<Mount>> mountsByStorageKey(String table) throws IOException {
    Map<String, List<Mount>> mountsByKey = new TreeMap<>();
    for (String key : snapshot.coreKeysUnder(storagePrefix + table)) {
      // Accept core/auth and core/auth/UUID, but not core/authority.
      if ((key + "/").startsWith(storagePrefix + table + "/")) {
        JsonObject content = snapshot.readCoreJson(key).orElseThrow();
        List<JsonObject> tableEntries =
            content.has("entries") ? Json.objects(content, "entries") : List.of(content);
        List<Mount> mounts = new ArrayList<>();
        for (JsonObject tableEntry : tableEntries) {
          mounts.add(Mount.read(key, table, tableEntry));
        }
        mountsByKey.put(key, List.copyOf(mounts));
      }
    }
    return mountsByKey;
  }
}
