package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.approval.Interaction.Question;
import vaultsnapshot.cli.approval.OlderOption;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.notes.NoteText;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.plan.suggest.Suggestions;
import vaultsnapshot.cli.plan.text.PlanRecap;
import vaultsnapshot.cli.plan.text.PlanRenderer;
import vaultsnapshot.cli.selection.TemporarySnapshot;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.recover.api.KvAdvice;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.write.api.HeldVersion;

/**
 * Offers to roll one KV v2 secret back to a version that the running cluster still has. This needs
 * no unseal keys, because the snapshot isn't decrypted.
 */
record HeldVersionOffer(
    SnapshotRecovery recovery, RecoveryRequest request, TemporarySnapshot file, Instant takenAt) {
  private static final String QUESTION = "Apply? [y/N] ";

  /**
   * Offers to roll back to the KV version that Vault still has, and does so if the user accepts.
   * Returns the result, or nothing if no version is offered or the user declines.
   */
  Optional<RunResult> offer(OlderOption older) throws IOException, InterruptedException {
    if (!recovery.execution().allows(Question.HELD_VERSION) || request.typed().paths().isEmpty()) {
      return Optional.empty();
    }
    Optional<HeldVersion> held = find();
    Optional<WritePlan> write =
        held.isEmpty()
            ? Optional.empty()
            : Task.unlessRefused(held.get()::plan).orElse(Optional.empty());
    if (write.isEmpty()) {
      return Optional.empty();
    }
    PlanReport report = recovery.execution().withBackup(report(write.get().plan()));
    CommandContext context = recovery.context();
    List<Line> plan =
        PlanRenderer.of(report, context, context.placement().withoutDetails()).complete();
    String choices =
        "Answer y to roll back to this version, or n to decrypt the snapshot and recover from that instead."
            + (older.isOffered()
                ? " If the damage is older, type o for [o]lder snapshots, or o 6h to start six hours ago."
                : "");
    context.printPlan(plan);
    PlanRecap recap = new PlanRecap(report, context.layouts().out(), context.clock().instant());
    if (recap.isNeededAfter(Line.height(plan, recap.layout()), choices + "\n" + QUESTION)) {
      context.printLines(recap.lines());
    }
    context.print(choices);
    if (!isAccepted(older)) {
      return Optional.empty();
    }
    return Optional.of(recovery.execution().apply(write.get(), report));
  }

  private boolean isAccepted(OlderOption older) throws IOException, InterruptedException {
    String answer;
    do {
      answer = recovery.context().askForLine(QUESTION, "yes or no");
    } while (older.matches(answer) && !older.choose(answer));
    return answer.matches("(?i)y|yes");
  }

  /**
   * Prints the {@code vault kv} commands that bring back the secret's old version, if the running
   * cluster still has it.
   */
  void advise() throws IOException, InterruptedException {
    Optional<HeldVersion> held = find();
    if (held.isPresent()) {
      String name = request.show(path().text());
      held.get()
          .laterWrites()
          .forEach(writes ->
              recovery
                  .context()
                  .warn("Warning: %s %s if you roll it back.".formatted(name, textOf(writes))));
      recovery.context().print(name + ": Nothing was changed. " + textOf(held.get().advice()));
    }
  }

  private String textOf(Note note) {
    return new NoteText(PlanReport.Operation.RECOVER, suggestions(), path(), note).text();
  }

  private Optional<HeldVersion> find() throws IOException, InterruptedException {
    return file.isFrom(Optional.of(recovery.target().id()))
        ? KvAdvice.find(request, takenAt)
        : Optional.empty();
  }

  private FullPath path() {
    return new FullPath(request.selection().paths().getFirst().path());
  }

  private Suggestions suggestions() {
    return Suggestions.of(
        recovery.access().commands(),
        SuggestedRecover.of(RecoverArguments.of(request), file.location(), Set.of()),
        List.of(),
        /* canPick= */ false);
  }

  private PlanReport report(Plan plan) {
    return new PlanReport(
        PlanReport.Operation.RECOVER,
        recovery.target(),
        file.clusterName(),
        List.of(new PlanReport.Snapshot(file.location(), file.sha256(), takenAt)),
        TimeWindow.UNLIMITED,
        plan,
        Optional.empty(),
        List.of(),
        suggestions());
  }
}
