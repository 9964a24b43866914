package vaultsnapshot.recovery.snapshot;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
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
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.SealKeyUnwrapper;
import vaultsnapshot.recovery.snapshot.seal.SealedMessage;
import vaultsnapshot.recovery.snapshot.seal.UnavailableKeyException;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;
import vaultsnapshot.recovery.snapshot.storage.Keyring;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * An unsealed snapshot: its keyring is decrypted, so its records can be read.
 *
 * @param entries the entries that describe the cluster and its seal, as they are stored
 * @param rootKeys the content of the entry {@value SealedSnapshot#ROOT_KEY}
 * @param rootKeyMessage that entry's message, which the seal encrypted
 * @param sealKey the AES key of that message; empty with a transit seal or a spare key
 * @param unsealKeys the keys that the user entered; none with KMS
 * @param unwrapper the seal's key, for other messages that contain an encrypted AES key
 * @param seals the seal of the root key, and that of the checksums
 * @param isAuthentic whether the sealed checksums show that the cluster wrote the archive. It is
 *     false if they name a key that isn't available, or isn't known to be the cluster's
 */
@SuppressWarnings("ArrayRecordComponent") // Keys are kept in arrays, so that they can be zeroed.
public record OpenSnapshot(
    SealedSnapshot.Archive archive,
    SortedMap<String, byte[]> entries,
    Keyring keyring,
    byte[] rootKeys,
    SealedMessage rootKeyMessage,
    byte[] sealKey,
    List<byte[]> unsealKeys,
    SealKeyUnwrapper unwrapper,
    List<Seal> seals,
    boolean isAuthentic,
    NamespaceFolders namespaceFolders)
    implements AutoCloseable {
  public static final String CLUSTER = "core/cluster/local/info";

  public OpenSnapshot(
      SealedSnapshot.Archive archive,
      SortedMap<String, byte[]> entries,
      Keyring keyring,
      byte[] rootKeys,
      SealedMessage rootKeyMessage,
      byte[] sealKey,
      List<byte[]> unsealKeys,
      SealKeyUnwrapper unwrapper,
      List<Seal> seals,
      boolean isAuthentic) {
    this(
        archive,
        entries,
        keyring,
        rootKeys,
        rootKeyMessage,
        sealKey,
        unsealKeys,
        unwrapper,
        seals,
        isAuthentic,
        new NamespaceFolders());
  }

  /** Opens another snapshot of the cluster with a copy of these keys. */
  OpenSnapshot keysFor(
      SealedSnapshot.Archive other, SortedMap<String, byte[]> itsEntries, boolean isAuthentic) {
    return new OpenSnapshot(
        other,
        itsEntries,
        new Keyring(keyring),
        rootKeys.clone(),
        rootKeyMessage,
        sealKey.clone(),
        unsealKeys.stream().map(byte[]::clone).toList(),
        unwrapper,
        seals,
        isAuthentic);
  }

  /**
   * Returns whether the keyring provably has every encryption key that this snapshot uses. A
   * keyring taken from a newer snapshot can lack some after a rollback.
   */
  public boolean hasNewestKey() {
    // A server encrypts its copy of the root key again after each rotation.
    String copy = entries.containsKey("core/root-key") ? "core/root-key" : "core/master";
    return keyring.canDecrypt(copy, entries.getOrDefault(copy, new byte[0]));
  }

  /** Encrypts as the cluster's seal does. A spare key can't do that. */
  public byte[] seal(byte[] content) throws IOException {
    if (sealKey.length == 0 && !rootKeyMessage.isTransit()) {
      throw new UnavailableKeyException(
          "This operation requires the KMS key that unseals Vault. A spare key (from 'vault-snapshot spare-key') isn't enough. Run the command again with access to the KMS key. If the KMS key is lost, see docs/outage/kms-key-lost.md.");
    }
    return unwrapper.encrypt(rootKeyMessage, content, sealKey).bytes();
  }

  /** Returns all secrets engines and auth methods. */
  public List<Mount> mounts() throws IOException {
    return new MountTables(this, "").mounts();
  }

  /**
   * Returns the data of a namespace.
   *
   * @param path without a slash at its end; empty for the root namespace
   * @throws IOException if the snapshot doesn't have it, or if the cluster's keys don't open it
   */
  public Namespace namespace(String path) throws IOException {
    return Namespace.find(this, path);
  }

  /** Returns the paths of all namespaces except the root namespace. */
  public Set<String> namespaces() throws IOException {
    return Namespace.folders(this).keySet();
  }

  /**
   * Returns the leading part of a path that names namespaces, with a trailing slash, or an empty
   * string.
   *
   * @param base the namespace in which the user has typed the path, as for {@link #namespace}
   */
  public String namespacePrefix(String base, String path) throws IOException {
    String above = FullPath.prefixOf(base);
    return namespaces().stream()
        .filter(each -> each.startsWith(above) && (above + path).startsWith(each))
        .map(each -> each.substring(above.length()))
        .max(Comparator.comparingInt(String::length))
        .orElse("");
  }

  /**
   * Returns the namespace paths that {@link #namespace} accepts, including the root namespace's
   * empty path.
   */
  public List<String> readableNamespaces() throws IOException {
    return Stream.concat(
            Stream.of(""),
            Namespace.folders(this).entrySet().stream()
                .filter(namespace -> !Namespace.hasOwnKeys(this, namespace.getValue()))
                .map(namespace -> namespace.getKey().replaceFirst("/$", "")))
        .toList();
  }

  /** Returns the {@code name} and {@code id} of the cluster that wrote the snapshot. */
  public Optional<JsonObject> cluster() throws IOException {
    return json(CLUSTER);
  }

  public Optional<String> clusterId() throws IOException {
    return cluster().flatMap(cluster -> Json.text(cluster, "id"));
  }

  /**
   * Returns a view that reads its records from another archive. Closing the view or this snapshot
   * erases the keys of both.
   */
  public OpenSnapshot reading(SealedSnapshot.Archive other) {
    return new OpenSnapshot(
        other,
        entries,
        keyring,
        rootKeys,
        rootKeyMessage,
        sealKey,
        unsealKeys,
        unwrapper,
        seals,
        isAuthentic,
        namespaceFolders);
  }

  /** Returns the keys of those {@link #entries} that begin with {@code prefix}. */
  public Set<String> keys(String prefix) {
    return entries.subMap(prefix, prefix + Character.MAX_VALUE).keySet();
  }

  /** Returns the decrypted content of one of {@link #entries}. */
  public Optional<byte[]> content(String key) throws DamagedArchiveException {
    byte[] value = entries.get(key);
    return value == null ? Optional.empty() : Optional.of(keyring.decrypt(key, value));
  }

  /** Decrypts an entry that contains JSON. */
  public JsonObject json(String key, byte[] value) throws IOException {
    return StoredJson.parse(key, keyring.decrypt(key, value));
  }

  /** Returns the decrypted JSON of one of {@link #entries}. */
  public Optional<JsonObject> json(String key) throws IOException {
    byte[] value = entries.get(key);
    return value == null ? Optional.empty() : Optional.of(json(key, value));
  }

  /** Reads one of {@link #entries} into a record, as {@link StoredJson} does. */
  public <T extends Record> Optional<T> read(String key, Class<T> form) throws IOException {
    Optional<JsonObject> json = json(key);
    return json.isEmpty() ? Optional.empty() : Optional.of(StoredJson.read(key, json.get(), form));
  }

  @Override
  public String toString() {
    return "open snapshot";
  }

  /** Erases all keys. */
  @Override
  public void close() {
    Arrays.fill(rootKeys, (byte) 0);
    Arrays.fill(sealKey, (byte) 0);
    unsealKeys.forEach(key -> Arrays.fill(key, (byte) 0));
    keyring.close();
  }

  /** Receives records, one at a time. */
  @FunctionalInterface
  public interface Visitor {
    void accept(String key, Content<byte[]> content) throws IOException;
  }

  /**
   * Visits each record whose storage key begins with one of the prefixes, in one pass over the
   * archive.
   */
  public void scan(Collection<String> prefixes, Visitor visitor) throws IOException {
    if (prefixes.isEmpty()) {
      return;
    }
    try (EntryReader reader = new EntryReader(archive.open())) {
      for (String prefix : EntryReader.inStoredOrder(prefixes)) {
        while (reader.next(prefix)) {
          String key = reader.key();
          byte[] value = reader.value();
          visitor.accept(key, () -> keyring.decrypt(key, value));
        }
      }
    }
  }

  /** Returns the decrypted records with these storage keys. Missing records are omitted. */
  public Map<String, byte[]> getAll(Set<String> keys) throws IOException {
    Map<String, byte[]> found = new HashMap<>();
    scan(
        keys,
        (key, content) -> {
          if (keys.contains(key)) {
            found.put(key, content.read());
          }
        });
    return found;
  }

  /** Returns when the server began to write the archive, rounded to seconds. */
  public Instant takenAt() throws IOException {
    try (EntryReader reader = new EntryReader(archive.open())) {
      return reader.archive().time();
    }
  }
}
