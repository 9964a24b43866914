package vaultsnapshot.recovery.cluster;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.Quotas;

/**
 * The rate limit quotas that a pause writes. They have distinctive names and rates, so that they
 * can be recognized even if the state that the pause stored in the cluster is lost.
 */
final class PauseQuotas {
  /**
   * The API path of the global quota that a pause adds if the cluster has none. The paths of all
   * other quotas that a pause adds begin with it.
   */
  static final String GLOBAL = "sys/" + Quotas.PAUSE_QUOTA_PREFIX;

  private static final double LOWEST_RATE = 0.0001;
  private static final long DAY_SECONDS = 86_400;
  private static final double HIGHEST_RATE = 1_000_001;

  /**
   * The endpoints needed to end a pause, by the API path of the high-rate quota that keeps each
   * reachable. Exempt paths aren't enough, because any write to {@code sys/quotas/config} can clear
   * them. A single quota for all of {@code sys/} would let clients write.
   */
  static final Map<String, String> UNPAUSE_ENDPOINTS =
      new TreeMap<>(
          Map.of(
              GLOBAL + "-quotas", "sys/quotas/*",
              GLOBAL + "-health", "sys/health",
              GLOBAL + "-leader", "sys/leader",
              GLOBAL + "-seal-status", "sys/seal-status",
              GLOBAL + "-token", "auth/token/lookup-self"));

  private PauseQuotas() {}

  /**
   * Returns the high-rate quotas that keep the endpoints for ending a pause reachable, by their API
   * paths. Vault allows only one quota per path, so an existing quota on such an endpoint is raised
   * instead of adding one.
   *
   * @param own the cluster's quotas from before the pause
   */
  static Map<String, JsonObject> raisedQuotas(RateLimits own) {
    Map<String, JsonObject> raised = new TreeMap<>();
    UNPAUSE_ENDPOINTS.forEach((name, path) -> {
      if (own.limits().values().stream().noneMatch(limit -> pathOf(limit).equals(path))) {
        raised.put(name, raise(Json.of("path", path)));
      }
    });
    own.limits()
        .forEach((name, limit) -> {
          if (limitsUnpauseEndpoint(limit)) {
            raised.put(name, raise(limit));
          }
        });
    return raised;
  }

  /**
   * Returns the quotas that block clients during a pause, by their API paths: the cluster's quotas
   * at the lowest rate, and a global quota if it has none.
   *
   * @param own the cluster's quotas from before the pause
   */
  static Map<String, JsonObject> loweredQuotas(RateLimits own) {
    Map<String, JsonObject> lowered = new TreeMap<>();
    own.limits()
        .forEach((name, limit) -> {
          if (!limitsUnpauseEndpoint(limit)) {
            lowered.put(name, lower(limit));
          }
        });
    if (own.limits().values().stream().noneMatch(limit -> pathOf(limit).isEmpty())) {
      lowered.put(GLOBAL, lower(Json.of()));
    }
    return lowered;
  }

  static JsonObject raise(JsonObject own) {
    JsonObject limit = own.deepCopy();
    limit.addProperty("rate", HIGHEST_RATE);
    limit.addProperty("interval", 1);
    limit.addProperty("block_interval", 0);
    return limit;
  }

  private static JsonObject lower(JsonObject own) {
    JsonObject limit = own.deepCopy();
    limit.addProperty("rate", LOWEST_RATE);
    limit.addProperty("interval", DAY_SECONDS);
    // Without a block_interval, Vault forgets a client address after four minutes and lets another
    // request through. Updating a quota clears its blocks.
    limit.addProperty("block_interval", DAY_SECONDS);
    if (pathOf(limit).isEmpty() && limit.has("inheritable")) {
      // Make the global quota inheritable, because only then does it block clients in namespaces
      // too.
      limit.addProperty("inheritable", true);
    }
    return limit;
  }

  /** Returns whether a quota's API path is one of those that only a pause creates. */
  static boolean isAdded(String name) {
    return name.equals(GLOBAL) || isAddedUnpauseQuota(name);
  }

  static boolean isAddedUnpauseQuota(String name) {
    return UNPAUSE_ENDPOINTS.containsKey(name);
  }

  static boolean isLowered(JsonObject limit) {
    return hasRate(limit, LOWEST_RATE)
        && Json.wholeNumber(limit, "interval").equals(Optional.of(DAY_SECONDS));
  }

  static boolean isRaised(JsonObject limit) {
    return hasRate(limit, HIGHEST_RATE);
  }

  static boolean allowsTheSame(JsonObject one, JsonObject other) {
    return Stream.of("rate", "interval", "block_interval")
        .allMatch(field -> Objects.equals(one.get(field), other.get(field)));
  }

  private static boolean hasRate(JsonObject limit, double rate) {
    return new JsonPrimitive(rate).equals(limit.get("rate"));
  }

  private static boolean limitsUnpauseEndpoint(JsonObject limit) {
    return UNPAUSE_ENDPOINTS.containsValue(pathOf(limit))
        || pathOf(limit).startsWith("sys/quotas/");
  }

  private static String pathOf(JsonObject limit) {
    return Json.text(limit, "path").orElse("");
  }
}
