package vaultsnapshot.recovery.restore;

import java.io.InputStream;
import java.time.Duration;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.Sleeper;
import vaultsnapshot.core.vault.http.VaultException;

/**
 * Recognizes an upload that a load balancer has routed to one of Vault's standbys.
 *
 * <p>A standby reads 256 KB, responds with a redirect, and closes the connection 0.5 s later. If
 * the client is still writing, it only sees a broken connection.
 */
final class StandbyRejection {
  private static final Duration CLOSING_TIME = Duration.ofSeconds(1);

  /**
   * A later failure isn't attributed to a standby. This is below the default http_read_timeout,
   * which would also cut off every retry.
   */
  private static final Duration MAX_REJECTION_DELAY = Duration.ofSeconds(20);

  private StandbyRejection() {}

  /** Returns whether a standby could have caused this failure, given the elapsed time. */
  static boolean explains(VaultException failure, Duration elapsed) {
    return failure instanceof VaultException.Redirected
        || (failure instanceof VaultException.CutOff && elapsed.compareTo(MAX_REJECTION_DELAY) < 0);
  }

  /**
   * Delays each of the two bytes before the archive's end, because only the second write to a
   * closed connection fails for certain. If writing the end failed instead, it would be unclear
   * whether a node has restored the snapshot.
   */
  static InputStream probeConnectionBeforeEnd(
      InputStream archive, long sizeBytes, IoRunnable awaitDelivery, Sleeper sleeper) {
    InputStream first =
        new HeldBackEnd(
            archive,
            sizeBytes - 2,
            () -> {
              awaitDelivery.run();
              sleeper.sleep(CLOSING_TIME);
            });
    return new HeldBackEnd(first, sizeBytes - 1, () -> sleeper.sleep(CLOSING_TIME));
  }
}
