package vaultsnapshot.recovery.snapshot.spare;

import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.catalog.SpareKey;
import vaultsnapshot.recovery.snapshot.seal.SealedBlob;
import vaultsnapshot.recovery.snapshot.storage.AesGcm;
import vaultsnapshot.recovery.snapshot.storage.Hkdf;

/** Encrypts and decrypts the root key in a {@link SpareKey}. */
final class SpareKeyCipher {
  private static final int SALT_BYTES = 32;
  private static final int KEY_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  private SpareKeyCipher() {}

  /** Encrypts the root key with a key derived from the combined recovery key. */
  static SpareKey encrypt(
      Instant now,
      SealedBlob sealedRootKey,
      SealedBlob sealedRecoveryKey,
      int threshold,
      byte[] rootKey,
      byte[] recoveryKey) {
    byte[] salt = new byte[SALT_BYTES];
    RANDOM.nextBytes(salt);
    Base64.Encoder base64 = Base64.getEncoder();
    SpareKey draft =
        new SpareKey(
            now.truncatedTo(ChronoUnit.SECONDS).toString(),
            sealedRootKey.keyId(),
            base64.encodeToString(sealedRootKey.wrappedKey()),
            threshold,
            Sha256.hex(sealedRootKey.bytes()),
            Sha256.hex(sealedRecoveryKey.bytes()),
            base64.encodeToString(salt),
            "");
    byte[] key = deriveWrappingKey(draft, recoveryKey);
    byte[] encryptedRootKey = AesGcm.encrypt(key, rootKey, draft.additionalAuthenticatedData());
    Arrays.fill(key, (byte) 0);
    return draft.withEncryptedRootKey(base64.encodeToString(encryptedRootKey));
  }

  /** Returns the root key, or nothing if the recovery keys are wrong or a field was changed. */
  static Optional<byte[]> decrypt(SpareKey spareKey, byte[] recoveryKey) {
    byte[] key = deriveWrappingKey(spareKey, recoveryKey);
    Optional<byte[]> rootKey =
        AesGcm.decrypt(
            key,
            Base64.getDecoder().decode(spareKey.encryptedRootKey()),
            /* start= */ 0,
            spareKey.additionalAuthenticatedData());
    Arrays.fill(key, (byte) 0);
    return rootKey;
  }

  /**
   * Derives a 32-byte key with HKDF-SHA256 (RFC 5869). The recovery key isn't used directly,
   * because Vault itself uses it as an AES key during a migration to a Shamir seal.
   */
  private static byte[] deriveWrappingKey(SpareKey spareKey, byte[] recoveryKey) {
    byte[] salt = Base64.getDecoder().decode(spareKey.salt());
    return Hkdf.derive(recoveryKey, salt, SpareKey.FORMAT_LABEL, KEY_BYTES);
  }
}
