package vaultsnapshot.recovery.snapshot.mounts;

import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * A secrets engine or auth method in its namespace.
 *
 * @param namespace the namespace's path without a trailing slash; empty for the root namespace
 */
public record NamespacedMount(String namespace, Mount tableEntry) {
  /** Includes the namespace, because several namespaces can have the same mount path. */
  public String fullPathText() {
    return path().text();
  }

  public FullPath path() {
    return FullPath.of(namespace, tableEntry.path());
  }

  public FullPath tunePath() {
    return FullPath.of(
        namespace,
        (tableEntry.isAuthMethod() ? "sys/" : "sys/mounts/") + tableEntry.path() + "tune");
  }

  /** Returns an item's new path after the move. A path outside the old mount stays the same. */
  public FullPath pathAfterMove(FullPath itemPath, NamespacedMount mountBeforeMove) {
    return mountBeforeMove.path().covers(itemPath)
        ? path().append(itemPath.text().substring(mountBeforeMove.fullPathText().length()))
        : itemPath;
  }

  public NamespacedMount withPath(String path) {
    return new NamespacedMount(namespace, tableEntry.withPath(path));
  }

  public String namespacePrefix() {
    return FullPath.namespacePrefix(namespace);
  }

  /** Returns the mount's UUID, which survives a move, but changes if the mount is enabled again. */
  public String uuid() {
    return tableEntry.uuid();
  }

  /** Aliases, MFA enforcements and policies refer to the mount by its accessor. */
  public String accessor() {
    return Json.text(tableEntry.json(), "accessor").orElse("");
  }
}
