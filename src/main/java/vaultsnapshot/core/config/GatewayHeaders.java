package vaultsnapshot.core.config;

import com.google.gson.JsonObject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Json;

/** The HTTP headers that a gateway in front of Vault requires. Their values are secrets. */
public record GatewayHeaders(Map<String, Secret> valuesByName) {
  public static final GatewayHeaders NONE = new GatewayHeaders(Map.of());

  private static final Pattern NAME_PATTERN = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");
  private static final Pattern VALUE_PATTERN = Pattern.compile("[ -~\\t]*");

  /** This client sets these headers itself. Vault's CLI also refuses custom X-Vault-* headers. */
  private static final Pattern RESERVED_NAME =
      Pattern.compile(
          "(?i)X-Vault-.*|Host|Connection|Expect|Content-Length|(Accept|Transfer)-Encoding");

  /** Redacting a shorter header value, such as "1", would make error messages unreadable. */
  private static final int MIN_SECRET_LENGTH = 4;

  /** A word in a header value that is long enough to be a secret, and so is redacted alone too. */
  private static final Pattern LONG_WORD = Pattern.compile("[^\\s;,=\"]{12,}");

  /**
   * Parses a JSON object of header names and values, as in {@code VAULT_HEADERS}. Use the result
   * only if {@code problems} is empty. Error messages quote neither names nor values, because a
   * user may have swapped them and put a secret into the name.
   */
  public static GatewayHeaders parse(String settingName, String text, InputProblems problems) {
    Optional<JsonObject> json = Json.parseHandWritten(text);
    if (json.isEmpty()) {
      problems.add(
          settingName,
          "isn't a JSON object, or has a duplicate header. Use a value such as {\"CF-Access-Client-Id\": \"...\"}");
      return NONE;
    }

    Map<String, Secret> headers = new LinkedHashMap<>();
    for (String name : json.get().keySet()) {
      Optional<String> value = Json.text(json.get(), name);
      Optional<String> problem = findProblem(name, value);
      if (problem.isPresent()) {
        problems.add(settingName, problem.get());
        return NONE;
      }
      headers.put(name, new Secret(value.orElseThrow().strip()));
    }
    return new GatewayHeaders(headers);
  }

  private static Optional<String> findProblem(String name, Optional<String> value) {
    if (!NAME_PATTERN.matcher(name).matches()) {
      return Optional.of("has an invalid header name. Names can't contain spaces or colons");
    } else if (RESERVED_NAME.matcher(name).matches()) {
      return Optional.of(
          "has a reserved header. Remove Host, Connection, Expect, Content-Length, Accept-Encoding, Transfer-Encoding, and any header that starts with X-Vault-");
    } else if (value.filter(text -> VALUE_PATTERN.matcher(text.strip()).matches()).isEmpty()) {
      return Optional.of(
          "has an invalid value. Each header value must be a quoted, single-line ASCII string");
    }
    return Optional.empty();
  }

  public boolean isEmpty() {
    return valuesByName.isEmpty();
  }

  /** Returns what to redact from messages: each header value, and the TOKEN in "Bearer TOKEN". */
  public List<Secret> secrets() {
    return valuesByName.values().stream()
        .map(Secret::value)
        .filter(value -> value.length() >= MIN_SECRET_LENGTH)
        .flatMap(value ->
            Stream.concat(
                Stream.of(value), LONG_WORD.matcher(value).results().map(MatchResult::group)))
        .map(Secret::new)
        .toList();
  }

  /** Returns the headers as a JSON object of names and values, as in {@code VAULT_HEADERS}. */
  public Secret toJson() {
    JsonObject json = new JsonObject();
    valuesByName.forEach((name, value) -> json.addProperty(name, value.value()));
    return new Secret(json.toString());
  }
}
