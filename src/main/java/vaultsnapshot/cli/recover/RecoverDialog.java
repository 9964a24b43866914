package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.cli.restore.PresentData;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Deadlines;
import vaultsnapshot.cli.terminal.ScriptInput;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.recover.Recovery;
import vaultsnapshot.recovery.recover.RecoveryPlan;
import vaultsnapshot.recovery.recover.RecoveryResult;
import vaultsnapshot.recovery.recover.online.RecoveryRequest;
import vaultsnapshot.recovery.recover.online.Selection;
import vaultsnapshot.recovery.recover.paused.PausePlan;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.unseal.SnapshotUnsealer;

/** Recovers from one snapshot: shows the whole plan, asks all questions, and only then writes. */
record RecoverDialog(
    CommandContext context,
    ScriptInput input,
    VaultClient vault,
    SnapshotUnsealer unsealer,
    PauseStep pause,
    boolean dryRun) {
  /**
   * @param absent the paths that the snapshot doesn't have, with explanations
   * @param complete whether all others came back, or would
   * @param declined whether the user has answered no
   */
  record Outcome(Map<Selection, String> absent, boolean complete, boolean declined) {}

  Outcome recover(
      RecoveryRequest request, TemporarySnapshot file, SealedSnapshot sealed, OpenSnapshot opened)
      throws IOException, InterruptedException {
    try (PresentClusterReader cluster = new PresentClusterReader(this)) {
      RecoveryPlan plan =
          RecoveryPlan.of(request, opened, cluster, file.count("Comparing", Optional.empty()));
      file.endCount();
      Optional<PausePlan> pausePlan =
          plan.needsPause()
              ? Optional.of(PausePlan.of(cluster.run(), opened, plan.wholeMounts(), plan.merged()))
              : Optional.empty();
      cluster.deleteData();
      showItems(plan, sealed.takenAt());
      pausePlan.ifPresent(
          paused -> context.print(PauseTexts.plan(paused, sealed.takenAt(), opened.isAuthentic())));
      return askAndWrite(request, plan, file, pausePlan);
    }
  }

  /** Returns the cluster's present keys. The caller closes the result, and can't read its data. */
  OpenSnapshot presentKeys() throws IOException, InterruptedException {
    try (StagedFile file = StagedFile.createIn(context.temporaryFolder())) {
      return PresentData.open(context, logIn(), file, unsealer);
    }
  }

  VaultSession logIn() throws IOException, InterruptedException {
    return ClusterLogin.logIn(context, vault.until(Deadlines.transfer()));
  }

  private void showItems(RecoveryPlan plan, Instant takenAt) {
    if (plan.hasItems()) {
      context.print("Compared with the snapshot of %s:".formatted(takenAt));
      context.print(RecoverTexts.plan(plan));
    }
    if (!plan.refusals().isEmpty() && (!plan.writes().isEmpty() || plan.needsPause()) && !dryRun) {
      context.print(RecoverTexts.failures(plan.refusals()));
    }
  }

  private Outcome askAndWrite(
      RecoveryRequest request,
      RecoveryPlan plan,
      TemporarySnapshot file,
      Optional<PausePlan> pausePlan)
      throws IOException, InterruptedException {
    boolean writes = !dryRun && !plan.writes().isEmpty();
    if (writes
        && !context.confirms(
            "Write %s to %s?"
                .formatted(RecoverTexts.subject(plan), vault.addresses().getFirst()))) {
      context.print("Nothing was changed.");
      return new Outcome(plan.absent(), false, true);
    }
    if (!dryRun && pausePlan.isPresent()) {
      pause.confirm(pausePlan.get());
    }
    // The pause comes first, because aliases need their login methods, and the pause needs the
    // rate limits as they were in the plan.
    boolean paused = !dryRun && pausePlan.isPresent();
    boolean complete = !paused || pause.run(logIn(), pausePlan.orElseThrow());
    if (writes) {
      complete &= write(request, plan, file);
    } else {
      Optional.of(RecoverTexts.remaining(plan))
          .filter(text -> paused && !text.isEmpty())
          .ifPresent(context::print);
      if (!plan.refusals().isEmpty()) {
        context.note(RecoverTexts.failures(plan.refusals()));
        complete = false;
      }
    }
    if (dryRun) {
      context.print(CommandContext.DRY_RUN);
    }
    return new Outcome(plan.absent(), complete, false);
  }

  private boolean write(RecoveryRequest request, RecoveryPlan plan, TemporarySnapshot file)
      throws IOException, InterruptedException {
    RecoveryResult result =
        new Recovery(request, plan, Polling.REAL_TIME)
            .run(file.count("Writing", Optional.of(plan.writes().size())));
    file.endCount();
    if (result.interrupted()) {
      throw new InterruptedException("Interrupted. " + RecoverTexts.rest(plan, result));
    }
    context.print(RecoverTexts.result(plan, result));
    if (!result.failures().isEmpty()) {
      context.note(
          (RecoverTexts.failures(result.failures()) + "\n" + RecoverTexts.rest(plan, result))
              .strip());
    }
    return result.failures().isEmpty();
  }
}
