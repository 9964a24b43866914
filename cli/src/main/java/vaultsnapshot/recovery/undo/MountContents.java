package vaultsnapshot.recovery.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.MountHash;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.ItemComparison;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;
import vaultsnapshot.recovery.snapshot.items.ItemScan;
import vaultsnapshot.recovery.snapshot.items.RecordParser;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * The items and settings of one mount in one snapshot. They stay usable after the snapshot is
 * closed. Routine records, such as issued certificates, are left out.
 */
final class MountContents {
  private final String mountPath;
  private final Map<String, ItemRecord> recordsById = new HashMap<>();
  private final Map<String, byte[]> contentHashesById = new HashMap<>();

  MountContents(SnapshotMounts mounts, NamespacedMount mount) throws IOException {
    mountPath = mount.fullPathText();
    UnsealedSnapshot snapshot = mounts.snapshot();

    Instant takenAt = snapshot.takenAt();
    ItemScan.visit(
        snapshot,
        List.of(mounts.storagePrefixOf(mount)),
        (parsedKey, content) -> {
          RecordFormat format = parsedKey.type().format();
          if (format.isUserManaged() || format.isSettings()) {
            byte[] bytes = content.read();
            byte[] hash = Sha256.newDigest().digest(bytes);
            for (ItemRecord record : RecordParser.parse(parsedKey, bytes, takenAt)) {
              recordsById.put(record.id(), record);
              contentHashesById.put(record.id(), hash);
            }
          }
        });
  }

  /** Returns the paths of the items, relative to the mount. Settings aren't items. */
  SortedSet<String> itemPaths() {
    SortedSet<String> itemPaths = new TreeSet<>();
    for (ItemRecord record : recordsById.values()) {
      if (!record.type().format().isSettings()) {
        itemPaths.add(relativePathOf(record));
      }
    }
    return itemPaths;
  }

  /** Returns what was added, changed or deleted since an earlier state, relative to the mount. */
  SortedSet<String> pathsChangedSince(MountContents earlier, Instant now) {
    SortedSet<String> changedPaths = new TreeSet<>();
    for (ItemRecord record : recordsById.values()) {
      ItemRecord earlierRecord = earlier.recordsById.get(record.id());
      // Compare the bytes, so that a KV version's expiry, which writes nothing, isn't a change.
      boolean wasWritten =
          !Arrays.equals(
              contentHashesById.get(record.id()), earlier.contentHashesById.get(record.id()));
      if (earlierRecord == null
          || (wasWritten && !ItemComparison.forward(earlierRecord, record).isSame())) {
        changedPaths.add(relativePathOf(record));
      }
    }
    for (ItemRecord earlierRecord : earlier.recordsById.values()) {
      if (!recordsById.containsKey(earlierRecord.id()) && !earlierRecord.isExpiredAt(now)) {
        changedPaths.add(earlier.relativePathOf(earlierRecord));
      }
    }
    return changedPaths;
  }

  /**
   * Hashes the items and settings, without the fields that the server changes by itself. The MACs
   * of saved plans cover the result, so any change to its input outdates them.
   */
  MountHash hash() {
    MessageDigest digest = Sha256.newDigest();
    for (ItemRecord record : new TreeMap<>(recordsById).values()) {
      JsonObject fields = record.fields().deepCopy();
      record.type().fieldRules().ignoredFields().forEach(fields::remove);
      // Under delete_version_after, a version becomes deleted without any write.
      fields.remove("deleted_versions");
      digest.update(Json.of(record.id(), fields).toString().getBytes(StandardCharsets.UTF_8));
    }
    return new MountHash(HexFormat.of().formatHex(digest.digest()));
  }

  private String relativePathOf(ItemRecord record) {
    return record.path().substring(mountPath.length());
  }
}
