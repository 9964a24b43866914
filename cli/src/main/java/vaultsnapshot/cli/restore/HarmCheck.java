package vaultsnapshot.cli.restore;

import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.restore.RestorePlan;
import vaultsnapshot.recovery.restore.check.TargetWarning;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/**
 * Decides for each warning of {@code restore} whether it is information, or harm that nobody asked
 * for and that stops the restore. The switches have no default, so a new warning needs a decision.
 */
record HarmCheck(CommandContext context, RestoreArguments arguments, RestorePlan plan) {

  void requireNoUnrequestedHarm() throws ExplainedException {
    Optional<String> refusal =
        Stream.concat(
                Stream.of(PlanWarning.values()).map(HarmCheck::refusalIfApplies),
                plan.warnings().stream().map(this::refusalFor))
            .flatMap(Optional::stream)
            .findFirst();
    if (refusal.isPresent()) {
      throw new ExplainedException(refusal.get());
    }
  }

  private static Optional<String> refusalIfApplies(PlanWarning warning) {
    return switch (warning) {
      // The user has chosen --copy, --move or --new-cluster, and confirms the target's name.
      case OTHER_CLUSTER, COMPATIBILITY -> Optional.empty();
      // Without the keys, the CLI can't know whether the snapshot has a conflict.
      case CONFIG_CONFLICT -> Optional.empty();
      // This harms only if the retired key was exposed, which no snapshot shows.
      case REVERTED_KEY_ROTATION -> Optional.empty();
      // No restore can avoid these, and the result has the steps that follow from them.
      case SELF_SEALED_NAMESPACES, SHARED_ADDRESS, UNAVAILABLE_NODES -> Optional.empty();
    };
  }

  private Optional<String> refusalFor(TargetWarning warning) {
    return switch (warning) {
      // A person who is asked for the host name has read the warning, and may lack the seal's key.
      case TargetWarning.RecoveryKeysDiffer(boolean isUndecryptedRekey) ->
          isUndecryptedRekey && !willAskPerson() ? retiredRecoveryKeysRefusal() : Optional.empty();
      // TargetCheck has already refused the cases in which the harm is certain.
      case TargetWarning.Downgrade _, TargetWarning.LargeMountTable _, TargetWarning.OldSealKey _ ->
          Optional.empty();
      // These are unproven risks, and a failed upload changes nothing.
      case TargetWarning.MixedVersions _,
          TargetWarning.UntestedServer _,
          TargetWarning.UntestedSnapshot _,
          TargetWarning.SlowUpload _,
          TargetWarning.UnmeasuredUpload _ ->
          Optional.empty();
      // The user asked for the snapshot's state, which includes these settings.
      case TargetWarning.LostAuditDevices _, TargetWarning.NonVotersDiffer _ -> Optional.empty();
      // These describe how the target of a copy was set up before the restore.
      case TargetWarning.SharedKeyring _,
          TargetWarning.SharedSealKey _,
          TargetWarning.SharedRootToken _,
          TargetWarning.NoRootToken _ ->
          Optional.empty();
    };
  }

  private boolean willAskPerson() {
    return context.isInteractive() && arguments.confirmedHost().isEmpty();
  }

  /**
   * Returns nothing for a seal that the CLI can't open, because no key or permission would help.
   */
  private Optional<String> retiredRecoveryKeysRefusal() {
    Seal seal = plan.comparison().snapshotOrigin().seal();
    Optional<String> remedy =
        switch (seal.type()) {
          case "static" -> Optional.of("add --decrypt, and pass the seal key on standard input");
          case "awskms" ->
              Optional.of("give your AWS credentials kms:Decrypt on " + seal.describeKey());
          case "transit" ->
              Optional.of(
                  "set the variables in docs/recover/keys.md#transit, with a token that may use the key");
          default -> Optional.empty();
        };

    return remedy
        // The CLI can read neither the key's ID nor the data in Vault Enterprise's format.
        .filter(_ -> !seal.keyId().isEmpty())
        .map(text ->
            "This restore would make retired recovery keys valid again, and the current ones would stop working. The cluster was not changed. The CLI keeps the current keys if it can decrypt the snapshot, so %s. To accept the retired keys instead, run the command on a terminal, without --confirm.%s"
                .formatted(
                    text,
                    arguments
                        .typedLineWith("--decrypt")
                        .retryText("With the seal's key, run:", context)));
  }
}
