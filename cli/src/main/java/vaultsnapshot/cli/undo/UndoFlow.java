package vaultsnapshot.cli.undo;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import vaultsnapshot.cli.approval.CliClusterConnection;
import vaultsnapshot.cli.approval.PlanExecution;
import vaultsnapshot.cli.approval.PromptPolicy.Question;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.suggest.UndoArguments;
import vaultsnapshot.cli.revert.EarlierRuns;
import vaultsnapshot.cli.selection.DamageFilter;
import vaultsnapshot.cli.selection.SelectedSnapshot;
import vaultsnapshot.cli.selection.SnapshotFile;
import vaultsnapshot.cli.selection.SnapshotGap;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.cli.selection.TimeConverter;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.inspect.diff.DiffScope;
import vaultsnapshot.recovery.inspect.diff.SnapshotDiff;
import vaultsnapshot.recovery.pause.CurrentClusterReader;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.items.RecordType.RecordFormat;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.trust.CheckedSnapshot;
import vaultsnapshot.recovery.trust.SnapshotCheckResults;
import vaultsnapshot.recovery.trust.UndoChecks;
import vaultsnapshot.recovery.undo.Incident;
import vaultsnapshot.recovery.undo.PlannedUndo;
import vaultsnapshot.recovery.undo.UndoPathCheck;

/**
 * Decrypts the snapshots of an undo, builds its plan, and hands the plan to {@link PlanExecution}.
 *
 * <p>An undo reverts the period between two snapshots: its <em>start</em>, which FROM selects, and
 * its <em>end</em>, which can be the running cluster. The <em>window</em> between the typed times
 * rarely matches snapshots, so the period can be wider. That only matters for changes that Vault
 * doesn't date, which a person must then review.
 *
 * @param optionalPaths the lines of {@code --paths} that don't have to match a change
 */
record UndoFlow(
    PlanExecution execution,
    PlanReport.Cluster cluster,
    SelectedEnds ends,
    UndoArguments arguments,
    Set<String> optionalPaths,
    WiderPeriodErrors errors) {

  private record StartSnapshot(
      SnapshotWithFile snapshotWithFile, PlanReport.Snapshot description) {}

  /** The period to revert. It has no {@code endSnapshot} if it ends at the running cluster. */
  private record Period(
      StartSnapshot start,
      Incident incident,
      Optional<PlanReport.Snapshot> endSnapshot,
      Optional<SnapshotCheckResults> endCheckResults) {

    List<PlanReport.Snapshot> snapshots() {
      return Stream.concat(Stream.of(start.description()), endSnapshot.stream()).toList();
    }

    List<SnapshotCheckResults> checkResults() {
      SnapshotCheckResults startCheckResults = start.snapshotWithFile().file().checkResults();
      return Stream.concat(Stream.of(startCheckResults), endCheckResults.stream()).toList();
    }

    Optional<String> endLocation() {
      return endSnapshot.map(PlanReport.Snapshot::location);
    }
  }

  /** The period for the typed times, and the result of {@link #findUnreviewedChanges} for it. */
  private record EndTimeVerdict(Period period, List<ChangedItem> unreviewedChanges) {}

  RunResult run() throws IOException, InterruptedException {
    try (CurrentClusterReader reader = new CurrentClusterReader(connection());
        UnpackedSnapshot file = UnpackedSnapshot.unpackAndHash(context(), ends.selectedFrom());
        CheckedSnapshot checkedSnapshot = openStart(file, reader)) {
      StartSnapshot start =
          new StartSnapshot(
              new SnapshotWithFile(file, checkedSnapshot),
              describe(file, checkedSnapshot.decrypted()));
      EndTimeVerdict verdict = readPeriod(start, freshSnapshot(reader));
      return planAndExecute(verdict.period(), verdict.unreviewedChanges(), reader);
    }
  }

  private CheckedSnapshot openStart(UnpackedSnapshot file, CurrentClusterReader reader)
      throws IOException, InterruptedException {
    // Warn before the key holders enter their keys.
    connection().gate().checkRaftIndexAndNodes(file.checkResults());
    return open(file, freshSnapshot(reader));
  }

  /**
   * Reads the state at the end of the period. If the end time lies between two snapshots, {@code
   * selectedTo} is the earlier one and may lack part of the incident, so this uses the later one.
   * Without a later snapshot, it uses the running cluster.
   */
  private EndTimeVerdict readPeriod(StartSnapshot start, UnsealedSnapshot runningCluster)
      throws IOException, InterruptedException {
    if (ends.endTimeGap().isEmpty()) {
      return ends.selectedTo().isPresent()
          ? readUpToSnapshot(start, ends.selectedTo().get(), runningCluster)
          : readUpToNow(start, runningCluster);
    }

    Optional<SnapshotGap.NextSnapshot> nextSnapshot = ends.endTimeGap().get().nextSnapshot();
    if (nextSnapshot.isEmpty()) {
      context()
          .printStderr(
              TextKind.CHOSEN_SNAPSHOT, "To:   the running cluster at " + connection().address());
      return readUpToNow(start, runningCluster);
    }
    try (SelectedSnapshot later = SnapshotSelector.select(context(), nextSnapshot.get().name())) {
      context().printStderr(TextKind.CHOSEN_SNAPSHOT, "To:   " + later.location());
      return readUpToSnapshot(start, later, runningCluster);
    }
  }

  private EndTimeVerdict readUpToSnapshot(
      StartSnapshot start, SelectedSnapshot selected, UnsealedSnapshot runningCluster)
      throws IOException, InterruptedException {
    try (UnpackedSnapshot file = UnpackedSnapshot.unpackAndHash(context(), selected);
        UnsealedSnapshot end = open(file, runningCluster).decrypted()) {
      List<ChangedItem> unreviewedChanges = findUnreviewedChanges(start, end, runningCluster);
      return new EndTimeVerdict(periodOf(start, end, Optional.of(file)), unreviewedChanges);
    }
  }

  private EndTimeVerdict readUpToNow(StartSnapshot start, UnsealedSnapshot runningCluster)
      throws IOException, InterruptedException {
    return new EndTimeVerdict(
        periodOf(start, runningCluster, Optional.empty()),
        findUnreviewedChanges(start, /* end= */ runningCluster, runningCluster));
  }

  /** {@code end} may be closed afterwards. {@code endFile} is empty for the running cluster. */
  private Period periodOf(
      StartSnapshot start, UnsealedSnapshot end, Optional<UnpackedSnapshot> endFile)
      throws IOException, InterruptedException {
    Incident incident =
        new Incident(
            start.snapshotWithFile().snapshot(),
            end,
            cluster.namespace(),
            /* endsNow= */ endFile.isEmpty(),
            arguments.window(),
            isFromRevertFile());
    if (endFile.isEmpty()) {
      return new Period(start, incident, Optional.empty(), Optional.empty());
    }
    UnpackedSnapshot file = endFile.get();
    return new Period(
        start, incident, Optional.of(describe(file, end)), Optional.of(file.checkResults()));
  }

  /**
   * Returns what differs between the snapshots before and after the end time, and so may be later
   * work. It is empty if a person reviews the plan, which requires {@code --out}, or a terminal
   * without {@code --confirm}.
   */
  private List<ChangedItem> findUnreviewedChanges(
      StartSnapshot start, UnsealedSnapshot end, UnsealedSnapshot runningCluster)
      throws IOException, InterruptedException {
    if (ends.endTimeGap().isEmpty() || execution.mayAsk(Question.WIDER_PERIOD)) {
      return List.of();
    }

    DiffScope scope = new DiffScope(FullPath.namespacePrefix(cluster.namespace()), "");
    SnapshotGap gap = ends.endTimeGap().get();
    if (ends.selectsSameSnapshot() || gap.snapshotTime().isAfter(gap.requestedTime())) {
      return SnapshotDiff.between(start.snapshotWithFile().snapshot(), end, scope).items();
    }
    // The earlier snapshot is only compared here, so its checks against its neighbors can wait.
    try (UnpackedSnapshot file =
            UnpackedSnapshot.unpack(context(), ends.selectedTo().orElseThrow());
        UnsealedSnapshot beforeEndTime =
            open(file.postponeRaftChecks(), runningCluster).decrypted()) {
      return SnapshotDiff.between(beforeEndTime, end, scope).items();
    }
  }

  /**
   * Returns whether the plan may revert one of these changes without knowing its date. A KV v2
   * secret affects only its own row, while other items can affect others, as a group its members.
   */
  private static boolean mayRevertUndated(List<ChangedItem> changes, ReviewableUndo undo) {
    Set<FullPath> undatedPaths = undo.planned().undatedPaths();
    Predicate<ChangedItem> mayBeReverted =
        item ->
            item.parsedKey().type().format() != RecordFormat.KV_METADATA
                || item.fullPaths().stream().map(FullPath::new).anyMatch(undatedPaths::contains);
    return !undatedPaths.isEmpty() && changes.stream().anyMatch(mayBeReverted);
  }

  /** An undated change may be intended work from between the FROM snapshot and the start time. */
  private boolean mayRevertEarlierWork(ReviewableUndo undo) {
    return ends.startTime().isPresent()
        && !execution.mayAsk(Question.WIDER_PERIOD)
        && undo.plan().canApply()
        && !undo.planned().undatedPaths().isEmpty();
  }

  private RunResult planAndExecute(
      Period period, List<ChangedItem> unreviewedChanges, CurrentClusterReader reader)
      throws IOException, InterruptedException {
    Optional<EarlierRuns.UndoScope> reminderScope = scopeForReminders(period);
    ReviewableUndo undo;
    try {
      undo = plan(period, reader);
    } catch (InvalidInputException invalidSelection) {
      reminderScope.ifPresent(scope ->
          EarlierRuns.remindersWithoutCommands(context(), scope).forEach(context()::printStderr));
      informOfSnapshotsInBetween(period);
      throw invalidSelection;
    }

    if (mayRevertEarlierWork(undo)) {
      showPlanIfDryRun(undo);
      throw errors.startTimeError(ends.startTime().orElseThrow(), undo);
    }
    if (mayRevertUndated(unreviewedChanges, undo)) {
      showPlanIfDryRun(undo);
      throw errors.endTimeError(ends.endTimeGap().orElseThrow(), undo);
    }

    // Print reminders with commands only after the last refusal. A script may run the first command
    // that a refused undo prints, and that must be the refusal's own suggestion.
    reminderScope.ifPresent(
        scope -> EarlierRuns.reminders(context(), scope).forEach(context()::printStderr));
    RunResult result = execution.execute(undo);
    if (undo.plan().changeAndFailurePaths().findAny().isEmpty()) {
      informOfSnapshotsInBetween(period);
    }
    return result;
  }

  /** Selects the earlier runs whose revert.txt to mention, unless this command is from one. */
  private Optional<EarlierRuns.UndoScope> scopeForReminders(Period period)
      throws IOException, InterruptedException {
    EarlierRuns.UndoScope scope =
        new EarlierRuns.UndoScope(
            cluster.id(),
            period.start().snapshotWithFile().snapshot().takenAt(),
            period.incident().endTime(),
            SnapshotFile.findFile(ends.typedFrom()),
            arguments.toSelection(cluster.namespace()));
    return isFromRevertFile() ? Optional.empty() : Optional.of(scope);
  }

  private void showPlanIfDryRun(ReviewableUndo undo) throws IOException, InterruptedException {
    if (execution.promptPolicy().isDryRun()) {
      execution.showOnly(undo);
    }
  }

  /** An item that was created and deleted within the period is only in a snapshot in between. */
  private void informOfSnapshotsInBetween(Period period) throws InterruptedException {
    long count = execution.savedPlan().isPresent() ? 0 : countSnapshotsInBetween(period);
    if (count > 0) {
      context()
          .printStderr(
              "undo compared only FROM and TO, not the %s between them. To find items that were created and then deleted, run 'undo' without times on a terminal, and choose an interval."
                  .formatted(Amounts.pluralize(count, "snapshot")));
    }
  }

  private long countSnapshotsInBetween(Period period) throws InterruptedException {
    Optional<SnapshotHistory> history = ends.selectedFrom().history();
    if (history.isEmpty()) {
      return 0;
    }
    Optional<String> end = period.endLocation();
    try {
      Optional<Instant> listedEnd =
          end.isPresent() ? history.get().timeOf(end.get()) : Optional.empty();
      return history
          .get()
          .countBetween(
              ends.selectedFrom().location(), listedEnd.orElse(period.incident().endTime()));
    } catch (IOException listingFailure) {
      // An undo between two named snapshots must work without the permission to list them.
      return 0;
    }
  }

  private ReviewableUndo plan(Period period, CurrentClusterReader reader)
      throws IOException, InterruptedException {
    requireChangeAtEachPath(period);
    // Other people may have written to the cluster while the user was entering keys. This can close
    // the snapshot that freshSnapshot() returned, so call that again instead of keeping it.
    reader.discardSnapshotIfOutdated();

    String suggestedFrom = suggestedFrom(period);
    Optional<String> suggestedTo = suggestedTo(period);
    PlannedUndo plannedUndo = planWrites(period, reader);
    SnapshotWithFile start = period.start().snapshotWithFile();
    ReviewableUndo.Inputs reviewInputs =
        new ReviewableUndo.Inputs(
            connection(),
            cluster,
            cluster.storedNameOf(start),
            start.file(),
            suggestedFrom,
            suggestedTo,
            period.snapshots(),
            new UndoChecks(connection().gate())
                .planWarningsFor(
                    period.checkResults(),
                    execution.savedPlan().map(saved -> saved.approvedPlan().plan())));
    return new ReviewableUndo(reviewInputs, arguments, plannedUndo);
  }

  private void requireChangeAtEachPath(Period period) throws IOException, InterruptedException {
    // A saved plan was checked when it was made, and may already have been applied.
    if (execution.savedPlan().isEmpty()) {
      UndoPathCheck.requirePathsMatchChanges(
          arguments.toSelection(cluster.namespace()),
          line -> optionalPaths.contains(line.text()),
          period.incident());
    }
  }

  /**
   * Returns FROM for suggested commands. 'newest' or a date could select another snapshot later, so
   * it becomes the snapshot's time. A time stays, because it dates the KV v2 secrets.
   */
  private String suggestedFrom(Period period) {
    if (TimeConverter.parseDateTime(ends.typedFrom()).isPresent()) {
      return ends.typedFrom();
    }
    if (SnapshotSelector.parseAsOfTime(ends.typedFrom()).isPresent()) {
      return period.start().description().takenAt().toString();
    }
    // A saved plan names its snapshots, but may have been made for a start time.
    return arguments.window().start().map(Instant::toString).orElse(ends.typedFrom());
  }

  /** Returns TO for suggested commands: the typed time, or else the snapshot at the end. */
  private Optional<String> suggestedTo(Period period) {
    return ends.typedTo()
        .filter(to -> TimeConverter.parseDateTime(to).isPresent())
        .or(period::endLocation);
  }

  private PlannedUndo planWrites(Period period, CurrentClusterReader reader)
      throws IOException, InterruptedException {
    IntermediateSnapshots intermediate =
        new IntermediateSnapshots(
            connection(), freshSnapshot(reader), ends.selectedFrom(), period.endLocation());
    return PlannedUndo.planFor(
        new PlannedUndo.Inputs(
            period.incident(),
            period.start().description().location(),
            /* writesRolesInPause= */ arguments.exact(),
            isWiderThanRequested(period),
            connection(),
            reader,
            intermediate::findLastSnapshots),
        arguments.toSelection(cluster.namespace()));
  }

  private boolean isWiderThanRequested(Period period) {
    TimeWindow window = arguments.window();
    boolean endsAtRunningCluster = period.endSnapshot().isEmpty();
    return period.snapshots().stream().map(PlanReport.Snapshot::takenAt).anyMatch(window::isOutside)
        || (endsAtRunningCluster && window.end().isPresent());
  }

  /**
   * Returns a snapshot of the running cluster, whose keyring decrypts the stored snapshots. The
   * reader caches and closes it. An undo may need no pause, so that permission isn't required here.
   */
  private static UnsealedSnapshot freshSnapshot(CurrentClusterReader reader)
      throws IOException, InterruptedException {
    return reader.readIgnoringPausePermission().snapshot();
  }

  private CheckedSnapshot open(UnpackedSnapshot file, UnsealedSnapshot runningCluster)
      throws IOException, InterruptedException {
    CheckedSnapshot opened = new UndoChecks(connection().gate()).checkAndOpen(file, runningCluster);
    return DamageFilter.warnAndFilterAgainst(context(), file.location(), opened, runningCluster);
  }

  private static PlanReport.Snapshot describe(UnpackedSnapshot file, UnsealedSnapshot opened)
      throws IOException, InterruptedException {
    return new PlanReport.Snapshot(file.location(), file.sha256(), file.takenAt(opened));
  }

  private boolean isFromRevertFile() {
    return arguments.revertsRun().orElse(false);
  }

  private CliClusterConnection connection() {
    return execution.connection();
  }

  private CommandContext context() {
    return execution.context();
  }
}
