package vaultsnapshot.recovery.restrictions;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.recovery.snapshot.products.PolicyText;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.recovery.write.api.MountClient;
import vaultsnapshot.vault.LogicalApi;

/** Reads restrictions through the API, and remembers those that it was asked for by name. */
final class LiveRestrictions implements CurrentRestrictions {
  private final LogicalApi api;
  private final Map<String, Optional<JsonObject>> responsesByPath = new HashMap<>();
  private final Set<String> refusedApiPaths = new HashSet<>();
  private final Set<FullPath> unreadable = new HashSet<>();

  LiveRestrictions(LogicalApi api) {
    this.api = api;
  }

  @Override
  public Optional<PolicyText> findPolicy(String namespace, PolicyName policy)
      throws IOException, InterruptedException {
    return read(policy.pathIn(namespace)).map(LiveRestrictions::textOf);
  }

  @Override
  public Map<String, PolicyText> readAllPolicies(String namespace)
      throws IOException, InterruptedException {
    LogicalApi inNamespace = api.inNamespace(namespace);
    Map<String, PolicyText> policies = new HashMap<>();
    FullPath prefix = FullPath.of(namespace, PolicyName.SYS_ACL_PREFIX);
    unreadable.add(prefix); // It stays there if a request is refused.
    ParallelCalls.forEachInOrder(
        api.parallelism(),
        inNamespace.list(PolicyName.SYS_ACL_PREFIX),
        name ->
            Map.entry(name, inNamespace.read(PolicyName.SYS_ACL_PREFIX + name).orElse(Json.of())),
        policy -> policies.put(policy.getKey(), textOf(policy.getValue())));
    unreadable.remove(prefix);
    return policies;
  }

  private static PolicyText textOf(JsonObject policy) {
    return new PolicyText(Json.text(policy, "policy").orElse(""));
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
    return readByIdOrName(namespace, original).map(Identity::fromApi);
  }

  @Override
  public Optional<Set<PolicyName>> readPoliciesOf(String namespace, Identity original)
      throws IOException, InterruptedException {
    Deque<JsonObject> pending = new ArrayDeque<>();
    readByIdOrName(namespace, original).ifPresent(pending::add);
    if (isUnreadable(StoredRestrictions.pathOf(namespace, original))) {
      return Optional.empty();
    }

    Set<PolicyName> policies = new HashSet<>();
    Set<String> visitedIds = new HashSet<>();
    while (!pending.isEmpty()) {
      JsonObject response = pending.remove();
      Identity identity = Identity.fromApi(response);
      policies.addAll(PolicyName.setOf(identity.policies()));
      for (String id :
          identity.isEntity()
              ? Json.textList(response, "direct_group_ids")
              : identity.parentIds()) {
        FullPath group = FullPath.of(namespace, "identity/group/id/" + id);
        if (visitedIds.add(id)) {
          read(group).ifPresent(pending::add);
        }
        if (isUnreadable(group)) {
          return Optional.empty();
        }
      }
    }
    return Optional.of(policies);
  }

  private Optional<JsonObject> readByIdOrName(String namespace, Identity original)
      throws IOException, InterruptedException {
    MountClient identities =
        new MountClient(
            api.inNamespace(namespace), "identity/", Json.of(), /* existedAtPlan= */ true);
    FullPath item = StoredRestrictions.pathOf(namespace, original);
    for (String name : List.of(original.idPath(), original.namePath())) {
      Optional<JsonObject> found =
          readOnce(identities.fullPath() + name, item, () -> identities.readIdentity(name));
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<Set<PolicyName>> readAliasPolicies(
      NamespacedMount authMethod, Optional<String> aliasName) {
    return Optional.empty();
  }

  @Override
  public IdentityStore identitiesIn(String namespace) {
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
        refusedApiPaths.add(apiPath);
      }
      responsesByPath.put(apiPath, response.orElse(Optional.empty()));
    }
    if (refusedApiPaths.contains(apiPath)) {
      unreadable.add(item);
    }
    return responsesByPath.getOrDefault(apiPath, Optional.empty());
  }
}
