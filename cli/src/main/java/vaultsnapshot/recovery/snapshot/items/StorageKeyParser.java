package vaultsnapshot.recovery.snapshot.items;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** Resolves a snapshot's storage keys to their namespace, mount and {@link ItemTable} row. */
public final class StorageKeyParser {
  private final Map<String, String> namespacePathsByPrefix = new HashMap<>(Map.of("", ""));

  private final String systemMountKind;
  private final Set<String> readablePrefixes = new HashSet<>();
  private final Map<String, OwningMount> mountsByPrefix = new HashMap<>();
  private final Map<String, OwningMount> mountsByAccessor = new HashMap<>();

  /**
   * A record's mount. The flags are {@link Mount#isDefaultMount} and {@link Mount#isSelfContained}.
   */
  private record OwningMount(
      String path, String kind, boolean isBuiltIn, boolean isSelfContained) {}

  public StorageKeyParser(OpenSnapshot snapshot) throws IOException {
    systemMountKind = snapshot.namespace("").isOpenBao() ? "system" : ItemTable.VAULT_SYSTEM_KIND;
    Namespace.storagePrefixesByPath(snapshot)
        .forEach((path, prefix) -> namespacePathsByPrefix.put(prefix, path));
    for (String path : snapshot.readableNamespacePaths()) {
      Namespace namespace = snapshot.namespace(path);
      readablePrefixes.add(namespace.storagePrefix());
      for (Mount mount : namespace.mounts()) {
        OwningMount owner =
            new OwningMount(
                FullPath.of(path, mount.path()).text(),
                ItemTable.kindOf(mount),
                mount.isDefaultMount(),
                mount.isSelfContained());
        mountsByPrefix.put(namespace.storagePrefixOf(mount), owner);
        mountsByAccessor.put(Json.text(mount.tableEntry(), "accessor").orElse(""), owner);
      }
    }
  }

  public ParsedStorageKey parse(String key) {
    String namespacePrefix = key.substring(0, endOfIdSegment(key, 0, "namespaces/"));
    String mountPrefix = key.substring(0, endOfMount(key, namespacePrefix.length()));
    String namespace =
        namespacePathsByPrefix.getOrDefault(namespacePrefix, "sys/raw/" + namespacePrefix);
    boolean isReadable = readablePrefixes.contains(namespacePrefix);
    boolean isWorkflow = key.startsWith(Namespace.WORKFLOWS_PREFIX, namespacePrefix.length());
    // Recognize sys/ by the storage key and not by the mount table, so that tokens and leases are
    // identified even in a namespace that can't be decrypted.
    OwningMount owner =
        isWorkflow || key.startsWith("sys/", namespacePrefix.length())
            ? new OwningMount(namespace + "sys/", systemMountKind, true, true)
            : mountsByPrefix.get(mountPrefix);
    String prefix = owner == null ? namespacePrefix : mountPrefix;
    String relativeKey = key.substring(prefix.length());
    RecordType type =
        ItemTable.findRow(owner == null ? ItemTable.NO_MOUNT_KIND : owner.kind(), relativeKey);
    return new ParsedStorageKey(
        isReadable || type.form() == RecordFormat.NOISE ? type : ItemTable.LOCKED,
        namespace,
        owner == null ? "sys/raw/" + namespacePrefix : owner.path(),
        isWorkflow ? namespacePrefix + "sys/" : prefix,
        relativeKey);
  }

  /**
   * Returns the index in a storage key at which the mount's storage prefix ends, or {@code start}
   * if the key is outside all mounts. It uses no regular expression, because commands look up
   * millions of keys.
   */
  private static int endOfMount(String key, int start) {
    return key.startsWith("sys/", start)
        ? start + "sys/".length()
        : Math.max(endOfIdSegment(key, start, "logical/"), endOfIdSegment(key, start, "auth/"));
  }

  /**
   * If the storage key continues at {@code start} with {@code parent}, an ID and a slash, returns
   * the index after that slash. Otherwise returns {@code start}.
   */
  private static int endOfIdSegment(String key, int start, String parent) {
    int idStart = start + parent.length();
    int slash = key.startsWith(parent, start) ? key.indexOf('/', idStart) : -1;
    return slash > idStart ? slash + 1 : start;
  }

  /**
   * Returns whether it is safe to recover this record by writing it into a newer snapshot of its
   * cluster. Vault doesn't check that: it would accept even an old keyring or salt, and then be
   * unable to read its newer data.
   */
  public boolean isRecoverable(ParsedStorageKey parsedKey) {
    OwningMount owner = mountsByPrefix.get(parsedKey.mountStoragePrefix());
    return owner != null
        && switch (parsedKey.type().form()) {
          case JSON,
              NAMED_JSON,
              SETTINGS,
              OPAQUE,
              MFA_METHOD,
              MFA_ENFORCEMENT,
              OIDC_KEY,
              COMPANION,
              APP_ROLE,
              ROLE_ID,
              SECRET_ID,
              SECRET_ID_ACCESSOR ->
              true;
          case UNKNOWN ->
              !owner.isBuiltIn()
                  && !owner.isSelfContained()
                  && !parsedKey.relativeKey().matches("(?s)(.*/)?salt");
          default -> false;
        };
  }

  /** Like {@link #describeAlias}, but falls back to the mount accessor. */
  public String describeAliasOrAccessor(String alias) {
    return describeAlias(alias).orElse(alias.substring(0, alias.indexOf('/')));
  }

  /** Returns whether this storage prefix belongs to a mount that a user enabled. */
  public boolean hasUserMount(String prefix) {
    OwningMount owner = mountsByPrefix.get(prefix);
    return owner != null && !owner.isBuiltIn();
  }

  /**
   * Formats an alias, given as {@code ACCESSOR/NAME}, for display, such as {@code
   * auth/userpass/ann}. The name is omitted if it could be a credential. Returns nothing if the
   * snapshot doesn't have the alias's auth method.
   */
  public Optional<String> describeAlias(String alias) {
    int slash = alias.indexOf('/');
    return Optional.ofNullable(mountsByAccessor.get(alias.substring(0, slash)))
        .map(authMount ->
            ItemTable.AUTH_TYPES_WITH_SAFE_ALIASES.contains(
                    authMount.kind().replaceFirst("^auth/", ""))
                ? authMount.path() + alias.substring(slash + 1)
                : authMount.path());
  }
}
