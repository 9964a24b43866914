package vaultsnapshot.recovery.snapshot.storage;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** AES-GCM in Vault's format: nonce (12 bytes), ciphertext, tag (16 bytes). */
public final class AesGcm {
  public static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Set<Integer> KEY_LENGTHS = Set.of(16, 24, 32);

  /** Ciphers are reused, because creating one takes longer than decrypting a storage entry. */
  private static final ThreadLocal<Cipher> DECRYPTOR = ThreadLocal.withInitial(AesGcm::newCipher);

  private static final ThreadLocal<Cipher> ENCRYPTOR = ThreadLocal.withInitial(AesGcm::newCipher);

  private static final byte[] ZEROS = new byte[16 << 10];

  /** Each thread's buffer, as long as ZEROS, for content that is only authenticated. */
  private static final ThreadLocal<byte[]> SCRATCH = ThreadLocal.withInitial(ZEROS::clone);

  private AesGcm() {}

  /** Decrypts from {@code start} on. Returns nothing if the key, message or AAD is wrong. */
  public static Optional<byte[]> decrypt(
      byte[] key, byte[] message, int start, byte[] additionalData) {
    int ciphertextStart = start + NONCE_BYTES;
    if (message.length < ciphertextStart + TAG_BYTES || !KEY_LENGTHS.contains(key.length)) {
      return Optional.empty();
    }
    try {
      byte[] nonce = Arrays.copyOfRange(message, start, ciphertextStart);
      Cipher cipher = init(DECRYPTOR.get(), Cipher.DECRYPT_MODE, key, nonce, additionalData);
      return Optional.of(
          cipher.doFinal(message, ciphertextStart, message.length - ciphertextStart));
    } catch (AEADBadTagException authenticationFailure) {
      return Optional.empty();
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("Every Java platform has AES-GCM", impossible);
    }
  }

  /** Returns whether an array-backed buffer's remaining bytes decrypt. Keeps no plaintext. */
  static boolean isAuthentic(byte[] key, ByteBuffer message, byte[] additionalData) {
    int length = message.remaining() - NONCE_BYTES;
    if (length < TAG_BYTES || !KEY_LENGTHS.contains(key.length)) {
      return false;
    }
    byte[] content = length <= ZEROS.length ? SCRATCH.get() : new byte[length];
    try {
      int start = message.arrayOffset() + message.position();
      int ciphertextStart = start + NONCE_BYTES;
      byte[] nonce = Arrays.copyOfRange(message.array(), start, ciphertextStart);
      init(DECRYPTOR.get(), Cipher.DECRYPT_MODE, key, nonce, additionalData)
          .doFinal(message.array(), ciphertextStart, length, content);
      return true;
    } catch (AEADBadTagException authenticationFailure) {
      return false;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("Every Java platform has AES-GCM", impossible);
    } finally {
      erase(content, length);
    }
  }

  /** Zeroes by copying, because the CLI's JIT compiler, C1, runs Arrays.fill byte by byte. */
  static void erase(byte[] content, int length) {
    for (int offset = 0; offset < length; offset += ZEROS.length) {
      System.arraycopy(ZEROS, 0, content, offset, Math.min(ZEROS.length, length - offset));
    }
  }

  public static byte[] encrypt(byte[] key, byte[] content, byte[] additionalData) {
    byte[] nonce = new byte[NONCE_BYTES];
    RANDOM.nextBytes(nonce);
    return encryptWithCipher(ENCRYPTOR.get(), key, nonce, content, additionalData);
  }

  /** Never reuse a key and nonce for different content. */
  public static byte[] encryptWithNonce(
      byte[] key, byte[] nonce, byte[] content, byte[] additionalData) {
    // A reused cipher would refuse the same key and nonce twice in a row.
    return encryptWithCipher(newCipher(), key, nonce, content, additionalData);
  }

  private static byte[] encryptWithCipher(
      Cipher cipher, byte[] key, byte[] nonce, byte[] content, byte[] additionalData) {
    try {
      init(cipher, Cipher.ENCRYPT_MODE, key, nonce, additionalData);
      byte[] message = Arrays.copyOf(nonce, NONCE_BYTES + content.length + TAG_BYTES);
      cipher.doFinal(content, 0, content.length, message, NONCE_BYTES);
      return message;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("Every Java platform has AES-GCM", impossible);
    }
  }

  private static Cipher init(
      Cipher cipher, int mode, byte[] key, byte[] nonce, byte[] additionalData)
      throws GeneralSecurityException {
    cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BYTES * 8, nonce));
    cipher.updateAAD(additionalData);
    return cipher;
  }

  private static Cipher newCipher() {
    try {
      return Cipher.getInstance("AES/GCM/NoPadding");
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("Every Java platform has AES-GCM", impossible);
    }
  }
}
