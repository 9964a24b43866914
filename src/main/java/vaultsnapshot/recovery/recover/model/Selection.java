package vaultsnapshot.recovery.recover.model;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.Folders;

/**
 * Decides whether an item of any kind is selected. All paths begin at the root namespace. A lookup
 * doesn't get slower with the number of paths.
 */
public final class Selection {
  private final List<WantedPath> paths;
  private final Set<String> excluded;
  private final Map<String, WantedPath> byPath = new HashMap<>();

  /**
   * @param excluded items and folders to leave out
   */
  public Selection(Collection<WantedPath> paths, Collection<String> excluded) {
    this.paths = paths.stream().distinct().toList();
    this.excluded = Set.copyOf(excluded);
    paths.stream().filter(path -> !path.onlyPlace()).forEach(path -> byPath.put(path.path(), path));
  }

  public static Selection of(Collection<WantedPath> paths) {
    return new Selection(paths, List.of());
  }

  public List<WantedPath> paths() {
    return paths;
  }

  public Set<String> excluded() {
    return excluded;
  }

  /** Returns a selection of other paths that leaves out the same. */
  public Selection with(Collection<WantedPath> others) {
    return new Selection(others, excluded);
  }

  public boolean contains(String item) {
    return !pathsOf(item).isEmpty() && !excludes(item);
  }

  /** Returns whether the user has typed the item's own path, and not only a folder above it. */
  public boolean names(String item) {
    return !item.endsWith("/") && byPath.containsKey(item);
  }

  public boolean excludes(String item) {
    return Folders.upFrom(item).stream().anyMatch(excluded::contains);
  }

  /** Returns whether something in a folder is left out. */
  public boolean excludesPartOf(String folder) {
    return excludes(folder) || excluded.stream().anyMatch(path -> path.startsWith(folder));
  }

  /** Returns the wanted paths that are an item or contain it, the closest one first. */
  public List<WantedPath> pathsOf(String item) {
    return Folders.upFrom(item).stream().map(byPath::get).filter(Objects::nonNull).toList();
  }

  /** Returns the wanted path that would contain an item if it had a slash at its end. */
  Optional<WantedPath> lackingSlashFor(String item) {
    return Folders.upFrom(item).stream()
        .skip(1)
        .map(folder -> byPath.get(folder.substring(0, folder.length() - 1)))
        .filter(Objects::nonNull)
        .findFirst();
  }
}
