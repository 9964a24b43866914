package vaultsnapshot.recovery.compare;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/** Keeps a transit key's stored versions consistent with its settings when those are reverted. */
final class TransitRecords {
  private static final String MIN_DECRYPTION_FIELD = "min_decryption_version";

  private TransitRecords() {}

  /**
   * Copies the versions that a transit key's reverted {@code min_decryption_version} allows from
   * the key's archive record into its main record. The main record has only the versions from that
   * minimum on, and the server doesn't load others from the archive by itself.
   *
   * @param mainRecord the main record with the reverted settings, which is modified in place
   * @return a problem if some of the allowed versions have been trimmed, and so no longer exist
   */
  static List<Note> addArchivedKeyVersions(JsonObject mainRecord, StoredItem currentItem)
      throws IOException {
    long minAvailable = Json.wholeNumber(mainRecord, "min_available_version").orElse(0L);
    long wantedMinVersion = Json.wholeNumber(mainRecord, MIN_DECRYPTION_FIELD).orElse(1L);
    long minVersion = Math.max(wantedMinVersion, minAvailable);
    mainRecord.addProperty(MIN_DECRYPTION_FIELD, minVersion);

    ParsedStorageKey parsedKey = currentItem.parsedKey();
    String archiveKey =
        parsedKey.mountStoragePrefix()
            + parsedKey.relativeKey().replaceFirst("^policy/", "archive/");
    byte[] archive =
        currentItem.contentsByKey().getOrDefault(archiveKey, RecordComparison.toBytes(Json.of()));
    List<JsonObject> archived = Json.objects(StoredJson.parse(archiveKey, archive), "keys");
    JsonObject versions = Json.objectOrEmpty(mainRecord, "keys");
    // The archive starts at the oldest version that hasn't been trimmed.
    for (long i = minVersion - minAvailable; i < archived.size(); i++) {
      String version = Long.toString(minAvailable + i);
      versions.asMap().putIfAbsent(version, archived.get((int) i));
    }
    return minVersion == wantedMinVersion
        ? List.of()
        : List.of(ItemProblem.KEY_TRIMMED.note(minVersion));
  }
}
