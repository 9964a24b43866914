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
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.ItemComparison;
import vaultsnapshot.recovery.snapshot.items.ItemPart;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordReader;

/**
 * A mount or transit key that the incident deleted, or deleted and recreated. The undo recovers it
 * from the snapshot from before the incident, but a snapshot taken during the incident may still
 * contain it, with newer data or key versions.
 */
public final class DeletedMountOrKey {
  private final ChangedItem item;

  /** The transit key as stored in the snapshot from before the incident. Empty for a mount. */
  private final Optional<ItemPart> transitKey;

  private DeletedMountOrKey(ChangedItem item, Optional<ItemPart> transitKey) {
    this.item = item;
    this.transitKey = transitKey;
  }

  /** Returns the deleted mounts and transit keys that a plan recovers. */
  public static List<DeletedMountOrKey> recoveredBy(Plan plan, Incident incident)
      throws IOException {
    Set<String> paths =
        plan.changes().stream().map(change -> change.path().text()).collect(Collectors.toSet());
    List<ChangedItem> deletedItems =
        incident.changes().stream()
            .filter(item -> item.change().isMount() || item.parsedKey().isTransitKey())
            .filter(item -> item.change().kind() != Change.Kind.ADDED)
            .filter(item -> item.paths().stream().anyMatch(paths::contains))
            .filter(
                item -> item.change().kind() == Change.Kind.DELETED || item.change().createdAgain())
            .toList();
    OpenSnapshot olderSnapshot = incident.olderMounts().snapshot();
    Set<String> storageKeys =
        deletedItems.stream()
            .map(ChangedItem::parsedKey)
            .filter(ParsedStorageKey::isTransitKey)
            .map(ParsedStorageKey::storageKey)
            .collect(Collectors.toSet());
    Map<String, byte[]> records = olderSnapshot.readRecords(storageKeys);
    List<DeletedMountOrKey> originals = new ArrayList<>();
    for (ChangedItem item : deletedItems) {
      byte[] record = records.get(item.parsedKey().storageKey());
      if (item.change().isMount()) {
        originals.add(new DeletedMountOrKey(item, Optional.empty()));
      } else if (record != null) {
        originals.add(new DeletedMountOrKey(item, Optional.of(parseTransitKey(item, record))));
      }
    }
    return originals;
  }

  private static ItemPart parseTransitKey(ChangedItem item, byte[] record) {
    return RecordReader.read(item.parsedKey(), record, Instant.EPOCH).getFirst();
  }

  /** Opens the snapshot at an index, and returns the given mounts and keys that it still has. */
  @FunctionalInterface
  public interface PresenceCheck {
    List<DeletedMountOrKey> findPresent(int snapshotIndex, List<DeletedMountOrKey> originals)
        throws IOException, InterruptedException;
  }

  /**
   * Finds the last snapshot that still contains each deleted mount or transit key. Once deleted,
   * they never reappear, so this is a binary search.
   *
   * @param snapshotCount the number of snapshots that were taken during the incident. Their indexes
   *     are in chronological order
   * @return the index of that snapshot, by the path of the mount or key. Paths that no snapshot
   *     contains are omitted
   */
  public static Map<String, Integer> findLastSnapshotIndexes(
      List<DeletedMountOrKey> originals, int snapshotCount, PresenceCheck presenceCheck)
      throws IOException, InterruptedException {
    Map<String, Integer> lastIndexByPath = new TreeMap<>();
    binarySearch(originals, 0, snapshotCount, presenceCheck, lastIndexByPath);
    return lastIndexByPath;
  }

  private static void binarySearch(
      List<DeletedMountOrKey> originals,
      int start,
      int end,
      PresenceCheck presenceCheck,
      Map<String, Integer> lastIndexByPath)
      throws IOException, InterruptedException {
    if (originals.isEmpty() || start >= end) {
      return;
    }
    int middle = (start + end) / 2;
    List<DeletedMountOrKey> presentOriginals = presenceCheck.findPresent(middle, originals);
    presentOriginals.forEach(
        original -> lastIndexByPath.put(original.item.change().path(), middle));
    binarySearch(presentOriginals, middle + 1, end, presenceCheck, lastIndexByPath);
    binarySearch(
        originals.stream().filter(original -> !presentOriginals.contains(original)).toList(),
        start,
        middle,
        presenceCheck,
        lastIndexByPath);
  }

  /** Returns the given mounts and keys that a snapshot still has. A recreated one doesn't count. */
  public static List<DeletedMountOrKey> presentIn(
      OpenSnapshot snapshot, List<DeletedMountOrKey> originals) throws IOException {
    SnapshotMounts mounts = new SnapshotMounts(snapshot);
    Set<String> prefixes =
        mounts.all().stream()
            .filter(mount -> !mount.entry().isTainted())
            .map(mounts::storagePrefixOf)
            .collect(Collectors.toSet());
    Map<String, byte[]> records =
        snapshot.readRecords(
            originals.stream()
                .flatMap(original -> original.transitKey.stream())
                .map(transitKey -> transitKey.parsedKey().storageKey())
                .collect(Collectors.toSet()));
    return originals.stream().filter(original -> original.isPresentIn(prefixes, records)).toList();
  }

  private boolean isPresentIn(Set<String> mountPrefixes, Map<String, byte[]> records) {
    if (transitKey.isEmpty()) {
      // A mount's ID is its storage prefix.
      return item.ids().stream().anyMatch(mountPrefixes::contains);
    }
    byte[] record = records.get(item.parsedKey().storageKey());
    return record != null
        && !ItemComparison.earlierToLater(transitKey.get(), parseTransitKey(item, record))
            .isRecreated();
  }
}
