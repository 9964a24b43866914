package vaultsnapshot.recovery.contents;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Counts what fills a snapshot, and so the cluster's storage. */
public final class StorageUsage {
  private static final Pattern NAMESPACE = Pattern.compile("(namespaces/[^/]+/)(.*)");
  private static final Pattern MOUNT = Pattern.compile("(logical|auth)/([^/]+)/.*");
  private static final Pattern LEASE = Pattern.compile("sys/expire/id/(.+/)[^/]+");

  private final Map<String, Size> parts = new HashMap<>();
  private final Map<String, Size> folders = new HashMap<>();
  private final Map<String, Size> leases = new HashMap<>();

  /** The names of namespaces, engines and login methods by their folders and UUIDs. */
  private final Map<String, String> names = new HashMap<>();

  /**
   * Some entries.
   *
   * @param name what they are
   * @param bytes their size in the cluster's storage
   */
  public record Size(String name, long entries, long bytes) {}

  private StorageUsage() {}

  /** Counts without unseal keys. Then engines have only UUIDs, and KV v2 has no folders. */
  public static StorageUsage of(SealedSnapshot snapshot) throws IOException {
    return new StorageUsage().count(snapshot.archive(), new KvFolders());
  }

  /** Counts a decrypted snapshot. */
  public static StorageUsage of(OpenSnapshot snapshot) throws IOException {
    StorageUsage usage = new StorageUsage();
    KvFolders kv = new KvFolders();
    Namespace.folders(snapshot).forEach((path, folder) -> usage.names.put(folder, path));
    for (String path : snapshot.readableNamespaces()) {
      Namespace namespace = snapshot.namespace(path);
      String prefix = path.isEmpty() ? "" : path + "/";
      for (Mount mount : namespace.mounts()) {
        usage.names.put(
            mount.uuid(),
            "%s%s (%s)".formatted(prefix, mount.path(), KvMount.engine(mount.description())));
        kv.add(namespace, mount, prefix);
      }
    }
    return usage.count(snapshot.archive(), kv);
  }

  private StorageUsage count(SealedSnapshot.Archive archive, KvFolders kv) throws IOException {
    try (EntryReader reader = new EntryReader(archive.open())) {
      while (reader.next("")) {
        add(reader);
        kv.folderOf(reader).ifPresent(folder -> add(folders, folder, reader.entry().length));
      }
    }
    return this;
  }

  private void add(EntryReader entry) {
    long bytes = entry.entry().length;
    Matcher inNamespace = NAMESPACE.matcher(entry.key());
    String namespace =
        inNamespace.matches() ? names.getOrDefault(inNamespace.group(1), inNamespace.group(1)) : "";
    String key = inNamespace.matches() ? inNamespace.group(2) : entry.key();
    Matcher mount = MOUNT.matcher(key);
    Matcher lease = LEASE.matcher(key);
    if (mount.matches()) {
      String uuid = mount.group(2);
      String unknown = mount.group(1).equals("auth") ? "login method " : "engine ";
      add(parts, names.getOrDefault(uuid, namespace + unknown + uuid), bytes);
    } else if (lease.matches()) {
      add(parts, namespace + "leases", bytes);
      add(leases, namespace + lease.group(1), bytes);
    } else {
      add(parts, namespace + describe(key), bytes);
    }
  }

  private static String describe(String key) {
    if (key.startsWith("sys/token/")) {
      return "tokens";
    }
    return key.startsWith("sys/policy/") ? "policies" : "settings of the cluster";
  }

  private static void add(Map<String, Size> sizes, String name, long bytes) {
    sizes.merge(
        name,
        new Size(name, 1, bytes),
        (old, more) -> new Size(name, old.entries() + 1, old.bytes() + more.bytes()));
  }

  /** Returns the sizes of engines, login methods, leases and tokens, the largest first. */
  public List<Size> parts() {
    return sorted(parts);
  }

  /** Returns the largest folders of KV engines. */
  public List<Size> folders() {
    return sorted(folders);
  }

  /** Returns the largest groups of leases, by the paths that created them. */
  public List<Size> leases() {
    return sorted(leases);
  }

  private static List<Size> sorted(Map<String, Size> sizes) {
    return sizes.values().stream()
        .sorted(Comparator.comparingLong(Size::bytes).reversed().thenComparing(Size::name))
        .toList();
  }
}
