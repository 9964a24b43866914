package vaultsnapshot.recovery.snapshot.damage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.storage.EntryReader;

/**
 * Finds the KV v2 engines that have versions but no salt. Their server has the salt only in memory.
 * They aren't {@link DamagedRecords}, because the snapshot's secrets can still be read.
 */
public final class UnsaltedEngines {
  private UnsaltedEngines() {}

  /** Returns the engines' paths, including their namespaces. */
  public static List<String> findIn(UnsealedSnapshot snapshot) throws IOException {
    SnapshotMounts mounts = new SnapshotMounts(snapshot);
    // Sorted by storage key, because the reader only moves forward.
    Map<KvMount, String> pathsByEngine =
        new TreeMap<>(Comparator.comparing(KvMount::entriesPrefix));
    for (NamespacedMount mount : mounts.all()) {
      KvMount.of(mount.tableEntry(), mounts.namespaceReaderOf(mount))
          .filter(engine -> engine.isVersioned() && !mount.tableEntry().isTainted())
          .ifPresent(engine -> pathsByEngine.put(engine, mount.fullPathText()));
    }

    List<String> paths = new ArrayList<>();
    try (EntryReader reader = new EntryReader(snapshot.archive().open())) {
      for (Map.Entry<KvMount, String> each : pathsByEngine.entrySet()) {
        KvMount engine = each.getKey();
        // A failed seek stops at the next key, so the versions are still ahead.
        if (!reader.seekTo(engine.saltKey()) && reader.nextWithPrefix(engine.versionsPrefix())) {
          paths.add(each.getValue());
        }
      }
    }
    return paths.stream().sorted().toList();
  }
}
