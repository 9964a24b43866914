package vaultsnapshot.recovery.write;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.RecordParser;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * One item of a mount in a snapshot, so that a deleted mount can be recovered without some items.
 *
 * @param storageKeys the storage keys of all the item's records
 * @param isMountWide whether the item belongs to the mount as a whole, like its configuration or
 *     its CA, so that the other items need it
 */
public record MountItem(ItemRef item, Set<String> storageKeys, boolean isMountWide) {
  /** Omits revocations and records unsafe to copy alone, like salts: both are always recovered. */
  public static List<MountItem> listIn(SnapshotMounts mounts, NamespacedMount mount)
      throws IOException {
    StorageKeyParser keyParser = new StorageKeyParser(mounts.snapshot());
    Optional<KvMount> kvMount = KvMount.of(mount.tableEntry(), mounts.namespaceReaderOf(mount));
    if (kvMount.isPresent()) {
      return kvItemsOf(mounts.snapshot(), keyParser, kvMount.get());
    }
    Map<String, StoredItem> items =
        StoredItem.find(
            mounts.snapshot(),
            keyParser,
            List.of(mounts.storagePrefixOf(mount)),
            (_, key) -> keyParser.isRecoverable(key) && !key.type().isRevocation());
    return items.values().stream()
        .filter(item -> item.mainRecord().isPresent())
        .map(MountItem::of)
        .toList();
  }

  private static MountItem of(StoredItem item) {
    // Other items may need a record that the CLI doesn't recognize.
    boolean isMountWide =
        item.isSettings()
            || item.parsedKey().relativeKey().startsWith("config")
            || item.parsedKey().type().format() == RecordFormat.UNKNOWN;
    ItemRef ref = ItemRef.of(item.id(), new FullPath(item.path()));
    return new MountItem(ref, Set.copyOf(item.contentsByKey().keySet()), isMountWide);
  }

  /** Describes a deleted mount's recovery, with the users and roles that can log in again. */
  public static Difference wholeMountDifference(
      SnapshotMounts mounts, NamespacedMount mount, List<MountItem> leftOutItems)
      throws IOException {
    List<Note> notes =
        new ArrayList<>(List.of(SideEffect.WHOLE_MOUNT.note(mount.tableEntry().type())));
    if (!leftOutItems.isEmpty()) {
      notes.add(SideEffect.WITHOUT_ITEMS.note(leftOutItems.size()));
    }
    if (mount.tableEntry().isAuthMethod()) {
      Set<MountItem> leftOutSet = Set.copyOf(leftOutItems);
      notes.addAll(
          SideEffect.WITH_ITEMS.noteIfAny(
              listIn(mounts, mount).stream()
                  .filter(each -> !each.isMountWide() && !leftOutSet.contains(each))
                  .map(each -> each.item().path().text().substring(mount.fullPathText().length()))
                  .toList()));
    }
    return Difference.of(Difference.State.MISSING, notes);
  }

  private static List<MountItem> kvItemsOf(
      UnsealedSnapshot snapshot, StorageKeyParser keyParser, KvMount mount) throws IOException {
    String salt = mount.readSalt(snapshot);
    Instant takenAt = snapshot.takenAt();
    List<MountItem> items = new ArrayList<>();
    snapshot.scan(
        List.of(mount.secretsPrefix(), mount.entriesPrefix() + "config"),
        (key, content) -> {
          ItemRecord record =
              RecordParser.parse(keyParser.parse(key), content.read(), takenAt).getFirst();
          Set<String> storageKeys = new HashSet<>(List.of(key));
          if (record.type().format() == RecordFormat.KV_METADATA) {
            storageKeys.addAll(record.versionStorageKeys(salt));
          }
          items.add(
              new MountItem(
                  ItemRef.of(record.id(), new FullPath(record.path())),
                  storageKeys,
                  record.type().format().isSettings()));
        });
    return items;
  }

  /** Omits the storage keys, because they can contain hashes of secrets. */
  @Override
  public String toString() {
    return item.toString();
  }
}
