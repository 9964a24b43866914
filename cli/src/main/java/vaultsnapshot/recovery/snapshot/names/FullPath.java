package vaultsnapshot.recovery.snapshot.names;

import java.util.List;

/**
 * The Vault path of an item, a prefix or a mount, including its namespace. Prefixes and mounts end
 * with a slash.
 */
public record FullPath(String text) implements Comparable<FullPath> {
  /** Joins a namespace, which has no trailing slash and is empty for the root, and a path. */
  public static FullPath of(String namespace, String path) {
    return new FullPath(namespace.isEmpty() ? path : namespace + "/" + path);
  }

  /** Returns the namespace with a trailing slash, or an empty string for the root namespace. */
  public static String namespacePrefix(String namespace) {
    return of(namespace, "").text();
  }

  /** Returns the path as typed in a namespace. A path outside it gets a leading slash. */
  public String relativeTo(String namespace) {
    String prefix = namespacePrefix(namespace);
    return text.startsWith(prefix) ? text.substring(prefix.length()) : "/" + text;
  }

  public boolean endsWithSlash() {
    return text.endsWith("/");
  }

  public FullPath asPrefix() {
    return endsWithSlash() ? this : append("/");
  }

  /** Appends {@code name} without a separator. */
  public FullPath append(String name) {
    return new FullPath(text + name);
  }

  /** Returns whether this path equals the other one, or is one of its parent prefixes. */
  public boolean covers(FullPath other) {
    return endsWithSlash() ? other.text.startsWith(text) : equals(other);
  }

  /** Returns whether either path contains the other. Vault doesn't allow two mounts to overlap. */
  public boolean overlaps(FullPath other) {
    return covers(other) || other.covers(this);
  }

  /** Returns this path, and then each of its parent prefixes. */
  public List<FullPath> selfAndParents() {
    return PathPrefixes.selfAndParents(text).stream().map(FullPath::new).toList();
  }

  @Override
  public int compareTo(FullPath other) {
    return text.compareTo(other.text);
  }
}
