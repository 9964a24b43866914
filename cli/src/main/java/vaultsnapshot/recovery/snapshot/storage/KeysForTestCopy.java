package vaultsnapshot.recovery.snapshot.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.text.Json;

/**
 * Derives a test copy's root key and encryption keys from those of its source cluster. That keeps a
 * copy from issuing batch tokens for the source, and from decrypting its later snapshots.
 *
 * <p>Random keys would make nodes with a Shamir seal reseal whenever the copy is restored again.
 * They also wouldn't prove which cluster is its source. Existing copies depend on the formula, so
 * it must never change.
 */
public final class KeysForTestCopy {
  private static final String HKDF_INFO = "vault-snapshot copy";
  private static final int KEY_BYTES = 32;

  /** The term that the server gives its root key, which isn't in the keyring's numbering. */
  private static final int ROOT_TERM = 1;

  private final byte[] salt;

  /** Takes the copy's combined unseal key, or with auto-unseal its still sealed recovery key. */
  public KeysForTestCopy(String clusterId, byte[] shamirOrRecoveryKey) {
    salt = Hmac.sha256(clusterId.getBytes(UTF_8), shamirOrRecoveryKey);
  }

  /** Returns the key that replaces one of the source's. The caller zeroes it. */
  public byte[] derive(byte[] sourceKey) {
    return Hkdf.derive(sourceKey, salt, HKDF_INFO, KEY_BYTES);
  }

  /**
   * Returns whether the cluster's keyring holds one of a snapshot's keys in derived form.
   *
   * <p>Never accept the reverse, a snapshot whose keys are derived from the cluster's: a copy's
   * administrators know those keys, and could forge snapshots for its source.
   */
  public boolean containsDerivedKey(Keyring clusterKeyring, Keyring snapshotKeyring) {
    for (Map.Entry<Integer, byte[]> key : snapshotKeyring.keysByTerm().entrySet()) {
      byte[] derivedKey = derive(key.getValue());
      boolean isInClusterKeyring =
          MessageDigest.isEqual(derivedKey, clusterKeyring.keysByTerm().get(key.getKey()));
      Arrays.fill(derivedKey, (byte) 0);
      if (isInClusterKeyring) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the copy's {@value Keyring#STORAGE_KEY} as stored, given the source's. Only the
   * rotation settings are carried over, because an unknown field could hold a key.
   */
  public byte[] deriveKeyringEntry(byte[] sourceEntry, byte[] sourceRootKey) throws IOException {
    byte[] content = Keyring.decryptWithKey(Keyring.STORAGE_KEY, sourceEntry, sourceRootKey);
    byte[] rootKey = derive(sourceRootKey);
    try (Keyring sourceKeyring = new Keyring(sourceEntry, sourceRootKey)) {
      List<JsonObject> keys =
          sourceKeyring.keysByTerm().entrySet().stream()
              .map(key -> keyJson(key.getKey(), derive(key.getValue())))
              .toList();
      JsonObject keyring =
          Json.of("MasterKey", Base64.getEncoder().encodeToString(rootKey), "Keys", keys);
      Json.object(StoredJson.parse(Keyring.STORAGE_KEY, content), "RotationConfig")
          .ifPresent(settings -> keyring.add("RotationConfig", settings));
      return Keyring.encryptWithKey(
          Keyring.STORAGE_KEY.getBytes(UTF_8),
          keyring.toString().getBytes(UTF_8),
          ROOT_TERM,
          rootKey);
    } finally {
      Arrays.fill(content, (byte) 0);
      Arrays.fill(rootKey, (byte) 0);
    }
  }

  /** Returns the content of the record from which standbys read the root key. */
  public static JsonObject rootKeyRecord(byte[] rootKey) {
    return keyJson(ROOT_TERM, rootKey);
  }

  private static JsonObject keyJson(int term, byte[] key) {
    return Json.of(
        "Term",
        term,
        "Version",
        1,
        "Value",
        Base64.getEncoder().encodeToString(key),
        "InstallTime",
        Instant.now().toString());
  }
}
