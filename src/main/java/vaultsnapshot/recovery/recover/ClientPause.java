package vaultsnapshot.recovery.recover;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultOperation;
import vaultsnapshot.core.vault.login.TokenStatus;

/**
 * Stops the clients of a cluster with rate limits.
 *
 * <p>Vault applies only the most specific limit to a request, and allows only one for each path. So
 * the pause lowers all existing limits, and adds a global one if there is none. Even the lowest
 * limit lets one request from each address pass.
 */
final class ClientPause {
  private static final String CONFIG = "sys/quotas/config";
  private static final String LIMITS = "sys/quotas/rate-limit";
  private static final String ADDED = LIMITS + "/vault-snapshot-pause";
  private static final double LOWEST_RATE = 0.0001;
  private static final Duration MIN_TOKEN_LIFE = Duration.ofMinutes(15);

  /** What the restore, the end of the pause, and the health checks of load balancers need. */
  private static final List<String> EXEMPT =
      List.of(
          "sys/health",
          "sys/leader",
          "sys/seal-status",
          "sys/unseal",
          "sys/storage/raft/snapshot",
          "cubbyhole/vault-snapshot",
          CONFIG);

  private final JsonObject config;

  /** The cluster's own limits, by their paths in the API. */
  private final Map<String, JsonObject> limits = new TreeMap<>();

  /** Limits that Vault refuses to write, for example because their path is gone. */
  private final Set<String> unchangeable = new HashSet<>();

  /** Reads the present limits, and changes nothing. */
  ClientPause(DataApi api) throws IOException, InterruptedException {
    config =
        api.read(CONFIG)
            .orElseThrow(() ->
                new ExplainedException(
                    "The clients can't be paused, because Vault has rate limits only since version 1.5."));
    for (String name : api.list(LIMITS)) {
      String path = LIMITS + "/" + name;
      api.read(path).ifPresent(limit -> limits.put(path, limit));
    }
    if (limits.values().stream()
        .anyMatch(limit -> limit.get("rate").getAsDouble() == LOWEST_RATE)) {
      throw new ExplainedException(
          "Another 'recover' has paused the clients. If it no longer runs, end the pause with the commands that it printed.");
    }
  }

  private boolean addsLimit() {
    return limits.values().stream().noneMatch(limit -> limit.get("path").getAsString().isEmpty());
  }

  /** Refuses a token that could begin the pause, but not end it. */
  void checkToken(VaultSession cluster) throws IOException, InterruptedException {
    JsonObject token = cluster.read(VaultOperation.LOOK_UP_TOKEN).orElseGet(JsonObject::new);
    TokenStatus status = TokenStatus.read(token);
    if (status.isLimited()
        || (status.expires()
            && Json.wholeNumber(token, "ttl").orElse(0L) < MIN_TOKEN_LIFE.toSeconds())) {
      throw new ExplainedException(
          "Your token could expire while the clients are paused. Use one that works for %d more minutes, without a limit of uses."
              .formatted(MIN_TOKEN_LIFE.toMinutes()));
    }
    require(cluster, "update", "sys/storage/raft/snapshot");
    require(cluster, "update", CONFIG);
    for (String path : lowered().keySet()) {
      require(cluster, "update", path);
    }
    if (addsLimit()) {
      require(cluster, "delete", ADDED);
    }
  }

  private static void require(VaultSession cluster, String capability, String path)
      throws IOException, InterruptedException {
    if (Collections.disjoint(cluster.capabilities(path), List.of("root", capability))) {
      throw new ExplainedException(
          "Your token lacks the capability '%s' on %s. Use an administrator's token."
              .formatted(capability, path));
    }
  }

  /** Fails if the limits have changed, because the end of the pause would undo that. */
  void requireCurrent(DataApi api) throws IOException, InterruptedException {
    ClientPause now = new ClientPause(api);
    if (!now.config.equals(config) || !now.limits.equals(limits)) {
      throw new ExplainedException(
          "The rate limits have changed since you started. Run the command again.");
    }
  }

  /** Begins the pause. Call {@link #end} also if this fails. */
  void begin(DataApi api) throws IOException, InterruptedException {
    Map<String, JsonObject> lowered = lowered();
    JsonArray exempt = new JsonArray();
    EXEMPT.forEach(exempt::add);
    lowered.keySet().forEach(exempt::add);
    JsonObject changed = config.deepCopy();
    changed.add("rate_limit_exempt_paths", exempt);
    // These headers would tell clients to wait for the whole interval.
    changed.addProperty("enable_rate_limit_response_headers", false);
    api.write(CONFIG, changed);
    for (Map.Entry<String, JsonObject> limit : lowered.entrySet()) {
      try {
        api.write(limit.getKey(), limit.getValue());
      } catch (VaultException refused) {
        if (!refused.canRetry()) {
          unchangeable.add(limit.getKey());
        }
        throw new ExplainedException(
            "The pause can't lower %s: %s"
                .formatted(Printable.line(limit.getKey()), refused.getMessage()),
            refused);
      }
    }
  }

  private Map<String, JsonObject> lowered() {
    Map<String, JsonObject> lowered = new TreeMap<>();
    limits.forEach((path, limit) -> lowered.put(path, limit.deepCopy()));
    if (addsLimit()) {
      lowered.put(ADDED, new JsonObject());
    }
    for (JsonObject limit : lowered.values()) {
      limit.addProperty("rate", LOWEST_RATE);
      limit.addProperty("interval", "24h");
    }
    return lowered;
  }

  /**
   * Ends the pause. You can repeat this. The exemptions go last, because the other requests need
   * them.
   */
  void end(DataApi api) throws VaultException, InterruptedException {
    if (addsLimit()) {
      api.delete(ADDED);
    }
    for (Map.Entry<String, JsonObject> limit : limits.entrySet()) {
      // Standbys of OpenBao need the write even if the restore has brought the old limit back.
      if (!unchangeable.contains(limit.getKey())) {
        api.write(limit.getKey(), limit.getValue());
      }
    }
    api.write(CONFIG, config);
  }

  /** Returns commands that do the same as {@link #end}, for {@code vault} or {@code bao}. */
  String endCommands(String program) {
    List<String> commands = new ArrayList<>();
    if (addsLimit()) {
      commands.add("  " + program + " delete " + ADDED);
    }
    limits.forEach((path, limit) -> commands.add(writeCommand(program, path, limit)));
    commands.add(writeCommand(program, CONFIG, config));
    return String.join("\n", commands);
  }

  private static String writeCommand(String program, String path, JsonObject body) {
    return "  printf %%s %s | %s write %s -"
        .formatted(Printable.shellWord(body.toString()), program, Printable.shellWord(path));
  }
}
