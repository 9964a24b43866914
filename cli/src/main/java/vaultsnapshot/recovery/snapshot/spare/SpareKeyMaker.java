package vaultsnapshot.recovery.snapshot.spare;

import com.google.gson.annotations.SerializedName;
import java.io.IOException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.Seal;
import vaultsnapshot.recovery.snapshot.seal.SealedBlob;
import vaultsnapshot.recovery.snapshot.seal.SealedChecksums;
import vaultsnapshot.recovery.snapshot.seal.ShamirShares;
import vaultsnapshot.recovery.snapshot.seal.WrongKeyException;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/** Makes a spare key from a snapshot that KMS unsealed. Closing erases its recovery key. */
public final class SpareKeyMaker implements AutoCloseable {
  private static final String RECOVERY_CONFIG_ENTRY = "core/recovery-config";

  private final UnsealedSnapshot snapshot;
  private final SealedBlob sealedRecoveryKey;
  private final byte[] recoveryKey;
  private final int threshold;

  private record RecoveryConfig(@SerializedName("secret_threshold") Optional<Integer> threshold) {}

  /** Fails if a spare key wouldn't work for this cluster. Call {@link #requireKmsSeal} first. */
  public SpareKeyMaker(UnsealedSnapshot snapshot) throws IOException {
    this.snapshot = snapshot;
    byte[] config =
        snapshot.rawCoreEntries().getOrDefault(RECOVERY_CONFIG_ENTRY, new byte[] {'{', '}'});
    threshold =
        StoredJson.read(RECOVERY_CONFIG_ENTRY, config, RecoveryConfig.class).threshold().orElse(0);
    byte[] recoveryKeyEntry = snapshot.rawCoreEntries().get(SealFingerprint.RECOVERY_KEY_PATH);
    if (recoveryKeyEntry == null || threshold < 1) {
      throw new ExplainedException(
          "The cluster has no recovery keys, which are required to encrypt a spare key."
              + " Generate recovery keys, take a backup, and try again.");
    }
    sealedRecoveryKey = new SealedBlob(recoveryKeyEntry);
    Seal seal = snapshot.sealKeys().rootKeySeal();
    if (!snapshot.isAuthentic()
        || !seal.hasSameTypeAndKeyName(snapshot.sealKeys().checksumsSeal())
        || !seal.hasSameTypeAndKeyName(Seal.of(seal.type(), sealedRecoveryKey))) {
      throw new ExplainedException(
          "No spare key can be created, because the snapshot is sealed with two KMS keys instead of one."
              + " If you changed the cluster's KMS key, restart its nodes, take a backup, and"
              + " try again. Otherwise, the snapshot has been tampered with.");
    }
    recoveryKey =
        snapshot
            .sealKeys()
            .decryptWithKeyNamedInBlob(sealedRecoveryKey)
            .orElseThrow(SealedChecksums::tamperedError);
  }

  public static void requireKmsSeal(Seal seal) throws ExplainedException {
    if (!seal.allowsSpareKey()) {
      throw new ExplainedException(
          "Spare keys are only for clusters that unseal with AWS KMS, but the snapshot has the seal '%s'."
              .formatted(TerminalText.escapeLine(seal.type())));
    }
  }

  public int threshold() {
    return threshold;
  }

  /** Throws {@link WrongKeyException} if the shares aren't the cluster's recovery keys. */
  public SpareKey make(List<byte[]> shares, Instant now) throws IOException {
    byte[] combinedKey = ShamirShares.combine(shares);
    boolean sharesMatch = MessageDigest.isEqual(combinedKey, recoveryKey);
    Arrays.fill(combinedKey, (byte) 0);
    if (!sharesMatch) {
      throw new WrongKeyException(
          "These aren't the recovery keys that the cluster had when the snapshot was"
              + " taken. Check for typos. If you have rekeyed since then, take a new backup"
              + " first.");
    }
    byte[] rootKey = SealedSnapshot.parseRootKey(snapshot.keyMaterial().rootKeyJson());
    try {
      SpareKey newKey =
          SpareKeyCipher.encrypt(
              now,
              snapshot.sealKeys().rootKeySeal().sealedBlob(),
              sealedRecoveryKey,
              threshold,
              rootKey,
              recoveryKey);
      // Test the serialized key, so that an unusable file is noticed now and not during an outage.
      // The name stands in for the file's path in error messages.
      SpareKey reparsedKey = SpareKey.fromJson(/* name= */ "that was just made", newKey.toJson());
      new SpareKeys(new SealedSnapshot(snapshot.archive()), List.of(reparsedKey))
          .unseal(shares)
          .close();
      return reparsedKey;
    } finally {
      Arrays.fill(rootKey, (byte) 0);
    }
  }

  @Override
  public void close() {
    Arrays.fill(recoveryKey, (byte) 0);
  }
}
