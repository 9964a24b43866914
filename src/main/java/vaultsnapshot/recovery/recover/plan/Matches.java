package vaultsnapshot.recovery.recover.plan;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.Folders;

/** Remembers which typed paths match something in the snapshot, so that mistakes can be named. */
public final class Matches {
  private final Set<String> found = new HashSet<>();
  private final Set<String> usedExclusions = new HashSet<>();
  private final Set<String> folders = new HashSet<>();

  /** Notes that the snapshot has an item, and returns whether the user wants it. */
  public boolean wants(Selection selection, String item) {
    selection.lackingSlashFor(item).ifPresent(folder -> folders.add(folder.path()));
    if (!selection.excludes(item)) {
      return selection.contains(item);
    }
    Folders.upFrom(item).stream()
        .filter(selection.excluded()::contains)
        .forEach(usedExclusions::add);
    markFound(selection, item);
    return false;
  }

  /** Notes that the paths which ask for an item have something to compare. */
  public void markFound(Selection selection, String item) {
    selection.pathsOf(item).forEach(this::markFound);
  }

  public void markFound(WantedPath path) {
    found.add(path.path());
  }

  public boolean isFound(WantedPath path) {
    return found.contains(path.path());
  }

  /** Returns whether the snapshot has a folder with the name of this item. */
  public boolean isFolder(WantedPath item) {
    return folders.contains(item.path());
  }

  /** Returns an exclusion that matches nothing, although the snapshot has its folder. */
  public Optional<String> findUnusedExclusion(Selection selection) {
    return selection.excluded().stream()
        .filter(path -> !usedExclusions.contains(path))
        .filter(path -> Folders.upFrom(path).stream().anyMatch(found::contains))
        .sorted()
        .findFirst();
  }
}
