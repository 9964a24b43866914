package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import vaultsnapshot.cli.options.YesOption;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.recovery.recover.RecoveryPlan;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.plan.WantedPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;

/** Recovers from one snapshot: shows the whole plan, asks all questions, and only then writes. */
record RecoverDialog(
    ClusterAccess access, PauseStep pauseStep, PlanOptions options, YesOption yes) {
  /**
   * @param absent the paths that the snapshot doesn't have, with explanations
   * @param complete whether all others came back, or would
   * @param stopsSearch whether no older snapshot may be tried, because the user has answered no or
   *     an obstacle stops the run
   */
  record Outcome(Map<WantedPath, String> absent, boolean complete, boolean stopsSearch) {}

  boolean dryRun() {
    return options.dryRun();
  }

  CommandContext context() {
    return access.context();
  }

  /**
   * @param isOwnCluster whether the snapshot comes from this cluster, so that a pause is possible
   */
  Outcome recover(
      RecoveryRequest request, TemporarySnapshot file, OpenSnapshot opened, boolean isOwnCluster)
      throws IOException, InterruptedException {
    try (PresentClusterReader cluster = new PresentClusterReader(access)) {
      PreparedRun run = PreparedRun.of(access, request, file, opened, cluster);
      boolean couldKeepIds =
          isOwnCluster
              && !run.plan().withNewIds().isEmpty()
              && !run.plan().needsPause()
              && !request.may(Permission.EXACT)
              && request.selection().paths().stream().noneMatch(WantedPath::isCopy);
      if (couldKeepIds && context().terminal() && !dryRun()) {
        if (context().confirms(RecoverTexts.offerOfPause(run.plan()))) {
          run = PreparedRun.of(access, request.with(Permission.EXACT), file, opened, cluster);
        }
        couldKeepIds = false;
      }
      cluster.deleteData();
      show(run, opened, couldKeepIds);
      return askAndWrite(run);
    }
  }

  private void show(PreparedRun run, OpenSnapshot opened, boolean couldKeepIds)
      throws IOException, InterruptedException {
    RecoveryPlan plan = run.plan();
    Instant takenAt = run.file().takenAt(opened);
    FolderCounts folders = options.folders(context());
    String changes =
        RecoverTexts.access(plan, folders)
            + (RecoverTexts.hasItems(plan) ? RecoverTexts.plan(plan, folders) : "");
    if (!changes.isEmpty()) {
      context().print("Compared with the snapshot of %s:".formatted(takenAt));
      context().print(changes.strip());
    }
    if (couldKeepIds) {
      context().print(RecoverTexts.EXACT_KEEPS_IDS);
    }
    if (plan.writesAnything() && plan.obstacles().isEmpty() && !dryRun()) {
      if (!plan.refusals().isEmpty()) {
        context().printFailure(RecoverTexts.failures(plan.refusals()));
      }
      if (!plan.problems().isEmpty()) {
        context().printFailure(RecoverTexts.problems(plan));
      }
    }
    if (run.pause().isPresent()) {
      context()
          .print(
              RecoverTexts.pause(plan, takenAt)
                  + PauseTexts.plan(pauseStep.review(run.pause().get()), opened.isAuthentic()));
    }
  }

  private Outcome askAndWrite(PreparedRun run) throws IOException, InterruptedException {
    RecoveryPlan plan = run.plan();
    if (dryRun() || !plan.obstacles().isEmpty()) {
      boolean complete = run.reportFailures();
      if (dryRun()) {
        context().print(CommandContext.DRY_RUN);
      }

      return new Outcome(plan.absent(), complete, !plan.obstacles().isEmpty());
    }
    // An item needs the same answer whether or not it has moved into the pause.
    boolean needsYes = !plan.writes().isEmpty() || plan.pauseReplacesApi();
    if (needsYes
        && !yes.confirms(
            context(), "Write %s to %s?".formatted(RecoverTexts.subject(plan), access.address()))) {
      context().print("Nothing was changed.");
      return new Outcome(plan.absent(), false, true);
    }
    if (run.pause().isPresent()) {
      pauseStep.confirm(run.pause().get().target(), "pause this cluster");
    }
    return new Outcome(plan.absent(), run.write(pauseStep, options.folders(context())), false);
  }
}
