package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.EnteredKeys;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;
import vaultsnapshot.recovery.snapshot.unseal.UnsealDialog;
import vaultsnapshot.recovery.snapshot.unseal.UnsealNotice;

/** Prompts for the keys that {@link SnapshotUnsealer} needs, and prints its notices. */
public record KeyDialog(CommandContext context) implements UnsealDialog {

  @Override
  public <T> T ask(KeyRequest request, EnteredKeys.KeyAttempt<T> attempt)
      throws IOException, InterruptedException {
    return new KeyPrompt(context, request).ask(attempt);
  }

  @Override
  public <T> Optional<T> askOrSkip(KeyRequest request, EnteredKeys.KeyAttempt<T> attempt)
      throws IOException, InterruptedException {
    return new KeyPrompt(context, request).askOrSkip(attempt);
  }

  @Override
  public void show(UnsealNotice notice) {
    if (notice instanceof UnsealNotice.UsesSpareKey
        || notice instanceof UnsealNotice.UsedSpareKeyAgain) {
      context.warn(noticeText(notice));
    } else if (notice instanceof UnsealNotice.UsesExternalKey(String name)) {
      context.printStderr(context.outputState().textKindForSealKey(name), noticeText(notice));
    } else {
      context.printStderr(noticeText(notice));
    }
  }

  private static String noticeText(UnsealNotice notice) {
    return switch (notice) {
      case UnsealNotice.UsesExternalKey(String name) ->
          "Decrypting with " + TerminalText.escapeLine(name);
      case UnsealNotice.NeedsOtherKeys(Instant takenAt) ->
          "The snapshot from %s was sealed with different keys, so the CLI needs those keys too."
              .formatted(takenAt);
      case UnsealNotice.NeedsOldStaticKey(Instant takenAt, String id) ->
          ("The snapshot from %s was sealed with the earlier static seal key '%s'. Enter"
                  + " that key to check the snapshot for tampering, or an empty line if you no"
                  + " longer have it.")
              .formatted(takenAt, TerminalText.escapeLine(id));
      case UnsealNotice.KmsFailed(String reason) -> reason;
      case UnsealNotice.UsesSpareKey(SealedSnapshot.Source source) ->
          "Decrypting %s without KMS, using the spare key that you saved earlier and your recovery keys. Without KMS, the snapshot can't be checked for tampering.%s"
              .formatted(TerminalText.escapeLine(source.location()), describeUploadTime(source));
      case UnsealNotice.UsedSpareKeyAgain(SealedSnapshot.Source source) ->
          "Decrypted this snapshot with the spare key and the recovery keys that you already entered. Without KMS, the snapshot can't be checked for tampering."
              + describeUploadTime(source);
      case UnsealNotice.RecoveryKeysReplaced(String creationTimesText) ->
          "The cluster's recovery keys appear to have changed. Enter the ones that were valid when you ran 'vault-snapshot spare-key' (%s). When KMS is available, run that command again to switch to the current keys."
              .formatted(creationTimesText);
    };
  }

  /** An attacker can't choose the upload time, unlike the object's name and metadata. */
  private static String describeUploadTime(SealedSnapshot.Source source) {
    if (source.storedAt().isEmpty()) {
      return "";
    }
    return " It was uploaded to S3 at %s. If that is much later than the time in its name, someone may have swapped the file, so don't trust the snapshot."
        .formatted(source.storedAt().get());
  }
}
