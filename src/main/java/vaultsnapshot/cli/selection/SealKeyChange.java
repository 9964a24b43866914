package vaultsnapshot.cli.selection;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Deadlines;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.snapshot.SnapshotOrigin;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/**
 * Compares the key of a snapshot's seal with that of earlier snapshots.
 *
 * <p>With a seal such as AWS KMS, a snapshot names its key itself. So anybody who can write to the
 * bucket can add one that a key of their own opens. Keys that the user enters or names need no such
 * check.
 */
public final class SealKeyChange {
  /** The snapshot just before can be a forgery too, so one of the day before counts as well. */
  private static final List<Duration> DISTANCES = List.of(Duration.ZERO, Duration.ofDays(1));

  private SealKeyChange() {}

  /**
   * Returns a warning if the snapshot comes from the bucket, and earlier ones have another key.
   *
   * @param seal the one that will decrypt it. A forged archive can show another one at its
   *     beginning
   */
  public static Optional<String> describe(CommandContext context, String location, Seal seal)
      throws IOException, InterruptedException {
    if (!seal.choosesItsKey() || !CatalogConnection.isAddress(location)) {
      return Optional.empty();
    }
    try (CatalogConnection store = CatalogConnection.openFor(context, location)) {
      List<ListedSnapshot> all =
          CatalogConnection.foreignKey(location).isPresent()
              ? List.of()
              : earlier(store.catalog().list(), location);
      if (all.isEmpty()) {
        context.note(
            "There is no earlier snapshot to compare the key with. Check that the key below is your cluster's.");
      }
      for (ListedSnapshot earlier : all) {
        Optional<String> other = otherKey(store, earlier, seal);
        if (other.isPresent()) {
          return Optional.of(
              """
              The snapshot is encrypted with another key than an earlier one:
                This snapshot: %s
                %s: %s
              If this isn't your cluster's key, somebody else has put the snapshot into the bucket.\
              """
                  .formatted(
                      Printable.line(seal.keyId()),
                      earlier.name().key(),
                      Printable.line(other.get())));
        }
      }
    }
    return Optional.empty();
  }

  /** Uses the times at which S3 stored the objects, because a writer can choose any name. */
  static List<ListedSnapshot> earlier(List<ListedSnapshot> newestFirst, String location) {
    List<ListedSnapshot> fromThis =
        newestFirst.stream()
            .sorted(Comparator.comparing(ListedSnapshot::storedAt).reversed())
            .dropWhile(snapshot -> !location.endsWith("/" + snapshot.name().key()))
            .toList();
    return DISTANCES.stream()
        .flatMap(distance ->
            fromThis.stream()
                .skip(1)
                .filter(snapshot -> !snapshot.isArchived())
                .filter(snapshot ->
                    !snapshot.storedAt().plus(distance).isAfter(fromThis.getFirst().storedAt()))
                .limit(1))
        .distinct()
        .toList();
  }

  private static Optional<String> otherKey(
      CatalogConnection store, ListedSnapshot earlier, Seal seal)
      throws IOException, InterruptedException {
    try (InputStream in =
        SnapshotInBucket.select(store, earlier.name().key()).open(Deadlines.lookUp())) {
      Seal other = SnapshotOrigin.readBeginning(in).seal();
      return other.hasKeyOf(seal)
          ? Optional.empty()
          : Optional.of(other.keyId().isEmpty() ? other.type() : other.keyId());
    } catch (ExplainedException unreadable) {
      return Optional.of("unknown. " + unreadable.getMessage());
    }
  }
}
