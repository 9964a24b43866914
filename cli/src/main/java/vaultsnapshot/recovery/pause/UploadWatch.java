package vaultsnapshot.recovery.pause;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.restore.send.Restore;
import vaultsnapshot.recovery.restore.send.RestoreEffect;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;

/**
 * Watches the Raft index from a pause's last check until the node answers the upload. A gateway
 * that buffers the upload stretches that time to seconds. A write in it is lost, and can only be
 * reported, because hanging up wouldn't stop the gateway from delivering the snapshot.
 */
final class UploadWatch implements AutoCloseable {
  private static final Duration POLL_DELAY = Duration.ofMillis(50);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);

  /** The estimate of the server's clock can be half a second off. */
  private static final Duration CLOCK_MARGIN = Duration.ofSeconds(1);

  private final VaultSession session;
  private final Restore restore;
  private final InstantSource serverClock;
  private final Thread thread = Thread.ofVirtual().unstarted(this::readUntilAnswered);
  private final List<Rise> rises = new CopyOnWriteArrayList<>();

  /** The index wasn't read before {@code time}. */
  private record Reading(Instant time, long index) {}

  private record Rise(Instant from, Instant to, long writes) {}

  UploadWatch(VaultSession session, Restore restore, InstantSource serverClock) {
    this.session = session;
    this.restore = restore;
    this.serverClock = serverClock;
  }

  /** Does nothing for an upload that is repeated, because the watch is then still running. */
  void start() {
    if (thread.getState() == Thread.State.NEW) {
      thread.start();
    }
  }

  private void readUntilAnswered() {
    Optional<Reading> previous = Optional.empty();
    try {
      while (restore.effect() != RestoreEffect.ACCEPTED
          && restore.effect() != RestoreEffect.APPLIED) {
        try {
          previous = Optional.of(readAndRecordRise(previous));
        } catch (VaultException busy) {
          // A node doesn't respond while it applies the snapshot.
        }
        Thread.sleep(POLL_DELAY);
      }
    } catch (InterruptedException closed) {
      // The restore is over.
    }
  }

  private Reading readAndRecordRise(Optional<Reading> previous)
      throws VaultException, InterruptedException {
    Instant time = serverClock.instant();
    VaultClient client = session.withTimeout(RESPONSE_TIMEOUT).client();
    long index = client.recheckActiveNode(session.node()).highestRaftIndex();

    // The restore raises the index too, and a gateway can delay the answer until after that.
    if (previous.isPresent() && index > previous.get().index() && restore.stillHasOldData()) {
      rises.add(
          new Rise(previous.get().time(), serverClock.instant(), index - previous.get().index()));
    }
    return new Reading(time, index);
  }

  /**
   * Counts the writes during which no lease was due to expire. It may read all leases, so call it
   * after the pause.
   *
   * @param backup the pause's backup, which has the leases as they were during the upload
   * @param keySource a snapshot whose keys decrypt the backup
   */
  long countLostWrites(Path backup, UnsealedSnapshot keySource) {
    if (rises.isEmpty()) {
      return 0;
    }

    try (UnsealedSnapshot snapshot =
        new SealedSnapshot(new PackedArchive(() -> Files.newInputStream(backup)))
            .unsealWithKeysOf(keySource)) {
      LeaseExpiries expiries = LeaseExpiries.of(snapshot);
      return rises.stream()
          .filter(rise -> !expiries.mayCauseWriteBetween(rise.from(), rise.to().plus(CLOCK_MARGIN)))
          .mapToLong(Rise::writes)
          .sum();
    } catch (IOException leasesUnknown) {
      return rises.stream().mapToLong(Rise::writes).sum();
    }
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
