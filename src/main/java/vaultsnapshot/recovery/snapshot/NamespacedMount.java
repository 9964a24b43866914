package vaultsnapshot.recovery.snapshot;

import vaultsnapshot.core.text.Json;

/**
 * A secrets engine or auth method in its namespace.
 *
 * @param namespace without a slash at its end; empty for the root namespace
 */
public record NamespacedMount(String namespace, Mount entry) {
  /** Returns its path with its namespace, because several namespaces can have the same one. */
  public String pathText() {
    return path().text();
  }

  public FullPath path() {
    return FullPath.of(namespace, entry.path());
  }

  /** Returns the path of its settings. */
  public FullPath tuningPath() {
    return FullPath.of(
        namespace, (entry.isAuthMethod() ? "sys/" : "sys/mounts/") + entry.path() + "tune");
  }

  /** Returns the same mount at another path in its namespace. */
  public NamespacedMount at(String path) {
    return new NamespacedMount(namespace, entry.at(path));
  }

  /** Returns its namespace as the beginning of a path. */
  public String namespacePrefix() {
    return FullPath.prefixOf(namespace);
  }

  /** Returns what identifies it also after it was moved. It changes when it is enabled again. */
  public String uuid() {
    return entry.uuid();
  }

  /** Returns the name by which aliases, MFA enforcements and policies refer to it. */
  public String accessor() {
    return Json.text(entry.description(), "accessor").orElse("");
  }
}
