package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.archive.SealFingerprint;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.seal.SealedMessage;

/**
 * Keeps a cluster's current recovery keys when it gets a snapshot from before they were replaced.
 * The retired ones could otherwise generate a root token.
 */
final class RecoveryKeys {
  private static final List<String> RECORDS =
      List.of("core/recovery-config", SealFingerprint.RECOVERY_KEY, "core/recovery-keys-backup");

  private RecoveryKeys() {}

  static void keep(
      OpenSnapshot current, OpenSnapshot snapshot, ChangedEntries changes, RewriteReport report)
      throws IOException {
    byte[] now =
        keyOf(current)
            .orElseThrow(() ->
                new ExplainedException(
                    "The cluster has no recovery key that the CLI can decrypt."));
    byte[] then = keyOf(snapshot).orElse(new byte[0]);
    boolean isReplaced = !MessageDigest.isEqual(then, now);
    Arrays.fill(then, (byte) 0);
    Arrays.fill(now, (byte) 0);
    if (isReplaced) {
      changes.takeFrom(current, RECORDS);
      report.addLeftOut(
          "The snapshot's recovery keys. The cluster keeps its current ones. To get the snapshot's instead, see",
          "docs/recover/keys.md#recovery-keys-after-a-restore");
    }
  }

  private static Optional<byte[]> keyOf(OpenSnapshot snapshot) throws IOException {
    byte[] stored = snapshot.coreEntries().get(SealFingerprint.RECOVERY_KEY);
    return stored == null
        ? Optional.empty()
        : snapshot.sealKeys().decryptWithAnyKey(new SealedMessage(stored));
  }
}
