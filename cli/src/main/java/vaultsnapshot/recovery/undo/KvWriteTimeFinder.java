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

/** Finds when changed KV v2 secrets were written or deleted. No other engine records that. */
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
        // at() is the time of the last change. The plan shows it if the scan below finds no times.
        WriteTimes lastChangeTime =
            new WriteTimes(List.of(item.change().at().get()), /* areAllOutsideWindow= */ false);
        item.fullPaths().forEach(path -> timesByPath.put(new FullPath(path), lastChangeTime));
        // A recreated secret's version numbers start again, so its metadata can't be compared.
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
          if (oldRecord != null && parsedKey != null) { // The scan also visits longer keys.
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
