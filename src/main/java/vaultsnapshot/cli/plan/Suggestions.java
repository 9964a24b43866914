package vaultsnapshot.cli.plan;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.SuggestedCommand.Flag;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * Writes the end of each sentence of advice in a plan, such as the part after "To replace it, ".
 * The end is a {@link SuggestedCommand} if one is known to work. Otherwise, it only names the
 * options and the snapshot.
 *
 * @param snapshot the argument that selects the snapshot with the wanted data
 * @param run the command that made the plan. It is unknown when {@code show} prints the record of a
 *     run
 * @param differing the sorted paths that an undo up to now would write, so that the command for one
 *     conflict can exclude the paths below it
 * @param canPick whether {@code undo} without times could list the bucket's snapshots on a terminal
 */
public record Suggestions(
    CommandRenderer commands,
    String snapshot,
    Optional<SuggestedCommand> run,
    List<FullPath> differing,
    boolean canPick) {

  public static Suggestions of(
      CommandRenderer commands, SuggestedCommand run, List<FullPath> differing, boolean canPick) {
    return new Suggestions(commands, run.snapshot(), Optional.of(run), differing, canPick);
  }

  String path(FullPath path) {
    return commands.path(path);
  }

  /** Returns the option once for each path. */
  String each(String option, Collection<FullPath> paths) {
    return paths.stream().map(path -> option + " " + path(path)).collect(Collectors.joining(" "));
  }

  /** Derives a command from the running one, and renders it. */
  Optional<String> command(Function<SuggestedCommand, Optional<SuggestedCommand>> derive) {
    return run.flatMap(derive).flatMap(commands::render);
  }

  private Optional<SuggestedUndo> asUndo() {
    return run.filter(SuggestedUndo.class::isInstance).map(SuggestedUndo.class::cast);
  }

  private Optional<SuggestedRecover> asRecover() {
    return run.filter(SuggestedRecover.class::isInstance).map(SuggestedRecover.class::cast);
  }

  boolean isCopy() {
    return asRecover().filter(SuggestedRecover::isCopy).isPresent();
  }

  private static String options(Flag... flags) {
    return Stream.of(flags).map(flag -> flag.option() + " ").collect(Collectors.joining());
  }

  String snapshotOption() {
    return "--snapshot " + SafeText.word(snapshot);
  }

  /** Without the snapshot, a second run of {@code recover} could read another one. */
  String adding(Flag flag) {
    return "add "
        + flag.option()
        + command(own -> own.again(flag))
            .map(":"::concat)
            .orElse(asRecover().isPresent() ? " " + snapshotOption() : ".");
  }

  /**
   * @param flags the options that the derived command has, for the sentence without it
   */
  String recover(Function<SuggestedCommand, Optional<SuggestedCommand>> derive, Flag... flags) {
    if (isCopy() && !Stream.of(flags).allMatch(Flag.OVERWRITE::equals)) {
      return "you need %sinstead of --to, which writes to the original path."
          .formatted(options(flags));
    }
    return command(derive)
        .map("run:"::concat)
        .orElseGet(() ->
            "run 'recover' for only that path, with %s%s%s"
                .formatted(isCopy() ? "--to and " : "", options(flags), snapshotOption()));
  }

  String recoverItems(List<FullPath> items, Flag... flags) {
    return recover(own -> own.recoverItems(items, flags), flags);
  }

  /** Recovers paths from another snapshot than the plan's. */
  String recoverFrom(String other, List<FullPath> items) {
    return new Suggestions(
            commands, other, asRecover().map(own -> own.from(other)), differing, canPick)
        .recoverItems(items);
  }

  /** Reverts the passwords and keys at these paths, and nothing else. */
  String oldCredentials(List<FullPath> paths) {
    return asUndo().isPresent()
        ? undo(paths, own -> own.withOldCredentials(paths))
        : recoverItems(paths, Flag.OVERWRITE, Flag.OLD_CREDENTIALS);
  }

  /** Unlike {@code recover}, {@code undo} can revert credentials in the same pause as all else. */
  Optional<String> undoWithOldCredentials(List<FullPath> paths) {
    return asUndo().flatMap(own -> own.withOldCredentials(paths).again()).flatMap(commands::render);
  }

  /** Reverts only these paths, after a change to the running command such as another period. */
  String undo(List<FullPath> paths, UnaryOperator<SuggestedUndo> change) {
    Optional<SuggestedUndo> changed = asUndo().map(change);
    return changed
        .flatMap(own -> own.only(paths, this::hasChangesBelow))
        .flatMap(commands::render)
        .map("run:"::concat)
        .orElseGet(() ->
            "run 'undo' from %s, with a --paths file that lists only that path%s."
                .formatted(
                    SafeText.word(changed.map(SuggestedUndo::snapshot).orElse(snapshot)),
                    changed
                            .filter(own -> !Collections.disjoint(own.oldCredentials(), paths))
                            .isPresent()
                        ? ", and --old-credentials"
                        : ""));
  }

  String undoUpToNow(List<FullPath> paths) {
    return undo(paths, own -> own.between(own.snapshot(), Optional.empty()));
  }

  /** Returns the command that lists the changes in the recovered folders, and reverts one. */
  Optional<String> pickOverwritten() {
    return asRecover()
        .filter(_ -> canPick)
        .flatMap(SuggestedRecover::pickOverwritten)
        .flatMap(commands::render);
  }

  /** Reverts a change in a folder, whose time only the user knows. */
  String pickIncident(FullPath folder) {
    return commands
        .render(SuggestedUndo.of("", Optional.empty(), List.of(folder)))
        .filter(_ -> canPick)
        .map("run:"::concat)
        .orElse("run 'undo' with --path %s and a time before that change.".formatted(path(folder)));
  }

  boolean hasChangesBelow(FullPath path) {
    FullPath folder = path.asFolder();
    // No path has this character, so the search ends at the first path in the folder.
    int next = -Collections.binarySearch(differing, folder.resolve("\0")) - 1;
    return next < differing.size() && folder.contains(differing.get(next));
  }
}
