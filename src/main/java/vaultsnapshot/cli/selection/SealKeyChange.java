package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.history.HistoryFile;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys.NoEarlierSnapshot;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys.NoListing;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys.OtherKey;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys.SameKey;
import vaultsnapshot.recovery.snapshot.unseal.EarlierKeys.UnknownKey;

/**
 * Warns if a snapshot has a different seal key than earlier snapshots, as found by {@link
 * EarlierKeys} or, with {@code --history}, by {@link SealWitnesses}.
 */
public final class SealKeyChange {
  private static final String DIFFERS =
      "The snapshot is encrypted with a different seal key than an earlier snapshot";
  private static final String FAILED =
      "The snapshot's seal key couldn't be compared with that of earlier snapshots";

  private enum Outcome {
    SAME_KEY,
    /** Nothing confirms the key, and nothing speaks against it. */
    UNCONFIRMED,
    OTHER_KEY,
    /** The comparison failed in a way that a forger could have caused. */
    UNKNOWN,
    /**
     * A forger with write access to the bucket can't have removed the user's permission to list it.
     */
    LISTING_DENIED
  }

  private record Comparison(Outcome outcome, Optional<String> warning) {
    Comparison(Outcome outcome) {
      this(outcome, Optional.empty());
    }
  }

  private SealKeyChange() {}

  /**
   * Compares the snapshot's seal key with that of earlier snapshots. Returns a warning, which the
   * user must accept, if the keys differ or the comparison failed in a way that a forger could have
   * caused.
   */
  public static Optional<String> describe(CommandContext context, String location, Seal seal)
      throws IOException, InterruptedException {
    Comparison comparison = compare(context, location, seal);
    if (comparison.outcome() == Outcome.LISTING_DENIED) {
      comparison.warning().ifPresent(context::warn);
      return Optional.empty();
    }
    return comparison.warning();
  }

  /**
   * Warns if earlier snapshots have a different seal key, or if the comparison failed. Returns
   * whether it printed a warning.
   */
  public static boolean warn(CommandContext context, String location, Seal seal)
      throws IOException, InterruptedException {
    Optional<String> warning = compare(context, location, seal).warning();
    warning.ifPresent(context::warn);
    return warning.isPresent();
  }

  /**
   * Warns if earlier snapshots have a different seal key, or if the comparison failed. With a
   * different seal key, also fails unless a person at a terminal confirms.
   */
  public static void confirm(CommandContext context, String location, Seal seal)
      throws IOException, InterruptedException {
    Comparison comparison = compare(context, location, seal);
    comparison.warning().ifPresent(context::warn);
    if (comparison.outcome() != Outcome.OTHER_KEY) {
      return;
    }
    if (!context.terminal()) {
      throw new ExplainedException(
          "The snapshot wasn't used, because no option can accept another seal key. The cluster was not changed. Run the command on a terminal, where a person can answer. Or, if you trust the key, "
              + (CatalogConnection.isAddress(location)
                  ? "download the snapshot and pass the file:\n  aws s3 cp %s .%s"
                      .formatted(Printable.shellWord(location), context.aws().typedOptions())
                  : "pass the file without --history:\n  " + Printable.shellWord(location)));
    }
    if (!context.confirms(question(location))) {
      throw new ExplainedException(
          "The snapshot wasn't used, and the cluster was not changed. To find another snapshot, run 'vault-snapshot list%s'."
              .formatted(context.history().typedOption()));
    }
  }

  /** Returns the question that follows the warning. No plan has named the snapshot by then. */
  public static String question(String location) {
    return "Snapshot: %s\nUse this snapshot?".formatted(Printable.line(location));
  }

  private static Comparison compare(CommandContext context, String location, Seal seal)
      throws IOException, InterruptedException {
    if (!EarlierKeys.shouldBeCompared(seal)) {
      return new Comparison(Outcome.SAME_KEY);
    }
    Optional<ExternalHistory> folder = ExternalHistory.containing(context, location);
    if (folder.isEmpty() && !CatalogConnection.isAddress(location)) {
      return new Comparison(Outcome.SAME_KEY);
    }
    Comparison comparison =
        folder.isPresent()
            ? compareInFolder(folder.get(), location, seal)
            : compareInCatalog(context, location, seal);
    if (comparison.outcome() == Outcome.SAME_KEY) {
      context.dialog().keyIsChecked(seal.keyId());
    }
    if (comparison.outcome() == Outcome.UNCONFIRMED) {
      context.note(
          "This snapshot is sealed with the key %s. Check that the cluster you backed up used this seal key; %s. If the key is unfamiliar, the snapshot may be forged, so don't use it."
              .formatted(
                  keyOf(seal),
                  CatalogConnection.isAddress(location)
                      ? "the CLI has no earlier snapshot to confirm it"
                      : "other files in a directory can't confirm it"));
    }
    return comparison;
  }

  private static Comparison compareInCatalog(CommandContext context, String location, Seal seal)
      throws IOException, InterruptedException {
    if (CatalogConnection.foreignKey(location).isPresent()) {
      return new Comparison(Outcome.UNCONFIRMED);
    }
    try (CatalogConnection store = CatalogConnection.openFor(context, location)) {
      return switch (new EarlierKeys(store.catalog()).compare(location, seal)) {
        case SameKey _ -> new Comparison(Outcome.SAME_KEY);
        case NoEarlierSnapshot _ -> new Comparison(Outcome.UNCONFIRMED);
        case OtherKey(SnapshotName earlier, Seal other) -> otherKey(seal, earlier.key(), other);
        case UnknownKey(SnapshotName earlier, String reason) ->
            unknownKey(seal, earlier.key(), reason);
        case NoListing(BucketException failure) -> noListing(seal, failure);
      };
    }
  }

  private static Comparison compareInFolder(ExternalHistory folder, String location, Seal seal)
      throws IOException, InterruptedException {
    SealWitnesses witnesses = new SealWitnesses(folder);
    List<HistoryFile> files;
    try {
      files = witnesses.of(location);
    } catch (BucketException failure) {
      return noListing(seal, failure);
    }
    // Whoever can add a file to a directory can also forge its neighbors and their times.
    boolean canConfirm = !files.isEmpty() && folder.address().isInS3();
    Comparison comparison = new Comparison(canConfirm ? Outcome.SAME_KEY : Outcome.UNCONFIRMED);
    for (HistoryFile file : files) {
      try {
        Seal other = witnesses.readSeal(file);
        if (!other.hasKeyOf(seal)) {
          return folder.address().isInS3()
              ? otherKey(seal, file.name(), other)
              : new Comparison(
                  Outcome.OTHER_KEY,
                  warning(
                      "The snapshot is encrypted with a different seal key than its neighbor",
                      seal,
                      "Its neighbor (%s): %s".formatted(file.name(), keyOf(other))));
        }
      } catch (ExplainedException unreadable) {
        comparison = unknownKey(seal, file.name(), unreadable.getMessage());
      }
    }
    return comparison;
  }

  private static Comparison otherKey(Seal seal, String earlier, Seal other) {
    return new Comparison(
        Outcome.OTHER_KEY,
        warning(DIFFERS, seal, "Earlier snapshot (%s): %s".formatted(earlier, keyOf(other))));
  }

  private static Comparison unknownKey(Seal seal, String earlier, String reason) {
    return new Comparison(
        Outcome.UNKNOWN,
        warning(FAILED, seal, "Earlier snapshot (%s): %s".formatted(earlier, reason)));
  }

  private static Comparison noListing(Seal seal, BucketException failure) {
    return new Comparison(
        failure.status() == 403 ? Outcome.LISTING_DENIED : Outcome.UNKNOWN,
        warning(FAILED, seal, "Earlier snapshots: " + failure.getMessage()));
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
