package vaultsnapshot.recovery.cluster;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.vault.StatusApi;

/**
 * Watches the active node's in-flight requests.
 *
 * <p>A node that has accepted a snapshot lets those requests finish before it restores the
 * snapshot, so it acknowledges their writes and then erases them. A streaming request, such as
 * {@code sys/monitor}, stalls the restore and with it all clients.
 */
public record InFlightRequests(VaultSession cluster, PollingClock polling) {
  /**
   * How long to wait for in-flight requests to finish. Vault itself ends ordinary requests after 90
   * s.
   */
  public static final Duration MAX_WAIT = Duration.ofSeconds(100);

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * How long to wait if in-flight requests can't be listed. Most requests finish within this time.
   */
  private static final Duration BLIND_WAIT = Duration.ofSeconds(1);

  /**
   * Matches the in-flight requests that a pause doesn't wait for: the command's own, and health
   * checks. Other reads don't match, because they can cause writes, for example by creating a
   * lease.
   */
  private static final Pattern HARMLESS =
      Pattern.compile(
          "GET sys/(in-flight-req|metrics)|POST sys/storage/raft/snapshot|(GET|HEAD) sys/(health|leader|seal-status)");

  /** Returns whether the token can list the node's in-flight requests. */
  public boolean areVisible() throws VaultException, InterruptedException {
    return list().isPresent();
  }

  /**
   * Waits for the requests that are currently in flight to finish.
   *
   * @param onWait the callback that receives the methods and paths of the requests that are still
   *     running after one second
   * @throws ExplainedException if a request doesn't end within {@link #MAX_WAIT}
   */
  public void awaitEnd(Consumer<List<String>> onWait) throws IOException, InterruptedException {
    Optional<Map<String, String>> first = list();
    if (first.isEmpty()) {
      polling.sleeper().sleep(BLIND_WAIT);
      return;
    }
    Map<String, String> running = first.get();
    if (polling.pollUntil(BLIND_WAIT, () -> retainStillRunning(running).isEmpty())) {
      return;
    }
    onWait.accept(names(running));
    // Don't use polling.until here, which ignores errors. An error must end this long wait, because
    // it shows that the node has failed.
    Instant deadline = polling.clock().instant().plus(MAX_WAIT);
    while (!retainStillRunning(running).isEmpty()) {
      if (polling.clock().instant().isAfter(deadline)) {
        throw new ExplainedException(
            ("These in-flight requests didn't finish within %d s and would block the"
                    + " restore: %s. Stop them (for example, any 'vault monitor' or 'vault debug'),"
                    + " and run the command again.")
                .formatted(MAX_WAIT.toSeconds(), String.join(", ", names(running))));
      }
      polling.sleeper().sleep(Duration.ofMillis(200));
    }
  }

  /**
   * Returns the requests that are in flight in two consecutive listings. This filters out those
   * that the pause rejects, which appear only briefly.
   */
  public List<String> listStillInFlight() throws VaultException, InterruptedException {
    Map<String, String> running = list().orElseGet(HashMap::new);
    return running.isEmpty() ? List.of() : names(retainStillRunning(running));
  }

  /** Removes the requests that are no longer in flight from the given map, and returns that map. */
  private Map<String, String> retainStillRunning(Map<String, String> requests)
      throws VaultException, InterruptedException {
    if (!requests.isEmpty()) {
      list().ifPresent(now -> requests.keySet().retainAll(now.keySet()));
    }
    return requests;
  }

  private Optional<Map<String, String>> list() throws VaultException, InterruptedException {
    Optional<Map<String, String>> all =
        new StatusApi(cluster.withTimeout(RESPONSE_TIMEOUT)).listInFlightRequests();
    all.ifPresent(requests -> requests.values().removeIf(HARMLESS.asMatchPredicate()));
    return all;
  }

  private static List<String> names(Map<String, String> requests) {
    return requests.values().stream().map(Printable::escapeLine).distinct().sorted().toList();
  }
}
