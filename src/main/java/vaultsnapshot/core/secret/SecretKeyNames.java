package vaultsnapshot.core.secret;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.text.EditDistance;

/** Recognizes the JSON keys of the Secrets Manager secret, and decides which are safe to log. */
final class SecretKeyNames {
  private static final List<String> SHARED_KEYS =
      List.of("method", "mount", "ca_cert", "tls_server_name", "allowed_hosts", "headers");
  private static final List<String> KNOWN_KEYS =
      Stream.concat(SHARED_KEYS.stream(), Stream.of(AuthMethod.values()).flatMap(AuthMethod::keys))
          .distinct()
          .toList();

  private static final List<String> COMMENT_KEYS =
      List.of("note", "notes", "comment", "description");

  private static final int MAX_EDITS = 2;

  /**
   * Matches key names that consist only of harmless words, and are therefore safe to log. An
   * arbitrary name could be a password that was entered as a key, because a password can look like
   * any identifier.
   */
  private static final Pattern HARMLESS_WORDS =
      Pattern.compile(
          "(accessor|address|addr|at|by|cluster|comment|created|date|description|environment|env"
              + "|expiration|expires|id|key|last|lease|managed|metadata|name|num|owner|previous|role"
              + "|rotated|rotation|secret|timestamp|time|token|ttl|type|updated|url|uses|version)+");

  private SecretKeyNames() {}

  /** Makes spellings such as {@code role_id}, {@code roleId} and {@code VAULT_ROLE_ID} equal. */
  static String normalize(String key) {
    return key.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "").replaceFirst("^vault", "");
  }

  /** Returns whether the key holds text for people, and so is never a misspelled credential. */
  static boolean isCommentKey(String key) {
    return COMMENT_KEYS.contains(normalize(key));
  }

  static boolean isKnown(String key) {
    return KNOWN_KEYS.stream().map(SecretKeyNames::normalize).anyMatch(normalize(key)::equals);
  }

  /** Returns the known JSON keys of which {@code key} may be a misspelling. */
  static Stream<String> knownKeysSimilarTo(String key) {
    String normalizedKey = normalize(key);
    return KNOWN_KEYS.stream()
        .filter(knownKey -> EditDistance.between(normalizedKey, normalize(knownKey)) <= MAX_EDITS);
  }

  static boolean isSafeToLog(String key) {
    return key.matches("[A-Za-z_ -]{1,32}")
        && (isCommentKey(key)
            || HARMLESS_WORDS.matcher(normalize(key)).matches()
            || knownKeysSimilarTo(key).findAny().isPresent());
  }
}
