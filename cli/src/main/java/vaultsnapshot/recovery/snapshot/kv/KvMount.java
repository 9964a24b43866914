package vaultsnapshot.recovery.snapshot.kv;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.mounts.Mount;

/**
 * A KV secrets engine, which is versioned in KV v2. Its path has a trailing slash. Its storage keys
 * start with {@code entriesPrefix}: the mount's prefix, and in KV v2 a second UUID.
 */
public record KvMount(String path, String entriesPrefix, boolean isVersioned) {
  private static final byte[] NAMESPACES_PREFIX = "namespaces/".getBytes(US_ASCII);
  private static final byte[] METADATA_PREFIX = "metadata/".getBytes(US_ASCII);

  public static Optional<KvMount> of(Mount engine, NamespaceReader namespace) {
    String prefix = namespace.storagePrefixOf(engine);
    return switch (engine.typeLabel()) {
      case Mount.KV_V1 -> Optional.of(new KvMount(engine.path(), prefix, /* isVersioned= */ false));
      case Mount.KV_V2 ->
          Optional.of(
              new KvMount(
                  engine.path(), prefix + engine.backendUuid() + "/", /* isVersioned= */ true));
      default -> Optional.empty();
    };
  }

  String mountStoragePrefix() {
    return isVersioned ? entriesPrefix.replaceFirst("[^/]+/$", "") : entriesPrefix;
  }

  /** Returns the prefix with one entry per secret: its metadata in KV v2, its data in KV v1. */
  public String secretsPrefix() {
    return isVersioned ? entriesPrefix + "metadata/" : entriesPrefix;
  }

  /** Returns the storage key of the KV v2 salt, from which each version's key is derived. */
  public String saltKey() {
    return entriesPrefix + "salt";
  }

  public String readSalt(UnsealedSnapshot snapshot) throws IOException {
    return new String(
        snapshot.readRecords(Set.of(saltKey())).getOrDefault(saltKey(), new byte[0]), UTF_8);
  }

  public String versionsPrefix() {
    return entriesPrefix + "versions/";
  }

  /**
   * Returns whether a storage key has the form of KV v2 metadata, {@code
   * [namespaces/UUID/]logical/UUID/UUID/metadata/NAME}. Other engines can have such keys too. It
   * reads bytes, because decoding millions of storage keys is slow.
   */
  public static boolean mayBeMetadata(byte[] key) {
    // Skip logical/UUID/UUID/, and namespaces/UUID/ before it.
    int slashesLeft = matchesAt(key, 0, NAMESPACES_PREFIX) ? 5 : 3;
    int index = 0;
    for (; slashesLeft > 0 && index < key.length; index++) {
      if (key[index] == '/') {
        slashesLeft--;
      }
    }
    return matchesAt(key, index, METADATA_PREFIX);
  }

  private static boolean matchesAt(byte[] key, int start, byte[] text) {
    int end = Math.min(key.length, start + text.length);
    return Arrays.equals(key, start, end, text, 0, text.length);
  }
}
