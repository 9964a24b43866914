package vaultsnapshot.recovery.snapshot;

import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the storage prefixes of a snapshot's namespaces, because every lookup would otherwise
 * decrypt all namespace records.
 */
public final class NamespaceFolders {
  private @Nullable Map<String, String> byPath;

  private record Stored(String uuid, String path) {}

  /**
   * Returns the storage prefix of each namespace, by its path with a trailing slash. Leaves out the
   * root namespace, and the descendants of a namespace with its own unseal keys.
   */
  synchronized Map<String, String> of(OpenSnapshot snapshot) throws IOException {
    if (byPath == null) {
      Map<String, String> folders = new TreeMap<>();
      addChildren(snapshot, "", folders);
      byPath = Collections.unmodifiableMap(folders);
    }
    return byPath;
  }

  private static void addChildren(OpenSnapshot snapshot, String parent, Map<String, String> folders)
      throws IOException {
    for (String key : snapshot.keys(parent + Namespace.LIST)) {
      Stored child = snapshot.read(key, Stored.class).orElseThrow();
      String folder = "namespaces/" + child.uuid() + "/";
      folders.put(child.path(), folder);
      if (!Namespace.hasOwnKeys(snapshot, folder)) {
        addChildren(snapshot, folder, folders);
      }
    }
  }
}
