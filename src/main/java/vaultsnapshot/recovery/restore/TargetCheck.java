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

  /** A standby of OpenBao accepts a snapshot, and seals itself. One of Vault redirects. */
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
    // Scripts rely on plain restores into older servers. And after a rollback, all snapshots of a
    // cluster name the newer version, also those that the older one took.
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

  /** OpenBao keeps its list of non-voters among the data, and lets all other nodes vote. */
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

  /** A cluster goes on working while its seal is down, but it can't check or open a snapshot. */
  private static void requireWorkingSeal(
      VaultSession cluster, TargetCluster target, IncomingSnapshot incoming)
      throws IOException, InterruptedException {
    if (incoming instanceof IncomingSnapshot.MadeForTarget made) {
      // The server's access has worked for the fresh snapshot. The user's may only decrypt.
      made.fresh().seal(new byte[1]);
    } else if (incoming instanceof IncomingSnapshot.Unchanged plain
        && !plain.sealHasWorked()
        && !target.seal().hasEnteredKeys()) {
      trySeal(cluster);
    }
  }

  /** No request tries the seal at once, but each snapshot needs it at its end. */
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
    // A node that has run since before a rotation still has its own root key in the old version.
    boolean canTry = target.seal().hasKeyOf(old) && plain.services().hasTransitSettings(old);
    if (!canTry && !target.seal().hasOtherVersionThan(old)) {
      return Optional.empty();
    }
    Optional<String> refusal = plain.services().whyNotOpened(old);
    if (refusal.isEmpty()) {
      return Optional.empty();
    }
    // A refusal counts only if the user's credentials work for the current version.
    // A new cluster can get another key afterwards.
    if (!plain.comparison().newCluster() && plain.services().opens(target.seal())) {
      throw new ExplainedException(
          "This snapshot isn't safe to restore: the cluster's auto-unseal key can't decrypt it, so the cluster would stay sealed after its next restart. The cluster was not changed. Cause: "
              + refusal.get());
    }
    return Optional.of(new TargetWarning.OldKeyVersion(old.keyId(), refusal.get()));
  }
}
