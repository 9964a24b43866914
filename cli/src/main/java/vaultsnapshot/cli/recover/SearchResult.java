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
record SearchResult(OlderSnapshots candidates, List<SnapshotOutcome> verdicts) {
  sealed interface SnapshotOutcome {}

  /** The snapshot meets the search's goal. It is still open, and the caller closes its plan. */
  record Found(SnapshotPlan plan) implements SnapshotOutcome {}

  /**
   * The snapshot was compared, and doesn't meet the goal.
   *
   * @param kvUpgradeAdvice the text of each notice that a mount was upgraded from KV v1 since
   */
  record Rejected(Entry entry, Map<Note, String> kvUpgradeAdvice) implements SnapshotOutcome {}

  /** The snapshot was skipped for its keys or cluster ID. */
  record OfOtherCluster(Entry entry) implements SnapshotOutcome {}

  record Unreadable() implements SnapshotOutcome {}

  Optional<SnapshotPlan> foundPlan() {
    return verdictsOfType(Found.class).stream().map(Found::plan).findFirst();
  }

  /** Returns a phrase such as "3 of 5 older snapshots". Skipped ones don't count as compared. */
  String describeComparedCount() throws IOException, InterruptedException {
    int candidateCount = candidates.newestFirst().size();
    int comparedCount = countCompared();
    return (comparedCount == candidateCount ? "" : comparedCount + " of ")
        + Amounts.count(candidateCount, "older snapshot");
  }

  boolean hasSkippedAll() throws IOException, InterruptedException {
    return countCompared() == 0 && !candidates.newestFirst().isEmpty();
  }

  private int countCompared() {
    return verdictsOfType(Found.class).size() + verdictsOfType(Rejected.class).size();
  }

  /**
   * Returns the time of the oldest snapshot that is known not to meet the goal. If the first
   * candidate meets it, that is the next newer snapshot in the history.
   */
  Instant oldestRejectedTime() throws IOException, InterruptedException {
    List<Rejected> rejected = verdictsOfType(Rejected.class);
    if (rejected.isEmpty()) {
      return candidates.history().get(candidates.startPosition() - 1).orElseThrow().time();
    }
    return rejected.getLast().entry().time();
  }

  /**
   * Returns advice about the mounts that are KV v1 in a rejected snapshot, unless the user has seen
   * it. An upgrade changes no secret, so the search doesn't stop for it.
   */
  List<String> unseenKvUpgradeAdvice(SnapshotPlan shownPlan) {
    Map<Note, String> advice = new LinkedHashMap<>();
    for (Rejected rejected : verdictsOfType(Rejected.class)) {
      rejected.kvUpgradeAdvice().forEach(advice::putIfAbsent);
    }
    shownPlan.kvUpgradeNotices().forEach(advice::remove);
    return List.copyOf(advice.values());
  }

  Optional<String> newestOtherClusterLocation() {
    return verdictsOfType(OfOtherCluster.class).stream()
        .map(verdict -> verdict.entry().location())
        .findFirst();
  }

  private <T extends SnapshotOutcome> List<T> verdictsOfType(Class<T> kind) {
    return verdicts.stream().filter(kind::isInstance).map(kind::cast).toList();
  }
}
