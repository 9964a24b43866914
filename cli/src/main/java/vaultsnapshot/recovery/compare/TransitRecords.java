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
  private static final String OLDEST_USABLE = "min_decryption_version";

  private TransitRecords() {}

  /**
   * Copies the versions that a transit key's reverted {@code min_decryption_version} allows from
   * the key's archive record into its main record. The main record has only the versions from that
   * minimum on, and the server doesn't load others from the archive by itself.
   *
   * @param key the main record with the reverted settings, which is modified in place
   * @param current the transit key in the running cluster
   * @return a problem if some of the allowed versions have been trimmed, and so no longer exist
   */
  static List<Note> fitVersions(JsonObject key, StoredItem current) throws IOException {
    long available = Json.wholeNumber(key, "min_available_version").orElse(0L);
    long wanted = Json.wholeNumber(key, OLDEST_USABLE).orElse(1L);
    long oldest = Math.max(wanted, available);
    key.addProperty(OLDEST_USABLE, oldest);

    ParsedStorageKey parsedKey = current.parsedKey();
    String archiveKey =
        parsedKey.mountStoragePrefix()
            + parsedKey.relativeKey().replaceFirst("^policy/", "archive/");
    byte[] archive = current.records().getOrDefault(archiveKey, RecordComparison.bytes(Json.of()));
    List<JsonObject> archived = Json.objects(StoredJson.parse(archiveKey, archive), "keys");
    JsonObject versions = Json.objectOrEmpty(key, "keys");
    for (long version = oldest; version - available < archived.size(); version++) {
      versions
          .asMap()
          .putIfAbsent(Long.toString(version), archived.get((int) (version - available)));
    }
    return oldest == wanted ? List.of() : List.of(ItemProblem.KEY_TRIMMED.note(oldest));
  }
}
