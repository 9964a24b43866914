package vaultsnapshot.recovery.recover.records;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.recovery.recover.plan.Findings;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.write.pause.PauseContent;

/**
 * What one step has planned for the pause, or several steps together. Paths are complete. A later
 * refusal can still take an item out, so the final {@link Findings} say what is written.
 *
 * @param compared all items about which it has decided, so that no other way compares them again
 * @param insteadOfApi those that the API would have written, had the run not paused
 * @param engines those that come back as a whole
 * @param obstacles what is in the way of these
 * @param items the records of single items
 */
public record PausePart(
    Findings findings,
    Set<String> compared,
    Set<String> insteadOfApi,
    Map<String, Engine> engines,
    Map<String, String> obstacles,
    Map<String, PauseContent> items,
    List<IdentityPlanner> identities) {

  public static final PausePart NONE =
      new PausePart(Findings.NONE, Set.of(), Set.of(), Map.of(), Map.of(), Map.of(), List.of());

  /** Adds what a later step has planned. */
  public PausePart plus(PausePart later) {
    return new PausePart(
        findings.withoutFolders(later.engines.keySet()).plus(later.findings),
        Findings.joined(compared, later.compared),
        Findings.joined(insteadOfApi, later.insteadOfApi),
        Findings.joined(engines, later.engines),
        Findings.joined(obstacles, later.obstacles),
        Findings.joined(items, later.items),
        Stream.concat(identities.stream(), later.identities.stream()).toList());
  }

  public boolean isWhole(Engine engine) {
    return engines.containsKey(engine.fullPath());
  }

  /** Returns whether anything is written in the pause. */
  public boolean hasWork() {
    return compared.stream().anyMatch(findings::writes);
  }

  /** Returns why some identities can't be written: they would share a name. */
  public Map<String, String> findDuplicates(Findings all) {
    Map<String, String> refusals = new HashMap<>();
    identities.forEach(planner -> refusals.putAll(planner.findDuplicates(all)));
    return refusals;
  }

  /** Returns what the pause writes, after all refusals. */
  public PauseContent content(Findings all) throws IOException, InterruptedException {
    List<Engine> whole =
        engines.values().stream().filter(engine -> all.writes(engine.fullPath())).toList();
    List<PauseContent> parts =
        new ArrayList<>(List.of(new PauseContent(whole, Set.of(), Map.of(), List.of(), List.of())));
    items.forEach((path, item) -> {
      if (all.writes(path)) {
        parts.add(item);
      }
    });
    for (IdentityPlanner planner : identities) {
      planner.mergedItems(all).forEach(item -> parts.add(PauseContent.of(item, List.of())));
    }
    return PauseContent.join(parts);
  }

  /** Leaves out the cluster's data. */
  @Override
  public String toString() {
    return "part of a pause";
  }
}
