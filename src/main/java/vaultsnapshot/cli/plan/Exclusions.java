package vaultsnapshot.cli.plan;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.recover.model.WantedPath;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * The paths that a run leaves alone, and that its suggested commands must leave alone too.
 *
 * @param typed the paths that {@code --exclude} can name
 * @param untypeable the paths that only the prompt or a saved plan can exclude, such as items in a
 *     moved mount
 */
public record Exclusions(Set<FullPath> typed, Set<FullPath> untypeable) {
  public static final Exclusions NONE = new Exclusions(Set.of(), Set.of());

  public static Exclusions of(Collection<String> typed, Collection<FullPath> untypeable) {
    return new Exclusions(
        typed.stream().map(FullPath::new).collect(Collectors.toSet()), Set.copyOf(untypeable));
  }

  Exclusions and(Collection<FullPath> more) {
    return new Exclusions(
        Stream.concat(typed.stream(), more.stream()).collect(Collectors.toSet()), untypeable);
  }

  /**
   * Returns the exclusions that a command for these paths needs. Returns nothing if one of the
   * paths is itself excluded, or if a needed exclusion can't be typed.
   */
  Optional<Exclusions> narrowedTo(List<FullPath> paths) {
    boolean isExcluded =
        paths.stream()
            .flatMap(path -> UndoSelection.waysToType(path).stream())
            .anyMatch(typed::contains);
    Predicate<FullPath> isNeeded = affectsAnyOf(paths);
    return isExcluded || untypeable.stream().anyMatch(isNeeded)
        ? Optional.empty()
        : Optional.of(
            new Exclusions(typed.stream().filter(isNeeded).collect(Collectors.toSet()), Set.of()));
  }

  /** Excluding an entity or group also keeps its memberships in other groups as they are. */
  static Predicate<FullPath> affectsAnyOf(List<FullPath> paths) {
    Set<FullPath> folders = paths.stream().map(FullPath::asFolder).collect(Collectors.toSet());
    boolean hasIdentities = paths.stream().anyMatch(Exclusions::isIdentity);
    return excluded ->
        !Collections.disjoint(folders, excluded.asFolder().withFolders())
            || (hasIdentities && isIdentity(excluded));
  }

  private static boolean isIdentity(FullPath path) {
    return WantedPath.of(path.text()).isIdentity();
  }
}
