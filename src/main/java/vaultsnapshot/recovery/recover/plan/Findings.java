package vaultsnapshot.recovery.recover.plan;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.Folders;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.references.ReferenceChange;

/**
 * What one step of the planner has found out, or several steps together. Paths are complete.
 *
 * @param decisions what happens to each item that differs
 * @param references what writing each item would do to IDs
 * @param same the number of items that Vault already has
 * @param found the typed paths that match something in the snapshot
 * @param usedExclusions those of {@code --exclude} that do
 */
public record Findings(
    Map<String, Decision> decisions,
    Map<String, ReferenceChange> references,
    int same,
    Set<String> found,
    Set<String> usedExclusions) {
  public static final Findings NONE = new Findings(Map.of(), Map.of(), 0, Set.of(), Set.of());

  /** Adds those of a later step. Where both have decided about an item, the later one counts. */
  public Findings plus(Findings later) {
    return new Findings(
        joined(decisions, later.decisions),
        joined(references, later.references),
        same + later.same,
        joined(found, later.found),
        joined(usedExclusions, later.usedExclusions));
  }

  /** Refuses some items, also if they were planned before. */
  public Findings refusing(Map<String, String> reasons) {
    Map<String, Decision> changed = new TreeMap<>(decisions);
    reasons.forEach((path, reason) -> changed.put(path, Decision.refusal(reason)));
    return with(changed);
  }

  /** Adds texts to what the plan says about some items. */
  public Findings amending(
      Map<String, List<String>> texts, BiFunction<Difference, List<String>, Difference> add) {
    Map<String, Decision> changed = new TreeMap<>(decisions);
    texts.forEach((path, more) -> {
      Decision before =
          decisions.getOrDefault(path, new Decision(Decision.Action.NONE, Difference.SAME));
      if (before.promisesItem()) {
        changed.put(path, new Decision(before.action(), add.apply(before.difference(), more)));
      }
    });
    return with(changed);
  }

  /** Forgets the items of engines that come back as a whole. */
  public Findings withoutFolders(Set<String> folders) {
    Map<String, Decision> rest = new TreeMap<>(decisions);
    rest.keySet().removeIf(path -> folders.stream().anyMatch(path::startsWith));
    return with(rest);
  }

  private Findings with(Map<String, Decision> others) {
    return new Findings(
        Collections.unmodifiableMap(others), references, same, found, usedExclusions);
  }

  public boolean writes(String path) {
    Decision decision = decisions.get(path);
    return decision != null && decision.writes();
  }

  public boolean writesIn(String folder) {
    return decisions.keySet().stream().anyMatch(path -> path.startsWith(folder) && writes(path));
  }

  /** Returns what the planned writes do to IDs. */
  public Map<String, ReferenceChange> referencesOfWrites() {
    Map<String, ReferenceChange> written = new HashMap<>(references);
    written.keySet().removeIf(path -> !writes(path));
    return written;
  }

  public boolean isFound(WantedPath path) {
    return found.contains(path.path());
  }

  /** Returns an exclusion that matches nothing, although the snapshot has its folder. */
  public Optional<String> findUnusedExclusion(Selection selection) {
    return selection.excluded().stream()
        .filter(path -> !usedExclusions.contains(path))
        .filter(path -> Folders.upFrom(path).stream().anyMatch(found::contains))
        .sorted()
        .findFirst();
  }

  public static <T> Map<String, T> joined(Map<String, T> earlier, Map<String, T> later) {
    Map<String, T> all = new TreeMap<>(earlier);
    all.putAll(later);
    return Collections.unmodifiableMap(all);
  }

  public static Set<String> joined(Set<String> some, Set<String> others) {
    return Stream.concat(some.stream(), others.stream()).collect(Collectors.toUnmodifiableSet());
  }
}
