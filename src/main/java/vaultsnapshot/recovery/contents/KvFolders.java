package vaultsnapshot.recovery.contents;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.archive.Sha256;

/**
 * Finds the folders to which the entries of KV engines belong. It needs the entries in their order,
 * and keeps a number for each version in memory.
 */
final class KvFolders {
  /** Deeper folders count to their parents. */
  private static final int DEPTH = 2;

  /** The KV engines by the folders of their entries. */
  private final Map<String, Engine> engines = new HashMap<>();

  /** Each folder once, so that its entries share the text. */
  private final Map<String, String> folders = new HashMap<>();

  /** The folders of versions, by the first 64 bits of the hashes in their keys. */
  private final FoldersByHash versions = new FoldersByHash();

  private final MessageDigest sha256 = Sha256.newDigest();

  /**
   * A KV engine.
   *
   * @param names the prefix of the keys that contain names
   * @param data the prefix of the keys of versions
   */
  private record Engine(
      Namespace namespace, KvMount mount, String path, String names, String data, String salt) {}

  /** Adds the mount if it is a KV engine. */
  void add(Namespace namespace, Mount mount, String prefix) throws IOException {
    Optional<KvMount> found = KvMount.of(mount, namespace).filter(_ -> !mount.isLogin());
    if (found.isPresent()) {
      KvMount kv = found.get();
      String salt = kv.versioned() ? salt(namespace, kv) : "";
      engines.put(
          namespace.folderOf(mount),
          new Engine(
              namespace,
              kv,
              prefix + mount.path(),
              kv.namePrefix(),
              kv.storage() + "versions/",
              salt));
    }
  }

  private static String salt(Namespace namespace, KvMount mount) throws IOException {
    try (EntryReader reader = namespace.open()) {
      return reader.find(mount.storage() + "salt")
          ? new String(namespace.decrypt(reader), StandardCharsets.UTF_8)
          : "";
    }
  }

  /**
   * Returns the entry's folder, if it is a secret in one.
   *
   * @param mountFolder the beginning of {@code key} that names its engine
   */
  Optional<String> folderOf(String mountFolder, String key, EntryReader entry) throws IOException {
    Engine engine = engines.get(mountFolder);
    if (engine == null) {
      return Optional.empty();
    }
    if (!engine.mount().versioned()) {
      return folder(engine, key.substring(engine.names().length()));
    }
    if (key.startsWith(engine.data())) {
      return hashIn(key, engine.data().length()).flatMap(versions::get);
    }
    if (!key.startsWith(engine.names())) {
      return Optional.empty();
    }
    KvMetadata secret = KvMetadata.read(key, engine.namespace().decrypt(entry));
    Optional<String> folder =
        folder(engine, secret.name()).map(name -> folders.computeIfAbsent(name, _ -> name));
    if (folder.isPresent()) {
      for (long version : secret.readableVersions()) {
        byte[] hash = KvVersions.hash(sha256, engine.salt(), secret.name(), version);
        versions.put(ByteBuffer.wrap(hash).getLong(), folder.get());
      }
    }
    return folder;
  }

  /** A slash stands after the first three digits. */
  private static Optional<Long> hashIn(String key, int start) {
    try {
      return Optional.of(
          HexFormat.fromHexDigitsToLong(key, start, start + 3) << 52
              | HexFormat.fromHexDigitsToLong(key, start + 4, start + 17));
    } catch (IllegalArgumentException | IndexOutOfBoundsException noHash) {
      return Optional.empty();
    }
  }

  private static Optional<String> folder(Engine engine, String name) {
    int end = -1;
    for (int i = 0; i < DEPTH && name.indexOf('/', end + 1) >= 0; i++) {
      end = name.indexOf('/', end + 1);
    }
    return end < 0 ? Optional.empty() : Optional.of(engine.path() + name.substring(0, end + 1));
  }
}
