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
 * <p>A forger can remove entries and change the unencrypted ones, which name the seal. So a key
 * counts only if the current snapshot vouches for it.
 *
 * @param opened the older snapshot with the current keyring
 * @param external the keys outside the cluster, such as those in KMS
 */
record OlderSnapshotCheck(
    SealedSnapshot older, OpenSnapshot opened, OpenSnapshot current, SealKeyUnwrapper external) {

  /** The combined unseal keys, encrypted with the keyring. Each rekey replaces them. */
  private static final String SHAMIR_KEY = "core/shamir-kek";

  /** The root key, encrypted with the keyring. Before Vault 1.3, it was the combined key. */
  private static final String ROOT_KEY_COPY = "core/master";

  /**
   * Returns true if the cluster wrote the archive, and false if no key can be had that shows it.
   *
   * @throws IOException if the archive was changed, or lacks a key that it should have
   */
  boolean isAuthentic() throws IOException {
    SealedChecksums checksums = older.checksums();
    // After the rotation of a static key, the user has entered two.
    if (checksums.areSealedWith(current.sealKey())
        || current.unsealKeys().stream().anyMatch(checksums::areSealedWith)
        || isSealedWithItsOwnShamirKey()) {
      return true;
    }
    Seal ofRootKey = older.seal();
    Seal ofChecksums = older.sealOfChecksums();
    if (checksums.message().needsService() && isPresent(ofChecksums)) {
      // A transit message doesn't name its key, and another key is no sign of a change.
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
    // A cluster that migrated to Shamir keys has no copy of them, so this one shows no migration.
    boolean neverMigrated =
        current.content(SHAMIR_KEY).filter(k -> Arrays.equals(k, current.sealKey())).isPresent();
    try {
      if (isSealedWithFormerKey()) {
        return true;
      }
    } catch (UnavailableKeyException deletedOrDenied) {
      // After a restore into a new cluster, a spare key can show that the key was the cluster's.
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

  /** A forger can own a KMS key too, but only one of the cluster leads to the cluster's keyring. */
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
      // A transit message doesn't name its key, so the user can have named another one.
      return false;
    }
  }

  private static ExplainedException unverifiable(String reason) {
    return new ExplainedException(
        "The snapshot can't be checked for tampering, because %s. Either the cluster's seal was replaced after the snapshot was taken, or someone has modified the snapshot. Use another snapshot."
            .formatted(reason));
  }
}
