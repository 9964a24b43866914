package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys.KeyHistory;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys.NoEarlierSnapshot;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys.NoListing;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys.OtherKey;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys.SameKey;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys.UnknownKey;

/**
 * Warns if a snapshot in the bucket has a different seal key than earlier snapshots, as found by
 * {@link EarlierKeys}.
 */
public final class SealKeyChange {
  private SealKeyChange() {}

  /**
   * Compares the snapshot's seal key with that of earlier snapshots. Returns a warning, which the
   * user must accept, if the keys differ or the comparison failed in a way that a forger could have
   * caused.
   */
  public static Optional<String> describe(CommandContext context, String location, Seal seal)
      throws IOException, InterruptedException {
    KeyHistory history = compare(context, location, seal);
    Optional<String> warning = warning(history, seal);
    // If listing the bucket is denied, print the warning without requiring consent. A forger with
    // write access to the bucket can't have removed the user's permission to list it.
    if (history instanceof NoListing(BucketException failure) && failure.status() == 403) {
      warning.ifPresent(context::warn);
      return Optional.empty();
    }
    return warning;
  }

  /**
   * Warns if earlier snapshots have a different seal key, or if the comparison failed. Returns
   * whether it printed a warning.
   */
  public static boolean warn(CommandContext context, String location, Seal seal)
      throws IOException, InterruptedException {
    Optional<String> warning = warning(compare(context, location, seal), seal);
    warning.ifPresent(context::warn);
    return warning.isPresent();
  }

  /**
   * Warns if earlier snapshots have a different seal key, or if the comparison failed. With a
   * different seal key, also fails unless a person at a terminal confirms.
   */
  public static void confirm(CommandContext context, String location, Seal seal)
      throws IOException, InterruptedException {
    KeyHistory history = compare(context, location, seal);
    warning(history, seal).ifPresent(context::warn);
    if (!(history instanceof OtherKey)) {
      return;
    }
    if (!context.terminal()) {
      throw new ExplainedException(
          "The snapshot wasn't used, because no option can accept another seal key. The cluster was not changed. Run the command on a terminal, where a person can answer. Or, if you trust the key, download the snapshot and pass the file:\n  aws s3 cp %s .%s"
              .formatted(Printable.shellWord(location), context.aws().typedOptions()));
    }
    if (!context.confirms("Use this snapshot?")) {
      throw new ExplainedException(
          "The snapshot wasn't used, and the cluster was not changed. To find another snapshot, run 'vault-snapshot list'.");
    }
  }

  private static KeyHistory compare(CommandContext context, String location, Seal seal)
      throws IOException, InterruptedException {
    if (!EarlierKeys.shouldBeCompared(seal) || !CatalogConnection.isAddress(location)) {
      return new SameKey();
    }
    KeyHistory history = new NoEarlierSnapshot();
    if (CatalogConnection.foreignKey(location).isEmpty()) {
      try (CatalogConnection store = CatalogConnection.openFor(context, location)) {
        history = new EarlierKeys(store.catalog()).compare(location, seal);
      }
    }
    if (history instanceof SameKey) {
      context.dialog().keyIsChecked(seal.keyId());
    }
    if (history instanceof NoEarlierSnapshot) {
      context.note(
          "This snapshot is sealed with the key %s. Check that the cluster you backed up used this seal key; the CLI has no earlier snapshot to confirm it. If the key is unfamiliar, the snapshot may be forged, so don't use it."
              .formatted(keyOf(seal)));
    }
    return history;
  }

  private static Optional<String> warning(KeyHistory history, Seal seal) {
    String failed = "The snapshot's seal key couldn't be compared with that of earlier snapshots";
    return switch (history) {
      case SameKey _, NoEarlierSnapshot _ -> Optional.empty();
      case OtherKey(SnapshotName earlier, Seal other) ->
          warning(
              "The snapshot is encrypted with a different seal key than an earlier snapshot",
              seal,
              "Earlier snapshot (%s): %s".formatted(earlier.key(), keyOf(other)));
      case UnknownKey(SnapshotName earlier, String reason) ->
          warning(failed, seal, "Earlier snapshot (%s): %s".formatted(earlier.key(), reason));
      case NoListing(BucketException failure) ->
          warning(failed, seal, "Earlier snapshots: " + failure.getMessage());
    };
  }

  private static Optional<String> warning(String finding, Seal seal, String earlier) {
    return Optional.of(
        """
        %s:
          This snapshot: %s
          %s
        Check that this snapshot's key is your cluster's. If it isn't, someone else uploaded the snapshot to the bucket.\
        """
            .formatted(finding, keyOf(seal), Printable.line(earlier)));
  }

  private static String keyOf(Seal seal) {
    return Printable.line(seal.keyId().isEmpty() ? seal.type() : seal.keyId());
  }
}
