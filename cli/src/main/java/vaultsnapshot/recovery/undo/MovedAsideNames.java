package vaultsnapshot.recovery.undo;

import java.util.function.Predicate;
import java.util.regex.Pattern;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Chooses a new name, such as {@code NAME-replaced}, for a mount or key that has taken the name of
 * a deleted one. Renaming it lets the undo recover the original without destroying anything.
 */
public final class MovedAsideNames {
  static final String SUFFIX = "-replaced";

  private MovedAsideNames() {}

  /** Returns whether {@link #findFreeName} could choose a path for a mount. Both end in a slash. */
  static boolean isPathFor(FullPath mount, FullPath path) {
    String name = mount.text().replaceFirst("/$", "") + SUFFIX;
    return path.text().matches(Pattern.quote(name) + "(-\\d+)?/");
  }

  public static String findFreeName(String name, Predicate<String> isFree) {
    String candidate = name + SUFFIX;
    for (int number = 2; !isFree.test(candidate); number++) {
      candidate = name + SUFFIX + "-" + number;
    }
    return candidate;
  }
}
