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
 * so the chosen snapshot often has the damage too: it lacks a path, matches the cluster, or has
 * another bad value.
 *
 * <p>This is a pure function. {@link SnapshotWalk} performs its steps, and reports their events.
 * The policy never sees a snapshot, only how many are left to search: a search with 3 candidates
 * reads the bucket's three oldest snapshots.
 */
final class SearchPolicy {
  /** Why an older snapshot is needed. */
  enum Reason {
    /** The snapshot lacks the paths. */
    ABSENT,
    /** The cluster matches the snapshot at some of the paths. */
    MATCHING,
    /** The whole plan is empty. Its result is only printed if the search finds nothing. */
    EMPTY_PLAN,
    /** The user has typed {@code o}. */
    DECLINED
  }

  record Search(Reason reason, List<WantedPath> paths, int candidates) {}

  /**
   * @param queue the searches that are left. {@link Step#ASK} and {@link Step#SEARCH} mean the
   *     first
   * @param matched where the cluster has matched a snapshot. If an older one lacks such a path,
   *     nothing is lost
   * @param searchesAbsent whether the user has agreed to that. A script answers only once
   */
  record State(
      List<Search> queue, Set<WantedPath> matched, boolean searchesAbsent, boolean isComplete) {
    static final State START = new State(List.of(), Set.of(), false, true);
  }

  sealed interface Event {}

  /** The first snapshot has a plan, or a search has found one. */
  record Planned(boolean isEmpty, List<WantedPath> paths, List<WantedPath> matching, int older)
      implements Event {}

  /** The user has typed {@code o} instead of an answer. */
  record Declined(List<WantedPath> paths, int candidates) implements Event {}

  /**
   * A plan has its result.
   *
   * @param overwritten the folders whose only differences need {@code --overwrite}
   */
  record Reviewed(
      Result result,
      List<WantedPath> absent,
      List<WantedPath> matching,
      List<WantedPath> overwritten,
      int older)
      implements Event {}

  record Answered(boolean isYes) implements Event {}

  /** A search has found nothing. */
  record Exhausted() implements Event {}

  /** What became of the paths that a snapshot has. */
  enum Result {
    /** The user has declined the plan, or it is blocked. */
    STOPPED,
    PARTIAL,
    COMPLETE,
    /** The plan has found no damage at all. */
    NOTHING_TO_DO,
    /** Missing items of folders were recreated, from a snapshot that was selected by its time. */
    FOLDERS_REFILLED
  }

  enum Step {
    /** Show the plan, ask, and write. */
    REVIEW,
    ASK,
    SEARCH,
    /** Plan again from the snapshot that the user has declined. */
    REPEAT,
    FINISH
  }

  /** What to tell the user before the next step. */
  enum Hint {
    EXPLAIN_ABSENT,
    NO_SEARCH_IN_DRY_RUN,
    RESULT_OF_EMPTY_PLAN,
    NOTHING_AT_PATHS,
    DAMAGE_MAY_BE_OLDER,
    RUN_AGAIN_FOR_DELETIONS,
    CHOOSE_SNAPSHOT_FOR_DELETIONS
  }

  record Remark(Hint hint, List<WantedPath> paths) {}

  record Transition(State state, List<Remark> remarks, Step step) {}

  private final Interaction mode;
  private final Deque<Search> queue;
  private final Set<WantedPath> matched;
  private final List<Remark> remarks = new ArrayList<>();
  private boolean searchesAbsent;
  private boolean isComplete;

  private SearchPolicy(State state, Interaction mode) {
    this.mode = mode;
    this.queue = new ArrayDeque<>(state.queue());
    this.matched = new HashSet<>(state.matched());
    this.searchesAbsent = state.searchesAbsent();
    this.isComplete = state.isComplete();
  }

  static Transition next(State state, Event event, Interaction mode) {
    SearchPolicy policy = new SearchPolicy(state, mode);
    Step step =
        switch (event) {
          case Planned planned -> policy.after(planned);
          case Declined declined -> policy.after(declined);
          case Reviewed reviewed -> policy.after(reviewed);
          case Answered answered -> policy.after(answered);
          case Exhausted _ -> policy.afterExhaustedSearch();
        };
    return new Transition(
        new State(
            List.copyOf(policy.queue),
            Set.copyOf(policy.matched),
            policy.searchesAbsent,
            policy.isComplete),
        List.copyOf(policy.remarks),
        step);
  }

  private Step after(Planned plan) {
    queue.poll(); // The search that has found the plan, if any.
    matched.addAll(plan.isEmpty() ? plan.paths() : plan.matching());
    if (plan.isEmpty() && offersOther(plan.older())) {
      queue.push(new Search(Reason.EMPTY_PLAN, plan.paths(), plan.older()));
      return Step.ASK;
    }
    return Step.REVIEW;
  }

  private Step after(Declined declined) {
    queue.push(new Search(Reason.DECLINED, declined.paths(), declined.candidates()));
    return Step.SEARCH;
  }

  private Step after(Reviewed plan) {
    List<WantedPath> absent =
        plan.absent().stream().filter(path -> !matched.contains(path)).toList();
    if (plan.result() == Result.STOPPED) {
      remark(Hint.EXPLAIN_ABSENT, absent);
      isComplete = false;
      return Step.FINISH;
    }
    isComplete &= plan.result() != Result.PARTIAL;
    List<WantedPath> matching = new ArrayList<>(plan.matching());
    plan.absent().stream().filter(matched::contains).forEach(matching::add);
    if (offersOther(plan.older()) && plan.result() != Result.PARTIAL) {
      matching.addAll(plan.overwritten());
    }
    matched.addAll(matching);
    if (!matching.isEmpty()) {
      queue.push(new Search(Reason.MATCHING, matching, plan.older()));
    }
    if (!absent.isEmpty()) {
      queue.push(new Search(Reason.ABSENT, absent, plan.older()));
    }
    hintAtOlderSnapshots(plan, !matching.isEmpty() || !absent.isEmpty());
    return nextSearch();
  }

  private void hintAtOlderSnapshots(Reviewed plan, boolean hasMoreSearches) {
    if (plan.result() == Result.NOTHING_TO_DO && !mode.saved()) {
      remark(Hint.DAMAGE_MAY_BE_OLDER, List.of());
    }
    // "Recovered" mustn't be read as "this folder is whole again".
    if (plan.result() == Result.FOLDERS_REFILLED) {
      if (!mode.allows(Question.SEARCH_OTHER)) {
        remark(Hint.CHOOSE_SNAPSHOT_FOR_DELETIONS, List.of());
      } else if (plan.older() > 0 && !hasMoreSearches) {
        remark(Hint.RUN_AGAIN_FOR_DELETIONS, List.of());
      }
    }
  }

  private Step after(Answered answer) {
    if (!answer.isYes()) {
      return giveUp();
    }
    searchesAbsent |= queue.element().reason() == Reason.ABSENT;
    return Step.SEARCH;
  }

  private Step afterExhaustedSearch() {

    return queue.element().reason() == Reason.DECLINED ? Step.REPEAT : giveUp();
  }

  private Step nextSearch() {
    Search search = queue.peek();
    if (search == null) {
      return Step.FINISH;
    }
    if (search.reason() == Reason.MATCHING) {
      if (offersOther(search.candidates())) {
        return Step.ASK;
      }
      remark(Hint.NOTHING_AT_PATHS, search.paths());
      return giveUp();
    }
    if (searchesAbsent) {
      return Step.SEARCH;
    }
    if (search.candidates() > 0 && mode.allows(Question.SEARCH_ABSENT)) {
      return Step.ASK;
    }
    return giveUp();
  }

  /** Only a path that stays absent makes the command fail. */
  private Step giveUp() {
    Search search = queue.pop();
    if (search.reason() == Reason.ABSENT) {
      isComplete = false;
      remark(Hint.EXPLAIN_ABSENT, search.paths());
      if (search.candidates() > 0 && mode.dryRun()) {
        remark(Hint.NO_SEARCH_IN_DRY_RUN, List.of());
      }
    } else if (search.reason() == Reason.EMPTY_PLAN) {
      remark(Hint.RESULT_OF_EMPTY_PLAN, List.of());
    }
    return nextSearch();
  }

  private boolean offersOther(int candidates) {
    return candidates > 0 && mode.allows(Question.SEARCH_OTHER);
  }

  private void remark(Hint hint, List<WantedPath> paths) {
    remarks.add(new Remark(hint, paths));
  }
}
