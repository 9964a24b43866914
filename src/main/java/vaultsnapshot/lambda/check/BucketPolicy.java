package vaultsnapshot.lambda.check;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;

/** The statements of a bucket policy that deny something to everyone. */
final class BucketPolicy {
  private final List<JsonObject> denials;

  private BucketPolicy(List<JsonObject> denials) {
    this.denials = denials;
  }

  static BucketPolicy parse(Optional<String> json) {
    return new BucketPolicy(
        json.flatMap(Json::object).stream()
            .flatMap(policy -> list(policy, "Statement"))
            .filter(JsonObject.class::isInstance)
            .map(JsonElement::getAsJsonObject)
            .filter(statement -> Json.text(statement, "Effect").equals(Optional.of("Deny")))
            .filter(statement -> String.valueOf(statement.get("Principal")).contains("\"*\""))
            .toList());
  }

  /**
   * Returns whether a statement denies {@code action} for {@code resource}.
   *
   * @param resource the ARN without partition, such as {@code s3:::bucket/key}
   * @param conditionKey a key that the statement's condition must use
   */
  boolean denies(String action, String resource, String conditionKey) {
    return denialsOf(action, resource)
        .anyMatch(statement ->
            String.valueOf(statement.get("Condition")).contains("\"" + conditionKey + "\""));
  }

  /** Returns whether a statement denies {@code action} for {@code resource} without TLS. */
  boolean deniesPlainHttp(String action, String resource) {
    return denialsOf(action, resource)
        .flatMap(statement -> list(statement, "Condition"))
        .filter(JsonElement::isJsonObject)
        .flatMap(condition -> condition.getAsJsonObject().entrySet().stream())
        .anyMatch(test ->
            test.getValue() instanceof JsonObject keys && matchesPlainHttp(test.getKey(), keys));
  }

  private static boolean matchesPlainHttp(String operator, JsonObject keys) {
    List<String> values =
        keys.keySet().stream()
            .filter("aws:SecureTransport"::equalsIgnoreCase)
            .flatMap(key -> list(keys, key))
            .filter(JsonElement::isJsonPrimitive)
            .map(JsonElement::getAsString)
            .toList();
    // The operator Null only tests whether a request has the key, and every request has this one.
    if (values.isEmpty() || operator.equals("Null")) {
      return false;
    }
    boolean listsFalse = values.stream().anyMatch("false"::equalsIgnoreCase);
    return operator.contains("StringNot") ? !listsFalse : listsFalse;
  }

  private Stream<JsonObject> denialsOf(String action, String resource) {
    return denials.stream()
        .filter(statement -> list(statement, "Action").anyMatch(any -> matches(any, action)))
        .filter(statement ->
            list(statement, "Resource").anyMatch(any -> matches(any, "arn:*:" + resource)));
  }

  /**
   * Returns the values of a field in an IAM policy, which can hold either a list or a single value.
   */
  private static Stream<JsonElement> list(JsonObject object, String name) {
    JsonElement value = object.get(name);
    return value instanceof JsonArray array ? array.asList().stream() : Stream.ofNullable(value);
  }

  /**
   * Returns whether the text matches an action or resource pattern of an IAM policy, in which
   * {@code *} stands for any text and {@code ?} for one character.
   */
  private static boolean matches(JsonElement pattern, String text) {
    String expression =
        Stream.of(
                pattern
                    .getAsString()
                    .replaceFirst("^arn:[^:]*:", "arn:*:")
                    .split("(?=[*?])|(?<=[*?])"))
            .map(part -> part.equals("*") ? ".*" : part.equals("?") ? "." : Pattern.quote(part))
            .collect(Collectors.joining());
    return Pattern.compile(expression, Pattern.CASE_INSENSITIVE).matcher(text).matches();
  }
}
