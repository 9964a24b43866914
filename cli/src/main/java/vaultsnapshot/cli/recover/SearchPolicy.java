package vaultsnapshot.cli.recover;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.cli.approval.Interaction;
import vaultsnapshot.cli.approval.Interaction.Question;
import vaultsnapshot.recovery.recover.model.WantedPath;

/**
 * Decides when {@code recover} moves on to an older snapshot. Backups continue after an incident,
 * so the chosen snapshot often has the damage too: it lacks a path, matches the running cluster, or
 * has another bad value.
 *
 * <p>This is a state machine without side effects. {@link SnapshotWalk} performs each step that it
 * returns, and passes the outcome back as the next event. This class never sees snapshots, only the
 * number of the one at which a search starts: 1 is the newest in the history, and 0 means that none
 * is left.
 */
final class SearchPolicy {
  /** Why an older snapshot is needed. */
  enum Reason {
    /** The snapshot lacks some of the requested paths. */
    ABSENT,
    /**
     * At some of the requested paths, the snapshot has nothing to recover, usually because it
     * matches the running cluster.
     */
    MATCHING,
    /**
     * The plan has nothing to write. Its result ("Nothing was changed") is only printed if the
     * search is declined or finds nothing.
     */
    EMPTY_PLAN,
    /** The user chose {@code [o]lder} at the approval prompt. */
    DECLINED
  }

  record Search(Reason reason, List<WantedPath> paths, int start) {}

  /**
   * The state that is carried from one event to the next.
   *
   * @param pendingSearches the pending searches. {@link Step#ASK} and {@link Step#SEARCH} apply to
   *     the first of them
   * @param pathsSeenUnchanged the paths at which an examined snapshot had nothing to recover. It
   *     isn't a failure if an older snapshot lacks such a path
   * @param searchesAbsent whether the user has agreed to search older snapshots for missing paths.
   *     The question isn't repeated, because a script answers it only once
   * @param isComplete whether everything has been recovered so far
   */
  record State(
      List<Search> pendingSearches,
      Set<WantedPath> pathsSeenUnchanged,
      boolean searchesAbsent,
      boolean isComplete) {
    static final State START = new State(List.of(), Set.of(), false, true);
  }

  sealed interface Event {}

  /**
   * The event that a plan is ready for review, either from the initially selected snapshot or from
   * one that a search found.
   */
  record Planned(
      boolean isEmpty, List<WantedPath> paths, List<WantedPath> matching, int nextOlderNumber)
      implements Event {}

  /** The event that the user chose {@code [o]lder} instead of approving the plan. */
  record OlderRequested(List<WantedPath> paths, int start) implements Event {}

  /**
   * The event that a plan was shown and then applied, declined or found to be empty.
   *
   * @param needingOverwrite the requested path prefixes under which items differ, but none can be
   *     recovered without {@code --overwrite}
   * @param older the number of the next older snapshot that is left to search
   */
  record Reviewed(
      Result result,
      List<WantedPath> absent,
      List<WantedPath> matching,
      List<WantedPath> needingOverwrite,
      int older)
      implements Event {}

  record Answered(boolean isYes) implements Event {}

  /** The event that a search found no suitable snapshot. */
  record Exhausted() implements Event {}

  /** The event that a search skipped all of its snapshots, or its question got no valid answer. */
  record SearchFailed() implements Event {}

  /**
   * The event that the user chose a version of the only requested secret, and its plan has ended.
   */
  record VersionReviewed(boolean isComplete) implements Event {}

  /** The outcome of a plan. Requested paths that the snapshot lacks don't count against it. */
  enum Result {
    /** The user declined the plan, or a problem must be fixed before anything can be written. */
    STOPPED,
    PARTIAL,
    COMPLETE,
    /** The plan found nothing to recover. */
    NOTHING_TO_DO,
    /**
     * Missing items under the requested path prefixes were recreated, from a snapshot that was
     * selected by time. Older snapshots may have more items that were deleted earlier.
     */
    FOLDERS_REFILLED
  }

  enum Step {
    /** Show the plan, ask for approval, and apply it. */
    REVIEW,
    ASK,
    SEARCH,
    /**
     * Plan again from the snapshot whose plan the user skipped, because no older snapshot gave a
     * different plan.
     */
    REPEAT,
    FINISH
  }

  /** What to tell the user before the next step. */
  enum RemarkKind {
    EXPLAIN_ABSENT,
    NO_SEARCH_IN_DRY_RUN,
    RESULT_OF_EMPTY_PLAN,
    NOTHING_AT_PATHS,
    DAMAGE_MAY_BE_OLDER,
    RUN_AGAIN_FOR_DELETIONS,
    CHOOSE_SNAPSHOT_FOR_DELETIONS
  }

  record Remark(RemarkKind kind, List<WantedPath> paths) {}

  record Transition(State state, List<Remark> remarks, Step step) {}

  private final Interaction mode;
  private final Deque<Search> pendingSearches;
  private final Set<WantedPath> matched;
  private final List<Remark> remarks = new ArrayList<>();
  private boolean searchesAbsent;
  private boolean isComplete;

  private SearchPolicy(State state, Interaction mode) {
    this.mode = mode;
    this.pendingSearches = new ArrayDeque<>(state.pendingSearches());
    this.matched = new HashSet<>(state.pathsSeenUnchanged());
    this.searchesAbsent = state.searchesAbsent();
    this.isComplete = state.isComplete();
  }

  static Transition next(State state, Event event, Interaction mode) {
    SearchPolicy policy = new SearchPolicy(state, mode);
    Step step =
        switch (event) {
          case Planned planned -> policy.stepAfter(planned);
          case OlderRequested declined -> policy.stepAfter(declined);
          case Reviewed reviewed -> policy.stepAfter(reviewed);
          case Answered answered -> policy.stepAfter(answered);
          case Exhausted _ -> policy.afterExhaustedSearch();
          case SearchFailed _ -> policy.afterFailedSearch();
          case VersionReviewed version -> policy.stepAfter(version);
        };
    return new Transition(
        new State(
            List.copyOf(policy.pendingSearches),
            Set.copyOf(policy.matched),
            policy.searchesAbsent,
            policy.isComplete),
        List.copyOf(policy.remarks),
        step);
  }

  private Step stepAfter(Planned plan) {
    pendingSearches.poll(); // Remove the search that found this plan, if there was one.
    matched.addAll(plan.isEmpty() ? plan.paths() : plan.matching());
    if (plan.isEmpty() && offersOther(plan.nextOlderNumber())) {
      pendingSearches.push(new Search(Reason.EMPTY_PLAN, plan.paths(), plan.nextOlderNumber()));
      return Step.ASK;
    }
    return Step.REVIEW;
  }

  private Step stepAfter(OlderRequested declined) {
    pendingSearches.push(new Search(Reason.DECLINED, declined.paths(), declined.start()));
    return Step.SEARCH;
  }

  private Step stepAfter(Reviewed plan) {
    List<WantedPath> absent =
        plan.absent().stream().filter(path -> !matched.contains(path)).toList();
    if (plan.result() == Result.STOPPED) {
      remark(RemarkKind.EXPLAIN_ABSENT, absent);
      isComplete = false;
      return Step.FINISH;
    }
    isComplete &= plan.result() != Result.PARTIAL;
    List<WantedPath> matching = new ArrayList<>(plan.matching());
    plan.absent().stream().filter(matched::contains).forEach(matching::add);
    if (offersOther(plan.older()) && plan.result() != Result.PARTIAL) {
      matching.addAll(plan.needingOverwrite());
    }
    matched.addAll(matching);
    if (!matching.isEmpty()) {
      pendingSearches.push(new Search(Reason.MATCHING, matching, plan.older()));
    }
    if (!absent.isEmpty()) {
      pendingSearches.push(new Search(Reason.ABSENT, absent, plan.older()));
    }
    hintAtOlderSnapshots(plan, !matching.isEmpty() || !absent.isEmpty());
    return nextSearch();
  }

  private void hintAtOlderSnapshots(Reviewed plan, boolean hasMoreSearches) {
    if (plan.result() == Result.NOTHING_TO_DO && !mode.appliesSavedPlan()) {
      remark(RemarkKind.DAMAGE_MAY_BE_OLDER, List.of());
    }
    // Point out that older snapshots may have more deleted items. The user could otherwise take
    // "Recovered" to mean that everything under the path is back.
    if (plan.result() == Result.FOLDERS_REFILLED) {
      if (!mode.allows(Question.SEARCH_OTHER)) {
        remark(RemarkKind.CHOOSE_SNAPSHOT_FOR_DELETIONS, List.of());
      } else if (plan.older() > 0 && !hasMoreSearches) {
        remark(RemarkKind.RUN_AGAIN_FOR_DELETIONS, List.of());
      }
    }
  }

  private Step stepAfter(Answered response) {
    if (!response.isYes()) {
      return giveUp();
    }
    searchesAbsent |= pendingSearches.element().reason() == Reason.ABSENT;
    return Step.SEARCH;
  }

  private Step stepAfter(VersionReviewed version) {
    isComplete &= version.isComplete();
    return Step.FINISH;
  }

  private Step afterFailedSearch() {
    isComplete = false;
    Search search = pendingSearches.pop();
    if (search.reason() == Reason.ABSENT) {
      remark(RemarkKind.EXPLAIN_ABSENT, search.paths());
    }
    return nextSearch();
  }

  private Step afterExhaustedSearch() {

    return pendingSearches.element().reason() == Reason.DECLINED ? Step.REPEAT : giveUp();
  }

  private Step nextSearch() {
    Search search = pendingSearches.peek();
    if (search == null) {
      return Step.FINISH;
    }
    if (search.reason() == Reason.MATCHING) {
      if (offersOther(search.start())) {
        return Step.ASK;
      }
      remark(RemarkKind.NOTHING_AT_PATHS, search.paths());
      return giveUp();
    }
    if (search.start() == SearchableHistory.NO_SNAPSHOT) {
      return giveUp();
    }
    if (searchesAbsent) {
      return Step.SEARCH;
    }
    return mode.allows(Question.SEARCH_ABSENT) ? Step.ASK : giveUp();
  }

  /**
   * Abandons the first pending search, and returns the next step. This makes the command fail only
   * if the search was for paths that the snapshot lacks.
   */
  private Step giveUp() {
    Search search = pendingSearches.pop();
    if (search.reason() == Reason.ABSENT) {
      isComplete = false;
      remark(RemarkKind.EXPLAIN_ABSENT, search.paths());
      if (search.start() > 0 && mode.isDryRun()) {
        remark(RemarkKind.NO_SEARCH_IN_DRY_RUN, List.of());
      }
    } else if (search.reason() == Reason.EMPTY_PLAN) {
      remark(RemarkKind.RESULT_OF_EMPTY_PLAN, List.of());
    }
    return nextSearch();
  }

  private boolean offersOther(int start) {
    return start > 0 && mode.allows(Question.SEARCH_OTHER);
  }

  private void remark(RemarkKind hint, List<WantedPath> paths) {
    remarks.add(new Remark(hint, paths));
  }
}
