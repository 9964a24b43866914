package vaultsnapshot.recovery.snapshot.kv;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.core.text.Json;

/**
 * One version of a KV secret, with its data.
 *
 * @param path the secret's path, including the mount path
 * @param rawData the secret's data as a JSON object, or JSON null, which KV v2 can also store
 * @param versionMetadata the version's {@code versionMetadata} as Vault's API returns it, or empty
 *     for KV v1
 * @param settings the secret's custom metadata and its settings, such as {@code max_versions};
 *     empty for KV v1
 * @param isDeleted whether this version was soft-deleted when the snapshot was taken
 */
public record KvSecret(
    String path,
    JsonElement rawData,
    Optional<JsonObject> versionMetadata,
    JsonObject settings,
    boolean isDeleted) {
  KvSecret(String path, JsonObject data) {
    this(path, data, Optional.empty(), new JsonObject(), /* isDeleted= */ false);
  }

  /** Returns the secret's key-value pairs, or an empty object if its stored value is null. */
  public JsonObject data() {
    return rawData instanceof JsonObject fields ? fields : new JsonObject();
  }

  public KvSecret withSettings(JsonObject other) {
    return new KvSecret(path, rawData, versionMetadata, other, isDeleted);
  }

  /** Returns only the path, so that logs never contain the data. */
  @Override
  public String toString() {
    return path;
  }

  /** Returns when this version was written. A KV v1 value has no date, so it counts as oldest. */
  public Instant writtenAtOrMin() {
    return versionMetadata
        .flatMap(version -> Json.text(version, "created_time"))
        .filter(time -> !time.isEmpty())
        .map(Instant::parse)
        .orElse(Instant.MIN);
  }
}
