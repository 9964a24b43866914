package vaultsnapshot.cli.plan;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.cli.plan.SuggestedCommand.Flag;
import vaultsnapshot.recovery.recover.model.RecoveryRequest.Permission;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * A {@code recover} command.
 *
 * @param hasPathFile whether some paths came from {@code --paths}, whose lines select differently
 *     than arguments
 */
public record SuggestedRecover(
    String snapshot,
    List<WantedPath> paths,
    Optional<Long> version,
    Set<Flag> flags,
    Exclusions exclusions,
    boolean hasPathFile)
    implements SuggestedCommand {

  /**
   * Returns the command of a run.
   *
   * @param withheld the paths that the prompt or a saved plan has taken out of the run's plan
   */
  public static SuggestedRecover of(
      RecoverArguments arguments, String snapshot, Set<FullPath> withheld) {
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    for (Permission permission : arguments.permissions()) {
      switch (permission) {
        case WHOLE -> flags.add(Flag.WHOLE);
        case EXACT -> flags.add(Flag.EXACT);
        case OVERWRITE -> flags.add(Flag.OVERWRITE);
        case OVERWRITE_NAMED -> {} // A terminal assumes it again.
      }
    }
    if (!arguments.oldCredentials().isEmpty()) {
      flags.add(Flag.OLD_CREDENTIALS);
    }
    // A search goes on with some of the paths, and with all exclusions.
    Predicate<FullPath> isNeeded = Exclusions.affectsAnyOf(sourcesOf(arguments.paths()));
    List<String> excluded =
        arguments.exclude().stream().filter(path -> isNeeded.test(new FullPath(path))).toList();
    return new SuggestedRecover(
        snapshot,
        arguments.paths(),
        arguments.secretVersion(),
        flags,
        Exclusions.of(excluded, withheld),
        !Set.copyOf(arguments.typed()).containsAll(arguments.paths()));
  }

  public static SuggestedRecover of(String snapshot, List<FullPath> paths, Flag... flags) {
    return new SuggestedRecover(
        snapshot, wanted(paths), Optional.empty(), Set.of(flags), Exclusions.NONE, false);
  }

  private static List<WantedPath> wanted(List<FullPath> paths) {
    return paths.stream().map(path -> new WantedPath(path.text(), path.text(), false)).toList();
  }

  private static List<FullPath> sourcesOf(List<WantedPath> paths) {
    return paths.stream().map(path -> new FullPath(path.path())).toList();
  }

  boolean isCopy() {
    return paths.stream().anyMatch(WantedPath::isCopy);
  }

  /** {@code --to} and {@code --secret-version} take one path, and hardly any other option. */
  private boolean isRestricted() {
    return isCopy() || version.isPresent();
  }

  private SuggestedRecover with(List<WantedPath> others, Exclusions excluded, Stream<Flag> all) {
    return new SuggestedRecover(
        snapshot, others, version, all.collect(Collectors.toSet()), excluded, false);
  }

  /** Returns the same command for another snapshot. */
  SuggestedRecover from(String other) {
    return new SuggestedRecover(other, paths, version, flags, exclusions, hasPathFile);
  }

  private Optional<SuggestedRecover> repeatable() {
    return Optional.of(this).filter(_ -> !hasPathFile && exclusions.untypeable().isEmpty());
  }

  @Override
  public Optional<SuggestedCommand> again(Flag... more) {
    return repeatable()
        .filter(_ -> !isRestricted() || Stream.of(more).allMatch(Flag.OVERWRITE::equals))
        .map(_ -> with(paths, exclusions, Stream.concat(flags.stream(), Stream.of(more))));
  }

  @Override
  public Optional<SuggestedCommand> excluding(List<FullPath> more) {
    return repeatable()
        .filter(_ -> selects(more))
        .map(_ -> with(paths, exclusions.and(more), flags.stream()));
  }

  /** A plan lists copies and the items of a moved mount at paths that the snapshot doesn't have. */
  private boolean selects(List<FullPath> items) {
    Set<FullPath> sources = Set.copyOf(sourcesOf(paths));
    return !isCopy()
        && items.stream().noneMatch(item -> Collections.disjoint(sources, item.withFolders()));
  }

  @Override
  public Optional<SuggestedCommand> recoverOnly(List<FullPath> others, Flag... wanted) {
    // A pause can't mix old and new IDs, so a run with --exact keeps it.
    Stream<Flag> kept = flags.stream().filter(Flag.EXACT::equals);
    return exclusions
        .narrowedTo(others)
        .filter(_ -> !isRestricted())
        .map(needed -> with(wanted(others), needed, Stream.concat(kept, Stream.of(wanted))));
  }

  @Override
  public Optional<SuggestedCommand> recoverItems(List<FullPath> items, Flag... wanted) {
    if (selects(items) && !isRestricted()) {
      return recoverOnly(items, wanted);
    }
    boolean isOneItem = paths.size() == 1 && !paths.getFirst().isFolder();
    return isOneItem ? again(wanted) : Optional.empty();
  }

  @Override
  public Optional<SuggestedCommand> including(List<FullPath> missing) {
    Optional<SuggestedCommand> alone = recoverOnly(missing);
    if (alone.isEmpty() || repeatable().isEmpty()) {
      return alone;
    }
    List<WantedPath> all =
        Stream.concat(paths.stream(), wanted(missing).stream()).distinct().toList();
    return Optional.of(with(all, exclusions, flags.stream()));
  }

  @Override
  public Optional<SuggestedCommand> copyTo(FullPath item, FullPath target) {
    return selects(List.of(item)) && !isRestricted()
        ? Optional.of(copy(snapshot, item, target))
        : Optional.empty();
  }

  static SuggestedRecover copy(String snapshot, FullPath item, FullPath target) {
    return of(snapshot, List.of())
        .with(
            List.of(new WantedPath(item.text(), target.text(), false)),
            Exclusions.NONE,
            Stream.empty());
  }

  /** Returns the command that lists when items in the folders were overwritten. */
  Optional<SuggestedCommand> pickOverwritten() {
    List<FullPath> folders = sourcesOf(paths).stream().filter(FullPath::isFolder).toList();
    // undo refuses an exclusion at which the picked interval has no change.
    boolean hasNoExclusions = exclusions.narrowedTo(folders).equals(Optional.of(Exclusions.NONE));
    return folders.isEmpty() || isCopy() || flags.contains(Flag.OVERWRITE) || !hasNoExclusions
        ? Optional.empty()
        : Optional.of(SuggestedUndo.of("", Optional.empty(), folders));
  }

  @Override
  public Optional<List<String>> words(String namespace) {
    CommandWords words = new CommandWords(namespace, "recover");
    sourcesOf(paths).forEach(words::path);
    if (isCopy()) {
      words.add("--to").path(new FullPath(paths.getFirst().target()));
    }
    words.each("--exclude", exclusions.typed());
    version.ifPresent(number -> words.add("--secret-version", number.toString()));
    flags.stream().sorted().forEach(flag -> words.add(flag.option()));
    return words.add("--snapshot").file(snapshot).toList();
  }
}
