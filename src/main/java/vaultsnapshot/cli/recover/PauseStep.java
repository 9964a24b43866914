package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import vaultsnapshot.cli.restore.PresentData;
import vaultsnapshot.cli.restore.StageTexts;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.core.archive.UnpackedArchive;
import vaultsnapshot.core.stream.StagedFile;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.recovery.cluster.Standbys;
import vaultsnapshot.recovery.pause.ItemReadBack;
import vaultsnapshot.recovery.pause.PauseCheck;
import vaultsnapshot.recovery.pause.PausePlan;
import vaultsnapshot.recovery.pause.PauseResult;
import vaultsnapshot.recovery.pause.PausedRestore;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.Problem;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.restore.Effect;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;

/** Pauses the clients, writes a plan's records, and checks that they work. */
record PauseStep(ClusterAccess access, PauseOptions options, RunRecord runRecord) {

  RunResult run(PausePlan plan, Runnable onSent) throws IOException, InterruptedException {
    VaultSession cluster = access.logIn();
    CommandContext context = access.context();
    requireAsPlanned(cluster, plan);
    PausedRestore restore =
        new PausedRestore(
            cluster, options.applyTo(plan), new PauseProgress(context), Polling.REAL_TIME);
    ItemReadBack readBack = ItemReadBack.begin(cluster, plan.expected());
    Path backup = PresentData.createFile(context);
    runRecord.keepBeside(backup);
    PauseResult result =
        restore.run(
            new PausedRestore.Options(
                System.getProperty("user.name", ""), backup, context.temporaryFolder()));
    String state = PauseTexts.end(result, plan.target().program());
    if (result.pause().mayBePaused()) {
      context.note(state);
    } else {
      context.print(state);
    }
    if (result.effect() == Effect.UNCHANGED) {
      Files.delete(backup);
      runRecord.deleteFile();
    } else {
      onSent.run();
      context.print(
          "The CLI backed up the cluster before the recovery. If something goes wrong, you can restore that backup, which discards all later writes: VAULT_ADDR=%s %s restore %s"
              .formatted(
                  Printable.shellWord(plan.target().addressForCommands().toString()),
                  CommandContext.program(),
                  Printable.shellWord(backup.toString())));
    }
    if (result.failure().isPresent() && result.effect() != Effect.UNCHANGED) {
      context.note(StageTexts.effect(result.effect()));
    }
    try {
      result.requireSuccess();
      context.print("The data is written. Checking that Vault can read it.");
      PauseCheck check = PauseCheck.after(cluster, plan, readBack);
      reportCluster(check, plan, result);
      return resultOf(check, result);
    } catch (IOException | InterruptedException | RuntimeException failure) {
      if (result.effect() != Effect.UNCHANGED) {
        PauseTexts.unfinished(plan).forEach(context::note);
        context.note(
            "This command stopped before it finished. Once the cluster responds, run it again to complete the remaining steps.");
      }
      throw failure;
    }
  }

  /** The pause checks this too, but by then the clients are already down. */
  private void requireAsPlanned(VaultSession cluster, PausePlan plan)
      throws IOException, InterruptedException {
    if (cluster.node().raftAppliedIndex() == plan.cluster().session().node().raftAppliedIndex()) {
      return;
    }
    try (StagedFile file = StagedFile.createIn(access.context().temporaryFolder())) {
      UnpackedArchive content = PresentData.unpack(access.context(), cluster, file);
      SealedSnapshot sealed = new SealedSnapshot(() -> content.open(_ -> {}, () -> {}));
      try (OpenSnapshot current = sealed.unsealWith(plan.cluster().snapshot())) {
        plan.merge().requireApplicableTo(current);
      }
    }
  }

  private void reportCluster(PauseCheck check, PausePlan plan, PauseResult result) {
    CommandContext context = access.context();
    PauseTexts.unread(check.unread()).ifPresent(context::note);
    check.standbys().forEach(node -> context.note(PauseTexts.standby(plan.target(), node)));
    PauseTexts.restarts(plan).ifPresent(context::note);
    plan.sealable().forEach(namespace -> context.note(StageTexts.sealable(namespace)));
    ActivityTexts.takenBack(result.activity()).forEach(context::print);
  }

  private static RunResult resultOf(PauseCheck check, PauseResult result) {
    List<Skip> broken = new ArrayList<>();
    check
        .problems()
        .forEach((path, errors) ->
            errors.forEach(error ->
                broken.add(
                    new Skip(
                        new FullPath(path),
                        Skip.Category.NEEDS_REPAIR,
                        Problem.ERROR.note(Printable.line(error))))));
    List<Note> notices = new ArrayList<>();
    if (result.hasLostWrites()) {
      notices.add(Notice.LOST_WRITES.note());
    }
    if (result.pause().mayBePaused()
        || check.standbys().stream().anyMatch(Standbys.Problem::answers)) {
      notices.add(Notice.CLUSTER_NEEDS_ATTENTION.note());
    }
    return RunResult.of(List.of(), broken, notices);
  }
}
