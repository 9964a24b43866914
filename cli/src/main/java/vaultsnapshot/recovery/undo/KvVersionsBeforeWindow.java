package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.plan.KeptKvVersion;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;

/**
 * Finds KV v2 versions written after the FROM snapshot (say 10:00) but before the <i>window</i>
 * that the user typed (from 10:30). The undo writes the value of 10:00, such as a retired password,
 * although the user may expect that of 10:30, so the CLI points out these versions.
 */
final class KvVersionsBeforeWindow {
  private KvVersionsBeforeWindow() {}

  /** Returns each secret's last such version, if it is readable now and after the plan. */
  static List<KeptKvVersion> find(Incident incident, Plan plan, UnsealedSnapshot fresh)
      throws IOException {
    Map<String, PlannedChange> changesByKey = candidatesByStorageKey(incident, plan);
    List<KeptKvVersion> versions = new ArrayList<>();
    for (Map.Entry<String, byte[]> record : fresh.readRecords(changesByKey.keySet()).entrySet()) {
      PlannedChange change = Objects.requireNonNull(changesByKey.get(record.getKey()));
      KvMetadata metadata = KvMetadata.read(record.getKey(), record.getValue());
      Instant writtenAt = lastWriteTimeBefore(incident.window(), change).orElseThrow();
      Optional<Long> version = metadata.undeletedVersionWrittenAt(writtenAt);
      if (version.isPresent() && !evicts(change, version.get())) {
        String namespace = incident.mountsBefore().namespacePathOf(change.path().text());
        versions.add(
            new KeptKvVersion(
                namespace, change.path(), version.get(), /* hasDeletionTime= */ false));
      }
    }
    return versions;
  }

  /** Omits writes that may destroy versions, and secrets in a moved mount, whose paths change. */
  private static Map<String, PlannedChange> candidatesByStorageKey(Incident incident, Plan plan) {
    Map<String, PlannedChange> changesByPath =
        plan.changes().stream()
            .filter(change -> lastWriteTimeBefore(incident.window(), change).isPresent())
            .filter(change -> !change.mayLoseData() && !change.hasNote(SideEffect.IN_MOVED_MOUNT))
            .collect(Collectors.toMap(change -> change.path().text(), change -> change));
    Map<String, PlannedChange> changesByKey = new HashMap<>();
    for (ChangedItem item : incident.changes()) {
      if (item.parsedKey().type().format() == RecordFormat.KV_METADATA) {
        String key = item.parsedKey().storageKey();
        item.fullPaths().stream()
            .filter(changesByPath::containsKey)
            .forEach(path -> changesByKey.put(key, changesByPath.get(path)));
      }
    }
    return changesByKey;
  }

  /** Returns the last write before the window, if the secret's newest write is inside it. */
  private static Optional<Instant> lastWriteTimeBefore(TimeWindow window, PlannedChange change) {
    List<Instant> times = change.writeTimes().instants();
    if (times.isEmpty() || window.isOutside(times.getLast())) {
      return Optional.empty();
    }
    // The times ascend and the last is inside the window, so all that are outside precede it.
    return times.reversed().stream().filter(window::isOutside).findFirst();
  }

  private static boolean evicts(PlannedChange change, long version) {
    return change.notes().stream()
        .anyMatch(note ->
            note.is(SideEffect.EVICTS_VERSIONS) && note.values().contains(Long.toString(version)));
  }
}
