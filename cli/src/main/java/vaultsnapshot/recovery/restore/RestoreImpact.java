package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.SourceClusterState;
import vaultsnapshot.recovery.restore.consequences.Consequences;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.edit.ConfigFileDeclarations;
import vaultsnapshot.recovery.snapshot.leases.Lease;
import vaultsnapshot.vault.DataApi;

/**
 * Compares a snapshot with the servers' configuration files, external systems and clients, and
 * removes conflicts with those files from the payload. Most checks need the unseal keys. A check
 * that can't run never stops the restore.
 *
 * @param payload the data to upload. If that could be checked, it lacks the audit devices and
 *     plugins that conflict with the configuration file
 * @param declarations the audit devices and plugins in the target's configuration file; empty if
 *     the CLI couldn't read them
 * @param consequences the effects on clients and external systems; empty if the snapshot isn't
 *     decrypted, and with {@code --copy}, because a copy doesn't affect them
 * @param isAuthentic whether the CLI has verified that the snapshot wasn't tampered with
 * @param backupHasNewerVersion whether the pre-restore backup will record a newer server version
 *     than the restored cluster, which limits what {@code recover} can copy from it
 * @param skipReason the reason why some checks didn't run
 */
public record RestoreImpact(
    RestorePayload payload,
    Optional<ConfigFileDeclarations> declarations,
    boolean removesDeclarationConflicts,
    Optional<Consequences> consequences,
    Optional<OperatorLogin> operatorLogin,
    ServerSettingsImpact settingsImpact,
    boolean isAuthentic,
    boolean backupHasNewerVersion,
    Optional<String> skipReason) {

  /** Runs the possible checks. {@code takenAt} is empty if only decryption could reveal it. */
  public static RestoreImpact of(
      DataApi api,
      ClusterComparison comparison,
      SourceClusterState sourceState,
      RestorePayload payload,
      DecryptedSnapshots decrypted,
      Optional<Instant> takenAt,
      Instant now)
      throws IOException, InterruptedException {
    BestEffortChecks checks = new BestEffortChecks();
    decrypted.skipReason().ifPresent(checks::addSkipReason);
    Optional<ConfigFileDeclarations> targetDeclarations =
        checks
            .runOrSkip(() ->
                DeclarationsReader.read(api, comparison.target(), decrypted.currentOfTarget()))
            .flatMap(found -> found);
    Optional<RestorePayload> conflictFreePayload =
        withoutDeclarationConflicts(payload, targetDeclarations, decrypted, checks);

    Optional<Consequences> consequences = Optional.empty();
    if (decrypted.toRestore().isPresent() && sourceState != SourceClusterState.STILL_RUNNING) {
      Optional<OpenSnapshot> targetSnapshot =
          comparison.sourceRelation() == ClusterComparison.SourceRelation.OTHER_CLUSTER
              ? Optional.empty()
              : decrypted.currentOfTarget();
      consequences =
          checks.runOrSkip(() -> Consequences.of(decrypted.toRestore().get(), targetSnapshot, now));
    }

    Optional<TokenStatus> token =
        Optional.of(api.lookUpToken()).filter(status -> !status.equals(TokenStatus.UNKNOWN));
    List<Lease> expiringLeases =
        consequences.map(found -> found.leaseChanges().expiringLeases()).orElse(List.of());
    SnapshotCredentials credentials =
        new SnapshotCredentials(
            decrypted.toRestore(),
            comparison.sourceRelation(),
            sourceState,
            takenAt,
            expiringLeases);
    Optional<OperatorLogin> login =
        checks.runOrSkip(
            () -> OperatorLogin.of(comparison, payload, decrypted, token, credentials));
    RestorePayload upload = conflictFreePayload.orElse(payload);
    ServerSettingsImpact settings =
        ServerSettingsImpact.compare(comparison, sourceState, upload, decrypted, checks);
    boolean isBackupNewer =
        checks.runOrSkip(() -> backupHasNewerVersion(comparison, decrypted)).orElse(false);

    return new RestoreImpact(
        upload,
        targetDeclarations,
        conflictFreePayload.isPresent(),
        consequences,
        login,
        settings,
        decrypted.toRestore().filter(OpenSnapshot::isAuthentic).isPresent(),
        isBackupNewer,
        checks.firstSkipReason());
  }

  /**
   * A cluster that was downgraded from 2.1 to 2.0 still records 2.1, and so does its backup. After
   * the restore, it records only 2.0, unless the snapshot records 2.1 too.
   */
  private static boolean backupHasNewerVersion(
      ClusterComparison comparison, DecryptedSnapshots decrypted) throws IOException {
    if (decrypted.currentOfTarget().isEmpty() || decrypted.toRestore().isEmpty()) {
      return false;
    }
    ServerVersion recordedVersion = ServerVersion.of(decrypted.currentOfTarget().get());
    return comparison.target().version().isOlderThan(recordedVersion)
        && ServerVersion.of(decrypted.toRestore().get()).isOlderThan(recordedVersion);
  }

  /** Returns nothing if conflicts may remain. A rewritten payload already has none. */
  private static Optional<RestorePayload> withoutDeclarationConflicts(
      RestorePayload payload,
      Optional<ConfigFileDeclarations> declarations,
      DecryptedSnapshots decrypted,
      BestEffortChecks checks)
      throws IOException, InterruptedException {
    if (!(payload instanceof PlainPayload plain)) {
      return Optional.of(payload);
    }
    Optional<OpenSnapshot> snapshot = decrypted.toRestore();
    if (snapshot.isEmpty() || declarations.isEmpty()) {
      return Optional.empty();
    }
    // Removing audit devices or plugins means sealing new checksums, which would make a forged
    // snapshot look authentic. So leave an unverified snapshot unchanged.
    if (!snapshot.get().isAuthentic()) {
      checks.addSkipReason(
          "The CLI normally removes audit devices and plugins that conflict with the server's configuration file. It won't do so here, because the snapshot can't be checked for tampering.");
      return Optional.empty();
    }
    return checks.runOrSkip(() ->
        plain.withoutConflictsWith(
            declarations.get(), snapshot.get(), decrypted.currentOfTarget(), checks));
  }

  public boolean isComparedWithTarget() {
    return consequences.filter(Consequences::isComparedWithTarget).isPresent();
  }

  /** A conflict with the configuration file would keep every node from becoming active. */
  public boolean mayConflictWithDeclarations() {
    boolean declaresNothing = declarations.filter(ConfigFileDeclarations::isEmpty).isPresent();
    return !removesDeclarationConflicts && !declaresNothing;
  }
}
