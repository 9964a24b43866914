package vaultsnapshot.core.config;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Recognizes text that may be a secret. People put secrets into the wrong argument or variable, and
 * an error must not repeat them.
 */
public final class SecretLookalikes {
  /**
   * Matches signs of a secret that has no fixed form: several lines, PEM, JSON, a URL's password or
   * query, or a UUID such as an AppRole secret ID.
   */
  private static final Pattern FREE_FORM_SECRET =
      Pattern.compile("\\R|-----|\\{\\s*\"|:[^/]*@|\\?.*=|^\\p{XDigit}{8}-[\\p{XDigit}-]{27}$");

  /** A Vault token: hvs., hvb. or hvr., or the older s., b. or r. before 24 or more characters. */
  private static final Pattern TOKEN =
      Pattern.compile("(?<!\\w)(?:hv)?[sbr]\\.[\\w.-]{24,}+|hv[sbr]\\.[\\w.-]{20,}+");

  /** Unseal, recovery and seal keys have 32 or 33 bytes, and are written in hex or Base64. */
  private static final Pattern HEX_KEY = Pattern.compile("\\p{XDigit}{64,}+");

  private static final Pattern BASE64_KEY = Pattern.compile("[A-Za-z0-9+/]{43,}+=*+");

  /** As a path, a key loses its leading and repeated slashes, but hardly ever more than five. */
  private static final Pattern BASE64_KEY_IN_PATH = Pattern.compile("[A-Za-z0-9+/]{38,}+=*+");

  /** A long path can consist entirely of Base64 characters, but has fewer capitals than a key. */
  private static final int MIN_KEY_CAPITALS = 6;

  /**
   * Matches an irregularity, which is a sign of random text: a switch between lowercase, uppercase
   * and digits that doesn't start a capitalized word.
   */
  private static final Pattern IRREGULARITY =
      Pattern.compile(
          "(?![A-Z][a-z]{3})((?<=[a-z])[A-Z\\d]|(?<=[A-Z])(\\d|[A-Z](?=[a-z]))|(?<=\\d)[A-Za-z])");

  /**
   * The most irregularities that 43 characters may have and still count as part of a path. Each
   * slash allows one more. A random Base64 key of that length has about 19.
   */
  private static final int MAX_IRREGULARITIES = 4;

  private static final int BASE64_KEY_LENGTH = 43;

  /** A run of letters and digits of this length could be a useful share of a key. */
  private static final int MIN_LONG_PART_LENGTH = 16;

  private SecretLookalikes() {}

  public static String quoteOrHide(String value) {
    return mayBeSecret(value) ? "(hidden: looks like a secret)" : "'" + value + "'";
  }

  public static boolean mayBeSecret(String value) {
    return FREE_FORM_SECRET.matcher(value).find() || !findTokensAndKeys(value).isEmpty();
  }

  public static boolean hasToken(String value) {
    return TOKEN.matcher(value).find();
  }

  /** Stricter than {@link #TOKEN}, which can match a host name, because it allows dots. */
  static boolean isTokenNotHostName(String text) {
    return text.matches("hv[sbr]\\.[\\w-]{20,}");
  }

  public static List<String> findTokensAndKeys(String value) {
    return findTokensAndKeys(value, BASE64_KEY);
  }

  /** Also finds a key that has become shorter, because the path was normalized. */
  public static List<String> findTokensAndKeysInPath(String path) {
    return findTokensAndKeys(path, BASE64_KEY_IN_PATH);
  }

  /**
   * Returns whether a slash-separated part of a lookalike may be part of a key. It can also be an
   * ordinary name in the path before a key, such as "vault", "k8s" or "OAuth2".
   */
  public static boolean mayBePartOfKey(String part) {
    return part.length() >= MIN_LONG_PART_LENGTH
        || (part.chars().anyMatch(Character::isUpperCase)
            && findMatches(IRREGULARITY, part).count() > 1);
  }

  private static List<String> findTokensAndKeys(String value, Pattern base64Key) {
    Stream<String> base64Keys =
        findMatches(base64Key, value)
            .filter(text -> text.chars().filter(Character::isUpperCase).count() >= MIN_KEY_CAPITALS)
            .filter(text -> !isPath(text));
    return Stream.concat(
            Stream.concat(findMatches(TOKEN, value), findMatches(HEX_KEY, value)), base64Keys)
        .toList();
  }

  /**
   * Returns whether text made of Base64 characters is a path, not a key. Every substring as long as
   * a key must read like words, because a key can be pasted into a path.
   */
  private static boolean isPath(String text) {
    int keyLength = Math.min(text.length(), BASE64_KEY_LENGTH);
    return text.contains("/")
        && text.matches("[^+=]*")
        && IntStream.rangeClosed(0, text.length() - keyLength)
            .mapToObj(start -> text.substring(start, start + keyLength))
            .allMatch(SecretLookalikes::readsAsWords);
  }

  private static boolean readsAsWords(String text) {
    long slashes = text.chars().filter(character -> character == '/').count();
    return findMatches(IRREGULARITY, text).count() <= MAX_IRREGULARITIES + slashes;
  }

  private static Stream<String> findMatches(Pattern pattern, String value) {
    return pattern.matcher(value).results().map(MatchResult::group);
  }
}
