package vaultsnapshot.recovery.snapshot.names;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Lists a path's parent prefixes, so that callers can look them up in a set or map. */
public final class PathPrefixes {
  private PathPrefixes() {}

  /** Returns the path and its parents, longest first: {@code a/b/c}, {@code a/b/}, {@code a/}. */
  public static List<String> selfAndParents(String path) {
    List<String> paths = new ArrayList<>(List.of(path));
    int slash = path.lastIndexOf('/', path.length() - 2);
    while (slash >= 0) {
      paths.add(path.substring(0, slash + 1));
      slash = path.lastIndexOf('/', slash - 1);
    }
    return paths;
  }

  /**
   * Returns the longest of the path and its parents that is among the prefixes, or "" if none is.
   */
  public static String longestIn(Set<String> prefixes, String path) {
    return selfAndParents(path).stream().filter(prefixes::contains).findFirst().orElse("");
  }
}
