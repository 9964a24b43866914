package vaultsnapshot.cli.terminal;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A command's {@link OutputMode}, and the texts that are waiting for a plan's header or details.
 */
public final class OutputState {
  private final List<String> snapshotLines = new ArrayList<>();
  private final List<String> details = new ArrayList<>();
  private final Set<String> checkedKeyIds = new HashSet<>();
  private final Set<String> printedWarnings = new HashSet<>();
  private OutputMode outputMode = OutputMode.COMPLETE;
  private List<String> typedArguments = List.of();

  public synchronized void makeCompact(List<String> commandLine) {
    outputMode = OutputMode.COMPACT;
    typedArguments = List.copyOf(commandLine);
  }

  public synchronized OutputMode outputMode() {
    return outputMode;
  }

  public synchronized boolean wasTyped(String value) {
    return typedArguments.stream()
        .anyMatch(word -> word.equals(value) || word.endsWith("=" + value));
  }

  /** Records that the running cluster, or its earlier snapshots, have this seal key. */
  public synchronized void markKeyChecked(String keyId) {
    checkedKeyIds.add(keyId);
  }

  /** Returns the kind of a text that names a seal key. An unchecked key can reveal a forgery. */
  public synchronized TextKind textKindForSealKey(String name) {
    return checkedKeyIds.stream().anyMatch(id -> name.equals("KMS key " + id))
        ? TextKind.EXPLANATION
        : TextKind.ESSENTIAL;
  }

  public synchronized boolean recordWarningIfNew(String line) {
    return printedWarnings.add(line);
  }

  /** Records a warning that is on the screen, so that a plan doesn't repeat it. */
  public synchronized void recordWarning(String line) {
    printedWarnings.add(line);
  }

  public synchronized Set<String> printedWarnings() {
    return Set.copyOf(printedWarnings);
  }

  public synchronized void addSnapshotLine(String line) {
    snapshotLines.add(line);
  }

  /** Removes and returns the lines about snapshots that no header has named yet. */
  public synchronized List<String> drainSnapshotLines() {
    List<String> drainedLines = List.copyOf(snapshotLines);
    snapshotLines.clear();
    return drainedLines;
  }

  public synchronized void addDetail(String line) {
    details.add(line);
  }

  public synchronized List<String> details() {
    return List.copyOf(details);
  }
}
