package vaultsnapshot.recovery.snapshot.seal;

import java.io.IOException;
import java.util.Optional;

/** Provides the AES keys that the cluster's seal encrypts with. */
@FunctionalInterface
public interface SealKeyUnwrapper {
  /**
   * Returns the AES key of one message. The caller overwrites it after use.
   *
   * @param keyId the key that encrypted {@code wrappedKey}, such as the ARN of a KMS key
   * @param wrappedKey the encrypted AES key; empty for seals that have only one key
   */
  byte[] unwrap(String keyId, byte[] wrappedKey) throws IOException;

  /**
   * Returns a message's content, or nothing if the key is wrong. Seals that use no AES key override
   * this and {@link #encrypt}.
   *
   * @param key what {@link #unwrap} returned for the message
   */
  default Optional<byte[]> decrypt(SealedMessage message, byte[] key) throws IOException {
    return message.decrypt(key);
  }

  /**
   * Encrypts new content with the same seal key as an existing message.
   *
   * @param key what {@link #unwrap} returned for {@code like}
   */
  default SealedMessage encrypt(SealedMessage like, byte[] content, byte[] key) throws IOException {
    return like.withContent(content, key);
  }

  /** Says what to do if {@link #decrypt} returns nothing for a message without a wrapped key. */
  default String wrongKeyAdvice() {
    return "These unseal keys don't decrypt the snapshot. Check for typos, and use the keys"
        + " that were valid when the snapshot was taken. Each rekey changes them.";
  }

  /** Returns an unwrapper for a Shamir or static seal, which uses one AES key for all messages. */
  static SealKeyUnwrapper of(byte[] key) {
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
