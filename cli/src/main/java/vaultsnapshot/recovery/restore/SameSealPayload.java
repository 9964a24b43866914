package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.IncomingSnapshot;
import vaultsnapshot.recovery.restore.send.Restore;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.ConfigFileDeclarations;
import vaultsnapshot.recovery.snapshot.edit.RewriteReport;
import vaultsnapshot.recovery.snapshot.edit.RewrittenArchive;

/**
 * Restores a snapshot that keeps its seal. Afterwards, the cluster has the snapshot's unseal keys
 * and tokens.
 *
 * @param keepsRecoveryKeys whether the CLI has ensured that the cluster's recovery keys stay valid
 * @param unsealKeys the keys for nodes that seal themselves; empty if the user didn't enter them
 */
public record SameSealPayload(
    IncomingSnapshot.SameSeal incomingSnapshot,
    IoSupplier<InputStream> archiveOpener,
    long sizeBytes,
    RewriteReport report,
    boolean keepsRecoveryKeys,
    List<byte[]> unsealKeys)
    implements RestorePayload {

  public SameSealPayload(
      IncomingSnapshot.SameSeal incomingSnapshot,
      IoSupplier<InputStream> archiveOpener,
      long sizeBytes,
      RewriteReport report,
      boolean keepsRecoveryKeys) {
    this(incomingSnapshot, archiveOpener, sizeBytes, report, keepsRecoveryKeys, List.of());
  }

  /** The caller zeroes the keys afterwards. */
  public SameSealPayload withUnsealKeys(List<byte[]> keys) {
    return new SameSealPayload(
        incomingSnapshot, archiveOpener, sizeBytes, report, keepsRecoveryKeys, keys);
  }

  /**
   * Returns this restore without the snapshot's audit devices and plugins that conflict with the
   * server's configuration file, and with the cluster's current recovery keys if possible.
   */
  SameSealPayload adaptedToTarget(
      ConfigFileDeclarations declarations,
      UnsealedSnapshot snapshot,
      Optional<UnsealedSnapshot> recoveryKeySource,
      BestEffortChecks checks)
      throws IOException {
    if (recoveryKeySource.isPresent() && incomingSnapshot.comparison().mayHaveOtherRecoveryKeys()) {
      try {
        return withAdaptation(
            declarations.adaptSnapshot(snapshot, recoveryKeySource), /* keepsRecoveryKeys= */ true);
      } catch (ExplainedException failure) {
        // The plan warns about the recovery keys. The conflicts must still be removed.
        checks.addSkipReason(failure.getMessage());
      }
    }
    return withAdaptation(
        declarations.adaptSnapshot(snapshot, Optional.empty()), /* keepsRecoveryKeys= */ false);
  }

  private SameSealPayload withAdaptation(
      ConfigFileDeclarations.Adaptation adaptation, boolean keepsRecoveryKeys) throws IOException {
    RewriteReport report = adaptation.report();
    if (adaptation.archive().isEmpty()) {
      return new SameSealPayload(
          incomingSnapshot, archiveOpener, sizeBytes, report, keepsRecoveryKeys, unsealKeys);
    }
    RewrittenArchive edited = adaptation.archive().get();
    return new SameSealPayload(
        incomingSnapshot, edited::open, edited.sizeBytes(), report, keepsRecoveryKeys, unsealKeys);
  }

  @Override
  public void restoreWith(Restore restore, IoRunnable beforeLastBytes)
      throws IOException, InterruptedException {
    ClusterComparison comparison = incomingSnapshot.comparison();
    boolean force = comparison.forcesNewCluster();
    restore.sendAndWait(archiveOpener, sizeBytes, force, beforeLastBytes);
    // The cluster's keys can unseal it, unless --new-cluster forced the snapshot's seal onto it.
    // Then only the user has the keys.
    if (!comparison.mayEndSealed()) {
      restore.unsealIfSealed(unsealKeys);
    }
  }
}
