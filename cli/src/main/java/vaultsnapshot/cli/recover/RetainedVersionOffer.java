package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.approval.Answer;
import vaultsnapshot.cli.approval.Choice;
import vaultsnapshot.cli.approval.Menu;
import vaultsnapshot.cli.approval.NewerVersionPrompt;
import vaultsnapshot.cli.approval.PlanExecution;
import vaultsnapshot.cli.approval.PromptPolicy.Question;
import vaultsnapshot.cli.cluster.SafetyBackup;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.notes.NoteRenderer;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.plan.suggest.Suggester;
import vaultsnapshot.cli.plan.text.PlanRecap;
import vaultsnapshot.cli.plan.text.PlanRenderer;
import vaultsnapshot.cli.selection.SnapshotHistory;
import vaultsnapshot.cli.selection.UnpackedSnapshot;
import vaultsnapshot.cli.terminal.Line;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.plan.TimeWindow;
import vaultsnapshot.recovery.recover.RequestedSecret;
import vaultsnapshot.recovery.recover.api.PlannedLiveVersion;
import vaultsnapshot.recovery.recover.api.RetainedVersionFinder;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.RecoverOption;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.write.api.RetainedVersion;

/**
 * Offers to roll one KV v2 secret back to a live version: one that the running cluster still has.
 * This needs no unseal keys, because it picks the version by when the snapshot was taken.
 *
 * @param history the history that lists the snapshot, unless it is a single file
 */
record RetainedVersionOffer(
    RecoverSession session,
    RecoveryRequest request,
    UnpackedSnapshot file,
    Instant takenAt,
    Optional<SnapshotHistory> history) {
  private static final String QUESTION = "Apply? [y/N] ";

  sealed interface Outcome {}

  record Ended(RunResult result) implements Outcome {}

  /** No version was offered or accepted. The request has any fields that the user has chosen. */
  record NeedsKeys(RecoveryRequest request, Optional<Answer.SearchOlder> searchOlderAnswer)
      implements Outcome {}

  RetainedVersionOffer withRequest(RecoveryRequest newRequest) {
    return new RetainedVersionOffer(session, newRequest, file, takenAt, history);
  }

  /** Offers nothing unless the request is for one secret, whose path is on the command line. */
  Outcome offerAndApply(Optional<Choice> searchOlderChoice)
      throws IOException, InterruptedException {
    NeedsKeys needsKeys = new NeedsKeys(request, Optional.empty());
    if (!session.execution().mayAsk(Question.RETAINED_VERSION)
        || request.commandLineSelection().paths().isEmpty()) {
      return needsKeys;
    }
    Optional<RetainedVersion> retained = findRetainedVersion();
    if (retained.isEmpty()) {
      return needsKeys;
    }
    if (mayBeRestoredSinceSnapshot()) {
      if (file.readSealed().seal().needsEnteredKeys()) {
        printHowToChooseAVersion();
      }
      return needsKeys;
    }
    if (retained.get().isNewerThanSnapshot()) {
      return askAboutNewerVersion(retained.get(), searchOlderChoice);
    }
    Optional<WritePlan> writePlan =
        IoSupplier.emptyOnPermanentFailure(() -> planIfExact(retained.get()))
            .orElse(Optional.empty());
    return writePlan.isEmpty()
        ? needsKeys
        : review(retained.get(), writePlan.get(), searchOlderChoice);
  }

  /** Asks before the keys are entered, because neither answer may need them. */
  private Outcome askAboutNewerVersion(RetainedVersion newer, Optional<Choice> searchOlderChoice)
      throws IOException, InterruptedException {
    List<Skip> skips = List.of(new Skip(path(), Skip.Category.FAILED, newer.commandsNote()));
    Plan plan = new Plan(List.of(), skips, List.of(), /* unchangedCount= */ 0);
    if (NewerVersionPrompt.wantsSnapshotValues(session.execution(), plan)) {
      RecoveryRequest older = request.withOption(RecoverOption.IGNORE_NEWER_VERSIONS);
      return withRequest(older).offerAndApply(searchOlderChoice);
    }
    PlanReport report = report(plan);
    CommandContext context = session.context();
    context.printPlan(PlanRenderer.of(report, context, context.outputMode()).renderAllItems());
    RunResult result = RunResult.of(List.of(), skips, List.of());
    return new Ended(session.execution().recordAndPrint(report, result));
  }

  private Outcome review(
      RetainedVersion retained, WritePlan writePlan, Optional<Choice> searchOlderChoice)
      throws IOException, InterruptedException {
    PlanExecution execution = session.execution();
    RequestedSecret secret = RequestedSecret.withoutSnapshot(retained.secretReader());
    Plan plan =
        writePlan
            .barePlan()
            .mapChanges(change -> change.plusNotes(retained.destroyedNewerVersionNotes()))
            .plusNotices(List.of(retained.choiceNotice()));
    Optional<RequestedSecret> menuSecret = Optional.of(secret).filter(_ -> request.isForOneItem());
    KvSecretMenu.Entries entries =
        new KvSecretMenu(execution, menuSecret, request.withLiveVersion(retained.version()))
            .entriesFor(plan)
            .withSearchOlder(searchOlderChoice);
    PlanReport report = execution.addBackupAndHints(report(plan)).withAddedHints(entries.hints());

    return switch (ask(report, new Menu(session.context(), entries.choices()))) {
      case Answer.ChosenFields fields ->
          withRequest(fields.applyTo(request)).offerAndApply(searchOlderChoice);
      case Answer.ChosenVersion version ->
          new Ended(
              new VersionRecovery(session, secret, Optional.empty()).recover(version.request()));
      case Answer.SearchOlder searchOlderAnswer ->
          new NeedsKeys(request, Optional.of(searchOlderAnswer));
      case Answer.Simple.YES -> new Ended(execution.applyWithoutSnapshot(writePlan, report));
      // "No" only declines this version, and goes on to the snapshot. Quitting ends the run.
      case Answer.Simple.NO -> new NeedsKeys(request, Optional.empty());
      case Answer.Simple _ ->
          new Ended(execution.recordAndPrint(report, RunResult.of(RunResult.Status.CANCELLED)));
    };
  }

  /** Returns nothing if only the snapshot has the exact value, as when Vault rounds a number. */
  private Optional<WritePlan> planIfExact(RetainedVersion retained)
      throws IOException, InterruptedException {
    boolean isWholeValue = !request.kvChoice().hasChosenFields();
    if (isWholeValue && retained.version().isCurrent()) {
      return retained.planUndelete();
    }
    PlannedLiveVersion plannedRun =
        PlannedLiveVersion.planFor(
            request.withLiveVersion(retained.version()), retained.secretReader());
    boolean isExact =
        plannedRun.plan().changes().stream()
            .flatMap(change -> change.notes().stream())
            .filter(note -> note.is(SideEffect.MAY_ROUND_NUMBERS))
            .allMatch(note ->
                !isWholeValue && Collections.disjoint(note.values(), request.kvChoice().fields()));
    return Optional.of(plannedRun.writePlan()).filter(_ -> isExact && plannedRun.plan().canApply());
  }

  private Answer ask(PlanReport report, Menu menu) throws IOException, InterruptedException {
    CommandContext context = session.context();
    List<Line> plan =
        PlanRenderer.of(report, context, context.outputMode().withoutDetails()).renderAllItems();
    context.printPlan(plan);
    PlanRecap recap = new PlanRecap(report, context.layouts().out(), context.clock().instant());
    if (recap.isNeededAfter(
        Line.height(plan, recap.layout()), menu.choicesLine() + "\n" + QUESTION)) {
      context.printLines(recap.lines());
    }
    return menu.askYesOrNo(() -> {
      context.print(menu.choicesLine());
      return context.askForLine(QUESTION, "yes or no");
    });
  }

  /** Prints the commands that roll the secret back, for a user who has no keys. */
  void printRollbackAdvice() throws IOException, InterruptedException {
    Optional<RetainedVersion> retained = findRetainedVersion();
    if (retained.isEmpty()) {
      return;
    }
    if (mayBeRestoredSinceSnapshot()) {
      printHowToChooseAVersion();
    } else if (request.kvChoice().hasChosenFields()) {
      printFieldsAdvice(retained.get());
    } else {
      CommandContext context = session.context();
      String name = request.relativePath(path().text());
      for (Note warning : retained.get().laterWriteNotes()) {
        context.warn("Warning: %s %s if you roll it back.".formatted(name, textOf(warning)));
      }
      for (Note warning : retained.get().destroyedNewerVersionNotes()) {
        context.warn("Warning: %s: %s.".formatted(name, textOf(warning)));
      }
      context.print(name + ": " + textOf(retained.get().commandsNote()));
    }
  }

  /** Names no version, because the one that predates the snapshot may be a retired value. */
  private void printHowToChooseAVersion() {
    CommandRenderer commands = session.commandRenderer();
    String secret = commands.quotedPath(path());
    session
        .context()
        .printStderrOnce(
            "Vault still has versions of %s, but a restore may have replaced them since the snapshot. To recover one without the keys, pass its number to 'recover' with --live-version. To list them, run:%s"
                .formatted(secret, commands.vaultLine("kv metadata get", secret)));
  }

  /** Suggests {@code recover}, because {@code vault kv rollback} would replace other fields too. */
  private void printFieldsAdvice(RetainedVersion retained)
      throws IOException, InterruptedException {
    if (IoSupplier.emptyOnPermanentFailure(() -> planIfExact(retained).isPresent()).orElse(false)) {
      String advice =
          "Vault still has a version from before the snapshot. To take the fields from it without keys, run:";
      session
          .commandRenderer()
          .render(SuggestedRecover.ofLiveVersion(request.withLiveVersion(retained.version())))
          .map(advice::concat)
          .ifPresent(session.context()::print);
    }
  }

  private String textOf(Note note) {
    return new NoteRenderer(PlanReport.Operation.RECOVER, suggester(), path(), note).text();
  }

  private Optional<RetainedVersion> findRetainedVersion() throws IOException, InterruptedException {
    if (!file.hasClusterId(Optional.of(session.targetCluster().id()))) {
      return Optional.empty();
    }
    return RetainedVersionFinder.find(request, takenAt, session.isSnapshotChosen());
  }

  /**
   * A restore replaces each secret's versions, so their dates no longer tell which value the
   * snapshot has. That includes the backup that the restore itself took. No trace proves a restore,
   * and none is certain to exist: only OpenBao resets its active time, as every election does too.
   */
  private boolean mayBeRestoredSinceSnapshot() throws IOException, InterruptedException {
    // A snapshot's time is rounded to the nearest second.
    Instant earliest = takenAt.minusMillis(500);
    return SafetyBackup.hasLocalFileSince(session.context(), earliest)
        || hasBackupInHistory()
        || session.connection().readActiveTime().filter(earliest::isBefore).isPresent();
  }

  private boolean hasBackupInHistory() throws InterruptedException {
    try {
      return history.isPresent() && history.get().hasPreRestoreBackupFrom(file.location());
    } catch (IOException listingFailure) {
      // Recovering from a named snapshot must work without the permission to list the others.
      return false;
    }
  }

  private FullPath path() {
    return new FullPath(request.selection().paths().getFirst().path());
  }

  private Suggester suggester() {
    return session.suggesterFor(
        SuggestedRecover.of(RecoverArguments.of(request), file.location(), Set.of()));
  }

  private PlanReport report(Plan plan) {
    return new PlanReport(
        PlanReport.Operation.RECOVER,
        session.targetCluster(),
        file.clusterName(),
        List.of(new PlanReport.Snapshot(file.location(), file.sha256(), takenAt)),
        TimeWindow.UNLIMITED,
        plan,
        /* downtime= */ Optional.empty(),
        /* excludedPaths= */ List.of(),
        suggester());
  }
}
