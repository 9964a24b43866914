package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.UrlPaths;
import vaultsnapshot.recovery.snapshot.mounts.Mount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.vault.LogicalApi;

/**
 * An API client for a secrets engine or auth method of the running cluster.
 *
 * @param api the API client for the mount's namespace
 * @param path the mount's path within its namespace, with a trailing slash
 * @param entryJson the mount's type, UUID and configuration, from the API or from a snapshot
 * @param existedAtPlan whether the mount existed at planning time. If not, the run enables it first
 */
public record MountClient(
    LogicalApi api, String path, JsonObject entryJson, boolean existedAtPlan) {
  /**
   * Finds the mount that contains {@code path}. Returns empty if there is no such mount or if the
   * token may not use it, because Vault's response is the same in both cases.
   */
  public static Optional<MountClient> findByPath(LogicalApi api, String path)
      throws IOException, InterruptedException {
    try {
      String prefix = path.startsWith("auth/") ? "auth/" : "";
      return api.read("sys/internal/ui/mounts/" + path)
          .map(response ->
              new MountClient(api, prefix + response.get("path").getAsString(), response, true));
    } catch (VaultException failure) {
      if (failure.canRetry()) {
        throw failure;
      }
      // If the cause is an invalid token, this lookup throws an error that says so.
      api.read("auth/token/lookup-self");
      return Optional.empty();
    }
  }

  /** Sends no request, so it doesn't check that the snapshot's mount is still at that path. */
  public static MountClient of(LogicalApi api, NamespacedMount mount) {
    Mount entry = mount.tableEntry();
    return new MountClient(api.inNamespace(mount.namespace()), entry.path(), entry.json(), true);
  }

  public String fullPath() {
    return FullPath.of(api.namespace(), path).text();
  }

  /** Returns the mount's type, such as {@code KV v2} or {@code pki}. */
  public String typeLabel() {
    return Mount.typeLabelOf(entryJson);
  }

  public String uuid() {
    return Json.text(entryJson, "uuid").orElse("");
  }

  public boolean isKvV2() {
    return typeLabel().equals(Mount.KV_V2);
  }

  public Optional<JsonObject> read(String name) throws VaultException, InterruptedException {
    return api.read(path + name);
  }

  /**
   * Reads an entity or a group from this {@code identity/} mount. Names that can't be used in a URL
   * are read through the lookup endpoint, which is otherwise avoided because it needs a separate
   * permission.
   *
   * @param name the path relative to the mount, such as {@code group/name/dev} or {@code
   *     entity/id/ID}
   */
  public Optional<JsonObject> readIdentity(String name) throws IOException, InterruptedException {
    if (UrlPaths.worksInUrl(name)) {
      return read(name);
    }
    String[] parts = name.split("/", 3);
    JsonObject response = write("lookup/" + parts[0], Json.of(parts[1], parts[2]));
    return response.isEmpty() ? Optional.empty() : Optional.of(response);
  }

  public JsonObject write(String name, JsonObject body)
      throws VaultException, InterruptedException {
    return api.write(path + name, body);
  }

  /** Includes the version limits. Empty if this isn't KV v2, or the token may not read it. */
  public JsonObject readKvConfig() throws IOException, InterruptedException {
    return isKvV2() ? api.readOrEmpty(path + "config") : Json.of();
  }

  /** Items can be recovered into a mount of their type. KV v1 secrets also fit into KV v2. */
  public boolean acceptsDataFrom(Mount other) {
    return typeLabel().equals(other.typeLabel())
        || (isKvV2() && other.typeLabel().equals(Mount.KV_V1));
  }

  /** Fails if another mount has taken this path, because other people might read data there. */
  public void requireSameMount() throws IOException, InterruptedException {
    Optional<MountClient> sameMount =
        findByPath(api, path)
            .filter(live -> live.uuid().equals(uuid()))
            .filter(live -> live.typeLabel().equals(typeLabel()));
    if (sameMount.isEmpty()) {
      throw changedSincePlanError();
    }
  }

  public ExplainedException changedSincePlanError() {
    return new ExplainedException(
        "The mount %1$s has changed since the plan was made, or your token has no access to it. Check that your token's policy covers %1$s*, then create a new plan."
            .formatted(TerminalText.escapeLine(fullPath())));
  }

  /** Omits the mount's configuration, so that it can't end up in logs or error messages. */
  @Override
  public String toString() {
    return path;
  }
}
