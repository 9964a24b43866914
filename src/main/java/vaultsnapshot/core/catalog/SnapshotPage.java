package vaultsnapshot.core.catalog;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.annotations.SerializedName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.RecordJson;

/**
 * A page of a cluster's snapshots, newest first.
 *
 * @param total the number of snapshots on all pages
 * @param next the key of the next page's first snapshot; absent on the last page
 */
public record SnapshotPage(String cluster, int total, List<Entry> entries, Optional<String> next) {

  /**
   * A row of the page.
   *
   * @param takenAt the time of the snapshot's data
   * @param retention the tier or the retention tag; absent for the newest snapshots
   * @param keptUntil when the snapshot's retention period expires; absent if it doesn't expire
   * @param raftIndex the index from the receipt, or from the object's metadata if there is none
   * @param unverifiedReason why the snapshot isn't verified; absent if it is
   */
  public record Entry(
      String key,
      @SerializedName("time") Instant takenAt,
      boolean manual,
      long sizeBytes,
      String storageClass,
      @SerializedName("tier") Optional<String> retention,
      Optional<Instant> keptUntil,
      Optional<Long> raftIndex,
      Optional<String> clusterId,
      @SerializedName("problem") Optional<String> unverifiedReason) {
    /** Whether the receipt matches the object, and the last audit found no defect. */
    public boolean verified() {
      return unverifiedReason.isEmpty();
    }
  }

  /**
   * Returns the page as indented JSON.
   *
   * @param deletedEarly what {@link EarlyDeletions} has found, if that search was possible
   */
  public String toJson(Optional<List<String>> deletedEarly) {
    JsonArray list = new JsonArray();
    for (Entry entry : entries) {
      JsonObject json = RecordJson.tree(entry);
      json.addProperty("tier", entry.retention().orElse("kept"));
      json.addProperty("verified", entry.verified());
      list.add(json);
    }
    return RecordJson.print(
        Json.of(
            "status",
            "listed",
            "cluster",
            cluster,
            "total",
            total,
            "next",
            next,
            "deletedEarly",
            deletedEarly,
            "snapshots",
            list));
  }
}
