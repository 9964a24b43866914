package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordParser;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Finds the lost items of mounts that an incident deleted or moved to another namespace, and that
 * have since been recovered or moved back. {@code diff} reports such a mount as one change and
 * doesn't list its items. An item is lost if it is now missing, or has different content.
 */
final class LostItemFinder {
  private final SnapshotMounts mountsBefore;
  private final StorageKeyParser keyParser;
  private final SnapshotMounts mountsNow;
  private final Instant timeNow;
  private final Instant timeBefore;

  record LostItem(ParsedStorageKey parsedKey, String id) {}

  LostItemFinder(SnapshotMounts mountsBefore, StorageKeyParser keyParser, SnapshotMounts mountsNow)
      throws IOException {
    this.mountsBefore = mountsBefore;
    this.keyParser = keyParser;
    this.mountsNow = mountsNow;
    this.timeNow = mountsNow.snapshot().takenAt();
    this.timeBefore = mountsBefore.snapshot().takenAt();
  }

  List<LostItem> find(ClusterState stateBefore, ClusterState stateAfter) throws IOException {
    List<LostItem> lostItems = new ArrayList<>();
    for (MountState before : stateBefore.mounts().values()) {
      Optional<String> prefixBefore = Optional.of(before.storagePrefix());
      Optional<String> prefixAfter =
          stateAfter.activeMount(before.uuid()).map(MountState::storagePrefix);
      Optional<String> prefixNow = mountsNow.byUuid(before.uuid()).map(mountsNow::storagePrefixOf);
      // The incident deleted or moved the mount's storage, and it is now back in place.
      if (!prefixAfter.equals(prefixBefore) && prefixNow.equals(prefixBefore)) {
        lostItems.addAll(findIn(before));
      }
    }
    return lostItems;
  }

  /** Reads both snapshots in key order, and compares their records without decrypting them. */
  private List<LostItem> findIn(MountState mount) throws IOException {
    List<LostItem> lostItems = new ArrayList<>();
    NamespaceReader namespace = mountsBefore.namespaceReaderOf(mount.mount());
    try (EntryReader before = namespace.openEntryReader();
        EntryReader now = new EntryReader(mountsNow.snapshot().archive().open())) {
      while (before.nextWithPrefix(mount.storagePrefix())) {
        boolean isUnchanged =
            now.seekTo(before.key()) && Arrays.equals(before.value(), now.value());
        if (!isUnchanged) {
          readItem(namespace, before).ifPresent(lostItems::add);
        }
      }
    }
    return lostItems;
  }

  /** Returns the item in the reader's record, unless it is internal or has expired by now. */
  private Optional<LostItem> readItem(NamespaceReader namespace, EntryReader reader)
      throws IOException {
    ParsedStorageKey parsedKey = keyParser.parse(reader.key());
    RecordFormat format = parsedKey.type().format();
    if (!format.isUserManaged() && !format.isSettings()) {
      return Optional.empty();
    }
    // Records of these formats hold exactly one item.
    ItemRecord record =
        RecordParser.parse(parsedKey, namespace.decrypt(reader), timeBefore).getFirst();
    if (record.isExpiredAt(timeNow)) {
      return Optional.empty();
    }
    return Optional.of(new LostItem(parsedKey, record.id()));
  }
}
