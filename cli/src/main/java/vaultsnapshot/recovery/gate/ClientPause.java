package vaultsnapshot.recovery.gate;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.vault.LogicalApi;

/**
 * The state of a pause, in which a {@link PauseGate} blocks client requests.
 *
 * <p>The pause stores its state as an extra entry in {@code rate_limit_exempt_paths} that matches
 * no request. So the first write saves the quotas before any is changed. Any administrator can read
 * that entry, and snapshots taken during the pause have it.
 *
 * @param startedBy the user and token that began the pause
 * @param originalLimits empty if somebody has cleared the exempt paths, or if the pause is from
 *     version 0.1, which didn't store them. Such a pause can only be ended
 * @param addedQuotas the API paths of the quotas that the pause may have added, on any node
 */
public record ClientPause(
    String startedBy,
    String startedAt,
    Optional<RateLimits> originalLimits,
    List<String> addedQuotas) {
  /** A pause of any version exempts this path, so that exemption also indicates a pause. */
  static final String RESTORE_MARKER_PATH = "cubbyhole/vault-snapshot";

  static final String EXEMPT_PATHS_FIELD = "rate_limit_exempt_paths";
  static final String RESPONSE_HEADERS_FIELD = "enable_rate_limit_response_headers";

  /** Only HashiCorp Vault has this second list. */
  private static final String ABSOLUTE_EXEMPT_PATHS_FIELD = "absolute_rate_limit_exempt_paths";

  private static final String STATE_PREFIX = "vault-snapshot pause ";

  /** Needed to restore the rewritten snapshot, to end the pause, and for monitoring. */
  private static final List<String> PAUSE_EXEMPT_PATHS =
      List.of(
          "sys/health",
          "sys/leader",
          "sys/seal-status",
          "sys/unseal",
          "sys/storage/raft/snapshot",
          "sys/in-flight-req",
          "sys/metrics",
          "sys/quotas/",
          "auth/token/lookup-self",
          RESTORE_MARKER_PATH);

  /** Returns a pause that hasn't begun yet, and that keeps this many mounts' logins open. */
  public static ClientPause of(
      RateLimits original, int loginMountCount, String startedBy, Instant startedAt) {
    return new ClientPause(
        startedBy,
        startedAt.truncatedTo(ChronoUnit.MILLIS).toString(),
        Optional.of(original),
        PauseQuotas.allAdded(loginMountCount));
  }

  public static Optional<ClientPause> readCurrent(LogicalApi api)
      throws IOException, InterruptedException {
    return readCurrent(api, _ -> {});
  }

  private static Optional<ClientPause> readCurrent(
      LogicalApi api, Consumer<Map<String, JsonObject>> onQuotasRead)
      throws IOException, InterruptedException {
    JsonObject config = readConfig(api);
    Optional<ClientPause> stored = parseFromConfig(config);
    if (stored.isPresent()) {
      return stored;
    }
    // If the stored state is lost, the quotas' names, paths and rates still show a pause.
    Map<String, JsonObject> quotas = readQuotas(api, config, /* connections= */ 1);
    onQuotasRead.accept(quotas);
    if (!hasPauseQuotas(quotas)) {
      return Optional.empty();
    }
    List<String> added = quotas.keySet().stream().filter(PauseQuotas::isAddedByPause).toList();
    return Optional.of(new ClientPause("somebody", "an unknown time", Optional.empty(), added));
  }

  static boolean hasPauseQuotas(Map<String, JsonObject> quotasByApiPath) {
    return quotasByApiPath.entrySet().stream()
        .anyMatch(quota -> PauseQuotas.showsPause(quota.getKey(), quota.getValue()));
  }

  private static Optional<ClientPause> parseFromConfig(JsonObject config) {
    return Json.textList(config, EXEMPT_PATHS_FIELD).stream()
        .filter(path -> path.startsWith(STATE_PREFIX))
        .findFirst()
        .flatMap(path -> Json.parseObject(path.substring(STATE_PREFIX.length())))
        .map(ClientPause::fromStored);
  }

  private static ClientPause fromStored(JsonObject json) {
    // Whatever the state says, only the names that a pause can have are ever deleted.
    List<String> added =
        Json.textList(json, "added").stream()
            .map(RateLimits::apiPathOf)
            .filter(PauseQuotas::isAddedByPause)
            .toList();
    return new ClientPause(
        Json.escapedText(json, "by").orElse(""),
        Json.escapedText(json, "since").orElse(""),
        Optional.of(RateLimits.fromStored(json)),
        added.isEmpty() ? PauseQuotas.UNLISTED : added);
  }

  private static JsonObject readConfig(LogicalApi api) throws VaultException, InterruptedException {
    return api.read(RateLimits.CONFIG_PATH).orElse(Json.of());
  }

  /**
   * Reads the cluster's rate limit quotas. During a pause from version 0.1, their paths are taken
   * from the exempt paths, because that version exempted each quota that it lowered, but not the
   * endpoint that lists them.
   */
  private static Map<String, JsonObject> readQuotas(
      LogicalApi api, JsonObject config, int connections) throws IOException, InterruptedException {
    List<String> exemptPaths =
        Json.textList(config, EXEMPT_PATHS_FIELD).stream()
            .filter(path -> path.startsWith(RateLimits.QUOTAS_PATH + "/"))
            .toList();
    return RateLimits.readQuotas(
        api,
        hasPauseExemption(config) && !exemptPaths.isEmpty()
            ? exemptPaths
            : RateLimits.listQuotaPaths(api),
        connections);
  }

  public static boolean hasPauseExemption(JsonObject config) {
    return Json.textList(config, EXEMPT_PATHS_FIELD).contains(RESTORE_MARKER_PATH);
  }

  /**
   * Returns the cluster's quotas by API path, or empty if they can't be read. A pause then shows
   * only when later requests fail.
   */
  public static Optional<Map<String, JsonObject>> requireNotPaused(LogicalApi api)
      throws IOException, InterruptedException {
    Map<String, JsonObject> quotas = new TreeMap<>();
    Optional<ClientPause> pause;
    try {
      pause = readCurrent(api, quotas::putAll);
    } catch (VaultException quotasUnreadable) {
      return Optional.empty();
    }
    if (pause.isPresent()) {
      throw new ExplainedException(
          "Another 'recover' or 'undo' is blocking client requests. It was started by %s at %s. If it is still running, wait for it to finish. Otherwise, unblock clients with: vault-snapshot end-pause"
              .formatted(pause.get().startedBy(), pause.get().startedAt()));
    }
    return Optional.of(quotas);
  }

  /**
   * Fails if another run has begun a pause since this one started. Call it after a failure, which
   * that pause then explains. It reads only the quota configuration, which a pause exempts.
   */
  public static void requireNoRivalPause(VaultSession session)
      throws ExplainedException, InterruptedException {
    Optional<ClientPause> rival;
    try {
      rival = parseFromConfig(readConfig(LogicalApi.of(session, "")));
    } catch (VaultException configUnreadable) {
      return;
    }
    if (rival.isPresent()) {
      throw rival.get().alreadyPausingError();
    }
  }

  /** Stores the state, and replaces the exempt paths. Call {@link #end} even if this fails. */
  public void store(LogicalApi api) throws IOException, InterruptedException {
    api.write(RateLimits.CONFIG_PATH, configDuringPause());
    // Read the setting back, because Vault 1.5 ignores the exempt paths. Blocking the clients would
    // then lock out this command too.
    JsonObject config = readConfig(api);
    requireNotReplaced(config);
    if (parseFromConfig(config).isEmpty()) {
      throw new ExplainedException(
          "This command must pause client requests, but the server doesn't support a setting that the pause requires: rate_limit_exempt_paths in %s. Upgrade to Vault 1.6 or later."
              .formatted(RateLimits.CONFIG_PATH));
    }
  }

  private JsonObject configDuringPause() {
    JsonObject stored = originalLimits.orElseThrow().toStored();
    stored.addProperty("by", startedBy);
    stored.addProperty("since", startedAt);
    putTexts(stored, "added", addedQuotas.stream().map(RateLimits::nameOf).toList());
    List<String> exemptPaths = new ArrayList<>(PAUSE_EXEMPT_PATHS);
    exemptPaths.add(STATE_PREFIX + stored);

    JsonObject config = originalLimits.orElseThrow().config().deepCopy();
    putTexts(config, EXEMPT_PATHS_FIELD, exemptPaths);
    if (config.has(ABSOLUTE_EXEMPT_PATHS_FIELD)) {
      putTexts(config, ABSOLUTE_EXEMPT_PATHS_FIELD, List.of());
    }
    // These headers would tell clients to wait for the lowest rate's whole interval of one day.
    config.addProperty(RESPONSE_HEADERS_FIELD, false);
    return config;
  }

  private static void putTexts(JsonObject json, String field, Collection<String> texts) {
    JsonArray array = new JsonArray();
    texts.forEach(array::add);
    json.add(field, array);
  }

  /** Returns whether the quota configuration is still as {@link #store} wrote it. */
  boolean hasSameConfig(JsonObject config) {
    return FieldRules.forApiJson().differingFields(configDuringPause(), config).isEmpty();
  }

  void requireNotReplaced(LogicalApi api) throws IOException, InterruptedException {
    requireNotReplaced(readConfig(api));
  }

  /** Vault has no check-and-set for quotas, so of two simultaneous pauses, the later write wins. */
  void requireNotReplaced(JsonObject config) throws ExplainedException {
    Optional<ClientPause> other = findOtherPause(config);
    if (other.isPresent()) {
      throw other.get().alreadyPausingError();
    }
  }

  private ExplainedException alreadyPausingError() {
    return new ExplainedException(
        "Another run is pausing this cluster. It was started by %s at %s. Wait for it to finish, and then run this command again."
            .formatted(startedBy, startedAt));
  }

  private Optional<ClientPause> findOtherPause(JsonObject config) {
    return parseFromConfig(config).filter(stored -> !isSamePauseAs(stored));
  }

  private boolean isSamePauseAs(ClientPause other) {
    return startedBy.equals(other.startedBy) && startedAt.equals(other.startedAt);
  }

  /** Makes {@link #end} delete this quota first, because OpenBao's standbys block until then. */
  public ClientPause deletingFirst(String blockingQuota) {
    List<String> ordered =
        Stream.concat(Stream.of(blockingQuota), addedQuotas.stream()).distinct().toList();
    return new ClientPause(startedBy, startedAt, originalLimits, ordered);
  }

  public UnpausePlan planEnd(LogicalApi api) throws IOException, InterruptedException {
    return planEnd(api, readConfig(api), /* connections= */ 1);
  }

  private UnpausePlan planEnd(LogicalApi api, JsonObject config, int connections)
      throws IOException, InterruptedException {
    return UnpausePlan.of(
        this,
        readQuotas(api, config, connections),
        Optional.of(config).filter(ClientPause::hasPauseExemption).map(this::configWithoutPause));
  }

  /** Keeps the settings and exempt paths that others have added during the pause. */
  private JsonObject configWithoutPause(JsonObject now) {
    JsonObject before = originalLimits.map(RateLimits::config).orElse(Json.of());
    JsonObject config = now.deepCopy();
    for (String field : List.of(EXEMPT_PATHS_FIELD, ABSOLUTE_EXEMPT_PATHS_FIELD)) {
      Set<String> exemptPaths = new LinkedHashSet<>(Json.textList(before, field));
      Json.textList(now, field).stream()
          .filter(path -> !isExemptOnlyForPause(path))
          .forEach(exemptPaths::add);
      if (now.has(field)) {
        putTexts(config, field, exemptPaths);
      }
    }
    // The pause turned the headers off. If they still are, go back to the original setting.
    if (!FieldRules.isNonZero(now.get(RESPONSE_HEADERS_FIELD))) {
      FieldRules.copyFields(List.of(RESPONSE_HEADERS_FIELD), before, config);
    }
    return config;
  }

  private boolean isExemptOnlyForPause(String path) {
    if (originalLimits.isEmpty()) {
      // Any of the other paths may have been exempt before the pause.
      return path.equals(RESTORE_MARKER_PATH);
    }
    return PAUSE_EXEMPT_PATHS.contains(path) || path.startsWith(STATE_PREFIX);
  }

  /** Ends this pause, unless a different pause is now in effect. This is idempotent. */
  public PauseState end(LogicalApi api) throws IOException, InterruptedException {
    return end(api, /* connections= */ 1, _ -> {});
  }

  /**
   * Also reports each error that leaves something unreverted. Other quotas are still reverted.
   *
   * @param connections see {@link RateLimits#read(LogicalApi, int)}
   */
  public PauseState end(LogicalApi api, int connections, Consumer<VaultException> onRefusal)
      throws IOException, InterruptedException {
    JsonObject config = readConfig(api);
    if (findOtherPause(config).isPresent()) {
      return PauseState.REPLACED;
    }
    return planEnd(api, config, connections).run(api, connections, onRefusal);
  }
}
