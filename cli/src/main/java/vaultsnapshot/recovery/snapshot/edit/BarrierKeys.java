package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.storage.Keyring;
import vaultsnapshot.recovery.snapshot.storage.TestCopyKeys;

/** Gives a rewritten snapshot its root key and keyring, under the target cluster's seal. */
final class BarrierKeys {
  private static final String VAULT_ROOT_KEY_ENTRY = "core/master";
  private static final String OPENBAO_ROOT_KEY_ENTRY = "core/root-key";

  /** For two minutes after a rotation, standbys find the new encryption key under this prefix. */
  private static final String UPGRADE_PREFIX = "core/upgrade/";

  private BarrierKeys() {}

  /** Keeps the snapshot's keys, so that its clients' batch tokens stay valid. */
  static ChangedEntries resealForMove(OpenSnapshot snapshot, OpenSnapshot target)
      throws IOException {
    ChangedEntries changes = new ChangedEntries(snapshot);
    changes.putRaw(
        SealedSnapshot.ROOT_KEY_ENTRY,
        Optional.of(target.sealKeys().encrypt(snapshot.keyMaterial().rootKeyJson())));
    return changes;
  }

  /** Replaces the snapshot's keys with {@link TestCopyKeys}, and re-encrypts every entry. */
  static ChangedEntries deriveForTestCopy(OpenSnapshot snapshot, OpenSnapshot target)
      throws IOException {
    TestCopyKeys keys = target.testCopyKeys();
    byte[] sourceRootKey = SealedSnapshot.parseRootKey(snapshot.keyMaterial().rootKeyJson());
    byte[] rootKey = keys.derive(sourceRootKey);
    byte[] rootKeyJson = SealedSnapshot.serializeRootKey(rootKey);
    try {
      byte[] keyringEntry =
          keys.deriveKeyringEntry(
              Objects.requireNonNull(snapshot.coreEntries().get(Keyring.ENTRY_KEY)), sourceRootKey);
      ChangedEntries changes =
          new ChangedEntries(snapshot, Optional.of(new Keyring(keyringEntry, rootKey)));
      List.of(VAULT_ROOT_KEY_ENTRY, OPENBAO_ROOT_KEY_ENTRY, UPGRADE_PREFIX)
          .forEach(changes::remove);
      changes.putRaw(Keyring.ENTRY_KEY, Optional.of(keyringEntry));
      changes.putRaw(
          SealedSnapshot.ROOT_KEY_ENTRY, Optional.of(target.sealKeys().encrypt(rootKeyJson)));
      changes.put(rootKeyStorageKeyOf(target), TestCopyKeys.rootKeyRecord(rootKey));
      return changes;
    } finally {
      List.of(sourceRootKey, rootKey, rootKeyJson).forEach(key -> Arrays.fill(key, (byte) 0));
    }
  }

  private static String rootKeyStorageKeyOf(OpenSnapshot target) throws IOException {
    // Early versions of OpenBao use Vault's name.
    boolean usesVaultStorageKey =
        target.coreEntries().containsKey(VAULT_ROOT_KEY_ENTRY)
            && !target.coreEntries().containsKey(OPENBAO_ROOT_KEY_ENTRY);
    return ServerVersion.of(target).isOpenBao() && !usesVaultStorageKey
        ? OPENBAO_ROOT_KEY_ENTRY
        : VAULT_ROOT_KEY_ENTRY;
  }
}
