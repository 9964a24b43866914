package vaultsnapshot.recovery.inspect.usage;

import java.util.Optional;

/**
 * A path prefix one or two levels deep in a KV engine, for which a size is reported. Deeper paths
 * are counted under it, to limit the number of rows.
 *
 * @param relativePrefix the prefix inside the engine, such as {@code team/app/}
 */
record KvParentPath(String enginePath, String relativePrefix) {
  /** Returns empty for a secret at the top level of its engine. */
  static Optional<KvParentPath> ofSecret(String enginePath, String secretName) {
    int firstSlash = secretName.indexOf('/');
    int endSlash = Math.max(firstSlash, secretName.indexOf('/', firstSlash + 1));
    return endSlash < 0
        ? Optional.empty()
        : Optional.of(new KvParentPath(enginePath, secretName.substring(0, endSlash + 1)));
  }

  Optional<KvParentPath> parent() {
    return ofSecret(enginePath, relativePrefix.substring(0, relativePrefix.length() - 1));
  }

  String path() {
    return enginePath + relativePrefix;
  }
}
