package vaultsnapshot.recovery.snapshot;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Stream;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.seal.SealKeys;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.Keyring;
import vaultsnapshot.recovery.snapshot.storage.KeysForTestCopy;
import vaultsnapshot.recovery.snapshot.storage.ParallelScan;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * An unsealed snapshot: its keyring is decrypted, so its records can be read.
 *
 * @param rawCoreEntries the storage entries that describe the cluster and its seal, mostly under
 *     {@code core/}, by storage key. They are kept in memory as stored, without decryption
 * @param keyMaterial the keys that opened the snapshot, which can be those of a newer one
 * @param kvDeletionTimes when the KV secrets expire; empty until {@code DecryptionScan.findDamage}
 *     has scanned this archive
 */
public record UnsealedSnapshot(
    SealedSnapshot.Archive archive,
    SortedMap<String, byte[]> rawCoreEntries,
    KeyMaterial keyMaterial,
    Authenticity authenticity,
    NamespacePrefixCache namespacePrefixCache,
    DeletionTimes kvDeletionTimes)
    implements AutoCloseable {
  public static final String CLUSTER_INFO_KEY = "core/cluster/local/info";

  public UnsealedSnapshot(
      SealedSnapshot.Archive archive,
      SortedMap<String, byte[]> rawCoreEntries,
      KeyMaterial keyMaterial,
      Authenticity authenticity) {
    this(
        archive,
        rawCoreEntries,
        keyMaterial,
        authenticity,
        new NamespacePrefixCache(),
        new DeletionTimes());
  }

  public Keyring keyring() {
    return keyMaterial.keyring();
  }

  public SealKeys sealKeys() {
    return keyMaterial.sealKeys();
  }

  /** Returns the unseal or static seal keys that the user entered; none with KMS or transit. */
  public List<byte[]> enteredKeys() {
    return sealKeys().enteredKeys();
  }

  public boolean isAuthentic() {
    return authenticity == Authenticity.AUTHENTIC;
  }

  /**
   * Returns this snapshot as an authentic one, for a caller that knows that a key of the running
   * cluster sealed its checksums. Closing either erases the keys of both.
   */
  public UnsealedSnapshot markedAuthentic() {
    return new UnsealedSnapshot(
        archive,
        rawCoreEntries,
        keyMaterial,
        Authenticity.AUTHENTIC,
        namespacePrefixCache,
        kvDeletionTimes);
  }

  /**
   * Returns whether the keyring provably has every encryption key that this snapshot uses. A
   * keyring taken from a newer snapshot can lack some after a rollback.
   */
  public boolean hasCompleteKeyring() {
    // Test with the stored copy of the root key, because a server encrypts that copy with the
    // newest encryption key after each rotation.
    String copy = rawCoreEntries.containsKey("core/root-key") ? "core/root-key" : "core/master";
    return keyring().canDecrypt(copy, rawCoreEntries.getOrDefault(copy, new byte[0]));
  }

  /**
   * Returns the keys that this snapshot's cluster gets as the target of {@code restore --copy}.
   * They depend on its combined Shamir key or its stored recovery key, so a rekey changes them.
   */
  public KeysForTestCopy keysForTestCopy() throws IOException {
    return new KeysForTestCopy(
        clusterId()
            .filter(id -> !id.isEmpty())
            .orElseThrow(() -> StoredJson.unknownFormatError(CLUSTER_INFO_KEY)),
        sealKeys().rootKeySeal().isShamir()
            ? sealKeys().wrappingKey()
            : rawCoreEntries.getOrDefault(SealFingerprint.RECOVERY_KEY_PATH, new byte[0]));
  }

  /**
   * Returns whether the snapshot has a mount table, and fails if the keyring doesn't decrypt it.
   * Every cluster has one, because it lists the built-in mounts too.
   */
  public boolean hasMountTable() throws IOException {
    return !new MountTables(this, "")
        .mountsByStorageKey(MountTables.TABLE_KEYS.getFirst())
        .isEmpty();
  }

  public List<Mount> mounts() throws IOException {
    return new MountTables(this, "").mounts();
  }

  /**
   * Takes a path without a trailing slash, which is empty for the root namespace. Fails if the
   * namespace is missing or has its own unseal keys.
   */
  public NamespaceReader namespace(String path) throws IOException {
    return NamespaceReader.find(this, path);
  }

  /** Returns the path of each namespace below the root, with a trailing slash. */
  public Set<String> namespacePathPrefixes() throws IOException {
    return NamespaceReader.storagePrefixesByPath(this).keySet();
  }

  /**
   * Returns the namespaces that a path begins with, such as {@code a/b/}, or an empty string. The
   * path is relative to {@code baseNamespace}, which has no trailing slash.
   */
  public String namespacePrefixOf(String baseNamespace, String path) throws IOException {
    String basePrefix = FullPath.namespacePrefix(baseNamespace);
    return namespacePathPrefixes().stream()
        .filter(namespacePath ->
            namespacePath.startsWith(basePrefix) && (basePrefix + path).startsWith(namespacePath))
        .map(namespacePath -> namespacePath.substring(basePrefix.length()))
        .max(Comparator.comparingInt(String::length))
        .orElse("");
  }

  /** Returns the paths that {@link #namespace} accepts, including the root's empty path. */
  public List<String> readableNamespacePaths() throws IOException {
    return Stream.concat(
            Stream.of(""),
            NamespaceReader.storagePrefixesByPath(this).entrySet().stream()
                .filter(
                    namespace -> !NamespaceReader.hasSeparateKeyring(this, namespace.getValue()))
                .map(namespace -> namespace.getKey().replaceFirst("/$", "")))
        .toList();
  }

  /** Returns the {@code name} and {@code id} of the cluster that wrote the snapshot. */
  public Optional<JsonObject> clusterInfo() throws IOException {
    return readCoreJson(CLUSTER_INFO_KEY);
  }

  public Optional<String> clusterId() throws IOException {
    return clusterInfo().flatMap(cluster -> Json.text(cluster, "id"));
  }

  /** Returns a view of another archive. It shares the keys, so closing either erases them. */
  public UnsealedSnapshot withArchive(SealedSnapshot.Archive other) {
    return new UnsealedSnapshot(
        other,
        rawCoreEntries,
        keyMaterial,
        authenticity,
        namespacePrefixCache,
        new DeletionTimes());
  }

  public Set<String> coreKeysUnder(String prefix) {
    return rawCoreEntries.subMap(prefix, prefix + Character.MAX_VALUE).keySet();
  }

  public Optional<byte[]> readCoreEntry(String key) throws DamagedArchiveException {
    byte[] value = rawCoreEntries.get(key);
    return value == null ? Optional.empty() : Optional.of(keyring().decrypt(key, value));
  }

  public JsonObject decryptJson(String key, byte[] value) throws IOException {
    return StoredJson.parse(key, keyring().decrypt(key, value));
  }

  public Optional<JsonObject> readCoreJson(String key) throws IOException {
    byte[] value = rawCoreEntries.get(key);
    return value == null ? Optional.empty() : Optional.of(decryptJson(key, value));
  }

  public <T extends Record> Optional<T> readCoreAs(String key, Class<T> recordClass)
      throws IOException {
    Optional<JsonObject> json = readCoreJson(key);
    return json.isEmpty()
        ? Optional.empty()
        : Optional.of(StoredJson.read(key, json.get(), recordClass));
  }

  @Override
  public String toString() {
    return "open snapshot";
  }

  /** Zeroes the keyring, root key, seal key and unseal keys in memory. */
  @Override
  public void close() {
    keyMaterial.erase();
  }

  @FunctionalInterface
  public interface Visitor {
    void accept(String key, LazyContent<byte[]> content) throws IOException;
  }

  /** Visits the records under the prefixes, in one pass over the archive. */
  public void scan(Collection<String> prefixes, Visitor visitor) throws IOException {
    if (prefixes.isEmpty()) {
      return;
    }
    try (EntryReader reader = new EntryReader(archive.open())) {
      visit(reader, prefixes, visitor);
    }
  }

  /** Visits the same records as {@link #scan}, but on up to two threads, and in no fixed order. */
  public void scanInParallel(Collection<String> prefixes, Visitor visitor) throws IOException {
    ParallelScan.run(archive.open(), threadReader -> visit(threadReader, prefixes, visitor));
  }

  private void visit(EntryReader reader, Collection<String> prefixes, Visitor visitor)
      throws IOException {
    for (String prefix : EntryReader.inArchiveOrder(prefixes)) {
      while (reader.nextWithPrefix(prefix)) {
        String key = reader.key();
        byte[] value = reader.value();
        visitor.accept(key, () -> keyring().decrypt(key, value));
      }
    }
  }

  /** Returns the decrypted records with these storage keys. Missing records are omitted. */
  public Map<String, byte[]> readRecords(Set<String> keys) throws IOException {
    Map<String, byte[]> contentByKey = new HashMap<>();
    scan(
        keys,
        (key, content) -> {
          if (keys.contains(key)) {
            contentByKey.put(key, content.read());
          }
        });
    return contentByKey;
  }

  /** Returns when the server began to write the archive, rounded to seconds. */
  public Instant takenAt() throws IOException {
    try (EntryReader reader = new EntryReader(archive.open())) {
      return reader.cursor().takenAt();
    }
  }
}
