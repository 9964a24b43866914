package vaultsnapshot.cli.terminal;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds command-line arguments that look like a Vault token or an unseal key, and hides them in
 * messages. People paste secrets into the wrong place, and many messages repeat a path or file name
 * from the arguments.
 */
public final class SecretsInArguments {
  public static final SecretsInArguments NONE = new SecretsInArguments(List.of());

  private static final Pattern TOKEN =
      Pattern.compile("(?<!\\w)(?:hv)?[sbr]\\.[\\w.-]{24,}+|hv[sbr]\\.[\\w.-]{20,}+");

  /**
   * Matches a key in hexadecimal. Unseal, recovery and seal keys have 32 or 33 bytes, and are
   * written in hexadecimal or Base64.
   */
  private static final Pattern HEX_KEY = Pattern.compile("\\p{XDigit}{64,}+");

  private static final Pattern BASE64_KEY = Pattern.compile("[A-Za-z0-9+/]{43,}+=*+");

  /**
   * The fewest capital letters that text needs to count as a Base64 key. A long path can consist
   * entirely of Base64 characters, but has fewer capitals than a key.
   */
  private static final int MIN_CAPITALS = 6;

  /**
   * Matches an irregularity, which is a sign of random text: a switch between lowercase, uppercase
   * and digits that doesn't start a capitalized word.
   */
  private static final Pattern IRREGULARITY =
      Pattern.compile(
          "(?![A-Z][a-z]{3})((?<=[a-z])[A-Z\\d]|(?<=[A-Z])(\\d|[A-Z](?=[a-z]))|(?<=\\d)[A-Za-z])");

  /**
   * The most irregularities (switches between lowercase, uppercase and digits) that 43 characters
   * may have and still count as part of a path. Each slash allows one more. A random Base64 key of
   * that length has about 19.
   */
  private static final int MAX_IRREGULARITIES = 4;

  private static final int KEY_LENGTH = 43;

  /**
   * The minimum length at which a slash-separated part of a secret is also hidden on its own. A
   * secret that was taken for a path can appear in a message as a single path segment.
   */
  private static final int MIN_PART = 4;

  private final List<Pattern> patterns = new ArrayList<>();

  public SecretsInArguments(List<String> arguments) {
    for (String argument : arguments) {
      for (String secret : secretsIn(argument)) {
        Stream.concat(Stream.of(secret), Stream.of(secret.split("/", -1)))
            .filter(part -> part.length() >= MIN_PART)
            .forEach(part ->
                patterns.add(Pattern.compile(part, Pattern.LITERAL | Pattern.CASE_INSENSITIVE)));
      }
    }
  }

  public static boolean hasSecret(String argument) {
    return !secretsIn(argument).isEmpty();
  }

  private static List<String> secretsIn(String argument) {
    if (exists(argument)) {
      return List.of();
    }
    Stream<String> base64 =
        find(BASE64_KEY, argument)
            .filter(text -> text.chars().filter(Character::isUpperCase).count() >= MIN_CAPITALS)
            .filter(text -> !isPath(text));
    return Stream.concat(Stream.concat(find(TOKEN, argument), find(HEX_KEY, argument)), base64)
        .toList();
  }

  /**
   * Returns whether text made of Base64 characters is a path, not a key. Every substring as long as
   * a key must read like words, because a key can be pasted into a path.
   */
  private static boolean isPath(String text) {
    return text.contains("/")
        && text.matches("[^+=]*")
        && IntStream.rangeClosed(0, text.length() - KEY_LENGTH)
            .mapToObj(start -> text.substring(start, start + KEY_LENGTH))
            .allMatch(SecretsInArguments::readsAsWords);
  }

  private static boolean readsAsWords(String text) {
    long slashes = text.chars().filter(character -> character == '/').count();
    return find(IRREGULARITY, text).count() <= MAX_IRREGULARITIES + slashes;
  }

  /**
   * Returns whether the argument names an existing file. Such an argument isn't a secret, even if
   * the name is a checksum that looks like a key.
   */
  private static boolean exists(String argument) {
    return new File(argument).exists();
  }

  private static Stream<String> find(Pattern secret, String argument) {
    return secret.matcher(argument).results().map(MatchResult::group);
  }

  public boolean isEmpty() {
    return patterns.isEmpty();
  }

  public String hideIn(String message) {
    String hidden = message;
    for (Pattern pattern : patterns) {
      hidden = pattern.matcher(hidden).replaceAll("(hidden: looks like a secret)");
    }
    return hidden;
  }
}
