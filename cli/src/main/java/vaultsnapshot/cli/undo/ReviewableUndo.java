package vaultsnapshot.cli.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.advice.VaultCommands;
import vaultsnapshot.cli.approval.ClusterAccess;
import vaultsnapshot.cli.approval.PauseOptions;
import vaultsnapshot.cli.approval.ReviewableRun;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.suggest.Exclusions;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.cli.plan.suggest.Suggestions;
import vaultsnapshot.cli.plan.suggest.UndoArguments;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.TextKind;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FormerVersion;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.trust.PlanWarnings;
import vaultsnapshot.recovery.undo.PlannedUndo;

/** An {@code undo} plan, with everything that the CLI needs to show it and ask for approval. */
record ReviewableUndo(Inputs inputs, UndoArguments arguments, PlannedUndo plannedRun)
    implements ReviewableRun {

  /**
   * The cluster and the snapshots that the plan was made for.
   *
   * @param file the local copy of the FROM snapshot
   * @param from the FROM argument to use in suggested commands
   * @param to the TO argument to use in suggested commands; empty for the running cluster
   */
  record Inputs(
      ClusterAccess access,
      PlanReport.Cluster target,
      Optional<String> clusterName,
      TemporarySnapshot file,
      String from,
      Optional<String> to,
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
            plannedRun.selection().excluded().stream().sorted().toList(),
            Suggestions.of(
                // A run's printed command sets its cluster only for itself.
                arguments.revertsRun().orElse(false)
                    ? inputs.access().commands().withExplicitCluster()
                    : inputs.access().commands(),
                SuggestedUndo.of(arguments, inputs.from(), inputs.to(), exclusionsAtPrompt()),
                plannedRun.differingPaths(),
                /* canSuggestInteractiveUndo= */ false))
        .withHints(hints());
  }

  private List<Hint> hints() {
    List<Hint> hints = new ArrayList<>();
    VaultCommands vault = new VaultCommands(inputs.target().address());
    for (FormerVersion version : plannedRun.versionsAtStart()) {
      vault
          .rollback(version.namespace(), version.secret(), version.number())
          .ifPresent(command ->
              hints.add(
                  Hint.of(
                      version.secret(),
                      "Version %d was current at your start time. To get that value instead, exclude this path, and run this, which doesn't ask:%s"
                          .formatted(version.number(), command))));
    }
    plannedRun
        .conflictingPolicies()
        .forEach((path, texts) ->
            hints.add(
                new Hint(
                    Optional.of(path),
                    "To keep the later edit, take these changes back by hand. The incident removed the - lines, and added the + lines:",
                    Optional.of(
                        new FieldDiff.PolicyDocument("policy", texts.before(), texts.after())))));
    return hints;
  }

  private Exclusions exclusionsAtPrompt() throws IOException {
    Set<FullPath> leftOut = plannedRun.selection().leftOut().all();
    return plannedRun.canExclude(leftOut)
        ? Exclusions.of(leftOut, Set.of())
        : Exclusions.of(Set.of(), leftOut);
  }

  @Override
  public JsonObject argumentsJson() {
    return RecordJson.toObject(arguments);
  }

  @Override
  public Approval approval(PauseOptions options) {
    return new Approval(false, Optional.of(plannedRun.target()));
  }

  @Override
  public Optional<TemporarySnapshot> sourceSnapshot() {
    return Optional.of(inputs.file());
  }

  @Override
  public ReviewableRun leavingOut(PathsLeftOut paths) throws IOException, InterruptedException {
    return new ReviewableUndo(inputs, arguments, plannedRun.leavingOut(paths));
  }

  @Override
  public ReviewableRun excluding(FullPath path) throws IOException, InterruptedException {
    UndoArguments narrowed = arguments.excluding(path);
    return new ReviewableUndo(
        inputs,
        narrowed,
        plannedRun.withSelection(narrowed.toSelection(inputs.target().namespace())));
  }

  @Override
  public RunResult conclude(RunResult ofWrites) throws IOException, InterruptedException {
    inputs
        .access()
        .context()
        .print(
            TextKind.PROGRESS,
            "Comparing the cluster with the FROM snapshot to verify the result.");
    return plannedRun.conclude(ofWrites);
  }
}
