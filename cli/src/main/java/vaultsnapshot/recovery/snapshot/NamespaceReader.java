package vaultsnapshot.recovery.snapshot;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.Keyring;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * The mounts of one namespace in a snapshot, and their decrypted storage entries.
 *
 * <p>OpenBao repeats the structure of the whole snapshot below {@code namespaces/UUID/}.
 */
public final class NamespaceReader {
  /** What still works in a namespace with its own unseal keys. */
  public static final String SEPARATE_KEYRING_ADVICE =
      "For an overwritten KV v2 secret, use 'recover PATH --live-version N', which needs no snapshot.";

  public static final String CHILD_TABLE_PREFIX = "core/namespaces/";

  /** OpenBao stores workflows outside {@code sys/}, although their API paths are under it. */
  public static final String WORKFLOWS_PREFIX = "workflows/";

  private final UnsealedSnapshot snapshot;
  private final String path;
  private final String storagePrefix;
  private final List<Mount> mounts;

  private NamespaceReader(UnsealedSnapshot snapshot, String path, String storagePrefix)
      throws IOException {
    this.path = path;
    this.snapshot = snapshot;
    this.storagePrefix = storagePrefix;
    this.mounts =
        new MountTables(snapshot, storagePrefix)
            .mounts().stream()
                // Vault Enterprise keeps the mounts of all namespaces in the root namespace's
                // table, so leave out those of other namespaces.
                .filter(mount -> !storagePrefix.isEmpty() || mount.isInRootNamespace())
                .toList();
  }

  /** Takes the namespace's path without a trailing slash. */
  static NamespaceReader find(UnsealedSnapshot snapshot, String path) throws IOException {
    if (path.isEmpty()) {
      return new NamespaceReader(snapshot, "", "");
    }
    Map<String, String> prefixes = storagePrefixesByPath(snapshot);
    String prefix = prefixes.get(path + "/");
    if (prefix == null) {
      throw new ExplainedException(
          "The snapshot has no namespace '%s'. Check VAULT_NAMESPACE. The snapshot has: %s"
              .formatted(path, TerminalText.escapeLine(String.join(", ", prefixes.keySet()))));
    }
    if (hasSeparateKeyring(snapshot, prefix)) {
      throw new ExplainedException(
          "The namespace '%s' has its own unseal keys. The CLI can't read such namespaces from a snapshot. %s"
              .formatted(path, SEPARATE_KEYRING_ADVICE));
    }
    return new NamespaceReader(snapshot, path, prefix);
  }

  /**
   * Returns the storage prefix of each namespace, by its path with a trailing slash. Leaves out the
   * root namespace, and the descendants of a namespace with its own unseal keys.
   */
  public static Map<String, String> storagePrefixesByPath(UnsealedSnapshot snapshot)
      throws IOException {
    return snapshot.namespacePrefixCache().prefixesByPath(snapshot);
  }

  /**
   * Returns the storage prefixes of the root namespace, and of all others without a separate
   * keyring, whose records can't be decrypted.
   */
  public static List<String> readableStoragePrefixes(UnsealedSnapshot snapshot) throws IOException {
    List<String> prefixes = new ArrayList<>(List.of(""));
    storagePrefixesByPath(snapshot).values().stream()
        .filter(prefix -> !hasSeparateKeyring(snapshot, prefix))
        .forEach(prefixes::add);
    return prefixes;
  }

  public static List<String> findLockedPaths(UnsealedSnapshot snapshot) throws IOException {
    List<String> lockedPaths = new ArrayList<>();
    for (String parentPrefix : readableStoragePrefixes(snapshot)) {
      for (String key : snapshot.coreKeysUnder(parentPrefix + CHILD_TABLE_PREFIX)) {
        JsonObject child = snapshot.readCoreJson(key).orElseThrow();
        if (isLocked(child)) {
          lockedPaths.add(Json.text(child, "path").orElse(""));
        }
      }
    }
    return lockedPaths;
  }

  /** OpenBao stores no flag for an API lock, only the key that unlocks the namespace. */
  public static boolean isLocked(JsonObject namespaceRecord) {
    return !Json.text(namespaceRecord, "unlock_key").orElse("").isEmpty();
  }

  public static boolean hasSeparateKeyring(UnsealedSnapshot snapshot, String prefix) {
    return snapshot.rawCoreEntries().containsKey(prefix + Keyring.STORAGE_KEY)
        || hasDeletedKeyring(snapshot, prefix);
  }

  /** In a namespace that it deletes, OpenBao removes the keyring before the encrypted records. */
  private static boolean hasDeletedKeyring(UnsealedSnapshot snapshot, String prefix) {
    // If the cluster's keyring decrypts a mount table, the namespace had no separate keyring.
    for (String key : snapshot.coreKeysUnder(prefix + "core/mounts")) {
      byte[] value = Objects.requireNonNull(snapshot.rawCoreEntries().get(key));
      if (snapshot.keyring().canDecrypt(key, value)) {
        return false;
      }
    }
    // For the prefix namespaces/UUID/, find the parent's record: .../core/namespaces/UUID.
    return snapshot.rawCoreEntries().keySet().stream()
        .anyMatch(key -> (key + "/").endsWith("core/" + prefix) && isBeingDeleted(snapshot, key));
  }

  /** Takes the key of the namespace's record under its parent's {@link #CHILD_TABLE_PREFIX}. */
  public static boolean isBeingDeleted(UnsealedSnapshot snapshot, String key) {
    try {
      return snapshot.readCoreJson(key).flatMap(json -> Json.bool(json, "tainted")).orElse(false);
    } catch (IOException unreadable) {
      return false;
    }
  }

  public boolean isOpenBao() {
    return ServerVersion.isOpenBao(snapshot.rawCoreEntries().keySet());
  }

  public UnsealedSnapshot snapshot() {
    return snapshot;
  }

  public List<Mount> mounts() {
    return mounts;
  }

  public List<String> printableUserMountPaths() {
    return mounts.stream()
        .filter(Mount::isUserMountedOrToken)
        .map(Mount::path)
        .sorted()
        .map(TerminalText::escapeLine)
        .toList();
  }

  public Optional<Mount> mountOf(String itemPath) {
    return mounts.stream()
        .filter(mount -> itemPath.startsWith(mount.path()))
        .max(Comparator.comparingInt(mount -> mount.path().length()));
  }

  /** Opens a reader at the snapshot's first storage entry. The caller closes the reader. */
  public EntryReader openEntryReader() throws IOException {
    return new EntryReader(snapshot.archive().open());
  }

  public byte[] decrypt(EntryReader entry) throws IOException {
    return decryptLazily(entry).read();
  }

  /** Returns the entry's content, which stays readable after the reader has moved on. */
  public LazyContent<byte[]> decryptLazily(EntryReader entry) {
    String key = entry.key();
    byte[] value = entry.value();
    return () -> snapshot.keyring().decrypt(key, value);
  }

  /** Returns the decrypted record with this storage key, if the snapshot has one. */
  public Optional<byte[]> readRecord(String key) throws IOException {
    try (EntryReader reader = openEntryReader()) {
      return reader.seekTo(key) ? Optional.of(decrypt(reader)) : Optional.empty();
    }
  }

  /** Returns the namespace's storage prefix, which is empty for the root namespace. */
  public String storagePrefix() {
    return storagePrefix;
  }

  public String storagePrefixOf(Mount mount) {
    return storagePrefix + mount.storagePrefix();
  }

  /** Returns the mount's entries that match the pattern, by storage key relative to the mount. */
  public Map<String, JsonObject> readJsonRecords(Mount mount, Pattern keyFilter)
      throws IOException {
    return readJsonEntries(storagePrefixOf(mount), keyFilter);
  }

  public void requireNotBeingRemoved(Mount mount) throws MissingFromSnapshotException {
    Optional<String> reason = mountRemovalMessage(mount);
    if (reason.isPresent()) {
      throw new MissingFromSnapshotException(reason.get());
    }
  }

  /**
   * Returns an error message if the mount was being disabled or moved, which removes its entries
   * one by one. Check this before you treat the mount's entries as complete.
   */
  public Optional<String> mountRemovalMessage(Mount mount) {
    if (!mount.isTainted() && !isAlsoInAnotherNamespace(mount)) {
      return Optional.empty();
    }
    return Optional.of(
        ("%s was being disabled or moved when the snapshot was taken, so its data may be"
                + " incomplete. Choose an earlier snapshot with --snapshot, or specify the paths of"
                + " individual items.")
            .formatted(TerminalText.escapeLine(new NamespacedMount(path, mount).fullPathText())));
  }

  /** OpenBao lists a mount in both namespaces while it moves its entries between them. */
  private boolean isAlsoInAnotherNamespace(Mount mount) {
    String uuidSuffix = "/" + mount.uuid();
    return snapshot.rawCoreEntries().keySet().stream()
        .filter(key -> key.endsWith(uuidSuffix) && key.matches(MountTables.TABLE_KEY_REGEX))
        .anyMatch(key -> !key.startsWith(storagePrefix + "core/"));
  }

  public boolean isMountEmpty(Mount mount) throws IOException {
    String prefix = storagePrefixOf(mount);
    try (EntryReader reader = openEntryReader()) {
      while (reader.nextWithPrefix(prefix)) {
        String relativeKey = reader.key().substring(prefix.length());
        if (!mount.initialKeysPattern().matcher(relativeKey).matches()) {
          return false;
        }
      }
    }
    return true;
  }

  public Map<String, JsonObject> readPolicies() throws IOException {
    return readJsonEntries(storagePrefix + "sys/policy/", Pattern.compile(".+"));
  }

  /** Returns those of these policies that exist. It decrypts no others, which may be damaged. */
  public Map<String, JsonObject> readPolicies(Set<PolicyName> names) throws IOException {
    return readJsonEntries(
        storagePrefix + "sys/policy/", name -> names.contains(new PolicyName(name)));
  }

  public Map<String, JsonObject> readWorkflows() throws IOException {
    return readJsonEntries(storagePrefix + WORKFLOWS_PREFIX, Pattern.compile("(?s).+"));
  }

  private Map<String, JsonObject> readJsonEntries(String prefix, Pattern keyFilter)
      throws IOException {
    return readJsonEntries(prefix, keyFilter.asMatchPredicate());
  }

  private Map<String, JsonObject> readJsonEntries(String prefix, Predicate<String> keyFilter)
      throws IOException {
    Map<String, JsonObject> entries = new TreeMap<>();
    snapshot.scan(
        List.of(prefix),
        (key, content) -> {
          String name = key.substring(prefix.length());
          if (keyFilter.test(name)) {
            entries.put(name, StoredJson.parse(key, content.read()));
          }
        });
    return entries;
  }
}
