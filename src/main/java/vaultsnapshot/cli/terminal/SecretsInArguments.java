package vaultsnapshot.cli.terminal;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The arguments that look like a token or a key. Many messages repeat a path or a file's name, and
 * people paste a secret into the wrong place.
 */
public final class SecretsInArguments {
  public static final SecretsInArguments NONE = new SecretsInArguments(List.of());

  private static final Pattern TOKEN =
      Pattern.compile("(?<!\\w)(?:hv)?[sbr]\\.[\\w.-]{24,}+|hv[sbr]\\.[\\w.-]{20,}+");

  /** Unseal, recovery and seal keys have 32 or 33 bytes, in hexadecimal or Base64. */
  private static final Pattern HEX_KEY = Pattern.compile("\\p{XDigit}{64,}+");

  private static final Pattern BASE64_KEY = Pattern.compile("[A-Za-z0-9+/]{43,}+=*+");

  /** A long path can consist entirely of Base64 characters, but has fewer capitals than a key. */
  private static final int MIN_CAPITALS = 6;

  /** A switch between lowercase, uppercase and digits that doesn't start a capitalized word. */
  private static final Pattern IRREGULARITY =
      Pattern.compile(
          "(?![A-Z][a-z]{3})((?<=[a-z])[A-Z\\d]|(?<=[A-Z])(\\d|[A-Z](?=[a-z]))|(?<=\\d)[A-Za-z])");

  /**
   * The most irregularities that a key-length stretch of a path may have, plus one per slash. A
   * random key has about 19.
   */
  private static final int MAX_IRREGULARITIES = 4;

  private static final int KEY_LENGTH = 43;

  /**
   * The shortest slash-separated part of a secret that is hidden too, because a message may show
   * just one segment of a path.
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

  /** Checks every stretch that is as long as a key, because a key can be pasted into a path. */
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

  /** An existing file isn't a secret, even if its name is a checksum that looks like a key. */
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
