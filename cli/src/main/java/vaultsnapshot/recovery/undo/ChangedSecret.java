package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.kv.KvHistory;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * A KV v2 secret that differs between two snapshots, and whose history the later one has.
 *
 * @param engineUuid its mount, which both snapshots have
 * @param earlier its metadata in the earlier snapshot, if that has the secret
 */
record ChangedSecret(
    ChangedItem change,
    ItemRef item,
    String engineUuid,
    Optional<KvMetadata> earlier,
    KvMetadata later,
    KvHistory history) {

  /** Passes each such secret among the changes to the receiver. */
  static void forEachIn(
      List<ChangedItem> changes,
      SnapshotMounts earlierMounts,
      SnapshotMounts laterMounts,
      Consumer<ChangedSecret> receiver)
      throws IOException {
    Map<String, NamespacedMount> earlierEngines = versionedEnginesByPrefix(earlierMounts);
    Map<String, NamespacedMount> laterEngines = versionedEnginesByPrefix(laterMounts);
    Map<String, ChangedItem> changesByKey = new HashMap<>();
    for (ChangedItem change : changes) {
      if (change.parsedKey().type().format() == RecordFormat.KV_METADATA
          && change.change().subject() == Change.Subject.ITEM) {
        changesByKey.put(change.parsedKey().storageKey(), change);
      }
    }

    Map<String, byte[]> earlierRecords =
        earlierMounts.snapshot().readRecords(changesByKey.keySet());
    Instant takenAt = laterMounts.snapshot().takenAt();
    laterMounts
        .snapshot()
        .scan(
            changesByKey.keySet(),
            (key, content) -> {
              ChangedItem change = changesByKey.get(key);
              if (change == null) { // The scan also visits longer keys.
                return;
              }
              String prefix = change.parsedKey().mountStoragePrefix();
              NamespacedMount earlierEngine = earlierEngines.get(prefix);
              NamespacedMount laterEngine = laterEngines.get(prefix);
              if (earlierEngine == null || laterEngine == null) {
                return;
              }

              byte[] earlierRecord = earlierRecords.get(key);
              Optional<KvMetadata> earlier =
                  earlierRecord == null
                      ? Optional.empty()
                      : Optional.of(KvMetadata.read(key, earlierRecord));
              KvMetadata later = KvMetadata.read(key, content.read());
              ItemRef item =
                  ItemRef.of(prefix + later.name(), earlierEngine.path().append(later.name()))
                      .withOtherPath(laterEngine.path().append(later.name()));
              KvHistory history = KvHistory.between(earlier, later, takenAt);
              receiver.accept(
                  new ChangedSecret(change, item, laterEngine.uuid(), earlier, later, history));
            });
  }

  private static Map<String, NamespacedMount> versionedEnginesByPrefix(SnapshotMounts mounts) {
    Map<String, NamespacedMount> engines = new HashMap<>();
    for (NamespacedMount mount : mounts.all()) {
      Optional<KvMount> engine = KvMount.of(mount.tableEntry(), mounts.namespaceReaderOf(mount));
      if (engine.filter(KvMount::isVersioned).isPresent() && !mount.tableEntry().isTainted()) {
        engines.put(mounts.storagePrefixOf(mount), mount);
      }
    }
    return engines;
  }

  List<KvHistory.Write> writesAt(Predicate<Instant> isIncluded) {
    return history.writes().stream().filter(write -> isIncluded.test(write.time())).toList();
  }

  /** Returns whether the secret had no value in the earlier snapshot, and has one in the later. */
  boolean isAdded() {
    return change.change().kind() == Change.Kind.ADDED;
  }

  boolean hasSameSettings() {
    return earlier.map(KvMetadata::settings).map(later.settings()::equals).orElse(true);
  }

  /** Returns only the path, to keep the metadata out of logs and error messages. */
  @Override
  public String toString() {
    return item.toString();
  }
}
