package vaultsnapshot.cli.terminal;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/**
 * What a command remembers in order to keep its output short: its {@link OutputMode}, what the user
 * already knows and needn't read again, and the lines that it prints later, in a plan's header or
 * details. It also has the secrets that must not be printed.
 */
public final class OutputState {
  private OutputMode outputMode = OutputMode.FULL;
  private final ArgumentRedactor redactor = new ArgumentRedactor(List.of());

  // What the user already knows
  private List<String> typedArguments = List.of();
  private Optional<CommandSpec> parsedCommand = Optional.empty();
  private final Set<String> verifiedKeyIds = new HashSet<>();
  private final Set<String> printedWarnings = new HashSet<>();

  // The lines that are deferred
  private final List<String> headerLines = new ArrayList<>();
  private final List<String> deferredDetails = new ArrayList<>();

  /** Switches to compact output, which doesn't repeat the values in the command line. */
  public synchronized void makeCompact() {
    outputMode = OutputMode.COMPACT;
  }

  public synchronized void setTypedArguments(List<String> commandLine) {
    typedArguments = List.copyOf(commandLine);
  }

  /** Returns the command line, in which each {@code @FILE} is still one word. */
  public synchronized List<String> typedArguments() {
    return typedArguments;
  }

  public synchronized void setParsedCommand(CommandSpec command) {
    parsedCommand = Optional.of(command);
  }

  /** Returns the running command, so that a hint can repeat it with other options. */
  public synchronized Optional<CommandSpec> parsedCommand() {
    return parsedCommand;
  }

  public synchronized OutputMode outputMode() {
    return outputMode;
  }

  /** Returns the redactor of standard error and the status line. */
  public ArgumentRedactor redactor() {
    return redactor;
  }

  /** Returns whether the output is compact, and the user typed the value as an argument. */
  public synchronized boolean isInCommandLine(String value) {
    return outputMode == OutputMode.COMPACT
        && typedArguments.stream()
            .anyMatch(word -> word.equals(value) || word.endsWith("=" + value));
  }

  /** Records that the running cluster, or its earlier snapshots, have this seal key. */
  public synchronized void markSealKeyVerified(String keyId) {
    verifiedKeyIds.add(keyId);
  }

  /** A text that names an unchecked key is always shown, because it can reveal a forgery. */
  public synchronized TextKind textKindForSealKey(String name) {
    // AwsKms announces a key with these words.
    return verifiedKeyIds.stream().anyMatch(id -> name.equals("KMS key " + id))
        ? TextKind.EXPLANATION
        : TextKind.ESSENTIAL;
  }

  /** Records a warning, so that it is printed only once. Returns false if it is a repetition. */
  public synchronized boolean markPrintedIfNew(String line) {
    return printedWarnings.add(line);
  }

  public synchronized Set<String> printedWarnings() {
    return Set.copyOf(printedWarnings);
  }

  /** Defers a line that names a snapshot until the next output, unless a plan's header has it. */
  public synchronized void addHeaderLine(String line) {
    headerLines.add(line);
  }

  public synchronized List<String> drainHeaderLines() {
    List<String> drainedLines = List.copyOf(headerLines);
    headerLines.clear();
    return drainedLines;
  }

  /** Defers a line until the user asks for {@code [d]etails} at the prompt. */
  public synchronized void addDetail(String line) {
    deferredDetails.add(line);
  }

  public synchronized List<String> deferredDetails() {
    return List.copyOf(deferredDetails);
  }
}
