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
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StorageKeyParser;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Finds the lost items of mounts that an incident deleted or moved to another namespace, and that
 * have since been recovered or moved back. {@code diff} reports such a mount as one change and
 * doesn't list its items. An item is lost if it is now missing, or has different content.
 */
final class LostItemFinder {
  private final SnapshotMounts older;
  private final StorageKeyParser olderKeys;
  private final SnapshotMounts fresh;
  private final Instant now;
  private final Instant olderTakenAt;

  record LostItem(ParsedStorageKey parsedKey, String id) {}

  /** Prepares to compare the snapshot from before the incident with one of the running cluster. */
  LostItemFinder(SnapshotMounts older, StorageKeyParser olderKeys, SnapshotMounts fresh)
      throws IOException {
    this.older = older;
    this.olderKeys = olderKeys;
    this.fresh = fresh;
    this.now = fresh.snapshot().takenAt();
    this.olderTakenAt = older.snapshot().takenAt();
  }

  List<LostItem> find(ClusterState before, ClusterState after) throws IOException {
    List<LostItem> lost = new ArrayList<>();
    for (MountState old : before.mounts().values()) {
      Optional<String> oldPrefix = Optional.of(old.storagePrefix());
      boolean wasGone = !after.mount(old.uuid()).map(MountState::storagePrefix).equals(oldPrefix);
      if (wasGone && fresh.byUuid(old.uuid()).map(fresh::storagePrefixOf).equals(oldPrefix)) {
        lost.addAll(findIn(old));
      }
    }
    return lost;
  }

  private List<LostItem> findIn(MountState mount) throws IOException {
    List<LostItem> lost = new ArrayList<>();
    Namespace namespace = older.namespaceContaining(mount.mount());
    try (EntryReader old = namespace.openSnapshotReader();
        EntryReader current = new EntryReader(fresh.snapshot().archive().open())) {
      while (old.next(mount.storagePrefix())) {
        boolean isUnchanged =
            current.find(old.key()) && Arrays.equals(old.value(), current.value());
        if (!isUnchanged) {
          readItem(namespace, old).ifPresent(lost::add);
        }
      }
    }
    return lost;
  }

  /** Returns the item in the reader's record, unless it is internal or has expired by now. */
  private Optional<LostItem> readItem(Namespace namespace, EntryReader reader) throws IOException {
    ParsedStorageKey parsedKey = olderKeys.parse(reader.key());
    RecordType.Form form = parsedKey.type().form();
    if (!form.isUserItem() && !form.hasDefaults()) {
      return Optional.empty();
    }
    ItemPart part =
        RecordReader.read(parsedKey, namespace.decrypt(reader), olderTakenAt).getFirst();
    if (part.isExpiredAt(now)) {
      return Optional.empty();
    }
    return Optional.of(new LostItem(parsedKey, part.id()));
  }
}
