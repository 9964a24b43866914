package vaultsnapshot.recovery.undo;

import java.util.function.Predicate;

/**
 * Chooses a new name, such as {@code NAME-replaced}, for a mount or key that has taken the name of
 * a deleted one. Renaming it lets the undo recover the original without destroying anything.
 */
public final class MovedAsideNames {
  static final String SUFFIX = "-replaced";

  private MovedAsideNames() {}

  public static String findFreeName(String name, Predicate<String> isFree) {
    String candidate = name + SUFFIX;
    for (int number = 2; !isFree.test(candidate); number++) {
      candidate = name + SUFFIX + "-" + number;
    }
    return candidate;
  }
}
