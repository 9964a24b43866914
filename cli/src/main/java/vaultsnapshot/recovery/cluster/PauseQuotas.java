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
  /** Added if the cluster has no global quota. The other added quotas' API paths begin with it. */
  static final String GLOBAL_QUOTA_PATH = "sys/" + Quotas.PAUSE_QUOTA_PREFIX;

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
              GLOBAL_QUOTA_PATH + "-quotas", "sys/quotas/*",
              GLOBAL_QUOTA_PATH + "-health", "sys/health",
              GLOBAL_QUOTA_PATH + "-leader", "sys/leader",
              GLOBAL_QUOTA_PATH + "-seal-status", "sys/seal-status",
              GLOBAL_QUOTA_PATH + "-token", "auth/token/lookup-self"));

  private PauseQuotas() {}

  /**
   * Returns the high-rate quotas that keep {@link #UNPAUSE_ENDPOINTS} reachable, by API path. Vault
   * allows only one quota per endpoint, so an existing one is raised instead of adding another.
   */
  static Map<String, JsonObject> unpauseQuotas(RateLimits original) {
    Map<String, JsonObject> quotas = original.quotasByApiPath();
    Map<String, JsonObject> raised = new TreeMap<>();
    UNPAUSE_ENDPOINTS.forEach((apiPath, endpoint) -> {
      if (quotas.values().stream().noneMatch(quota -> limitedPathOf(quota).equals(endpoint))) {
        raised.put(apiPath, withHighestRate(Json.of("path", endpoint)));
      }
    });
    quotas.forEach((apiPath, quota) -> {
      if (coversUnpauseEndpoint(quota)) {
        raised.put(apiPath, withHighestRate(quota));
      }
    });
    return raised;
  }

  /** Returns all other quotas at the lowest rate, by API path. Adds a global one if none exists. */
  static Map<String, JsonObject> blockingQuotas(RateLimits original) {
    Map<String, JsonObject> quotas = original.quotasByApiPath();
    Map<String, JsonObject> lowered = new TreeMap<>();
    quotas.forEach((apiPath, quota) -> {
      if (!coversUnpauseEndpoint(quota)) {
        lowered.put(apiPath, withLowestRate(quota));
      }
    });
    if (quotas.values().stream().noneMatch(quota -> limitedPathOf(quota).isEmpty())) {
      lowered.put(GLOBAL_QUOTA_PATH, withLowestRate(Json.of()));
    }
    return lowered;
  }

  static JsonObject withHighestRate(JsonObject original) {
    JsonObject quota = original.deepCopy();
    quota.addProperty("rate", HIGHEST_RATE);
    quota.addProperty("interval", 1);
    quota.addProperty("block_interval", 0);
    return quota;
  }

  private static JsonObject withLowestRate(JsonObject original) {
    JsonObject quota = original.deepCopy();
    quota.addProperty("rate", LOWEST_RATE);
    quota.addProperty("interval", DAY_SECONDS);
    // Without a block_interval, Vault forgets a client address after four minutes and lets another
    // request through. Updating a quota clears its blocks.
    quota.addProperty("block_interval", DAY_SECONDS);
    if (limitedPathOf(quota).isEmpty() && quota.has("inheritable")) {
      // The global quota blocks clients in namespaces only if it is inheritable.
      quota.addProperty("inheritable", true);
    }
    return quota;
  }

  static boolean isAddedByPause(String apiPath) {
    return apiPath.equals(GLOBAL_QUOTA_PATH) || isAddedUnpauseQuota(apiPath);
  }

  static boolean isAddedUnpauseQuota(String apiPath) {
    return UNPAUSE_ENDPOINTS.containsKey(apiPath);
  }

  static boolean isLowered(JsonObject quota) {
    return hasRate(quota, LOWEST_RATE)
        && Json.wholeNumber(quota, "interval").equals(Optional.of(DAY_SECONDS));
  }

  static boolean isRaised(JsonObject quota) {
    return hasRate(quota, HIGHEST_RATE);
  }

  static boolean haveSameRateSettings(JsonObject one, JsonObject other) {
    return Stream.of("rate", "interval", "block_interval")
        .allMatch(field -> Objects.equals(one.get(field), other.get(field)));
  }

  private static boolean hasRate(JsonObject quota, double rate) {
    return new JsonPrimitive(rate).equals(quota.get("rate"));
  }

  private static boolean coversUnpauseEndpoint(JsonObject quota) {
    return UNPAUSE_ENDPOINTS.containsValue(limitedPathOf(quota))
        || limitedPathOf(quota).startsWith("sys/quotas/");
  }

  private static String limitedPathOf(JsonObject quota) {
    return Json.text(quota, "path").orElse("");
  }
}
