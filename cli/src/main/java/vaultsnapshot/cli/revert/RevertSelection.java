package vaultsnapshot.cli.revert;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.cli.advice.CliCommand;
import vaultsnapshot.cli.advice.CommandWords;
import vaultsnapshot.cli.advice.SafeText;
import vaultsnapshot.cli.plan.suggest.Exclusions;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.undo.UndoLimitations;

/** What the {@code undo} command that reverts a run selects. */
public record RevertSelection(String namespace, List<PlannedChange> changes) {
  /**
   * Ends each line of the run's {@code --paths} file. {@code undo} accepts that such a path matches
   * no change, and reverts a run if all lines have it.
   */
  public static final String REVERT_LINE_SUFFIX = "  # written or attempted";

  RevertSelection limitedTo(Set<FullPath> writtenPaths) {
    return new RevertSelection(
        namespace,
        changes.stream().filter(change -> writtenPaths.contains(change.path())).toList());
  }

  boolean replacesData() {
    return new Plan(changes, List.of(), List.of(), 0).replacesData();
  }

  List<String> mountsBlockingUndo() {
    return quotedPathsOf(UndoLimitations::movesMountAside);
  }

  List<String> namesBlockingUndo() {
    return quotedPathsOf(UndoLimitations::takesAnotherItemsName);
  }

  private List<String> quotedPathsOf(Predicate<PlannedChange> isWanted) {
    return changes.stream()
        .filter(isWanted)
        .map(change -> SafeText.quote(change.path().relativeTo(namespace)))
        .toList();
  }

  List<String> pathFileLines() {
    return changes.stream()
        .flatMap(change -> change.writtenPaths().stream())
        .filter(path -> path.text().startsWith(FullPath.namespacePrefix(namespace)))
        .distinct()
        .sorted()
        .map(path -> "~ " + Printable.shellWord(path.relativeTo(namespace)) + REVERT_LINE_SUFFIX)
        .toList();
  }

  /**
   * Returns the command. Without the second snapshot, it keeps the current credentials, because
   * someone may have rotated them since the run.
   */
  CliCommand undoCommand(Path beforeSnapshot, Optional<Path> afterSnapshot, Path pathFile) {
    return new SuggestedUndo(
            beforeSnapshot.toString(),
            afterSnapshot.map(Path::toString),
            commandLinePathsOf(UndoLimitations::needsExactPath),
            commandLinePathsOf(
                change -> afterSnapshot.isPresent() && UndoLimitations.needsOldCredentials(change)),
            /* isExact= */ false,
            Exclusions.NONE,
            /* hasPathFile= */ true)
        .withOptions(List.of("--paths", pathFile.toString()));
  }

  private Set<FullPath> commandLinePathsOf(Predicate<PlannedChange> isWanted) {
    return changes.stream()
        .filter(isWanted)
        .map(change -> change.writtenPaths().getFirst())
        .filter(path -> new CommandWords(namespace).addPath(path).toListIfTypeable().isPresent())
        .collect(Collectors.toSet());
  }
}
