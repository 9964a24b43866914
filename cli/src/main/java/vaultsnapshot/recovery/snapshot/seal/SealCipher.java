package vaultsnapshot.recovery.snapshot.seal;

import java.io.IOException;
import java.util.Optional;

/**
 * Gives access to a seal's key, to decrypt and encrypt the messages that the seal protects, such as
 * the root key and a snapshot's checksums.
 */
@FunctionalInterface
public interface SealCipher {
  /**
   * Returns one message's AES key, which is empty for transit. The caller zeroes it after use.
   *
   * @param keyId the ID of the seal key that encrypted {@code wrappedKey}, such as a KMS ARN
   * @param wrappedKey the message's encrypted AES key, or an empty array if the seal doesn't create
   *     a key for each message
   */
  byte[] unwrap(String keyId, byte[] wrappedKey) throws IOException;

  /**
   * Decrypts a message with the key from {@link #unwrap}, or returns nothing if that is wrong. The
   * transit seal uses no AES key, so it overrides this method and {@link #encrypt}.
   */
  default Optional<byte[]> decrypt(SealedBlob blob, byte[] key) throws IOException {
    return blob.decrypt(key);
  }

  /** Encrypts new content like the existing message {@code template}, with its unwrapped key. */
  default SealedBlob encrypt(SealedBlob template, byte[] content, byte[] key) throws IOException {
    return template.encryptNew(content, key);
  }

  /** Only a transit seal overrides this: its messages don't name their key, so it tries each. */
  default boolean haveDifferentKeys(SealedBlob blob, SealedBlob other) throws IOException {
    return false;
  }

  /** Returns the message for when {@link #decrypt} fails because the user's keys are wrong. */
  default String wrongKeyAdvice() {
    return "These unseal keys don't decrypt the snapshot. Check for typos, and use the keys"
        + " that were valid when the snapshot was taken. Each rekey changes them.";
  }

  /** Returns an unwrapper for a Shamir or static seal, which uses one AES key for all messages. */
  static SealCipher forKey(byte[] key) {
    return (keyId, wrappedKey) -> key.clone();
  }

  /** Returns an unwrapper that always fails, for a seal whose key is unavailable. */
  static SealCipher unavailable() {
    return (keyId, wrappedKey) -> {
      throw new UnavailableKeyException(
          "The snapshot can't be decrypted, because the CLI doesn't have the seal key that it was encrypted with.");
    };
  }
}
