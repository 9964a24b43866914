package vaultsnapshot.recovery.recover.paused;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.ClientPause;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/**
 * The running cluster with a fresh snapshot of it. Only what needs a pause needs this. Reading it
 * changes nothing.
 *
 * @param tokenName the name of the token that will begin the pause
 */
public record PresentCluster(
    VaultSession session,
    TargetCluster target,
    RateLimits limits,
    String tokenName,
    OpenSnapshot snapshot) {
  /**
   * Also checks that the token can begin and end a pause.
   *
   * @param fresh takes a snapshot of the cluster, and decrypts it. The caller closes that
   */
  public static PresentCluster read(
      VaultSession session, TargetCluster target, Task<OpenSnapshot> fresh)
      throws IOException, InterruptedException {
    // They come before the snapshot, so that each later change is noticed.
    RateLimits limits = RateLimits.read(session.data(""));
    String tokenName = ClientPause.checkToken(session, limits);
    return new PresentCluster(session, target, limits, tokenName, fresh.run());
  }

  /** Returns the mount with this UUID, unless it was disabled, or its namespace deleted. */
  public Optional<Mount> find(String namespace, String uuid) throws IOException {
    return snapshot.readableNamespaces().contains(namespace)
        ? snapshot.namespace(namespace).mounts().stream()
            .filter(mount -> mount.uuid().equals(uuid) && !mount.isHalfRemoved())
            .findFirst()
        : Optional.empty();
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return target.address().toString();
  }
}
