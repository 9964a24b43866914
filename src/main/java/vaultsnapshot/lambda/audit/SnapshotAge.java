package vaultsnapshot.lambda.audit;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.text.JsonMapper;

/**
 * The age of the newest scheduled snapshot.
 *
 * @param cluster the name from {@code CLUSTER_NAME}
 * @param newest empty if the bucket has no snapshot
 * @param now when the bucket was listed
 */
public record SnapshotAge(String cluster, Optional<Newest> newest, Instant now) {
  /**
   * The reported age if there is no snapshot: ten years, so that every alarm fires. An alarm may
   * ignore a missing value, and zero would look like a new snapshot.
   */
  private static final Duration AGE_WITHOUT_SNAPSHOT = Duration.ofDays(3_650);

  public record Newest(String key, Instant takenAt) {}

  /** Returns the age in seconds. It is never negative, even if the clocks differ. */
  public long seconds() {
    return newest
        .map(snapshot -> Math.max(0, Duration.between(snapshot.takenAt(), now).toSeconds()))
        .orElse(AGE_WITHOUT_SNAPSHOT.toSeconds());
  }

  public String toJson() {
    JsonObject json = Json.of("status", "measured", "cluster", cluster);
    newest.ifPresent(snapshot -> json.addProperty("newestKey", snapshot.key()));
    json.addProperty("newestAgeSeconds", seconds());
    return JsonMapper.format(json);
  }
}
