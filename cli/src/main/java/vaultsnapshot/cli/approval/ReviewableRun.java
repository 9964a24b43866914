package vaultsnapshot.cli.approval;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.apply.PlannedRun;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.saved.PlanMacs;
import vaultsnapshot.recovery.saved.Replannable;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** A {@link PlannedRun}, with what the CLI needs to show, narrow, save and approve its plan. */
public interface ReviewableRun extends Replannable<ReviewableRun> {

  /**
   * What the user must give before anything is written: a yes (to "Apply?" or as {@code --yes}), a
   * cluster's host name (typed or as {@code --confirm}), both, or neither.
   *
   * @param hostNames the accepted names, the preferred one first, or none if no name is needed
   */
  record Confirmations(boolean needsYes, List<String> hostNames) {}

  /** Returns the planner's result, which has the writes. {@link #plan} only describes them. */
  PlannedRun<?> planned();

  @Override
  default Plan plan() {
    return planned().plan();
  }

  @Override
  default ComparedPaths comparedPaths() {
    return planned().comparedPaths();
  }

  /** Describes the plan for display and saving. {@code downtime} is that of its pause, if any. */
  PlanReport report(Optional<PlanReport.Downtime> downtime)
      throws IOException, InterruptedException;

  /** Returns the arguments that a saved plan stores, so that {@code --plan} can recompute it. */
  JsonObject argumentsJson();

  /**
   * Recomputes the plan as if the path had been passed to {@code --exclude}. The path can be an
   * item inside a disabled mount. Excluding an entity or group also leaves its memberships in other
   * groups unchanged.
   *
   * @throws InvalidInputException if the path matches nothing
   */
  ReviewableRun replanWithExclusion(FullPath path) throws IOException, InterruptedException;

  /** Returns what the user must confirm. It asks nothing, but may send requests to Vault. */
  Confirmations confirmations(PauseOptions options) throws IOException, InterruptedException;

  /**
   * Returns the file of the snapshot to recover from, or nothing if the data comes from the running
   * cluster. The caller reuses the file's progress line to count the writes.
   */
  Optional<UnpackedSnapshot> sourceSnapshotFile();

  /** Adds the skipped items to the result. For {@code undo}, verifies the writes in Vault. */
  default RunResult finalResult(RunResult writeResult) throws IOException, InterruptedException {
    return planned().finalResult(writeResult);
  }

  /** Returns the MACs that show whether a saved plan is out of date. */
  default PlanMacs macs(PlanReport report) {
    return macs(report, argumentsJson());
  }

  /** The MACs depend on the arguments as the plan's file has them. */
  default PlanMacs macs(PlanReport report, JsonObject arguments) {
    Optional<UnsealedSnapshot> source = planned().findSourceSnapshot();
    if (source.isEmpty()) {
      return PlanMacs.unauthenticated(arguments);
    }
    return PlanMacs.of(
        source.get().keyring(),
        report.snapshots().stream().map(PlanReport.Snapshot::sha256).toList(),
        arguments);
  }
}
