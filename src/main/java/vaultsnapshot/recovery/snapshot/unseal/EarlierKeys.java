package vaultsnapshot.recovery.snapshot.unseal;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.catalog.ListedSnapshot;
import vaultsnapshot.core.catalog.SnapshotCatalog;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.core.s3.BucketObject;
import vaultsnapshot.recovery.snapshot.SnapshotOrigin;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/**
 * Compares the key of a snapshot's seal with that of earlier snapshots in the bucket.
 *
 * <p>With a seal such as AWS KMS, a snapshot names its key itself. So anybody who can write to the
 * bucket can add one that a key of their own opens. Keys that the user enters or names need no such
 * check.
 */
public record EarlierKeys(SnapshotCatalog catalog) {
  /**
   * Also compares with a snapshot from a day earlier, because the immediately preceding one could
   * be forged too.
   */
  private static final List<Duration> DISTANCES = List.of(Duration.ZERO, Duration.ofDays(1));

  /** What the comparison has found. */
  public sealed interface KeyHistory {}

  public record SameKey() implements KeyHistory {}

  public record NoEarlierSnapshot() implements KeyHistory {}

  public record OtherKey(SnapshotName earlier, Seal seal) implements KeyHistory {}

  /** The earlier snapshot is unreadable, which a forger can cause too. */
  public record UnknownKey(SnapshotName earlier, String reason) implements KeyHistory {}

  /** The earlier snapshots can't be listed. */
  public record NoListing(BucketException failure) implements KeyHistory {}

  /** Returns whether a snapshot with this seal needs the comparison. */
  public static boolean matterFor(Seal seal) {
    return seal.choosesItsKey();
  }

  /**
   * Compares the seal key of the snapshot at this S3 URI with that of earlier snapshots.
   *
   * @param seal the seal that will decrypt it. A forged archive can show another one at its
   *     beginning
   */
  public KeyHistory compare(String location, Seal seal) throws IOException, InterruptedException {
    List<ListedSnapshot> witnesses;
    try {
      witnesses = witnesses(catalog.list(), location);
    } catch (BucketException failure) {
      return new NoListing(failure);
    }
    if (witnesses.isEmpty()) {
      return new NoEarlierSnapshot();
    }
    KeyHistory history = new SameKey();
    for (ListedSnapshot earlier : witnesses) {
      try {
        Seal other = readSeal(earlier.name());
        if (!other.hasKeyOf(seal)) {
          return new OtherKey(earlier.name(), other);
        }
      } catch (ExplainedException unreadable) {
        // One unreadable snapshot must not hide a key mismatch with the other earlier snapshot.
        history = new UnknownKey(earlier.name(), unreadable.getMessage());
      }
    }
    return history;
  }

  /**
   * Selects the earlier snapshots to compare with. Uses S3's upload times, because anyone who can
   * write to the bucket can choose any object name.
   */
  List<ListedSnapshot> witnesses(List<ListedSnapshot> all, String location)
      throws IOException, InterruptedException {
    List<ListedSnapshot> fromThis =
        all.stream()
            .sorted(Comparator.comparing(ListedSnapshot::storedAt).reversed())
            .dropWhile(snapshot -> !location.endsWith("/" + snapshot.name().key()))
            .toList();
    List<ListedSnapshot> witnesses = new ArrayList<>();
    for (Duration distance : DISTANCES) {
      for (int i = 1; i < fromThis.size(); i++) {
        ListedSnapshot earlier = fromThis.get(i);
        if (!earlier.storedAt().plus(distance).isAfter(fromThis.getFirst().storedAt())
            && earlier.whyNotReadable(catalog).isEmpty()) {
          witnesses.add(earlier);
          break;
        }
      }
    }
    return witnesses.stream().distinct().toList();
  }

  private Seal readSeal(SnapshotName name) throws IOException, InterruptedException {
    Optional<BucketObject> version = catalog.find(name);
    if (version.isEmpty()) {
      throw new ExplainedException(
          "The snapshot was deleted from S3 while this command was running.");
    }
    try (InputStream archive = catalog.open(version.get())) {
      return SnapshotOrigin.readBeginning(archive).seal();
    }
  }
}
