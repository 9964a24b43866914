package vaultsnapshot.cli.revert;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.Problems;

/**
 * How to revert a run, for the terminal and for {@code revert.txt}.
 *
 * @param otherAccess the paths of created access for which no step has a command
 */
record RevertInstructions(List<RevertStep> steps, List<String> otherAccess) {
  static final String CLUSTER = "Cluster ID: ";
  static final String STARTED = "Started: ";

  /** Begins the introduction of the {@code undo} command. */
  static final String TO_REVERT = "To revert this run";

  private static final int MAX_SHOWN = 3;

  RevertInstructions {
    steps = steps.stream().filter(step -> !step.commands().isEmpty()).toList();
  }

  boolean hasCommands() {
    return !steps.isEmpty();
  }

  /** Returns the paragraphs to print. Long lists are shortened only if the file has them. */
  List<String> forTerminal(boolean isSaved) {
    return paragraphs(isSaved ? MAX_SHOWN : Integer.MAX_VALUE, Problems.firstOf(otherAccess, ", "));
  }

  List<String> forFile() {
    return paragraphs(Integer.MAX_VALUE, String.join(", ", otherAccess));
  }

  private List<String> paragraphs(int maxCommands, String accessPaths) {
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
    if (!otherAccess.isEmpty()) {
      paragraphs.add(
          "If this run was a mistake, review the access that it created. Deleting it can lift a denial: "
              + accessPaths);
    }
    return paragraphs;
  }
}
