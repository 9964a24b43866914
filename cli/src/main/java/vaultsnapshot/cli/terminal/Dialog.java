package vaultsnapshot.cli.terminal;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A command's {@link Placement}, and the texts that are waiting for a plan's header or details. */
public final class Dialog {
  private final List<String> sources = new ArrayList<>();
  private final List<String> details = new ArrayList<>();
  private final Set<String> checkedKeys = new HashSet<>();
  private final Set<String> mentioned = new HashSet<>();
  private Placement placement = Placement.COMPLETE;
  private List<String> arguments = List.of();

  Dialog() {}

  synchronized void makeCompact(List<String> typed) {
    placement = Placement.COMPACT;
    arguments = List.copyOf(typed);
  }

  public synchronized Placement placement() {
    return placement;
  }

  public synchronized boolean wasTyped(String value) {
    return arguments.stream().anyMatch(word -> word.equals(value) || word.endsWith("=" + value));
  }

  /** Records that the running cluster, or its earlier snapshots, have this seal key. */
  public synchronized void keyIsChecked(String keyId) {
    checkedKeys.add(keyId);
  }

  /** Returns the kind of a text that names a seal key. An unchecked key can reveal a forgery. */
  public synchronized TextKind kindOfKey(String name) {
    return checkedKeys.stream().anyMatch(id -> name.equals("KMS key " + id))
        ? TextKind.EXPLANATION
        : TextKind.CONSEQUENCE;
  }

  synchronized boolean isFirstMention(String line) {
    return mentioned.add(line);
  }

  /** Records a warning that is on the screen, so that a plan doesn't repeat it. */
  public synchronized void mention(String line) {
    mentioned.add(line);
  }

  public synchronized Set<String> mentioned() {
    return Set.copyOf(mentioned);
  }

  synchronized void addSource(String line) {
    sources.add(line);
  }

  /** Removes and returns the lines about snapshots that no header has named yet. */
  public synchronized List<String> takeSources() {
    List<String> taken = List.copyOf(sources);
    sources.clear();
    return taken;
  }

  synchronized void addDetail(String line) {
    details.add(line);
  }

  public synchronized List<String> details() {
    return List.copyOf(details);
  }
}
