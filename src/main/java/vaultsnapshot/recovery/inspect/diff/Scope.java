package vaultsnapshot.recovery.inspect.diff;

/**
 * The part of a cluster to compare.
 *
 * @param namespace with a slash at its end; empty for the root namespace. Paths start below it
 * @param path an item or a folder; empty for everything. With a slash at its end, only a folder
 */
public record Scope(String namespace, String path) {
  public static final Scope EVERYTHING = new Scope("", "");

  /** Returns whether it contains an item, or all of a folder. */
  boolean contains(String fullPath) {
    String own = namespace + path;
    return own.isEmpty()
        || fullPath.equals(own)
        || fullPath.startsWith(own.endsWith("/") ? own : own + "/");
  }

  /** Returns whether it contains something of a folder. */
  boolean touches(String folder) {
    return contains(folder) || (folder.endsWith("/") && (namespace + path).startsWith(folder));
  }

  /** Returns the path as people type it in the namespace. */
  String shorten(String fullPath) {
    return fullPath.startsWith(namespace) && !fullPath.equals(namespace)
        ? fullPath.substring(namespace.length())
        : fullPath;
  }
}
