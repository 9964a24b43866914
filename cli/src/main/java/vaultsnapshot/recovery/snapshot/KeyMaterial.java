package vaultsnapshot.recovery.snapshot;

import java.util.Arrays;
import vaultsnapshot.recovery.snapshot.seal.SealKeys;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * The keys that open a snapshot: the seal's key decrypts the root key, which decrypts the keyring.
 *
 * @param rootKeyJson the decrypted content of the entry {@value
 *     SealedSnapshot#SEALED_ROOT_KEY_ENTRY}, which is a JSON array with the root key
 */
@SuppressWarnings("ArrayRecordComponent") // Keys are kept in arrays, so that they can be zeroed.
public record KeyMaterial(SealKeys sealKeys, byte[] rootKeyJson, Keyring keyring) {
  /** Returns keys that stay usable after these are erased. */
  KeyMaterial copy() {
    return new KeyMaterial(sealKeys.copy(), rootKeyJson.clone(), new Keyring(keyring));
  }

  void erase() {
    sealKeys.erase();
    Arrays.fill(rootKeyJson, (byte) 0);
    keyring.close();
  }

  @Override
  public String toString() {
    return "key material";
  }
}
