package vaultsnapshot.recovery.snapshot.kv;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.Optional;

/**
 * One version of a secret.
 *
 * @param path the secret's path, including the mount's
 * @param value the secret's fields; KV v2 also stores {@code null}
 * @param metadata the {@code metadata} that Vault's API returns; nothing for KV v1
 * @param settings all settings such as {@code max_versions}, and the custom metadata; empty for KV
 *     v1
 * @param isDeleted whether Vault returned no data for this version when the snapshot was taken
 */
public record KvSecret(
    String path,
    JsonElement value,
    Optional<JsonObject> metadata,
    JsonObject settings,
    boolean isDeleted) {
  KvSecret(String path, JsonObject data) {
    this(path, data, Optional.empty(), new JsonObject(), false);
  }

  /** Returns the secret's fields. */
  public JsonObject data() {
    return value instanceof JsonObject fields ? fields : new JsonObject();
  }

  /** Returns only the path, so that logs never contain the data. */
  @Override
  public String toString() {
    return path;
  }
}
