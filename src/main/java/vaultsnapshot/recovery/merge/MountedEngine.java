package vaultsnapshot.recovery.merge;

import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.FullPath;

/**
 * An engine or login method in one state of the cluster.
 *
 * @param folder the beginning of the keys of its records
 * @param isNewAndEmpty whether it was enabled after the first snapshot, and nobody has stored
 *     anything in it
 */
public record MountedEngine(Engine engine, String folder, boolean isNewAndEmpty) {
  public String uuid() {
    return engine.uuid();
  }

  public FullPath path() {
    return engine.path();
  }

  /** Returns the folder of its namespace. A namespace that was created again has another one. */
  String namespaceFolder() {
    return folder.substring(0, folder.length() - engine.mount().folder().length());
  }
}
