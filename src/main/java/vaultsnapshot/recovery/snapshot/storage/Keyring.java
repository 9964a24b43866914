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
import vaultsnapshot.core.archive.DamagedArchiveException;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.errors.ExplainedException;

/** Decrypts entries. Every 'vault operator rotate' adds a key to the cluster's keyring. */
public final class Keyring implements AutoCloseable {
  /** The entry that contains the keyring, encrypted with the root key. */
  public static final String ENTRY = "core/keyring";

  /** Each encrypted value begins with its key's term and the format version. */
  private static final int HEADER_BYTES = Integer.BYTES + 1;

  /** In this format version, the storage key is the AES-GCM additional authenticated data. */
  private static final byte VERSION = 2;

  private final Map<Integer, byte[]> keys = new HashMap<>();

  private record Stored(@SerializedName("Keys") List<Key> keys) {}

  private record Key(@SerializedName("Term") int term, @SerializedName("Value") String value) {
    /** Leaves out the key. */
    @Override
    public String toString() {
      return "key " + term;
    }

    byte[] bytes(String entryKey) throws ExplainedException {
      try {
        return Base64.getDecoder().decode(value);
      } catch (IllegalArgumentException notBase64) {
        throw StoredJson.unknownForm(entryKey);
      }
    }
  }

  public Keyring(byte[] entry, byte[] rootKey) throws IOException {
    byte[] json = decrypt(ENTRY, entry, rootKey);
    for (Key key : StoredJson.read(ENTRY, json, Stored.class).keys()) {
      keys.put(key.term(), key.bytes(ENTRY));
    }
    Arrays.fill(json, (byte) 0);
    if (keys.isEmpty()) {
      throw StoredJson.unknownForm(ENTRY);
    }
  }

  /** Creates a copy that is erased separately. */
  public Keyring(Keyring original) {
    original.keys.forEach((term, key) -> keys.put(term, key.clone()));
  }

  /** Returns the key in an entry that contains a single one, and erases {@code content}. */
  public static byte[] keyIn(String entryKey, byte[] content) throws IOException {
    byte[] key = StoredJson.read(entryKey, content, Key.class).bytes(entryKey);
    Arrays.fill(content, (byte) 0);
    return key;
  }

  /** Returns whether this keyring has all keys of an earlier one. */
  public boolean contains(Keyring earlier) {
    return earlier.keys.entrySet().stream()
        .allMatch(key -> MessageDigest.isEqual(key.getValue(), keys.get(key.getKey())));
  }

  /**
   * Key terms are small 4-byte integers, so an encrypted value begins with a zero byte. Unencrypted
   * values are text.
   */
  public static boolean isEncrypted(byte[] value) {
    return value.length > HEADER_BYTES && value[0] == 0;
  }

  public byte[] decrypt(String entryKey, byte[] value) throws DamagedArchiveException {
    byte[] key = isEncrypted(value) ? keys.get(ByteBuffer.wrap(value).getInt()) : null;
    if (key == null) {
      throw DamagedArchiveException.unusable(
          entryKey + " isn't encrypted with any key in the cluster's keyring");
    }
    return decrypt(entryKey, value, key);
  }

  public boolean canDecrypt(String entryKey, byte[] value) {
    try {
      Arrays.fill(decrypt(entryKey, value), (byte) 0);
      return true;
    } catch (DamagedArchiveException damaged) {
      return false;
    }
  }

  /**
   * Derives a key for the given purpose from the oldest encryption key, so that every later keyring
   * of the cluster derives the same one.
   */
  public byte[] deriveKey(String purpose) {
    return Sha256.hmac(
        keys.getOrDefault(Collections.min(keys.keySet()), new byte[0]),
        purpose.getBytes(StandardCharsets.UTF_8));
  }

  /** Encrypts with the newest key. */
  public byte[] encrypt(String entryKey, byte[] content) {
    int newest = Collections.max(keys.keySet());
    byte[] key = keys.getOrDefault(newest, new byte[0]);
    byte[] encrypted = AesGcm.encrypt(key, content, entryKey.getBytes(StandardCharsets.UTF_8));
    return ByteBuffer.allocate(HEADER_BYTES + encrypted.length)
        .putInt(newest)
        .put(VERSION)
        .put(encrypted)
        .array();
  }

  private static byte[] decrypt(String entryKey, byte[] value, byte[] key)
      throws DamagedArchiveException {
    byte[] additionalData =
        value[Integer.BYTES] < VERSION ? new byte[0] : entryKey.getBytes(StandardCharsets.UTF_8);
    return AesGcm.decrypt(key, value, HEADER_BYTES, additionalData)
        .orElseThrow(() ->
            DamagedArchiveException.unusable(
                entryKey
                    + " failed its integrity check, so it was changed after the cluster wrote it"));
  }

  @Override
  public void close() {
    keys.values().forEach(key -> Arrays.fill(key, (byte) 0));
  }
}
