package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.MountState;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordReader;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Finds the lost items of mounts that an incident deleted or moved to another namespace, and that
 * have since been recovered or moved back. {@code diff} reports such a mount as one change and
 * doesn't list its items. An item is lost if it is now missing, or has different content.
 */
final class LostItemFinder {
  private final SnapshotMounts olderMounts;
  private final StorageKeyParser olderKeyParser;
  private final SnapshotMounts freshMounts;
  private final Instant freshTakenAt;
  private final Instant olderTakenAt;

  record LostItem(ParsedStorageKey parsedKey, String id) {}

  LostItemFinder(
      SnapshotMounts olderMounts, StorageKeyParser olderKeyParser, SnapshotMounts freshMounts)
      throws IOException {
    this.olderMounts = olderMounts;
    this.olderKeyParser = olderKeyParser;
    this.freshMounts = freshMounts;
    this.freshTakenAt = freshMounts.snapshot().takenAt();
    this.olderTakenAt = olderMounts.snapshot().takenAt();
  }

  List<LostItem> find(ClusterState stateBefore, ClusterState stateAfter) throws IOException {
    List<LostItem> lostItems = new ArrayList<>();
    for (MountState old : stateBefore.mounts().values()) {
      Optional<String> oldPrefix = Optional.of(old.storagePrefix());
      Optional<String> prefixAfter = stateAfter.mount(old.uuid()).map(MountState::storagePrefix);
      Optional<String> prefixNow = freshMounts.byUuid(old.uuid()).map(freshMounts::storagePrefixOf);
      if (!prefixAfter.equals(oldPrefix) && prefixNow.equals(oldPrefix)) {
        lostItems.addAll(findIn(old));
      }
    }
    return lostItems;
  }

  /** Reads both snapshots in key order, and compares their records without decrypting them. */
  private List<LostItem> findIn(MountState mount) throws IOException {
    List<LostItem> lostItems = new ArrayList<>();
    Namespace namespace = olderMounts.namespaceContaining(mount.mount());
    try (EntryReader old = namespace.openSnapshotReader();
        EntryReader freshReader = new EntryReader(freshMounts.snapshot().archive().open())) {
      while (old.next(mount.storagePrefix())) {
        boolean isUnchanged =
            freshReader.find(old.key()) && Arrays.equals(old.value(), freshReader.value());
        if (!isUnchanged) {
          readItem(namespace, old).ifPresent(lostItems::add);
        }
      }
    }
    return lostItems;
  }

  /** Returns the item in the reader's record, unless it is internal or has expired by now. */
  private Optional<LostItem> readItem(Namespace namespace, EntryReader reader) throws IOException {
    ParsedStorageKey parsedKey = olderKeyParser.parse(reader.key());
    RecordFormat form = parsedKey.type().form();
    if (!form.isUserItem() && !form.hasDefaults()) {
      return Optional.empty();
    }
    ItemPart part =
        RecordReader.read(parsedKey, namespace.decrypt(reader), olderTakenAt).getFirst();
    if (part.isExpiredAt(freshTakenAt)) {
      return Optional.empty();
    }
    return Optional.of(new LostItem(parsedKey, part.id()));
  }
}
