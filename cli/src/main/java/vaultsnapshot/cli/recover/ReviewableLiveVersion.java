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
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.recover.api.PlannedLiveVersion;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/** A plan of {@code recover --live-version} as the CLI shows and confirms it. */
record ReviewableLiveVersion(SnapshotRecovery recovery, PlannedLiveVersion plannedRun)
    implements ReviewableRun {
  @Override
  public PlanReport report(Optional<PlanReport.Downtime> downtime) {
    return new PlanReport(
        PlanReport.Operation.RECOVER,
        recovery.target(),
        /* clusterName= */ Optional.empty(),
        /* snapshots= */ List.of(),
        TimeWindow.UNLIMITED,
        plan(),
        downtime,
        /* excludedPaths= */ List.of(),
        recovery.suggestionsFor(SuggestedRecover.ofLiveVersion(plannedRun.request())));
  }

  @Override
  public JsonObject argumentsJson() {
    return RecordJson.toObject(RecoverArguments.of(plannedRun.request()));
  }

  @Override
  public Confirmations approval(PauseOptions options) {
    return new Confirmations(/* needsYes= */ true, /* clusterToConfirm= */ Optional.empty());
  }

  @Override
  public Optional<TemporarySnapshot> sourceSnapshotFile() {
    return Optional.empty();
  }

  @Override
  public ReviewableRun replanWithout(DroppedPaths paths) {
    return new ReviewableLiveVersion(recovery, plannedRun.replanWithout(paths));
  }

  @Override
  public ReviewableRun excluding(FullPath path) throws InvalidInputException {
    if (plan().changedAndFailedPaths().noneMatch(path::equals)) {
      throw RecoverArguments.exclusionOutsidePathsError();
    }
    return replanWithout(DroppedPaths.excluding(Set.of(path)));
  }
}
