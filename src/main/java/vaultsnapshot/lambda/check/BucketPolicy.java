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
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;

/**
 * The statements of a bucket policy that deny something to everyone but named exceptions. By
 * default, one with a condition that this class can't evaluate doesn't count, because the denial
 * may apply only to some requests.
 *
 * <p>A resource is an ARN without partition, such as {@code s3:::bucket/key}.
 */
final class BucketPolicy {
  // IAM ignores the case of condition keys, so they are all in lower case here.
  private static final String SECURE_TRANSPORT_KEY = "aws:securetransport";
  private static final String IF_NONE_MATCH_KEY = "s3:if-none-match";
  private static final String OBJECT_CREATION_KEY = "s3:objectcreationoperation";
  private static final String IS_AWS_SERVICE_KEY = "aws:principalisawsservice";

  /** The condition keys by which a statement can name its exceptions. */
  private static final Set<String> PRINCIPAL_KEYS =
      Set.of("aws:principalarn", "aws:principalservicename", "aws:userid", "aws:username");

  /** Made-up principals. An exemption that matches one is too broad to count. */
  private static final List<String> SAMPLE_STRANGERS =
      List.of("arn:*:iam::000000000000:role/stranger", "arn:*:iam::000000000000:user/stranger");

  /** The known condition keys of a user's request with TLS. It has no If-None-Match header. */
  private static final Map<String, String> TLS_REQUEST_CONTEXT =
      Map.of(SECURE_TRANSPORT_KEY, "true", IS_AWS_SERVICE_KEY, "false");

  private final List<JsonObject> denials;
  private final boolean unknownConditionsHold;

  private BucketPolicy(List<JsonObject> denials, boolean unknownConditionsHold) {
    this.denials = denials;
    this.unknownConditionsHold = unknownConditionsHold;
  }

  /** One test in a statement's condition. The statement applies only if all its tests hold. */
  private record Condition(String operator, String key, List<String> values) {
    /** Returns whether the test holds for a request, or empty if this class can't tell. */
    Optional<Boolean> holdsFor(Map<String, String> requestContext) {
      if (PRINCIPAL_KEYS.contains(key)) {
        return trueOrUnknown(exemptsOnlyNamedPrincipals());
      }
      if (key.equals(IF_NONE_MATCH_KEY)) {
        return holdsIfKeyIsAbsent();
      }
      return Optional.ofNullable(requestContext.get(key)).flatMap(this::holdsIfKeyIs);
    }

    private boolean exemptsOnlyNamedPrincipals() {
      boolean isNegated = operator.matches("(ForAllValues:|ForAnyValue:)?(String|Arn)Not\\w+");
      return isNegated && values.stream().allMatch(BucketPolicy::isNarrowExemption);
    }

    /** In IAM, "Null": "true" and a negated operator hold for a request that lacks the key. */
    private Optional<Boolean> holdsIfKeyIsAbsent() {
      return operator.equals("Null")
          ? Optional.of(hasValue("true"))
          : trueOrUnknown(operator.startsWith("StringNot") && !values.isEmpty());
    }

    /** "Null": "false" holds for any value. Other operators count as equality or its negation. */
    private Optional<Boolean> holdsIfKeyIs(String value) {
      if (values.isEmpty()) {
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

  BucketPolicy assumingUnknownConditionsHold() {
    return new BucketPolicy(denials, /* unknownConditionsHold= */ true);
  }

  static BucketPolicy parse(Optional<String> json) {
    return new BucketPolicy(
        json.flatMap(Json::parseObject).stream()
            .flatMap(policy -> valuesOf(policy, "Statement"))
            .filter(JsonObject.class::isInstance)
            .map(JsonElement::getAsJsonObject)
            .filter(statement -> Json.text(statement, "Effect").equals(Optional.of("Deny")))
            .filter(BucketPolicy::isForEveryone)
            .toList(),
        /* unknownConditionsHold= */ false);
  }

  boolean denies(String action, String resource) {
    return applicableDenials(action, resource, TLS_REQUEST_CONTEXT).findAny().isPresent();
  }

  /**
   * The statement must test for TLS. Any other denial would also block HTTPS, or exempt someone.
   */
  boolean deniesPlainHttp(String action, String resource) {
    Map<String, String> httpContext =
        Map.of(SECURE_TRANSPORT_KEY, "false", IS_AWS_SERVICE_KEY, "false");
    return applicableDenials(action, resource, httpContext)
        .flatMap(List::stream)
        .filter(condition -> condition.key().equals(SECURE_TRANSPORT_KEY))
        // The operator Null only tests whether a request has the key, which every request has.
        .anyMatch(condition -> !condition.operator().equals("Null"));
  }

  /**
   * Returns whether a statement denies uploads because they lack If-None-Match. Such a statement
   * can also test OBJECT_CREATION_KEY, to exempt the parts of a multipart upload.
   */
  boolean deniesOverwriting(String resource) {
    Map<String, String> uploadContext =
        Map.of(
            SECURE_TRANSPORT_KEY, "true", IS_AWS_SERVICE_KEY, "false", OBJECT_CREATION_KEY, "true");
    return applicableDenials("s3:PutObject", resource, uploadContext)
        .flatMap(List::stream)
        .anyMatch(condition -> condition.key().equals(IF_NONE_MATCH_KEY));
  }

  /** Returns each statement that denies the request, as its possibly empty list of conditions. */
  private Stream<List<Condition>> applicableDenials(
      String action, String resource, Map<String, String> requestContext) {
    return denials.stream()
        .filter(statement ->
            texts(statement, "Action")
                .anyMatch(pattern -> matchesGlob(lowerCase(pattern), lowerCase(action))))
        .filter(statement ->
            texts(statement, "Resource")
                .anyMatch(pattern -> matchesGlob(pattern, "arn:*:" + resource)))
        .map(BucketPolicy::conditions)
        .filter(conditions ->
            conditions.stream()
                .allMatch(
                    condition -> condition.holdsFor(requestContext).orElse(unknownConditionsHold)));
  }

  private static boolean isForEveryone(JsonObject statement) {
    Stream<String> principals =
        statement.get("Principal") instanceof JsonObject principalsByType
            ? texts(principalsByType, "AWS")
            : texts(statement, "Principal");
    return principals.anyMatch("*"::equals);
  }

  private static List<Condition> conditions(JsonObject statement) {
    List<Condition> conditions = new ArrayList<>();
    if (statement.get("Condition") instanceof JsonObject operators) {
      for (String operator : operators.keySet()) {
        if (operators.get(operator) instanceof JsonObject keys) {
          for (String key : keys.keySet()) {
            conditions.add(new Condition(operator, lowerCase(key), texts(keys, key).toList()));
          }
        }
      }
    }
    return conditions;
  }

  /**
   * Returns whether an exempt principal is narrower than all of an account's roles or users. It may
   * contain wildcards, as the stack parameter AdministratorArns may.
   */
  private static boolean isNarrowExemption(String pattern) {
    return !pattern.matches("arn:.*:(role/|user/)?\\*+")
        && SAMPLE_STRANGERS.stream().noneMatch(principal -> matchesGlob(pattern, principal));
  }

  /** A field in an IAM policy can hold either a list or a single value. */
  private static Stream<JsonElement> valuesOf(JsonObject object, String name) {
    JsonElement value = object.get(name);
    return value instanceof JsonArray array ? array.asList().stream() : Stream.ofNullable(value);
  }

  private static Stream<String> texts(JsonObject object, String name) {
    return valuesOf(object, name)
        .filter(JsonElement::isJsonPrimitive)
        .map(JsonElement::getAsString);
  }

  private static String lowerCase(String text) {
    return text.toLowerCase(Locale.ROOT);
  }

  /** In an IAM pattern, {@code *} matches any text, and {@code ?} one character. */
  private static boolean matchesGlob(String pattern, String text) {
    // Ignore the pattern's partition, because the ARNs in this class have * in its place.
    String anyPartition = pattern.replaceFirst("^arn:[^:]*:", "arn:*:");
    StringBuilder regex = new StringBuilder();
    for (String part : anyPartition.splitWithDelimiters("[*?]", 0)) {
      switch (part) {
        case "*" -> regex.append(".*");
        case "?" -> regex.append(".");
        default -> regex.append(Pattern.quote(part));
      }
    }
    return text.matches(regex.toString());
  }
}
