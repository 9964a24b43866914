package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.seal.SealedBlob;

/**
 * Keeps a cluster's current recovery keys when a restored snapshot has older ones. The retired keys
 * could otherwise generate a root token.
 */
final class RecoveryKeys {
  private static final List<String> STORAGE_KEYS =
      List.of(
          "core/recovery-config", SealFingerprint.RECOVERY_KEY_PATH, "core/recovery-keys-backup");

  private RecoveryKeys() {}

  static void copyFromCluster(
      UnsealedSnapshot current, UnsealedSnapshot snapshot, EntryEdits edits, RewriteReport report)
      throws IOException {
    byte[] currentKey =
        decryptRecoveryKey(current)
            .orElseThrow(() ->
                new ExplainedException(
                    "The cluster has no recovery key that the CLI can decrypt."));
    byte[] snapshotKey = decryptRecoveryKey(snapshot).orElse(new byte[0]);
    boolean isReplaced = !MessageDigest.isEqual(snapshotKey, currentKey);
    Arrays.fill(snapshotKey, (byte) 0);
    Arrays.fill(currentKey, (byte) 0);
    if (isReplaced) {
      edits.copyFrom(current, STORAGE_KEYS);
      report.addSkipped(
          "The snapshot's recovery keys. The cluster keeps its current ones. To get the snapshot's instead, see",
          "docs/recover/keys.md#recovery-keys-after-a-restore");
    }
  }

  private static Optional<byte[]> decryptRecoveryKey(UnsealedSnapshot snapshot) throws IOException {
    byte[] encryptedKey = snapshot.rawCoreEntries().get(SealFingerprint.RECOVERY_KEY_PATH);
    return encryptedKey == null
        ? Optional.empty()
        : snapshot.sealKeys().decryptWithKeyNamedInBlob(new SealedBlob(encryptedKey));
  }
}
