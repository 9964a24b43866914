package vaultsnapshot.cli.recover;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.cluster.TargetCluster;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.plan.ComparedPaths;
import vaultsnapshot.recovery.plan.PathsLeftOut;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.saved.PlanMacs;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/**
 * A plan of {@code recover} or {@code undo}, with everything that it takes to narrow, save or apply
 * it.
 */
interface PreparedRun {

  /**
   * What the user must answer before anything is written.
   *
   * @param host present if they must type this cluster's host name
   */
  record Approval(boolean needsYes, Optional<TargetCluster> host) {}

  WritePlan writes();

  /** Returns the plan of the writes, with the notes that only the command can know. */
  Plan plan();

  /** Checks the cluster for a pause when it is first called. */
  Optional<PausePlan> pause() throws IOException, InterruptedException;

  PlanReport report(Optional<PlanReport.Downtime> downtime)
      throws IOException, InterruptedException;

  /** Returns the snapshot that the data comes from. */
  OpenSnapshot source();

  /** Returns what a saved plan needs to plan again. */
  JsonObject request();

  ComparedPaths coverage();

  /** Plans again without the changes at exactly these paths. */
  PreparedRun withholding(PathsLeftOut paths) throws IOException, InterruptedException;

  /**
   * Plans again as with {@code --exclude}, which also reaches into groups and disabled mounts.
   *
   * @throws InvalidInputException if the path matches nothing
   */
  PreparedRun excluding(FullPath path) throws IOException, InterruptedException;

  Approval approval(PauseOptions options) throws IOException, InterruptedException;

  /** Returns the snapshot's file, which shows the progress. */
  TemporarySnapshot file();

  /** Frees the disk for the snapshots of a pause. The run can't be planned again afterwards. */
  void deleteClusterSnapshot() throws IOException;

  /** Completes the runner's result with what the plan has skipped, or with a fresh comparison. */
  RunResult conclude(RunResult ofWrites) throws IOException, InterruptedException;

  default PlanMacs macs(PlanReport report, boolean isLegacy) {
    return PlanMacs.of(
        source().keyring(),
        report.snapshots().stream().map(PlanReport.Snapshot::sha256).toList(),
        request(),
        isLegacy);
  }
}
