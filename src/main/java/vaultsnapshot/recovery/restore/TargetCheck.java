package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.cluster.ActiveNodeRoute;
import vaultsnapshot.recovery.cluster.PermissionCheck;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.TestedVersions;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/**
 * The checks of a server before its data is replaced. Each way to restore runs all of them while it
 * makes its plan, so a dry run does too. A check changes nothing. It fails, warns or passes.
 */
public final class TargetCheck {
  private TargetCheck() {}

  /**
   * Runs all checks, and returns what the plan must show.
   *
   * @param cluster a session whose deadline leaves time to download a snapshot
   * @throws ExplainedException if the restore must not begin
   */
  public static List<TargetWarning> runAll(
      VaultSession cluster, TargetCluster target, IncomingSnapshot incoming)
      throws IOException, InterruptedException {
    List<TargetWarning> warnings = new ArrayList<>();
    requirePermission(
        cluster,
        incoming instanceof IncomingSnapshot.Unchanged plain && plain.comparison().newCluster());
    requireOnlyActiveNode(cluster, target);
    checkVersion(target, incoming).ifPresent(warnings::add);
    checkTested(target.version(), incoming.version()).ifPresent(warnings::add);
    MountTableCheck.run(cluster, target, incoming).ifPresent(warnings::add);
    checkNonVoters(target, incoming).ifPresent(warnings::add);
    requireWorkingSeal(cluster, target, incoming);
    checkKeyVersion(target, incoming).ifPresent(warnings::add);
    return warnings;
  }

  /** Skips the check if the token may not read its capabilities. */
  public static void requirePermission(VaultSession cluster, boolean force)
      throws IOException, InterruptedException {
    new PermissionCheck(cluster, RequiredCapabilities.RESTORE)
        .requireIfKnown("update", PermissionCheck.SNAPSHOT + (force ? "-force" : ""));
  }

  /**
   * Makes sure that the upload reaches OpenBao's active node. An OpenBao standby accepts a snapshot
   * and seals itself, while a Vault standby redirects.
   */
  private static void requireOnlyActiveNode(VaultSession cluster, TargetCluster target)
      throws IOException, InterruptedException {
    if (target.openBao()) {
      ActiveNodeRoute.forRestore(cluster, target);
    }
  }

  private static Optional<TargetWarning> checkVersion(
      TargetCluster target, IncomingSnapshot incoming) throws ExplainedException {
    ServerVersion snapshot = incoming.version();
    if (!target.version().isOlderThan(snapshot)) {
      return Optional.empty();
    }
    // Only warn: scripts rely on plain restores into older servers. Also, after a downgrade, all of
    // a cluster's snapshots show the newer version, including those that the older version took.
    if (incoming instanceof IncomingSnapshot.Unchanged
        || !target.newestVersion().isOlderThan(snapshot)) {
      return Optional.of(new TargetWarning.NewerSnapshot(snapshot, target.version()));
    }
    throw new ExplainedException(
        "The snapshot comes from %s, and the cluster runs %s, which is older. Upgrade the cluster first."
            .formatted(snapshot, target.version()));
  }

  /**
   * An untested version is only a warning, because scripts must keep working after a server
   * upgrade.
   */
  private static Optional<TargetWarning> checkTested(ServerVersion server, ServerVersion snapshot) {
    if (TestedVersions.areOlderThan(server)) {
      return Optional.of(new TargetWarning.UntestedServer(server));
    }
    return TestedVersions.areOlderThan(snapshot)
        ? Optional.of(new TargetWarning.UntestedSnapshot(snapshot))
        : Optional.empty();
  }

  /**
   * Warns if the restore changes which nodes vote. OpenBao stores its list of non-voters in the
   * snapshot's data, and lets all other nodes vote.
   */
  private static Optional<TargetWarning> checkNonVoters(
      TargetCluster target, IncomingSnapshot incoming) {
    if (!(incoming instanceof IncomingSnapshot.Unchanged plain)) {
      return Optional.empty();
    }
    Set<String> afterwards = plain.comparison().origin().nonVoters();
    List<String> changed =
        target.standbys().keySet().stream()
            .filter(node -> target.nonVoters().contains(node) != afterwards.contains(node))
            .toList();
    return changed.isEmpty()
        ? Optional.empty()
        : Optional.of(new TargetWarning.OtherNonVoters(changed));
  }

  /**
   * Checks that the seal works. A cluster keeps serving requests while its auto-unseal service is
   * down, but can't verify or decrypt a snapshot.
   */
  private static void requireWorkingSeal(
      VaultSession cluster, TargetCluster target, IncomingSnapshot incoming)
      throws IOException, InterruptedException {
    if (incoming instanceof IncomingSnapshot.MadeForTarget made) {
      // The fresh snapshot proves the server's access to the seal. Test the user's, who may have
      // permission only to decrypt.
      made.fresh().seal(new byte[1]);
    } else if (incoming instanceof IncomingSnapshot.Unchanged plain
        && !plain.sealHasWorked()
        && !target.seal().hasEnteredKeys()) {
      trySeal(cluster);
    }
  }

  /**
   * Tests the seal by downloading a snapshot, whose checksums the server must seal. No quicker
   * request uses the seal.
   */
  private static void trySeal(VaultSession cluster) throws IOException, InterruptedException {
    try {
      cluster.downloadTo(OutputStream.nullOutputStream(), _ -> {});
    } catch (VaultException refusedOrCut) {
      // A failed download says nothing about the seal, and --no-backup exists for clusters that
      // send no snapshot.
    }
  }

  /**
   * A node checks only the archive's checksums with its seal. The root key in the archive can have
   * an older version of the seal's key, which the node first needs when it starts again.
   */
  private static Optional<TargetWarning> checkKeyVersion(
      TargetCluster target, IncomingSnapshot incoming) throws ExplainedException {
    if (!(incoming instanceof IncomingSnapshot.Unchanged plain)) {
      return Optional.empty();
    }
    Seal old = plain.comparison().origin().seal();
    // A node that hasn't restarted since a key rotation still has its own root key encrypted with
    // the old key version.
    boolean canTry = target.seal().hasKeyOf(old) && plain.services().hasTransitSettings(old);
    if (!canTry && !target.seal().hasOtherVersionThan(old)) {
      return Optional.empty();
    }
    Optional<String> refusal = plain.services().whyNotOpened(old);
    if (refusal.isEmpty()) {
      return Optional.empty();
    }
    // A failed decryption is conclusive only if the user's credentials work for the current key
    // version. With --new-cluster, the seal key can still be changed afterwards.
    if (!plain.comparison().newCluster() && plain.services().opens(target.seal())) {
      throw new ExplainedException(
          "This snapshot isn't safe to restore: the cluster's auto-unseal key can't decrypt it, so the cluster would stay sealed after its next restart. The cluster was not changed. Cause: "
              + refusal.get());
    }
    return Optional.of(new TargetWarning.OldKeyVersion(old.keyId(), refusal.get()));
  }
}
