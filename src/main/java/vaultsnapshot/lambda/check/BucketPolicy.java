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
    return denials.stream()
        .filter(statement -> list(statement, "Action").anyMatch(any -> matches(any, action)))
        .filter(statement ->
            list(statement, "Resource").anyMatch(any -> matches(any, "arn:*:" + resource)))
        .anyMatch(statement ->
            String.valueOf(statement.get("Condition")).contains("\"" + conditionKey + "\""));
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
