package vaultsnapshot.recovery.restore.send;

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
  private static final Duration CONNECTION_CLOSE_WAIT = Duration.ofSeconds(1);

  /**
   * A connection that breaks within this time is blamed on a standby, and the upload is retried. It
   * is below the default {@code http_read_timeout}, after which a retry would be useless.
   */
  private static final Duration MAX_REJECTION_DELAY = Duration.ofSeconds(20);

  private StandbyRejection() {}

  static boolean mayHaveCaused(VaultException failure, Duration elapsed) {
    return failure instanceof VaultException.Redirected
        || (failure instanceof VaultException.CutOff && elapsed.compareTo(MAX_REJECTION_DELAY) < 0);
  }

  /**
   * Wraps the archive so that a closed connection is noticed before the archive's end (its last 8
   * KiB) is sent. The stream waits before each of the two bytes that precede the end, because only
   * the second write to a closed connection is certain to fail. If writing the end itself failed,
   * it would be unclear whether a node has restored the snapshot.
   */
  static InputStream withConnectionProbes(
      InputStream archive, long sizeBytes, IoRunnable awaitDelivery, Sleeper sleeper) {
    // A size that is smaller by n makes the stream wait n bytes before the end begins.
    InputStream withFirstProbe =
        new DelayedEndStream(
            archive,
            sizeBytes - 2,
            () -> {
              awaitDelivery.run();
              sleeper.sleep(CONNECTION_CLOSE_WAIT);
            });
    return new DelayedEndStream(
        withFirstProbe, sizeBytes - 1, () -> sleeper.sleep(CONNECTION_CLOSE_WAIT));
  }
}
