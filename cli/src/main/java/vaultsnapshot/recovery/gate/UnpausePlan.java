package vaultsnapshot.recovery.gate;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.vault.LogicalApi;

/**
 * The writes that end a pause. They are derived from the current quotas, so changes that others
 * made during the pause are kept.
 *
 * <p>Every quota gets a write, even if the active node shows that it needs none. After a restore,
 * OpenBao's standbys keep the quotas of the pause until each is written.
 *
 * <p>The components are in execution order.
 *
 * @param unblocking the writes that let the clients in
 * @param deletions the other added quotas, which can be on the path of a parked one
 * @param reverts the user's other quotas
 * @param config comes last, because it exempts these writes, and shows that the pause isn't over
 */
public record UnpausePlan(
    List<Step> unblocking, List<Step> deletions, List<Step> reverts, List<Step> config) {
  public enum Action {
    /** Writes the original back. A quota that the pause hasn't changed is rewritten as it is. */
    REVERT,
    DELETE,
    /** The quota's original rate is unknown, so it gets a rate that blocks no client. */
    LIFT_LIMIT
  }

  /** One write to a rate limit quota or to {@code sys/quotas/config}. */
  public record Step(String path, Action action, JsonObject body, boolean changesActiveNode) {
    /** Returns only the path, so that the cluster's quota settings aren't printed. */
    @Override
    public String toString() {
      return path;
    }
  }

  /**
   * Plans the writes that end a pause.
   *
   * @param currentQuotas the cluster's current quotas, by their API paths
   * @param config what to write to {@code sys/quotas/config}; empty if it has no trace of a pause
   */
  static UnpausePlan of(
      ClientPause pause, Map<String, JsonObject> currentQuotas, Optional<JsonObject> config) {
    List<Step> unblocking = new ArrayList<>();
    List<Step> deletions = new ArrayList<>();
    List<Step> reverts = new ArrayList<>();

    Set<String> addedPaths = new LinkedHashSet<>();
    currentQuotas.keySet().stream().filter(PauseQuotas::isAddedByPause).forEach(addedPaths::add);
    addedPaths.addAll(pause.addedQuotas());
    for (String path : addedPaths) {
      Step deletion = new Step(path, Action.DELETE, Json.of(), currentQuotas.containsKey(path));
      (PauseQuotas.isAddedToBlock(path) ? unblocking : deletions).add(deletion);
    }

    boolean mayBeRestored = !ClientPause.hasPauseQuotas(currentQuotas);
    currentQuotas.forEach((path, quota) -> {
      if (!addedPaths.contains(path)) {
        Optional<JsonObject> original =
            pause.originalLimits().map(limits -> limits.quotasByApiPath().get(path));
        Step revert = revertStep(path, quota, original, mayBeRestored);
        (PauseQuotas.isLowered(quota) ? unblocking : reverts).add(revert);
      }
    });
    // If the exempt paths are lost, such a quota would limit the writes after it.
    reverts.sort(Comparator.comparing(UnpausePlan::limitsQuotaApi));

    List<Step> configSteps =
        config.map(body -> new Step(RateLimits.CONFIG_PATH, Action.REVERT, body, true)).stream()
            .toList();
    return new UnpausePlan(unblocking, deletions, reverts, configSteps);
  }

  private static Step revertStep(
      String path, JsonObject current, Optional<JsonObject> original, boolean mayBeRestored) {
    Optional<JsonObject> unparked = PauseQuotas.unparked(current);
    if (unparked.isPresent()) {
      return new Step(path, Action.REVERT, unparked.get(), /* changesActiveNode= */ true);
    }
    if (PauseQuotas.isLowered(current) || PauseQuotas.isRaised(current)) {
      Action action = original.isPresent() ? Action.REVERT : Action.LIFT_LIMIT;
      JsonObject body = original.orElse(PauseQuotas.withHighestRate(current));
      return new Step(path, action, body, /* changesActiveNode= */ true);
    }

    // When a server moves a mount, it updates a quota's path only in memory. The API showed the new
    // path before the pause, but a restore brings back the old one.
    JsonObject body =
        original
            .filter(quota -> mayBeRestored && PauseQuotas.haveSameRateSettings(quota, current))
            .orElse(current);
    return new Step(path, Action.REVERT, body, /* changesActiveNode= */ false);
  }

  private static boolean limitsQuotaApi(Step step) {
    String path = PauseQuotas.limitedPathOf(step.body());
    return path.isEmpty() || path.equals("sys") || path.startsWith("sys/");
  }

  public List<Step> steps() {
    return Stream.of(unblocking, deletions, reverts, config).flatMap(List::stream).toList();
  }

  /** Returns the API paths of the added quotas whose deletion lets the clients in. Usually one. */
  public List<String> blockingQuotas() {
    List<String> paths =
        unblocking.stream()
            .filter(step -> step.changesActiveNode() && step.action() == Action.DELETE)
            .map(Step::path)
            .toList();
    // One quota of the gate can stay, because it blocks nobody alone.
    return paths.size() > 1 ? paths.subList(1, paths.size()) : paths;
  }

  /**
   * Sends the writes. A refused one doesn't stop those of its kind. But the exempt paths and the
   * quotas that keep the API reachable stay for as long as a retry may need them.
   *
   * @param connections see {@link RateLimits#read(LogicalApi, int)}
   * @param onRefusal the receiver of each error that leaves a quota or the configuration unreverted
   */
  PauseState run(LogicalApi api, int connections, Consumer<VaultException> onRefusal)
      throws IOException, InterruptedException {
    List<String> unrevertedPaths = writeAll(api, connections, unblocking, onRefusal);
    if (unrevertedPaths.isEmpty()) {
      unrevertedPaths.addAll(listRemainingBlockers(api));
    }
    if (unrevertedPaths.isEmpty()) {
      unrevertedPaths.addAll(writeAll(api, connections, deletions, onRefusal));
      unrevertedPaths.addAll(writeAll(api, /* connections= */ 1, reverts, onRefusal));
    }
    if (unrevertedPaths.isEmpty()) {
      unrevertedPaths.addAll(writeAll(api, /* connections= */ 1, config, onRefusal));
    }

    List<String> unlimitedPaths =
        steps().stream()
            .filter(step -> step.action() == Action.LIFT_LIMIT)
            .map(Step::path)
            .toList();
    return unrevertedPaths.isEmpty()
        ? new PauseState(PauseState.ClientStatus.PAUSE_ENDED, List.of(), unlimitedPaths)
        : new PauseState(PauseState.ClientStatus.MAY_BE_PAUSED, unrevertedPaths, List.of());
  }

  /**
   * A write that timed out can close the gate late. Without the exempt paths and the open
   * endpoints, nothing could open it again.
   */
  private static List<String> listRemainingBlockers(LogicalApi api)
      throws IOException, InterruptedException {
    return RateLimits.listQuotaPaths(api).stream().filter(PauseQuotas::isAddedToBlock).toList();
  }

  /** Returns the paths that Vault has refused to revert. */
  private static List<String> writeAll(
      LogicalApi api, int connections, List<Step> steps, Consumer<VaultException> onRefusal)
      throws IOException, InterruptedException {
    List<Optional<VaultException>> refusals =
        ParallelCalls.map(connections, steps, step -> tryWrite(api, step));

    List<String> unrevertedPaths = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      Optional<VaultException> refusal = refusals.get(i);
      if (refusal.isPresent() && steps.get(i).changesActiveNode()) {
        unrevertedPaths.add(steps.get(i).path());
        onRefusal.accept(refusal.get());
      }
    }
    return unrevertedPaths;
  }

  /** Returns Vault's refusal, and throws a failure that another try may not have. */
  private static Optional<VaultException> tryWrite(LogicalApi api, Step step)
      throws IOException, InterruptedException {
    try {
      if (step.action() == Action.DELETE) {
        api.delete(step.path());
      } else {
        RateLimits.writeWithQuotaFallback(api, step.path(), step.body());
      }
      return Optional.empty();
    } catch (VaultException failure) {
      if (failure.canRetry()) {
        throw failure;
      }
      return Optional.of(failure);
    }
  }
}
