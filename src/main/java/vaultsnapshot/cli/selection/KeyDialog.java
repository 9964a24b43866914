package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.EnteredKeys;
import vaultsnapshot.recovery.snapshot.seal.KeyRequest;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;
import vaultsnapshot.recovery.snapshot.unseal.UnsealDialog;
import vaultsnapshot.recovery.snapshot.unseal.UnsealNotice;

/** Asks for the keys that {@link SnapshotUnsealer} needs, and prints its notices. */
public record KeyDialog(CommandContext context) implements UnsealDialog {
  /**
   * Returns what decrypts a command's snapshots. The caller closes it.
   *
   * @param spareKey a file to use instead of the spare keys in the bucket
   */
  public static SnapshotUnsealer unsealer(CommandContext context, Optional<Path> spareKey)
      throws InvalidInputException {
    return new SnapshotUnsealer(
        new KeyDialog(context),
        SpareKeySearch.of(context, spareKey),
        context.environment().variables());
  }

  @Override
  public <T> T ask(KeyRequest request, EnteredKeys.Opener<T> opener)
      throws IOException, InterruptedException {
    return new KeyPrompt(context, request).ask(opener);
  }

  @Override
  public <T> Optional<T> askOrSkip(KeyRequest request, EnteredKeys.Opener<T> opener)
      throws IOException, InterruptedException {
    return new KeyPrompt(context, request).askOrSkip(opener);
  }

  @Override
  public void show(UnsealNotice notice) {
    if (notice instanceof UnsealNotice.HasTwoKeys
        || notice instanceof UnsealNotice.NotChecked
        || notice instanceof UnsealNotice.UsesSpareKey
        || notice instanceof UnsealNotice.UsedSpareKeyAgain) {
      context.warn(text(notice));
    } else {
      context.note(text(notice));
    }
  }

  private static String text(UnsealNotice notice) {
    return switch (notice) {
      case UnsealNotice.UsesServiceKey(String name) -> "Decrypting with " + Printable.line(name);
      case UnsealNotice.HasTwoKeys _ ->
          "The snapshot's checksums are sealed with another key than its data. If the cluster never had both keys, the snapshot is forged.";
      case UnsealNotice.NotChecked(Seal seal) ->
          "The snapshot isn't checked for forgery, because the key of its seal '%s' isn't available. If the cluster never had that seal and key, the snapshot is forged."
              .formatted(Printable.line((seal.type() + " " + seal.keyId()).strip()));
      case UnsealNotice.NeedsOtherKeys(Instant takenAt) ->
          "The snapshot of %s needs other keys.".formatted(takenAt);
      case UnsealNotice.NeedsFormerKey(Instant takenAt, String id) ->
          "The snapshot of %s was sealed with the earlier static seal key '%s'. Enter that key to check the snapshot, or an empty line if you no longer have it."
              .formatted(takenAt, Printable.line(id));
      case UnsealNotice.KmsFailed(String reason) -> reason;
      case UnsealNotice.UsesSpareKey(SealedSnapshot.Source source) ->
          "Using a spare key for the snapshot %s. It can't show whether the snapshot was forged.%s"
              .formatted(Printable.line(source.location()), describeStoring(source));
      case UnsealNotice.UsedSpareKeyAgain(SealedSnapshot.Source source) ->
          "Opened with a spare key, and not checked for forgery." + describeStoring(source);
      case UnsealNotice.RecoveryKeysReplaced(String times) ->
          "The cluster's recovery keys may have been replaced. Use the keys that were valid when a spare key was created: %s. While KMS works, create one for the present keys with 'vault-snapshot spare-key'."
              .formatted(times);
    };
  }

  /** A writer can choose an object's name and metadata, but not this time. */
  private static String describeStoring(SealedSnapshot.Source source) {
    if (source.storedAt().isEmpty()) {
      return "";
    }
    return " S3 stored this object at %s. If that is much later than its backup ran, don't trust it."
        .formatted(source.storedAt().get());
  }
}
