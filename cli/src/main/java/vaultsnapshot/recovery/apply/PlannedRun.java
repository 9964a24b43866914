package vaultsnapshot.recovery.apply;

import java.io.IOException;
import java.util.Optional;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.saved.Replannable;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;

/**
 * A planned {@code recover} or {@code undo}. To apply it, run {@code writePlan()} with a {@link
 * PlanRunner}, and pass the runner's result to {@link #finalResult}.
 */
public interface PlannedRun<R> extends Replannable<R> {
  WritePlan writePlan();

  /** Returns the pause's plan, if one is needed. The first call runs its preflight checks. */
  Optional<PausePlan> preparePause() throws IOException, InterruptedException;

  /** Returns the older snapshot, unless the data is recovered from the cluster itself. */
  Optional<UnsealedSnapshot> findSourceSnapshot();

  /**
   * Deletes the local copy of the running cluster's snapshot, to free disk space for the snapshots
   * that a pause takes. The run can't be planned again afterwards.
   */
  void deleteTemporarySnapshot() throws IOException;

  /**
   * Returns the command's final result. {@code recover} adds the items that the plan has skipped,
   * and {@code undo} verifies the writes against a fresh snapshot.
   */
  RunResult finalResult(RunResult writeResult) throws IOException, InterruptedException;
}
