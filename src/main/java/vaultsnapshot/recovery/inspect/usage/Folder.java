package vaultsnapshot.recovery.inspect.usage;

import java.util.Optional;

/**
 * A path one or two levels deep in a KV engine. Deeper paths are counted under it, to limit the
 * number of rows.
 *
 * @param engine the engine's path
 * @param name with a slash at its end
 */
record Folder(String engine, String name) {
  /** Returns nothing for a secret at the top of its engine. */
  static Optional<Folder> ofSecret(String engine, String secret) {
    int first = secret.indexOf('/');
    int end = Math.max(first, secret.indexOf('/', first + 1));
    return end < 0
        ? Optional.empty()
        : Optional.of(new Folder(engine, secret.substring(0, end + 1)));
  }

  Optional<Folder> parent() {
    return ofSecret(engine, name.substring(0, name.length() - 1));
  }

  String path() {
    return engine + name;
  }
}
