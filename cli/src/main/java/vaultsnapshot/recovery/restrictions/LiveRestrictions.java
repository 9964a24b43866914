package vaultsnapshot.recovery.restrictions;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.vault.LogicalApi;

/** Reads restrictions through the API, each at most once. */
final class LiveRestrictions implements CurrentRestrictions {
  private final LogicalApi api;
  private final Map<String, Optional<JsonObject>> responsesByPath = new HashMap<>();
  private final Set<FullPath> unreadable = new HashSet<>();

  LiveRestrictions(LogicalApi api) {
    this.api = api;
  }

  @Override
  public boolean hasPolicy(String namespace, PolicyName policy)
      throws IOException, InterruptedException {
    return read(policy.pathIn(namespace)).isPresent();
  }

  @Override
  public boolean hasMfaMethod(String namespace, String id)
      throws IOException, InterruptedException {
    return read(FullPath.of(namespace, "identity/mfa/method/" + id)).isPresent();
  }

  @Override
  public Optional<JsonObject> findEnforcement(FullPath path)
      throws IOException, InterruptedException {
    return read(path);
  }

  @Override
  public Optional<Identity> findIdentity(String namespace, Identity original)
      throws IOException, InterruptedException {
    MountClient identities =
        new MountClient(
            api.inNamespace(namespace), "identity/", Json.of(), /* existedAtPlan= */ true);
    for (String name : List.of(original.idPath(), original.namePath())) {
      Optional<JsonObject> found =
          readOnce(
              identities.fullPath() + name,
              StoredRestrictions.pathOf(namespace, original),
              () -> identities.readIdentity(name));
      if (found.isPresent()) {
        return found.map(Identity::fromApi);
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<Identity> findAliasOwner(String namespace, String aliasKey) {
    throw new IllegalStateException("Planning a user or role takes a snapshot of the cluster");
  }

  @Override
  public boolean isUnreadable(FullPath path) {
    return unreadable.contains(path);
  }

  private Optional<JsonObject> read(FullPath path) throws IOException, InterruptedException {
    return readOnce(path.text(), path, () -> api.inNamespace("").read(path.text()));
  }

  private Optional<JsonObject> readOnce(
      String apiPath, FullPath item, IoSupplier<Optional<JsonObject>> request)
      throws IOException, InterruptedException {
    if (!responsesByPath.containsKey(apiPath)) {
      Optional<Optional<JsonObject>> response = IoSupplier.emptyOnPermanentFailure(request);
      if (response.isEmpty()) {
        unreadable.add(item);
      }
      responsesByPath.put(apiPath, response.orElse(Optional.empty()));
    }
    return responsesByPath.getOrDefault(apiPath, Optional.empty());
  }
}
