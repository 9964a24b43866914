package vaultsnapshot.recovery.snapshot.spare;

import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.SealCipher;
import vaultsnapshot.recovery.snapshot.seal.ShamirShares;
import vaultsnapshot.recovery.snapshot.seal.UnavailableKeyException;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;

/**
 * Opens a snapshot with a spare key instead of KMS.
 *
 * <p>That skips the check of the sealed checksums, so a forger could try to force this fallback.
 * Two things prevent that: creating a spare key requires the recovery keys, and a spare key is only
 * used if the KMS key that it names is unavailable.
 */
public final class SpareKeys {
  private final SealedSnapshot snapshot;
  private final List<SpareKey> candidates;

  /** Selects the spare keys whose KMS key encrypted both the root key and the checksums. */
  public SpareKeys(SealedSnapshot snapshot, List<SpareKey> spareKeys) throws IOException {
    this.snapshot = snapshot;
    Seal seal = snapshot.seal();
    String checksumsKeyId = snapshot.sealOfChecksums().keyId();
    this.candidates =
        spareKeys.stream()
            .filter(spareKey ->
                seal.allowsSpareKey()
                    && spareKey.isForKmsKey(seal.keyId())
                    && spareKey.isForKmsKey(checksumsKeyId))
            .toList();
  }

  public boolean isEmpty() {
    return candidates.isEmpty();
  }

  /** Returns the recovery key thresholds. There can be several, after a rekey. */
  public List<Integer> thresholds() {
    return candidates.stream().map(SpareKey::threshold).distinct().sorted().toList();
  }

  /**
   * Returns whether the cluster's KMS key still works, by decrypting the ciphertext that a spare
   * key saved. The snapshot's own ciphertexts can't test this: KMS also returns "access denied" for
   * a ciphertext from someone else's key.
   */
  public boolean kmsWorks(SealCipher kms) throws IOException {
    Set<String> triedCiphertexts = new HashSet<>();
    for (SpareKey spareKey : candidates) {
      try {
        if (triedCiphertexts.add(spareKey.kmsKeyArn() + " " + spareKey.kmsCiphertext())) {
          byte[] ciphertext = Base64.getDecoder().decode(spareKey.kmsCiphertext());
          byte[] dataKey = kms.unwrap(spareKey.kmsKeyArn(), ciphertext);
          Arrays.fill(dataKey, (byte) 0);
          return true;
        }
      } catch (UnavailableKeyException | DamagedArchiveException rejectedByKms) {
        // KMS also rejects the ciphertext of a modified spare key, so try the next one.
      }
    }
    return false;
  }

  /**
   * Unseals the snapshot with the first spare key that the recovery keys decrypt and that fits.
   * Throws {@link WrongKeyException} if there is none. The caller closes the result.
   */
  public UnsealedSnapshot unseal(List<byte[]> shares) throws IOException {
    byte[] recoveryKey = ShamirShares.combine(shares);
    boolean decryptedAny = false;
    try {
      for (SpareKey spareKey : candidates) {
        Optional<byte[]> rootKey = SpareKeyCipher.decrypt(spareKey, recoveryKey);
        try {
          if (rootKey.isPresent()) {
            decryptedAny = true;
            return snapshot.unsealWithSpareRootKey(rootKey.get());
          }
        } catch (DamagedArchiveException unsealFailure) {
          // A spare key with another root key is expected to fail, so try the next one.
          if (hasRootKeyOfSnapshot(spareKey)) {
            throw unsealFailure;
          }
        } finally {
          rootKey.ifPresent(key -> Arrays.fill(key, (byte) 0));
        }
      }
    } finally {
      Arrays.fill(recoveryKey, (byte) 0);
    }
    throw new WrongKeyException(
        wrongKeyAdviceFormat(decryptedAny).formatted(describeCreationTimes()));
  }

  private String wrongKeyAdviceFormat(boolean decryptedAny) {
    if (!decryptedAny) {
      return "These recovery keys don't unlock your spare key. Check for typos, and use the recovery keys that were valid when you ran 'vault-snapshot spare-key' (%s). If they are correct, the spare key file has been modified.";
    }
    return candidates.stream().anyMatch(this::hasRootKeyOfSnapshot)
        ? "These recovery keys belong to the cluster, but don't decrypt this snapshot, because the cluster was rekeyed. Enter the recovery keys that were valid at %s."
        : "Your recovery keys are correct, but your spare key can't decrypt this snapshot, because it holds a different root key (for example, from before a rekey). If KMS still works, run 'vault-snapshot spare-key' again. Otherwise, use a snapshot taken close to %s.";
  }

  private boolean hasRootKeyOfSnapshot(SpareKey spareKey) {
    return spareKey
        .rootKeyEntrySha256()
        .equals(snapshot.sha256OfEntry(SealFingerprint.ROOT_KEY_PATH));
  }

  public boolean anyMatchesStoredRecoveryKey() {
    String recoveryKeyHash = snapshot.sha256OfEntry(SealFingerprint.RECOVERY_KEY_PATH);
    return candidates.stream()
        .anyMatch(spareKey -> spareKey.recoveryKeyEntrySha256().equals(recoveryKeyHash));
  }

  /** Covers the spare keys that have the snapshot's root key, or all candidates if none has. */
  public String describeCreationTimes() {
    List<SpareKey> matchingKeys = candidates.stream().filter(this::hasRootKeyOfSnapshot).toList();
    return InputProblems.joinFirstTen(
        (matchingKeys.isEmpty() ? candidates : matchingKeys)
            .stream().map(SpareKey::createdAt).toList(),
        ", ");
  }
}
