package vaultsnapshot.recovery.inspect.diff;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.storage.ProtobufMessage;
import vaultsnapshot.recovery.snapshot.storage.Protos.KvVersionField;

/**
 * Compares the secrets of an engine that was upgraded to KV v2 between two snapshots. The v1 and v2
 * storage records have nothing in common, so only the secrets' values can be compared.
 */
final class KvUpgrades {
  private KvUpgrades() {}

  static boolean isUpgrade(ItemRecord one, ItemRecord other) {
    return isVersioned(one) != isVersioned(other);
  }

  static boolean isVersioned(ItemRecord secret) {
    return secret.type().format() == RecordType.RecordFormat.KV_METADATA;
  }

  /**
   * Returns the hash of each KV v2 secret's current value, by the secret's item ID. The hashes have
   * the form that {@link ItemRecord#CONTENT_HASH_FIELD} uses for KV v1, so that the two can be
   * compared.
   *
   * @param salts the mounts' salts, by storage key
   */
  static Map<String, String> hashValues(
      UnsealedSnapshot snapshot, List<ItemRecord> secrets, Map<String, String> salts)
      throws IOException {
    Map<String, String> idsByVersionKey = new HashMap<>();
    for (ItemRecord secret : secrets) {
      idsByVersionKey.put(
          secret.currentVersionKey(salts.getOrDefault(secret.saltStorageKey(), "")), secret.id());
    }
    Map<String, String> hashes = new HashMap<>();
    snapshot.scan(
        idsByVersionKey.keySet(),
        (key, content) -> {
          byte[] value =
              ProtobufMessage.read(key, content.read(), data -> data.bytes(KvVersionField.DATA));
          hashes.put(idsByVersionKey.get(key), Sha256.hex(value));
        });
    return hashes;
  }
}
