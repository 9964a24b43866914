package vaultsnapshot.recovery.gate;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.tasks.DeadlineCall;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.core.vault.discovery.NodeStatusReader;
import vaultsnapshot.core.vault.http.ActiveNodePin;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.core.vault.http.VaultResponse;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.tasks.ParallelCalls;
import vaultsnapshot.vault.LogicalApi;

/**
 * Blocks client requests, by giving the server two global rate limit quotas.
 *
 * <p>With two quotas that match equally well, Vault and OpenBao refuse a request with HTTP 500.
 * Unlike the lowest rate, this also stops the first request from each address. The API refuses a
 * second quota for a path only once it has stored the first, so simultaneous writes create both.
 * The servers don't intend that, so each pause proves it anew.
 *
 * <p>A more specific quota takes precedence over the gate. So the user's quotas are parked, and the
 * requests that end a pause get quotas of their own.
 *
 * <p>Call {@link ClientPause#store} first. {@link ClientPause#end} reverts this class's writes.
 */
public final class PauseGate {
  /**
   * How long to repeat simultaneous writes, which costs no downtime. They overlap while the first
   * waits for the disk or the other nodes, so usually at the first try. A single node with one core
   * and very fast storage can need hundreds of tries.
   */
  private static final Duration TRY_TIME = Duration.ofSeconds(30);

  /** How long the probe may add to the downtime. A later response still counts. */
  private static final Duration PROBE_WAIT = Duration.ofSeconds(1);

  /** No client requests these paths, and no endpoint has them. */
  private static final String UNUSED_PATH = "sys/vault-snapshot-unused";

  private static final String PROBE_PATH = "sys/vault-snapshot-probe";

  /** Older servers have no quotas for single paths, so one write could lock out end-pause. */
  private static final String OLDEST_VAULT = "1.12.0";

  private final LogicalApi api;
  private final ClientPause pause;
  private final ServerVersion version;
  private final InstantSource clock;

  /** Every quota that the cluster should have now, by its API path. */
  private final Map<String, JsonObject> expectedQuotas;

  /** The result of {@link #isProbeRefused}, if {@link #close} didn't wait for it. */
  private volatile Optional<Future<Boolean>> lateProbe = Optional.empty();

  /** The API must lead to the active node, and must not wait when a quota rejects a request. */
  public PauseGate(LogicalApi api, ClientPause pause, ServerVersion version, InstantSource clock) {
    this.clock = clock;
    this.api = api;
    this.pause = pause;
    this.version = version;
    this.expectedQuotas = new TreeMap<>(originalQuotas());
  }

  /**
   * Blocks the clients.
   *
   * @param loginMounts the paths of the auth methods that accept one login from each address
   * @param mayLoseWrites whether to block with the lowest rate instead, if the gate doesn't work
   */
  public void close(List<String> loginMounts, boolean mayLoseWrites)
      throws IOException, InterruptedException {
    boolean hasPassedRehearsal = !isTooOld() && rehearse();
    if (!hasPassedRehearsal && !mayLoseWrites) {
      throw unsupportedError("it didn't accept two rate limit quotas for one path");
    }

    parkUsersQuotas();
    openWayOut(loginMounts);
    if (hasPassedRehearsal && addTwoGlobalQuotas()) {
      return;
    }

    if (!mayLoseWrites) {
      throw unsupportedError("two global rate limit quotas didn't make it refuse requests");
    }
    write(PauseQuotas.FALLBACK, PauseQuotas.withLowestRate(Json.of()));
  }

  /** Returns whether the clients are blocked without a gate, so that some requests still pass. */
  public boolean usesFallback() {
    return expectedQuotas.containsKey(PauseQuotas.FALLBACK);
  }

  /** Returns the API path of a quota whose deletion lets the clients in, once they are blocked. */
  public Optional<String> blockingQuota() {
    return expectedQuotas.keySet().stream().filter(PauseQuotas::isAddedToBlock).findFirst();
  }

  private boolean isTooOld() {
    return version.isOlderThan(version.withNumber(OLDEST_VAULT));
  }

  private ExplainedException unsupportedError(String finding) {
    return new ExplainedException(
        "The CLI couldn't block all client requests on %s, because %s. The recovery could therefore overwrite a client's write. If VAULT_ADDR is a gateway, set it to the active node's own address, because two requests must arrive at the same moment. Otherwise, if you have stopped the clients or accept that risk, add --allow-lost-writes."
            .formatted(version, isTooOld() ? "that needs Vault 1.12 or later" : finding));
  }

  /**
   * Returns whether the server accepts two quotas for one path. It sends no request to that path,
   * because the 500 could make a load balancer cut off all clients.
   */
  private boolean rehearse() throws IOException, InterruptedException {
    JsonObject quota = PauseQuotas.withHighestRate(Json.of("path", UNUSED_PATH));
    boolean hasWorked = false;
    Instant deadline = clock.instant().plus(TRY_TIME);
    while (!hasWorked && clock.instant().isBefore(deadline)) {
      List<String> accepted = writeAtOnce(PauseQuotas.REHEARSAL, quota);
      hasWorked = accepted.containsAll(PauseQuotas.REHEARSAL);
      if (!hasWorked) {
        setAside(accepted);
      }
    }
    deleteExisting(PauseQuotas.REHEARSAL);
    return hasWorked;
  }

  private void parkUsersQuotas() throws IOException, InterruptedException {
    for (Map.Entry<String, JsonObject> quota : originalQuotas().entrySet()) {
      // A moved mount's quota can still have the old path, with which it couldn't return. It then
      // matches no request, so it can stay. Only a write shows that.
      if (writeIfMountExists(quota.getKey(), quota.getValue())) {
        write(quota.getKey(), PauseQuotas.parked(quota.getKey(), quota.getValue()));
      }
    }
  }

  /** Keeps {@code end-pause} possible, even for an administrator who must log in first. */
  private void openWayOut(List<String> loginMounts) throws IOException, InterruptedException {
    for (Map.Entry<String, String> endpoint : PauseQuotas.OPEN_ENDPOINTS.entrySet()) {
      write(endpoint.getKey(), PauseQuotas.withHighestRate(Json.of("path", endpoint.getValue())));
    }
    List<String> loginQuotas = PauseQuotas.forLogins(loginMounts.size());
    for (int i = 0; i < loginMounts.size(); i++) {
      JsonObject quota = Json.of("path", loginMounts.get(i) + "login/*");
      writeIfMountExists(loginQuotas.get(i), PauseQuotas.withLowestRate(quota));
    }
  }

  /** Returns whether the server now refuses requests. If not, it has no global quota. */
  private boolean addTwoGlobalQuotas() throws IOException, InterruptedException {
    // The rate is high, so that one of them alone blocks nobody.
    JsonObject quota = PauseQuotas.withHighestRate(Json.of());
    Instant deadline = clock.instant().plus(TRY_TIME);
    while (clock.instant().isBefore(deadline)) {
      // A simultaneous run uses the same names, so only the one whose state is stored may go on.
      pause.requireNotReplaced(api);
      List<String> accepted = writeAtOnce(PauseQuotas.GATE, quota);
      if (accepted.containsAll(PauseQuotas.GATE) && refusesRequests()) {
        accepted.forEach(path -> expectedQuotas.put(path, quota));
        return true;
      }
      setAside(accepted);
    }
    deleteExisting(PauseQuotas.GATE);
    return false;
  }

  /**
   * Vault Proxy and Agent retry a 500 for a minute instead of passing it on, while the server
   * answers an admitted probe at once. So silence counts as a refusal, provided that it lasts until
   * {@link #requireIntact}, while the pause's other requests get their responses.
   */
  private boolean refusesRequests() throws IOException, InterruptedException {
    FutureTask<Boolean> probe = new FutureTask<>(this::isProbeRefused);
    if (Thread.startVirtualThread(probe).join(PROBE_WAIT)) {
      return IoSupplier.await(probe);
    }
    lateProbe = Optional.of(probe);
    return true;
  }

  /** Only the status counts, because a gateway may replace the body of a 500. */
  private boolean isProbeRefused() throws VaultException, InterruptedException {
    VaultResponse response;
    try {
      response = api.withoutThrottle().readResponse(PROBE_PATH);
    } catch (VaultException failure) {
      if (isUnanswered(failure)) {
        return true;
      }
      throw failure;
    }
    if (response.status() == 500) {
      return true;
    }
    if (!response.hasVaultErrors()) {
      throw response.toException();
    }
    // A load balancer may have repeated the request on a standby that doesn't know the gate yet.
    if (!new NodeStatusReader(api.sender()).readLeaderStatus(api.node()).isLeader()) {
      throw ActiveNodePin.noLongerActiveError(api.node());
    }
    return false;
  }

  private static boolean isUnanswered(VaultException failure) {
    return failure.outcome() != VaultException.Outcome.NOT_SENT
        && Failures.causeChain(failure).stream()
            .anyMatch(cause ->
                cause instanceof DeadlineCall.TimedOut || cause instanceof SocketTimeoutException);
  }

  /** Writes one quota under each API path at the same time, and returns the accepted paths. */
  private List<String> writeAtOnce(List<String> apiPaths, JsonObject quota)
      throws IOException, InterruptedException {
    List<FutureTask<String>> writes = new ArrayList<>();
    for (String path : apiPaths) {
      writes.add(
          new FutureTask<>(() -> {
            api.withoutThrottle().write(path, quota);
            return path;
          }));
    }
    // join() ignores Ctrl-C. An abandoned write could otherwise arrive after the pause has ended.
    writes.stream()
        .map(write -> CompletableFuture.runAsync(write, Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);

    List<String> accepted =
        writes.stream()
            .filter(write -> write.state() == Future.State.SUCCESS)
            .map(Future::resultNow)
            .toList();
    // Vault refuses the writes that come too late. If it refuses all, it has another reason.
    if (accepted.isEmpty()) {
      IoSupplier.await(writes.getFirst());
    }
    return accepted;
  }

  /**
   * Frees a path for the next try. Deleting the quotas would be unsafe: if one is soon created
   * again, an OpenBao standby can end up with both under one name, and keeps the first until it
   * restarts.
   */
  private void setAside(List<String> apiPaths) throws VaultException, InterruptedException {
    for (String apiPath : apiPaths) {
      String ownPath = UNUSED_PATH + "/" + RateLimits.nameOf(apiPath);
      api.write(apiPath, PauseQuotas.withHighestRate(Json.of("path", ownPath)));
    }
  }

  /** Lists the quotas first, because a write that timed out may have created one too. */
  private void deleteExisting(List<String> apiPaths) throws IOException, InterruptedException {
    List<String> existing = new ArrayList<>(RateLimits.listQuotaPaths(api));
    existing.retainAll(apiPaths);
    ParallelCalls.run(calls -> {
      for (String path : existing) {
        calls.add(() -> api.delete(path));
      }
    });
  }

  /** Returns false if Vault refuses the quota because its path is in no mount. */
  private boolean writeIfMountExists(String apiPath, JsonObject quota)
      throws IOException, InterruptedException {
    try {
      write(apiPath, quota);
      return true;
    } catch (ExplainedException refusal) {
      if (!Failures.message(refusal).contains("invalid mount path")) {
        throw refusal;
      }
      return false;
    }
  }

  private void write(String apiPath, JsonObject quota) throws IOException, InterruptedException {
    try {
      RateLimits.writeWithQuotaFallback(api, apiPath, quota);
    } catch (VaultException failure) {
      throw new ExplainedException(
          "Failed to write the rate limit quota %s to pause client requests: %s"
              .formatted(TerminalText.escapeLine(apiPath), failure.getMessage()),
          failure);
    }
    expectedQuotas.put(apiPath, quota);
  }

  /**
   * Fails if somebody else has changed a quota or the quota configuration during the pause. That
   * may have let clients in. The change would also be lost, because the pause's restore brings back
   * the quotas from before the pause. Also fails if the probe has turned out to be admitted.
   *
   * @param connections see {@link RateLimits#read(LogicalApi, int)}
   */
  public void requireIntact(int connections) throws IOException, InterruptedException {
    RateLimits now = RateLimits.read(api, connections);
    pause.requireNotReplaced(now.config());
    Map<String, JsonObject> quotas = now.quotasByApiPath();
    boolean isIntact =
        pause.hasSameConfig(now.config())
            && quotas.keySet().equals(expectedQuotas.keySet())
            && quotas.entrySet().stream().allMatch(this::isAsExpected);
    if (!isIntact) {
      throw new ExplainedException(
          "The recovery stopped, because someone else changed the rate limit quotas that it uses to block clients (directly, or with 'end-pause'). Run this command again.");
    }
    Optional<Future<Boolean>> endedProbe = lateProbe.filter(Future::isDone);
    if (endedProbe.isPresent() && !IoSupplier.await(endedProbe.get())) {
      throw new ExplainedException(
          "The recovery stopped, because Vault answered a request that the pause should have blocked, so a client's write could be lost. Set VAULT_ADDR to the active node's own address, and run this command again.");
    }
  }

  private boolean isAsExpected(Map.Entry<String, JsonObject> quota) {
    JsonObject expected = Objects.requireNonNull(expectedQuotas.get(quota.getKey()));
    return PauseQuotas.haveSameRateSettings(expected, quota.getValue())
        && pathWithoutSlash(expected).equals(pathWithoutSlash(quota.getValue()));
  }

  /** Servers differ in whether they keep a path's trailing slash. */
  private static String pathWithoutSlash(JsonObject quota) {
    return PauseQuotas.limitedPathOf(quota).replaceFirst("/$", "");
  }

  private Map<String, JsonObject> originalQuotas() {
    return pause.originalLimits().orElseThrow().quotasByApiPath();
  }
}
