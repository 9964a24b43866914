package vaultsnapshot.recovery.snapshot.mounts;

import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A secrets engine or auth method in its namespace.
 *
 * @param namespace the namespace's path without a trailing slash; empty for the root namespace
 */
public record NamespacedMount(String namespace, Mount entry) {
  /**
   * Returns the mount's path with its namespace, because several namespaces can have the same mount
   * path.
   */
  public String pathText() {
    return path().text();
  }

  public FullPath path() {
    return FullPath.of(namespace, entry.path());
  }

  /** Returns the path of the mount's {@code tune} endpoint. */
  public FullPath tuningPath() {
    return FullPath.of(
        namespace, (entry.isAuthMethod() ? "sys/" : "sys/mounts/") + entry.path() + "tune");
  }

  /**
   * Returns the path of an item that this mount had while it was at {@code mountBeforeMove}'s path.
   */
  public FullPath pathAfterMove(FullPath itemPath, NamespacedMount mountBeforeMove) {
    return mountBeforeMove.path().contains(itemPath)
        ? path().resolve(itemPath.text().substring(mountBeforeMove.pathText().length()))
        : itemPath;
  }

  /** Returns the same mount at another path in its namespace. */
  public NamespacedMount withPath(String path) {
    return new NamespacedMount(namespace, entry.withPath(path));
  }

  /** Returns the mount's namespace as a path prefix. */
  public String namespacePrefix() {
    return FullPath.namespacePrefix(namespace);
  }

  /** Returns the mount's UUID, which survives a move, but changes if the mount is enabled again. */
  public String uuid() {
    return entry.uuid();
  }

  /**
   * Returns the mount accessor, by which aliases, MFA enforcements and policies refer to the mount.
   */
  public String accessor() {
    return Json.text(entry.tableEntry(), "accessor").orElse("");
  }
}
