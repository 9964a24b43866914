package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.stream.BulkReadInputStream;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.vault.RaftApi;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.contents.OpenSnapshot;
import vaultsnapshot.recovery.contents.SealedSnapshot;
import vaultsnapshot.recovery.contents.rewrite.MountMerge;
import vaultsnapshot.recovery.restore.Restore;
import vaultsnapshot.recovery.restore.TargetCluster;

/**
 * Pauses the clients, takes a snapshot, adds lost mounts to it, and restores it.
 *
 * <p>The restore undoes all writes since the snapshot, and the pause doesn't stop every write. But
 * Vault ignores a snapshot without the checksums at its end. So the end is only sent if the Raft
 * index shows no other write.
 */
public final class PausedRestore {
  private static final int ATTEMPTS = 3;

  /** Requests that began before the pause end in this time. */
  private static final Duration SETTLING = Duration.ofSeconds(1);

  /** A node that has received a whole snapshot stops answering its clients in this time. */
  private static final Duration RESTORE_START = Duration.ofSeconds(5);

  private static final Duration DOWNLOAD_LIMIT = Duration.ofHours(1);
  private static final Duration RECONNECT_LIMIT = Duration.ofMinutes(5);

  private final VaultSession cluster;
  private final TargetCluster target;
  private final ClientPause pause;
  private final Path temporaryFolder;
  private final boolean mayLoseWrites;
  private final Consumer<String> report;
  private Restore.Effect effect = Restore.Effect.UNCHANGED;

  /** Volatile, because the HTTP client reads the snapshot on another thread. */
  private volatile long otherWrites;

  /**
   * Reads the rate limits, and changes nothing. Call it before you take the snapshot from which
   * {@link MountMerge} copies them.
   *
   * @param mayLoseWrites whether the last attempt goes on although the cluster has written
   * @param report receives lines for the user
   */
  public PausedRestore(
      VaultSession cluster,
      TargetCluster target,
      Path temporaryFolder,
      boolean mayLoseWrites,
      Consumer<String> report)
      throws IOException, InterruptedException {
    this.cluster = cluster;
    this.target = target;
    this.temporaryFolder = temporaryFolder;
    this.mayLoseWrites = mayLoseWrites;
    this.report = report;

    pause = new ClientPause(cluster.data(""));
    pause.checkToken(cluster);
  }

  /** Returns the effect on the cluster's data so far. */
  public Restore.Effect effect() {
    return effect;
  }

  /**
   * Brings the mounts back. The pause ends in each case in which the cluster can be reached.
   *
   * @param keys any recent snapshot of the cluster
   * @param backup an existing file, which gets the data from just before the restore
   */
  public void run(MountMerge merge, OpenSnapshot keys, Path backup)
      throws IOException, InterruptedException {
    pause.checkToken(cluster);
    pause.requireCurrent(cluster.data(""));
    report.accept(
        "Pausing the clients. If this command is killed, end the pause in the root namespace with:\n"
            + pause.endCommands(target.program()));
    boolean applied = false;
    try {
      pause.begin(cluster.data(""));
      for (int attempt = 1;
          !send(merge, keys, backup, mayLoseWrites && attempt == ATTEMPTS);
          attempt++) {
        if (attempt == ATTEMPTS) {
          throw new ExplainedException(
              "The cluster kept writing during the pause, for example because leases expired or new clients connected. Try again at a quieter time, or add --allow-lost-writes.");
        }
        report.accept("The cluster has written during the pause. Taking another snapshot.");
      }
      if (otherWrites > 0) {
        report.accept("Writes during the pause that are lost: " + otherWrites);
      }

      applied = true;
    } finally {
      endPause(applied || effect == Restore.Effect.UNCHANGED ? Duration.ZERO : RESTORE_START);
    }
  }

  /** Returns false if it has changed nothing, because a write would have been lost. */
  private boolean send(MountMerge merge, OpenSnapshot keys, Path backup, boolean despiteWrites)
      throws IOException, InterruptedException {
    Thread.sleep(SETTLING);
    // Each attempt needs a new mark, because its snapshot contains the previous one.
    Restore restore = new Restore(cluster, target, report);
    try (StagedFile merged = StagedFile.createIn(temporaryFolder)) {
      long raftIndex = takeSnapshot(merge, keys, backup, merged);
      restore.apply(
          () -> new CheckedUpload(merged, raftIndex, despiteWrites), merged.sizeBytes(), false);
      restore.requireActiveNode();
      return true;
    } catch (OtherWriteException refused) {
      return false;
    } catch (ClosedByInterruptException interrupted) {
      throw new InterruptedException();
    } finally {
      effect = restore.effect();
    }
  }

  /**
   * Writes the backup and the merged snapshot. Returns the last write that they certainly contain.
   */
  private long takeSnapshot(MountMerge merge, OpenSnapshot keys, Path backup, StagedFile merged)
      throws IOException, InterruptedException {
    try (StagedFile fresh = StagedFile.createIn(temporaryFolder)) {
      VaultSession limited = cluster.until(Instant.now().plus(DOWNLOAD_LIMIT));
      long raftIndex = limited.downloadTo(fresh, _ -> {}).meta().index();
      try (OpenSnapshot paused = new SealedSnapshot(fresh::open).unsealWith(keys);
          FileChannel file = FileChannel.open(backup, StandardOpenOption.WRITE)) {
        merge.writeBackup(paused, Channels.newOutputStream(file.truncate(0)));
        file.force(true);
        merge.writeMerged(paused, merged, merged::open);
      }
      return raftIndex;
    }
  }

  /** Goes on after Ctrl-C, a lost connection and an election. */
  private void endPause(Duration delay) throws ExplainedException {
    Instant limit = Instant.now().plus(RECONNECT_LIMIT);
    for (Duration wait = delay; true; ) {
      try {
        Thread.sleep(wait);
        ActiveNode active = cluster.vault().findActiveNode(target.addresses());
        pause.end(cluster.at(active).data(""));
        report.accept("The pause has ended.");
        return;
      } catch (InterruptedException interrupted) {
        report.accept("Ending the pause first.");
      } catch (VaultException failure) {
        if (Instant.now().isAfter(limit)) {
          throw new ExplainedException(
              "The clients may still be paused: %s\nTo end the pause, run:\n%s"
                  .formatted(failure.getMessage(), pause.endCommands(target.program())),
              failure);
        }
        report.accept("The pause can't be ended yet. Trying again: " + failure.getMessage());
        wait = Duration.ofSeconds(3);
      }
    }
  }

  /** Counts the cluster's writes before it returns the end of the archive. */
  private final class CheckedUpload extends BulkReadInputStream {

    private final InputStream in;
    private final long snapshotIndex;
    private final boolean despiteWrites;
    private long left;

    CheckedUpload(StagedFile file, long snapshotIndex, boolean despiteWrites) throws IOException {
      this.in = file.open();
      this.left = file.sizeBytes();
      this.snapshotIndex = snapshotIndex;
      this.despiteWrites = despiteWrites;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
      if (left <= RaftApi.END_BYTES) {
        checkWrites();
      }
      long allowed = left > RaftApi.END_BYTES ? left - RaftApi.END_BYTES : length;
      int count = in.read(buffer, offset, (int) Math.min(allowed, length));
      left -= Math.max(count, 0);
      return count;
    }

    private void checkWrites() throws IOException {
      try {
        long index = cluster.vault().refreshRaftIndex(cluster.node()).raftAppliedIndex();
        // One write is the mark by which Restore notices that the snapshot was applied.
        otherWrites = index - snapshotIndex - 1;
      } catch (InterruptedException interrupted) {
        throw new InterruptedIOException("Interrupted.");
      }
      if (otherWrites != 0 && !despiteWrites) {
        throw new OtherWriteException();
      }
    }
  }

  private static final class OtherWriteException extends IOException {}
}
