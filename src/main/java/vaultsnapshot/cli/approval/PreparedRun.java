package vaultsnapshot.cli.approval;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.apply.PlannedRun;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.saved.PlanMacs;
import vaultsnapshot.recovery.saved.Replannable;
import vaultsnapshot.recovery.snapshot.FullPath;

/** A {@link PlannedRun}, with what the CLI needs to show, narrow, save and confirm it. */
public interface PreparedRun extends Replannable<PreparedRun> {

  /**
   * What the user must answer before anything is written.
   *
   * @param host present if they must type this cluster's host name
   */
  record Approval(boolean needsYes, Optional<TargetCluster> host) {}

  PlannedRun<?> planned();

  @Override
  default Plan plan() {
    return planned().plan();
  }

  @Override
  default ComparedPaths coverage() {
    return planned().coverage();
  }

  PlanReport report(Optional<PlanReport.Downtime> downtime)
      throws IOException, InterruptedException;

  /** Returns what a saved plan needs to plan again. */
  JsonObject request();

  /**
   * Plans again as with {@code --exclude}, which also reaches into groups and disabled mounts.
   *
   * @throws InvalidInputException if the path matches nothing
   */
  PreparedRun excluding(FullPath path) throws IOException, InterruptedException;

  Approval approval(PauseOptions options) throws IOException, InterruptedException;

  /** Returns the snapshot's file, which shows the progress. */
  TemporarySnapshot file();

  default RunResult conclude(RunResult ofWrites) throws IOException, InterruptedException {
    return planned().conclude(ofWrites);
  }

  default PlanMacs macs(PlanReport report, boolean isLegacy) {
    return PlanMacs.of(
        planned().source().keyring(),
        report.snapshots().stream().map(PlanReport.Snapshot::sha256).toList(),
        request(),
        isLegacy);
  }
}
