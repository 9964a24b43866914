package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;
import vaultsnapshot.recovery.trust.CheckResult;
import vaultsnapshot.recovery.trust.SnapshotGate;
import vaultsnapshot.recovery.trust.SnapshotPurpose;
import vaultsnapshot.recovery.trust.TrustCheckDialog;

/** Reports a snapshot's checks. In a dry run, {@code mayAsk} is false, and it warns instead. */
public record TrustCheckPrompts(CommandContext context, SnapshotPurpose purpose, boolean mayAsk)
    implements TrustCheckDialog {
  /** Returns the gate through which the command opens its snapshots. The caller closes it. */
  public SnapshotGate createGate(Optional<Path> spareKeyFile) throws InvalidInputException {
    return new SnapshotGate(
        purpose,
        this,
        new SnapshotUnsealer(
            new KeyDialog(context),
            SpareKeySearch.of(context, spareKeyFile),
            context.sealCredentials()));
  }

  @Override
  public void warn(Note warning) {
    switch (warning.code()) {
      // The plan prints these.
      case SnapshotWarning.OTHER_CLUSTER, PlanNotice.UNPROVEN_CLUSTER_ID -> {}
      // The prompt for the recovery keys has said this.
      case SnapshotWarning.SPARE_KEY_USED -> {}
      // Selecting a snapshot by its time may have found these already.
      case SnapshotWarning.RAFT_INDEX_DROPS,
          SnapshotWarning.SEVERAL_CLUSTERS,
          SnapshotWarning.OTHER_NODES ->
          context.warnOnce(TrustCheckTexts.warningText(warning));
      // Nothing points to a forgery here, so the text isn't highlighted.
      case SnapshotWarning.SEAL_KEY_UNCONFIRMED -> context.printStderr(textToPrintNow(warning));
      default -> context.warn(textToPrintNow(warning));
    }
  }

  /** Marks the text as printed, so the plan omits it. Unlike warnOnce, it keeps repeats. */
  private String textToPrintNow(Note warning) {
    String text = TrustCheckTexts.warningText(warning);
    context.outputState().markPrintedIfNew(text);
    return text;
  }

  @Override
  public void requireConfirmation(String location, Note warning)
      throws IOException, InterruptedException {
    // Name the snapshot, because this question precedes the plan.
    String question =
        "Snapshot: %s\nUse this snapshot?".formatted(TerminalText.escapeLine(location));
    if (!mayAsk) {
      warn(warning);
    } else if (purpose == SnapshotPurpose.RESTORE) {
      warn(warning);
      confirmOtherSealKey(location, question);
    } else if (!context.askYesOrNo(textToPrintNow(warning) + "\n" + question)) {
      throw new ExplainedException("The snapshot wasn't used. Choose another one with --snapshot.");
    }
  }

  /** A different seal key is the only warning that {@code restore} asks the user to confirm. */
  private void confirmOtherSealKey(String location, String question)
      throws IOException, InterruptedException {
    if (!context.isInteractive()) {
      throw new ExplainedException(
          "The snapshot wasn't used, because no option can accept another seal key. The cluster was not changed. Run the command on a terminal, where a person can answer. Or, if you trust the key, "
              + (BucketConnection.isS3Uri(location)
                  ? "download the snapshot and pass the file:\n  aws s3 cp %s .%s"
                      .formatted(
                          TerminalText.shellQuote(location), context.aws().optionsToSuggest())
                  : "pass the file without --history:\n  " + TerminalText.shellQuote(location)));
    }
    if (!context.askYesOrNo(question)) {
      throw new ExplainedException(
          "The snapshot wasn't used, and the cluster was not changed. To find another snapshot, run 'vault-snapshot list%s'."
              .formatted(context.historyOption().commandSuffix()));
    }
  }

  @Override
  public ExplainedException refusalError(String location, CheckResult result) {
    return new ExplainedException(TrustCheckTexts.refusalMessage(location, result));
  }

  @Override
  public void onSealKeyVerified(Seal seal) {
    // Compact output names a verified key only in a plan's details. Read-only commands have none.
    if (purpose != SnapshotPurpose.READ) {
      context.outputState().markSealKeyVerified(seal.keyId());
    }
  }
}
