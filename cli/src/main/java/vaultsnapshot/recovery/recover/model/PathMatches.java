package vaultsnapshot.recovery.recover.model;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import vaultsnapshot.recovery.snapshot.names.PathPrefixes;

/**
 * Records which of the user's paths and exclusions match an item, while the planners read the
 * snapshot. The results for a path are complete only after its mount has been read. Not
 * thread-safe.
 */
public final class PathMatches {
  private final Set<String> foundPaths = new HashSet<>();
  private final Set<String> usedExclusions = new HashSet<>();

  /** The requested paths that lack a trailing slash, although the snapshot has items below them. */
  private final Set<String> pathsLackingSlash = new HashSet<>();

  /**
   * Returns whether the user has selected an item of the snapshot. Also records which exclusions
   * match the item, and which requested path would match it with a trailing slash.
   *
   * <p>An excluded item marks its requested paths as found. A selected item doesn't, because it may
   * turn out to be unusable, like a deleted secret. The caller must call {@code markFound} for it.
   */
  public boolean trySelect(Selection selection, String item) {
    selection.findPathLackingSlash(item).ifPresent(path -> pathsLackingSlash.add(path.path()));
    if (!selection.excludes(item)) {
      return selection.selects(item);
    }
    PathPrefixes.selfAndParents(item).stream()
        .filter(selection.exclusions()::contains)
        .forEach(usedExclusions::add);
    markFound(selection, item);
    return false;
  }

  public void markFound(Selection selection, String item) {
    selection.pathsSelecting(item).forEach(this::markFound);
  }

  public void markFound(RequestedPath path) {
    foundPaths.add(path.path());
  }

  public boolean isFound(RequestedPath path) {
    return foundPaths.contains(path.path());
  }

  public boolean lacksTrailingSlash(RequestedPath item) {
    return pathsLackingSlash.contains(item.path());
  }

  /**
   * Returns the excluded paths that match no item, and so are probably typos. An exclusion is only
   * checked if the snapshot has a requested path that it could apply to.
   */
  public List<String> findUnusedExclusions(Selection selection) {
    return selection.exclusions().stream()
        .filter(path -> !usedExclusions.contains(path))
        .filter(path -> isBelowFoundPath(path) || mayBeLinkedToFoundIdentity(path))
        .sorted()
        .toList();
  }

  private boolean isBelowFoundPath(String excludedPath) {
    return PathPrefixes.selfAndParents(excludedPath).stream().anyMatch(foundPaths::contains);
  }

  /** For example, an excluded entity can be a member of a requested group. */
  private boolean mayBeLinkedToFoundIdentity(String excludedPath) {
    return foundPaths.stream()
        .anyMatch(path -> RequestedPath.of(path).mayBeRelated(RequestedPath.of(excludedPath)));
  }
}
