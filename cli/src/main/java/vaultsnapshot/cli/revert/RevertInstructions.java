package vaultsnapshot.cli.revert;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.InputProblems;

/**
 * How to revert a run, for the terminal and for {@code revert.txt}.
 *
 * @param secretsWithoutCommand the overwritten KV secrets for which no step has a command, with
 *     their former versions
 * @param accessWithoutCommand the created access for which no step has a command
 * @param created the other created items and mounts, which no step deletes
 */
record RevertInstructions(
    List<RevertStep> steps,
    List<String> secretsWithoutCommand,
    List<Access> accessWithoutCommand,
    List<String> created) {
  static final String CLUSTER = "Cluster ID: ";
  static final String STARTED = "Started: ";
  static final String PATHS = "Planned paths: ";

  /** Begins the introduction of the {@code undo} command. */
  static final String TO_REVERT = "To revert this run";

  private static final int MAX_SHOWN = 3;

  record Access(String path, boolean mayDeny) {}

  RevertInstructions {
    steps = steps.stream().filter(step -> !step.commands().isEmpty()).toList();
  }

  boolean isWorthSaving() {
    return !steps.isEmpty() || !secretsWithoutCommand.isEmpty();
  }

  /** Returns the paragraphs to print. Commands are omitted only if the file has them. */
  List<String> forTerminal(boolean isSaved) {
    return paragraphs(
        isSaved ? MAX_SHOWN : Integer.MAX_VALUE, paths -> InputProblems.joinFirstTen(paths, ", "));
  }

  List<String> forFile() {
    return Stream.concat(
            steps.stream().flatMap(step -> step.fileNotes().stream()),
            paragraphs(Integer.MAX_VALUE, paths -> String.join(", ", paths)).stream())
        .toList();
  }

  private List<String> paragraphs(int maxCommands, Function<List<String>, String> list) {
    List<String> paragraphs = new ArrayList<>();
    for (RevertStep step : steps) {
      int omitted = step.commands().size() - maxCommands;
      paragraphs.add(
          step.introduction()
              + step.commands().stream().limit(maxCommands).collect(Collectors.joining())
              + (omitted > 0
                  ? "\n%s has %d more.".formatted(RunDirectory.INSTRUCTIONS, omitted)
                  : ""));
    }
    if (!secretsWithoutCommand.isEmpty()) {
      paragraphs.add(
          "These secrets have no rollback command. If this run changed them by mistake, write their former versions back by hand: "
              + list.apply(secretsWithoutCommand));
    }
    // Without other instructions, nothing suggests that the run can be reverted.
    if (!created.isEmpty() && isWorthSaving()) {
      paragraphs.add(
          "What this run created or undeleted stays after a revert. If the run was a mistake, review these paths: "
              + list.apply(created));
    }
    if (!accessWithoutCommand.isEmpty()) {
      List<String> granting = accessPaths(/* mayDeny= */ false);
      List<String> denying = accessPaths(/* mayDeny= */ true);
      paragraphs.add(
          "If this run was a mistake, review the access that it created"
              + (granting.isEmpty() ? "" : ": " + list.apply(granting))
              + (denying.isEmpty()
                  ? ""
                  : (granting.isEmpty()
                          ? ". Deleting it can lift a denial: "
                          : ". Also review these, but deleting them can lift a denial: ")
                      + list.apply(denying)));
    }
    return paragraphs;
  }

  private List<String> accessPaths(boolean mayDeny) {
    return accessWithoutCommand.stream()
        .filter(access -> access.mayDeny() == mayDeny)
        .map(Access::path)
        .toList();
  }
}
