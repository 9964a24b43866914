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
import vaultsnapshot.recovery.plan.EarlierKvVersion;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.kv.KvMetadata;

/**
 * Finds the KV v2 versions that were current when an incident began, but are newer than its first
 * snapshot. The undo would write an older value, such as a retired password.
 */
final class IncidentStartVersions {
  private IncidentStartVersions() {}

  /** Returns the versions that are readable now, and still will be after the plan. */
  static List<EarlierKvVersion> find(Incident incident, Plan plan, OpenSnapshot fresh)
      throws IOException {
    Map<String, PlannedChange> candidates =
        plan.changes().stream()
            .filter(change ->
                lastWriteTimeBefore(incident.window(), change).isPresent()
                    && !change.replacesData()
                    && !change.hasNote(SideEffect.IN_MOVED_MOUNT))
            .collect(Collectors.toMap(change -> change.path().text(), change -> change));
    Map<String, PlannedChange> changesByStorageKey = new HashMap<>();
    for (ChangedItem item : incident.changes()) {
      if (item.parsedKey().type().form() == RecordType.RecordFormat.KV_METADATA) {
        item.paths().stream()
            .filter(candidates::containsKey)
            .forEach(path ->
                changesByStorageKey.put(item.parsedKey().storageKey(), candidates.get(path)));
      }
    }
    List<EarlierKvVersion> versions = new ArrayList<>();
    for (Map.Entry<String, byte[]> record :
        fresh.readRecords(changesByStorageKey.keySet()).entrySet()) {
      PlannedChange change = Objects.requireNonNull(changesByStorageKey.get(record.getKey()));
      lastWriteTimeBefore(incident.window(), change)
          .flatMap(KvMetadata.read(record.getKey(), record.getValue())::undeletedVersionWrittenAt)
          .filter(number -> !evicts(change, number))
          .ifPresent(number ->
              versions.add(
                  new EarlierKvVersion(
                      incident.olderMounts().namespacePathOf(change.path().text()),
                      change.path(),
                      number,
                      /* hasDeletionTime= */ false)));
    }
    return versions;
  }

  /**
   * Returns nothing if the incident didn't write the secret, or a later write would be replaced.
   */
  private static Optional<Instant> lastWriteTimeBefore(TimeWindow window, PlannedChange change) {
    List<Instant> times = change.writeTimes().instants();
    return times.isEmpty() || window.excludes(times.getLast())
        ? Optional.empty()
        : times.reversed().stream().filter(window::excludes).findFirst();
  }

  private static boolean evicts(PlannedChange change, long version) {
    return change.notes().stream()
        .anyMatch(note ->
            note.is(SideEffect.EVICTS_VERSIONS) && note.values().contains(Long.toString(version)));
  }
}
