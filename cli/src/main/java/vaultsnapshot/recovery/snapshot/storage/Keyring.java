package vaultsnapshot.recovery.snapshot.storage;

import com.google.gson.annotations.SerializedName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.errors.ExplainedException;

/** The keys that encrypt a cluster's storage. Each {@code vault operator rotate} adds one. */
public final class Keyring implements AutoCloseable {
  /** The storage key of the keyring's entry, which is encrypted with the root key. */
  public static final String STORAGE_KEY = "core/keyring";

  /** An encrypted value begins with its key's term (number) and one byte for the format. */
  private static final int HEADER_BYTES = Integer.BYTES + 1;

  /** The format that is written. From this version on, the storage key is AES-GCM's AAD. */
  private static final byte FORMAT_VERSION = 2;

  /** Never empty, so the defaults in its lookups only satisfy the null checker. */
  private final Map<Integer, byte[]> keysByTerm = new HashMap<>();

  private record StoredKeyring(@SerializedName("Keys") List<StoredKey> keys) {}

  private record StoredKey(
      @SerializedName("Term") int term, @SerializedName("Value") String value) {
    /** Returns only the term, so that logs never contain the encryption key. */
    @Override
    public String toString() {
      return "key " + term;
    }

    byte[] decodeValue(String storageKey) throws ExplainedException {
      try {
        return Base64.getDecoder().decode(value);
      } catch (IllegalArgumentException notBase64) {
        throw StoredJson.unknownFormatError(storageKey);
      }
    }
  }

  public Keyring(byte[] entry, byte[] rootKey) throws IOException {
    byte[] json = decryptWithKey(STORAGE_KEY, entry, rootKey);
    for (StoredKey stored : StoredJson.read(STORAGE_KEY, json, StoredKeyring.class).keys()) {
      keysByTerm.put(stored.term(), stored.decodeValue(STORAGE_KEY));
    }
    Arrays.fill(json, (byte) 0);
    if (keysByTerm.isEmpty()) {
      throw StoredJson.unknownFormatError(STORAGE_KEY);
    }
  }

  /** Creates an independent copy. Closing either keyring doesn't erase the other's keys. */
  public Keyring(Keyring original) {
    original.keysByTerm.forEach((term, key) -> keysByTerm.put(term, key.clone()));
  }

  /** Parses an entry with a single key, such as {@code core/master}. */
  public static byte[] parseKeyAndEraseInput(String storageKey, byte[] content) throws IOException {
    byte[] key = StoredJson.read(storageKey, content, StoredKey.class).decodeValue(storageKey);
    Arrays.fill(content, (byte) 0);
    return key;
  }

  /** Returns the encryption keys by term. The caller must not change them. */
  Map<Integer, byte[]> keysByTerm() {
    return keysByTerm;
  }

  public boolean hasAllKeysOf(Keyring earlierKeyring) {
    return earlierKeyring.keysByTerm.entrySet().stream()
        .allMatch(pair -> MessageDigest.isEqual(pair.getValue(), keysByTerm.get(pair.getKey())));
  }

  public boolean sharesKeyWith(Keyring other) {
    return other.keysByTerm.entrySet().stream()
        .anyMatch(pair -> MessageDigest.isEqual(pair.getValue(), keysByTerm.get(pair.getKey())));
  }

  /**
   * Returns whether a stored value looks encrypted by a keyring. An encrypted value begins with its
   * key's term, a small 4-byte integer, so its first byte is zero. Unencrypted values are text.
   */
  public static boolean looksEncrypted(byte[] value) {
    return value.length > HEADER_BYTES && value[0] == 0;
  }

  public byte[] decrypt(String storageKey, byte[] value) throws DamagedArchiveException {
    byte[] key = encryptionKeyFor(value);
    if (key == null) {
      throw DamagedArchiveException.untrustworthy(
          storageKey + " isn't encrypted with any key in the cluster's keyring");
    }
    return decryptWithKey(storageKey, value, key);
  }

  /** Returns the content of the reader's current entry, or nothing if it doesn't decrypt. */
  public Optional<byte[]> tryDecrypt(EntryReader entry) {
    byte[] value = entry.value();
    byte[] key = encryptionKeyFor(value);
    return key == null ? Optional.empty() : tryDecryptWithKey(entry.keyBytes(), value, key);
  }

  private byte @Nullable [] encryptionKeyFor(byte[] value) {
    return looksEncrypted(value) ? keysByTerm.get(ByteBuffer.wrap(value).getInt()) : null;
  }

  public boolean canDecrypt(String storageKey, byte[] value) {
    return canDecrypt(storageKey.getBytes(StandardCharsets.UTF_8), ByteBuffer.wrap(value));
  }

  /** Returns whether the reader's current entry decrypts, without copying the entry. */
  public boolean canDecrypt(EntryReader entry) {
    return canDecrypt(entry.keyBytes(), entry.valueView());
  }

  private boolean canDecrypt(byte[] storageKey, ByteBuffer value) {
    byte[] key = value.remaining() > HEADER_BYTES ? keysByTerm.get(value.getInt()) : null;
    if (key == null) {
      return false;
    }
    byte[] additionalData = value.get() < FORMAT_VERSION ? new byte[0] : storageKey;
    return AesGcm.isAuthentic(key, value, additionalData);
  }

  /** Derives from the oldest encryption key, so that the result survives a rotation. */
  public byte[] deriveKey(String purpose) {
    return Hmac.sha256(
        keysByTerm.getOrDefault(Collections.min(keysByTerm.keySet()), new byte[0]),
        purpose.getBytes(StandardCharsets.UTF_8));
  }

  /** Encrypts with the newest key, and returns the value to store. */
  public byte[] encrypt(String storageKey, byte[] content) {
    return encrypt(storageKey.getBytes(StandardCharsets.UTF_8), content);
  }

  private byte[] encrypt(byte[] storageKey, byte[] content) {
    int newestTerm = Collections.max(keysByTerm.keySet());
    return encryptWithKey(
        storageKey, content, newestTerm, keysByTerm.getOrDefault(newestTerm, new byte[0]));
  }

  static byte[] encryptWithKey(byte[] storageKey, byte[] content, int term, byte[] key) {
    byte[] nonceAndCiphertext = AesGcm.encrypt(key, content, storageKey);
    return ByteBuffer.allocate(HEADER_BYTES + nonceAndCiphertext.length)
        .putInt(term)
        .put(FORMAT_VERSION)
        .put(nonceAndCiphertext)
        .array();
  }

  /**
   * Returns the reader's current entry, serialized, with its value encrypted by this keyring
   * instead. Its size stays the same. A plaintext or damaged entry is returned unchanged.
   */
  public byte[] reencrypt(EntryReader reader, Keyring formerKeyring) {
    return reencrypt(reader, formerKeyring, _ -> {});
  }

  /**
   * Re-encrypts the reader's current entry, after {@code edit} has changed its content in place.
   */
  public byte[] reencrypt(EntryReader reader, Keyring formerKeyring, Consumer<byte[]> edit) {
    Optional<byte[]> content = formerKeyring.tryDecrypt(reader);
    if (content.isEmpty()) {
      return reader.serializedEntry();
    }
    edit.accept(content.get());
    byte[] value = encrypt(reader.keyBytes(), content.get());
    AesGcm.erase(content.get(), content.get().length);
    byte[] entry = reader.serializedEntry().clone();
    System.arraycopy(value, 0, entry, reader.valueView().position(), value.length);
    return entry;
  }

  static byte[] decryptWithKey(String storageKey, byte[] value, byte[] key)
      throws DamagedArchiveException {
    return tryDecryptWithKey(storageKey.getBytes(StandardCharsets.UTF_8), value, key)
        .orElseThrow(() ->
            DamagedArchiveException.untrustworthy(
                storageKey
                    + " failed its integrity check, so it was changed after the cluster wrote it"));
  }

  private static Optional<byte[]> tryDecryptWithKey(byte[] storageKey, byte[] value, byte[] key) {
    byte[] additionalData = value[Integer.BYTES] < FORMAT_VERSION ? new byte[0] : storageKey;
    return AesGcm.decrypt(key, value, HEADER_BYTES, additionalData);
  }

  @Override
  public void close() {
    keysByTerm.values().forEach(key -> Arrays.fill(key, (byte) 0));
  }
}
