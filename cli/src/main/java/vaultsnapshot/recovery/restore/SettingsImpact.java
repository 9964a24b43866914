package vaultsnapshot.recovery.restore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.check.SourceClusterState;
import vaultsnapshot.recovery.restore.check.TargetWarning;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.edit.AuditDevices;
import vaultsnapshot.recovery.snapshot.edit.RootTokens;
import vaultsnapshot.recovery.snapshot.items.Autopilot;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * How a restore affects the cluster's own keys, audit devices and autopilot settings.
 *
 * @param revertsRotation whether new writes will use an encryption key that the cluster has retired
 * @param autopilot the source cluster's autopilot settings that a move doesn't bring along, by
 *     their names in the API
 */
public record SettingsImpact(
    List<TargetWarning> warnings, boolean revertsRotation, Map<String, String> autopilot) {

  static SettingsImpact compare(
      ClusterComparison comparison,
      SourceClusterState sourceState,
      RestorePayload payload,
      DecryptedSnapshots decrypted,
      OptionalChecks checks)
      throws IOException, InterruptedException {
    if (sourceState == SourceClusterState.RUNS && payload instanceof RewrittenRestore copy) {
      return new SettingsImpact(
          warningsForCopy(copy.rootTokens(), decrypted, checks), false, Map.of());
    }
    List<TargetWarning> warnings = new ArrayList<>();
    if (payload instanceof PlainRestore plain
        && !plain.keepsRecoveryKeys()
        && comparison.mayHaveOtherRecoveryKeys()) {
      warnings.add(new TargetWarning.OtherRecoveryKeys());
    }
    Map<String, String> autopilot = new TreeMap<>();
    if (decrypted.snapshot().isPresent() && decrypted.current().isPresent()) {
      OpenSnapshot snapshot = decrypted.snapshot().get();
      OpenSnapshot current = decrypted.current().get();
      checks
          .attempt(() -> AuditDevices.missingIn(snapshot, current))
          .filter(devices -> !devices.isEmpty())
          .map(TargetWarning.LostAuditDevices::new)
          .ifPresent(warnings::add);
      if (payload instanceof RewrittenRestore && !isSameCluster(comparison)) {
        checks.attempt(() -> Autopilot.differences(snapshot, current)).ifPresent(autopilot::putAll);
      }
    }
    return new SettingsImpact(
        warnings, isSameCluster(comparison) && wasRotated(comparison, decrypted), autopilot);
  }

  private static boolean isSameCluster(ClusterComparison comparison) {
    return comparison.source() != ClusterComparison.SourceRelation.OTHER_CLUSTER;
  }

  private static boolean wasRotated(ClusterComparison comparison, DecryptedSnapshots decrypted) {
    if (decrypted.snapshot().isPresent() && decrypted.current().isPresent()) {
      Keyring then = decrypted.snapshot().get().keyring();
      Keyring now = decrypted.current().get().keyring();
      // A copy has unrelated keys, so its rollback reverts no rotation.
      return !then.contains(now) && then.sharesKeyWith(now);
    }
    int term = comparison.snapshotOrigin().keyFingerprints().term();
    return term > 0 && term < comparison.target().keyFingerprints().term();
  }

  private static List<TargetWarning> warningsForCopy(
      RootTokens.KeptTokens kept, DecryptedSnapshots decrypted, OptionalChecks checks)
      throws IOException, InterruptedException {
    List<TargetWarning> warnings = new ArrayList<>();
    if (decrypted
        .current()
        .orElseThrow()
        .keyring()
        .sharesKeyWith(decrypted.snapshot().orElseThrow().keyring())) {
      warnings.add(new TargetWarning.OnceHadSourceKeys());
    }
    Seal ofSource = decrypted.snapshot().orElseThrow().sealKeys().rootKeySeal();
    if (checks
        .attempt(() -> decrypted.current().orElseThrow().sealKeys().opens(ofSource))
        .orElse(false)) {
      warnings.add(new TargetWarning.SharedSealKey());
    }
    if (kept.sharesOperatorToken()) {
      warnings.add(new TargetWarning.SharedToken());
    }
    if (kept.tokens().isEmpty()) {
      warnings.add(new TargetWarning.NoRootToken());
    }
    return warnings;
  }
}
