package vaultsnapshot.recovery.snapshot.edit;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import vaultsnapshot.core.text.Printable;

/**
 * Lists everything that won't work in the target cluster as it did in the source cluster, after a
 * snapshot is rewritten for a restore.
 */
public final class RewriteReport {
  private final Map<String, Set<String>> wider = new TreeMap<>();
  private final Map<String, Set<String>> needs = new TreeMap<>();
  private final Map<String, Set<String>> leftOut = new TreeMap<>();
  private final Map<String, Set<String>> tasks = new TreeMap<>();
  private final Map<String, Set<String>> converted = new TreeMap<>();
  private final Set<String> refusedPolicies = new TreeSet<>();

  /** Reports an item that grants more access in the target cluster than in the source cluster. */
  void addWider(String reason, String path) {
    wider.computeIfAbsent(reason, _ -> new TreeSet<>()).add(path);
  }

  /** Reports an item that needs something outside the snapshot, such as a file on each node. */
  void addNeed(String need, String path) {
    needs.computeIfAbsent(need, _ -> new TreeSet<>()).add(path);
  }

  /** Reports data or a setting that the target cluster doesn't get. */
  void addLeftOut(String reason, String path) {
    leftOut.computeIfAbsent(reason, _ -> new TreeSet<>()).add(path);
  }

  /** Reports an item that is restored, but works only after a manual step. */
  void addTask(String task, String path) {
    tasks.computeIfAbsent(task, _ -> new TreeSet<>()).add(path);
  }

  /** Reports an item whose settings were converted, so that it works as before. */
  void addConverted(String change, String path) {
    converted.computeIfAbsent(change, _ -> new TreeSet<>()).add(path);
  }

  /**
   * Reports an ACL policy that the target cluster can't parse, with the manual step that fixes it.
   */
  void addRefusedPolicy(String task, String path) {
    addTask(task, path);
    refusedPolicies.add(path);
  }

  /**
   * Returns the paths of the ACL policies that the target cluster can't parse, and that the user
   * must rewrite.
   */
  public Set<String> refusedPolicies() {
    return refusedPolicies;
  }

  public List<String> wider() {
    return lines(wider);
  }

  public List<String> converted() {
    return lines(converted);
  }

  public List<String> needs() {
    return lines(needs);
  }

  /** Returns one line for each reason why data isn't restored, with all affected paths. */
  public List<String> leftOut() {
    return lines(leftOut);
  }

  /** Returns one line for each manual step that the user must take, with all affected paths. */
  public List<String> tasks() {
    return lines(tasks);
  }

  private static List<String> lines(Map<String, Set<String>> paths) {
    return paths.entrySet().stream()
        .map(group -> Printable.line(group.getKey() + ": " + String.join(", ", group.getValue())))
        .toList();
  }
}
