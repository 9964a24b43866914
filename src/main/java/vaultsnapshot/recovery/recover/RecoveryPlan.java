package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.access.AccessChanges;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.recover.online.OnlinePlan;
import vaultsnapshot.recovery.recover.plan.Decision;
import vaultsnapshot.recovery.recover.plan.Decision.Action;
import vaultsnapshot.recovery.recover.plan.RecoveryRequest;
import vaultsnapshot.recovery.recover.plan.WantedPath;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.pause.PresentCluster;

/**
 * What a recovery will do with one snapshot. Its paths are as the user types them.
 *
 * @param decisions what happens to each item that differs
 * @param same the number of items that Vault already has
 * @param paused the paths of what is written in the pause
 * @param pauseReplacesApi whether the pause writes items that otherwise need no pause
 * @param repairs what an earlier run left unfinished
 * @param obstacles what must be cleared first. While there is any, nothing is written
 * @param absent the complete paths that the snapshot doesn't have, with explanations
 */
public record RecoveryPlan(
    RecoveryRequest request,
    Map<String, Decision> decisions,
    int same,
    Set<String> paused,
    boolean pauseReplacesApi,
    AccessChanges access,
    OnlinePlan online,
    PauseContent pause,
    List<Wanted.Repair> repairs,
    Map<String, String> obstacles,
    Map<WantedPath, String> absent) {

  /**
   * Compares the snapshot with the live cluster, and changes nothing.
   *
   * @param cluster is only read if a path needs a pause, or {@code --exact} allows one
   * @param compared receives the number of compared items
   */
  public static RecoveryPlan of(
      RecoveryRequest request,
      OpenSnapshot snapshot,
      Task<PresentCluster> cluster,
      IntConsumer compared)
      throws IOException, InterruptedException {
    return new Planner(request, snapshot, cluster, compared).plan();
  }

  /** Returns the items with this action, sorted by their paths. */
  public Map<String, Difference> items(Action action) {
    return select(decision -> decision.action() == action);
  }

  /** Returns the items that are written through the API. */
  public Map<String, Difference> writes() {
    Map<String, Difference> writes = select(Decision::writes);
    writes.keySet().removeAll(paused);
    return writes;
  }

  public boolean needsPause() {
    return !pause.isEmpty();
  }

  public boolean writesAnything() {
    return !repairs.isEmpty() || decisions.values().stream().anyMatch(Decision::writes);
  }

  /** Returns whether Vault has all that the snapshot has at the wanted paths. */
  public boolean isSame() {
    return obstacles.isEmpty()
        && repairs.isEmpty()
        && decisions.values().stream()
            .allMatch(decision ->
                decision.action() == Action.NONE || decision.action() == Action.EXPIRES);
  }

  /** Returns the typed items that are refused only because {@code --overwrite} is missing. */
  public Set<String> needingOverwrite() {
    return select(
            decision -> decision.difference().marks().contains(Difference.Mark.NEEDS_OVERWRITE))
        .keySet();
  }

  /** Returns the unrecognized records that are refused because their own path wasn't typed. */
  public Set<String> skippedUnknownRecords() {
    return select(
            decision -> decision.difference().marks().contains(Difference.Mark.UNKNOWN_RECORD))
        .keySet();
  }

  /** Returns the items that get new IDs, which a pause would avoid. */
  public Set<String> withNewIds() {
    return select(decision ->
            decision.action() != Action.KEEP
                && decision.difference().marks().contains(Difference.Mark.NEW_ID))
        .keySet();
  }

  private Map<String, Difference> select(Predicate<Decision> wanted) {
    Map<String, Difference> items = new TreeMap<>();
    decisions.forEach((path, decision) -> {
      if (wanted.test(decision)) {
        items.put(path, decision.difference());
      }
    });
    return items;
  }

  /** Returns what stays different on purpose, by the paths of the items. */
  public Map<String, List<String>> lostFields() {
    return ofPromisedItems(Difference::lost);
  }

  /** Returns what should work afterwards and won't, by the paths of the items. */
  public Map<String, List<String>> problems() {
    return ofPromisedItems(Difference::problems);
  }

  private Map<String, List<String>> ofPromisedItems(Function<Difference, List<String>> part) {
    Map<String, List<String>> texts = new TreeMap<>();
    select(Decision::promisesItem)
        .forEach((path, difference) -> texts.put(path, part.apply(difference)));
    texts.values().removeIf(List::isEmpty);
    return texts;
  }

  /** Returns why each of these items can't come back. */
  public Map<String, String> refusals() {
    Map<String, String> reasons = new TreeMap<>();
    items(Action.REFUSE)
        .forEach((path, difference) -> reasons.put(path, difference.remarks().getFirst()));
    return reasons;
  }

  /** Returns whether a folder was selected, which may have had more items earlier. */
  public boolean hasFolder() {
    return request.selection().paths().stream().anyMatch(WantedPath::isFolder);
  }
}
