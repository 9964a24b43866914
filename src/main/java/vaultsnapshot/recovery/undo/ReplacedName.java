package vaultsnapshot.recovery.undo;

import java.util.function.Predicate;

/** The name of a mount or key that gives way to its original, and is kept. */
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
