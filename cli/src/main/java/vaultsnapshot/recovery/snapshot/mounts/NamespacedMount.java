package vaultsnapshot.recovery.snapshot.mounts;

import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A secrets engine or auth method in its namespace.
 *
 * @param namespace the namespace's path without a trailing slash; empty for the root namespace
 */
public record NamespacedMount(String namespace, Mount entry) {
  /** Includes the namespace, because several namespaces can have the same mount path. */
  public String pathText() {
    return path().text();
  }

  public FullPath path() {
    return FullPath.of(namespace, entry.path());
  }

  public FullPath tuningPath() {
    return FullPath.of(
        namespace, (entry.isAuthMethod() ? "sys/" : "sys/mounts/") + entry.path() + "tune");
  }

  /** Returns an item's new path after the move. A path outside the old mount stays the same. */
  public FullPath pathAfterMove(FullPath itemPath, NamespacedMount mountBeforeMove) {
    return mountBeforeMove.path().contains(itemPath)
        ? path().resolve(itemPath.text().substring(mountBeforeMove.pathText().length()))
        : itemPath;
  }

  public NamespacedMount withPath(String path) {
    return new NamespacedMount(namespace, entry.withPath(path));
  }

  public String namespacePrefix() {
    return FullPath.namespacePrefix(namespace);
  }

  /** Returns the mount's UUID, which survives a move, but changes if the mount is enabled again. */
  public String uuid() {
    return entry.uuid();
  }

  /** Aliases, MFA enforcements and policies refer to the mount by its accessor. */
  public String accessor() {
    return Json.text(entry.tableEntry(), "accessor").orElse("");
  }
}
