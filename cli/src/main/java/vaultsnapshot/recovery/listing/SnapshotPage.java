package vaultsnapshot.recovery.listing;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.annotations.SerializedName;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;

/**
 * A page of a cluster's snapshots, newest first.
 *
 * @param total the number of snapshots on all pages
 * @param nextPageKey the S3 key of the next page's first snapshot; absent on the last page
 * @param earliestExpiryByKey when each snapshot can expire at the earliest, if the settings are
 *     known. Unlike {@code keptUntil}, it ignores tags and the rule that keeps the newest ones
 * @param newestReadError why the cluster's newest snapshot, or its newest scheduled one, can't be
 *     read, even if it is on another page
 */
public record SnapshotPage(
    String cluster,
    int total,
    List<Entry> entries,
    Optional<String> nextPageKey,
    Map<String, Instant> earliestExpiryByKey,
    Optional<ExplainedException> newestReadError) {

  /**
   * One snapshot on the page.
   *
   * @param retention the value of the snapshot's retention tag, or else its retention tier; absent
   *     for the newest snapshots, which have no tier
   * @param keptUntil when the snapshot's retention period expires; absent if it doesn't expire
   * @param raftIndex the Raft index from the receipt, or from the object's metadata if there is no
   *     receipt
   * @param unverifiedReason why the snapshot doesn't count as verified; absent if it is verified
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
   * @param keysDeletedEarly the S3 keys of the snapshots that were deleted before they expired, as
   *     found by {@link EarlyDeletionSearch}; absent if that search wasn't possible
   */
  public String toJson(Optional<List<String>> keysDeletedEarly) {
    JsonArray list = new JsonArray();
    for (Entry entry : entries) {
      JsonObject json = JsonMapper.toObject(entry);
      json.addProperty("tier", entry.retention().orElse("kept"));
      json.addProperty("verified", entry.verified());
      list.add(json);
    }
    return JsonMapper.format(
        Json.of(
            "status",
            "listed",
            "cluster",
            cluster,
            "total",
            total,
            "next",
            nextPageKey,
            "deletedEarly",
            // A job that only checks for an empty list must fail if the snapshots are unreadable.
            keysDeletedEarly.filter(keys -> !keys.isEmpty() || newestReadError.isEmpty()),
            "snapshots",
            list));
  }
}
