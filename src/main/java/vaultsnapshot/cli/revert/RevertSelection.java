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
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.FullPath;

/** What the {@code undo} command that reverts a run selects. */
public record RevertSelection(String namespace, List<PlannedChange> changes) {
  /**
   * Ends each line of the run's {@code --paths} file. {@code undo} accepts that such a path matches
   * no change, and reverts a run if all lines have it.
   */
  public static final String MARK = "  # written or attempted";

  RevertSelection only(Set<FullPath> written) {
    return new RevertSelection(
        namespace, changes.stream().filter(change -> written.contains(change.path())).toList());
  }

  boolean replacesData() {
    return new Plan(changes, List.of(), List.of(), 0).replacesData();
  }

  /**
   * Returns the recovered mounts for which the run moved another aside. {@code undo} keeps them, so
   * they block the way back.
   */
  List<String> mountsInTheWay() {
    return changes.stream()
        .filter(change -> change.has(SideEffect.MOVES_MOUNT_ASIDE))
        .map(change -> SafeText.word(change.path().typedIn(namespace)))
        .toList();
  }

  /**
   * Returns the recovered PKI issuers and keys that took another one's name. Unlike a transit key,
   * they have IDs, so {@code undo} keeps them as added items.
   */
  List<String> namesInTheWay() {
    return changes.stream()
        .filter(change -> change.has(SideEffect.RENAMES_KEY))
        .map(change -> change.path().typedIn(namespace))
        .filter(path -> path.matches(".*/(issuer|key)/[^/]+"))
        .map(SafeText::word)
        .toList();
  }

  List<String> lines() {
    return changes.stream()
        .flatMap(change -> change.writtenPaths().stream())
        .filter(path -> path.text().startsWith(FullPath.prefixOf(namespace)))
        .distinct()
        .sorted()
        .map(path -> "~ " + Printable.shellWord(path.typedIn(namespace)) + MARK)
        .toList();
  }

  /**
   * Returns the command. Without the second snapshot, it keeps the current credentials, because
   * someone may have rotated them since the run.
   */
  CliCommand command(Path before, Optional<Path> after, Path pathFile) {
    return new SuggestedUndo(
            before.toString(),
            after.map(Path::toString),
            typeable(change -> change.replacesData() && change.has(SideEffect.UNRECOGNIZED_RECORD)),
            typeable(change ->
                after.isPresent()
                    && change.sideEffects().anyMatch(SideEffect::replacesCredentials)),
            /* exact= */ false,
            Exclusions.NONE,
            /* hasPathFile= */ true)
        .withOptions(List.of("--paths", pathFile.toString()));
  }

  private Set<FullPath> typeable(Predicate<PlannedChange> isWanted) {
    return changes.stream()
        .filter(isWanted)
        .map(change -> change.writtenPaths().getFirst())
        .filter(path -> new CommandWords(namespace).path(path).toList().isPresent())
        .collect(Collectors.toSet());
  }
}
