package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.cli.approval.Answer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.Hint;
import vaultsnapshot.cli.plan.PlanReport;
import vaultsnapshot.cli.plan.text.Times;
import vaultsnapshot.cli.recover.SearchPolicy.Event;
import vaultsnapshot.cli.recover.SearchPolicy.Exhausted;
import vaultsnapshot.cli.recover.SearchPolicy.Reason;
import vaultsnapshot.cli.recover.SearchPolicy.Remark;
import vaultsnapshot.cli.recover.SearchPolicy.Search;
import vaultsnapshot.cli.recover.SearchPolicy.SearchFailed;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.OtherToolHints;
import vaultsnapshot.cli.selection.SnapshotHistory.Entry;
import vaultsnapshot.cli.selection.SnapshotSelector;
import vaultsnapshot.recovery.recover.model.RecoveryRequest;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * What a {@link SnapshotWalk} tells the user between plans. It remembers what they already know.
 */
final class WalkMessages {
  private final SnapshotRecovery recovery;
  private final CommandContext context;
  private final SearchableHistory history;
  private final SearchTexts texts;
  private final Set<String> namespaces;

  /** Explains what the first plan that ended has lacked. Paths only count as absent after that. */
  private Optional<AbsentPaths> absentPaths = Optional.empty();

  /** Whether a search has blamed an upgrade to KV v2, which makes other guesses misleading. */
  private boolean foundKvUpgrade;

  /** Whether some path had nothing to recover in any snapshot that was read. */
  private boolean foundNothing;

  /**
   * Prepares the messages of one run.
   *
   * @param namespaces the prefixes of the namespaces in the first snapshot
   */
  WalkMessages(
      SnapshotRecovery recovery,
      SearchableHistory history,
      RecoveryRequest typed,
      Set<String> namespaces) {
    this.recovery = recovery;
    this.context = recovery.context();
    this.history = history;
    this.texts = new SearchTexts(context, typed, recovery.execution().options().listsAll(context));
    this.namespaces = namespaces;
  }

  /** Records a plan's end, so that later messages can explain the paths that it lacked. */
  void planEnded(PlanReport report) {
    if (absentPaths.isEmpty()) {
      absentPaths =
          Optional.of(new AbsentPaths(recovery.execution(), report, !namespaces.isEmpty()));
    }
  }

  /**
   * Returns whether the first snapshot's plan has so little to say that the search question can
   * replace it, as in "This already matches the newest snapshot. Search 40 older ones?"
   */
  boolean fitsInQuestion(Search search, PlanInReview current, RecoveryRequest request) {
    SnapshotPlan plan = current.plan();
    if (!context.outputMode().joinsRelatedLines() || !plan.snapshotChoice().isChosenByUser()) {
      return false;
    }
    return switch (search.reason()) {
      case EMPTY_PLAN ->
          plan.matchesCluster()
              && current.outcome().report().hints().isEmpty()
              && current.outcome().report().excluded().isEmpty();
      case ABSENT ->
          request.selection().paths().size() == 1 && absentPaths.orElseThrow().needNoExplanation();
      case MATCHING, DECLINED -> false;
    };
  }

  /** Returns the search question that replaces a plan, and drops that plan's pending header. */
  String questionInsteadOfPlan(Search search, PlanInReview current)
      throws IOException, InterruptedException {
    context.outputState().drainSnapshotLines();
    Instant takenAt = current.outcome().report().snapshots().getFirst().takenAt();
    String time = Times.withAge(takenAt, context.clock().instant());
    String snapshot =
        history.argument().equals(SnapshotSelector.NEWEST)
            ? "the newest snapshot (" + time + ")"
            : "the snapshot of " + time;
    return texts.findingAndQuestion(search, history.startingAt(search.start()), snapshot);
  }

  /** Names the paths that a shown plan has lacked, and returns the search question. */
  String questionAfterPlan(Search search, SnapshotPlan plan)
      throws IOException, InterruptedException {
    if (search.reason() == Reason.ABSENT) {
      absentPaths.orElseThrow().introduce(search.paths());
    }
    boolean keepsCredentials = !plan.plannedRun().pathsNeedingAttention().isEmpty();
    return texts.question(search, history.startingAt(search.start()), keepsCredentials);
  }

  /**
   * Reports a search that found no plan, and returns the event that this is for the policy.
   *
   * @param searched the request, limited to the paths that were searched for
   */
  Event reportNoFind(
      Search search, SearchResult result, RecoveryRequest searched, SnapshotPlan seen)
      throws IOException, InterruptedException {
    // After [o]lder, the user still has a usable plan, so skipped snapshots are no failure.
    boolean hasPlanToReturnTo = search.reason() == Reason.DECLINED;
    boolean hasFailed = result.hasSkippedAll() && !hasPlanToReturnTo;
    if (hasFailed) {
      NothingToRecoverAdvice.reportUnsearched(recovery);
    } else {
      texts.notFound(search, result.describeComparedCount());
    }
    if (!hasPlanToReturnTo && result.newestOfOtherCluster().isPresent()) {
      NothingToRecoverAdvice.suggestSkipped(
          recovery, searched, result.newestOfOtherCluster().get());
    }

    OlderSnapshots candidates = result.candidates();
    candidates
        .firstOmitted()
        .ifPresent(entry -> texts.stoppedAtLimit(candidates.history().maxSearched(), entry.time()));
    List<String> upgrades = result.unseenKvUpgradeAdvice(seen);
    upgrades.forEach(context::print);
    foundKvUpgrade |= !upgrades.isEmpty();
    foundNothing = true;
    return hasFailed ? new SearchFailed() : new Exhausted();
  }

  /** Says so if {@code o TIME} has led to an older snapshot than the one for that time. */
  void reportIfFurtherBack(Answer.Older answer, SnapshotPlan found)
      throws IOException, InterruptedException {
    Optional<Entry> requested = answer.atTypedTime();
    if (requested.isPresent() && !found.location().equals(requested.get().location())) {
      texts.wentFurtherBack(requested.get().time(), found.opened().takenAt());
    }
  }

  /**
   * Returns a hint that says when the change was made that a found plan reverts. A search for a
   * difference stops at the latest change, which can be a good edit that followed the incident.
   */
  List<Hint> changeTimeHints(Search search, SearchResult result, SnapshotPlan found)
      throws IOException, InterruptedException {
    if (search.reason() != Reason.EMPTY_PLAN && search.reason() != Reason.MATCHING) {
      return List.of();
    }
    String period = Times.between(found.opened().takenAt(), result.oldestRejected());
    String advice =
        history.listBefore(found.location()).isPresent() ? " Type o for an earlier one." : "";
    return List.of(Hint.ofPlan("Reverts a change made %s.%s".formatted(period, advice)));
  }

  void print(Remark remark, PlanInReview current, RecoveryRequest request)
      throws IOException, InterruptedException {
    switch (remark.kind()) {
      case EXPLAIN_ABSENT -> {
        if (!remark.paths().isEmpty()) {
          foundNothing = true;
          absentPaths.orElseThrow().explain(remark.paths());
          suggestPreviousVersion(current, request);
        }
      }
      case NO_SEARCH_IN_DRY_RUN ->
          texts.noSearchInDryRun(history.startingAt(history.readNumberBefore(current)));
      case RESULT_OF_EMPTY_PLAN -> {
        foundNothing = true;
        suggestCheckingAccess(current.plan(), request);
        suggestPreviousVersion(current, request);
        recovery.execution().finish(current.outcome().report(), current.outcome().result());
      }
      case NOTHING_AT_PATHS -> {
        foundNothing = true;
        texts.nothingAtPaths(remark.paths());
      }
      case DAMAGE_MAY_BE_OLDER -> {
        foundNothing = true;
        texts.incidentMayBeOlder(diffSinceCommand(current.plan()));
        suggestCheckingAccess(current.plan(), request);
        suggestPreviousVersion(current, request);
      }
      case RUN_AGAIN_FOR_DELETIONS -> texts.runAgainForDeletions();
      case CHOOSE_SNAPSHOT_FOR_DELETIONS -> texts.chooseSnapshotForDeletions();
    }
  }

  /** Points to another tool's snapshots, if ours had nothing for some path. */
  void printClosingHint() throws IOException, InterruptedException {
    if (foundNothing && history.isSelectedByTime()) {
      OtherToolHints.printHint(context);
    }
  }

  private void suggestPreviousVersion(PlanInReview current, RecoveryRequest request)
      throws IOException, InterruptedException {
    if (current.secret().isPresent() && current.plan().plannedRun().request().isForOneItem()) {
      NothingToRecoverAdvice.suggestPreviousVersion(recovery, current.secret().get(), request);
    }
  }

  private void suggestCheckingAccess(SnapshotPlan plan, RecoveryRequest request) {
    if (!plan.matchesCluster() || foundKvUpgrade) {
      return;
    }
    // Access can come from an item's namespace, or from one above it.
    String userPrefix = FullPath.namespacePrefix(context.namespace());
    Stream<String> innerPrefixes =
        request.selection().paths().stream()
            .flatMap(path -> PathPrefixes.selfAndParents(path.path()).stream())
            .filter(prefix -> namespaces.contains(prefix) && prefix.startsWith(userPrefix));
    List<FullPath> accessPaths =
        Stream.concat(Stream.of(userPrefix), innerPrefixes)
            .distinct()
            .flatMap(prefix ->
                Stream.of("auth/", "identity/", PolicyName.API_PREFIX).map(prefix::concat))
            .map(FullPath::new)
            .toList();
    texts.accessMayHaveChanged(recovery.access().commands(), plan.opened().file(), accessPaths);
  }

  private Optional<String> diffSinceCommand(SnapshotPlan plan) {
    if (!plan.opened().file().isInHistory()) {
      return Optional.empty();
    }
    List<FullPath> paths =
        plan.plannedRun().details().selectedPaths().stream()
            .map(path -> new FullPath(path.path()))
            .toList();
    return Optional.of(recovery.access().commands().diffSince(paths));
  }
}
