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
import java.util.stream.Stream;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.recovery.apply.Phase;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.DifferenceAndWrite;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.recover.model.PlanDraft;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;
import vaultsnapshot.recovery.write.api.OperatorAccess;
import vaultsnapshot.recovery.write.api.Policies;

/**
 * Collects the items that {@code recover} has compared through the API, and turns those that the
 * final plan writes into steps. When a step runs, it compares each item with the cluster again, and
 * makes the write that this new comparison yields. An item's key is its full target path. Only if
 * two items share that path does one get a suffix, which {@link PlanDraft#pathOf} removes.
 */
public final class ApiSteps {
  private final List<ItemGroup> groups = new ArrayList<>();
  private final Map<String, PolicyItem> policies = new ConcurrentSkipListMap<>();
  private final Map<String, MissingEngine> missingEngines = new TreeMap<>();

  /** Reads a step's items from the snapshot again, because there can be too many for memory. */
  @FunctionalInterface
  interface ItemFeed {
    /** Runs the action for each item, possibly in parallel. The writer tracks the failed items. */
    void forEach(StepWriter writer, ItemAction action) throws IOException, InterruptedException;
  }

  @FunctionalInterface
  interface ItemAction {
    /** Each run of {@code compare} reads the cluster. */
    void run(String key, IoSupplier<DifferenceAndWrite> compare)
        throws IOException, InterruptedException;
  }

  /**
   * Items that are written in one step, such as those of one mount. {@code isIndependent} tests
   * whether no other write depends on an item, so that it can move to a separate step.
   */
  record ItemGroup(
      Phase phase,
      String namespace,
      Collection<String> keys,
      Predicate<String> isIndependent,
      ItemFeed itemFeed) {}

  private record PolicyItem(String namespace, IoSupplier<DifferenceAndWrite> compare) {}

  void add(ItemGroup group) {
    groups.add(group);
  }

  void add(Phase phase, String namespace, String key, IoSupplier<DifferenceAndWrite> compare) {
    add(
        new ItemGroup(
            phase, namespace, List.of(key), _ -> false, (_, action) -> action.run(key, compare)));
  }

  void addPolicy(String namespace, String key, IoSupplier<DifferenceAndWrite> compare) {
    policies.put(key, new PolicyItem(namespace, compare));
  }

  void addMissingEngine(MissingEngine engine) {
    missingEngines.put(engine.newMount().fullPath(), engine);
  }

  /** Returns the steps for the changes that need no pause, which are given by item key. */
  public List<WriteStep> build(
      PlanDraft draft, Map<String, PlannedChange> changes, IoSupplier<OperatorAccess> operator)
      throws IOException, InterruptedException {
    List<WriteStep> steps = new ArrayList<>();
    // The step that enables an engine is listed under the first change in that mount. That is the
    // change of the mount itself, unless the user has excluded it.
    missingEngines.forEach((path, engine) ->
        changes.entrySet().stream()
            .filter(change -> change.getKey().startsWith(path))
            .min(Map.Entry.comparingByKey())
            .ifPresent(first -> steps.add(engine.enableStep(first.getValue()))));

    // The first step with a change's key claims it. The caller adds steps for entities and groups.
    Map<String, PlannedChange> unclaimed = new HashMap<>(changes);
    for (Map.Entry<String, PolicyItem> entry : policies.entrySet()) {
      PolicyItem policy = entry.getValue();
      PlannedChange change = unclaimed.remove(entry.getKey());
      if (change != null) {
        Difference planned = draft.differenceOf(entry.getKey());
        WriteProbe probe = new GuardedWrite(planned, policy.compare(), /* isInNewEngine= */ false);
        steps.addAll(
            Policies.checkAndWriteSteps(policy.namespace(), change, probe, operator.get()));
      }
    }

    for (ItemGroup group : groups) {
      Map<String, PlannedChange> claimed = new HashMap<>();
      for (String key : group.keys()) {
        Optional.ofNullable(unclaimed.remove(key)).ifPresent(change -> claimed.put(key, change));
      }
      if (!claimed.isEmpty()) {
        steps.add(stepOf(group, claimed, draft));
      }
    }
    return steps;
  }

  private WriteStep stepOf(ItemGroup group, Map<String, PlannedChange> changes, PlanDraft draft) {
    Set<String> keys = changes.keySet();
    Stream<FullPath> independent =
        keys.stream().filter(group.isIndependent()).map(PlanDraft::pathOf);
    return new WriteStep(
            group.phase(),
            group.namespace(),
            List.copyOf(changes.values()),
            writer -> write(group, keys, draft, writer))
        .withIndependentPaths(independent.collect(Collectors.toSet()));
  }

  private void write(ItemGroup group, Set<String> keys, PlanDraft draft, StepWriter writer)
      throws IOException, InterruptedException {
    // All keys of a group are in one mount, and the step that enables it has already run.
    Optional<MissingEngine> newEngine =
        PathPrefixes.selfAndParents(keys.iterator().next()).stream()
            .map(missingEngines::get)
            .filter(Objects::nonNull)
            .findFirst();
    if (newEngine.isPresent() && newEngine.get().blockRestIfNotEnabled(writer)) {
      return;
    }
    Set<String> remainingKeys = new ConcurrentSkipListSet<>(keys);
    ItemAction write =
        (key, compare) -> {
          FullPath path = PlanDraft.pathOf(key);
          // The feed also supplies items that need no write, or that have moved to another step.
          if (remainingKeys.remove(key) && writer.isInStep(path)) {
            new GuardedWrite(draft.differenceOf(key), compare, newEngine.isPresent())
                .write(path, writer);
          }
        };
    group.itemFeed().forEach(writer, write);
  }
}
