package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.RestorePurpose;
import vaultsnapshot.recovery.restore.consequences.Consequences;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.ConfigFileDeclarations;
import vaultsnapshot.recovery.snapshot.leases.Lease;
import vaultsnapshot.vault.LogicalApi;

/**
 * Compares a snapshot with the servers' configuration files, external systems and clients, and
 * removes conflicts with those files from the payload. Most checks need the unseal keys. A check
 * that can't run is skipped, and {@code skipReason} has the first reason.
 *
 * @param finalPayload the data to upload. If {@code isAdaptedToConfigFile}, it lacks the audit
 *     devices and plugins that conflict with the configuration file
 * @param declarations the audit devices and plugins in that file; empty if they couldn't be read
 * @param consequences the effects on clients and external systems; empty if the snapshot isn't
 *     decrypted, with {@code --copy}, because a copy doesn't affect them, and with {@code
 *     --new-keys}, after which every client needs new credentials
 * @param isAuthentic whether the CLI has verified that the snapshot wasn't tampered with
 * @param isBackupVersionNewer whether the pre-restore backup will record a newer server version
 *     than the restored cluster, which limits what {@code recover} can copy from it
 */
public record RestoreImpact(
    RestorePayload finalPayload,
    Optional<ConfigFileDeclarations> declarations,
    boolean isAdaptedToConfigFile,
    Optional<Consequences> consequences,
    Optional<AccessAfterRestore> accessAfterRestore,
    ServerSettingsImpact settingsImpact,
    boolean isAuthentic,
    boolean isBackupVersionNewer,
    Optional<String> skipReason) {

  /** Runs the possible checks. {@code takenAt} is empty if only decryption could reveal it. */
  public static RestoreImpact of(
      LogicalApi api,
      ClusterComparison comparison,
      RestorePurpose purpose,
      RestorePayload payload,
      DecryptedSnapshots decrypted,
      Optional<Instant> takenAt,
      Instant now)
      throws IOException, InterruptedException {
    BestEffortChecks checks = new BestEffortChecks();
    decrypted.skipReason().ifPresent(checks::addSkipReason);
    Optional<ConfigFileDeclarations> declared =
        checks
            .runOrSkip(() -> DeclarationsReader.read(api, comparison.target(), decrypted.target()))
            .flatMap(found -> found);
    Optional<RestorePayload> conflictFree =
        tryRemoveConflicts(payload, declared, decrypted, checks);

    Optional<Consequences> consequences = Optional.empty();
    if (decrypted.source().isPresent() && !purpose.dropsKeysAndTokens()) {
      Optional<UnsealedSnapshot> targetSnapshot =
          comparison.sourceRelation() == ClusterComparison.SourceRelation.OTHER_CLUSTER
              ? Optional.empty()
              : decrypted.target();
      consequences =
          checks.runOrSkip(() -> Consequences.of(decrypted.source().get(), targetSnapshot, now));
    }

    Optional<TokenStatus> token =
        Optional.of(api.lookUpToken()).filter(status -> !status.equals(TokenStatus.UNKNOWN));
    List<Lease> expiringLeases =
        consequences.map(found -> found.leaseChanges().expiringLeases()).orElse(List.of());
    RestoredLogins logins =
        new RestoredLogins(
            decrypted.source(), comparison.sourceRelation(), purpose, takenAt, expiringLeases);
    Optional<AccessAfterRestore> access =
        checks.runOrSkip(
            () -> AccessAfterRestore.of(comparison, payload, decrypted, token, logins));
    RestorePayload finalPayload = conflictFree.orElse(payload);
    ServerSettingsImpact settings =
        ServerSettingsImpact.compare(comparison, purpose, finalPayload, decrypted, checks);
    boolean isBackupNewer =
        checks.runOrSkip(() -> isBackupVersionNewer(comparison, decrypted)).orElse(false);

    return new RestoreImpact(
        finalPayload,
        declared,
        conflictFree.isPresent(),
        consequences,
        access,
        settings,
        decrypted.source().filter(UnsealedSnapshot::isAuthentic).isPresent(),
        isBackupNewer,
        checks.firstSkipReason());
  }

  /**
   * A cluster that was downgraded from 2.1 to 2.0 still records 2.1, and so does its backup. After
   * the restore, it records only 2.0, unless the snapshot records 2.1 too.
   */
  private static boolean isBackupVersionNewer(
      ClusterComparison comparison, DecryptedSnapshots decrypted) throws IOException {
    if (decrypted.target().isEmpty() || decrypted.source().isEmpty()) {
      return false;
    }
    ServerVersion recorded = ServerVersion.lastInstalled(decrypted.target().get());
    return comparison.target().version().isOlderThan(recorded)
        && ServerVersion.lastInstalled(decrypted.source().get()).isOlderThan(recorded);
  }

  /** Returns nothing if conflicts may remain. A snapshot rewritten for the target has none. */
  private static Optional<RestorePayload> tryRemoveConflicts(
      RestorePayload payload,
      Optional<ConfigFileDeclarations> declarations,
      DecryptedSnapshots decrypted,
      BestEffortChecks checks)
      throws IOException, InterruptedException {
    if (!(payload instanceof SameSealPayload sameSeal)) {
      return Optional.of(payload);
    }
    Optional<UnsealedSnapshot> snapshot = decrypted.source();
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
        sameSeal.adaptedToTarget(declarations.get(), snapshot.get(), decrypted.target(), checks));
  }

  public boolean isComparedWithTarget() {
    return consequences.filter(Consequences::isComparedWithTarget).isPresent();
  }

  /** A conflict with the configuration file would keep every node from becoming active. */
  public boolean mayConflictWithConfigFile() {
    boolean declaresNothing = declarations.filter(ConfigFileDeclarations::isEmpty).isPresent();
    return !isAdaptedToConfigFile && !declaresNothing;
  }
}
