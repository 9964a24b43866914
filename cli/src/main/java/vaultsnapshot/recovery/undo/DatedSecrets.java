package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.merge.ClusterState;
import vaultsnapshot.recovery.merge.ItemRef;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.merge.UnrevertedChange;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.plan.WriteTimes;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.kv.KvHistory;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Applies the user's time range to KV v2 secrets, the only items whose writes Vault dates. For
 * them, the incident begins and ends at those times, and not at the two snapshots.
 */
final class DatedSecrets {
  private final List<ChangedItem> changes;
  private final TimeWindow window;

  /** By item ID. It is empty if the time range covers every write, and so changes nothing. */
  private final Map<String, SecretTimeline> timelines = new LinkedHashMap<>();

  private final Map<FullPath, WriteTimes> timesWithinRange = new HashMap<>();

  /** The secrets of which an undo reverts only writes that are known to be within the range. */
  private final Set<FullPath> datedPaths = new HashSet<>();

  private final Set<FullPath> pathsWithEvictedStart = new HashSet<>();

  DatedSecrets(
      List<ChangedItem> changes, SnapshotMounts first, SnapshotMounts second, TimeWindow window)
      throws IOException, InterruptedException {
    this.changes = changes;
    this.window = window;

    List<ChangedSecret> secrets = new ArrayList<>();
    ChangedSecret.forEachIn(
        changes,
        first,
        second,
        secret -> {
          recordTimes(secret);
          if (needsTimeline(secret)) {
            secrets.add(secret);
          }
        });
    if (secrets.stream().allMatch(secret -> secret.writesAt(window::isOutside).isEmpty())) {
      return;
    }

    Map<String, List<ChangedSecret>> secretsByEngine =
        secrets.stream().collect(Collectors.groupingBy(ChangedSecret::engineUuid));
    for (Map.Entry<String, List<ChangedSecret>> engine : secretsByEngine.entrySet()) {
      new SecretTimelineReader(first, second, engine.getKey(), window)
          .read(engine.getValue())
          .forEach(timeline -> timelines.put(timeline.item().id(), timeline));
    }
  }

  private void recordTimes(ChangedSecret secret) {
    List<Instant> times =
        secret.writesAt(window::contains).stream().map(KvHistory.Write::time).toList();
    if (times.isEmpty()) {
      return;
    }
    FullPath path = secret.item().path();
    timesWithinRange.put(path, new WriteTimes(times, /* areAllOutsideWindow= */ false));

    KvHistory.Gap gap = secret.history().gap();
    boolean knowsStartVersion =
        window.start().isEmpty()
            || gap == KvHistory.Gap.NONE
            || !secret.writesAt(window::isBeforeStart).isEmpty();
    if (knowsStartVersion && secret.hasSameSettings()) {
      datedPaths.add(path);
    }
    if (!knowsStartVersion && gap == KvHistory.Gap.EVICTED) {
      pathsWithEvictedStart.add(path);
    }
  }

  /**
   * A secret that the first snapshot lacks counts as added, unless the incident then changed it.
   */
  private boolean needsTimeline(ChangedSecret secret) {
    if (secret.isAdded() || secret.earlier().isEmpty()) {
      List<KvHistory.Write> early = secret.writesAt(window::isBeforeStart);
      boolean hadValueAtStart = !early.isEmpty() && !early.getLast().isDeletion();
      return hadValueAtStart && !secret.writesAt(window::contains).isEmpty();
    }
    return !window.equals(TimeWindow.UNLIMITED) && !secret.history().writes().isEmpty();
  }

  /** Returns whether a secret that counts as added existed before the start time. */
  boolean hasTimeline(ChangedItem item) {
    return item.ids().stream().anyMatch(timelines::containsKey);
  }

  /** Adds what the secret's history says about a planned change. */
  PlannedChange describe(PlannedChange change) {
    PlannedChange dated =
        change.withWriteTimes(timesWithinRange.getOrDefault(change.path(), WriteTimes.UNKNOWN));
    return pathsWithEvictedStart.contains(change.path())
        ? dated.plusNotes(List.of(SideEffect.START_VERSION_EVICTED.note()))
        : dated;
  }

  boolean isDated(FullPath path) {
    return datedPaths.contains(path);
  }

  /** Replaces the first snapshot's secrets with their states at the start time. */
  ClusterState atStart(ClusterState inFirst) {
    Map<String, SecretState> secrets = new LinkedHashMap<>(inFirst.secrets());
    timelines.forEach((id, timeline) -> secrets.put(id, timeline.atStart()));
    return inFirst.withSecrets(secrets);
  }

  /** Replaces the second snapshot's secrets with their states at the end time. */
  ClusterState atEnd(ClusterState inSecond, ClusterState now) {
    Map<String, SecretState> secrets = new LinkedHashMap<>(inSecond.secrets());
    timelines.forEach((id, timeline) ->
        secrets.compute(id, (_, _) -> stateToMerge(timeline, now.secret(id)).orElse(null)));
    return inSecond.withSecrets(secrets);
  }

  /** A secret that {@link #findKept} reports looks unchanged, so the merge leaves it alone. */
  private static Optional<SecretState> stateToMerge(
      SecretTimeline timeline, Optional<SecretState> now) {
    boolean isReported =
        now.flatMap(
                state -> SecretDecision.of(timeline, state, /* looksMistimed= */ false).reason())
            .isPresent();
    return isReported ? Optional.of(timeline.atStart()) : timeline.atEnd();
  }

  /**
   * Returns the selected secrets that keep their current values. They are conflicts if the times
   * look wrong: the user has named such a secret, or the time range has nothing to revert.
   */
  List<UnrevertedChange> findKept(ClusterState now, UndoSelection selection) {
    List<UnrevertedChange> kept = new ArrayList<>();
    boolean isRangeEmpty = !timelines.isEmpty() && !hasChangeWithinRange(selection);
    for (SecretTimeline timeline : timelines.values()) {
      ItemRef item = timeline.item();
      Optional<SecretState> secret = now.secret(item.id());
      if (secret.isPresent() && selection.selects(item)) {
        boolean isAtSamePath =
            now.activeMount(secret.get().engineUuid()).stream()
                .anyMatch(mount -> mount.path().append(secret.get().name()).equals(item.path()));
        boolean isNamed =
            selection.isNamedExplicitly(item) || selection.listedPaths().contains(item.path());
        SecretDecision.of(timeline, secret.get(), /* looksMistimed= */ isRangeEmpty || isNamed)
            .reason()
            .ifPresent(reason ->
                kept.add(
                    new UnrevertedChange(
                        item, reason, KeptSecretDetails.of(reason, timeline, isAtSamePath))));
      }
    }
    return kept;
  }

  /**
   * Returns a notice about the secrets whose values date from between the first snapshot and the
   * start time. If that time is too late, they are damaged too. A conflict has its own command.
   */
  List<Note> noticeOfEarlyValues(ClusterState now, UndoSelection selection, String firstSnapshot) {
    Set<ItemRef> conflicts = new HashSet<>();
    findKept(now, selection).stream()
        .filter(UnrevertedChange::failsCommand)
        .forEach(conflict -> conflicts.add(conflict.item()));
    List<SecretTimeline> early =
        timelines.values().stream()
            .filter(timeline -> selection.selects(timeline.item()))
            .filter(timeline -> !conflicts.contains(timeline.item()))
            .filter(timeline ->
                now.secret(timeline.item().id()).filter(timeline::hasEarlyValue).isPresent())
            .toList();
    if (early.isEmpty()) {
      return List.of();
    }

    Instant earliest =
        Collections.min(early.stream().map(each -> each.beforeStart().getLast().time()).toList());
    boolean areAllUntouched = early.stream().allMatch(each -> each.within().isEmpty());
    return List.of(
        new Note(
            PlanNotice.VALUES_FROM_BEFORE_START,
            early.stream().map(timeline -> timeline.item().path()).sorted().toList(),
            List.of(
                KeptSecretDetails.format(earliest),
                firstSnapshot,
                Boolean.toString(areAllUntouched))));
  }

  /** An undated edit or deletion may be within the range. Additions don't count: they are kept. */
  boolean hasChangeWithinRange(UndoSelection selection) {
    return changes.stream()
        .filter(this::mayBeWithinRange)
        .flatMap(item -> item.fullPaths().stream())
        .map(FullPath::new)
        // Only the path is known here, so the item has no ID.
        .anyMatch(path ->
            selection.selects(ItemRef.of(/* id= */ "", path))
                || (path.endsWithSlash() && selection.selectsInside(path)));
  }

  private boolean mayBeWithinRange(ChangedItem item) {
    SecretTimeline timeline = timelines.get(item.ids().iterator().next());
    if (timeline != null) {
      return timeline.mayHaveChangedWithinRange();
    }
    return item.change().kind() != Change.Kind.ADDED
        && item.change().subject() != Change.Subject.EXPIRED_SECRET;
  }
}
