package vaultsnapshot.recovery.snapshot;

import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Without this cache, every lookup of a namespace would decrypt all namespace records. */
public final class NamespacePrefixCache {
  private @Nullable Map<String, String> cachedPrefixes;

  private record NamespaceRecord(String uuid, String path) {}

  synchronized Map<String, String> prefixesByPath(UnsealedSnapshot snapshot) throws IOException {
    if (cachedPrefixes == null) {
      Map<String, String> prefixes = new TreeMap<>();
      addChildren(snapshot, "", prefixes);
      cachedPrefixes = Collections.unmodifiableMap(prefixes);
    }
    return cachedPrefixes;
  }

  private static void addChildren(
      UnsealedSnapshot snapshot, String parentPrefix, Map<String, String> prefixes)
      throws IOException {
    for (String key : snapshot.coreKeysUnder(parentPrefix + NamespaceReader.CHILD_TABLE_PREFIX)) {
      NamespaceRecord child = snapshot.readCoreAs(key, NamespaceRecord.class).orElseThrow();
      String prefix = "namespaces/" + child.uuid() + "/";
      prefixes.put(child.path(), prefix);
      if (!NamespaceReader.hasSeparateKeyring(snapshot, prefix)) {
        addChildren(snapshot, prefix, prefixes);
      }
    }
  }
}
