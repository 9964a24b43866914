package vaultsnapshot.support.fuzz;

/** Simple assertions. With AssertJ, the fuzzer would also search for inputs that reach its code. */
public final class Property {
  private Property() {}

  /**
   * Fails if {@code condition} is false.
   *
   * @param sentence the expected behaviour, such as "a secret isn't blank"
   */
  public static void holds(boolean condition, String sentence) {
    if (!condition) {
      throw new AssertionError("Expected: " + sentence);
    }
  }

  /** Fails if the values differ. */
  public static void same(Object expected, Object actual, String subject) {
    if (!expected.equals(actual)) {
      throw new AssertionError(subject + ": expected " + expected + ", got " + actual);
    }
  }

  /** Returns the message of an exception, and fails if it has none. */
  public static String message(Throwable failure) {
    String message = failure.getMessage();
    if (message == null) {
      throw new AssertionError("The exception has no message.", failure);
    }
    return message;
  }
}
