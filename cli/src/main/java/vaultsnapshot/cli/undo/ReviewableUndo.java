package vaultsnapshot.cli.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.approval.CliClusterConnection;
import vaultsnapshot.cli.approval.PauseOptions;
import vaultsnapshot.cli.approval.ReviewableRun;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.suggest.Exclusions;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.cli.plan.suggest.Suggester;
import vaultsnapshot.cli.plan.suggest.UndoArguments;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.trust.PlanWarnings;
import vaultsnapshot.recovery.undo.PlannedUndo;

/** An {@code undo} plan, with everything that the CLI needs to show it and ask for approval. */
record ReviewableUndo(Inputs inputs, UndoArguments arguments, PlannedUndo planned)
    implements ReviewableRun {

  /**
   * The cluster and the snapshots that the plan was made for.
   *
   * @param suggestedFrom the FROM argument to use in suggested commands
   * @param suggestedTo the TO argument to use in suggested commands; empty for the running cluster
   */
  record Inputs(
      CliClusterConnection connection,
      PlanReport.Cluster target,
      Optional<String> clusterName,
      UnpackedSnapshot sourceSnapshotFile,
      String suggestedFrom,
      Optional<String> suggestedTo,
      List<PlanReport.Snapshot> snapshots,
      PlanWarnings warnings) {}

  @Override
  public PlanReport report(Optional<PlanReport.Downtime> downtime) throws IOException {
    return new PlanReport(
            PlanReport.Operation.UNDO,
            inputs.target(),
            inputs.clusterName(),
            inputs.snapshots(),
            arguments.window(),
            inputs.warnings().addTo(plan()),
            downtime,
            planned.selection().exclusions().stream().sorted().toList(),
            suggester())
        .withAddedHints(hints());
  }

  private Suggester suggester() throws IOException {
    CommandRenderer renderer = inputs.connection().commandRenderer();
    boolean revertsRun = arguments.revertsRun().orElse(false);
    if (revertsRun) {
      // A command from revert.txt sets the cluster's variables only for itself, not in the shell.
      renderer = renderer.withExplicitCluster();
    }
    return Suggester.of(
        renderer,
        SuggestedUndo.of(
            arguments, inputs.suggestedFrom(), inputs.suggestedTo(), droppedPathsAsExclusions()),
        planned.latestDifferingPaths(),
        /* canSuggestInteractiveUndo= */ false);
  }

  private List<Hint> hints() {
    List<Hint> hints = new ArrayList<>();
    planned
        .policiesEditedLater()
        .forEach((path, texts) ->
            hints.add(
                new Hint(
                    Optional.of(path),
                    "To keep the later edit, take these changes back by hand. The incident removed the - lines, and added the + lines:",
                    Optional.of(
                        new FieldDiff.PolicyDocument("policy", texts.before(), texts.after())))));
    return hints;
  }

  /** Passes the paths dropped at the prompt as {@code --exclude}, if that can select them. */
  private Exclusions droppedPathsAsExclusions() throws IOException {
    Set<FullPath> paths = planned.selection().droppedPaths().all();
    return planned.canExcludeExactly(paths)
        ? Exclusions.of(/* commandLinePaths= */ paths, /* promptExclusions= */ Set.of())
        : Exclusions.of(/* commandLinePaths= */ Set.of(), /* promptExclusions= */ paths);
  }

  @Override
  public JsonObject argumentsJson() {
    return JsonMapper.toObject(arguments);
  }

  @Override
  public Confirmations confirmations(PauseOptions options) {
    // Every undo requires the cluster's host name, which takes the place of a yes.
    return new Confirmations(/* needsYes= */ false, planned.targetCluster().hostNames());
  }

  @Override
  public Optional<UnpackedSnapshot> sourceSnapshotFile() {
    return Optional.of(inputs.sourceSnapshotFile());
  }

  @Override
  public ReviewableRun replanWithout(DroppedPaths paths) throws IOException, InterruptedException {
    return new ReviewableUndo(inputs, arguments, planned.replanWithout(paths));
  }

  @Override
  public ReviewableRun replanWithExclusion(FullPath path) throws IOException, InterruptedException {
    UndoArguments newArguments = arguments.excluding(path);
    return new ReviewableUndo(
        inputs,
        newArguments,
        planned.replanWithSelection(newArguments.toSelection(inputs.target().namespace())));
  }

  @Override
  public RunResult finalResult(RunResult writeResult) throws IOException, InterruptedException {
    CommandContext context = inputs.connection().context();
    context.print(
        TextKind.PROGRESS, "Comparing the cluster with the FROM snapshot to verify the result.");
    return planned.finalResult(writeResult);
  }
}
