package vaultsnapshot.recovery.snapshot.seal;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.storage.AesGcm;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.BlobInfoField;
import vaultsnapshot.recovery.snapshot.storage.Protos.KeyInfoField;

/**
 * A value that the cluster's seal encrypted, such as the root key, in the form of the protobuf
 * message {@code BlobInfo}. With a Shamir seal, the nonce is at the start of the ciphertext instead
 * of in its own field.
 */
@SuppressWarnings("ArrayRecordComponent") // Messages are never compared.
public record SealedBlob(byte[] bytes) {
  /** Vault Enterprise's blobs begin with "multiwrapvalue:". No BlobInfo begins with an "m". */
  public boolean mayBeEnterprise() {
    return !isWellFormed() || (bytes.length > 0 && bytes[0] == 'm');
  }

  public boolean isWellFormed() {
    try {
      ProtobufMessage.parse(bytes).message(BlobInfoField.KEY_INFO);
      return true;
    } catch (BufferUnderflowException otherFormat) {
      return false;
    }
  }

  /** Returns whether the blob carries an AES key, encrypted by a service such as KMS. */
  public boolean hasWrappedKey() {
    return isWellFormed() && wrappedKey().length > 0;
  }

  /** Returns whether the content is a transit ciphertext, such as {@code vault:v1:...}. */
  public boolean isTransit() {
    return isWellFormed()
        && new String(ciphertext(), StandardCharsets.ISO_8859_1).matches("vault:v\\d+:[!-~]+");
  }

  public boolean needsExternalKey() {
    return hasWrappedKey() || isTransit();
  }

  public byte[] wrappedKey() {
    return ProtobufMessage.parse(bytes)
        .message(BlobInfoField.KEY_INFO)
        .bytes(KeyInfoField.WRAPPED_KEY);
  }

  byte[] ciphertext() {
    return ProtobufMessage.parse(bytes).bytes(BlobInfoField.CIPHERTEXT);
  }

  SealedBlob withCiphertext(byte[] ciphertext) {
    return new SealedBlob(
        ProtobufMessage.replaceFields(bytes, Map.of(BlobInfoField.CIPHERTEXT, ciphertext)));
  }

  /** Returns the ID of the seal's key, such as the ARN of a KMS key; empty with Shamir. */
  public String keyId() {
    return ProtobufMessage.parse(bytes).message(BlobInfoField.KEY_INFO).text(KeyInfoField.KEY_ID);
  }

  /** Returns the AES key that encrypts this blob. The caller zeroes it after use. */
  public byte[] unwrapKey(SealCipher cipher) throws IOException {
    return cipher.unwrap(keyId(), wrappedKey());
  }

  /** Returns the decrypted content, or nothing if the seal's key is wrong. */
  public Optional<byte[]> decryptWithSeal(SealCipher cipher) throws IOException {
    if (!isWellFormed()) {
      return Optional.empty();
    }
    byte[] key = unwrapKey(cipher);
    try {
      return cipher.decrypt(this, key);
    } finally {
      Arrays.fill(key, (byte) 0);
    }
  }

  public boolean canDecryptWith(SealCipher cipher) throws IOException {
    Optional<byte[]> content = decryptWithSeal(cipher);
    content.ifPresent(secret -> Arrays.fill(secret, (byte) 0));
    return content.isPresent();
  }

  /** Returns nothing if the AES key is wrong or the blob is malformed. */
  Optional<byte[]> decrypt(byte[] key) {
    if (!isWellFormed()) {
      return Optional.empty();
    }
    ProtobufMessage message = ProtobufMessage.parse(bytes);
    byte[] nonce = message.bytes(BlobInfoField.IV);
    byte[] ciphertext = message.bytes(BlobInfoField.CIPHERTEXT);
    byte[] encrypted = Arrays.copyOf(nonce, nonce.length + ciphertext.length);
    System.arraycopy(ciphertext, 0, encrypted, nonce.length, ciphertext.length);
    return AesGcm.decrypt(key, encrypted, 0, new byte[0]);
  }

  /** Encrypts new content with the AES key, and keeps this blob's key ID and wrapped key. */
  public SealedBlob encryptNew(byte[] content, byte[] key) {
    byte[] encrypted = AesGcm.encrypt(key, content, new byte[0]);
    // This is 0 with a Shamir seal, whose nonce stays in the ciphertext.
    int nonceBytes = ProtobufMessage.parse(bytes).bytes(BlobInfoField.IV).length;
    return new SealedBlob(
        ProtobufMessage.replaceFields(
            bytes,
            Map.of(
                BlobInfoField.CIPHERTEXT,
                Arrays.copyOfRange(encrypted, nonceBytes, encrypted.length),
                BlobInfoField.IV,
                Arrays.copyOf(encrypted, nonceBytes))));
  }
}
