package vaultsnapshot.recovery.undo;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.ParsedStorageKey;
import vaultsnapshot.recovery.snapshot.kv.KvHistory.Write;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvVersion;
import vaultsnapshot.recovery.snapshot.kv.KvVersionReader;
import vaultsnapshot.recovery.snapshot.kv.KvVersionReader.Version;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/** Reads which values the secrets of one engine had at the user's start and end time. */
final class SecretTimelineReader {
  private final SnapshotMounts first;
  private final SnapshotMounts second;
  private final String engineUuid;
  private final TimeWindow window;

  /** The versions that the second snapshot has the data of. */
  private final Map<Version, JsonElement> values = new HashMap<>();

  SecretTimelineReader(
      SnapshotMounts first, SnapshotMounts second, String engineUuid, TimeWindow window) {
    this.first = first;
    this.second = second;
    this.engineUuid = engineUuid;
    this.window = window;
  }

  List<SecretTimeline> read(List<ChangedSecret> secrets) throws IOException, InterruptedException {
    Map<String, SecretState> firstStates = readStates(first, secrets);
    Map<String, SecretState> secondStates = readStates(second, secrets);
    readValues(secrets);

    Instant takenAt = second.snapshot().takenAt();
    List<SecretTimeline> timelines = new ArrayList<>();
    for (ChangedSecret secret : secrets) {
      String id = secret.item().id();
      Optional<SecretState> inFirst = Optional.ofNullable(firstStates.get(id));
      SecretState inSecond = Objects.requireNonNull(secondStates.get(id));
      SecretState atStart = stateAtStart(secret, inFirst, inSecond);
      timelines.add(
          new SecretTimeline(
              secret.item(),
              inFirst,
              atStart,
              stateAtEnd(secret, atStart, inSecond),
              inSecond,
              startVersion(secret, takenAt),
              earlierValues(secret, inFirst),
              new SecretTimeline.Writes(
                  timesOf(secret.writesAt(window::isBeforeStart)),
                  timesOf(secret.writesAt(window::contains)),
                  timesOf(secret.writesAt(window::isAfterEnd)))));
    }
    return timelines;
  }

  private Map<String, SecretState> readStates(SnapshotMounts mounts, List<ChangedSecret> secrets)
      throws IOException, InterruptedException {
    Map<String, ParsedStorageKey> keysByName = new HashMap<>();
    secrets.forEach(secret -> keysByName.put(secret.later().name(), secret.change().parsedKey()));
    NamespacedMount engine = mounts.byUuid(engineUuid).orElseThrow();
    return new KvStateReader(mounts, engine, /* needsValue= */ _ -> true).read(keysByName);
  }

  private void readValues(List<ChangedSecret> secrets) throws IOException, InterruptedException {
    Set<Version> versions = new HashSet<>();
    for (ChangedSecret secret : secrets) {
      List<Write> writes = new ArrayList<>(secret.writesAt(window::isBeforeStart));
      last(secret.writesAt(window::contains)).ifPresent(writes::add);
      writes.forEach(write -> versions.add(versionOf(secret, write)));
    }

    NamespacedMount engine = second.byUuid(engineUuid).orElseThrow();
    NamespaceReader namespace = second.namespaceReaderOf(engine);
    KvVersionReader.readVersions(
        namespace,
        KvMount.of(engine.tableEntry(), namespace).orElseThrow(),
        List.copyOf(versions),
        (version, data) -> {
          if (data.length > 0 && !isDestroyed(version)) {
            values.put(version, KvStateReader.parseValue(data));
          }
        });
  }

  private static boolean isDestroyed(Version version) {
    return version.metadata().destroyedVersions().contains(version.number());
  }

  private SecretState stateAtStart(
      ChangedSecret secret, Optional<SecretState> inFirst, SecretState inSecond) {
    Optional<Write> lastWrite = last(secret.writesAt(window::isBeforeStart));
    if (lastWrite.isEmpty()) {
      return inFirst.orElseThrow();
    }

    // Settings have no date, so they are the first snapshot's, unless this is a newer secret.
    SecretState base = inFirst.filter(_ -> !secret.history().isRecreated()).orElse(inSecond);
    SecretState state = stateAfter(lastWrite.get(), secret, base);
    if (state.hasValue() && state.valueHash().equals(inFirst.flatMap(SecretState::valueHash))) {
      return base.withValueOf(inFirst.orElseThrow()); // A pipeline wrote the same value again.
    }
    JsonElement value = values.get(versionOf(secret, lastWrite.get()));
    return state.hasValue() && value != null ? state.holding(value) : state;
  }

  private Optional<SecretState> stateAtEnd(
      ChangedSecret secret, SecretState atStart, SecretState inSecond) {
    if (secret.writesAt(window::isAfterEnd).isEmpty()) {
      return Optional.of(inSecond);
    }
    Optional<Write> lastWrite = last(secret.writesAt(window::contains));
    if (lastWrite.isPresent()) {
      return Optional.of(stateAfter(lastWrite.get(), secret, inSecond));
    }

    // The deletion that preceded a recreation has no date, so it may be the incident's.
    boolean isRecreatedAfterEnd =
        secret.history().isRecreated() && secret.writesAt(window::isBeforeStart).isEmpty();
    return isRecreatedAfterEnd ? Optional.empty() : Optional.of(inSecond.withValueOf(atStart));
  }

  /** A version whose data is gone gets {@link SecretState#UNREAD_HASH}. */
  private SecretState stateAfter(Write write, ChangedSecret secret, SecretState base) {
    long number = write.version();
    String writtenAt = secret.later().versionCreatedTime(number);
    if (write.isDeletion()) {
      return base.atVersion(number, writtenAt, Optional.empty(), Optional.of(write.time()));
    }

    SecretState state =
        base.atVersion(
            number, writtenAt, SecretState.UNREAD_HASH, secret.later().expiryTime(number));
    JsonElement value = values.get(versionOf(secret, write));
    return value == null ? state : state.withHashesOf(value);
  }

  private Optional<KvVersion> startVersion(ChangedSecret secret, Instant takenAt) {
    return last(secret.writesAt(window::isBeforeStart))
        .flatMap(write ->
            secret.later().versionStates(takenAt).stream()
                .filter(version -> version.number() == write.version())
                .findFirst());
  }

  private Set<String> earlierValues(ChangedSecret secret, Optional<SecretState> inFirst) {
    Set<String> hashes = new HashSet<>();
    inFirst.flatMap(SecretState::valueHash).ifPresent(hashes::add);
    for (Write write : secret.writesAt(window::isBeforeStart)) {
      JsonElement value = values.get(versionOf(secret, write));
      if (value != null) {
        hashes.add(SecretState.hashOf(value));
      }
    }
    return hashes;
  }

  private static Version versionOf(ChangedSecret secret, Write write) {
    return new Version(secret.later(), write.version());
  }

  private static Optional<Write> last(List<Write> writes) {
    return writes.isEmpty() ? Optional.empty() : Optional.of(writes.getLast());
  }

  private static List<Instant> timesOf(List<Write> writes) {
    return writes.stream().map(Write::time).toList();
  }
}
