package vaultsnapshot.recovery.snapshot.seal;

import java.io.IOException;
import java.util.Optional;

/** Uses a seal's key to decrypt and encrypt blobs, such as the root key and the checksums. */
@FunctionalInterface
public interface SealCipher {
  /**
   * Returns one blob's AES key, which is empty for transit. The caller zeroes it after use.
   *
   * @param keyId the ID of the seal key that encrypted {@code wrappedKey}, such as a KMS ARN
   * @param wrappedKey the blob's encrypted AES key, or an empty array if the seal doesn't create a
   *     key for each blob
   */
  byte[] unwrap(String keyId, byte[] wrappedKey) throws IOException;

  /**
   * Decrypts a blob with the key from {@link #unwrap}, or returns nothing if that is wrong. The
   * transit seal uses no AES key, so it overrides this method and {@link #encrypt}.
   */
  default Optional<byte[]> decrypt(SealedBlob blob, byte[] key) throws IOException {
    return blob.decrypt(key);
  }

  /** Encrypts new content like the existing blob {@code template}, with its unwrapped key. */
  default SealedBlob encrypt(SealedBlob template, byte[] content, byte[] key) throws IOException {
    return template.encryptNew(content, key);
  }

  /** Only transit decrypts both blobs to tell, as they name no key. Other seals return false. */
  default boolean provesDifferentKeys(SealedBlob blob, SealedBlob other) throws IOException {
    return false;
  }

  /** Returns the message for when {@link #decrypt} fails because the user's keys are wrong. */
  default String wrongKeyAdvice() {
    return "These unseal keys don't decrypt the snapshot. Check for typos, and use the keys"
        + " that were valid when the snapshot was taken. Each rekey changes them.";
  }

  /** Returns the cipher of a Shamir or static seal, which uses one AES key for all blobs. */
  static SealCipher forKey(byte[] key) {
    return (keyId, wrappedKey) -> key.clone();
  }

  static SealCipher unavailable() {
    return (keyId, wrappedKey) -> {
      throw new UnavailableKeyException(
          "The snapshot can't be decrypted, because the CLI doesn't have the seal key that it was encrypted with.");
    };
  }
}
