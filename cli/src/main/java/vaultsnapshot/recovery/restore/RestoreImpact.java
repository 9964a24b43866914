package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.vault.login.TokenStatus;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.OldCluster;
import vaultsnapshot.recovery.restore.consequences.Consequences;
import vaultsnapshot.recovery.snapshot.Lease;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.edit.Declarations;
import vaultsnapshot.vault.DataApi;

/**
 * Compares a snapshot with what may have changed since it was taken: the servers' configuration
 * files, external systems and clients. Most checks need the unseal keys. A check that can't run
 * never stops the restore.
 *
 * @param replacement the data to upload. If that could be checked, it lacks the audit devices and
 *     plugins that conflict with the configuration file
 * @param declared the audit devices and plugins in the target's configuration file; empty if the
 *     CLI couldn't read them
 * @param consequences the effects on clients and external systems; empty if the snapshot isn't
 *     decrypted, and with {@code --copy}, because a copy doesn't affect them
 * @param isAuthentic whether the CLI has verified that the snapshot wasn't tampered with
 * @param backupIsNewer whether the pre-restore backup will count as data of a newer version than
 *     the restored cluster's, which limits what {@code recover} can copy from it
 * @param whySkipped the reason why some checks didn't run
 */
public record RestoreImpact(
    Replacement replacement,
    Optional<Declarations> declared,
    boolean fitsDeclarations,
    Optional<Consequences> consequences,
    Optional<Access> access,
    ClusterSettings settings,
    boolean isAuthentic,
    boolean backupIsNewer,
    Optional<String> whySkipped) {

  /**
   * Runs the checks that are possible with the decrypted snapshots in {@code data}.
   *
   * @param takenAt when the snapshot was taken, if that is known without decrypting it
   */
  public static RestoreImpact of(
      DataApi api,
      ClusterComparison comparison,
      OldCluster oldCluster,
      Replacement replacement,
      Decrypted data,
      Optional<Instant> takenAt,
      Instant now)
      throws IOException, InterruptedException {
    SkippedChecks checks = new SkippedChecks();
    data.problem().ifPresent(checks::add);
    Optional<Declarations> declared =
        checks
            .attempt(() -> DeclaredInCluster.read(api, comparison.target(), data.current()))
            .flatMap(found -> found);
    Optional<Replacement> fitted = fit(replacement, declared, data, checks);
    Optional<Consequences> consequences = Optional.empty();
    if (data.snapshot().isPresent() && oldCluster != OldCluster.RUNS) {
      Optional<OpenSnapshot> current =
          comparison.source() == ClusterComparison.Source.OTHER_CLUSTER
              ? Optional.empty()
              : data.current();
      consequences = checks.attempt(() -> Consequences.of(data.snapshot().get(), current, now));
    }
    Optional<TokenStatus> token =
        Optional.of(api.ownToken()).filter(own -> !own.equals(TokenStatus.UNKNOWN));
    List<Lease> expiring = consequences.map(found -> found.leases().expiring()).orElse(List.of());
    SnapshotCredentials credentials =
        new SnapshotCredentials(
            data.snapshot(), comparison.source(), oldCluster, takenAt, expiring);
    Optional<Access> access =
        checks.attempt(() -> Access.of(comparison, replacement, data, token, credentials));
    return new RestoreImpact(
        fitted.orElse(replacement),
        declared,
        fitted.isPresent(),
        consequences,
        access,
        ClusterSettings.compare(comparison, oldCluster, fitted.orElse(replacement), data, checks),
        data.snapshot().filter(OpenSnapshot::isAuthentic).isPresent(),
        checks.attempt(() -> backupIsNewer(comparison, data)).orElse(false),
        checks.reason());
  }

  /**
   * After an older version is reinstalled, the data still records the newer one. So does the
   * restored cluster, if the snapshot is from after that upgrade too.
   */
  private static boolean backupIsNewer(ClusterComparison comparison, Decrypted data)
      throws IOException {
    if (data.current().isEmpty() || data.snapshot().isEmpty()) {
      return false;
    }
    ServerVersion recorded = ServerVersion.of(data.current().get());
    return comparison.target().version().isOlderThan(recorded)
        && ServerVersion.of(data.snapshot().get()).isOlderThan(recorded);
  }

  private static Optional<Replacement> fit(
      Replacement replacement,
      Optional<Declarations> declared,
      Decrypted data,
      SkippedChecks checks)
      throws IOException, InterruptedException {
    if (!(replacement instanceof PlainRestore plain)) {
      return Optional.of(replacement);
    }
    Optional<OpenSnapshot> snapshot = data.snapshot();
    if (snapshot.isEmpty() || declared.isEmpty()) {
      return Optional.empty();
    }
    // Removing audit devices or plugins means sealing new checksums, which would make a forged
    // snapshot look authentic. So leave an unverified snapshot unchanged.
    if (!snapshot.get().isAuthentic()) {
      checks.add(
          "The CLI normally removes audit devices and plugins that conflict with the server's configuration file. It won't do so here, because the snapshot can't be checked for tampering.");
      return Optional.empty();
    }
    return checks.attempt(
        () -> plain.fittedTo(declared.get(), snapshot.get(), data.current(), checks));
  }

  /** Returns whether the snapshot was compared with the cluster's current data. */
  public boolean isCompared() {
    return consequences.filter(Consequences::isCompared).isPresent();
  }

  /**
   * Returns whether the snapshot may conflict with the audit devices or plugins in the
   * configuration file, which would keep every node from becoming active.
   */
  public boolean mayContradictDeclarations() {
    return !fitsDeclarations && declared.filter(Declarations::isEmpty).isEmpty();
  }
}
