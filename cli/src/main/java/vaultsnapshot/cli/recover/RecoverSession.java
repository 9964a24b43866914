package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.approval.Answer;
import vaultsnapshot.cli.approval.ApprovalPrompt;
import vaultsnapshot.cli.approval.Choice;
import vaultsnapshot.cli.approval.CliClusterConnection;
import vaultsnapshot.cli.approval.NewerVersionPrompt;
import vaultsnapshot.cli.approval.PlanExecution;
import vaultsnapshot.cli.approval.PromptPolicy.Question;
import vaultsnapshot.cli.approval.ReviewOutcome;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.notes.NoteRenderer;
import vaultsnapshot.cli.plan.suggest.RecoverArguments;
import vaultsnapshot.cli.plan.suggest.SuggestedRecover;
import vaultsnapshot.cli.plan.suggest.Suggester;
import vaultsnapshot.cli.selection.SnapshotWithFile;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.pause.CurrentClusterReader;
import vaultsnapshot.recovery.plan.DroppedPaths;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.RunResult;
import vaultsnapshot.recovery.plan.RunResult.Status;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.recover.MovedExclusions;
import vaultsnapshot.recovery.recover.PlannedRecover;
import vaultsnapshot.recovery.recover.SearchContext;
import vaultsnapshot.recovery.recover.model.KvChoice;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.RecoverOption;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.trust.PlanWarnings;
import vaultsnapshot.recovery.trust.RecoverChecks;
import vaultsnapshot.recovery.trust.SnapshotGate;

/**
 * Plans and recovers from one snapshot at a time. On a terminal, it assumes {@code --overwrite} and
 * offers {@code --exact} where the plan needs them. Several plans can share the snapshot of the
 * running cluster that {@code clusterReader} takes.
 *
 * @param isSnapshotChosen whether the user gave {@code --snapshot}, and so asked for older values
 */
record RecoverSession(
    PlanExecution execution,
    PlanReport.Cluster targetCluster,
    CurrentClusterReader clusterReader,
    boolean isSnapshotChosen) {
  record PlanWithResult(PlannedRecover plannedRun, PlanReport report, RunResult result) {
    /** Returns whether the plan was declined or blocked, which ends the command. */
    boolean isStopped() {
      return result.status() == Status.CANCELLED
          || result.unresolved().stream()
              .anyMatch(skip -> skip.category() == Skip.Category.BLOCKER);
    }

    /** Computes the status again without the absent paths, which an older snapshot may have. */
    boolean isCompleteExceptAbsent() {
      List<Skip> skips =
          result.unresolved().stream()
              .filter(skip -> skip.category() != Skip.Category.ABSENT)
              .toList();
      return !isStopped()
          && RunResult.of(List.of(), skips, result.notices()).status() == Status.COMPLETE;
    }

    /** Returns the requested paths that the snapshot lacks, unless the user has excluded them. */
    List<RequestedPath> absentPaths() {
      Set<FullPath> unresolvedPaths =
          result.unresolved().stream().map(Skip::path).collect(Collectors.toSet());
      return plannedRun.details().absentPaths().stream()
          .filter(path -> unresolvedPaths.contains(new FullPath(path.path())))
          .toList();
    }
  }

  /** A plan as it stood after any exclusions at the approval prompt, and what became of it. */
  record Review(ReviewableRecover reviewable, ReviewOutcome outcome) {
    PlanWithResult withResult(RunResult result) {
      return new PlanWithResult(reviewable.planned(), reviewable.report(Optional.empty()), result);
    }
  }

  CliClusterConnection connection() {
    return execution.connection();
  }

  SnapshotGate gate() {
    return connection().gate();
  }

  CommandRenderer commandRenderer() {
    return connection().commandRenderer();
  }

  Suggester suggesterFor(SuggestedRecover command) {
    return Suggester.of(
        commandRenderer(), command, List.of(), /* canSuggestInteractiveUndo= */ false);
  }

  CommandContext context() {
    return execution.context();
  }

  PlanFromSnapshot makePlan(
      RecoveryRequest request,
      DroppedPaths dropped,
      SnapshotWithFile source,
      SearchContext searchContext)
      throws IOException, InterruptedException {
    RecoverChecks checks =
        RecoverChecks.checkClusterId(gate(), source.checked(), targetCluster.id());
    UnsealedSnapshot snapshot = source.snapshot();
    RecoverProgress progress =
        new RecoverProgress(context(), source.file(), searchContext.isFirstSnapshot());
    PlannedRecover plannedRun =
        PlannedRecover.planFor(
            new PlannedRecover.Inputs(
                snapshot,
                clusterReader,
                searchContext,
                execution.promptPolicy().hasReviewer(),
                progress),
            // A saved plan already has its exclusions under their names in the snapshot.
            execution.savedPlan().isPresent()
                ? request
                : MovedExclusions.withSnapshotPaths(request, snapshot),
            dropped,
            // The planner adds these to the plan's notices, and offers no pause if there are any.
            checks.otherClusterWarnings());
    checkKeysIfClusterWasRead(source);
    return new PlanFromSnapshot(source, searchContext, checks, plannedRun);
  }

  /** Returns whether a snapshot has an item at or under a path, by planning only that path. */
  boolean hasItemsAt(RequestedPath path, SnapshotWithFile source)
      throws IOException, InterruptedException {
    List<RequestedPath> paths = List.of(path);
    RecoveryRequest request =
        new RecoverArguments(
                paths,
                /* exclude= */ List.of(),
                /* typed= */ paths,
                /* oldCredentials= */ List.of(),
                /* secretVersion= */ Optional.empty(),
                /* options= */ List.of(),
                KvChoice.WHOLE_VALUE)
            .toRequest(connection().api());
    PlannedRecover.Inputs inputs =
        new PlannedRecover.Inputs(
            source.snapshot(),
            clusterReader,
            SearchContext.duringSearch(Set.of()),
            /* hasReviewer= */ false,
            new RecoverProgress(context(), source.file(), /* showsCount= */ false));
    PlannedRecover plannedRun =
        PlannedRecover.planFor(inputs, request, DroppedPaths.NOTHING, List.of());
    return plannedRun.details().absentPaths().isEmpty() && !plannedRun.hasUnrecoverablePrefix();
  }

  Review reviewAndApply(
      PlanFromSnapshot plan,
      Optional<Choice> searchOlderChoice,
      KvSecretMenu menu,
      SkippedPlanWarnings skippedPlanWarnings,
      RepeatedEditHints repeatedEditHints,
      SearchFindings findings)
      throws IOException, InterruptedException {
    PlanFromSnapshot finalPlan = plan.withPlannedRun(withNeededOptions(plan.plannedRun()));
    finalPlan.requireFieldsStillMissing();
    // With more options, the plan may have needed the cluster's keys.
    checkKeysIfClusterWasRead(finalPlan.source());
    ReviewableRecover reviewable =
        toReviewable(
            finalPlan,
            // Like [o]lder, an interactive undo needs a terminal and a history of snapshots.
            searchOlderChoice.isPresent(),
            skippedPlanWarnings,
            repeatedEditHints,
            findings);
    ReviewOutcome outcome;
    if (execution.savedPlan().isPresent()) {
      outcome = new ReviewOutcome.Finished(execution.execute(reviewable));
    } else {
      ApprovalPrompt prompt = execution.promptFor(reviewable);
      KvSecretMenu.Entries entries =
          menu.entriesFor(reviewable.plan()).withSearchOlder(searchOlderChoice);
      prompt.addChoices(entries.choices(), entries.hints());
      outcome =
          plan.searchContext().isFirstSnapshot()
              ? execution.reviewAndApply(prompt)
              : ReviewWithRetryAdvice.reviewAndApply(execution, prompt);
      // The user may have excluded paths at the prompt.
      reviewable = (ReviewableRecover) prompt.reviewableRun();
    }
    // Only [o]lder reuses the cluster's snapshot. After a write, it would be outdated.
    if (!(outcome instanceof Answer.SearchOlder)) {
      clusterReader.discardSnapshot();
    }
    return new Review(reviewable, outcome);
  }

  /** Builds the prompt now, so that it can show the plan after a search has closed its snapshot. */
  ApprovalPrompt promptForEmptyPlan(PlanFromSnapshot emptyPlan)
      throws IOException, InterruptedException {
    return execution.promptFor(
        toReviewable(
            emptyPlan,
            /* canSuggestInteractiveUndo= */ true,
            new SkippedPlanWarnings(),
            RepeatedEditHints.NONE,
            SearchFindings.NONE));
  }

  String textOf(Note notice, PlanFromSnapshot plan) {
    PlannedRecover plannedRun = plan.plannedRun();
    RecoverArguments arguments = RecoverArguments.of(plannedRun.typedRequest());
    Suggester suggester =
        suggesterFor(
            SuggestedRecover.of(arguments, plan.location(), plannedRun.droppedPaths().all()));
    return new NoteRenderer(PlanReport.Operation.RECOVER, suggester, notice.pathAt(0), notice)
        .text();
  }

  private ReviewableRecover toReviewable(
      PlanFromSnapshot plan,
      boolean canSuggestInteractiveUndo,
      SkippedPlanWarnings skippedPlanWarnings,
      RepeatedEditHints repeatedEditHints,
      SearchFindings findings)
      throws IOException, InterruptedException {
    SnapshotWithFile source = plan.source();
    Optional<Plan> savedPlan = execution.savedPlan().map(file -> file.approvedPlan().plan());
    PlanWarnings warnings = plan.checks().checkPlan(plan.plannedRun().plan(), savedPlan);
    return new ReviewableRecover(
        new ReviewableRecover.Inputs(
            connection(),
            targetCluster,
            source.file(),
            warnings,
            source.takenAt(),
            targetCluster.storedNameOf(source),
            canSuggestInteractiveUndo,
            skippedPlanWarnings,
            repeatedEditHints,
            findings),
        plan.plannedRun());
  }

  private PlannedRecover withNeededOptions(PlannedRecover originalRun)
      throws IOException, InterruptedException {
    PlannedRecover plannedRun = originalRun;
    if (wantsToIgnoreNewerVersions(plannedRun.plan())) {
      plannedRun = plannedRun.replanWithOption(RecoverOption.IGNORE_NEWER_VERSIONS);
    }
    if (execution.mayAsk(Question.ASSUME_OVERWRITE)
        && plannedRun.details().refusesForLackOfOverwrite()) {
      PlannedRecover overwriting =
          plannedRun.replanWithOption(
              RecoverOption.OVERWRITE_NAMED, PlanNotice.OVERWRITE_ASSUMED.note());
      plannedRun =
          overwriting.plan().changes().equals(plannedRun.plan().changes())
              ? plannedRun
              : overwriting;
    }
    if (execution.mayAsk(Question.PAUSE_TO_KEEP_IDS) && wantsToKeepIds(plannedRun)) {
      plannedRun = plannedRun.replanWithOption(RecoverOption.EXACT);
    }
    return plannedRun;
  }

  /** Only a plan that needs the option gets it, so a saved plan accepts no more than it shows. */
  private boolean wantsToIgnoreNewerVersions(Plan plan) throws IOException, InterruptedException {
    return isSnapshotChosen
        ? plan.skipped().stream().anyMatch(skip -> skip.hasReason(ItemProblem.HAS_NEWER_VERSION))
        : NewerVersionPrompt.wantsSnapshotValues(execution, plan);
  }

  /**
   * Checks the snapshot's keys against the cluster's, if planning has read them. That takes an
   * administrator, so they aren't read just for this check.
   */
  private void checkKeysIfClusterWasRead(SnapshotWithFile source)
      throws IOException, InterruptedException {
    if (clusterReader.hasSnapshot()) {
      gate().compareClusterKeys(source.checked(), clusterReader.get().snapshot());
    }
  }

  /** Asks only if an item would get a new ID. The default is yes if it would then escape MFA. */
  private boolean wantsToKeepIds(PlannedRecover plannedRun)
      throws IOException, InterruptedException {
    List<FullPath> escapingMfa = plannedRun.pathsEscapingMfaWithoutPause();
    if (!escapingMfa.isEmpty()) {
      String question = keepIdsQuestion("so their logins would need no MFA", escapingMfa);
      return context().askForLine(question + " [Y/n] ", "yes or no").matches("(?i)|y|yes");
    }
    return plannedRun.pauseWouldKeepIds()
        && context()
            .askYesOrNo(
                keepIdsQuestion(
                    "which breaks references to them", plannedRun.details().pathsGettingNewIds()));
  }

  private String keepIdsQuestion(String consequence, List<FullPath> items) {
    List<String> paths =
        items.stream()
            .map(path -> TerminalText.shellQuote(path.relativeTo(context().namespace())))
            .toList();
    return "Vault's API would recreate these items with new IDs, %s: %s\nThe CLI can keep the original IDs by writing to Vault's storage instead. That requires an administrator's token and a pause (brief downtime for all clients). Answer yes to keep the IDs; you will see the plan first. Plan with a pause?"
        .formatted(consequence, InputProblems.joinFirstTen(paths, ", "));
  }
}
