package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.RestorePurpose;
import vaultsnapshot.recovery.restore.check.TargetWarning;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.AuditDevices;
import vaultsnapshot.recovery.snapshot.edit.RootTokens;
import vaultsnapshot.recovery.snapshot.items.Autopilot;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * How a restore affects the target cluster's keys, audit devices and autopilot settings.
 *
 * @param revertsKeyRotation whether new writes will use an encryption key that the cluster retired
 * @param hasUndecryptedAuditChange whether the audit devices have changed since the snapshot, and
 *     only its keys could show how
 * @param lostAutopilotSettings the source's autopilot settings that a move doesn't bring along, by
 *     their names in the API. A move rewrites another cluster's snapshot, without {@code --copy}
 */
public record ServerSettingsImpact(
    List<TargetWarning> warnings,
    boolean revertsKeyRotation,
    boolean hasUndecryptedAuditChange,
    Map<String, String> lostAutopilotSettings) {

  static ServerSettingsImpact compare(
      ClusterComparison comparison,
      RestorePurpose purpose,
      RestorePayload payload,
      DecryptedSnapshots decrypted,
      BestEffortChecks checks)
      throws IOException, InterruptedException {
    if (purpose == RestorePurpose.TEST_COPY && payload instanceof RewrittenPayload copy) {
      return new ServerSettingsImpact(
          warningsForCopy(copy.keptTokens(), decrypted, checks),
          /* revertsKeyRotation= */ false,
          /* hasUndecryptedAuditChange= */ false,
          Map.of());
    }
    List<TargetWarning> warnings = new ArrayList<>();
    if (purpose == RestorePurpose.MOVE_WITH_NEW_KEYS && hasSameSealKey(decrypted, checks)) {
      warnings.add(new TargetWarning.ReusedSealKey());
    }
    if (payload instanceof SameSealPayload sameSeal
        && !sameSeal.keepsRecoveryKeys()
        && comparison.mayHaveOtherRecoveryKeys()) {
      // After its seal's key is rotated, a server re-encrypts the same recovery key.
      boolean isRekey =
          comparison.target().seal().keyId().equals(comparison.snapshotOrigin().seal().keyId());
      warnings.add(new TargetWarning.RecoveryKeysDiffer(isRekey && decrypted.source().isEmpty()));
    }
    Map<String, String> lostAutopilotSettings = new TreeMap<>();
    if (decrypted.source().isPresent() && decrypted.target().isPresent()) {
      UnsealedSnapshot source = decrypted.source().get();
      UnsealedSnapshot target = decrypted.target().get();
      checks
          .runOrSkip(() -> AuditDevices.describeLostByRestore(source, target))
          .filter(devices -> !devices.isEmpty())
          .map(TargetWarning.LostAuditDevices::new)
          .ifPresent(warnings::add);
      if (payload instanceof RewrittenPayload && !mayBeSameCluster(comparison)) {
        checks
            .runOrSkip(() -> Autopilot.differingSettings(source, target))
            .ifPresent(lostAutopilotSettings::putAll);
      }
    }
    return new ServerSettingsImpact(
        warnings,
        mayBeSameCluster(comparison) && wasKeyRotated(comparison, decrypted),
        decrypted.source().isEmpty() && comparison.hasOtherAuditDevices(),
        lostAutopilotSettings);
  }

  private static boolean mayBeSameCluster(ClusterComparison comparison) {
    return comparison.sourceRelation() != ClusterComparison.SourceRelation.OTHER_CLUSTER;
  }

  private static boolean wasKeyRotated(ClusterComparison comparison, DecryptedSnapshots decrypted) {
    if (decrypted.source().isPresent() && decrypted.target().isPresent()) {
      Keyring sourceKeyring = decrypted.source().get().keyring();
      Keyring targetKeyring = decrypted.target().get().keyring();
      // Unrelated keyrings, as when rolling back an earlier restore --copy, show no rotation.
      return !sourceKeyring.hasAllKeysOf(targetKeyring)
          && sourceKeyring.sharesKeyWith(targetKeyring);
    }
    int term = comparison.snapshotOrigin().keyFingerprints().keyringTerm();
    // Each rotation raises the term, which is 0 if unknown.
    return term > 0 && term < comparison.target().keyFingerprints().keyringTerm();
  }

  /** Only for a rewritten snapshot, for which both snapshots are decrypted. */
  private static boolean hasSameSealKey(DecryptedSnapshots decrypted, BestEffortChecks checks)
      throws IOException, InterruptedException {
    UnsealedSnapshot target = decrypted.target().orElseThrow();
    Seal sourceSeal = decrypted.source().orElseThrow().sealKeys().rootKeySeal();
    return checks.runOrSkip(() -> target.sealKeys().canDecryptBlobOf(sourceSeal)).orElse(false);
  }

  private static List<TargetWarning> warningsForCopy(
      RootTokens.KeptTokens keptTokens, DecryptedSnapshots decrypted, BestEffortChecks checks)
      throws IOException, InterruptedException {
    List<TargetWarning> warnings = new ArrayList<>();
    // A copy is always rewritten, which requires both snapshots.
    UnsealedSnapshot target = decrypted.target().orElseThrow();
    UnsealedSnapshot source = decrypted.source().orElseThrow();
    if (target.keyring().sharesKeyWith(source.keyring())) {
      warnings.add(new TargetWarning.SharedKeyring());
    }
    if (hasSameSealKey(decrypted, checks)) {
      warnings.add(new TargetWarning.SharedSealKey());
    }
    if (keptTokens.sharesOperatorToken()) {
      warnings.add(new TargetWarning.SharedRootToken());
    }
    if (keptTokens.tokens().isEmpty()) {
      warnings.add(new TargetWarning.NoRootToken());
    }
    return warnings;
  }
}
