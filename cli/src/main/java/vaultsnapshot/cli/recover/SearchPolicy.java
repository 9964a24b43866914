package vaultsnapshot.cli.recover;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.cli.approval.PromptPolicy;
import vaultsnapshot.cli.approval.PromptPolicy.Question;
import vaultsnapshot.recovery.recover.model.RequestedPath;

/**
 * Decides when {@code recover} moves on to an older snapshot. Backups continue after an incident,
 * so the chosen snapshot often lacks a path, matches the running cluster, or has another bad value.
 *
 * <p>This is a state machine without side effects. {@link SnapshotWalk} performs each step that it
 * returns, and passes the outcome back as the next event. It knows snapshots only by number: 1 is
 * the newest in the history, and 0 means that none is left.
 */
final class SearchPolicy {
  /** Why an older snapshot is needed. */
  enum Reason {
    PATHS_ABSENT,
    /** At some paths, the snapshot has nothing to recover, usually because nothing differs. */
    PATHS_UNCHANGED,
    /** The plan has nothing to write. Its result is printed unless a search finds another plan. */
    EMPTY_PLAN,
    OLDER_REQUESTED
  }

  record Search(Reason reason, List<RequestedPath> paths, int startNumber) {}

  /**
   * The state that is carried from one event to the next.
   *
   * @param pendingSearches the searches to offer or run. The first is the current one
   * @param nothingToDoPaths the paths at which an examined snapshot had nothing to recover. It
   *     isn't a failure if an older snapshot lacks such a path
   * @param hasAgreedToAbsentSearch whether the user has agreed to search older snapshots for
   *     missing paths. The question isn't repeated, because a script answers it only once
   * @param isComplete whether everything has been recovered so far
   */
  record State(
      List<Search> pendingSearches,
      Set<RequestedPath> nothingToDoPaths,
      boolean hasAgreedToAbsentSearch,
      boolean isComplete) {
    static final State START =
        new State(
            List.of(), Set.of(), /* hasAgreedToAbsentSearch= */ false, /* isComplete= */ true);
  }

  sealed interface Event {}

  /** A plan is ready for review, from the first snapshot or from one that a search found. */
  record Planned(
      boolean isEmpty,
      List<RequestedPath> paths,
      List<RequestedPath> unchangedPaths,
      int nextOlderNumber)
      implements Event {}

  /** The user chose {@code [o]lder} instead of approving the plan. */
  record OlderRequested(List<RequestedPath> paths, int startNumber) implements Event {}

  /** A plan was shown and then applied, declined or found to be empty. */
  record PlanEnded(
      Result result,
      List<RequestedPath> absentPaths,
      List<RequestedPath> unchangedPaths,
      List<RequestedPath> prefixesUnchangedWithoutOverwrite,
      int nextOlderNumber)
      implements Event {}

  record Answered(boolean isYes) implements Event {}

  record NoPlanFound() implements Event {}

  /** A search skipped all of its snapshots, or its question got no valid answer. */
  record SearchFailed() implements Event {}

  /** At REVIEW or ASK, the user chose a version of the only secret, and its plan has ended. */
  record KvVersionEnded(boolean isComplete) implements Event {}

  /** The outcome of a plan. Requested paths that the snapshot lacks don't count against it. */
  enum Result {
    /** The user declined the plan, or a problem must be fixed before anything can be written. */
    STOPPED,
    PARTIAL,
    COMPLETE,
    NOTHING_TO_DO,
    /** Missing items under the requested prefixes were recreated. Older snapshots may have more. */
    PREFIXES_REFILLED
  }

  enum Step {
    /** Show the plan and apply it. Leads to PlanEnded, OlderRequested, or Planned if replanned. */
    REVIEW,
    /** Ask whether to run the first pending search. Usually leads to Answered. */
    ASK,
    /** Run the first pending search. Leads to Planned, NoPlanFound or SearchFailed. */
    SEARCH,
    /** Plan again from the snapshot that the user skipped, because no older one differs. */
    REPLAN_SKIPPED,
    FINISH
  }

  /** What to tell the user before the next step. DELETIONS are those before the snapshot. */
  enum RemarkKind {
    EXPLAIN_ABSENT,
    NO_SEARCH_IN_DRY_RUN,
    RESULT_OF_EMPTY_PLAN,
    NOTHING_AT_PATHS,
    INCIDENT_MAY_BE_OLDER,
    RUN_AGAIN_FOR_DELETIONS,
    CHOOSE_SNAPSHOT_FOR_DELETIONS
  }

  record Remark(RemarkKind kind, List<RequestedPath> paths) {}

  record Transition(State state, List<Remark> remarks, Step step) {}

  private final PromptPolicy promptPolicy;
  private final Deque<Search> pendingSearches;
  private final Set<RequestedPath> nothingToDoPaths;
  private final List<Remark> remarks = new ArrayList<>();
  private boolean hasAgreedToAbsentSearch;
  private boolean isComplete;

  private SearchPolicy(State state, PromptPolicy promptPolicy) {
    this.promptPolicy = promptPolicy;
    this.pendingSearches = new ArrayDeque<>(state.pendingSearches());
    this.nothingToDoPaths = new HashSet<>(state.nothingToDoPaths());
    this.hasAgreedToAbsentSearch = state.hasAgreedToAbsentSearch();
    this.isComplete = state.isComplete();
  }

  static Transition next(State state, Event event, PromptPolicy promptPolicy) {
    SearchPolicy policy = new SearchPolicy(state, promptPolicy);
    Step step =
        switch (event) {
          case Planned planned -> policy.stepAfter(planned);
          case OlderRequested olderRequest -> policy.stepAfter(olderRequest);
          case PlanEnded planEnded -> policy.stepAfter(planEnded);
          case Answered answered -> policy.stepAfter(answered);
          case NoPlanFound _ -> policy.afterExhaustedSearch();
          case SearchFailed _ -> policy.afterFailedSearch();
          case KvVersionEnded version -> policy.stepAfter(version);
        };
    return new Transition(
        new State(
            List.copyOf(policy.pendingSearches),
            Set.copyOf(policy.nothingToDoPaths),
            policy.hasAgreedToAbsentSearch,
            policy.isComplete),
        List.copyOf(policy.remarks),
        step);
  }

  /**
   * Returns the paths that the first pending search plans too, besides its absent ones: those that
   * were named in full and have matched so far. One incident has usually damaged both. A person
   * must approve that plan, which {@code --confirm} could do unseen.
   */
  static List<RequestedPath> matchingPathsToPlanToo(State state, PromptPolicy promptPolicy) {
    if (!promptPolicy.mayAsk(Question.SEARCH_FOR_OTHER_PLAN)
        || !promptPolicy.mayAsk(Question.HOST_NAME)) {
      return List.of();
    }
    int startNumber = state.pendingSearches().getFirst().startNumber();
    // A path that this run has written is in no pending search.
    return state.pendingSearches().stream()
        .filter(search ->
            search.reason() == Reason.PATHS_UNCHANGED && search.startNumber() == startNumber)
        .flatMap(search -> search.paths().stream())
        .filter(path -> !path.isPrefix())
        .toList();
  }

  /** Takes these paths out of the pending searches, because the current plan covers them. */
  private void stopWaitingFor(List<RequestedPath> plannedPaths) {
    Set<RequestedPath> planned = Set.copyOf(plannedPaths);
    List<Search> searches = List.copyOf(pendingSearches);
    pendingSearches.clear();
    for (Search search : searches) {
      List<RequestedPath> rest =
          search.paths().stream().filter(path -> !planned.contains(path)).toList();
      if (!rest.isEmpty()) {
        pendingSearches.add(new Search(search.reason(), rest, search.startNumber()));
      }
    }
  }

  private Step stepAfter(Planned event) {
    pendingSearches.poll(); // Remove the search that found this plan, if there was one.
    stopWaitingFor(event.paths());
    nothingToDoPaths.addAll(event.isEmpty() ? event.paths() : event.unchangedPaths());
    if (event.isEmpty() && mayOfferOlderSnapshots(event.nextOlderNumber())) {
      pendingSearches.push(new Search(Reason.EMPTY_PLAN, event.paths(), event.nextOlderNumber()));
      return Step.ASK;
    }
    return Step.REVIEW;
  }

  private Step stepAfter(OlderRequested event) {
    pendingSearches.push(new Search(Reason.OLDER_REQUESTED, event.paths(), event.startNumber()));
    return Step.SEARCH;
  }

  private Step stepAfter(PlanEnded event) {
    List<RequestedPath> absentPaths =
        event.absentPaths().stream().filter(path -> !nothingToDoPaths.contains(path)).toList();
    if (event.result() == Result.STOPPED) {
      addRemark(RemarkKind.EXPLAIN_ABSENT, absentPaths);
      isComplete = false;
      return Step.FINISH;
    }
    isComplete &= event.result() != Result.PARTIAL;

    // A path that a newer snapshot had unchanged isn't missing, even if this snapshot lacks it.
    List<RequestedPath> nothingToDoHere = new ArrayList<>(event.unchangedPaths());
    event.absentPaths().stream().filter(nothingToDoPaths::contains).forEach(nothingToDoHere::add);
    // Under a prefix whose items only differ, an older snapshot may still have missing ones.
    if (mayOfferOlderSnapshots(event.nextOlderNumber()) && event.result() != Result.PARTIAL) {
      nothingToDoHere.addAll(event.prefixesUnchangedWithoutOverwrite());
    }
    nothingToDoPaths.addAll(nothingToDoHere);

    // The last search that is pushed runs first, so absent paths have priority.
    if (!nothingToDoHere.isEmpty()) {
      pendingSearches.push(
          new Search(Reason.PATHS_UNCHANGED, nothingToDoHere, event.nextOlderNumber()));
    }
    if (!absentPaths.isEmpty()) {
      pendingSearches.push(new Search(Reason.PATHS_ABSENT, absentPaths, event.nextOlderNumber()));
    }
    addClosingRemarks(event, !nothingToDoHere.isEmpty() || !absentPaths.isEmpty());
    return stepForNextSearch();
  }

  private void addClosingRemarks(PlanEnded event, boolean hasMoreSearches) {
    if (event.result() == Result.NOTHING_TO_DO && !promptPolicy.appliesSavedPlan()) {
      addRemark(RemarkKind.INCIDENT_MAY_BE_OLDER, List.of());
    }
    // Point out that older snapshots may have more deleted items. The user could otherwise take
    // "Recovered" to mean that everything under the path is back.
    if (event.result() == Result.PREFIXES_REFILLED) {
      if (!promptPolicy.mayAsk(Question.SEARCH_FOR_OTHER_PLAN)) {
        addRemark(RemarkKind.CHOOSE_SNAPSHOT_FOR_DELETIONS, List.of());
      } else if (event.nextOlderNumber() > 0 && !hasMoreSearches) {
        addRemark(RemarkKind.RUN_AGAIN_FOR_DELETIONS, List.of());
      }
    }
  }

  private Step stepAfter(Answered answered) {
    if (!answered.isYes()) {
      return abandonSearch();
    }
    hasAgreedToAbsentSearch |= pendingSearches.element().reason() == Reason.PATHS_ABSENT;
    return Step.SEARCH;
  }

  private Step stepAfter(KvVersionEnded version) {
    isComplete &= version.isComplete();
    return Step.FINISH;
  }

  private Step afterFailedSearch() {
    isComplete = false;
    Search search = pendingSearches.pop();
    if (search.reason() == Reason.PATHS_ABSENT) {
      addRemark(RemarkKind.EXPLAIN_ABSENT, search.paths());
    }
    return stepForNextSearch();
  }

  private Step afterExhaustedSearch() {
    // Before planning again, the search stays pending. The next Planned event removes it.
    return pendingSearches.element().reason() == Reason.OLDER_REQUESTED
        ? Step.REPLAN_SKIPPED
        : abandonSearch();
  }

  /** Only searches for unchanged or absent paths wait here. The others start at once. */
  private Step stepForNextSearch() {
    Search search = pendingSearches.peek();
    if (search == null) {
      return Step.FINISH;
    }
    if (search.reason() == Reason.PATHS_UNCHANGED) {
      if (mayOfferOlderSnapshots(search.startNumber())) {
        return Step.ASK;
      }
      addRemark(RemarkKind.NOTHING_AT_PATHS, search.paths());
      return abandonSearch();
    }
    if (search.startNumber() == SearchableHistory.NO_SNAPSHOT) {
      return abandonSearch();
    }
    if (hasAgreedToAbsentSearch) {
      return Step.SEARCH;
    }
    return promptPolicy.mayAsk(Question.SEARCH_FOR_ABSENT) ? Step.ASK : abandonSearch();
  }

  /** Drops the first pending search. The command then fails only if that was for absent paths. */
  private Step abandonSearch() {
    Search search = pendingSearches.pop();
    if (search.reason() == Reason.PATHS_ABSENT) {
      isComplete = false;
      addRemark(RemarkKind.EXPLAIN_ABSENT, search.paths());
      if (search.startNumber() > 0 && promptPolicy.isDryRun()) {
        addRemark(RemarkKind.NO_SEARCH_IN_DRY_RUN, List.of());
      }
    } else if (search.reason() == Reason.EMPTY_PLAN) {
      addRemark(RemarkKind.RESULT_OF_EMPTY_PLAN, List.of());
    }
    return stepForNextSearch();
  }

  private boolean mayOfferOlderSnapshots(int startNumber) {
    return startNumber > 0 && promptPolicy.mayAsk(Question.SEARCH_FOR_OTHER_PLAN);
  }

  private void addRemark(RemarkKind kind, List<RequestedPath> paths) {
    remarks.add(new Remark(kind, paths));
  }
}
