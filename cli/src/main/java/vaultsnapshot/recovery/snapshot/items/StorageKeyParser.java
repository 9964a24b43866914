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
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Resolves the storage keys of a snapshot to their namespace, their mount and their row of the
 * {@link ItemTable}.
 */
public final class StorageKeyParser {
  /** Namespace paths by storage prefix. */
  private final Map<String, String> namespaces = new HashMap<>(Map.of("", ""));

  private final String systemKind;
  private final Set<String> readablePrefixes = new HashSet<>();
  private final Map<String, Owner> byPrefix = new HashMap<>();
  private final Map<String, Owner> byAccessor = new HashMap<>();

  /**
   * The mount that a storage record belongs to.
   *
   * @param isBuiltIn whether the server creates the mount itself, as it does {@code sys/}
   * @param isSelfContained whether the mount needs neither an external system nor an external
   *     plugin
   */
  private record Owner(String path, String type, boolean isBuiltIn, boolean isSelfContained) {}

  public StorageKeyParser(OpenSnapshot snapshot) throws IOException {
    systemKind = snapshot.namespace("").isOpenBao() ? "system" : ItemTable.VAULT_SYSTEM;
    Namespace.storagePrefixesByPath(snapshot)
        .forEach((path, prefix) -> namespaces.put(prefix, path));
    for (String path : snapshot.readableNamespaces()) {
      Namespace namespace = snapshot.namespace(path);
      readablePrefixes.add(namespace.storagePrefix());
      for (Mount mount : namespace.mounts()) {

        Owner owner =
            new Owner(
                FullPath.of(path, mount.path()).text(),
                ItemTable.kindOf(mount),
                mount.existsInEveryNamespace(),
                mount.isSelfContained());
        byPrefix.put(namespace.storagePrefixOf(mount), owner);
        byAccessor.put(Json.text(mount.tableEntry(), "accessor").orElse(""), owner);
      }
    }
  }

  public ParsedStorageKey parse(String key) {
    String home = key.substring(0, endOfChild(key, 0, "namespaces/"));
    String mountPrefix = key.substring(0, endOfMount(key, home.length()));
    String namespace = namespaces.getOrDefault(home, "sys/raw/" + home);
    boolean readable = readablePrefixes.contains(home);
    boolean isWorkflow = key.startsWith(Namespace.WORKFLOWS_PREFIX, home.length());
    // Recognize sys/ by the storage key and not by the mount table, so that tokens and leases are
    // identified even in a namespace that can't be decrypted.
    Owner owner =
        isWorkflow || key.startsWith("sys/", home.length())
            ? new Owner(namespace + "sys/", systemKind, true, true)
            : byPrefix.get(mountPrefix);
    String prefix = owner == null ? home : mountPrefix;
    String name = key.substring(prefix.length());
    RecordType type = ItemTable.find(owner == null ? ItemTable.NO_MOUNT : owner.type(), name);
    return new ParsedStorageKey(
        readable || type.form() == Form.NOISE ? type : ItemTable.LOCKED,
        namespace,
        owner == null ? "sys/raw/" + home : owner.path(),
        isWorkflow ? home + "sys/" : prefix,
        name);
  }

  /**
   * Returns the index in a storage key at which the mount's storage prefix ends, or {@code start}
   * if the key is outside all mounts. It uses no regular expression, because commands look up
   * millions of keys.
   */
  private static int endOfMount(String key, int start) {
    return key.startsWith("sys/", start)
        ? start + "sys/".length()
        : Math.max(endOfChild(key, start, "logical/"), endOfChild(key, start, "auth/"));
  }

  /**
   * If the storage key continues at {@code start} with {@code parent}, an ID and a slash, returns
   * the index after that slash. Otherwise returns {@code start}.
   */
  private static int endOfChild(String key, int start, String parent) {
    int id = start + parent.length();
    int slash = key.startsWith(parent, start) ? key.indexOf('/', id) : -1;
    return slash > id ? slash + 1 : start;
  }

  /**
   * Returns whether it is safe to recover this record by writing it into a newer snapshot of its
   * cluster. Vault doesn't check that: it would accept even an old keyring or salt, and then be
   * unable to read its newer data.
   */
  public boolean isRecoverable(ParsedStorageKey record) {
    Owner owner = byPrefix.get(record.mountStoragePrefix());
    return owner != null
        && switch (record.type().form()) {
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
                  && !record.relativeKey().matches("(?s)(.*/)?salt");
          default -> false;
        };
  }

  /**
   * Formats an alias, given as {@code ACCESSOR/NAME}, so that it is safe to display. Returns only
   * the mount accessor if the snapshot doesn't have the alias's auth method.
   */
  public String describeAliasOrAccessor(String alias) {
    return describeAlias(alias).orElse(alias.substring(0, alias.indexOf('/')));
  }

  /** Returns whether this storage prefix belongs to a mount that a user enabled. */
  public boolean hasUserMount(String prefix) {
    Owner owner = byPrefix.get(prefix);
    return owner != null && !owner.isBuiltIn();
  }

  /**
   * Formats an alias, given as {@code ACCESSOR/NAME}, for display, such as {@code
   * auth/userpass/ann}. The name is omitted if it could be a credential. Returns nothing if the
   * snapshot doesn't have the alias's auth method.
   */
  public Optional<String> describeAlias(String alias) {
    int slash = alias.indexOf('/');
    return Optional.ofNullable(byAccessor.get(alias.substring(0, slash)))
        .map(method ->
            ItemTable.SHOWN_ALIASES.contains(method.type().replaceFirst("^auth/", ""))
                ? method.path() + alias.substring(slash + 1)
                : method.path());
  }
}
