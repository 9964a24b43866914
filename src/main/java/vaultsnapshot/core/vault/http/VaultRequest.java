package vaultsnapshot.core.vault.http;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.config.Secret;

/**
 * A Vault API request, without the address of the node to which it is sent.
 *
 * @param path the path including {@code /v1}, percent-encoded
 * @param toRedact the values in the body or the headers that are redacted from error messages
 * @param mayMeetPause whether a pause could be the cause of a 429, which selects the advice
 */
public record VaultRequest(
    VaultOperation operation,
    String path,
    Optional<Secret> token,
    TokenOrigin tokenOrigin,
    Map<String, String> headers,
    Optional<JsonObject> body,
    List<Secret> toRedact,
    boolean mayMeetPause) {
  private static final String REDACTED = "(redacted)";
  private static final Pattern UNICODE_ESCAPE = Pattern.compile("\\\\+u([0-9a-fA-F]{4})");

  /** Where a token came from, which selects the advice if Vault rejects it. */
  public enum TokenOrigin {
    /** The CLI's user. */
    USER,
    /** The Secrets Manager secret. */
    STORED,
    /** The function's own login. */
    LOGIN
  }

  public static VaultRequest of(VaultOperation operation) {
    return of(operation, operation.path());
  }

  public static VaultRequest of(VaultOperation operation, String path) {
    return new VaultRequest(
        operation,
        path,
        Optional.empty(),
        TokenOrigin.USER,
        Map.of(),
        Optional.empty(),
        List.of(),
        /* mayMeetPause= */ true);
  }

  public VaultRequest withToken(Secret value) {
    return withToken(value, TokenOrigin.USER);
  }

  public VaultRequest withToken(Secret value, TokenOrigin origin) {
    return new VaultRequest(
        operation, path, Optional.of(value), origin, headers, body, toRedact, mayMeetPause);
  }

  public VaultRequest withHeaders(Map<String, String> values) {
    return new VaultRequest(
        operation, path, token, tokenOrigin, values, body, toRedact, mayMeetPause);
  }

  /** Sets the body, and replaces the values to redact from errors with {@code bodySecrets}. */
  public VaultRequest withBody(JsonObject json, Secret... bodySecrets) {
    return new VaultRequest(
        operation,
        path,
        token,
        tokenOrigin,
        headers,
        Optional.of(json),
        List.of(bodySecrets),
        mayMeetPause);
  }

  VaultRequest alsoRedacting(List<Secret> moreSecrets) {
    List<Secret> allSecrets = Stream.concat(toRedact.stream(), moreSecrets.stream()).toList();
    return new VaultRequest(
        operation, path, token, tokenOrigin, headers, body, allSecrets, mayMeetPause);
  }

  VaultRequest outsidePause() {
    return new VaultRequest(
        operation, path, token, tokenOrigin, headers, body, toRedact, /* mayMeetPause= */ false);
  }

  /**
   * Replaces this request's token and secret values in {@code text} with "(redacted)". A proxy's
   * error can quote the request as JSON, where some characters are escaped. If a secret is found in
   * such an escaped form, the whole text is replaced.
   */
  String redact(String text) {
    List<String> secretValues =
        Stream.concat(token.stream(), toRedact.stream())
            .map(Secret::value)
            .filter(value -> !value.isEmpty())
            // Remove duplicates: a value such as "e" also occurs in "(redacted)", so each repeated
            // replacement would double the text.
            .distinct()
            .toList();
    String redactedText = text;
    for (String value : secretValues) {
      redactedText = redactedText.replace(value, REDACTED);
    }
    String unescapedText = normalize(redactedText);
    return secretValues.stream()
            .map(VaultRequest::normalize)
            .anyMatch(value -> !value.isEmpty() && unescapedText.contains(value))
        ? REDACTED
        : redactedText;
  }

  /** Removes escapes and whitespace, so that a secret matches even after repeated JSON escaping. */
  private static String normalize(String text) {
    String decoded =
        UNICODE_ESCAPE
            .matcher(text)
            .replaceAll(escape ->
                Matcher.quoteReplacement(
                    Character.toString(Integer.parseInt(escape.group(1), 16))));
    return decoded.replaceAll("\\\\+[bfnrt]?|[\\s\\p{Cntrl}]", "");
  }

  @Override
  public String toString() {
    return operation + " " + path;
  }
}
