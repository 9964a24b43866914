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
 * Detects a forged snapshot by comparing its seal key with that of earlier snapshots in the S3
 * bucket.
 *
 * <p>With a seal such as AWS KMS, the snapshot itself names the key that decrypts it. Anybody who
 * can write to the S3 bucket can therefore add a snapshot that is sealed with their own KMS key.
 * Seal keys that the user enters or configures need no such check.
 */
public record EarlierKeys(SnapshotCatalog catalog) {
  /**
   * The minimum time between the checked snapshot and each earlier snapshot that it is compared
   * with. The immediately preceding snapshot could be forged too, so a snapshot from a day earlier
   * is also compared.
   */
  private static final List<Duration> DISTANCES = List.of(Duration.ZERO, Duration.ofDays(1));

  /** The result of comparing a snapshot's seal key with that of earlier snapshots. */
  public sealed interface KeyHistory {}

  public record SameKey() implements KeyHistory {}

  public record NoEarlierSnapshot() implements KeyHistory {}

  public record OtherKey(SnapshotName earlier, Seal seal) implements KeyHistory {}

  /**
   * The seal key of an earlier snapshot can't be read. A forger could have caused that, so it
   * doesn't count as a match.
   */
  public record UnknownKey(SnapshotName earlier, String reason) implements KeyHistory {}

  /** The earlier snapshots can't be listed. */
  public record NoListing(BucketException failure) implements KeyHistory {}

  /**
   * Returns whether a snapshot with this seal must be compared with earlier snapshots, because the
   * snapshot itself names the key that decrypts it.
   */
  public static boolean shouldBeCompared(Seal seal) {
    return seal.choosesItsKey();
  }

  /**
   * Compares the seal key of the snapshot at this S3 URI with that of earlier snapshots.
   *
   * @param seal the seal that will actually decrypt the snapshot. The caller supplies it, because
   *     the beginning of a forged archive can show a different seal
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
        // Keep comparing, so that an unreadable snapshot doesn't hide a different seal key in the
        // next one.
        history = new UnknownKey(earlier.name(), unreadable.getMessage());
      }
    }
    return history;
  }

  /**
   * Selects the earlier snapshots whose seal keys are compared with that of the snapshot at this S3
   * URI. It goes by S3's upload times and not by the times in the names, because anyone who can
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
