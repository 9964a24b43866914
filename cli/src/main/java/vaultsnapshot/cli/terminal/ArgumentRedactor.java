package vaultsnapshot.cli.terminal;

import java.io.File;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import vaultsnapshot.core.config.SecretLookalikes;

/**
 * Finds what looks like a Vault token or an unseal key in arguments, or in the files that supply
 * them, and hides it in messages. People paste secrets into the wrong place, and many messages
 * repeat a path or file name from the arguments.
 */
public final class ArgumentRedactor {
  /**
   * The minimum length at which a slash-separated part of a secret is also hidden on its own. A
   * secret that was taken for a path can appear in a message as a single path segment.
   */
  private static final int MIN_HIDDEN_PART_LENGTH = 4;

  /** In lower case, because some paths are converted to it. */
  private final Set<String> secrets = new HashSet<>();

  /** A file can list thousands of lookalikes, so a message is searched once for each length. */
  private final Set<Integer> lengths = new TreeSet<>(Comparator.reverseOrder());

  public ArgumentRedactor(List<String> arguments) {
    addSecretsIn(arguments);
  }

  public synchronized void addSecretsIn(List<String> values) {
    values.forEach(value -> secretsIn(value).forEach(this::addSecret));
  }

  private synchronized void addSecret(String secret) {
    List<String> parts = Stream.of(secret.split("/", -1)).filter(part -> !part.isEmpty()).toList();
    addText(secret);
    // A secret that was taken for a path is printed without its leading and repeated slashes.
    addText(String.join("/", parts));
    parts.stream()
        .filter(part -> part.length() >= MIN_HIDDEN_PART_LENGTH)
        .filter(SecretLookalikes::mayBePartOfKey)
        .forEach(this::addText);
  }

  private void addText(String text) {
    secrets.add(text.toLowerCase(Locale.ROOT));
    lengths.add(text.length());
  }

  /** Stops hiding any part of a real item's path, such as a name that is a checksum. */
  public synchronized void reveal(String path) {
    for (int length : lengths) {
      for (int start = 0; start + length <= path.length(); start++) {
        secrets.remove(lowerCasePart(path, start, length));
      }
    }
  }

  public static boolean looksSecret(String argument) {
    return !secretsIn(argument).isEmpty();
  }

  /** Returns a redactor for the secrets in a normalized Vault path. */
  public static ArgumentRedactor ofPath(String path) {
    ArgumentRedactor redactor = new ArgumentRedactor(List.of());
    SecretLookalikes.findTokensAndKeysInPath(path).forEach(redactor::addSecret);
    return redactor;
  }

  /** Returns a normalized Vault path without the secrets that can be recognized in it. */
  public static String redactPath(String path) {
    return ofPath(path).hideIn(path);
  }

  private static List<String> secretsIn(String argument) {
    List<String> lookalikes = SecretLookalikes.findTokensAndKeys(argument);
    // An existing file's name isn't a secret, even if it is a checksum that looks like a key.
    return lookalikes.isEmpty() || new File(argument).exists() ? List.of() : lookalikes;
  }

  public synchronized String hideIn(String message) {
    if (secrets.isEmpty()) {
      return message;
    }
    StringBuilder text = new StringBuilder();
    int position = 0;
    while (position < message.length()) {
      int length = longestSecretAt(message, position);
      if (length == 0) {
        text.append(message.charAt(position++));
      } else {
        text.append("(hidden: looks like a secret)");
        position += length;
      }
    }
    return text.toString();
  }

  /** Returns the secret's length, or 0 if none starts there. */
  private int longestSecretAt(String text, int start) {
    for (int length : lengths) {
      if (start + length <= text.length() && secrets.contains(lowerCasePart(text, start, length))) {
        return length;
      }
    }
    return 0;
  }

  private static String lowerCasePart(String text, int start, int length) {
    return text.substring(start, start + length).toLowerCase(Locale.ROOT);
  }
}
