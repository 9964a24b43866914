package vaultsnapshot.recovery.write.pause;

import java.io.IOException;
import java.time.Duration;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/**
 * The running cluster with a fresh snapshot of it. Only what needs a pause needs this. Reading it
 * changes nothing.
 *
 * @param tokenName the name of the token that will begin the pause
 * @param downloadTime how long the cluster needed to send the snapshot
 */
public record PresentCluster(
    VaultSession session,
    TargetCluster target,
    RateLimits limits,
    String tokenName,
    Engines engines,
    Duration downloadTime) {
  /** A decrypted snapshot of the cluster, and how long the cluster needed to send it. */
  public record Fresh(OpenSnapshot snapshot, Duration downloadTime) {}

  /**
   * Also checks that the token can begin and end a pause.
   *
   * @param fresh takes a snapshot of the cluster, and decrypts it. The caller closes that
   */
  public static PresentCluster read(VaultSession session, TargetCluster target, Task<Fresh> fresh)
      throws IOException, InterruptedException {
    // They come before the snapshot, so that each later change is noticed.
    RateLimits limits = RateLimits.read(session.data(""));
    String tokenName = ClientPause.checkToken(session, limits);
    Fresh taken = fresh.run();
    return new PresentCluster(
        session, target, limits, tokenName, new Engines(taken.snapshot()), taken.downloadTime());
  }

  /** Like {@link #read}, for a command that doesn't know yet whether it will pause the clients. */
  public static PresentCluster readWithAnyToken(
      VaultSession session, TargetCluster target, Task<Fresh> fresh)
      throws IOException, InterruptedException {
    RateLimits limits = RateLimits.read(session.data(""));
    Fresh taken = fresh.run();
    return new PresentCluster(
        session, target, limits, "", new Engines(taken.snapshot()), taken.downloadTime());
  }

  /** Checks that the token can begin and end a pause. */
  public PresentCluster readyToPause() throws IOException, InterruptedException {
    return new PresentCluster(
        session, target, limits, ClientPause.checkToken(session, limits), engines, downloadTime);
  }

  public OpenSnapshot snapshot() {
    return engines.snapshot();
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return target.address().toString();
  }
}
