package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.vault.LogicalApi;

/**
 * Reads the versions at one path of the running cluster's KV engine. The secret may not exist.
 *
 * @param name the secret's path below its mount
 */
public record LiveSecretReader(MountClient engine, String name) {

  /** Returns nothing unless the path is inside a KV v2 engine that the token can see. */
  public static Optional<LiveSecretReader> findInKvV2(LogicalApi api, FullPath path)
      throws IOException, InterruptedException {
    // Without a snapshot, only a lookup shows which leading segments are a namespace.
    String text = path.text();
    String namespacePrefix = FullPath.namespacePrefix(api.namespace());
    int start = text.startsWith(namespacePrefix) ? namespacePrefix.length() : 0;
    do {
      LogicalApi namespaceApi = api.inNamespace(text.substring(0, Math.max(0, start - 1)));
      String pathInNamespace = text.substring(start);
      Optional<MountClient> engine =
          IoSupplier.emptyOnPermanentFailure(
                  () -> MountClient.findByPath(namespaceApi, pathInNamespace))
              .orElse(Optional.empty())
              .filter(mount -> pathInNamespace.startsWith(mount.path()));
      if (engine.isPresent()) {
        return engine
            .filter(MountClient::isKvV2)
            .map(mount ->
                new LiveSecretReader(mount, pathInNamespace.substring(mount.path().length())));
      }
      start = text.indexOf('/', start) + 1;
    } while (start > 0);
    return Optional.empty();
  }

  public FullPath path() {
    return new FullPath(engine.fullPath() + name);
  }

  /** Lists the versions, newest first. This reads only the metadata. */
  public List<KvVersion> listVersions() throws IOException, InterruptedException {
    return engine.isKvV2()
        ? new SecretVersions(engine.read("metadata/" + name)).newestFirst()
        : List.of();
  }

  /** Returns the fields of a KV v2 version, or nothing if it is deleted or destroyed. */
  public Optional<JsonObject> read(long version) throws IOException, InterruptedException {
    return LiveSecret.readOrEmptyIfDataLost(
            () -> engine.api().readVersion(engine.path() + "data/" + name, Long.toString(version)))
        .flatMap(response -> Json.object(response, "data"));
  }

  public Optional<JsonObject> readCurrent() throws IOException, InterruptedException {
    // To KV v2, version 0 means the newest.
    return engine.isKvV2() ? read(0) : engine.read(name);
  }

  /** Gson's {@code equals} tolerates KV v2's rounded numbers. KV v1 returns numbers unchanged. */
  public List<FieldDiff> diffFields(JsonObject current, JsonObject wanted) {
    return FieldDiffs.betweenSecrets(
        current.asMap(),
        wanted.asMap(),
        engine.isKvV2() ? JsonElement::equals : Json::equalsExactly);
  }
}
