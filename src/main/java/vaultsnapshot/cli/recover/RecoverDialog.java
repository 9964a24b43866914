package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.cli.options.YesOption;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Folding;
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
   * @param isSame whether Vault has all that the snapshot has at these paths
   */
  record Outcome(
      Map<WantedPath, String> absent, boolean complete, boolean stopsSearch, boolean isSame) {}

  /** Returns whether somebody can agree to another plan, and so save entering the keys again. */
  boolean canOffer() {
    return context().terminal() && !dryRun() && !yes.isGiven();
  }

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
      PreparedRun run = PreparedRun.of(access, options, request, file, opened, cluster);
      if (request.may(Permission.SEARCHES_DIFFERENCE) && run.plan().isSame()) {
        return new Outcome(run.plan().absent(), true, false, true);
      }
      if (canOffer()
          && !run.plan().needingOverwrite().isEmpty()
          && context().confirms(RecoverTexts.offerOfOverwriting(run.plan()))) {
        run =
            PreparedRun.of(
                access, options, request.with(Permission.OVERWRITE), file, opened, cluster);
      }
      boolean couldKeepIds =
          isOwnCluster
              && !run.plan().withNewIds().isEmpty()
              && !run.plan().needsPause()
              && !request.may(Permission.EXACT)
              && request.selection().paths().stream().noneMatch(WantedPath::isCopy);
      if (couldKeepIds && context().terminal() && !dryRun()) {
        if (context().confirms(RecoverTexts.offerOfPause(run.plan()))) {
          run =
              PreparedRun.of(
                  access,
                  options,
                  run.plan().request().with(Permission.EXACT),
                  file,
                  opened,
                  cluster);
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
    String cost = run.pause().map(pause -> PauseTexts.plan(pause, opened.isAuthentic())).orElse("");
    Folding folding =
        options.folding(
            context(),
            Folding.PLAN_LINES,
            each ->
                String.join(
                        "\n",
                        changes(plan, takenAt, couldKeepIds, each),
                        failures(plan, each),
                        RecoverTexts.pause(plan, takenAt, each) + cost)
                    .strip());
    Optional.of(changes(plan, takenAt, couldKeepIds, folding))
        .filter(text -> !text.isEmpty())
        .ifPresent(context()::print);
    if (plan.writesAnything() && plan.obstacles().isEmpty() && !dryRun()) {
      Optional.of(failures(plan, folding))
          .filter(text -> !text.isEmpty())
          .ifPresent(context()::printFailure);
    }
    if (run.pause().isPresent()) {
      context()
          .print(
              RecoverTexts.pause(plan, takenAt, folding)
                  + PauseTexts.plan(pauseStep.review(run.pause().get()), opened.isAuthentic()));
    }
  }

  private static String changes(
      RecoveryPlan plan, Instant takenAt, boolean couldKeepIds, Folding folding) {
    String items =
        RecoverTexts.access(plan, folding)
            + (RecoverTexts.hasItems(plan) ? RecoverTexts.plan(plan, folding) : "");
    String text =
        items.isEmpty()
            ? ""
            : "Compared with the snapshot of %s:\n%s".formatted(takenAt, items.strip());
    return (text + "\n" + (couldKeepIds ? RecoverTexts.EXACT_KEEPS_IDS : "")).strip();
  }

  private static String failures(RecoveryPlan plan, Folding folding) {
    return ((plan.refusals().isEmpty() ? "" : RecoverTexts.failures(plan.refusals(), folding))
            + "\n"
            + (plan.problems().isEmpty() ? "" : RecoverTexts.problems(plan, folding)))
        .strip();
  }

  private Outcome askAndWrite(PreparedRun run) throws IOException, InterruptedException {
    RecoveryPlan plan = run.plan();
    if (dryRun() || !plan.obstacles().isEmpty()) {
      boolean complete = run.reportFailures();
      if (dryRun()) {
        context().print(CommandContext.DRY_RUN);
      }

      return new Outcome(plan.absent(), complete, !plan.obstacles().isEmpty(), plan.isSame());
    }
    // An item needs the same answer whether or not it has moved into the pause.
    boolean needsYes = !plan.writes().isEmpty() || plan.pauseReplacesApi();
    // A script that repeats an interrupted pause has only --confirm.
    if (!needsYes && !plan.repairs().isEmpty() && run.pause().isEmpty()) {
      needsYes = !pauseStep.isConfirmedByOption(access);
    }
    if (needsYes
        && !yes.confirms(
            context(), "Write %s to %s?".formatted(RecoverTexts.subject(plan), access.address()))) {
      context().print("Nothing was changed.");
      return new Outcome(plan.absent(), false, true, false);
    }
    if (run.pause().isPresent()) {
      pauseStep.confirm(run.pause().get().target(), "pause this cluster");
    }
    return new Outcome(plan.absent(), run.write(pauseStep), false, plan.isSame());
  }
}
