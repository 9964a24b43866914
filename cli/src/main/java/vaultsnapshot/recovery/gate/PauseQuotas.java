package vaultsnapshot.recovery.gate;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.snapshot.items.ParkedPath;
import vaultsnapshot.recovery.snapshot.items.Quotas;

/**
 * The rate limit quotas that a pause writes. They have distinctive names, paths and rates, so that
 * they can be recognized even if the state that the pause stored in the cluster is lost.
 *
 * <p>A quota is identified by its API path, and has the fields that the API shows.
 */
final class PauseQuotas {
  /**
   * The one global quota of a pause without a gate. The other added quotas' paths begin with it.
   */
  static final String FALLBACK = "sys/" + Quotas.PAUSE_QUOTA_PREFIX;

  /**
   * The global quotas that are written at once. Only two, because Vault answers a third write with
   * 500. Load balancers may hold that against the node, and Vault Proxy repeats the write, even
   * after the pause.
   */
  static final List<String> GATE = numbered("gate", 2);

  static final List<String> REHEARSAL = numbered("rehearsal", 2);

  /**
   * The endpoints needed to end a pause, by the high-rate quota that keeps each reachable. Exempt
   * paths aren't enough, because any write to {@code sys/quotas/config} can clear them. A single
   * quota for all of {@code sys/} would let clients write. Without a token or a password, only a
   * new root token can end the pause.
   */
  static final Map<String, String> OPEN_ENDPOINTS =
      new TreeMap<>(
          Map.of(
              FALLBACK + "-open-quotas", "sys/quotas/*",
              FALLBACK + "-open-generate-root", "sys/generate-root/*",
              FALLBACK + "-open-health", "sys/health",
              FALLBACK + "-open-leader", "sys/leader",
              FALLBACK + "-open-seal-status", "sys/seal-status",
              FALLBACK + "-open-token", "auth/token/lookup-self"));

  /** What a stored pause may have added if it lists no quotas, as up to version 0.17. */
  static final List<String> UNLISTED =
      Stream.of("", "-health", "-leader", "-quotas", "-seal-status", "-token")
          .map(FALLBACK::concat)
          .toList();

  private static final Pattern ADDED_PATTERN =
      Pattern.compile(FALLBACK + "-(gate|rehearsal|open|login)-[\\w-]+");

  private static final double LOWEST_RATE = 0.0001;
  private static final long DAY_SECONDS = 86_400;
  private static final double HIGHEST_RATE = 1_000_001;

  private PauseQuotas() {}

  private static List<String> numbered(String purpose, int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(number -> "%s-%s-%s".formatted(FALLBACK, purpose, number))
        .toList();
  }

  static List<String> forLogins(int mountCount) {
    return numbered("login", mountCount);
  }

  /** Returns each quota that a pause may add, if it keeps this many mounts' logins open. */
  static List<String> allAdded(int loginMountCount) {
    return Stream.of(
            GATE, List.of(FALLBACK), REHEARSAL, forLogins(loginMountCount), OPEN_ENDPOINTS.keySet())
        .flatMap(Collection::stream)
        .toList();
  }

  static JsonObject withHighestRate(JsonObject original) {
    JsonObject quota = original.deepCopy();
    quota.addProperty("rate", HIGHEST_RATE);
    quota.addProperty("interval", 1);
    quota.addProperty("block_interval", 0);
    return quota;
  }

  /** Even this rate lets the first request from each client address pass. */
  static JsonObject withLowestRate(JsonObject original) {
    JsonObject quota = original.deepCopy();
    quota.addProperty("rate", LOWEST_RATE);
    quota.addProperty("interval", DAY_SECONDS);
    // Without a block_interval, Vault forgets a client address after four minutes and lets another
    // request through.
    quota.addProperty("block_interval", DAY_SECONDS);
    return quota;
  }

  static JsonObject parked(String apiPath, JsonObject original) {
    boolean isInheritable = Json.bool(original, "inheritable").orElse(false);
    ParkedPath path =
        new ParkedPath(RateLimits.nameOf(apiPath), isInheritable, limitedPathOf(original));

    JsonObject quota = original.deepCopy();
    quota.addProperty("path", path.text());
    // Vault refuses both fields for such a path. It never changes an existing quota's role.
    quota.remove("inheritable");
    quota.remove("role");
    return quota;
  }

  /** Returns the quota as it was before it was parked, or empty if it isn't parked. */
  static Optional<JsonObject> unparked(JsonObject current) {
    Optional<ParkedPath> path = ParkedPath.parse(limitedPathOf(current));
    if (path.isEmpty()) {
      return Optional.empty();
    }

    JsonObject quota = current.deepCopy();
    quota.addProperty("path", path.get().originalPath());
    if (quota.has("inheritable")) {
      quota.addProperty("inheritable", path.get().isInheritable());
    }
    return Optional.of(quota);
  }

  /** Returns whether a pause has added this quota, or has changed it and not yet reverted it. */
  static boolean showsPause(String apiPath, JsonObject quota) {
    return isAddedByPause(apiPath) || isLowered(quota) || unparked(quota).isPresent();
  }

  static boolean isAddedByPause(String apiPath) {
    return UNLISTED.contains(apiPath) || ADDED_PATTERN.matcher(apiPath).matches();
  }

  /** Returns whether a pause adds this as a global quota. Version 0.18 had eight gate names. */
  static boolean isAddedToBlock(String apiPath) {
    return apiPath.equals(FALLBACK) || apiPath.startsWith(FALLBACK + "-gate-");
  }

  /** Up to version 0.17, a pause lowered the user's quotas instead of parking them. */
  static boolean isLowered(JsonObject quota) {
    return hasRate(quota, LOWEST_RATE)
        && Json.wholeNumber(quota, "interval").equals(Optional.of(DAY_SECONDS));
  }

  /** Up to version 0.17, a pause raised the user's quotas on the endpoints that end it. */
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

  static String limitedPathOf(JsonObject quota) {
    return Json.text(quota, "path").orElse("");
  }
}
