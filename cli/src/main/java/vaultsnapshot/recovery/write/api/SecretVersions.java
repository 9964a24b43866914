package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;

/** The versions in a live KV v2 secret's metadata, including deleted and destroyed ones. */
final class SecretVersions {
  /** The maximum error in a snapshot's time, which is rounded to whole seconds. */
  private static final Duration MAX_ROUNDING_ERROR = Duration.ofMillis(500);

  private static final int MAX_TIMES_SHOWN = 3;

  private final long currentNumber;
  private final JsonObject versions;

  /** Parses a metadata response. If the secret doesn't exist, its current version is 0. */
  SecretVersions(Optional<JsonObject> metadata) {
    currentNumber = metadata.map(json -> json.get("current_version").getAsLong()).orElse(0L);
    versions = metadata.map(json -> json.getAsJsonObject("versions")).orElseGet(JsonObject::new);
  }

  long currentNumber() {
    return currentNumber;
  }

  boolean has(long version) {
    return versions.has(Long.toString(version));
  }

  List<KvVersion> newestFirst() {
    return numbers().sorted(Comparator.reverseOrder()).map(this::toKvVersion).toList();
  }

  KvVersion toKvVersion(long number) {
    return new KvVersion(
        number,
        createdTime(number),
        KvVersion.State.of(isDestroyed(number), isDeleted(number)),
        number == currentNumber,
        Json.object(Json.objectOrEmpty(versions, Long.toString(number)), "created_by")
            .flatMap(creator -> Json.text(creator, "actor"))
            .filter(actor -> !actor.isEmpty()));
  }

  int count() {
    return versions.size();
  }

  /**
   * Returns the version that was the newest at a snapshot's {@code time}. Returns empty if there
   * was none, or if the rounding of that time makes the answer ambiguous.
   */
  Optional<Long> newestAt(Instant time) {
    List<Long> earlier = writtenBefore(time.minus(MAX_ROUNDING_ERROR));
    return earlier.isEmpty() || !earlier.equals(writtenBefore(time.plus(MAX_ROUNDING_ERROR)))
        ? Optional.empty()
        : Optional.of(earlier.getLast());
  }

  /** Returns nothing if the current version is readable, because nobody can overlook that one. */
  Optional<NewerVersion> findNewerIfDeleted(Instant time) {
    return has(currentNumber) && isReadable(currentNumber)
        ? Optional.empty()
        : NewerVersion.findBetween(newestFirst(), time, Instant.MAX);
  }

  /** Like {@link #findNewerIfDeleted}, for a version that certainly follows a rounded time. */
  Optional<NewerVersion> findNewerThanSnapshotIfDeleted(Instant takenAt) {
    return findNewerIfDeleted(takenAt.plus(MAX_ROUNDING_ERROR));
  }

  /** Returns whether the version was certainly written before a snapshot's rounded time. */
  boolean existedAt(long version, Instant time) {
    return writtenBefore(time.minus(MAX_ROUNDING_ERROR)).contains(version);
  }

  /** A number alone doesn't identify a version: other clusters and engines use it too. */
  boolean hasVersionCreatedAt(long version, Instant createdAt) {
    return has(version) && createdTime(version).equals(createdAt);
  }

  /** Returns a note about the newest destroyed version, if that was written after a time. */
  List<Note> destroyedAfterNotes(Instant time) {
    return numbers()
        .filter(number -> isDestroyed(number) && createdTime(number).isAfter(time))
        .max(Comparator.naturalOrder())
        .map(number -> List.of(OmissionReason.NEWER_VERSION_DESTROYED.note(number)))
        .orElse(List.of());
  }

  List<Long> destroyedBefore(long version) {
    return numbers().filter(number -> number < version && isDestroyed(number)).toList();
  }

  /** Lists the undestroyed versions that {@code max_versions} removes when one more is written. */
  List<Note> evictionNotes(KvVersionLimits limits) {
    List<Note> notes =
        new ArrayList<>(
            limits.evictionNotes(
                currentNumber, count(), version -> !has(version) || isDestroyed(version)));
    if (count() > 0 && limits.isMaxVersionsUnknown()) {
      notes.add(OmissionReason.UNREADABLE_LIMITS.note());
    }
    return notes;
  }

  /**
   * Returns a warning if going back to this version reverts more than one write, because one of
   * those writes may be a colleague's. Versions that {@code max_versions} has removed are counted
   * too, but the warning can't show their times.
   */
  List<Note> laterWriteNotes(long version) {
    if (currentNumber - version < 2) {
      return List.of();
    }
    Stream<Instant> times =
        LongStream.rangeClosed(
                Math.max(version + 1, currentNumber - MAX_TIMES_SHOWN + 1), currentNumber)
            .filter(this::has)
            .mapToObj(number -> createdTime(number).truncatedTo(ChronoUnit.SECONDS));
    return List.of(
        SideEffect.REVERTS_WRITES.noteWithValues(
            Stream.concat(Stream.of(currentNumber - version), times).toList()));
  }

  boolean isReadable(long version) {
    return !isDestroyed(version) && !isDeleted(version);
  }

  boolean isDestroyed(long version) {
    return fieldText(version, "destroyed").equals("true");
  }

  /** Returns whether the version's deletion time has passed. It may also be destroyed. */
  boolean isDeleted(long version) {
    return deletionTime(version).filter(Instant.now()::isAfter).isPresent();
  }

  /** Returns when the version was deleted, or will be. */
  Optional<Instant> deletionTime(long version) {
    return Optional.of(fieldText(version, "deletion_time"))
        .filter(time -> !time.isEmpty())
        .map(Instant::parse);
  }

  private List<Long> writtenBefore(Instant time) {
    return numbers().filter(version -> createdTime(version).isBefore(time)).toList();
  }

  private Stream<Long> numbers() {
    return versions.keySet().stream().map(Long::valueOf).sorted();
  }

  Instant createdTime(long version) {
    return Instant.parse(fieldText(version, "created_time"));
  }

  private String fieldText(long version, String name) {
    return versions.getAsJsonObject(Long.toString(version)).get(name).getAsString();
  }
}
