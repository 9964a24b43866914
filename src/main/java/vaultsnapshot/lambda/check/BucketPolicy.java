package vaultsnapshot.lambda.check;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;

/**
 * The statements of a bucket policy that deny something to everyone but named exceptions. A
 * statement with a condition that this class can't evaluate doesn't count, because the denial may
 * apply only to some requests.
 *
 * <p>A resource is an ARN without partition, such as {@code s3:::bucket/key}.
 */
final class BucketPolicy {
  // IAM ignores the case of condition keys, so they are all in lower case here.
  private static final String TLS = "aws:securetransport";
  private static final String IF_NONE_MATCH = "s3:if-none-match";
  private static final String CREATES_OBJECT = "s3:objectcreationoperation";
  private static final String IS_AWS_SERVICE = "aws:principalisawsservice";

  /** The condition keys by which a statement can name its exceptions. */
  private static final Set<String> IDENTITY_KEYS =
      Set.of("aws:principalarn", "aws:principalservicename", "aws:userid", "aws:username");

  /** Principals that no policy means to exempt. A pattern that matches one names nobody. */
  private static final List<String> STRANGERS =
      List.of("arn:*:iam::000000000000:role/stranger", "arn:*:iam::000000000000:user/stranger");

  /** The known condition keys of a user's request with TLS. It has no If-None-Match header. */
  private static final Map<String, String> REQUEST = Map.of(TLS, "true", IS_AWS_SERVICE, "false");

  private final List<JsonObject> denials;
  private final boolean unknownHolds;

  /** One test in a statement's condition. The statement applies only if all its tests hold. */
  private record Condition(String operator, String key, List<String> values) {
    /** Returns nothing if this class can't tell whether the test holds for all such requests. */
    Optional<Boolean> holdsFor(Map<String, String> request) {
      if (IDENTITY_KEYS.contains(key)) {
        return trueOrUnknown(
            operator.matches("(ForAllValues:|ForAnyValue:)?(String|Arn)Not\\w+")
                && values.stream().allMatch(BucketPolicy::namesSomeone));
      }
      if (key.equals(IF_NONE_MATCH)) {
        // A negated operator holds for a request that lacks the key.
        return operator.equals("Null")
            ? Optional.of(hasValue("true"))
            : trueOrUnknown(operator.startsWith("StringNot") && !values.isEmpty());
      }
      String value = request.get(key);
      if (value == null || values.isEmpty()) {
        return Optional.empty();
      }
      if (operator.equals("Null")) {
        return Optional.of(hasValue("false"));
      }
      return Optional.of(operator.contains("StringNot") ? !hasValue(value) : hasValue(value));
    }

    private static Optional<Boolean> trueOrUnknown(boolean isProven) {
      return isProven ? Optional.of(true) : Optional.empty();
    }

    private boolean hasValue(String value) {
      return values.stream().anyMatch(value::equalsIgnoreCase);
    }
  }

  private BucketPolicy(List<JsonObject> denials, boolean unknownHolds) {
    this.denials = denials;
    this.unknownHolds = unknownHolds;
  }

  /** Returns the most that the policy could deny: each unknown condition is assumed to hold. */
  BucketPolicy assumingUnknownConditionsHold() {
    return new BucketPolicy(denials, /* unknownHolds= */ true);
  }

  static BucketPolicy parse(Optional<String> json) {
    return new BucketPolicy(
        json.flatMap(Json::parseObject).stream()
            .flatMap(policy -> list(policy, "Statement"))
            .filter(JsonObject.class::isInstance)
            .map(JsonElement::getAsJsonObject)
            .filter(statement -> Json.text(statement, "Effect").equals(Optional.of("Deny")))
            .filter(BucketPolicy::isForEveryone)
            .toList(),
        /* unknownHolds= */ false);
  }

  /** Returns whether a statement denies {@code action} for {@code resource}. */
  boolean denies(String action, String resource) {
    return conditionsOfDenyingStatements(action, resource, REQUEST).findAny().isPresent();
  }

  /** Returns whether a statement denies {@code action} for {@code resource} without TLS. */
  boolean deniesPlainHttp(String action, String resource) {
    // The operator Null only tests whether a request has the key, and every request has this one.
    return conditionsOfDenyingStatements(
            action, resource, Map.of(TLS, "false", IS_AWS_SERVICE, "false"))
        .flatMap(List::stream)
        .anyMatch(test -> test.key().equals(TLS) && !test.operator().equals("Null"));
  }

  /** Returns whether a statement denies uploads that could replace {@code resource}. */
  boolean deniesOverwriting(String resource) {
    Map<String, String> upload =
        Map.of(TLS, "true", IS_AWS_SERVICE, "false", CREATES_OBJECT, "true");
    return conditionsOfDenyingStatements("s3:PutObject", resource, upload)
        .flatMap(List::stream)
        .anyMatch(test -> test.key().equals(IF_NONE_MATCH));
  }

  /** Returns the conditions of each statement that denies this request. */
  private Stream<List<Condition>> conditionsOfDenyingStatements(
      String action, String resource, Map<String, String> request) {
    return denials.stream()
        .filter(statement ->
            texts(statement, "Action").anyMatch(any -> matches(lower(any), lower(action))))
        .filter(statement ->
            texts(statement, "Resource").anyMatch(any -> matches(any, "arn:*:" + resource)))
        .map(BucketPolicy::conditions)
        .filter(
            tests -> tests.stream().allMatch(test -> test.holdsFor(request).orElse(unknownHolds)));
  }

  private static boolean isForEveryone(JsonObject statement) {
    Stream<String> principals =
        statement.get("Principal") instanceof JsonObject byType
            ? texts(byType, "AWS")
            : texts(statement, "Principal");
    return principals.anyMatch("*"::equals);
  }

  private static List<Condition> conditions(JsonObject statement) {
    List<Condition> tests = new ArrayList<>();
    if (statement.get("Condition") instanceof JsonObject operators) {
      for (String operator : operators.keySet()) {
        if (operators.get(operator) instanceof JsonObject keys) {
          for (String key : keys.keySet()) {
            tests.add(new Condition(operator, lower(key), texts(keys, key).toList()));
          }
        }
      }
    }
    return tests;
  }

  /**
   * Returns whether an exception is narrower than all of an account's roles or users. It may
   * contain wildcards, as AdministratorArns may.
   */
  private static boolean namesSomeone(String pattern) {
    return !pattern.matches("arn:.*:(role/|user/)?\\*+")
        && STRANGERS.stream().noneMatch(stranger -> matches(pattern, stranger));
  }

  /**
   * Returns the values of a field in an IAM policy, which can hold either a list or a single value.
   */
  private static Stream<JsonElement> list(JsonObject object, String name) {
    JsonElement value = object.get(name);
    return value instanceof JsonArray array ? array.asList().stream() : Stream.ofNullable(value);
  }

  private static Stream<String> texts(JsonObject object, String name) {
    return list(object, name).filter(JsonElement::isJsonPrimitive).map(JsonElement::getAsString);
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }

  /**
   * Returns whether the text matches a pattern of an IAM policy, in which {@code *} stands for any
   * text and {@code ?} for one character.
   */
  private static boolean matches(String pattern, String text) {
    String expression =
        Stream.of(pattern.replaceFirst("^arn:[^:]*:", "arn:*:").split("(?=[*?])|(?<=[*?])"))
            .map(part -> part.equals("*") ? ".*" : part.equals("?") ? "." : Pattern.quote(part))
            .collect(Collectors.joining());
    return text.matches(expression);
  }
}
