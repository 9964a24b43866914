package vaultsnapshot.recovery.snapshot.edit;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import vaultsnapshot.core.text.Printable;

/** Lists everything that won't work in the target as it did in the source cluster. */
public final class RewriteReport {
  private final Map<String, Set<String>> wider = new TreeMap<>();
  private final Map<String, Set<String>> needs = new TreeMap<>();
  private final Map<String, Set<String>> leftOut = new TreeMap<>();
  private final Map<String, Set<String>> tasks = new TreeMap<>();
  private final Map<String, Set<String>> converted = new TreeMap<>();
  private final Set<String> refusedPolicies = new TreeSet<>();

  /** Reports an item that grants more access in the target than in the source cluster. */
  void addWider(String reason, String path) {
    wider.computeIfAbsent(reason, _ -> new TreeSet<>()).add(path);
  }

  /** Reports an item that needs something outside the snapshot, such as a file on each node. */
  void addNeed(String need, String path) {
    needs.computeIfAbsent(need, _ -> new TreeSet<>()).add(path);
  }

  /** Reports data that isn't restored to the target. */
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

  /** Like {@link #addTask}, for a policy that the target can't read. */
  void addRefusedPolicy(String task, String path) {
    addTask(task, path);
    refusedPolicies.add(path);
  }

  /** Returns the paths of the policies that {@link #tasks} tells the user to write again. */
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

  /** Returns a line for each reason, with all its paths. */
  public List<String> leftOut() {
    return lines(leftOut);
  }

  /** Returns a line for each task, with all its paths. */
  public List<String> tasks() {
    return lines(tasks);
  }

  private static List<String> lines(Map<String, Set<String>> paths) {
    return paths.entrySet().stream()
        .map(group -> Printable.line(group.getKey() + ": " + String.join(", ", group.getValue())))
        .toList();
  }
}
