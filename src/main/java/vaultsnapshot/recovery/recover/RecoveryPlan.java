package vaultsnapshot.recovery.recover;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.recover.online.Difference;
import vaultsnapshot.recovery.recover.online.MissingEngine;
import vaultsnapshot.recovery.recover.online.RecoveryRequest;
import vaultsnapshot.recovery.recover.online.Selection;
import vaultsnapshot.recovery.recover.paused.MergedItem;
import vaultsnapshot.recovery.recover.paused.PausePlan;
import vaultsnapshot.recovery.recover.paused.PresentCluster;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.edit.LostMount;

/**
 * What {@code recover} will do with one snapshot. It contains paths and differences, but no values.
 *
 * @param decisions what happens to each item, by its path in the live cluster
 * @param same the number of items that Vault already has
 * @param missingEngines the engines that are enabled again first
 * @param engines the other engines that get items through the API
 * @param losses what the API can't bring back, by the path of an engine that was disabled
 * @param wholeMounts the engines and login methods that need a {@link PausePlan}
 * @param merged the single items that need one too
 * @param absent the paths that the snapshot doesn't have, with explanations
 * @param uncompared the paths in selected folders that would need a pause, and weren't typed
 * @param sources reads the items again, because there can be too many for memory
 */
public record RecoveryPlan(
    Map<String, Decision> decisions,
    int same,
    List<MissingEngine> missingEngines,
    List<PlannedEngine> engines,
    Map<String, String> losses,
    List<LostMount> wholeMounts,
    List<MergedItem> merged,
    Map<Selection, String> absent,
    List<String> uncompared,
    List<SelectedItems> sources) {
  public enum Action {
    ADD,
    REPLACE,
    /** It differs, but the user hasn't asked to replace it. */
    KEEP,
    /** It is the same, apart from fields that Vault can't get. */
    NONE,
    /** It is the same, but Vault will delete it. */
    EXPIRES,
    /** It can't be written. The remark says why. */
    REFUSE
  }

  public record Decision(Action action, Difference difference) {
    boolean writes() {
      return action == Action.ADD || action == Action.REPLACE;
    }
  }

  /**
   * Compares the snapshot with the live cluster, and changes nothing.
   *
   * @param cluster is only read if a path needs a pause, and then several times
   * @param compared receives the number of compared items
   */
  public static RecoveryPlan of(
      RecoveryRequest request,
      OpenSnapshot snapshot,
      Task<PresentCluster> cluster,
      IntConsumer compared)
      throws IOException, InterruptedException {
    PlanBuilder plan = new PlanBuilder(request, compared);
    new PathPlanner(request, snapshot, plan, cluster).chooseAll();
    return plan.build();
  }

  /** Returns the items with this action, sorted by their paths. */
  public Map<String, Difference> items(Action action) {
    return select(decision -> decision.action() == action);
  }

  /** Returns the items that are written through the API. */
  public Map<String, Difference> writes() {
    Map<String, Difference> writes = select(Decision::writes);
    merged.forEach(item -> writes.remove(item.path()));
    return writes;
  }

  public boolean needsPause() {
    return !wholeMounts.isEmpty() || !merged.isEmpty();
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

  /** Returns the stored fields that Vault won't have, by the paths of their items. */
  public Map<String, List<String>> lostFields() {
    Map<String, List<String>> fields = new TreeMap<>();
    select(decision ->
            !decision.difference().lost().isEmpty()
                && decision.action() != Action.REFUSE
                && decision.action() != Action.KEEP)
        .forEach((path, difference) -> fields.put(path, difference.lost()));
    return fields;
  }

  /** Returns why each of these items can't come back. */
  public Map<String, String> refusals() {
    Map<String, String> reasons = new TreeMap<>();
    items(Action.REFUSE)
        .forEach((path, difference) -> reasons.put(path, difference.remarks().getFirst()));
    return reasons;
  }

  /** Returns the secrets that are skipped. People delete secrets on purpose, too. */
  public List<String> alreadyDeleted() {
    return sources.stream().flatMap(SelectedItems::deleted).toList();
  }

  /** Returns whether any item was compared. */
  public boolean hasItems() {
    return same > 0 || !decisions.isEmpty();
  }

  /** Returns whether a folder was selected, which may have had more items earlier. */
  public boolean hasFolder() {
    return sources.stream().anyMatch(source -> source.selection().isFolder());
  }
}
