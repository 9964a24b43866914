package vaultsnapshot.recovery.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.vault.SessionPinning;
import vaultsnapshot.vault.StatusApi;

/**
 * Looks for a snapshot upload among the active node's in-flight requests.
 *
 * <p>Vault Proxy reads a whole request before it forwards it, and goes on after its client has
 * left. So a pause's restore can arrive after its command has stopped. If the pause has ended by
 * then, the restore erases the clients' writes.
 */
public record UploadWatch(VaultSession session, PollTimer timer) {
  /** Clients are blocked during the wait, so it must end even if the upload never does. */
  public static final Duration MAX_WAIT = Duration.ofSeconds(100);

  /**
   * How long no upload must be listed. The list is empty between a proxy's retries, and while a
   * node is about to begin a restore that it has received.
   */
  public static final Duration QUIET_TIME = Duration.ofSeconds(5);

  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private static final Pattern UPLOAD =
      Pattern.compile("(POST|PUT) sys/storage/raft/snapshot(-force)?");

  public enum Status {
    NO_UPLOAD,
    UPLOADING,
    /** The listing was refused, has failed, or took too long. */
    UNKNOWN
  }

  public Status check() throws InterruptedException {
    // Behind a load balancer, a standby would list its own requests. A restore invalidates a pin,
    // so each listing gets a new one.
    VaultSession activeNode = SessionPinning.pinned(session).withTimeout(RESPONSE_TIMEOUT);
    Optional<Map<String, String>> requests;
    try {
      requests = new StatusApi(activeNode).listInFlightRequests();
    } catch (VaultException listingFailed) {
      return Status.UNKNOWN;
    }
    if (requests.isEmpty()) {
      return Status.UNKNOWN;
    }

    boolean hasUpload = requests.get().values().stream().anyMatch(UPLOAD.asMatchPredicate());
    return hasUpload ? Status.UPLOADING : Status.NO_UPLOAD;
  }

  /**
   * Waits until no upload has been listed for {@link #QUIET_TIME}. Returns {@code UPLOADING} after
   * {@link #MAX_WAIT}, and {@code UNKNOWN} as soon as a listing fails.
   *
   * @param onUpload runs when an upload is first listed
   */
  public Status awaitQuiet(Runnable onUpload) throws InterruptedException {
    Instant quietSince = timer.clock().instant();
    Instant deadline = quietSince.plus(MAX_WAIT);
    boolean hasSeenUpload = false;
    while (timer.clock().instant().isBefore(deadline)) {
      Status status = check();
      Instant now = timer.clock().instant();
      if (status == Status.UNKNOWN) {
        return status;
      }
      if (status == Status.UPLOADING) {
        if (!hasSeenUpload) {
          onUpload.run();
        }
        hasSeenUpload = true;
        quietSince = now;
      } else if (!now.isBefore(quietSince.plus(QUIET_TIME))) {
        return status;
      }
      timer.sleeper().sleep(POLL_INTERVAL);
    }
    return Status.UPLOADING;
  }
}
