package vaultsnapshot.recovery.snapshot.edit;

import vaultsnapshot.recovery.snapshot.Mount;

/**
 * An engine or login method of an older snapshot that comes back as a whole.
 *
 * @param namespace without a slash at its end; empty for the root namespace
 */
public record LostMount(String namespace, Mount mount) {
  /** Returns its path with its namespace, because several namespaces can have the same one. */
  public String fullPath() {
    return (namespace.isEmpty() ? "" : namespace + "/") + mount.path();
  }
}
