package vaultsnapshot.recovery.trust;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.SealServices;

/**
 * Compares a snapshot's seal key with that of earlier snapshots.
 *
 * <p>With a seal such as AWS KMS, the snapshot itself names the key that decrypts it. Anybody who
 * can write to the bucket can therefore add a snapshot that is sealed with their own key. The same
 * goes for a transit seal, if the user has configured a second cluster's key too.
 */
record SealKeyCheck(Seal seal, Neighbors neighbors, SealServices services) {
  Finding run() throws InterruptedException {

    if (seal.choosesItsKey()) {
      return compareKmsKey();
    }
    Optional<String> transitKey = transitKeyOf(seal);
    return transitKey.isPresent() ? compareTransitKey(transitKey.get()) : Finding.NOT_RUN;
  }

  /** The user has chosen these keys, so a missing witness or permission is no reason for doubt. */
  private Finding compareTransitKey(String key) throws InterruptedException {
    List<Neighbors.Witness> witnesses;
    try {
      witnesses = neighbors.witnesses();
    } catch (IOException unlisted) {
      return Finding.NOT_RUN;
    }
    Finding finding = Finding.NOT_RUN;
    for (Neighbors.Witness witness : witnesses) {
      try {
        Optional<String> other = transitKeyOf(witness.seal().run());
        if (other.isPresent() && !other.get().equals(key)) {
          return new Finding(Result.OTHER_TRANSIT_KEY, differs(key, witness, other.get()));
        }
        if (other.isPresent() && !isInDirectory() && finding.result() == Result.NOT_RUN) {
          finding = new Finding(Result.SAME_SEAL_KEY);
        }
      } catch (IOException unreadable) {
        if (!isDenied(unreadable)) {
          finding =
              new Finding(
                  Result.TRANSIT_WITNESS_UNREADABLE,
                  SnapshotWarning.SEAL_KEY_NOT_COMPARED.note(
                      key, witness.name(), Failures.message(unreadable)));
        }
      }
    }
    return finding;
  }

  private Optional<String> transitKeyOf(Seal any) {
    return services.transitKeyOf(any).map("transit key "::concat);
  }

  private Finding compareKmsKey() throws InterruptedException {
    List<Neighbors.Witness> witnesses;
    try {
      witnesses = neighbors.witnesses();
    } catch (IOException unlisted) {
      return notCompared(
          isDenied(unlisted) ? Result.LISTING_DENIED : Result.WITNESS_UNREADABLE, "", unlisted);
    }
    // Whoever can add a file to a directory can also forge its neighbors and their times.
    Finding finding =
        witnesses.isEmpty() || isInDirectory()
            ? new Finding(
                Result.NO_WITNESS,
                SnapshotWarning.SEAL_KEY_UNCONFIRMED.note(keyOf(seal), !isInDirectory()))
            : new Finding(Result.SAME_SEAL_KEY);
    for (Neighbors.Witness witness : witnesses) {
      try {
        Seal other = witness.seal().run();
        if (!other.hasKeyOf(seal)) {
          return new Finding(Result.OTHER_KMS_KEY, differs(keyOf(seal), witness, keyOf(other)));
        }
      } catch (IOException unreadable) {
        // Keep comparing, so that an unreadable witness doesn't hide another key in the next.
        finding =
            notCompared(
                isDenied(unreadable) ? Result.WITNESS_DENIED : Result.WITNESS_UNREADABLE,
                witness.name(),
                unreadable);
      }
    }
    return finding;
  }

  private Note differs(String key, Neighbors.Witness witness, String otherKey) {
    return SnapshotWarning.OTHER_SEAL_KEY.note(key, witness.name(), otherKey, !isInDirectory());
  }

  private Finding notCompared(Result result, String witness, IOException failure) {
    return new Finding(
        result,
        SnapshotWarning.SEAL_KEY_NOT_COMPARED.note(
            keyOf(seal), witness, Failures.message(failure)));
  }

  private boolean isInDirectory() {
    return neighbors.place() == Neighbors.Place.DIRECTORY;
  }

  private static boolean isDenied(IOException failure) {
    return failure instanceof BucketException refusal && refusal.status() == 403;
  }

  private static String keyOf(Seal seal) {
    return seal.keyId().isEmpty() ? seal.type() : seal.keyId();
  }
}
