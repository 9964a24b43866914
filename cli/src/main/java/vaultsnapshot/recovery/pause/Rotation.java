package vaultsnapshot.recovery.pause;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.LazyContent;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.RotatingEngine;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * The next password rotation of a static role. The external system keeps the new password, so a
 * restore that reverts the rotation leaves Vault with an invalid one.
 *
 * @param scheduledAt the time of the next rotation, or empty if the role's storage record doesn't
 *     give it
 * @param period the time between rotations, or zero if it is unknown
 * @param maxDelay the longest that the server may take after {@code scheduledAt} to perform the
 *     rotation
 */
public record Rotation(
    String path, Optional<Instant> scheduledAt, Duration period, Duration maxDelay) {

  /** A rotation that is overdue by this long counts as permanently failing, and is ignored. */
  private static final Duration STUCK_THRESHOLD = Duration.ofMinutes(5);

  /** Reads each static role's next rotation. The mounts must be from the snapshot's cluster. */
  static List<Rotation> findAll(UnsealedSnapshot snapshot, SnapshotMounts mounts)
      throws IOException {
    List<Rotation> rotations = new ArrayList<>();
    for (NamespacedMount mount : mounts.all()) {
      RotatingEngine engine = RotatingEngine.of(mount.tableEntry()).orElse(null);
      if (engine != null) {
        String prefix = mounts.storagePrefixOf(mount) + engine.storagePrefix();
        snapshot.scan(
            List.of(prefix),
            (key, content) -> {
              String path =
                  mount.fullPathText() + engine.apiPrefix() + key.substring(prefix.length());
              rotations.add(read(path, content, engine.maxRotationDelay()));
            });
      }
    }
    if (!rotations.isEmpty()) {
      Instant stuckCutoff = snapshot.takenAt().minus(STUCK_THRESHOLD);
      rotations.removeIf(rotation -> rotation.scheduledAt.filter(stuckCutoff::isAfter).isPresent());
    }
    return rotations;
  }

  static Rotation read(String path, LazyContent<byte[]> content, Duration maxDelay)
      throws IOException {
    try {
      JsonObject json = StoredJson.parse(path, content.read());
      JsonObject account = Json.objectOrEmpty(json, "static_account");
      Duration period = Duration.ofNanos(Json.wholeNumber(account, "rotation_period").orElse(0L));
      // The AWS engine stores "expiration". The other engines store next_vault_rotation, or in
      // OpenBao only last_vault_rotation. The filter drops Go's zero time, which means unset.
      Optional<Instant> scheduledAt =
          parseTime(json, "expiration")
              .or(() -> parseTime(account, "next_vault_rotation").filter(Instant.EPOCH::isBefore))
              .or(() -> parseTime(account, "last_vault_rotation").map(last -> last.plus(period)));
      return new Rotation(path, scheduledAt, period, maxDelay);
    } catch (ExplainedException | DateTimeParseException unreadable) {
      return new Rotation(path, Optional.empty(), Duration.ZERO, maxDelay);
    }
  }

  private static Optional<Instant> parseTime(JsonObject json, String field) {
    return Json.text(json, field).map(Instant::parse);
  }

  boolean mayHaveRunBy(Instant time) {
    return scheduledAt.isEmpty() || !time.isBefore(scheduledAt.get());
  }

  /**
   * Returns the time windows in which this rotation and the following ones can run. Each window is
   * longer than the one before, because a late rotation delays all later ones.
   */
  Stream<BusyTime> windowsUntil(Instant end) {
    Stream<BusyTime> next =
        scheduledAt.map(time -> new BusyTime(time, time.plus(maxDelay))).stream();
    return period.compareTo(Duration.ofSeconds(1)) < 0
        ? next
        : next.flatMap(first ->
            Stream.iterate(
                first,
                each -> each.from().isBefore(end),
                each ->
                    new BusyTime(each.from().plus(period), each.to().plus(period).plus(maxDelay))));
  }
}
