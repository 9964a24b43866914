package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.UrlPaths;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.NamespacedMount;

/**
 * A secrets engine or auth method of the live cluster.
 *
 * @param api in its namespace
 * @param path with a slash at its end
 * @param description as the API shows it, or as the snapshot has it
 * @param exists false if it must be enabled first
 */
public record LiveMount(DataApi api, String path, JsonObject description, boolean exists) {
  /**
   * Finds the mount that has {@code path}. Vault gives the same answer if there is none and if the
   * token may not use it.
   */
  public static Optional<LiveMount> find(DataApi api, String path)
      throws IOException, InterruptedException {
    try {
      String prefix = path.startsWith("auth/") ? "auth/" : "";
      return api.read("sys/internal/ui/mounts/" + path)
          .map(found -> new LiveMount(api, prefix + found.get("path").getAsString(), found, true));
    } catch (VaultException refused) {
      if (refused.canRetry()) {
        throw refused;
      }
      // With an invalid token, this fails too, and says so.
      api.read("auth/token/lookup-self");
      return Optional.empty();
    }
  }

  /** Returns a mount of a fresh snapshot. */
  public static LiveMount of(DataApi api, NamespacedMount mount) {
    Mount entry = mount.entry();
    return new LiveMount(api.in(mount.namespace()), entry.path(), entry.description(), true);
  }

  /** Returns the mount's path with its namespace. */
  public String fullPath() {
    return FullPath.of(api.namespace(), path).text();
  }

  /** Returns the mount's type, such as {@code KV v2} or {@code pki}. */
  public String kind() {
    return Mount.kindOf(description);
  }

  public String uuid() {
    return Json.text(description, "uuid").orElse("");
  }

  public boolean isVersioned() {
    return kind().equals(Mount.KV_V2);
  }

  public Optional<JsonObject> read(String name) throws VaultException, InterruptedException {
    return api.read(path + name);
  }

  /**
   * Reads an entity or a group. The lookup endpoint needs a permission of its own, so only unusual
   * names use it.
   *
   * @param name such as {@code group/name/dev} or {@code entity/id/ID}
   */
  public Optional<JsonObject> readIdentity(String name) throws IOException, InterruptedException {
    if (UrlPaths.worksInRequest(name)) {
      return read(name);
    }
    String[] parts = name.split("/", 3);
    JsonObject found = write("lookup/" + parts[0], Json.of(parts[1], parts[2]));
    return found.isEmpty() ? Optional.empty() : Optional.of(found);
  }

  public JsonObject write(String name, JsonObject body)
      throws VaultException, InterruptedException {
    return api.write(path + name, body);
  }

  /** Returns the settings of KV v2 that limit versions, as far as the token may read them. */
  public JsonObject readConfig() throws IOException, InterruptedException {
    return isVersioned() ? api.readIfAllowed(path + "config") : Json.of();
  }

  /**
   * Returns whether this mount accepts another mount's data. KV v2 also accepts data from KV v1.
   */
  public boolean accepts(Mount other) {
    return kind().equals(other.kind()) || (isVersioned() && other.kind().equals(Mount.KV_V1));
  }

  /**
   * Returns whether the same mount is still at this path. A different mount can have other readers.
   */
  private boolean isUnchanged() throws IOException, InterruptedException {
    return find(api, path)
        .filter(now -> now.uuid().equals(uuid()) && now.kind().equals(kind()))
        .isPresent();
  }

  public void requireUnchanged() throws IOException, InterruptedException {
    if (!isUnchanged()) {
      throw changedSincePlan();
    }
  }

  public ExplainedException changedSincePlan() {
    return new ExplainedException(
        "The mount %1$s has changed since the plan was made, or your token has no access to it. Check that your token's policy covers %1$s*, then create a new plan."
            .formatted(Printable.line(fullPath())));
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return path;
  }
}
