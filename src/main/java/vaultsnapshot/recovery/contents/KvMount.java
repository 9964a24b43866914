package vaultsnapshot.recovery.contents;

import com.google.gson.JsonObject;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;

/**
 * A KV secrets engine.
 *
 * @param path the mount path, with a slash at its end
 * @param storage the prefix of its entries' keys
 * @param versioned whether it is KV v2
 */
public record KvMount(String path, String storage, boolean versioned) {
  public static final String V1 = "KV v1";
  public static final String V2 = "KV v2";

  /** Returns the engine if it is a KV engine. */
  public static Optional<KvMount> of(Mount engine, Namespace namespace) {
    String folder = namespace.folderOf(engine);
    return switch (engine(engine.description())) {
      case V1 -> Optional.of(new KvMount(engine.path(), folder, false));
      case V2 -> Optional.of(new KvMount(engine.path(), folder + engine.backendUuid() + "/", true));
      default -> Optional.empty();
    };
  }

  /**
   * Returns an engine's type and version, such as {@code KV v2} or {@code pki}.
   *
   * @param mount its description in a mount table or in a response of the server
   */
  public static String engine(JsonObject mount) {
    String type = Json.text(mount, "type").orElse("");
    if (!Set.of("kv", "generic").contains(type)) {
      return type;
    }
    Optional<String> version = Json.text(Json.objectOrEmpty(mount, "options"), "version");
    return version.equals(Optional.of("2")) ? V2 : V1;
  }

  /** Returns the engine's whole folder. KV v2 uses only one folder in it. */
  String folder() {
    return versioned ? storage.replaceFirst("[^/]+/$", "") : storage;
  }

  /** Returns the key prefix of the entries that contain the secrets' names. */
  public String namePrefix() {
    return versioned ? storage + "metadata/" : storage;
  }
}
