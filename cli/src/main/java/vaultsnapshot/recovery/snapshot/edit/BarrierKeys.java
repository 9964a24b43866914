package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.storage.CopyKeys;
import vaultsnapshot.recovery.snapshot.storage.Keyring;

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
    changes.replace(
        SealedSnapshot.ROOT_KEY,
        Optional.of(target.sealKeys().encrypt(snapshot.material().rootKeys())));
    return changes;
  }

  /** Replaces the snapshot's keys with {@link CopyKeys}, and re-encrypts every entry. */
  static ChangedEntries replace(OpenSnapshot snapshot, OpenSnapshot target) throws IOException {
    CopyKeys keys = target.copyKeys();
    byte[] sourceRootKey = SealedSnapshot.firstKey(snapshot.material().rootKeys());
    byte[] rootKey = keys.derive(sourceRootKey);
    byte[] rootKeys = SealedSnapshot.storedForm(rootKey);
    try {
      byte[] keyring =
          keys.keyringEntry(
              Objects.requireNonNull(snapshot.entries().get(Keyring.ENTRY)), sourceRootKey);
      ChangedEntries changes =
          new ChangedEntries(snapshot, Optional.of(new Keyring(keyring, rootKey)));
      List.of(VAULT_ROOT_KEY, OPENBAO_ROOT_KEY, UPGRADES).forEach(changes::remove);
      changes.replace(Keyring.ENTRY, Optional.of(keyring));
      changes.replace(SealedSnapshot.ROOT_KEY, Optional.of(target.sealKeys().encrypt(rootKeys)));
      changes.put(rootKeyRecordOf(target), CopyKeys.rootKeyRecord(rootKey));
      return changes;
    } finally {
      List.of(sourceRootKey, rootKey, rootKeys).forEach(key -> Arrays.fill(key, (byte) 0));
    }
  }

  private static String rootKeyRecordOf(OpenSnapshot target) throws IOException {
    // Early versions of OpenBao use Vault's name.
    boolean hasVaultsName =
        target.entries().containsKey(VAULT_ROOT_KEY)
            && !target.entries().containsKey(OPENBAO_ROOT_KEY);
    return ServerVersion.of(target).openBao() && !hasVaultsName ? OPENBAO_ROOT_KEY : VAULT_ROOT_KEY;
  }
}
