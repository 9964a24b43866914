package vaultsnapshot.cli.recover;

import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.cli.selection.OlderSnapshots;
import vaultsnapshot.cli.selection.SnapshotHistory.Entry;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.recovery.plan.Note;

/** What a {@link SnapshotSearch} has learned about each snapshot that it tried, newest first. */
record SearchResult(OlderSnapshots candidates, List<SnapshotOutcome> outcomes) {
  sealed interface SnapshotOutcome {}

  /** The snapshot meets the search's goal. It is still open, and the caller closes its plan. */
  record Found(PlanFromSnapshot plan) implements SnapshotOutcome {}

  /** The snapshot doesn't meet the goal. The advice is for mounts upgraded from KV v1 since. */
  record RuledOut(Entry entry, Map<Note, String> kvUpgradeAdvice) implements SnapshotOutcome {}

  /** The snapshot was skipped for its keys or cluster ID. */
  record FromOtherCluster(Entry entry) implements SnapshotOutcome {}

  record Unreadable() implements SnapshotOutcome {}

  Optional<PlanFromSnapshot> foundPlan() {
    return outcomesOf(Found.class).stream().map(Found::plan).findFirst();
  }

  SearchResult withFoundPlan(PlanFromSnapshot plan) {
    return new SearchResult(
        candidates,
        outcomes.stream()
            .map(outcome -> outcome instanceof Found ? new Found(plan) : outcome)
            .toList());
  }

  /** Returns a phrase such as "3 of 5 older snapshots". Skipped ones don't count as compared. */
  String describeComparedCount() throws IOException, InterruptedException {
    int candidateCount = candidates.entries().size();
    int comparedCount = countCompared();
    return (comparedCount == candidateCount ? "" : comparedCount + " of ")
        + Amounts.pluralize(candidateCount, "older snapshot");
  }

  boolean hasSkippedAll() throws IOException, InterruptedException {
    return countCompared() == 0 && !candidates.entries().isEmpty();
  }

  private int countCompared() {
    return outcomesOf(Found.class).size() + outcomesOf(RuledOut.class).size();
  }

  /**
   * Returns the time of the oldest snapshot that is known not to meet the goal. If the first
   * candidate meets it, that is the next newer one, which exists since a plan led to this search.
   */
  Instant oldestRuledOutTime() throws IOException, InterruptedException {
    List<RuledOut> ruledOut = outcomesOf(RuledOut.class);
    if (ruledOut.isEmpty()) {
      return candidates.history().nthNewest(candidates.startPosition() - 1).orElseThrow().time();
    }
    return ruledOut.getLast().entry().time();
  }

  /** An upgrade from KV v1 changes no secret, so the search passes it, and only collects advice. */
  List<String> unseenKvUpgradeAdvice(PlanFromSnapshot shownPlan) {
    Map<Note, String> advice = new LinkedHashMap<>();
    for (RuledOut ruledOut : outcomesOf(RuledOut.class)) {
      ruledOut.kvUpgradeAdvice().forEach(advice::putIfAbsent);
    }
    shownPlan.kvUpgradeNotices().forEach(advice::remove);
    return List.copyOf(advice.values());
  }

  Optional<String> newestOtherClusterLocation() {
    return outcomesOf(FromOtherCluster.class).stream()
        .map(outcome -> outcome.entry().location())
        .findFirst();
  }

  private <T extends SnapshotOutcome> List<T> outcomesOf(Class<T> kind) {
    return outcomes.stream().filter(kind::isInstance).map(kind::cast).toList();
  }
}
