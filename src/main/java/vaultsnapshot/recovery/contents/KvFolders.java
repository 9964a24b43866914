package vaultsnapshot.recovery.contents;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the folders to which the entries of KV engines belong. It needs the entries in their order,
 * and keeps the names of one engine in memory.
 */
final class KvFolders {
  /** Deeper folders count to their parents. */
  private static final int DEPTH = 2;

  private final Map<String, Engine> engines = new HashMap<>();
  private final List<KvMetadata> unsalted = new ArrayList<>();
  private final Map<String, String> versions = new HashMap<>();

  private record Engine(Namespace namespace, KvMount mount, String path) {}

  /** Adds the mount if it is a KV engine. */
  void add(Namespace namespace, Mount mount, String prefix) {
    if (!mount.isLogin()) {
      KvMount.of(mount, namespace)
          .ifPresent(
              kv -> engines.put(mount.uuid(), new Engine(namespace, kv, prefix + mount.path())));
    }
  }

  /** Returns the entry's folder, if it is a secret in one. */
  Optional<String> folderOf(EntryReader entry) throws IOException {
    String key = entry.key();
    int start = key.indexOf("logical/") + "logical/".length();
    Engine engine = engines.get(key.substring(start, Math.max(start, key.indexOf('/', start))));
    if (engine == null) {
      return Optional.empty();
    }
    KvMount mount = engine.mount();
    if (!mount.versioned()) {
      return folder(engine, key.substring(mount.storage().length()));
    }
    if (key.startsWith(mount.namePrefix())) {
      KvMetadata secret = new KvMetadata(engine.namespace().decrypt(entry));
      unsalted.add(secret);
      return folder(engine, secret.name());
    }
    if (key.equals(mount.storage() + "salt")) {
      String salt = new String(engine.namespace().decrypt(entry), StandardCharsets.UTF_8);
      versions.clear();
      for (KvMetadata secret : unsalted) {
        folder(engine, secret.name()).ifPresent(folder -> addVersions(mount, salt, secret, folder));
      }
      unsalted.clear();
    }
    return Optional.ofNullable(versions.remove(key));
  }

  private void addVersions(KvMount mount, String salt, KvMetadata secret, String folder) {
    for (long version : secret.readableVersions()) {
      versions.put(KvVersions.key(mount, salt, secret.name(), version), folder.intern());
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
