package vaultsnapshot.support.fuzz;

import java.nio.charset.StandardCharsets;

/**
 * A known secret value. Tests search the program's output for it to find leaks. Inputs contain
 * {@link #MARK} in its place, so that the fuzzer doesn't have to invent the secret.
 */
public final class KnownSecret {
  /** A character that inputs don't need for anything else. */
  public static final char MARK = '\u0001';

  /**
   * The secret. It is too long to appear by chance. Like a real password, it contains punctuation,
   * at which the program could split it.
   */
  public static final String SECRET = "hvs.cAnArY*5up3r-5ecret+0123456789_ABCDEFGHIJ";

  /** Tests search for pieces of this length, to find leaks of a part of the secret. */
  private static final int PIECE_LENGTH = 8;

  private KnownSecret() {}

  /**
   * Returns whether the input itself contains a part of the secret. The fuzzer can learn it from
   * comparisons in the code. Finding the secret in the output then proves nothing.
   */
  public static boolean isSpelledIn(byte[] input) {
    return containsPart(new String(input, StandardCharsets.UTF_8));
  }

  /** Returns the input as text, with the secret in place of each {@link #MARK}. */
  public static String text(byte[] input) {
    return new String(input, StandardCharsets.UTF_8).replace(String.valueOf(MARK), SECRET);
  }

  /** Fails if {@code text} contains a part of the secret. */
  public static void requireNotIn(String text, String subject) {
    Property.holds(!containsPart(text), "no secret in " + subject + ": " + text);
  }

  private static boolean containsPart(String text) {
    for (int start = 0; start + PIECE_LENGTH <= SECRET.length(); start += PIECE_LENGTH) {
      if (text.contains(SECRET.substring(start, start + PIECE_LENGTH))) {
        return true;
      }
    }
    return false;
  }
}
