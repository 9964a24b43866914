package vaultsnapshot.recovery.snapshot.origin;

import java.nio.ByteBuffer;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

/**
 * What a snapshot reveals about its cluster's keys without decryption.
 *
 * @param keyringTerm the number of the newest encryption key; 0 if it is unknown
 * @param recoveryKeySha256 the hash of the encrypted recovery key; empty if there is none.
 *     Different hashes don't prove different keys, because a server re-encrypts the record after
 *     its seal's key is rotated
 * @param raftTlsSha256 the hash of the encrypted TLS keys for traffic between nodes, which a server
 *     rotates daily; empty if there are none
 */
public record KeyFingerprints(int keyringTerm, String recoveryKeySha256, String raftTlsSha256) {
  public static final KeyFingerprints NONE = new KeyFingerprints(0, "", "");

  /** Returns these facts with those that another storage entry adds. */
  KeyFingerprints withEntry(String key, byte[] value) {
    if (key.equals(SealFingerprint.RECOVERY_KEY_PATH)) {
      return new KeyFingerprints(keyringTerm, Sha256.hex(value), raftTlsSha256);
    }
    if (key.equals("core/raft/tls")) {
      return new KeyFingerprints(keyringTerm, recoveryKeySha256, Sha256.hex(value));
    }
    // After each rotation, the server re-encrypts its root key with the new encryption key.
    boolean isRootKey = key.equals("core/master") || key.equals("core/root-key");
    return isRootKey && Keyring.looksEncrypted(value)
        ? new KeyFingerprints(
            Math.max(keyringTerm, ByteBuffer.wrap(value).getInt()),
            recoveryKeySha256,
            raftTlsSha256)
        : this;
  }
}
