package vaultsnapshot.recovery.cluster;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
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
public record InFlightRequests(VaultSession session, PollTimer timer) {
  /** Vault itself ends ordinary requests after 90 s. */
  public static final Duration MAX_WAIT = Duration.ofSeconds(100);

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

  /** How long to wait if requests can't be listed. Most finish within this time. */
  private static final Duration TYPICAL_REQUEST_TIME = Duration.ofSeconds(1);

  /**
   * Matches what a pause doesn't wait for: this command's requests, and health checks. Other reads
   * don't match, because they can cause writes, for example by creating a lease.
   */
  private static final Pattern HARMLESS_REQUEST =
      Pattern.compile(
          "GET sys/(in-flight-req|metrics)|POST sys/storage/raft/snapshot|(GET|HEAD) sys/(health|leader|seal-status)");

  public boolean canList() throws VaultException, InterruptedException {
    return listExceptHarmless().isPresent();
  }

  /**
   * Waits for the requests that are in flight now, and fails after {@link #MAX_WAIT}.
   *
   * @param onWait receives the methods and paths of those that still run after one second
   */
  public void awaitCompletion(Consumer<List<String>> onWait)
      throws IOException, InterruptedException {
    Optional<Map<String, String>> firstListing = listExceptHarmless();
    if (firstListing.isEmpty()) {
      timer.sleeper().sleep(TYPICAL_REQUEST_TIME);
      return;
    }
    Map<String, String> running = firstListing.get();
    if (timer.pollUntil(TYPICAL_REQUEST_TIME, () -> retainStillRunning(running).isEmpty())) {
      return;
    }
    onWait.accept(printableRequests(running));
    // Unlike the brief pollUntil above, this long wait must end on an error: the node has failed.
    Instant deadline = timer.clock().instant().plus(MAX_WAIT);
    while (!retainStillRunning(running).isEmpty()) {
      if (timer.clock().instant().isAfter(deadline)) {
        throw new ExplainedException(
            ("These in-flight requests didn't finish within %d s and would block the"
                    + " restore: %s. Stop them (for example, any 'vault monitor' or 'vault debug'),"
                    + " and run the command again.")
                .formatted(MAX_WAIT.toSeconds(), String.join(", ", printableRequests(running))));
      }
      timer.sleeper().sleep(Duration.ofMillis(200));
    }
  }

  /** Removes the requests that are no longer in flight from the given map, and returns that map. */
  private Map<String, String> retainStillRunning(Map<String, String> requests)
      throws VaultException, InterruptedException {
    if (!requests.isEmpty()) {
      listExceptHarmless().ifPresent(current -> requests.keySet().retainAll(current.keySet()));
    }
    return requests;
  }

  /** Returns each request's method and path by its ID, or empty if they can't be listed. */
  private Optional<Map<String, String>> listExceptHarmless()
      throws VaultException, InterruptedException {
    Optional<Map<String, String>> listing =
        new StatusApi(session.withTimeout(RESPONSE_TIMEOUT)).listInFlightRequests();
    listing.ifPresent(requests -> requests.values().removeIf(HARMLESS_REQUEST.asMatchPredicate()));
    return listing;
  }

  private static List<String> printableRequests(Map<String, String> requests) {
    return requests.values().stream().map(TerminalText::escapeLine).distinct().sorted().toList();
  }
}
