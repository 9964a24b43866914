package vaultsnapshot.recovery.snapshot.edit;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.storage.Keyring;
import vaultsnapshot.recovery.snapshot.storage.KeysForTestCopy;

/** Gives a rewritten snapshot its root key and keyring, under the target cluster's seal. */
final class BarrierKeys {
  // Servers also store the root key under the keyring's encryption, by one of these two names.
  private static final String VAULT_ROOT_KEY_ENTRY = "core/master";
  private static final String OPENBAO_ROOT_KEY_ENTRY = "core/root-key";

  /** For two minutes after a rotation, standbys find the new encryption key under this prefix. */
  private static final String UPGRADE_PREFIX = "core/upgrade/";

  private BarrierKeys() {}

  /** Keeps the snapshot's keys, so that its clients' batch tokens stay valid. */
  static EntryEdits resealForMove(UnsealedSnapshot snapshot, UnsealedSnapshot target)
      throws IOException {
    EntryEdits edits = new EntryEdits(snapshot);
    edits.putAsStored(
        SealedSnapshot.SEALED_ROOT_KEY_ENTRY,
        Optional.of(target.sealKeys().encrypt(snapshot.keyMaterial().rootKeyJson())));
    return edits;
  }

  /** Replaces the snapshot's keys with {@link KeysForTestCopy}, and re-encrypts every entry. */
  static EntryEdits rekeyForTestCopy(UnsealedSnapshot snapshot, UnsealedSnapshot target)
      throws IOException {
    KeysForTestCopy keys = target.keysForTestCopy();
    byte[] sourceRootKey = SealedSnapshot.parseRootKey(snapshot.keyMaterial().rootKeyJson());
    byte[] rootKey = keys.derive(sourceRootKey);
    byte[] rootKeyJson = SealedSnapshot.serializeRootKey(rootKey);
    try {
      byte[] keyringEntry =
          keys.deriveKeyringEntry(
              Objects.requireNonNull(snapshot.rawCoreEntries().get(Keyring.STORAGE_KEY)),
              sourceRootKey);
      EntryEdits edits = new EntryEdits(snapshot, Optional.of(new Keyring(keyringEntry, rootKey)));
      List.of(VAULT_ROOT_KEY_ENTRY, OPENBAO_ROOT_KEY_ENTRY, UPGRADE_PREFIX)
          .forEach(edits::deleteKeyOrPrefix);
      edits.putAsStored(Keyring.STORAGE_KEY, Optional.of(keyringEntry));
      edits.putAsStored(
          SealedSnapshot.SEALED_ROOT_KEY_ENTRY,
          Optional.of(target.sealKeys().encrypt(rootKeyJson)));
      edits.put(rootKeyStorageKeyOf(target), KeysForTestCopy.rootKeyRecord(rootKey));
      return edits;
    } finally {
      List.of(sourceRootKey, rootKey, rootKeyJson).forEach(key -> Arrays.fill(key, (byte) 0));
    }
  }

  /** Takes the target's own root key and keyring as they are, and re-encrypts every entry. */
  static EntryEdits useTargetKeys(UnsealedSnapshot snapshot, UnsealedSnapshot target) {
    EntryEdits edits = new EntryEdits(snapshot, Optional.of(target.keyring()));
    edits.deleteKeyOrPrefix(UPGRADE_PREFIX);
    for (String key :
        List.of(
            Keyring.STORAGE_KEY,
            SealedSnapshot.SEALED_ROOT_KEY_ENTRY,
            VAULT_ROOT_KEY_ENTRY,
            OPENBAO_ROOT_KEY_ENTRY)) {
      edits.putAsStored(key, Optional.ofNullable(target.rawCoreEntries().get(key)));
    }
    edits.editWhileReencrypting(BatchTokenLeases::relabel);
    return edits;
  }

  private static String rootKeyStorageKeyOf(UnsealedSnapshot target) throws IOException {
    // Early versions of OpenBao use Vault's name.
    boolean usesVaultStorageKey =
        target.rawCoreEntries().containsKey(VAULT_ROOT_KEY_ENTRY)
            && !target.rawCoreEntries().containsKey(OPENBAO_ROOT_KEY_ENTRY);
    return ServerVersion.lastInstalled(target).isOpenBao() && !usesVaultStorageKey
        ? OPENBAO_ROOT_KEY_ENTRY
        : VAULT_ROOT_KEY_ENTRY;
  }
}
