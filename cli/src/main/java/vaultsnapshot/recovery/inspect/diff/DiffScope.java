package vaultsnapshot.recovery.inspect.diff;

import java.util.ArrayList;
import java.util.List;

/**
 * The part of a cluster to compare.
 *
 * @param namespace the namespace's path, with a trailing slash; empty for the root namespace
 * @param paths the Vault paths of items or path prefixes, relative to the namespace; empty for
 *     everything. A path with a trailing slash matches only as a prefix
 */
public record DiffScope(String namespace, List<String> paths) {
  public static final DiffScope EVERYTHING = new DiffScope("", "");

  /** Creates a scope. If one of the paths is the empty string, the scope is the whole namespace. */
  public DiffScope {
    paths = paths.contains("") ? List.of() : List.copyOf(paths);
  }

  public DiffScope(String namespace, String path) {
    this(namespace, List.of(path));
  }

  /** Returns whether the whole item or prefix is in the scope. The path includes its namespace. */
  boolean contains(String fullPath) {
    if (paths.isEmpty()) {
      return fullPath.startsWith(namespace);
    }
    return paths.stream().anyMatch(path -> covers(namespace + path, fullPath));
  }

  public List<String> pathsWithChanges(List<ChangedItem> items) {
    List<String> matchingPaths = new ArrayList<>();
    for (String path : paths) {
      DiffScope singlePathScope = new DiffScope(namespace, path);
      if (items.stream().anyMatch(singlePathScope::overlapsItem)) {
        matchingPaths.add(path);
      }
    }
    return matchingPaths;
  }

  /** Tests the path that is shown, and the item's paths in both snapshots, as it may have moved. */
  private boolean overlapsItem(ChangedItem item) {
    return overlaps(namespace + item.change().path())
        || item.fullPaths().stream().anyMatch(this::overlaps);
  }

  private static boolean covers(String scopePath, String fullPath) {
    return fullPath.equals(scopePath)
        || fullPath.startsWith(scopePath.endsWith("/") ? scopePath : scopePath + "/");
  }

  /** Returns whether anything at or below a path is in scope. The path includes its namespace. */
  boolean overlaps(String prefix) {
    boolean isParentOfScope =
        namespace.startsWith(prefix)
            || paths.stream().anyMatch(path -> (namespace + path).startsWith(prefix));
    return contains(prefix) || (prefix.endsWith("/") && isParentOfScope);
  }

  /** Removes the namespace from a path, unless that would leave nothing to show. */
  String relativize(String fullPath) {
    return fullPath.startsWith(namespace) && !fullPath.equals(namespace)
        ? fullPath.substring(namespace.length())
        : fullPath;
  }
}
