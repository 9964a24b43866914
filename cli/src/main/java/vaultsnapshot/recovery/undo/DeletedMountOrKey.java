package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemComparison;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordParser;

/**
 * A mount or transit key that the incident deleted, or deleted and recreated. The undo recovers it
 * from the snapshot from before the incident, but a snapshot taken during the incident may still
 * contain it, with newer data or key versions.
 */
public final class DeletedMountOrKey {
  private final ChangedItem item;

  /** The transit key as stored in the snapshot from before the incident. Empty for a mount. */
  private final Optional<ItemRecord> transitKey;

  private DeletedMountOrKey(ChangedItem item, Optional<ItemRecord> transitKey) {
    this.item = item;
    this.transitKey = transitKey;
  }

  public static List<DeletedMountOrKey> listRecoveredIn(Plan plan, Incident incident)
      throws IOException {
    Set<String> paths =
        plan.changes().stream().map(change -> change.path().text()).collect(Collectors.toSet());
    List<ChangedItem> deletedItems =
        incident.changes().stream()
            .filter(item -> item.change().isMount() || item.parsedKey().isTransitKey())
            .filter(item -> item.change().kind() != Change.Kind.ADDED)
            .filter(item -> item.fullPaths().stream().anyMatch(paths::contains))
            .filter(
                item -> item.change().kind() == Change.Kind.DELETED || item.change().createdAgain())
            .toList();
    UnsealedSnapshot olderSnapshot = incident.mountsBefore().snapshot();
    Set<String> storageKeys =
        deletedItems.stream()
            .map(ChangedItem::parsedKey)
            .filter(ParsedStorageKey::isTransitKey)
            .map(ParsedStorageKey::storageKey)
            .collect(Collectors.toSet());
    Map<String, byte[]> records = olderSnapshot.readRecords(storageKeys);
    List<DeletedMountOrKey> deleted = new ArrayList<>();
    for (ChangedItem item : deletedItems) {
      byte[] record = records.get(item.parsedKey().storageKey());
      if (item.change().isMount()) {
        deleted.add(new DeletedMountOrKey(item, Optional.empty()));
      } else if (record != null) {
        deleted.add(new DeletedMountOrKey(item, Optional.of(parseTransitKey(item, record))));
      }
    }
    return deleted;
  }

  private static ItemRecord parseTransitKey(ChangedItem item, byte[] record) {
    return RecordParser.parse(item.parsedKey(), record, Instant.EPOCH).getFirst();
  }

  /** Opens the snapshot at an index, and returns the given mounts and keys that it still has. */
  @FunctionalInterface
  public interface PresenceCheck {
    List<DeletedMountOrKey> findPresent(int snapshotIndex, List<DeletedMountOrKey> deleted)
        throws IOException, InterruptedException;
  }

  /**
   * Uses a binary search, because a deleted mount or transit key never reappears.
   *
   * @param snapshotCount the number of snapshots that were taken during the incident. Their indexes
   *     are in chronological order
   * @return by path, the index of the last snapshot that has the mount or key, if any does
   */
  public static Map<String, Integer> findLastSnapshotIndexes(
      List<DeletedMountOrKey> deleted, int snapshotCount, PresenceCheck check)
      throws IOException, InterruptedException {
    Map<String, Integer> indexes = new TreeMap<>();
    binarySearch(deleted, 0, snapshotCount, check, indexes);
    return indexes;
  }

  private static void binarySearch(
      List<DeletedMountOrKey> deleted,
      int start,
      int end,
      PresenceCheck check,
      Map<String, Integer> indexes)
      throws IOException, InterruptedException {
    if (deleted.isEmpty() || start >= end) {
      return;
    }
    int middle = (start + end) / 2;
    List<DeletedMountOrKey> present = check.findPresent(middle, deleted);
    present.forEach(each -> indexes.put(each.item.change().path(), middle));
    binarySearch(present, middle + 1, end, check, indexes);
    binarySearch(
        deleted.stream().filter(each -> !present.contains(each)).toList(),
        start,
        middle,
        check,
        indexes);
  }

  /** Returns the given mounts and keys that a snapshot still has. A recreated one doesn't count. */
  public static List<DeletedMountOrKey> presentIn(
      UnsealedSnapshot snapshot, List<DeletedMountOrKey> deleted) throws IOException {
    SnapshotMounts mounts = new SnapshotMounts(snapshot);
    Set<String> prefixes =
        mounts.all().stream()
            .filter(mount -> !mount.tableEntry().isTainted())
            .map(mounts::storagePrefixOf)
            .collect(Collectors.toSet());
    Map<String, byte[]> records =
        snapshot.readRecords(
            deleted.stream()
                .flatMap(each -> each.transitKey.stream())
                .map(transitKey -> transitKey.parsedKey().storageKey())
                .collect(Collectors.toSet()));
    return deleted.stream().filter(each -> each.isPresentIn(prefixes, records)).toList();
  }

  private boolean isPresentIn(Set<String> mountPrefixes, Map<String, byte[]> records) {
    if (transitKey.isEmpty()) {
      // A mount's ID is its storage prefix.
      return item.ids().stream().anyMatch(mountPrefixes::contains);
    }
    byte[] record = records.get(item.parsedKey().storageKey());
    return record != null
        && !ItemComparison.forward(transitKey.get(), parseTransitKey(item, record)).isRecreated();
  }
}
