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
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.RotatingEngine;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * The next password rotation of a static role. The external system keeps the new password, so a
 * restore that reverts the rotation leaves Vault with an invalid one.
 *
 * @param due the time of the next rotation, or empty if the role's storage record doesn't give it
 * @param period the time between rotations, or zero if it is unknown
 * @param delay the longest that the server may take after {@code due} to perform the rotation
 */
public record Rotation(String path, Optional<Instant> due, Duration period, Duration delay) {

  /**
   * How long a rotation must be overdue to be considered permanently failing. The pause ignores
   * such rotations.
   */
  private static final Duration STUCK = Duration.ofMinutes(5);

  /**
   * Reads the next rotation of each static role in these mounts. The snapshot must be from the same
   * cluster as the mounts.
   */
  static List<Rotation> findAll(OpenSnapshot snapshot, SnapshotMounts mounts) throws IOException {
    List<Rotation> all = new ArrayList<>();
    for (NamespacedMount mount : mounts.all()) {
      RotatingEngine engine = RotatingEngine.of(mount.entry()).orElse(null);
      if (engine != null) {
        String prefix = mounts.storagePrefixOf(mount) + engine.storagePrefix();
        snapshot.scan(
            List.of(prefix),
            (key, content) -> {
              String path = mount.pathText() + engine.apiPrefix() + key.substring(prefix.length());
              all.add(read(path, content, engine.delay()));
            });
      }
    }
    if (!all.isEmpty()) {
      Instant stuck = snapshot.takenAt().minus(STUCK);
      all.removeIf(rotation -> rotation.due.filter(stuck::isAfter).isPresent());
    }
    return all;
  }

  static Rotation read(String path, LazyContent<byte[]> content, Duration delay)
      throws IOException {
    try {
      JsonObject stored = StoredJson.parse(path, content.read());
      JsonObject account = Json.objectOrEmpty(stored, "static_account");
      Duration period = Duration.ofNanos(Json.wholeNumber(account, "rotation_period").orElse(0L));
      // The AWS engine stores "expiration". The other engines store next_vault_rotation, or in
      // OpenBao only last_vault_rotation.
      Optional<Instant> due =
          time(stored, "expiration")
              .or(() -> time(account, "next_vault_rotation").filter(Instant.EPOCH::isBefore))
              .or(() -> time(account, "last_vault_rotation").map(last -> last.plus(period)));
      return new Rotation(path, due, period, delay);
    } catch (ExplainedException | DateTimeParseException unreadable) {
      return new Rotation(path, Optional.empty(), Duration.ZERO, delay);
    }
  }

  private static Optional<Instant> time(JsonObject stored, String field) {
    return Json.text(stored, field).map(Instant::parse);
  }

  /**
   * Returns whether this rotation may have run by the given time, which is assumed if its due time
   * is unknown.
   */
  boolean mayRunBy(Instant time) {
    return due.filter(time::isBefore).isEmpty();
  }

  /**
   * Returns the periods in which this rotation and the following ones can run. Each period is
   * longer than the one before, because a late rotation delays all later ones.
   */
  Stream<BusyTime> busyTimesUntil(Instant end) {
    Stream<BusyTime> next = due.map(time -> new BusyTime(time, time.plus(delay))).stream();
    return period.compareTo(Duration.ofSeconds(1)) < 0
        ? next
        : next.flatMap(first ->
            Stream.iterate(
                first,
                each -> each.from().isBefore(end),
                each ->
                    new BusyTime(each.from().plus(period), each.to().plus(period).plus(delay))));
  }
}
