package vaultsnapshot.cli.recover;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.approval.PauseOptions;
import vaultsnapshot.cli.approval.ReviewableRun;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.JsonMapper;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.recover.api.PlannedLiveVersion;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** A plan to recover a live version: a KV version that the running cluster still has. */
record ReviewableLiveVersion(RecoverSession session, PlannedLiveVersion planned)
    implements ReviewableRun {
  @Override
  public PlanReport report(Optional<PlanReport.Downtime> downtime) {
    return new PlanReport(
        PlanReport.Operation.RECOVER,
        session.targetCluster(),
        /* storedClusterName= */ Optional.empty(),
        /* snapshots= */ List.of(),
        TimeWindow.UNLIMITED,
        plan(),
        downtime,
        /* excludedPaths= */ List.of(),
        session.suggesterFor(SuggestedRecover.ofLiveVersion(planned.request())));
  }

  @Override
  public JsonObject argumentsJson() {
    return JsonMapper.toObject(RecoverArguments.of(planned.request()));
  }

  @Override
  public Confirmations confirmations(PauseOptions options) {
    return new Confirmations(/* needsYes= */ true, /* hostNames= */ List.of());
  }

  @Override
  public Optional<UnpackedSnapshot> sourceSnapshotFile() {
    return Optional.empty();
  }

  @Override
  public ReviewableRun replanWithout(DroppedPaths paths) {
    return new ReviewableLiveVersion(session, planned.replanWithout(paths));
  }

  @Override
  public ReviewableRun replanWithExclusion(FullPath path) throws InvalidInputException {
    if (plan().changeAndFailurePaths().noneMatch(path::equals)) {
      throw RecoverArguments.exclusionOutsidePathsError();
    }
    return replanWithout(DroppedPaths.ofExcluded(Set.of(path)));
  }
}
