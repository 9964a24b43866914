package vaultsnapshot.cli.undo;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.approval.ClusterAccess;
import vaultsnapshot.cli.approval.PauseOptions;
import vaultsnapshot.cli.approval.PreparedRun;
import vaultsnapshot.cli.plan.Exclusions;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.SuggestedUndo;
import vaultsnapshot.cli.plan.Suggestions;
import vaultsnapshot.cli.plan.UndoArguments;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.undo.UndoRun;

/** An {@code undo} plan, with everything that the CLI needs to show it and ask for approval. */
record PreparedUndo(Inputs inputs, UndoArguments arguments, UndoRun planned)
    implements PreparedRun {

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
      List<PlanReport.Snapshot> snapshots) {}

  @Override
  public PlanReport report(Optional<PlanReport.Downtime> downtime) throws IOException {
    return new PlanReport(
        PlanReport.Operation.UNDO,
        inputs.target(),
        inputs.clusterName(),
        inputs.snapshots(),
        arguments.window(),
        plan(),
        downtime,
        planned.selection().excluded().stream().sorted().toList(),
        Suggestions.of(
            inputs.access().commands(),
            SuggestedUndo.of(arguments, inputs.from(), inputs.to(), exclusionsAtPrompt()),
            planned.differingPaths(),
            /* canPick= */ false));
  }

  private Exclusions exclusionsAtPrompt() throws IOException {
    Set<FullPath> withheld = planned.selection().withheld().all();
    return planned.canExclude(withheld)
        ? Exclusions.of(withheld, Set.of())
        : Exclusions.of(Set.of(), withheld);
  }

  @Override
  public JsonObject request() {
    return RecordJson.tree(arguments);
  }

  @Override
  public Approval approval(PauseOptions options) {
    return new Approval(false, Optional.of(planned.target()));
  }

  @Override
  public TemporarySnapshot file() {
    return inputs.file();
  }

  @Override
  public PreparedRun withholding(PathsLeftOut paths) throws IOException, InterruptedException {
    return new PreparedUndo(inputs, arguments, planned.withholding(paths));
  }

  @Override
  public PreparedRun excluding(FullPath path) throws IOException, InterruptedException {
    UndoArguments narrowed = arguments.excluding(path);
    return new PreparedUndo(
        inputs, narrowed, planned.selecting(narrowed.toSelection(inputs.target().namespace())));
  }

  @Override
  public RunResult conclude(RunResult ofWrites) throws IOException, InterruptedException {
    inputs
        .access()
        .context()
        .print("Comparing the cluster with the FROM snapshot to verify the result.");
    return planned.conclude(ofWrites);
  }
}
