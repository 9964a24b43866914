package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.merge.UndoSelection;
import vaultsnapshot.recovery.restrictions.RestrictionCheck;
import vaultsnapshot.recovery.snapshot.damage.DamagedItems;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.recovery.snapshot.paths.PathCorrections;
import vaultsnapshot.recovery.write.MountItem;

/**
 * Checks that each path that the user passed to {@code undo} matches something that the incident
 * changed. With a typo in a path, the command would revert too little, or revert what the user
 * wants to keep.
 */
public final class UndoPathCheck {
  private UndoPathCheck() {}

  /**
   * Fails if one of the selection's paths matches no change.
   *
   * @param mayBeUnchanged tests whether a line of the {@code --paths} file needs no check
   */
  public static void requirePathsMatchChanges(
      UndoSelection requested, Predicate<FullPath> mayBeUnchanged, Incident incident)
      throws IOException {
    UndoSelection toCheck = requested.withoutListedPathsIf(mayBeUnchanged);
    if (Stream.of(
            toCheck.subtrees(),
            toCheck.listedPaths(),
            toCheck.exclusions(),
            toCheck.oldCredentialPaths())
        .allMatch(Set::isEmpty)) {
      return;
    }

    Set<FullPath> changedPaths = findChangedPaths(toCheck, incident);
    if (incident.undoMode().revertsEarlierRun()) {
      // Here --paths lists that run's items, so other options may name them even if unchanged.
      changedPaths.addAll(requested.listedPaths());
    }
    Set<FullPath> knownPrefixes = withAncestors(changedPaths.stream());
    requireKnownPaths("--path", toCheck.subtrees(), knownPrefixes, toCheck, incident);
    requireNoPrefixLines(toCheck, changedPaths, knownPrefixes);
    requireKnownPaths("--paths", toCheck.listedPaths(), changedPaths, toCheck, incident);
    // A run prints a command that reverts it, with a --paths file that the user may shorten. Its
    // --old-credentials can then name an item that is no longer listed, which isn't a typo.
    if (!incident.undoMode().revertsEarlierRun()) {
      requireKnownPaths(
          "--old-credentials", toCheck.oldCredentialPaths(), knownPrefixes, toCheck, incident);
    }
    // --exclude also accepts unchanged entities and groups. For example, excluding an entity keeps
    // the undo from adding it back to a group that it was removed from on purpose.
    knownPrefixes.addAll(withAncestors(incident.identityPaths()));
    // Excluding a restriction that was deleted later allows recreating an item without it.
    for (FullPath path : toCheck.exclusions()) {
      if (!knownPrefixes.contains(path)
          && (RestrictionCheck.mayBeRestriction(incident.mountsBefore(), path)
              || isAuthMethodMovedAside(path, incident))) {
        knownPrefixes.add(path);
      }
    }
    requireKnownPaths("--exclude", toCheck.exclusions(), knownPrefixes, toCheck, incident);
  }

  /** Neither snapshot has the path to which a plan told the user to move a replacement. */
  private static boolean isAuthMethodMovedAside(FullPath path, Incident incident) {
    return incident.changes().stream()
        .filter(item -> item.change().subject() == Change.Subject.LOGIN_METHOD)
        .filter(item -> item.change().createdAgain())
        .flatMap(item -> item.fullPaths().stream())
        .anyMatch(mount -> MovedAsideNames.isPathFor(new FullPath(mount), path.asPrefix()));
  }

  /** Includes locked namespaces and damaged items, which may hide changes, and moved paths. */
  private static Set<FullPath> findChangedPaths(UndoSelection toCheck, Incident incident)
      throws IOException {
    Set<FullPath> changedPaths = new HashSet<>();
    for (ChangedItem item : incident.changes()) {
      item.fullPaths().forEach(path -> changedPaths.add(new FullPath(path)));
      if (item.change().subject() == Change.Subject.LOCKED_NAMESPACE) {
        changedPaths.add(new FullPath(item.parsedKey().mountPath()));
      }
      // A deleted mount is reported as one change, so add its items if the user named any.
      if (item.change().isMount() && item.change().kind() == Change.Kind.DELETED) {
        NamespacedMount mount =
            incident.mountsBefore().findMountOf(item.fullPaths().iterator().next()).orElseThrow();
        boolean namesPathInMount =
            toCheck.selectsInside(mount.path())
                || toCheck.excludesInside(mount.path())
                || toCheck.oldCredentialPaths().stream().anyMatch(mount.path()::covers);
        if (namesPathInMount) {
          MountItem.listIn(incident.mountsBefore(), mount)
              .forEach(mountItem -> changedPaths.add(mountItem.item().path()));
        }
      }
    }
    for (DamagedItems.DamagedItem item : incident.damagedInSnapshots()) {
      changedPaths.add(new FullPath(item.path()));
      Stream.of(toCheck.subtrees(), toCheck.listedPaths(), toCheck.exclusions())
          .flatMap(Set::stream)
          .filter(path -> item.covers(path.text()))
          .forEach(changedPaths::add);
    }
    changedPaths.addAll(incident.renamedPaths().movedPathsOfDeletedItems());
    return changedPaths;
  }

  private static void requireNoPrefixLines(
      UndoSelection toCheck, Set<FullPath> changedPaths, Set<FullPath> knownPrefixes)
      throws InvalidInputException {
    Optional<FullPath> prefix =
        toCheck.listedPaths().stream()
            .filter(line -> knownPrefixes.contains(line) && !changedPaths.contains(line))
            .sorted()
            .findFirst();
    if (prefix.isPresent()) {
      throw new InvalidInputException(
          "--paths",
          "a line names one item, but the changes are below %1$s. To revert them all, replace the line with the option --path %1$s"
              .formatted(TerminalText.shellQuote(prefix.get().relativeTo(toCheck.namespace()))));
    }
  }

  private static Set<FullPath> withAncestors(Stream<FullPath> paths) {
    return paths
        .flatMap(path -> UndoSelection.pathAndAncestors(path).stream())
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static void requireKnownPaths(
      String option,
      Set<FullPath> givenPaths,
      Set<FullPath> knownPaths,
      UndoSelection toCheck,
      Incident incident)
      throws IOException {
    Optional<FullPath> unknownPath =
        givenPaths.stream().filter(path -> !knownPaths.contains(path)).sorted().findFirst();
    if (unknownPath.isPresent()) {
      String suggestionSuffix =
          knownPaths.stream()
              .filter(path -> path.text().equalsIgnoreCase(unknownPath.get().text()))
              .sorted()
              .findFirst()
              .map(path -> ": " + TerminalText.shellQuote(path.relativeTo(toCheck.namespace())))
              .orElse("");
      String shownPath = unknownPath.get().relativeTo(toCheck.namespace());
      String advice =
          PathCorrections.correctionAdvice(
                  incident.mountsBefore().snapshot(), toCheck.namespace(), shownPath)
              .orElse(
                  "The path may have a typo. Type the path as 'diff' prints it" + suggestionSuffix);
      throw new InvalidInputException(
          option,
          "nothing has changed at %s between these snapshots. %s"
              .formatted(TerminalText.escapeLine(shownPath), advice));
    }
  }
}
