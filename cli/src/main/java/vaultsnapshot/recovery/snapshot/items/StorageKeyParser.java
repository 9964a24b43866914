package vaultsnapshot.recovery.snapshot.items;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** Resolves a snapshot's storage keys to their namespace, mount and {@link ItemTable} row. */
public final class StorageKeyParser {
  private final Map<String, String> namespacesByPrefix = new HashMap<>(Map.of("", ""));

  private final String systemMountKind;
  private final Set<String> readablePrefixes = new HashSet<>();
  private final Map<String, OwningMount> mountsByPrefix = new HashMap<>();
  private final Map<String, OwningMount> mountsByAccessor = new HashMap<>();

  private record OwningMount(
      String path, String kind, boolean isBuiltIn, boolean hasNoExternalDependency) {}

  public StorageKeyParser(UnsealedSnapshot snapshot) throws IOException {
    systemMountKind = snapshot.namespace("").isOpenBao() ? "system" : ItemTable.VAULT_SYSTEM_KIND;
    NamespaceReader.storagePrefixesByPath(snapshot)
        .forEach((path, prefix) -> namespacesByPrefix.put(prefix, path));
    for (String path : snapshot.readableNamespacePaths()) {
      NamespaceReader namespace = snapshot.namespace(path);
      readablePrefixes.add(namespace.storagePrefix());
      for (Mount mount : namespace.mounts()) {
        OwningMount owner =
            new OwningMount(
                FullPath.of(path, mount.path()).text(),
                ItemTable.mountKindOf(mount),
                mount.isBuiltIn(),
                mount.hasNoExternalDependency());
        mountsByPrefix.put(namespace.storagePrefixOf(mount), owner);
        mountsByAccessor.put(Json.text(mount.json(), "accessor").orElse(""), owner);
      }
    }
  }

  public ParsedStorageKey parse(String key) {
    String namespacePrefix = key.substring(0, endOfIdSegment(key, 0, "namespaces/"));
    // A record of an unknown namespace or mount is named by its path in Vault's sys/raw/ API.
    String rawPath = "sys/raw/" + namespacePrefix;
    String namespace = namespacesByPrefix.getOrDefault(namespacePrefix, rawPath);

    // Recognize sys/ by the storage key and not by the mount table, so that tokens and leases are
    // identified even in a namespace that can't be decrypted. OpenBao's workflows belong to sys/,
    // but are stored outside its prefix.
    int start = namespacePrefix.length();
    boolean isWorkflow = key.startsWith(NamespaceReader.WORKFLOWS_PREFIX, start);
    if (isWorkflow || key.startsWith("sys/", start)) {
      String sysPrefix = namespacePrefix + "sys/";
      String relativeKey = key.substring(isWorkflow ? start : sysPrefix.length());
      RecordType type = typeOf(namespacePrefix, systemMountKind, relativeKey);
      return new ParsedStorageKey(type, namespace, namespace + "sys/", sysPrefix, relativeKey);
    }

    String mountPrefix = key.substring(0, endOfMount(key, start));
    OwningMount owner = mountsByPrefix.get(mountPrefix);
    if (owner == null) {
      String relativeKey = key.substring(start);
      RecordType type = typeOf(namespacePrefix, ItemTable.CORE_KIND, relativeKey);
      return new ParsedStorageKey(type, namespace, rawPath, namespacePrefix, relativeKey);
    }

    String relativeKey = key.substring(mountPrefix.length());
    RecordType type = typeOf(namespacePrefix, owner.kind(), relativeKey);
    return new ParsedStorageKey(type, namespace, owner.path(), mountPrefix, relativeKey);
  }

  /** Routine records are only counted, so they keep their type even if they can't be decrypted. */
  private RecordType typeOf(String namespacePrefix, String mountKind, String relativeKey) {
    RecordType type = ItemTable.recordTypeOf(mountKind, relativeKey);
    boolean isReadable = readablePrefixes.contains(namespacePrefix);
    return isReadable || type.format() == RecordFormat.ROUTINE ? type : ItemTable.UNDECRYPTABLE;
  }

  /**
   * Returns where a mount's storage prefix ends in a key, or {@code start} if there is none. It
   * uses no regular expression, because commands look up millions of keys.
   */
  private static int endOfMount(String key, int start) {
    return Math.max(endOfIdSegment(key, start, "logical/"), endOfIdSegment(key, start, "auth/"));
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
        && switch (parsedKey.type().format()) {
          case JSON,
              JSON_BY_ID,
              SETTINGS,
              KV_V1_SECRET,
              MFA_METHOD,
              MFA_ENFORCEMENT,
              OIDC_KEY,
              SECONDARY_RECORD,
              APP_ROLE,
              ROLE_ID,
              SECRET_ID,
              SECRET_ID_ACCESSOR ->
              true;
          // An unknown record may be a plugin's item, but only in a mount with an external
          // dependency. The table knows all items of the others, so there it may be internal state.
          case UNKNOWN ->
              !owner.isBuiltIn()
                  && !owner.hasNoExternalDependency()
                  && !parsedKey.relativeKey().matches("(?s)(.*/)?salt");
          default -> false;
        };
  }

  public String describeAliasOrAccessor(String alias) {
    return describeAlias(alias).orElse(alias.substring(0, alias.indexOf('/')));
  }

  public boolean isUserMountPrefix(String storagePrefix) {
    OwningMount owner = mountsByPrefix.get(storagePrefix);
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
            ItemTable.VISIBLE_ALIAS_AUTH_TYPES.contains(authMount.kind().replaceFirst("^auth/", ""))
                ? authMount.path() + alias.substring(slash + 1)
                : authMount.path());
  }
}
