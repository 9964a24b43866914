package vaultsnapshot.recovery.snapshot.mounts;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * A secrets engine or auth method of a snapshot.
 *
 * @param tableName the mount table that lists the mount, such as {@code core/mounts}
 * @param json the mount's entry in that table, with all settings
 */
public record Mount(String tableName, JsonObject json) {
  public static final String KV_V1 = "KV v1";
  public static final String KV_V2 = "KV v2";

  private static final Pattern STATIC_ROLE_OR_WAL = Pattern.compile("(static-roles?|wal)/");

  private static final Set<String> UNSET_JSON_VALUES =
      Set.of("null", "0", "false", "\"\"", "[]", "{}");

  /** The types that both Vault and OpenBao have, although their plugin catalogs omit them. */
  private static final Set<String> UNCATALOGED_TYPES =
      Set.of("system", "cubbyhole", "identity", "token", "generic", "database");

  /** The types that never connect to external systems. {@code cert} does, to download CRLs. */
  private static final Set<String> TYPES_WITHOUT_EXTERNAL_SYSTEM =
      Set.of(
          "kv",
          "generic",
          "transit",
          "pki",
          "ssh",
          "totp",
          "cubbyhole",
          "identity",
          "system",
          "token",
          "userpass",
          "approle");

  /** Validates a table entry, and keeps all of it for rewrites. The key is only for the error. */
  public static Mount read(String storageKey, String tableName, JsonObject json)
      throws ExplainedException {
    Mount mount = new Mount(tableName, json);
    boolean isVersioned = typeLabelOf(json).equals(KV_V2);
    if (Stream.of("path", "type", "uuid").map(mount::textField).anyMatch(String::isEmpty)
        || (isVersioned && mount.backendUuid().isEmpty())) {
      throw StoredJson.unknownFormatError(storageKey);
    }
    return mount;
  }

  private String textField(String field) {
    return Json.text(json, field).orElse("");
  }

  /** Returns the UUID under which KV v2 stores its data, inside {@link #storagePrefix}. */
  public String backendUuid() {
    return textField("backend_aware_uuid");
  }

  /** Returns the path as in Vault's policies, such as {@code secret/} or {@code auth/ldap/}. */
  public String path() {
    return (isAuthMethod() ? "auth/" : "") + textField("path");
  }

  public Mount withPath(String path) {
    JsonObject movedEntry = json.deepCopy();
    movedEntry.addProperty("path", isAuthMethod() ? path.substring("auth/".length()) : path);
    return new Mount(tableName, movedEntry);
  }

  /** Returns whether every namespace has this mount, like {@code sys/} and {@code auth/token/}. */
  public boolean isBuiltIn() {
    return !isUserMountedOrToken() || baseType().equals("token");
  }

  /** Returns the plugin's name, such as {@code kv}. */
  public String type() {
    return textField("type");
  }

  /** Returns a text such as {@code KV v2} or {@code pki}, for a stored or an API mount entry. */
  public static String typeLabelOf(JsonObject mount) {
    String type = Json.text(mount, "type").orElse("");
    if (!Set.of("kv", "generic").contains(type)) {
      return type;
    }
    Optional<String> version = Json.text(Json.objectOrEmpty(mount, "options"), "version");
    return version.equals(Optional.of("2")) ? KV_V2 : KV_V1;
  }

  public String typeLabel() {
    return typeLabelOf(json);
  }

  /** Returns the catalog path of the mount's plugin, such as {@code auth/ldap}. */
  public String pluginCatalogPath() {
    // Before Vault 1.0, external plugins had the type "plugin", with their name in the config.
    String name =
        Json.object(json, "config")
            .flatMap(config -> Json.text(config, "plugin_name"))
            .filter(_ -> type().equals("plugin"))
            .orElse(type());
    return (isAuthMethod() ? "auth/" : "secret/") + name;
  }

  /** Returns the storage prefix of the mount's entries within its namespace. */
  public String storagePrefix() {
    return baseType().equals("system")
        ? "sys/"
        : (isAuthMethod() ? "auth/" : "logical/") + uuid() + "/";
  }

  public boolean isAuthMethod() {
    return tableName.endsWith("auth");
  }

  public boolean needsNoCatalogEntry() {
    return UNCATALOGED_TYPES.contains(baseType());
  }

  /** Strips the {@code ns_} prefix that some built-in types have inside a namespace. */
  public String baseType() {
    return type().startsWith("ns_") ? type().substring("ns_".length()) : type();
  }

  /** Returns true for users' mounts and {@code auth/token/}, and false for the other built-ins. */
  public boolean isUserMountedOrToken() {
    // Vault 2.0 Community has an agent registry, but no way to use it.
    return !Set.of("system", "identity", "cubbyhole", "agent_registry").contains(baseType());
  }

  /** Vault taints a mount before removing it. It stays tainted if its leases can't be revoked. */
  public boolean isTainted() {
    return Json.bool(json, "tainted").orElse(false);
  }

  /** Returns a pattern for the storage keys that a newly enabled, empty mount already has. */
  public Pattern initialKeysPattern() {
    return Pattern.compile(
        switch (typeLabelOf(json)) {
          case KV_V2 -> "[^/]+/(archive/metadata|policy/metadata|config|salt|upgrading)";
          case "pki" -> "config/(legacyMigrationBundleLog|auto-tidy-last-run)";
          case "ssh" -> "config/migrationLog";
          case "aws" -> "config/version";
          case "approle" -> "salt";
          default -> "";
        });
  }

  /** Returns whether the mount needs neither an external system nor an external plugin. */
  public boolean hasNoExternalDependency() {
    String version = Json.text(json, "plugin_version").orElse("");
    return TYPES_WITHOUT_EXTERNAL_SYSTEM.contains(baseType())
        && (version.isEmpty() || version.contains("builtin"));
  }

  /** Returns the mount's description and its non-default tuning, in the API's format. */
  public JsonObject tuning() {
    JsonObject settings = Json.objectOrEmpty(json, "config").deepCopy();
    settings
        .asMap()
        .replaceAll((name, value) -> name.endsWith("_lease_ttl") ? nanosToSeconds(value) : value);
    settings.add("description", json.get("description"));
    settings
        .asMap()
        .values()
        .removeIf(value -> value == null || UNSET_JSON_VALUES.contains(value.toString()));
    return settings;
  }

  public static JsonElement nanosToSeconds(JsonElement storedDuration) {
    return storedDuration instanceof JsonPrimitive nanos && nanos.isNumber()
        ? new JsonPrimitive(Duration.ofNanos(nanos.getAsLong()).toSeconds())
        : storedDuration;
  }

  /** Vault Enterprise sets {@code namespace_id} for the mounts of other namespaces. */
  public boolean isInRootNamespace() {
    return Set.of("", "root").contains(Json.text(json, "namespace_id").orElse(""));
  }

  public String uuid() {
    return textField("uuid");
  }

  /**
   * Returns whether a storage entry makes the server change external systems on its own: a static
   * role, whose password it rotates, or a write-ahead log (WAL) entry.
   */
  public boolean isStaticRoleOrWal(String relativeKey) {
    // In these mounts, users choose the storage keys, so a secret could match by accident.
    return !Set.of("kv", "generic", "cubbyhole").contains(type())
        && STATIC_ROLE_OR_WAL.matcher(relativeKey).lookingAt();
  }

  /** Returns only the mount table's name, because the mount's settings can contain passwords. */
  @Override
  public String toString() {
    return tableName;
  }
}
