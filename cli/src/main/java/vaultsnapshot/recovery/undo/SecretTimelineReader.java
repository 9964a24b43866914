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
import java.util.stream.Collectors;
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

/** Reads the values that the secrets of one engine had between two snapshots. */
final class SecretTimelineReader {
  private final SnapshotMounts first;
  private final SnapshotMounts second;
  private final String engineUuid;
  private final TimeWindow window;

  /** The hashes of the versions that the second snapshot has the data of. */
  private final Map<Version, String> hashes = new HashMap<>();

  /** Only a start version may be written back, and all values might not fit into memory. */
  private final Map<Version, JsonElement> startValues = new HashMap<>();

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
      SecretState inSecond = Objects.requireNonNull(secondStates.get(id));
      Map<Long, KvVersion> versions =
          secret.later().versionStates(takenAt).stream()
              .collect(Collectors.toMap(KvVersion::number, version -> version));
      List<SecretTimeline.Write> writes = new ArrayList<>();
      for (Write write : secret.history().writes()) {
        KvVersion version = Objects.requireNonNull(versions.get(write.version()));
        writes.add(
            new SecretTimeline.Write(write.time(), version, stateAfter(write, secret, inSecond)));
      }
      timelines.add(
          new SecretTimeline(
              secret.item(),
              Optional.ofNullable(firstStates.get(id)),
              writes,
              secret.history().gap(),
              inSecond,
              window));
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
    Set<Version> startVersions = new HashSet<>();
    for (ChangedSecret secret : secrets) {
      secret.history().writes().forEach(write -> versions.add(versionOf(secret, write)));
      List<Write> earlyWrites = secret.writesAt(window::isBeforeStart);
      if (!earlyWrites.isEmpty()) {
        startVersions.add(versionOf(secret, earlyWrites.getLast()));
      }
    }

    NamespacedMount engine = second.byUuid(engineUuid).orElseThrow();
    NamespaceReader namespace = second.namespaceReaderOf(engine);
    KvVersionReader.readVersions(
        namespace,
        KvMount.of(engine.tableEntry(), namespace).orElseThrow(),
        List.copyOf(versions),
        (version, data) -> {
          if (data.length > 0 && !isDestroyed(version)) {
            JsonElement value = KvStateReader.parseValue(data);
            hashes.put(version, SecretState.hashOf(value));
            if (startVersions.contains(version)) {
              startValues.put(version, value);
            }
          }
        });
  }

  private static boolean isDestroyed(Version version) {
    return version.metadata().destroyedVersions().contains(version.number());
  }

  /** A version whose data is gone gets {@link SecretState#UNREAD_HASH}. */
  private SecretState stateAfter(Write write, ChangedSecret secret, SecretState base) {
    long number = write.version();
    String writtenAt = secret.later().versionCreatedTime(number);
    if (write.isDeletion()) {
      return base.atVersion(number, writtenAt, Optional.empty(), Optional.of(write.time()));
    }

    Version version = versionOf(secret, write);
    Optional<String> hash =
        Optional.ofNullable(hashes.get(version)).or(() -> SecretState.UNREAD_HASH);
    SecretState state = base.atVersion(number, writtenAt, hash, secret.later().expiryTime(number));
    JsonElement value = startValues.get(version);
    return value == null ? state : state.withHashesOf(value).holding(value);
  }

  private static Version versionOf(ChangedSecret secret, Write write) {
    return new Version(secret.later(), write.version());
  }
}
