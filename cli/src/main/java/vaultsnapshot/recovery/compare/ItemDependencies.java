package vaultsnapshot.recovery.compare;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * Finds the items that an item refers to by name and doesn't work without, such as the connection
 * of a database role. A pause writes storage records directly, and so bypasses Vault's own checks
 * that they exist. A dependency's ID consists of its mount and its name.
 */
public final class ItemDependencies {
  private static final String KEY_CONFIGS_PREFIX = "sys/external-keys/configs/";

  /**
   * Matches the storage keys, relative to their mount, of items that others can depend on. It must
   * cover every API path in {@link #idsNeededBy}, such as {@code oidc/key/} for the named keys.
   */
  private static final Pattern DEPENDENCY_STORAGE_KEY =
      Pattern.compile(
          "(oidc_tokens/named_keys|oidc_provider/(assignment|scope)|config|external-keys)/.+");

  private ItemDependencies() {}

  /** Returns empty if nothing can depend on this kind of item. */
  static Optional<String> idOf(ItemRecord item, NamespacedMount mount) {
    boolean canBeDependency =
        mount.tableEntry().baseType().matches("identity|database|system")
            && DEPENDENCY_STORAGE_KEY.matcher(item.parsedKey().relativeKey()).matches();
    return canBeDependency
        ? Optional.of(dependencyId(mount, item.parsedKey().relativePath()))
        : Optional.empty();
  }

  /** Only a built-in mount is identified by its path, because any other can be moved. */
  private static String dependencyId(NamespacedMount mount, String name) {
    return (mount.tableEntry().isBuiltIn() ? mount.fullPathText() : mount.uuid() + "/") + name;
  }

  public static Set<String> idsNeededBy(ItemRecord item, NamespacedMount mount) {
    JsonObject fields = item.fields();
    if (item.type().holdsKeyMaterial()) {
      return externalKeyPathsOf(mount, fields);
    }
    List<String> names = new ArrayList<>();
    switch (mount.tableEntry().baseType()) {
      case "identity" -> {
        Json.text(fields, "key").ifPresent(name -> names.add("oidc/key/" + name));
        Json.textList(fields, "assignments").forEach(name -> names.add("oidc/assignment/" + name));
        Json.textList(fields, "scopes_supported").forEach(name -> names.add("oidc/scope/" + name));
      }
      case "database" ->
          Json.text(fields, "db_name").ifPresent(name -> names.add("config/" + name));
      case "system" -> {
        // A key, whose API path ends in configs/CONFIG/keys/KEY, needs configs/CONFIG.
        if (item.parsedKey().relativeKey().startsWith("external-keys/keys/")) {
          names.add(item.parsedKey().relativePath().replaceFirst("/keys/[^/]+$", ""));
        }
      }
      default -> {}
    }
    return names.stream().map(name -> dependencyId(mount, name)).collect(Collectors.toSet());
  }

  /**
   * Returns the Vault paths of the OpenBao external keys that a PKI key, or the versions of a
   * transit key, depend on. Their field {@code external_key_ref} has the form CONFIG:KEY.
   */
  public static Set<String> externalKeyPathsOf(NamespacedMount mount, JsonObject key) {
    JsonObject versions = Json.objectOrEmpty(key, "keys");
    return Stream.concat(
            Stream.of(key),
            versions.keySet().stream().map(number -> Json.objectOrEmpty(versions, number)))
        .map(keyOrVersion -> Json.text(keyOrVersion, "external_key_ref").orElse("").strip())
        .filter(reference -> !reference.isEmpty())
        .map(reference ->
            mount.namespacePrefix() + KEY_CONFIGS_PREFIX + reference.replace(":", "/keys/"))
        .collect(Collectors.toSet());
  }

  /** Returns the Vault paths of the keys that OpenBao deletes with an external KMS config. */
  public static Set<String> externalKeysDeletedWith(
      ParsedStorageKey item, UnsealedSnapshot snapshot) throws IOException {
    Set<String> externalKeyPaths = new HashSet<>();
    if (item.storageKey().matches("(namespaces/[^/]+/)?" + KEY_CONFIGS_PREFIX + ".+")) {
      // The config is stored at configs/CONFIG, and its keys at keys/CONFIG/KEY.
      String prefix = item.storageKey().replaceFirst("/configs/", "/keys/") + "/";
      snapshot.scan(
          List.of(prefix),
          (key, _) ->
              externalKeyPaths.add(item.path() + "/keys/" + key.substring(prefix.length())));
    }
    return externalKeyPaths;
  }
}
