package vaultsnapshot.recovery.access;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.mounts.AuthKind;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.vault.DataApi;

/**
 * Counts the users, roles, entities and groups that have each policy by reading them through
 * Vault's API, so that recovering a policy needs no snapshot of the running cluster.
 */
public final class LivePolicyHolders {
  /**
   * The maximum number of users, roles, entities and groups to read through the API. Each costs one
   * request while the user waits for the plan.
   */
  private static final int MAX_HOLDERS = 1_000;

  private final DataApi api;
  private final PolicyHolders holders = new PolicyHolders();

  /** Maps the API path of each item that can attach policies to its path relative to its mount. */
  private final Map<String, String> names = new TreeMap<>();

  private LivePolicyHolders(DataApi api) {
    this.api = api;
  }

  /**
   * Counts who has each policy in the namespace of {@code api}. If the token may not read
   * something, the counts are marked as incomplete instead of failing.
   */
  public static PolicyHolders read(DataApi api) throws IOException, InterruptedException {
    LivePolicyHolders live = new LivePolicyHolders(api);
    live.listAll();
    if (live.names.size() > MAX_HOLDERS) {
      live.holders.markIncomplete(AccessChange.IncompleteReason.NEEDS_SNAPSHOT);
      return live.holders;
    }
    ParallelCalls.run(calls -> {
      for (Map.Entry<String, String> holder : live.names.entrySet()) {
        calls.add(() -> live.holders.add(holder.getValue(), live.read(holder.getKey())));
      }
    });
    return live.holders;
  }

  private void listAll() throws IOException, InterruptedException {
    JsonObject methods = read("sys/auth");
    for (String path : methods.keySet()) {
      String type = Json.text(Json.objectOrEmpty(methods, path), "type").orElse("");
      Optional<AuthKind> kind = AuthKind.of(type);
      if (kind.isEmpty()) {
        holders.markIncomplete(AccessChange.IncompleteReason.NEEDS_SNAPSHOT);
        continue;
      }
      String mount = "auth/" + path;
      list(mount, kind.get().loginItemPrefixes());
      list(mount, kind.get().mappingPrefixes());
      kind.get().configPaths().forEach(config -> names.put(mount + config, config));
    }
    list("identity/", List.of("entity/id/", "group/id/"));
  }

  private void list(String mount, List<String> prefixes) throws IOException, InterruptedException {
    for (String prefix : prefixes) {
      runOrMarkIncomplete(() -> api.list(mount + prefix), List.of())
          .forEach(name -> names.put(mount + prefix + name, prefix + name));
    }
  }

  private JsonObject read(String path) throws IOException, InterruptedException {
    try {
      return runOrMarkIncomplete(() -> api.read(path).orElse(Json.of()), Json.of());
    } catch (VaultException failure) {
      if (api.readRaw(path).status() != 500) {
        throw failure;
      }
      // Vault responds with 500 for a role whose storage record is damaged. That must not stop the
      // recovery of a policy, so only mark the counts as incomplete.
      holders.markIncomplete(AccessChange.IncompleteReason.NEEDS_SNAPSHOT);
      return Json.of();
    }
  }

  private <T> T runOrMarkIncomplete(Task<T> request, T nothing)
      throws IOException, InterruptedException {
    Optional<T> answer = Task.runOrEmptyOnPermanentFailure(request);
    if (answer.isEmpty()) {
      holders.markIncomplete(AccessChange.IncompleteReason.PERMISSION_DENIED);
    }
    return answer.orElse(nothing);
  }
}
