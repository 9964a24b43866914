package vaultsnapshot.recovery.snapshot.edit;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import vaultsnapshot.core.text.TerminalText;

/** Lists what a snapshot's rewrite drops, converts or leaves to the user, one line per reason. */
public final class RewriteReport {
  private final Map<String, Set<String>> widenedAccess = new TreeMap<>();
  private final Map<String, Set<String>> prerequisites = new TreeMap<>();
  private final Map<String, Set<String>> skipped = new TreeMap<>();
  private final Map<String, Set<String>> manualSteps = new TreeMap<>();
  private final Map<String, Set<String>> conversions = new TreeMap<>();
  private final Set<String> unparsablePolicies = new TreeSet<>();

  /** Reports an item that grants more access in the target cluster than in the source cluster. */
  void addWidenedAccess(String reason, String path) {
    widenedAccess.computeIfAbsent(reason, _ -> new TreeSet<>()).add(path);
  }

  /** Reports an item that needs something outside the snapshot, such as a file on each node. */
  void addPrerequisite(String requirement, String path) {
    prerequisites.computeIfAbsent(requirement, _ -> new TreeSet<>()).add(path);
  }

  void addSkipped(String reason, String path) {
    skipped.computeIfAbsent(reason, _ -> new TreeSet<>()).add(path);
  }

  /** Reports an item that is restored, but works only after a manual step. */
  void addManualStep(String task, String path) {
    manualSteps.computeIfAbsent(task, _ -> new TreeSet<>()).add(path);
  }

  void addConversion(String change, String path) {
    conversions.computeIfAbsent(change, _ -> new TreeSet<>()).add(path);
  }

  void addUnparsablePolicy(String task, String path) {
    addManualStep(task, path);
    unparsablePolicies.add(path);
  }

  /** Returns paths, unlike the other getters, which return formatted lines. */
  public Set<String> unparsablePolicies() {
    return unparsablePolicies;
  }

  public List<String> widenedAccess() {
    return lines(widenedAccess);
  }

  public List<String> conversions() {
    return lines(conversions);
  }

  public List<String> prerequisites() {
    return lines(prerequisites);
  }

  public List<String> skipped() {
    return lines(skipped);
  }

  public List<String> manualSteps() {
    return lines(manualSteps);
  }

  private static List<String> lines(Map<String, Set<String>> pathsByHeading) {
    return pathsByHeading.entrySet().stream()
        .map(group ->
            TerminalText.escapeLine(group.getKey() + ": " + String.join(", ", group.getValue())))
        .toList();
  }
}
