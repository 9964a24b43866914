package vaultsnapshot.recovery.snapshot;

import java.util.List;

/**
 * The path of an item, a folder or a mount with its namespace in front. Folders and mounts end with
 * a slash.
 */
public record FullPath(String text) implements Comparable<FullPath> {
  /**
   * Returns the path that people mean in a namespace.
   *
   * @param namespace without a slash at its end; empty for the root namespace
   */
  public static FullPath of(String namespace, String path) {
    return new FullPath(namespace.isEmpty() ? path : namespace + "/" + path);
  }

  /** Returns what the paths in a namespace begin with. */
  public static String prefixOf(String namespace) {
    return of(namespace, "").text();
  }

  /**
   * Returns the path as a user types it in a namespace. A path outside that namespace gets a
   * leading slash.
   */
  public String typedIn(String namespace) {
    String prefix = prefixOf(namespace);
    return text.startsWith(prefix) ? text.substring(prefix.length()) : "/" + text;
  }

  public boolean isFolder() {
    return text.endsWith("/");
  }

  public FullPath asFolder() {
    return isFolder() ? this : resolve("/");
  }

  /** Returns a path in this folder. */
  public FullPath resolve(String name) {
    return new FullPath(text + name);
  }

  /** Returns whether this is the other path, or a folder above it. */
  public boolean contains(FullPath other) {
    return isFolder() ? other.text.startsWith(text) : equals(other);
  }

  /** Returns whether one contains the other. Vault can't have two such mounts. */
  public boolean overlaps(FullPath other) {
    return contains(other) || other.contains(this);
  }

  /** Returns this path, and then each folder above it. */
  public List<FullPath> withFolders() {
    return Folders.upFrom(text).stream().map(FullPath::new).toList();
  }

  @Override
  public int compareTo(FullPath other) {
    return text.compareTo(other.text);
  }
}
