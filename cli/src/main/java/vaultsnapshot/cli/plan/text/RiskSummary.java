package vaultsnapshot.cli.plan.text;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.TimeWindow;

/** Risks that a shortened plan lists at its end, because it omits the details that show them. */
enum RiskSummary {
  WRITES_OUTSIDE_WINDOW("Also reverts writes outside your times"),
  SEVERAL_WRITES("Reverts more than one write"),
  UNDAMAGED_ITEMS("Matches the newer snapshots, so exclude it unless it is damaged too"),
  MOVED_ITEMS("Moves current items aside"),
  REPLACED_IDENTITIES("Takes away what the current entity or group has"),
  REPLACED_CREDENTIALS("Replaces current passwords or keys"),
  REVIVED_SECRET_IDS("Makes secret IDs valid again"),
  DESTROYED_VALUES("Brings back destroyed values"),
  EVICTED_START_VERSIONS("Gets the snapshot's value, because the start time's version was evicted"),
  EVICTED_VERSIONS("Permanently evicts the oldest version"),
  EXPIRING_VALUES("Recovers values that will expire");

  private final String label;

  RiskSummary(String label) {
    this.label = label;
  }

  private boolean appliesTo(PlannedChange change, TimeWindow window) {
    return switch (this) {
      case WRITES_OUTSIDE_WINDOW -> change.writeTimes().arePartlyOutsideWindow(window);
      case SEVERAL_WRITES ->
          change.hasNote(SideEffect.REVERTS_WRITES) || change.writeTimes().instants().size() > 1;
      case UNDAMAGED_ITEMS -> change.hasNote(SideEffect.MATCHES_NEWER_SNAPSHOTS);
      case MOVED_ITEMS -> change.hasNote(SideEffect.MOVES_ITEMS_ASIDE);
      case REPLACED_IDENTITIES ->
          change.diffFromReplacedItem().orElse(List.of()).stream()
              .anyMatch(
                  field -> field instanceof FieldDiff.ListDiff list && !list.removed().isEmpty());
      case REPLACED_CREDENTIALS -> change.sideEffects().anyMatch(SideEffect::replacesCredentials);
      case REVIVED_SECRET_IDS -> change.revivesSecretIds();
      case DESTROYED_VALUES -> change.hasNote(SideEffect.FROM_DESTROYED_VERSION);
      case EVICTED_START_VERSIONS -> change.hasNote(SideEffect.START_VERSION_EVICTED);
      case EVICTED_VERSIONS -> change.hasNote(SideEffect.EVICTS_VERSIONS);
      case EXPIRING_VALUES -> change.hasNote(SideEffect.DELETED_AFTER); // delete_version_after
    };
  }

  /** Returns whether a change takes away something that was written after the snapshot. */
  static boolean losesWork(PlannedChange change, TimeWindow window) {
    return Stream.of(
            WRITES_OUTSIDE_WINDOW,
            SEVERAL_WRITES,
            MOVED_ITEMS,
            REPLACED_IDENTITIES,
            REPLACED_CREDENTIALS)
        .anyMatch(risk -> risk.appliesTo(change, window));
  }

  static Stream<String> describe(PlanReport report) {
    return Stream.of(values()).flatMap(risk -> risk.lineFor(report).stream());
  }

  private Optional<String> lineFor(PlanReport report) {
    List<String> paths =
        report.plan().changes().stream()
            .filter(change -> appliesTo(change, report.incidentWindow()))
            .map(change -> report.suggester().quotedPath(change.path()))
            .toList();
    if (paths.isEmpty()) {
      return Optional.empty();
    }
    // Every secret with a full history evicts a version, so the names say little.
    return Optional.of(
        this == EVICTED_VERSIONS
            ? ShortPathList.line(label, paths)
            : label + ": " + InputProblems.joinFirstTen(paths, ", "));
  }
}
