package vaultsnapshot.recovery.recover.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;
import vaultsnapshot.recovery.write.api.OperatorAccess;
import vaultsnapshot.recovery.write.api.Policies;

/**
 * Collects the items that {@code recover} has compared through the API, and turns those that the
 * final plan writes into steps. When a step runs, it compares each item with the cluster again, and
 * makes the write that this new comparison yields.
 */
public final class ApiSteps {
  private final List<ItemGroup> groups = new ArrayList<>();
  private final Map<String, Policy> policies = new ConcurrentSkipListMap<>();
  private final Map<String, MissingEngine> missingEngines = new TreeMap<>();

  /**
   * Reads a step's items from the snapshot again when the step runs, because there can be too many
   * to keep in memory.
   */
  @FunctionalInterface
  interface Reader {
    /** Runs the action for each item, possibly for several in parallel. */
    void forEach(StepWriter writer, Action action) throws IOException, InterruptedException;
  }

  @FunctionalInterface
  interface Action {
    /**
     * Handles one item.
     *
     * @param key the item's path, in the form that {@link PlanDraft} uses as a key
     * @param compare compares the item with the running cluster, with new requests each time that
     *     it runs
     */
    void run(String key, Task<LiveComparison> compare) throws IOException, InterruptedException;
  }

  /**
   * A group of items that are written in one step, such as those of one mount.
   *
   * @param isSeparable tests, by an item's key, whether no other write depends on that item, so
   *     that it can move to a step of its own. See {@link WriteStep#separablePaths}
   */
  record ItemGroup(
      Phase phase,
      String namespace,
      Collection<String> keys,
      Predicate<String> isSeparable,
      Reader reader) {}

  private record Policy(String namespace, Task<LiveComparison> compare) {}

  void add(ItemGroup group) {
    groups.add(group);
  }

  void add(Phase phase, String namespace, String key, Task<LiveComparison> compare) {
    add(
        new ItemGroup(
            phase, namespace, List.of(key), _ -> false, (_, action) -> action.run(key, compare)));
  }

  void addPolicy(String namespace, String key, Task<LiveComparison> compare) {
    policies.put(key, new Policy(namespace, compare));
  }

  void addMissingEngine(MissingEngine mount) {
    missingEngines.put(mount.liveMount().fullPath(), mount);
  }

  /**
   * Returns the steps that enable missing engines and write the collected items.
   *
   * @param changes the plan's changes that need no pause, by the keys that their items have in
   *     {@code draft}
   */
  public List<WriteStep> build(
      PlanDraft draft, Map<String, PlannedChange> changes, Task<OperatorAccess> operatorAccess)
      throws IOException, InterruptedException {
    List<WriteStep> steps = new ArrayList<>();
    // The step that enables an engine is listed under the first change in that mount. That is the
    // change of the mount itself, unless the user has excluded it.
    missingEngines.forEach((path, mount) ->
        changes.entrySet().stream()
            .filter(change -> change.getKey().startsWith(path))
            .min(Map.Entry.comparingByKey())
            .ifPresent(firstChange -> steps.add(mount.createStep(firstChange.getValue()))));
    Map<String, PlannedChange> pendingItems = new HashMap<>(changes);
    for (Map.Entry<String, Policy> policy : policies.entrySet()) {
      PlannedChange change = pendingItems.remove(policy.getKey());
      if (change != null) {
        WriteProbe probe =
            new ComparedItem(
                draft.differenceOf(policy.getKey()), policy.getValue().compare(), false);
        steps.addAll(
            Policies.steps(policy.getValue().namespace(), change, probe, operatorAccess.run()));
      }
    }
    for (ItemGroup group : groups) {
      Map<String, PlannedChange> groupChanges = new HashMap<>();
      group
          .keys()
          .forEach(key ->
              Optional.ofNullable(pendingItems.remove(key))
                  .ifPresent(change -> groupChanges.put(key, change)));
      if (!groupChanges.isEmpty()) {
        steps.add(
            new WriteStep(
                    group.phase(),
                    group.namespace(),
                    List.copyOf(groupChanges.values()),
                    writer -> write(group, groupChanges.keySet(), draft, writer))
                .withSeparablePaths(
                    groupChanges.keySet().stream()
                        .filter(group.isSeparable())
                        .map(PlanDraft::pathOf)
                        .collect(Collectors.toSet())));
      }
    }
    return steps;
  }

  private void write(ItemGroup group, Set<String> keys, PlanDraft draft, StepWriter writer)
      throws IOException, InterruptedException {
    Optional<MissingEngine> newEngine =
        PathPrefixes.selfAndParents(keys.iterator().next()).stream()
            .map(missingEngines::get)
            .filter(Objects::nonNull)
            .findFirst();
    if (newEngine.isPresent() && newEngine.get().failItemsIfNotEnabled(writer)) {
      return;
    }
    Set<String> pendingItems = new ConcurrentSkipListSet<>(keys);
    group
        .reader()
        .forEach(
            writer,
            (key, compare) -> {
              if (pendingItems.remove(key) && writer.includes(PlanDraft.pathOf(key))) {
                new ComparedItem(draft.differenceOf(key), compare, newEngine.isPresent())
                    .write(PlanDraft.pathOf(key), writer);
              }
            });
  }
}
