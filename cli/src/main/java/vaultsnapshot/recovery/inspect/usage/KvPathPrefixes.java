package vaultsnapshot.recovery.inspect.usage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvVersionReader;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Maps the storage entries of KV engines to the parent paths of their secrets. Entries must arrive
 * in the order of their storage keys.
 */
final class KvPathPrefixes {
  /** The KV engines, by storage prefix. */
  private final Map<String, Engine> engines = new HashMap<>();

  /**
   * The parent paths of the secrets in the KV v2 engine being read. Each secret version refers to
   * its parent path by an index into this list.
   */
  private final List<KvPathPrefix> parentPrefixes = new ArrayList<>();

  private final KvVersionPrefixes versionPrefixes;

  /**
   * The storage prefix of the engine whose secrets are in {@link #parentPrefixes} and {@link
   * #versionPrefixes}.
   */
  private String currentEnginePrefix = "";

  private final MessageDigest sha256 = Sha256.newDigest();

  /**
   * A KV engine.
   *
   * @param metadataPrefix the storage prefix of the entries that contain secret names, which in KV
   *     v2 are the metadata entries
   * @param dataPrefix the storage prefix of the entries that contain the values of KV v2 versions
   */
  private record Engine(
      Namespace namespace,
      KvMount mount,
      String path,
      String metadataPrefix,
      String dataPrefix,
      String salt) {}

  /**
   * Creates a mapping that knows no engines yet.
   *
   * @param scratchFile an empty temporary file, which the caller closes
   */
  KvPathPrefixes(StagedFile scratchFile) {
    versionPrefixes = new KvVersionPrefixes(scratchFile);
  }

  /**
   * Registers a mount if it is a KV engine, so that its storage entries can be mapped.
   *
   * @param prefix the path of the mount's namespace with a trailing slash; empty for the root
   *     namespace
   */
  void addIfKvEngine(Namespace namespace, Mount mount, String prefix) throws IOException {
    Optional<KvMount> kvMount = KvMount.of(mount, namespace);
    if (kvMount.isPresent() && !mount.isAuthMethod()) {
      KvMount kv = kvMount.get();
      String salt = kv.isVersioned() ? readSalt(namespace, kv) : "";
      engines.put(
          namespace.storagePrefixOf(mount),
          new Engine(
              namespace,
              kv,
              prefix + mount.path(),
              kv.listingStoragePrefix(),
              kv.dataStoragePrefix() + "versions/",
              salt));
    }
  }

  private static String readSalt(Namespace namespace, KvMount mount) throws IOException {
    try (EntryReader reader = namespace.openSnapshotReader()) {
      return reader.find(mount.dataStoragePrefix() + "salt")
          ? new String(namespace.decrypt(reader), StandardCharsets.UTF_8)
          : "";
    }
  }

  /**
   * Returns the parent path, at most two levels deep, of the KV secret that a storage entry belongs
   * to. Returns empty for other entries and top-level secrets.
   *
   * @param mountPrefix the storage prefix of the entry's mount
   * @param key the entry's storage key
   */
  Optional<KvPathPrefix> visitEntry(String mountPrefix, String key, EntryReader entry)
      throws IOException {
    Engine engine = engines.get(mountPrefix);
    if (engine == null) {
      return Optional.empty();
    }
    // In KV v1, the storage key contains the secret's name. A KV v2 engine still has such entries
    // while it is being upgraded.
    if (!engine.mount().isVersioned() || !key.startsWith(engine.mount().dataStoragePrefix())) {
      return KvPathPrefix.ofSecret(engine.path(), key.substring(mountPrefix.length()));
    }
    if (!mountPrefix.equals(currentEnginePrefix)) {
      currentEnginePrefix = mountPrefix;
      parentPrefixes.clear();
      versionPrefixes.clear();
    }
    if (key.startsWith(engine.dataPrefix())) {
      return prefixOfVersion(key, engine.dataPrefix().length());
    }
    return key.startsWith(engine.metadataPrefix())
        ? addSecret(engine, KvMetadata.read(key, engine.namespace().decrypt(entry)))
        : Optional.empty();
  }

  /**
   * Returns the parent path of a KV v2 secret, and remembers it for the data entries of the
   * secret's versions, which are read later.
   */
  private Optional<KvPathPrefix> addSecret(Engine engine, KvMetadata secret) throws IOException {
    Optional<KvPathPrefix> prefix = KvPathPrefix.ofSecret(engine.path(), secret.name());
    if (prefix.isPresent()) {
      // Comparing with the last path is enough to avoid duplicates, because secrets with the same
      // parent path are adjacent in storage key order.
      if (parentPrefixes.isEmpty() || !parentPrefixes.getLast().equals(prefix.get())) {
        parentPrefixes.add(prefix.get());
      }
      for (long version : secret.undestroyedVersions()) {
        byte[] hash =
            KvVersionReader.saltedVersionHash(sha256, engine.salt(), secret.name(), version);
        versionPrefixes.add(ByteBuffer.wrap(hash).getLong(), parentPrefixes.size() - 1);
      }
    }
    return prefix;
  }

  /**
   * Finds the parent path of a KV v2 version's secret by the first 64 bits of the hash in the
   * version's storage key. That key has a slash after the hash's first three hex digits.
   *
   * @param hashStart the index in the storage key at which the hash begins
   */
  private Optional<KvPathPrefix> prefixOfVersion(String key, int hashStart) throws IOException {
    long hash;
    try {
      hash =
          HexFormat.fromHexDigitsToLong(key, hashStart, hashStart + 3) << 52
              | HexFormat.fromHexDigitsToLong(key, hashStart + 4, hashStart + 17);
    } catch (IllegalArgumentException | IndexOutOfBoundsException malformedHash) {
      return Optional.empty();
    }
    return versionPrefixes.find(hash).map(parentPrefixes::get);
  }
}
