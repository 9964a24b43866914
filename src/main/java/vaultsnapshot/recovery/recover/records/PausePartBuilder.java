package vaultsnapshot.recovery.recover.records;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import vaultsnapshot.recovery.recover.plan.FindingsBuilder;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.pause.PauseContent;
import vaultsnapshot.recovery.write.references.ReferenceChange;

/** Collects the {@link PausePart} of one step. */
final class PausePartBuilder {
  final FindingsBuilder findings;
  final Map<String, Engine> engines = new HashMap<>();
  final Map<String, String> obstacles = new HashMap<>();
  final Map<String, PauseContent> items = new HashMap<>();
  final List<IdentityPlanner> identities = new ArrayList<>();
  private final Set<String> compared;
  private final Set<String> insteadOfApi = new HashSet<>();

  PausePartBuilder(PausePlanner planner, PausePart earlier) {
    this.findings = new FindingsBuilder(planner.request, earlier.findings(), planner.onCompared);
    this.compared = new HashSet<>(earlier.compared());
  }

  /** Returns whether this step or an earlier one has decided about an item. */
  boolean hasCompared(String path) {
    return compared.contains(path);
  }

  void markCompared(String path) {
    compared.add(path);
  }

  void refuse(String path, String reason) {
    markCompared(path);
    findings.refuse(path, reason);
  }

  /**
   * @param hasApi whether the API would have written it, had the run not paused
   */
  void add(
      String path,
      Difference difference,
      boolean isNamed,
      ReferenceChange references,
      boolean hasApi) {
    markCompared(path);
    findings.add(path, difference, isNamed, references);
    if (hasApi) {
      insteadOfApi.add(path);
    }
  }

  PausePart build() {
    return new PausePart(
        findings.build(),
        Set.copyOf(compared),
        Set.copyOf(insteadOfApi),
        Map.copyOf(engines),
        Map.copyOf(obstacles),
        Map.copyOf(items),
        List.copyOf(identities));
  }
}
