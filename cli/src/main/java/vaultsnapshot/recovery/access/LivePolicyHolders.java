package vaultsnapshot.recovery.access;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.mounts.AuthMethodKind;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.vault.LogicalApi;

/**
 * Counts the users, roles, entities and groups that have each policy by reading them through
 * Vault's API. Where that can't work, {@code NEEDS_SNAPSHOT} says that a snapshot could.
 */
public final class LivePolicyHolders {
  /** Each user, role, entity and group costs one request while the user waits for the plan. */
  private static final int MAX_HOLDERS = 1_000;

  private final LogicalApi api;
  private final PolicyHolders holders = new PolicyHolders();

  /** Maps the API path of each item that can attach policies to its path relative to its mount. */
  private final Map<String, String> relativePaths = new TreeMap<>();

  private LivePolicyHolders(LogicalApi api) {
    this.api = api;
  }

  /** Counts in the namespace of {@code api}. A denied read only marks the counts incomplete. */
  public static PolicyHolders read(LogicalApi api) throws IOException, InterruptedException {
    LivePolicyHolders counter = new LivePolicyHolders(api);
    counter.listAllPaths();
    if (counter.relativePaths.size() > MAX_HOLDERS) {
      counter.holders.markIncomplete(AccessChange.IncompleteReason.NEEDS_SNAPSHOT);
      return counter.holders;
    }
    ParallelCalls.run(calls -> {
      for (Map.Entry<String, String> holder : counter.relativePaths.entrySet()) {
        calls.add(() ->
            counter.holders.add(holder.getValue(), counter.readOrMarkIncomplete(holder.getKey())));
      }
    });
    return counter.holders;
  }

  private void listAllPaths() throws IOException, InterruptedException {
    JsonObject authMethods = readOrMarkIncomplete("sys/auth");
    for (String path : authMethods.keySet()) {
      String type = Json.text(Json.objectOrEmpty(authMethods, path), "type").orElse("");
      Optional<AuthMethodKind> kind = AuthMethodKind.of(type);
      if (kind.isEmpty()) {
        holders.markIncomplete(AccessChange.IncompleteReason.NEEDS_SNAPSHOT);
        continue;
      }
      String mount = "auth/" + path;
      listPaths(mount, kind.get().roleOrUserPrefixes());
      listPaths(mount, kind.get().policyMapPrefixes());
      kind.get().configPaths().forEach(config -> relativePaths.put(mount + config, config));
    }
    listPaths("identity/", List.of("entity/id/", "group/id/"));
  }

  private void listPaths(String mount, List<String> prefixes)
      throws IOException, InterruptedException {
    for (String prefix : prefixes) {
      runOrMarkIncomplete(() -> api.list(mount + prefix), List.of())
          .forEach(name -> relativePaths.put(mount + prefix + name, prefix + name));
    }
  }

  private JsonObject readOrMarkIncomplete(String path) throws IOException, InterruptedException {
    try {
      return runOrMarkIncomplete(() -> api.read(path).orElse(Json.of()), Json.of());
    } catch (VaultException failure) {
      if (api.readResponse(path).status() != 500) {
        throw failure;
      }
      // Vault responds with 500 for a role whose storage record is damaged. That must not stop the
      // recovery of a policy, so only mark the counts as incomplete.
      holders.markIncomplete(AccessChange.IncompleteReason.NEEDS_SNAPSHOT);
      return Json.of();
    }
  }

  private <T> T runOrMarkIncomplete(IoSupplier<T> request, T fallback)
      throws IOException, InterruptedException {
    Optional<T> response = IoSupplier.emptyOnPermanentFailure(request);
    if (response.isEmpty()) {
      holders.markIncomplete(AccessChange.IncompleteReason.PERMISSION_DENIED);
    }
    return response.orElse(fallback);
  }
}
