package vaultsnapshot.recovery.recover.model;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;

/**
 * The requested and excluded paths of a {@code recover} run, which decide whether an item is
 * selected. All paths include the namespace. A lookup doesn't get slower with the number of paths.
 */
public final class Selection {
  private final List<RequestedPath> paths;
  private final Set<String> exclusions;
  private final Map<String, RequestedPath> byPath = new HashMap<>();

  /** Creates a selection. An exclusion that ends with a slash is a prefix. */
  public Selection(Collection<RequestedPath> paths, Collection<String> exclusions) {
    this.paths = paths.stream().distinct().toList();
    this.exclusions = Set.copyOf(exclusions);
    // An onlyPlace path just moves a mount back, and selects none of its items.
    paths.stream().filter(path -> !path.onlyPlace()).forEach(path -> byPath.put(path.path(), path));
  }

  public static Selection of(Collection<RequestedPath> paths) {
    return new Selection(paths, List.of());
  }

  public List<RequestedPath> paths() {
    return paths;
  }

  public Set<String> exclusions() {
    return exclusions;
  }

  public Selection withPaths(Collection<RequestedPath> newPaths) {
    return new Selection(newPaths, exclusions);
  }

  public boolean selects(String item) {
    return !pathsSelecting(item).isEmpty() && !excludes(item);
  }

  /** Returns whether the user requested the item by its exact path, and not only by a prefix. */
  public boolean hasExactPath(String item) {
    return !item.endsWith("/") && byPath.containsKey(item);
  }

  public boolean excludes(String item) {
    return PathPrefixes.selfAndParents(item).stream().anyMatch(exclusions::contains);
  }

  public boolean excludesPartOf(String prefix) {
    return excludes(prefix) || exclusions.stream().anyMatch(path -> path.startsWith(prefix));
  }

  /** Returns the requested paths that cover an item, from the longest to the shortest. */
  public List<RequestedPath> pathsSelecting(String item) {
    return PathPrefixes.selfAndParents(item).stream()
        .map(byPath::get)
        .filter(Objects::nonNull)
        .toList();
  }

  /** Finds a requested path such as {@code secret/app} for the item {@code secret/app/db}. */
  Optional<RequestedPath> findPathLackingSlash(String item) {
    return PathPrefixes.selfAndParents(item).stream()
        .skip(1)
        .map(prefix -> byPath.get(prefix.substring(0, prefix.length() - 1)))
        .filter(Objects::nonNull)
        .findFirst();
  }
}
