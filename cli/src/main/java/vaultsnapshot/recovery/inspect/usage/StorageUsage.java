package vaultsnapshot.recovery.inspect.usage;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/** Breaks down the size of a snapshot, and so of the cluster's storage. */
public final class StorageUsage {
  private static final String NAMESPACES_PREFIX = "namespaces/";
  private static final String LEASES_PREFIX = "sys/expire/id/";

  private final Map<String, Sum> categories = new HashMap<>();
  private final Map<KvParentPath, Sum> kvPaths = new HashMap<>();
  private final Map<String, Sum> leases = new HashMap<>();

  /** The previous entry's mount, which is cached because a mount's entries are adjacent. */
  private String currentMountPrefix = "";

  private Sum currentMountSum = new Sum();

  /** The display names of namespaces by storage prefix, and of mounts by UUID. */
  private final Map<String, String> displayNames = new HashMap<>();

  /**
   * The count and total size of a group of storage entries.
   *
   * @param name the group's display name, such as a mount's path or {@code leases}
   * @param bytes the entries' size in the cluster's storage
   */
  public record Usage(String name, long entries, long bytes) {}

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

  /** Measures without decrypting, so mounts appear only by UUID, and KV paths not at all. */
  public static StorageUsage of(SealedSnapshot snapshot, TempFile scratchFile) throws IOException {
    return new StorageUsage().addAllEntries(snapshot.archive(), new KvParentFinder(scratchFile));
  }

  /**
   * Measures a decrypted snapshot, with mounts by path and KV engines broken down by path.
   *
   * @param scratchFile an empty temporary file, which the caller closes
   */
  public static StorageUsage of(UnsealedSnapshot snapshot, TempFile scratchFile)
      throws IOException {
    StorageUsage usage = new StorageUsage();
    KvParentFinder kvParents = new KvParentFinder(scratchFile);
    NamespaceReader.storagePrefixesByPath(snapshot)
        .forEach((path, storagePrefix) -> usage.displayNames.put(storagePrefix, path));
    for (String path : snapshot.readableNamespacePaths()) {
      NamespaceReader namespace = snapshot.namespace(path);
      String prefix = FullPath.namespacePrefix(path);
      for (Mount mount : namespace.mounts()) {
        usage.displayNames.put(
            mount.uuid(), "%s%s (%s)".formatted(prefix, mount.path(), mount.typeLabel()));
        kvParents.addIfKvEngine(namespace, mount, prefix);
      }
    }
    return usage.addAllEntries(snapshot.archive(), kvParents);
  }

  private StorageUsage addAllEntries(SealedSnapshot.Archive archive, KvParentFinder kvParents)
      throws IOException {
    try (EntryReader reader = new EntryReader(archive.open())) {
      while (reader.nextWithPrefix(/* prefix= */ "")) {
        String key = reader.key();
        int bytes = reader.serializedEntry().length;
        add(key, bytes); // Also sets currentMountPrefix.
        kvParents
            .visitAndFindParent(currentMountPrefix, key, reader)
            .ifPresent(prefix -> getOrCreateSum(kvPaths, prefix).add(bytes));
      }
    }
    return this;
  }

  /** Adds an entry to its group without regular expressions, which would dominate the run time. */
  private void add(String key, long bytes) {
    if (!currentMountPrefix.isEmpty() && key.startsWith(currentMountPrefix)) {
      currentMountSum.add(bytes);
      return;
    }
    currentMountPrefix = "";
    // For example, namespaces/ID/logical/UUID/NAME or sys/expire/id/PATH/ID.
    int namespaceEnd =
        key.startsWith(NAMESPACES_PREFIX) ? key.indexOf('/', NAMESPACES_PREFIX.length()) + 1 : 0;
    String namespace =
        displayNames.getOrDefault(key.substring(0, namespaceEnd), key.substring(0, namespaceEnd));
    boolean isAuthMethod = key.startsWith("auth/", namespaceEnd);
    int uuidStart = key.indexOf('/', namespaceEnd) + 1;
    int uuidEnd = key.indexOf('/', uuidStart);
    int leasePathEnd = key.lastIndexOf('/') + 1;
    if ((isAuthMethod || key.startsWith("logical/", namespaceEnd)) && uuidEnd > uuidStart) {
      String uuid = key.substring(uuidStart, uuidEnd);
      String mountKindLabel = isAuthMethod ? "login method " : "engine ";
      currentMountPrefix = key.substring(0, uuidEnd + 1);
      currentMountSum =
          getOrCreateSum(
              categories, displayNames.getOrDefault(uuid, namespace + mountKindLabel + uuid));
      currentMountSum.add(bytes);
    } else if (key.startsWith(LEASES_PREFIX, namespaceEnd)
        && leasePathEnd > namespaceEnd + LEASES_PREFIX.length()) {
      getOrCreateSum(categories, namespace + "leases").add(bytes);
      getOrCreateSum(
              leases,
              namespace + key.substring(namespaceEnd + LEASES_PREFIX.length(), leasePathEnd))
          .add(bytes);
    } else {
      getOrCreateSum(categories, namespace + categoryOf(key.substring(namespaceEnd))).add(bytes);
    }
  }

  private static String categoryOf(String key) {
    if (key.startsWith("sys/expire/")) {
      return "leases"; // The index of leases by token.
    }
    if (key.startsWith("sys/token/")) {
      return "tokens";
    }
    return key.startsWith("sys/policy/") ? "policies" : "settings of the cluster";
  }

  private static <T> Sum getOrCreateSum(Map<T, Sum> sums, T name) {
    return sums.computeIfAbsent(name, _ -> new Sum());
  }

  /** Returns the sizes of each mount, and of categories such as leases, largest first. */
  public List<Usage> categories() {
    return sorted(categories);
  }

  /** Returns the sizes of the paths in KV engines, including their subpaths, largest first. */
  public List<Usage> kvPaths() {
    Map<String, Sum> totals = new HashMap<>();
    kvPaths.forEach((prefix, directSum) -> {
      getOrCreateSum(totals, prefix.path()).add(directSum);
      prefix.parent().ifPresent(parent -> getOrCreateSum(totals, parent.path()).add(directSum));
    });
    // Omit a parent path if all of its entries are in one subpath, because it would duplicate that
    // subpath's row.
    kvPaths.forEach((prefix, directSum) ->
        prefix
            .parent()
            .map(KvParentPath::path)
            .filter(parent -> getOrCreateSum(totals, parent).entries == directSum.entries)
            .ifPresent(totals::remove));
    return sorted(totals);
  }

  /** Returns the sizes of leases, grouped by the path that created them, the largest first. */
  public List<Usage> leases() {
    return sorted(leases);
  }

  private static List<Usage> sorted(Map<String, Sum> sums) {
    return sums.entrySet().stream()
        .map(sum -> new Usage(sum.getKey(), sum.getValue().entries, sum.getValue().bytes))
        .sorted(Comparator.comparingLong(Usage::bytes).reversed().thenComparing(Usage::name))
        .toList();
  }
}
