package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.RecordName;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;

/**
 * Finds the changes that were certainly made outside the times of an incident. Only KV v2 dates
 * every write.
 */
public final class WritesOutside {
  private WritesOutside() {}

  /** Returns the times of all changes to each such secret, by its path. */
  public static Map<FullPath, List<Instant>> find(
      Accident accident, OpenSnapshot to, TimeWindow window) throws IOException {
    Map<String, RecordName> candidates = new HashMap<>();
    for (ChangedItem item : accident.changes()) {
      if (item.source().type().form() == RecordType.Form.KV_METADATA
          && !item.change().createdAgain()
          && item.change().at().filter(window::excludes).isPresent()) {
        candidates.put(item.source().key(), item.source());
      }
    }
    Map<String, byte[]> earlier = accident.older().snapshot().getAll(candidates.keySet());
    Instant takenAt = to.takenAt();
    Map<FullPath, List<Instant>> outside = new HashMap<>();
    to.scan(
        earlier.keySet(),
        (key, content) -> {
          byte[] old = earlier.get(key);
          RecordName name = candidates.get(key);
          if (old != null && name != null) {
            KvMetadata secret = KvMetadata.read(key, content.read());
            List<Instant> times = secret.changeTimesSince(KvMetadata.read(key, old), takenAt);
            if (!times.isEmpty() && times.stream().allMatch(window::excludes)) {
              outside.put(new FullPath(name.enginePath() + secret.name()), times);
            }
          }
        });
    return outside;
  }
}
