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
import vaultsnapshot.core.stream.TempFile;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvVersionReader;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Maps the storage entries of KV engines to the parent paths of their secrets. Add all engines,
 * then visit the entries in storage key order: a KV v2 version's key has only a hash, which is
 * resolved through the metadata that sorts before it.
 */
final class KvParentFinder {
  private final Map<String, Engine> enginesByPrefix = new HashMap<>();

  /** The parent paths in the current KV v2 engine. {@link #versionIndex} holds their indexes. */
  private final List<KvParentPath> parentPaths = new ArrayList<>();

  private final KvVersionIndex versionIndex;

  private String currentEnginePrefix = "";

  private final MessageDigest sha256 = Sha256.newDigest();

  private record Engine(
      NamespaceReader namespace,
      KvMount kvMount,
      String vaultPath,
      String secretMetadataPrefix,
      String versionsPrefix,
      String salt) {}

  /** Takes an empty temporary file for {@link KvVersionIndex}. The caller closes it. */
  KvParentFinder(TempFile scratchFile) {
    versionIndex = new KvVersionIndex(scratchFile);
  }

  /** {@code namespacePath} has a trailing slash, or is empty for the root. */
  void addIfKvEngine(NamespaceReader namespace, Mount mount, String namespacePath)
      throws IOException {
    Optional<KvMount> kvMount = KvMount.of(mount, namespace);
    if (kvMount.isPresent() && !mount.isAuthMethod()) {
      KvMount kv = kvMount.get();
      String salt = kv.isVersioned() ? readSalt(namespace, kv) : "";
      enginesByPrefix.put(
          namespace.storagePrefixOf(mount),
          new Engine(
              namespace,
              kv,
              namespacePath + mount.path(),
              kv.secretsPrefix(),
              kv.entriesPrefix() + "versions/",
              salt));
    }
  }

  private static String readSalt(NamespaceReader namespace, KvMount mount) throws IOException {
    byte[] salt = namespace.readRecord(mount.entriesPrefix() + "salt").orElse(new byte[0]);
    return new String(salt, StandardCharsets.UTF_8);
  }

  /**
   * Returns the parent path, at most two levels deep, of the KV secret that a storage entry belongs
   * to. Returns empty for other entries and top-level secrets.
   */
  Optional<KvParentPath> visitAndFindParent(String mountPrefix, String key, EntryReader entry)
      throws IOException {
    Engine engine = enginesByPrefix.get(mountPrefix);
    if (engine == null) {
      return Optional.empty();
    }
    // In KV v1, the storage key contains the secret's name. A KV v2 engine still has such entries
    // while it is being upgraded.
    if (!engine.kvMount().isVersioned() || !key.startsWith(engine.kvMount().entriesPrefix())) {
      return KvParentPath.ofSecret(engine.vaultPath(), key.substring(mountPrefix.length()));
    }
    if (!mountPrefix.equals(currentEnginePrefix)) {
      currentEnginePrefix = mountPrefix;
      parentPaths.clear();
      versionIndex.clear();
    }
    if (key.startsWith(engine.versionsPrefix())) {
      return parentOfVersion(key, engine.versionsPrefix().length());
    }
    return key.startsWith(engine.secretMetadataPrefix())
        ? addSecret(engine, KvMetadata.read(key, engine.namespace().decrypt(entry)))
        : Optional.empty();
  }

  /** Returns a KV v2 secret's parent path, and remembers it for its versions, which come later. */
  private Optional<KvParentPath> addSecret(Engine engine, KvMetadata metadata) throws IOException {
    Optional<KvParentPath> parent = KvParentPath.ofSecret(engine.vaultPath(), metadata.name());
    if (parent.isPresent()) {
      // Secrets with the same parent are adjacent, so only the last path can be a duplicate.
      if (parentPaths.isEmpty() || !parentPaths.getLast().equals(parent.get())) {
        parentPaths.add(parent.get());
      }
      for (long version : metadata.undestroyedVersions()) {
        byte[] hash =
            KvVersionReader.saltedVersionHash(sha256, engine.salt(), metadata.name(), version);
        versionIndex.add(ByteBuffer.wrap(hash).getLong(), parentPaths.size() - 1);
      }
    }
    return parent;
  }

  /** Looks up the first 16 hex digits of the hash in the key, which has a slash after the third. */
  private Optional<KvParentPath> parentOfVersion(String key, int hashStart) throws IOException {
    long hash;
    try {
      long firstThreeDigits = HexFormat.fromHexDigitsToLong(key, hashStart, hashStart + 3);
      long nextThirteenDigits = HexFormat.fromHexDigitsToLong(key, hashStart + 4, hashStart + 17);
      hash = firstThreeDigits << (13 * 4) | nextThirteenDigits;
    } catch (IllegalArgumentException | IndexOutOfBoundsException malformedHash) {
      return Optional.empty();
    }
    return versionIndex.find(hash).map(parentPaths::get);
  }
}
