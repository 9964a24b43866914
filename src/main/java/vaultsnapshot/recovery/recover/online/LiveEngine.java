package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.Mount;

/**
 * A secrets engine of the live cluster.
 *
 * @param path with a slash at its end
 * @param type such as {@code KV v2} or {@code pki}
 * @param settings its description and those settings that are set
 * @param uuid changes when it is enabled again; absent if that must be done first
 */
public record LiveEngine(String path, String type, JsonObject settings, Optional<String> uuid) {
  /**
   * Finds the engine that has {@code path}. Vault gives the same answer if there is none and if the
   * token may not use it.
   */
  public static Optional<LiveEngine> find(DataApi api, String path)
      throws IOException, InterruptedException {
    try {
      return api.read("sys/internal/ui/mounts/" + path).map(LiveEngine::of);
    } catch (VaultException refused) {
      if (refused.canRetry()) {
        throw refused;
      }
      // With an invalid token, this fails too, and says so.
      api.read("auth/token/lookup-self");
      return Optional.empty();
    }
  }

  private static LiveEngine of(JsonObject found) {
    JsonObject settings = Json.object(found, "config").orElseGet(JsonObject::new);
    settings.add("description", found.get("description"));
    return new LiveEngine(
        found.get("path").getAsString(),
        Mount.kindOf(found),
        settings,
        Optional.of(Json.text(found, "uuid").orElse("")));
  }

  /** Returns an engine that every cluster has, also if the token may use only a part of it. */
  public static LiveEngine builtIn(Mount engine) {
    return new LiveEngine(
        engine.path(), engine.type(), new JsonObject(), Optional.of(engine.uuid()));
  }

  /** Returns the engine as it will be after it is enabled again at {@code path}. */
  public static LiveEngine missing(Mount engine, String path) {
    return new LiveEngine(path, engine.kind(), engine.settings(), Optional.empty());
  }

  /**
   * Returns a secret's path in the API of KV v2.
   *
   * @param kind such as {@code data} or {@code metadata}
   */
  String apiPath(String secret, String kind) {
    return path + kind + "/" + secret.substring(path.length());
  }

  /** Returns the settings of KV v2 that limit versions, as far as the token may read them. */
  JsonObject readConfig(DataApi api) throws IOException, InterruptedException {
    Task<JsonObject> read = () -> api.read(path + "config").orElse(Json.of());
    return isVersioned() ? Task.unlessRefused(read).orElse(Json.of()) : Json.of();
  }

  public boolean exists() {
    return uuid.isPresent();
  }

  boolean isVersioned() {
    return type.equals(Mount.KV_V2);
  }

  /**
   * Checks that the engine accepts data of the snapshot's engine. KV v2 accepts KV v1's too.
   *
   * @param data the path of the data, for the error message
   */
  public void requireType(String expected, String data) throws ExplainedException {
    if (!type.equals(expected) && !(isVersioned() && expected.equals(Mount.KV_V1))) {
      throw new ExplainedException(
          "%s was in %s, but %s is %s now. Nothing was changed. With --to, choose an engine of the same type. Or disable this one, which deletes its data."
              .formatted(data, expected, path, type));
    }
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return path;
  }
}
