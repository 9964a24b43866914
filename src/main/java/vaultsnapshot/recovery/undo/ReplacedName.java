package vaultsnapshot.recovery.undo;

import java.util.function.Predicate;

/** The new name of a mount or key that is kept, but renamed to make room for the original. */
final class ReplacedName {
  static final String END = "-replaced";

  private ReplacedName() {}

  static String of(String name, Predicate<String> isFree) {
    String free = name + END;
    for (int number = 2; !isFree.test(free); number++) {
      free = name + END + "-" + number;
    }
    return free;
  }
}
