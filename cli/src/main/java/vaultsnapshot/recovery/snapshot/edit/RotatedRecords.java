package vaultsnapshot.recovery.snapshot.edit;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.StalePasswords;
import vaultsnapshot.recovery.snapshot.items.UpgradeRules;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * Recognizes the transit and database records that differ from the cluster's own only by a rotation
 * or by empty fields. The cluster can read those even if a newer version wrote them, because they
 * use nothing that its own records lack.
 */
final class RotatedRecords {
  private static final String VERSIONS_FIELD = "keys";

  private RotatedRecords() {}

  static boolean isRotation(RecordChange change, SnapshotMounts clusterMounts) throws IOException {
    NamespacedMount mount = clusterMounts.byUuid(change.mountUuid()).orElse(null);
    if (mount == null
        || !change.key().startsWith(clusterMounts.storagePrefixOf(mount))
        || change.before().isEmpty()
        || change.after().isEmpty()) {
      return false;
    }
    String relativeKey = change.key().substring(clusterMounts.storagePrefixOf(mount).length());
    // before() is the cluster's content, and after() is what the newer server version wrote.
    return isRotation(
        mount.tableEntry().baseType() + "/" + relativeKey,
        change.before().get(),
        change.after().get());
  }

  /** {@code typeAndKey} is the engine's type and the key within it: {@code transit/policy/app}. */
  static boolean isRotation(String typeAndKey, byte[] clusterContent, byte[] newerContent)
      throws IOException {
    if (typeAndKey.matches("transit/(policy|archive)/[^/]+")) {
      return isKeyRotation(
          parseWithoutZeroValues(typeAndKey, clusterContent),
          parseWithoutZeroValues(typeAndKey, newerContent));
    }
    if (typeAndKey.matches("database/(config|static-role)/[^/]+")) {
      return Json.equalsExactly(
          blankRotatedFields(parseWithoutZeroValues(typeAndKey, clusterContent)),
          blankRotatedFields(parseWithoutZeroValues(typeAndKey, newerContent)));
    }
    return false;
  }

  private static JsonObject parseWithoutZeroValues(String key, byte[] content) throws IOException {
    return UpgradeRules.withoutZeroValues(StoredJson.parse(key, content)).getAsJsonObject();
  }

  /** A recreated or trimmed key fails this check, because it lacks a version of the cluster's. */
  private static boolean isKeyRotation(JsonObject clusterContent, JsonObject newerContent) {
    JsonObject clusterVersions = removeVersions(clusterContent);
    JsonObject newerVersions = removeVersions(newerContent);
    JsonObject sharedVersions = newerVersions.deepCopy();
    sharedVersions.keySet().retainAll(clusterVersions.keySet());
    return Json.equalsExactly(clusterContent, newerContent)
        && Json.equalsExactly(clusterVersions, sharedVersions)
        && fieldNamesOf(clusterVersions).containsAll(fieldNamesOf(newerVersions));
  }

  /** Takes the versions and their counters out of a key's record, and returns the versions. */
  private static JsonObject removeVersions(JsonObject key) {
    key.remove("latest_version");
    key.remove("archive_version");
    JsonObject versions = new JsonObject();
    // A key's main record has its versions in a map, and its archive has them in a list.
    if (key.get(VERSIONS_FIELD) instanceof JsonObject versionsByNumber) {
      versions.asMap().putAll(versionsByNumber.asMap());
      key.remove(VERSIONS_FIELD);
    } else if (key.get(VERSIONS_FIELD) instanceof JsonArray list) {
      list.forEach(version -> versions.add("[" + versions.size() + "]", version));
      key.remove(VERSIONS_FIELD);
    }
    // OpenBao fills in the public halves of the older RSA versions when it rotates a key.
    for (JsonElement version : versions.asMap().values()) {
      if (version instanceof JsonObject fields && fields.has("rsa_key")) {
        fields.remove("rsa_public_key");
      }
    }
    return versions;
  }

  private static Set<String> fieldNamesOf(JsonObject versions) {
    Set<String> fields = new HashSet<>();
    for (JsonElement version : versions.asMap().values()) {
      if (version instanceof JsonObject object) {
        fields.addAll(object.keySet());
      }
    }
    return fields;
  }

  private static JsonObject blankRotatedFields(JsonObject record) {
    record.remove(StalePasswords.NEEDS_ROTATION_FIELD);
    for (String part : List.of("connection_details", "static_account")) {
      JsonObject account = Json.objectOrEmpty(record, part);
      account.remove("last_vault_rotation");
      account.remove("next_vault_rotation");
      // Keep the field names, because a credential of another kind is more than a rotation.
      for (String credential : List.of("password", "private_key")) {
        if (account.has(credential)) {
          account.addProperty(credential, "");
        }
      }
    }
    return record;
  }
}
