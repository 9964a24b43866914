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
 * @param secretsToRevertByHand the overwritten KV secrets for which no step has a command, with
 *     their former versions
 * @param accessToReview the created access for which no step has a command
 * @param createdPaths the other created items and mounts, which no step deletes
 */
record RevertInstructions(
    List<RevertStep> steps,
    List<String> secretsToRevertByHand,
    List<CreatedAccess> accessToReview,
    List<String> createdPaths) {
  // EarlierRuns finds its values in revert.txt by these texts.
  static final String CLUSTER_ID_LABEL = "Cluster ID: ";
  static final String STARTED_LABEL = "Started: ";
  static final String PATHS_LABEL = "Planned paths: ";
  static final String UNDO_INTRODUCTION = "To revert this run";

  private static final int MAX_COMMANDS_SHOWN = 3;

  /** A created item that grants access. If {@code mayDeny}, deleting it can lift a deny rule. */
  record CreatedAccess(String path, boolean mayDeny) {}

  RevertInstructions {
    steps = steps.stream().filter(step -> !step.commands().isEmpty()).toList();
  }

  boolean isWorthSaving() {
    return !steps.isEmpty() || !secretsToRevertByHand.isEmpty();
  }

  /** Returns the paragraphs to print. Commands are omitted only if the file has them. */
  List<String> forTerminal(boolean isSaved) {
    return paragraphs(
        isSaved ? MAX_COMMANDS_SHOWN : Integer.MAX_VALUE,
        paths -> InputProblems.joinFirstTen(paths, ", "));
  }

  List<String> forFile() {
    return Stream.concat(
            steps.stream().flatMap(step -> step.fileNotes().stream()),
            paragraphs(Integer.MAX_VALUE, paths -> String.join(", ", paths)).stream())
        .toList();
  }

  private List<String> paragraphs(int maxCommands, Function<List<String>, String> joinPaths) {
    List<String> paragraphs = new ArrayList<>();
    for (RevertStep step : steps) {
      int omittedCount = step.commands().size() - maxCommands;
      paragraphs.add(
          step.introduction()
              + step.commands().stream().limit(maxCommands).collect(Collectors.joining())
              + (omittedCount > 0
                  ? "\n%s has %d more.".formatted(RunDirectory.INSTRUCTIONS_FILE_NAME, omittedCount)
                  : ""));
    }
    if (!secretsToRevertByHand.isEmpty()) {
      paragraphs.add(
          "These secrets have no rollback command. If this run changed them by mistake, write their former versions back by hand: "
              + joinPaths.apply(secretsToRevertByHand));
    }
    // Say what a revert leaves behind only if there is a way to revert. New access is a risk in
    // itself, and is always listed.
    if (!createdPaths.isEmpty() && isWorthSaving()) {
      paragraphs.add(
          "What this run created or undeleted stays after a revert. If the run was a mistake, review these paths: "
              + joinPaths.apply(createdPaths));
    }
    if (!accessToReview.isEmpty()) {
      paragraphs.add(accessParagraph(joinPaths));
    }
    return paragraphs;
  }

  private String accessParagraph(Function<List<String>, String> joinPaths) {
    List<String> granting = accessPaths(/* mayDeny= */ false);
    List<String> denying = accessPaths(/* mayDeny= */ true);
    String text = "If this run was a mistake, review the access that it created";
    if (granting.isEmpty()) {
      return text + ". Deleting it can lift a denial: " + joinPaths.apply(denying);
    }
    text += ": " + joinPaths.apply(granting);
    return denying.isEmpty()
        ? text
        : text
            + ". Also review these, but deleting them can lift a denial: "
            + joinPaths.apply(denying);
  }

  private List<String> accessPaths(boolean mayDeny) {
    return accessToReview.stream()
        .filter(access -> access.mayDeny() == mayDeny)
        .map(CreatedAccess::path)
        .toList();
  }
}
