package vaultsnapshot.recovery.pause;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.Content;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.storage.StoredJson;

/**
 * The next password rotation of a static role. The external system keeps the new password, so a
 * restore that reverts the rotation leaves Vault with an invalid one.
 *
 * @param due empty if the record doesn't say it
 * @param period zero if the time of the rotation after it is unknown
 * @param delay how long after {@code due} the server may need for it
 */
public record Rotation(String path, Optional<Instant> due, Duration period, Duration delay) {
  /** Databases and LDAP check their roles every 5 s. AWS does so once a minute. */
  private static final Map<String, Kind> KINDS =
      Map.of(
          "database", new Kind("static-role/", "static-roles/", Duration.ofSeconds(7)),
          "ldap", new Kind("static-role/", "static-role/", Duration.ofSeconds(7)),
          "openldap", new Kind("static-role/", "static-role/", Duration.ofSeconds(7)),
          "aws", new Kind("static-creds/", "static-roles/", Duration.ofSeconds(65)));

  /** A rotation that is overdue by this much keeps failing, so the pause doesn't wait for it. */
  private static final Duration STUCK = Duration.ofMinutes(5);

  private record Kind(String storedIn, String apiFolder, Duration delay) {}

  /** Reads the rotations of these mounts from a snapshot of the same cluster. */
  static List<Rotation> findAll(OpenSnapshot snapshot, SnapshotMounts mounts) throws IOException {
    List<Rotation> all = new ArrayList<>();
    for (NamespacedMount mount : mounts.all()) {
      Kind kind = KINDS.get(mount.entry().type());
      if (kind != null && !mount.entry().isAuthMethod()) {
        String folder = mounts.folderOf(mount) + kind.storedIn();
        snapshot.scan(
            List.of(folder),
            (key, content) -> {
              String path = mount.pathText() + kind.apiFolder() + key.substring(folder.length());
              all.add(read(path, content, kind.delay()));
            });
      }
    }
    if (!all.isEmpty()) {
      Instant stuck = snapshot.takenAt().minus(STUCK);
      all.removeIf(rotation -> rotation.due.filter(stuck::isAfter).isPresent());
    }
    return all;
  }

  static Rotation read(String path, Content<byte[]> content, Duration delay) throws IOException {
    try {
      JsonObject stored = StoredJson.parse(path, content.read());
      JsonObject account = Json.objectOrEmpty(stored, "static_account");
      Duration period = Duration.ofNanos(Json.wholeNumber(account, "rotation_period").orElse(0L));
      // AWS has the first field, and OpenBao only the last.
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

  /** Returns whether the server may have rotated the password between the snapshot and then. */
  boolean mayRunBy(Instant time) {
    return due.filter(time::isBefore).isEmpty();
  }

  /**
   * Returns when this rotation and the following ones can run. Each rotation's delay moves all
   * later ones.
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
