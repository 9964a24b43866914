package vaultsnapshot.recovery.undo;

import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.Printable;
import vaultsnapshot.recovery.inspect.diff.Change;
import vaultsnapshot.recovery.inspect.diff.ChangedItem;
import vaultsnapshot.recovery.merge.Choice;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.damage.UnreadableItems;
import vaultsnapshot.recovery.write.EngineItem;

/**
 * Checks that each typed path means a change. After a typing error, the command would take back too
 * little, or what the user wants to keep.
 */
public final class ChoiceCheck {
  private ChoiceCheck() {}

  public static void require(Choice choice, Accident accident) throws IOException {
    if (Stream.of(choice.paths(), choice.lines(), choice.excluded(), choice.oldCredentials())
        .allMatch(Set::isEmpty)) {
      return;
    }
    Set<FullPath> changed = new HashSet<>();
    for (ChangedItem item : accident.changes()) {
      item.paths().forEach(path -> changed.add(new FullPath(path)));
      if (item.change().subject() == Change.Subject.LOCKED_NAMESPACE) {
        changed.add(new FullPath(item.source().enginePath()));
      }
      // An engine that was deleted is one change, whatever it contained.
      if (item.change().isEngine() && item.change().kind() == Change.Kind.DELETED) {
        Engine engine = accident.older().owning(item.paths().iterator().next()).orElseThrow();
        boolean reachesInside =
            choice.wantsPartOf(engine.path())
                || choice.excludesPartOf(engine.path())
                || choice.oldCredentials().stream().anyMatch(engine.path()::contains);
        if (reachesInside) {
          EngineItem.allOf(accident.older(), engine)
              .forEach(inner -> changed.add(inner.item().path()));
        }
      }
    }
    for (UnreadableItems.Unreadable item : accident.unreadable()) {
      changed.add(new FullPath(item.path()));
      Stream.of(choice.paths(), choice.lines(), choice.excluded())
          .flatMap(Set::stream)
          .filter(path -> item.covers(path.text()))
          .forEach(changed::add);
    }
    Set<FullPath> typeable = waysToType(changed.stream());
    require("--path", choice.paths(), typeable, choice);
    require("--paths", choice.lines(), changed, choice);
    require("--old-credentials", choice.oldCredentials(), typeable, choice);
    // Somebody who was removed from a group on purpose is excluded by their own path.
    typeable.addAll(waysToType(accident.identityPaths()));
    require("--exclude", choice.excluded(), typeable, choice);
  }

  private static Set<FullPath> waysToType(Stream<FullPath> paths) {
    return paths
        .flatMap(path -> Choice.waysToType(path).stream())
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static void require(
      String option, Set<FullPath> typed, Set<FullPath> known, Choice choice)
      throws InvalidInputException {
    Optional<FullPath> unknown =
        typed.stream().filter(path -> !known.contains(path)).sorted().findFirst();
    if (unknown.isPresent()) {
      String meant =
          known.stream()
              .filter(path -> path.text().equalsIgnoreCase(unknown.get().text()))
              .sorted()
              .findFirst()
              .map(path -> ": " + Printable.shellWord(path.typedIn(choice.namespace())))
              .orElse("");
      throw new InvalidInputException(
          option,
          "nothing has changed at %s between these snapshots. The path may have a typo. Type the path as 'diff' prints it%s"
              .formatted(Printable.line(unknown.get().typedIn(choice.namespace())), meant));
    }
  }
}
