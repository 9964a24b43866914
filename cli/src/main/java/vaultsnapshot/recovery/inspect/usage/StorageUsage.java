package vaultsnapshot.recovery.inspect.usage;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/** Breaks down the size of a snapshot, and so of the cluster's storage. */
public final class StorageUsage {
  private static final String NAMESPACES = "namespaces/";
  private static final String LEASES = "sys/expire/id/";

  private final Map<String, Sum> categories = new HashMap<>();
  private final Map<KvPathPrefix, Sum> kvPaths = new HashMap<>();
  private final Map<String, Sum> leases = new HashMap<>();

  /**
   * The storage prefix of the previous entry's mount, cached because a mount's entries are
   * adjacent.
   */
  private String mountPrefix = "";

  private Sum mount = new Sum();

  /** The display names of namespaces by storage prefix, and of mounts by UUID. */
  private final Map<String, String> names = new HashMap<>();

  /**
   * The count and total size of a group of storage entries.
   *
   * @param name the group's display name, such as a mount's path or {@code leases}
   * @param bytes the entries' size in the cluster's storage
   */
  public record Size(String name, long entries, long bytes) {}

  private static final class Sum {
    private long entries;
    private long bytes;

    void add(long entryBytes) {
      entries++;
      bytes += entryBytes;
    }

    void add(Sum other) {
      entries += other.entries;
      bytes += other.bytes;
    }
  }

  private StorageUsage() {}

  /**
   * Measures a snapshot without decrypting it. Mounts then appear only by UUID, and KV engines
   * aren't broken down by path.
   */
  public static StorageUsage of(SealedSnapshot snapshot, StagedFile scratch) throws IOException {
    return new StorageUsage().count(snapshot.archive(), new KvPathPrefixes(scratch));
  }

  /**
   * Measures a decrypted snapshot, with mounts by path and KV engines broken down by path.
   *
   * @param scratch an empty temporary file, which the caller closes
   */
  public static StorageUsage of(OpenSnapshot snapshot, StagedFile scratch) throws IOException {
    StorageUsage usage = new StorageUsage();
    KvPathPrefixes kv = new KvPathPrefixes(scratch);
    Namespace.storagePrefixesByPath(snapshot)
        .forEach((path, folder) -> usage.names.put(folder, path));
    for (String path : snapshot.readableNamespaces()) {
      Namespace namespace = snapshot.namespace(path);
      String prefix = FullPath.namespacePrefix(path);
      for (Mount mount : namespace.mounts()) {
        usage.names.put(
            mount.uuid(), "%s%s (%s)".formatted(prefix, mount.path(), mount.typeAndVersion()));
        kv.add(namespace, mount, prefix);
      }
    }
    return usage.count(snapshot.archive(), kv);
  }

  private StorageUsage count(SealedSnapshot.Archive archive, KvPathPrefixes kv) throws IOException {
    try (EntryReader reader = new EntryReader(archive.open())) {
      while (reader.next("")) {
        String key = reader.key();
        int bytes = reader.serializedEntry().length;
        add(key, bytes);
        kv.visitEntry(mountPrefix, key, reader)
            .ifPresent(prefix -> sum(kvPaths, prefix).add(bytes));
      }
    }
    return this;
  }

  /**
   * Adds a storage entry's size to its mount or other group. Avoids regular expressions, which
   * would dominate the run time.
   */
  private void add(String key, long bytes) {
    if (!mountPrefix.isEmpty() && key.startsWith(mountPrefix)) {
      mount.add(bytes);
      return;
    }
    mountPrefix = "";
    int root = key.startsWith(NAMESPACES) ? key.indexOf('/', NAMESPACES.length()) + 1 : 0;
    String namespace = names.getOrDefault(key.substring(0, root), key.substring(0, root));
    boolean isAuthMethod = key.startsWith("auth/", root);
    int start = key.indexOf('/', root) + 1;
    int end = key.indexOf('/', start);
    int leaseEnd = key.lastIndexOf('/') + 1;
    if ((isAuthMethod || key.startsWith("logical/", root)) && end > start) {
      String uuid = key.substring(start, end);
      String unknown = isAuthMethod ? "login method " : "engine ";
      mountPrefix = key.substring(0, end + 1);
      mount = sum(categories, names.getOrDefault(uuid, namespace + unknown + uuid));
      mount.add(bytes);
    } else if (key.startsWith(LEASES, root) && leaseEnd > root + LEASES.length()) {
      sum(categories, namespace + "leases").add(bytes);
      sum(leases, namespace + key.substring(root + LEASES.length(), leaseEnd)).add(bytes);
    } else {
      sum(categories, namespace + describe(key.substring(root))).add(bytes);
    }
  }

  private static String describe(String key) {
    if (key.startsWith("sys/expire/")) {
      return "leases"; // The index of leases by token.
    }
    if (key.startsWith("sys/token/")) {
      return "tokens";
    }
    return key.startsWith("sys/policy/") ? "policies" : "settings of the cluster";
  }

  private static <T> Sum sum(Map<T, Sum> sums, T name) {
    return sums.computeIfAbsent(name, _ -> new Sum());
  }

  /**
   * Returns the size of each secrets engine and auth method, and of the leases, tokens, policies
   * and cluster settings, the largest first.
   */
  public List<Size> categories() {
    return sorted(categories);
  }

  /**
   * Returns the sizes of the paths in KV engines, each including its subpaths, the largest first.
   */
  public List<Size> kvPaths() {
    Map<String, Sum> totals = new HashMap<>();
    kvPaths.forEach((prefix, own) -> {
      sum(totals, prefix.path()).add(own);
      prefix.parent().ifPresent(parent -> sum(totals, parent.path()).add(own));
    });
    // Omit a parent path if all of its entries are in one subpath, because it would duplicate that
    // subpath's row.
    kvPaths.forEach((prefix, own) ->
        prefix
            .parent()
            .map(KvPathPrefix::path)
            .filter(parent -> sum(totals, parent).entries == own.entries)
            .ifPresent(totals::remove));
    return sorted(totals);
  }

  /** Returns the sizes of leases, grouped by the path that created them, the largest first. */
  public List<Size> leases() {
    return sorted(leases);
  }

  private static List<Size> sorted(Map<String, Sum> sums) {
    return sums.entrySet().stream()
        .map(sum -> new Size(sum.getKey(), sum.getValue().entries, sum.getValue().bytes))
        .sorted(Comparator.comparingLong(Size::bytes).reversed().thenComparing(Size::name))
        .toList();
  }
}
