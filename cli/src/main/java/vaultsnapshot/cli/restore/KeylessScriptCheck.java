package vaultsnapshot.cli.restore;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.restore.RestoreImpact;
import vaultsnapshot.recovery.restore.RestorePlan;
import vaultsnapshot.recovery.restore.check.TargetWarning;
import vaultsnapshot.recovery.snapshot.edit.ConfigFileDeclarations;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/**
 * Stops a script that would restore a snapshot without decrypting it, if decrypting would avert a
 * harm of which the plan can only warn. A person who is asked for the host name has read that
 * warning, and may lack the keys. Nothing stops for a seal that the CLI can't open.
 */
record KeylessScriptCheck(CommandContext context, RestoreArguments arguments, RestorePlan plan) {

  void requireNoAvoidableHarm() throws ExplainedException {
    boolean willAskPerson = context.isInteractive() && arguments.confirmedHost().isEmpty();
    List<String> harms = avoidableHarms();
    Optional<String> remedy = howToDecrypt();
    if (willAskPerson || harms.isEmpty() || remedy.isEmpty()) {
      return;
    }
    String command =
        snapshotSeal().needsEnteredKeys() && !arguments.decrypt()
            ? arguments.typedLineWith("--decrypt").retryText("With the keys, run:", context)
            : "";
    throw new ExplainedException(
        "%s The cluster was not changed. The CLI can prevent that if it decrypts the snapshot, so %s. To accept the risk instead, run the command on a terminal, without --confirm.%s"
            .formatted(String.join(" ", harms), remedy.get(), command));
  }

  private List<String> avoidableHarms() {
    List<String> harms = new ArrayList<>();
    if (plan.warnings()
        .contains(new TargetWarning.RecoveryKeysDiffer(/* isUndecryptedRekey= */ true))) {
      harms.add(
          "This restore would make retired recovery keys valid again, and the current ones would stop working.");
    }
    if (needsUntestedKeyVersion()) {
      harms.add(
          "The seal's key was rotated, and the snapshot needs another version of it. If that version is disabled, the cluster stays sealed at its next start.");
      // A rotation re-encrypts the recovery key, which hides whether there was a rekey too.
      if (plan.warnings().stream().anyMatch(TargetWarning.RecoveryKeysDiffer.class::isInstance)) {
        harms.add("If the recovery keys were replaced too, the retired ones work again.");
      }
    }
    if (mayConflictWithDeclaredAuditDevice()) {
      harms.add(
          "The audit devices have changed since the snapshot. If the snapshot's devices conflict with OpenBao's configuration file, no node becomes active after this restore.");
    }
    return harms;
  }

  /** With {@code --new-cluster}, no data is at risk, and the node's seal can still be changed. */
  private boolean needsUntestedKeyVersion() {
    return !arguments.forcesNewCluster()
        && plan.target().seal().hasOtherKeyVersionThan(snapshotSeal())
        && plan.warnings().stream().anyMatch(TargetWarning.OldSealKey.class::isInstance);
  }

  private boolean mayConflictWithDeclaredAuditDevice() {
    RestoreImpact impact = plan.impact();
    // If the token can't read the declarations, there may be some.
    boolean mayDeclareDevices =
        impact.declarations().map(ConfigFileDeclarations::hasAuditDevices).orElse(true);
    return mayDeclareDevices && impact.settingsImpact().hasUndecryptedAuditChange();
  }

  /** Returns nothing if no key or permission would help. */
  private Optional<String> howToDecrypt() {
    Seal seal = snapshotSeal();
    // The CLI can read neither the key's ID nor the data in Vault Enterprise's format.
    if (seal.keyId().isEmpty() && !seal.isShamir()) {
      return Optional.empty();
    }
    if (seal.needsEnteredKeys() && arguments.decrypt()) {
      return Optional.of("fix what the plan reports under 'Unchecked'");
    }
    return switch (seal.type()) {
      case "shamir" -> Optional.of("add --decrypt, and pass the unseal keys on standard input");
      case "static" -> Optional.of("add --decrypt, and pass the seal key on standard input");
      case "awskms" ->
          Optional.of("give your AWS credentials kms:Decrypt on " + seal.describeKey());
      case "transit" ->
          Optional.of(
              "set VAULT_TRANSIT_SEAL_ADDR, VAULT_TRANSIT_SEAL_KEY_NAME, and VAULT_TRANSIT_SEAL_TOKEN with a token that may use the key (docs/recover/keys.md#transit)");
      default -> Optional.empty();
    };
  }

  private Seal snapshotSeal() {
    return plan.comparison().snapshotOrigin().seal();
  }
}
