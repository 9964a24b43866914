package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.plan.WriteTimes;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Finds out when the secrets that an incident changed were written or deleted. This covers only KV
 * v2, because no other engine records the time of every write.
 */
final class KvWriteTimeFinder {
  private KvWriteTimeFinder() {}

  static Map<FullPath, WriteTimes> find(
      List<ChangedItem> changes,
      UnsealedSnapshot beforeIncident,
      UnsealedSnapshot afterIncident,
      TimeWindow window)
      throws IOException {
    Map<FullPath, WriteTimes> timesByPath = new HashMap<>();
    Map<String, ParsedStorageKey> candidates = new HashMap<>();
    for (ChangedItem item : changes) {
      if (item.parsedKey().type().format() == RecordFormat.KV_METADATA
          && item.change().at().isPresent()) {
        // Start with only the time of the last change, so that the plan can show it even if the
        // scan below can't determine the times of all changes.
        WriteTimes lastChangeTime =
            new WriteTimes(List.of(item.change().at().get()), /* areOutsideWindow= */ false);
        item.fullPaths().forEach(path -> timesByPath.put(new FullPath(path), lastChangeTime));
        if (!item.change().createdAgain()) {
          candidates.put(item.parsedKey().storageKey(), item.parsedKey());
        }
      }
    }
    Map<String, byte[]> oldRecords = beforeIncident.readRecords(candidates.keySet());
    Instant takenAt = afterIncident.takenAt();

    afterIncident.scan(
        oldRecords.keySet(),
        (key, content) -> {
          byte[] oldRecord = oldRecords.get(key);
          ParsedStorageKey parsedKey = candidates.get(key);
          if (oldRecord != null && parsedKey != null) {
            KvMetadata metadata = KvMetadata.read(key, content.read());
            List<Instant> times =
                metadata.changeTimesSince(KvMetadata.read(key, oldRecord), takenAt);
            if (!times.isEmpty()) {
              timesByPath.put(
                  new FullPath(parsedKey.mountPath() + metadata.name()),
                  new WriteTimes(times, times.stream().allMatch(window::isOutside)));
            }
          }
        });
    return timesByPath;
  }
}
