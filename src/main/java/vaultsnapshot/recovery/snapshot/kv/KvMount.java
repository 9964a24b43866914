package vaultsnapshot.recovery.snapshot.kv;

import java.util.Optional;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;

/**
 * A KV secrets engine.
 *
 * @param path the mount path, with a slash at its end
 * @param storage the prefix of its entries' keys
 * @param versioned whether it is KV v2
 */
public record KvMount(String path, String storage, boolean versioned) {

  /** Returns the engine if it is a KV engine. */
  public static Optional<KvMount> of(Mount engine, Namespace namespace) {
    String folder = namespace.folderOf(engine);
    return switch (engine.kind()) {
      case Mount.KV_V1 -> Optional.of(new KvMount(engine.path(), folder, false));
      case Mount.KV_V2 ->
          Optional.of(new KvMount(engine.path(), folder + engine.backendUuid() + "/", true));
      default -> Optional.empty();
    };
  }

  /** Returns the mount's whole storage prefix. KV v2 keeps its data in one subprefix of it. */
  String folder() {
    return versioned ? storage.replaceFirst("[^/]+/$", "") : storage;
  }

  /** Returns the key prefix of the entries that contain the secrets' names. */
  public String namePrefix() {
    return versioned ? storage + "metadata/" : storage;
  }
}
