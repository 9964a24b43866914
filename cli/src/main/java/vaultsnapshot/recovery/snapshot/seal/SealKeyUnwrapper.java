package vaultsnapshot.recovery.snapshot.seal;

import java.io.IOException;
import java.util.Optional;

/**
 * Gives access to a seal's key, to decrypt and encrypt the messages that the seal protects, such as
 * the root key and a snapshot's checksums.
 */
@FunctionalInterface
public interface SealKeyUnwrapper {
  /**
   * Returns the AES key that encrypts one message. The caller zeroes it after use.
   *
   * @param keyId the ID of the seal key that encrypted {@code wrappedKey}, such as the ARN of a KMS
   *     key
   * @param wrappedKey the message's encrypted AES key, or an empty array if the seal doesn't create
   *     a key for each message
   */
  byte[] unwrap(String keyId, byte[] wrappedKey) throws IOException;

  /**
   * Returns a message's decrypted content, or nothing if the key is wrong. The transit seal uses no
   * AES key, so it overrides this method and {@link #encrypt}.
   *
   * @param key the AES key that {@link #unwrap} returned for the message
   */
  default Optional<byte[]> decrypt(SealedMessage message, byte[] key) throws IOException {
    return message.decrypt(key);
  }

  /**
   * Encrypts new content with the same seal key as the existing message {@code template}.
   *
   * @param key the AES key that {@link #unwrap} returned for the existing message
   */
  default SealedMessage encrypt(SealedMessage template, byte[] content, byte[] key)
      throws IOException {
    return template.withContent(content, key);
  }

  /**
   * Returns whether two messages need different keys, although they don't name different ones. Only
   * a transit seal has to try its keys to find that out.
   */
  default boolean needDifferentKeys(SealedMessage message, SealedMessage other) throws IOException {
    return false;
  }

  /**
   * Returns the error message, with advice, for when {@link #decrypt} fails because the user
   * supplied the wrong unseal keys or transit key.
   */
  default String wrongKeyAdvice() {
    return "These unseal keys don't decrypt the snapshot. Check for typos, and use the keys"
        + " that were valid when the snapshot was taken. Each rekey changes them.";
  }

  /** Returns an unwrapper for a Shamir or static seal, which uses one AES key for all messages. */
  static SealKeyUnwrapper forKey(byte[] key) {
    return (keyId, wrappedKey) -> key.clone();
  }

  /** Returns an unwrapper that always fails, for a seal whose key is unavailable. */
  static SealKeyUnwrapper unavailable() {
    return (keyId, wrappedKey) -> {
      throw new UnavailableKeyException(
          "The snapshot can't be decrypted, because the CLI doesn't have the seal key that it was encrypted with.");
    };
  }
}
