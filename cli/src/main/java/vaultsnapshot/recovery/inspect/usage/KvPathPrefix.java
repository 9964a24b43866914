package vaultsnapshot.recovery.inspect.usage;

import java.util.Optional;

/**
 * A path prefix one or two levels deep in a KV engine, for which a size is reported. Deeper paths
 * are counted under it, to limit the number of rows.
 *
 * @param engine the engine's mount path
 * @param name the prefix relative to the engine, with a trailing slash, such as {@code team/app/}
 */
record KvPathPrefix(String engine, String name) {
  /**
   * Returns the path prefix, at most two levels deep, under which a KV secret is counted. Returns
   * empty for a secret at the top level of its engine.
   */
  static Optional<KvPathPrefix> ofSecret(String engine, String secret) {
    int first = secret.indexOf('/');
    int end = Math.max(first, secret.indexOf('/', first + 1));
    return end < 0
        ? Optional.empty()
        : Optional.of(new KvPathPrefix(engine, secret.substring(0, end + 1)));
  }

  Optional<KvPathPrefix> parent() {
    return ofSecret(engine, name.substring(0, name.length() - 1));
  }

  String path() {
    return engine + name;
  }
}
