package vaultsnapshot.cli.revert;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.advice.CliCommand;
import vaultsnapshot.cli.advice.CommandWords;
import vaultsnapshot.cli.advice.ShellText;
import vaultsnapshot.cli.context.VaultPathConverter;
import vaultsnapshot.cli.plan.suggest.Exclusions;
import vaultsnapshot.cli.plan.suggest.SuggestedUndo;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.text.Amounts;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.plan.Plan;
import vaultsnapshot.recovery.plan.PlannedChange;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.undo.UndoLimitations;

/** The changes of a run, and the {@code undo} command that reverts them. */
public record RevertSelection(String namespace, List<PlannedChange> changes) {
  /**
   * Marks each line that a run writes to its {@code --paths} file. For a marked line, {@code undo}
   * doesn't complain if the path has no change. If all lines are marked, {@code undo} knows that it
   * is reverting a run.
   */
  public static final String REVERT_MARKER = "  # written or attempted";

  /** The size of the largest file that {@code --paths} reads. */
  public static final int MAX_PATHS_FILE_BYTES = 16 << 20;

  RevertSelection limitedTo(Set<FullPath> writtenPaths) {
    return new RevertSelection(
        namespace,
        changes.stream().filter(change -> writtenPaths.contains(change.path())).toList());
  }

  boolean mayLoseData() {
    return new Plan(changes, List.of(), List.of(), 0).mayLoseData();
  }

  /** Returns "To revert this run", continued with what the user must do by hand first. */
  String undoIntroduction(boolean hasAfterSnapshot) {
    // Undo doesn't delete a recovered mount, issuer or key. If that took another one's path or
    // name, the user must free it first.
    List<String> mounts = quotedPathsOf(UndoLimitations::movesMountAside);
    List<String> items = quotedPathsOf(UndoLimitations::takesPkiName);
    List<String> steps = new ArrayList<>();
    if (!mounts.isEmpty()) {
      steps.add("move %s to another path".formatted(String.join(" and ", mounts)));
    }
    if (!items.isEmpty()) {
      steps.add("rename " + String.join(" and ", items));
    }
    return RevertInstructions.UNDO_INTRODUCTION
        + (hasAfterSnapshot ? "" : ", and also any later edits at its paths")
        + unlistedPathsAdvice()
        + (steps.isEmpty() ? ":" : ", first %s, and then run:".formatted(String.join(", ", steps)));
  }

  private List<String> quotedPathsOf(Predicate<PlannedChange> condition) {
    return changes.stream()
        .filter(condition)
        .map(change -> ShellText.quote(change.path().relativeTo(namespace)))
        .toList();
  }

  /**
   * Returns lines in the format of {@code diff}, where {@code ~} marks a changed path. Leaves out
   * the paths that {@code undo} would refuse, and fails if it would still refuse the file.
   */
  String pathFileText() throws ExplainedException {
    String text =
        writtenPaths()
            .filter(RevertSelection::canBeListed)
            .map(path -> "~ " + TerminalText.shellQuote(path) + REVERT_MARKER)
            .collect(Collectors.joining("\n"));
    if (text.isEmpty() || text.getBytes(StandardCharsets.UTF_8).length > MAX_PATHS_FILE_BYTES) {
      throw new ExplainedException("The paths exceed the limits of a --paths file");
    }
    return text;
  }

  private Stream<String> writtenPaths() {
    return changes.stream()
        .flatMap(change -> change.pathsToWrite().stream())
        .filter(path -> path.text().startsWith(FullPath.namespacePrefix(namespace)))
        .distinct()
        .sorted()
        .map(path -> path.relativeTo(namespace));
  }

  private static boolean canBeListed(String path) {
    return VaultPathConverter.findProblem(path).isEmpty();
  }

  private String unlistedPathsAdvice() {
    long count = writtenPaths().filter(path -> !canBeListed(path)).count();
    return count == 0
        ? ""
        : " (for %s too long to list, add --path with a parent path)"
            .formatted(Amounts.pluralize(count, "path"));
  }

  /**
   * Also passes unrecognized records as {@code --path}, or {@code undo} would skip them. Without
   * {@code afterSnapshot}, it keeps the current credentials, which may have been rotated since.
   */
  CliCommand undoCommand(Path beforeSnapshot, Optional<Path> afterSnapshot, Path pathFile) {
    Set<FullPath> explicitPaths = typeablePathsOf(UndoLimitations::needsExactPath);
    Set<FullPath> oldCredentials =
        afterSnapshot.isPresent()
            ? typeablePathsOf(UndoLimitations::needsOldCredentialsFlag)
            : Set.of();
    return new SuggestedUndo(
            beforeSnapshot.toString(),
            afterSnapshot.map(Path::toString),
            explicitPaths,
            oldCredentials,
            /* isExact= */ false,
            Exclusions.NONE,
            /* hasPathFile= */ true)
        .withOptions(List.of("--paths", pathFile.toString()));
  }

  /** Leaves out a path that can't be typed, because the command couldn't be printed with it. */
  private Set<FullPath> typeablePathsOf(Predicate<PlannedChange> condition) {
    return changes.stream()
        .filter(condition)
        .map(change -> change.pathsToWrite().getFirst())
        .filter(path -> new CommandWords(namespace).addPath(path).toListIfUnambiguous().isPresent())
        .collect(Collectors.toSet());
  }
}
