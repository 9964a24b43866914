package vaultsnapshot.recovery.snapshot;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.SealKeyUnwrapper;
import vaultsnapshot.recovery.snapshot.seal.SealedChecksums;
import vaultsnapshot.recovery.snapshot.seal.UnavailableKeyException;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * Checks the sealed checksums of a snapshot that is opened with its cluster's current keys.
 *
 * <p>A forger can remove entries and change the unencrypted ones, which identify the seal. A seal
 * key is therefore trusted only if the current snapshot shows that it belongs to the cluster.
 *
 * @param opened the older snapshot with the current keyring
 * @param external the keys outside the cluster, such as those in KMS
 */
record OlderSnapshotCheck(
    SealedSnapshot older, OpenSnapshot opened, OpenSnapshot current, SealKeyUnwrapper external) {

  /** The combined unseal keys, encrypted with the keyring. Each rekey replaces them. */
  private static final String SHAMIR_KEY = "core/shamir-kek";

  /**
   * The root key, encrypted with the keyring. Before Vault 1.3, the root key was the combined
   * unseal keys.
   */
  private static final String ROOT_KEY_COPY = "core/master";

  /**
   * Returns true if the cluster wrote the archive, and false if no available key can prove it.
   *
   * @throws IOException if the archive was changed, or lacks a key that it should have
   */
  boolean isAuthentic() throws IOException {
    SealedChecksums checksums = older.checksums();
    // After a static seal's key rotation, the user has entered both the old and the new key.
    if (checksums.areSealedWith(current.sealKey())
        || current.unsealKeys().stream().anyMatch(checksums::areSealedWith)
        || isSealedWithItsOwnShamirKey()) {
      return true;
    }
    Seal ofRootKey = older.seal();
    Seal ofChecksums = older.sealOfChecksums();
    if (checksums.message().needsService() && isPresent(ofChecksums)) {
      // A transit ciphertext doesn't identify its key, so a wrong key isn't evidence of tampering.
      if (checksums.message().isTransit() && !older.rootKeyMessage().isOpenedBy(external)) {
        throw new UnavailableKeyException(external.wrongKeyAdvice());
      }
      checksums.check(external);
      return true;
    }
    if (ofChecksums.isStatic() && older.staticKeyIds().size() > 1 && !isPresent(ofChecksums)) {
      checksums.check(external);
      return true;
    }
    if (ofRootKey.isShamir() && !opened.entries().containsKey(SHAMIR_KEY)) {
      throw unverifiable("the key needed to verify it (" + SHAMIR_KEY + ") is missing from it");
    }
    if (ofRootKey.isShamir() || isPresent(ofRootKey) || !ofRootKey.hasKeyOf(ofChecksums)) {
      throw SealedChecksums.changed();
    }
    // A cluster that migrated to a Shamir seal stores no copy of the combined key, so a matching
    // copy rules out a migration.
    boolean neverMigrated =
        current.content(SHAMIR_KEY).filter(k -> Arrays.equals(k, current.sealKey())).isPresent();
    try {
      if (isSealedWithFormerKey()) {
        return true;
      }
    } catch (UnavailableKeyException deletedOrDenied) {
      // After a restore into a new cluster, a spare key can prove that the seal key belonged to the
      // cluster.
      if (neverMigrated && ofRootKey.allowsSpareKey()) {
        throw deletedOrDenied;
      }
    }
    if (neverMigrated) {
      throw unverifiable(
          "it uses a different seal than the cluster, and that seal's key isn't available");
    }
    return false;
  }

  private boolean isPresent(Seal seal) {
    return current.seals().stream().anyMatch(seal::hasKeyOf);
  }

  private boolean isSealedWithItsOwnShamirKey() throws IOException {
    Optional<byte[]> key = opened.content(SHAMIR_KEY);
    if (key.isEmpty() && opened.entries().containsKey(ROOT_KEY_COPY)) {
      key = Optional.of(Keyring.keyIn(ROOT_KEY_COPY, opened.content(ROOT_KEY_COPY).orElseThrow()));
    }
    boolean fits = key.filter(older.checksums()::areSealedWith).isPresent();
    key.ifPresent(bytes -> Arrays.fill(bytes, (byte) 0));
    return fits;
  }

  /**
   * Checks the snapshot with the seal key that it names. A forger can own a KMS key too, so that
   * key must also decrypt a keyring of this cluster.
   */
  private boolean isSealedWithFormerKey() throws IOException {
    if (!older.checksums().message().needsService()) {
      return false;
    }
    try (OpenSnapshot byItself = older.unseal(external)) {
      if (!current.keyring().contains(byItself.keyring())) {
        throw SealedChecksums.changed();
      }
      return true;
    } catch (WrongKeyException notItsKey) {
      // A transit ciphertext doesn't identify its key, so the user may just have configured a
      // different one.
      return false;
    }
  }

  private static ExplainedException unverifiable(String reason) {
    return new ExplainedException(
        "The snapshot can't be checked for tampering, because %s. Either the cluster's seal was replaced after the snapshot was taken, or someone has modified the snapshot. Use another snapshot."
            .formatted(reason));
  }
}
