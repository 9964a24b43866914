package vaultsnapshot.cli.terminal;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.config.SecretLookalikes;

/**
 * Finds command-line arguments that look like a Vault token or an unseal key, and hides them in
 * messages. People paste secrets into the wrong place, and many messages repeat a path or file name
 * from the arguments.
 */
public final class ArgumentRedactor {
  public static final ArgumentRedactor NONE = new ArgumentRedactor(List.of());

  /**
   * The minimum length at which a slash-separated part of a secret is also hidden on its own. A
   * secret that was taken for a path can appear in a message as a single path segment.
   */
  private static final int MIN_HIDDEN_PART_LENGTH = 4;

  private final List<Pattern> patterns = new ArrayList<>();

  public ArgumentRedactor(List<String> arguments) {
    for (String argument : arguments) {
      for (String secret : secretsIn(argument)) {
        Stream.concat(Stream.of(secret), Stream.of(secret.split("/", -1)))
            .filter(part -> part.length() >= MIN_HIDDEN_PART_LENGTH)
            .forEach(part ->
                patterns.add(Pattern.compile(part, Pattern.LITERAL | Pattern.CASE_INSENSITIVE)));
      }
    }
  }

  public ArgumentRedactor withSecretsIn(List<String> values) {
    ArgumentRedactor combined = new ArgumentRedactor(values);
    combined.patterns.addAll(patterns);
    return combined;
  }

  public static boolean looksSecret(String argument) {
    return !secretsIn(argument).isEmpty();
  }

  private static List<String> secretsIn(String argument) {
    // An existing file's name isn't a secret, even if it is a checksum that looks like a key.
    if (new File(argument).exists()) {
      return List.of();
    }
    return SecretLookalikes.findTokensAndKeys(argument);
  }

  public boolean isEmpty() {
    return patterns.isEmpty();
  }

  public String hideIn(String message) {
    String text = message;
    for (Pattern pattern : patterns) {
      text = pattern.matcher(text).replaceAll("(hidden: looks like a secret)");
    }
    return text;
  }
}
