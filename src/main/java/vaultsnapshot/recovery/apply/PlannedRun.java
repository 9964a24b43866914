package vaultsnapshot.recovery.apply;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.saved.Replannable;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/**
 * A plan of {@code recover} or {@code undo}. To apply it, give its writes to a {@link PlanRunner},
 * and that result to {@link #conclude}.
 */
public interface PlannedRun<R> extends Replannable<R> {
  WritePlan writes();

  /**
   * Returns the plan of the pause, if one is needed. The first call runs its preflight checks
   * against the cluster.
   */
  Optional<PausePlan> pause() throws IOException, InterruptedException;

  /** Returns the snapshot that the data comes from. */
  OpenSnapshot source();

  /** Frees the disk for the snapshots of a pause. The run can't be planned again afterwards. */
  void deleteClusterSnapshot() throws IOException;

  /** Completes the runner's result with what the plan has skipped, or with a fresh comparison. */
  RunResult conclude(RunResult ofWrites) throws IOException, InterruptedException;
}
