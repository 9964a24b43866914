package vaultsnapshot.recovery.snapshot.items;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.RecordType.Form;

/** Finds the namespace, the mount and the row of the {@link ItemTable} for a snapshot's keys. */
public final class RecordNames {
  /** Namespace paths by storage prefix. */
  private final Map<String, String> namespaces = new HashMap<>(Map.of("", ""));

  private final String systemKind;
  private final Set<String> readableFolders = new HashSet<>();
  private final Map<String, Owner> byFolder = new HashMap<>();
  private final Map<String, Owner> byAccessor = new HashMap<>();

  /**
   * @param isSelfContained whether the mount makes its own keys, and needs no other system
   */
  private record Owner(String path, String type, boolean isBuiltIn, boolean isSelfContained) {}

  public RecordNames(OpenSnapshot snapshot) throws IOException {
    systemKind = snapshot.namespace("").isOfOpenBao() ? "system" : ItemTable.VAULT_SYSTEM;
    Namespace.folders(snapshot).forEach((path, folder) -> namespaces.put(folder, path));
    for (String path : snapshot.readableNamespaces()) {
      Namespace namespace = snapshot.namespace(path);
      readableFolders.add(namespace.folder());
      for (Mount mount : namespace.mounts()) {

        Owner owner =
            new Owner(
                FullPath.of(path, mount.path()).text(),
                ItemTable.kindOf(mount),
                mount.isPermanent(),
                mount.isSelfContained());
        byFolder.put(namespace.folderOf(mount), owner);
        byAccessor.put(Json.text(mount.description(), "accessor").orElse(""), owner);
      }
    }
  }

  public RecordName of(String key) {
    String home = key.substring(0, endOfChild(key, 0, "namespaces/"));
    String mountFolder = key.substring(0, endOfMount(key, home.length()));
    String namespace = namespaces.getOrDefault(home, "sys/raw/" + home);
    boolean readable = readableFolders.contains(home);
    boolean isWorkflow = key.startsWith(Namespace.WORKFLOWS, home.length());
    // Tokens and leases can be recognized by their storage keys, even in a namespace that can't be
    // decrypted.
    Owner owner =
        isWorkflow || key.startsWith("sys/", home.length())
            ? new Owner(namespace + "sys/", systemKind, true, true)
            : byFolder.get(mountFolder);
    String folder = owner == null ? home : mountFolder;
    String name = key.substring(folder.length());
    RecordType type = ItemTable.find(owner == null ? ItemTable.NO_ENGINE : owner.type(), name);
    return new RecordName(
        readable || type.form() == Form.NOISE ? type : ItemTable.LOCKED,
        namespace,
        owner == null ? "sys/raw/" + home : owner.path(),
        isWorkflow ? home + "sys/" : folder,
        name);
  }

  /** Uses no regular expression, because commands look up millions of keys. */
  private static int endOfMount(String key, int start) {
    return key.startsWith("sys/", start)
        ? start + "sys/".length()
        : Math.max(endOfChild(key, start, "logical/"), endOfChild(key, start, "auth/"));
  }

  /**
   * Returns where {@code parent/ID/} ends, or {@code start} if the key has something else there.
   */
  private static int endOfChild(String key, int start, String parent) {
    int id = start + parent.length();
    int slash = key.startsWith(parent, start) ? key.indexOf('/', id) : -1;
    return slash > id ? slash + 1 : start;
  }

  /**
   * Returns whether it is safe to write the record into another snapshot of its cluster. Vault
   * accepts any record, even an old keyring or salt, and then can't read its newer data.
   */
  public boolean canGoBack(RecordName record) {
    Owner owner = byFolder.get(record.folder());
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
                  && !record.name().matches("(?s)(.*/)?salt");
          default -> false;
        };
  }

  /**
   * Returns an alias in a form that is safe to display, or the mount accessor if the snapshot lacks
   * its auth method.
   */
  public String showAlias(String alias) {
    return describeAlias(alias).orElse(alias.substring(0, alias.indexOf('/')));
  }

  /** Returns whether this storage prefix belongs to a mount that a user enabled. */
  public boolean hasUserMount(String folder) {
    Owner owner = byFolder.get(folder);
    return owner != null && !owner.isBuiltIn();
  }

  /**
   * Returns a value of the field {@code aliases} as it may be shown, such as {@code
   * auth/userpass/ann}, or nothing if the snapshot doesn't have its auth method.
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
