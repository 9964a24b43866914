package vaultsnapshot.recovery.trust;

import java.io.IOException;
import java.util.List;
import vaultsnapshot.core.errors.Failures;
import vaultsnapshot.core.s3.BucketException;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.snapshot.seal.Seal;

/**
 * Compares a snapshot's seal key with that of earlier snapshots.
 *
 * <p>With a seal such as AWS KMS, the snapshot itself names the key that decrypts it. Anybody who
 * can write to the bucket can therefore add a snapshot that is sealed with their own key.
 */
record SealKeyCheck(Seal seal, Neighbors neighbors) {
  Finding run() throws InterruptedException {
    if (!seal.choosesItsKey() || neighbors.place() == Neighbors.Place.SINGLE_FILE) {
      return Finding.NOT_RUN;
    }
    return compareKmsKey();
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
                Result.NO_WITNESS, Notice.SEAL_KEY_UNCONFIRMED.note(keyOf(seal), !isInDirectory()))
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
    return Notice.OTHER_SEAL_KEY.note(key, witness.name(), otherKey, !isInDirectory());
  }

  private Finding notCompared(Result result, String witness, IOException failure) {
    return new Finding(
        result, Notice.SEAL_KEY_NOT_COMPARED.note(keyOf(seal), witness, Failures.message(failure)));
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
