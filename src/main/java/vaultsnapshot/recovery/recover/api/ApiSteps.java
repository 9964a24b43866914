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
import vaultsnapshot.recovery.apply.Probe;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.apply.WriteStep;
import vaultsnapshot.recovery.compare.LiveComparison;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.recover.model.Findings;
import vaultsnapshot.recovery.snapshot.Folders;
import vaultsnapshot.recovery.write.api.OwnAccess;
import vaultsnapshot.recovery.write.api.Policies;

/**
 * Collects the items that {@code recover} has compared through the API, and turns those that stay
 * in the plan into steps. A step compares its items again, and runs the write of that comparison.
 */
public final class ApiSteps {
  private final List<Source> sources = new ArrayList<>();
  private final Map<String, Policy> policies = new ConcurrentSkipListMap<>();
  private final Map<String, MissingEngine> missingEngines = new TreeMap<>();

  /** Reads items from the snapshot again, because there can be too many for memory. */
  @FunctionalInterface
  interface Reader {
    /** Runs the action for each item, and maybe for several at a time. */
    void forEach(StepWriter writer, Action action) throws IOException, InterruptedException;
  }

  @FunctionalInterface
  interface Action {
    /**
     * Handles one item.
     *
     * @param key the item's key in the {@link Findings}
     * @param compare asks the cluster each time that it runs
     */
    void run(String key, Task<LiveComparison> compare) throws IOException, InterruptedException;
  }

  /**
   * @param isSeparable whether the item with a key is among the {@link WriteStep#separable} ones
   */
  record Source(
      Phase phase,
      String namespace,
      Collection<String> keys,
      Predicate<String> isSeparable,
      Reader reader) {}

  private record Policy(String namespace, Task<LiveComparison> compare) {}

  void add(Source source) {
    sources.add(source);
  }

  void add(Phase phase, String namespace, String key, Task<LiveComparison> compare) {
    add(
        new Source(
            phase, namespace, List.of(key), _ -> false, (_, action) -> action.run(key, compare)));
  }

  void addPolicy(String namespace, String key, Task<LiveComparison> compare) {
    policies.put(key, new Policy(namespace, compare));
  }

  void enable(MissingEngine mount) {
    missingEngines.put(mount.live().fullPath(), mount);
  }

  /**
   * Returns the steps.
   *
   * @param changes the writes of the plan that need no pause, by their keys in the findings
   */
  public List<WriteStep> build(
      Findings findings, Map<String, PlannedChange> changes, Task<OwnAccess> own)
      throws IOException, InterruptedException {
    List<WriteStep> steps = new ArrayList<>();
    // The first change in a mount is that of the mount itself, unless the user has excluded it.
    missingEngines.forEach((path, mount) ->
        changes.entrySet().stream()
            .filter(change -> change.getKey().startsWith(path))
            .min(Map.Entry.comparingByKey())
            .ifPresent(first -> steps.add(mount.step(first.getValue()))));
    Map<String, PlannedChange> open = new HashMap<>(changes);
    for (Map.Entry<String, Policy> policy : policies.entrySet()) {
      PlannedChange change = open.remove(policy.getKey());
      if (change != null) {
        Probe probe =
            new ComparedItem(
                findings.differenceOf(policy.getKey()), policy.getValue().compare(), false);
        steps.addAll(Policies.steps(policy.getValue().namespace(), change, probe, own.run()));
      }
    }
    for (Source source : sources) {
      Map<String, PlannedChange> taken = new HashMap<>();
      source
          .keys()
          .forEach(key ->
              Optional.ofNullable(open.remove(key)).ifPresent(change -> taken.put(key, change)));
      if (!taken.isEmpty()) {
        steps.add(
            new WriteStep(
                    source.phase(),
                    source.namespace(),
                    List.copyOf(taken.values()),
                    writer -> write(source, taken.keySet(), findings, writer))
                .separating(
                    taken.keySet().stream()
                        .filter(source.isSeparable())
                        .map(Findings::pathOf)
                        .collect(Collectors.toSet())));
      }
    }
    return steps;
  }

  private void write(Source source, Set<String> keys, Findings findings, StepWriter writer)
      throws IOException, InterruptedException {
    Optional<MissingEngine> newEngine =
        Folders.upFrom(keys.iterator().next()).stream()
            .map(missingEngines::get)
            .filter(Objects::nonNull)
            .findFirst();
    if (newEngine.isPresent() && newEngine.get().blocks(writer)) {
      return;
    }
    Set<String> open = new ConcurrentSkipListSet<>(keys);
    source
        .reader()
        .forEach(
            writer,
            (key, compare) -> {
              if (open.remove(key) && writer.includes(Findings.pathOf(key))) {
                new ComparedItem(findings.differenceOf(key), compare, newEngine.isPresent())
                    .write(Findings.pathOf(key), writer);
              }
            });
  }
}
