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
  private static final String VAULT_ROOT_KEY = "core/master";
  private static final String OPENBAO_ROOT_KEY = "core/root-key";

  /** For two minutes after a rotation, standbys find the new encryption key under this prefix. */
  private static final String UPGRADES = "core/upgrade/";

  private BarrierKeys() {}

  /** Keeps the snapshot's keys, so that its clients' batch tokens stay valid. */
  static ChangedEntries keep(OpenSnapshot snapshot, OpenSnapshot target) throws IOException {
    ChangedEntries changes = new ChangedEntries(snapshot);
    changes.putRaw(
        SealedSnapshot.ROOT_KEY_ENTRY,
        Optional.of(target.sealKeys().encrypt(snapshot.keyMaterial().rootKeys())));
    return changes;
  }

  /** Replaces the snapshot's keys with {@link TestCopyKeys}, and re-encrypts every entry. */
  static ChangedEntries deriveForTestCopy(OpenSnapshot snapshot, OpenSnapshot target)
      throws IOException {
    TestCopyKeys keys = target.testCopyKeys();
    byte[] sourceRootKey = SealedSnapshot.parseRootKey(snapshot.keyMaterial().rootKeys());
    byte[] rootKey = keys.derive(sourceRootKey);
    byte[] rootKeys = SealedSnapshot.serializeRootKey(rootKey);
    try {
      byte[] keyring =
          keys.keyringEntry(
              Objects.requireNonNull(snapshot.coreEntries().get(Keyring.ENTRY)), sourceRootKey);
      ChangedEntries changes =
          new ChangedEntries(snapshot, Optional.of(new Keyring(keyring, rootKey)));
      List.of(VAULT_ROOT_KEY, OPENBAO_ROOT_KEY, UPGRADES).forEach(changes::remove);
      changes.putRaw(Keyring.ENTRY, Optional.of(keyring));
      changes.putRaw(
          SealedSnapshot.ROOT_KEY_ENTRY, Optional.of(target.sealKeys().encrypt(rootKeys)));
      changes.put(rootKeyRecordOf(target), TestCopyKeys.rootKeyRecord(rootKey));
      return changes;
    } finally {
      List.of(sourceRootKey, rootKey, rootKeys).forEach(key -> Arrays.fill(key, (byte) 0));
    }
  }

  private static String rootKeyRecordOf(OpenSnapshot target) throws IOException {
    // Early versions of OpenBao use Vault's name.
    boolean hasVaultsName =
        target.coreEntries().containsKey(VAULT_ROOT_KEY)
            && !target.coreEntries().containsKey(OPENBAO_ROOT_KEY);
    return ServerVersion.of(target).isOpenBao() && !hasVaultsName
        ? OPENBAO_ROOT_KEY
        : VAULT_ROOT_KEY;
  }
}
