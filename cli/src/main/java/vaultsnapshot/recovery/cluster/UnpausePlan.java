package vaultsnapshot.recovery.cluster;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.vault.LogicalApi;

/**
 * The writes that end a pause. They are derived from the current quotas, so changes that others
 * made during the pause are kept.
 *
 * @param steps the writes in execution order. The quotas that block clients come first. The config,
 *     with its exempt paths, and the <i>unpause quotas</i> follow, because the other writes need
 *     them. Unpause quotas, added or raised by the pause, keep the endpoints that end it reachable
 */
public record UnpausePlan(List<Step> steps) {
  public enum Action {
    /** Writes the original back. A quota that no longer has the pause's rate is rewritten as is. */
    REVERT,
    DELETE,
    /** The quota's original rate is unknown, so it gets a rate that blocks no client. */
    LIFT_LIMIT
  }

  /**
   * One write to a rate limit quota or to {@code sys/quotas/config}.
   *
   * @param changesActiveNode whether the write changes anything on the active node. It is sent even
   *     if not, because OpenBao's standbys don't reload quotas after a restore
   */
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
   * @param originalLimits the quotas from before the pause, if they are still known
   * @param currentQuotas the cluster's current quotas, by their API paths
   * @param config what to write to {@code sys/quotas/config}; empty if it has no trace of a pause
   */
  static UnpausePlan of(
      Optional<RateLimits> originalLimits,
      Map<String, JsonObject> currentQuotas,
      Optional<JsonObject> config) {
    Set<String> blockingQuotaPaths = new TreeSet<>(currentQuotas.keySet());
    Set<String> unpauseQuotaPaths = new TreeSet<>();
    originalLimits.ifPresent(quotas -> {
      blockingQuotaPaths.addAll(PauseQuotas.blockingQuotas(quotas).keySet());
      unpauseQuotaPaths.addAll(PauseQuotas.unpauseQuotas(quotas).keySet());
    });
    blockingQuotaPaths.stream()
        .filter(PauseQuotas::isAddedUnpauseQuota)
        .forEach(unpauseQuotaPaths::add);
    blockingQuotaPaths.removeAll(unpauseQuotaPaths);
    List<Step> steps = new ArrayList<>();
    blockingQuotaPaths.forEach(
        path -> stepFor(path, originalLimits, currentQuotas).ifPresent(steps::add));
    config
        .map(body ->
            new Step(RateLimits.CONFIG_PATH, Action.REVERT, body, /* changesActiveNode= */ true))
        .ifPresent(steps::add);
    // Revert the quota on sys/quotas/ last, because all other writes need that API.
    unpauseQuotaPaths.stream()
        .sorted(
            Comparator.comparing(path ->
                Json.text(currentQuotas.getOrDefault(path, Json.of()), "path")
                    .orElse("")
                    .startsWith("sys/quotas/")))
        .forEach(path -> stepFor(path, originalLimits, currentQuotas).ifPresent(steps::add));
    return new UnpausePlan(List.copyOf(steps));
  }

  private static Optional<Step> stepFor(
      String path, Optional<RateLimits> originalLimits, Map<String, JsonObject> currentQuotas) {
    JsonObject currentQuota = currentQuotas.get(path);
    if (PauseQuotas.isAddedByPause(path)) {
      return Optional.of(new Step(path, Action.DELETE, Json.of(), currentQuota != null));
    }
    if (currentQuota == null) {
      return Optional.empty();
    }
    boolean hasPauseRate =
        PauseQuotas.isLowered(currentQuota) || PauseQuotas.isRaised(currentQuota);
    if (originalLimits.isEmpty()) {
      return hasPauseRate
          ? Optional.of(
              new Step(path, Action.LIFT_LIMIT, PauseQuotas.withHighestRate(currentQuota), true))
          : Optional.empty();
    }
    return Optional.ofNullable(originalLimits.get().quotasByApiPath().get(path))
        .map(originalQuota ->
            new Step(
                path, Action.REVERT, hasPauseRate ? originalQuota : currentQuota, hasPauseRate));
  }

  /**
   * Sends the writes. If a quota can't be reverted, the exempt paths and the added unpause quotas
   * are left in place, so that ending the pause can be retried.
   *
   * @param onDenial the receiver of each 403 that leaves a quota or the configuration unreverted
   */
  PauseState run(LogicalApi api, Consumer<VaultException> onDenial)
      throws IOException, InterruptedException {
    List<String> unrevertedPaths = new ArrayList<>();
    List<String> unlimitedPaths = new ArrayList<>();
    for (Step step : steps) {
      boolean isNeededForRetry =
          step.path().equals(RateLimits.CONFIG_PATH)
              || PauseQuotas.isAddedUnpauseQuota(step.path());
      if (isNeededForRetry && !unrevertedPaths.isEmpty()) {
        break;
      }
      if (IoSupplier.emptyOnPermanentFailure(() -> write(api, step, onDenial)).isEmpty()
          && step.changesActiveNode()) {
        unrevertedPaths.add(step.path());
      } else if (step.action() == Action.LIFT_LIMIT) {
        unlimitedPaths.add(step.path());
      }
    }
    return new PauseState(
        unrevertedPaths.isEmpty()
            ? PauseState.ClientStatus.PAUSE_ENDED
            : PauseState.ClientStatus.MAY_BE_PAUSED,
        unrevertedPaths,
        unlimitedPaths);
  }

  private static boolean write(LogicalApi api, Step step, Consumer<VaultException> onDenial)
      throws IOException, InterruptedException {
    try {
      if (step.action() == Action.DELETE) {
        api.delete(step.path());
      } else {
        RateLimits.writeWithQuotaFallback(api, step.path(), step.body());
      }
      return true;
    } catch (VaultException.PermissionDenied denial) {
      if (step.changesActiveNode()) {
        onDenial.accept(denial);
      }
      throw denial;
    }
  }
}
