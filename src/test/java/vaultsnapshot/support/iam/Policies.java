package vaultsnapshot.support.iam;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.template.Stack;

/**
 * Evaluates the policies of a role and of the bucket as IAM does. LocalStack doesn't enforce them.
 *
 * @param identity the statements of the role's policies
 * @param resource the statements of the bucket policy
 */
public record Policies(List<JsonObject> identity, List<JsonObject> resource) {
  /** Copies the lists. */
  public Policies {
    identity = List.copyOf(identity);
    resource = List.copyOf(resource);
  }

  /** Returns the policies of a role of the stack. */
  public static Policies of(Stack stack, String role) {
    Stream<JsonElement> inline =
        Stream.ofNullable(stack.properties(role).getAsJsonArray("Policies"))
            .flatMap(policies -> policies.asList().stream());
    Stream<JsonElement> attached =
        stack.resources("AWS::IAM::Policy").stream()
            .<JsonElement>map(stack::properties)
            .filter(policy -> strings(policy, "Roles").contains(stack.name(role)));
    return new Policies(
        Stream.concat(inline, attached).flatMap(Policies::statements).toList(),
        statements(stack.properties("BucketPolicy")).toList());
  }

  /** Returns the policies of a user who has this policy document. */
  public static Policies ofDocument(String json) {
    JsonObject policy = Json.of("PolicyDocument", Json.parseObject(json).orElseThrow());
    return new Policies(statements(policy).toList(), List.of());
  }

  /** Returns the policies of a user who may do everything but these actions. */
  public static Policies allBut(String... denied) {
    return new Policies(
        List.of(
            Json.of("Effect", "Allow", "Action", "*", "Resource", "*"),
            Json.of("Effect", "Deny", "Action", List.of(denied), "Resource", "*")),
        List.of());
  }

  /** Adds what the policy of the key {@code aws/secretsmanager} grants to the whole account. */
  public Policies withManagedSecretsKey() {
    JsonObject condition = Json.of("StringLike", Json.of("kms:ViaService", "secretsmanager.*"));
    JsonObject grant =
        Json.of("Effect", "Allow", "Action", "kms:*", "Resource", "*", "Condition", condition);
    return new Policies(Stream.concat(identity.stream(), Stream.of(grant)).toList(), resource);
  }

  /** Returns whether a statement allows the request and none denies it. */
  boolean allow(AccessRequest request) {
    return Stream.of(identity, resource)
            .flatMap(List::stream)
            .noneMatch(statement -> applies(statement, "Deny", request))
        && identity.stream().anyMatch(statement -> applies(statement, "Allow", request));
  }

  /** Like {@link #allow}, for a resource in another account. Then both sides must allow it. */
  boolean allowAcrossAccounts(AccessRequest request) {
    String caller = request.values("aws:PrincipalArn").orElseThrow().getFirst();
    String account = caller.replaceFirst("[^:]*$", "root");
    return allow(request)
        && resource.stream()
            .filter(statement -> applies(statement, "Allow", request))
            .anyMatch(statement -> strings(statement.get("Principal"), "AWS").contains(account));
  }

  /** Returns every action that the role is allowed to use. */
  public Set<String> allowedActions() {
    Set<String> actions = new TreeSet<>();
    identity.stream()
        .filter(statement -> statement.get("Effect").getAsString().equals("Allow"))
        .forEach(statement -> actions.addAll(strings(statement, "Action")));
    return actions;
  }

  private static Stream<JsonObject> statements(JsonElement policy) {
    return policy
        .getAsJsonObject()
        .getAsJsonObject("PolicyDocument")
        .getAsJsonArray("Statement")
        .asList()
        .stream()
        .map(JsonElement::getAsJsonObject);
  }

  private static boolean applies(JsonObject statement, String effect, AccessRequest request) {
    JsonObject conditions =
        Optional.ofNullable(statement.getAsJsonObject("Condition")).orElseGet(JsonObject::new);
    return statement.get("Effect").getAsString().equals(effect)
        && strings(statement, "Action").stream()
            .anyMatch(action ->
                like(action.toLowerCase(Locale.ROOT), request.action().toLowerCase(Locale.ROOT)))
        && strings(statement, "Resource").stream()
            .anyMatch(resource -> like(resource, request.resource()))
        && conditions.entrySet().stream()
            .allMatch(block ->
                block.getValue().getAsJsonObject().keySet().stream()
                    .allMatch(key ->
                        holds(
                            block.getKey(), request.values(key), strings(block.getValue(), key))));
  }

  /** See 'IAM JSON policy elements: Condition operators' in the IAM user guide. */
  private static boolean holds(
      String operator, Optional<List<String>> values, List<String> expected) {
    return switch (operator) {
      case "Null" -> expected.contains(Boolean.toString(values.isEmpty()));
      case "StringEquals" -> matchesAny(values, expected, String::equals);
      case "Bool" -> matchesAny(values, expected, String::equalsIgnoreCase);
      case "StringLike" -> matchesAny(values, expected, Policies::like);
      case "StringLikeIfExists" -> values.isEmpty() || matchesAny(values, expected, Policies::like);
      case "StringNotLike" -> !matchesAny(values, expected, Policies::like);
      case "ForAllValues:StringEquals" -> values.isEmpty() || expected.containsAll(values.get());
      default -> throw new AssertionError("Unknown condition operator " + operator);
    };
  }

  private static boolean matchesAny(
      Optional<List<String>> values, List<String> expected, BiPredicate<String, String> matches) {
    return values.stream()
        .flatMap(List::stream)
        .anyMatch(value -> expected.stream().anyMatch(pattern -> matches.test(pattern, value)));
  }

  private static boolean like(String pattern, String value) {
    return value.matches(Pattern.quote(pattern).replace("*", "\\E.*\\Q").replace("?", "\\E.\\Q"));
  }

  private static List<String> strings(JsonElement object, String name) {
    JsonElement value = object.getAsJsonObject().get(name);
    return value instanceof JsonArray list
        ? list.asList().stream().map(JsonElement::getAsString).toList()
        : Stream.ofNullable(value).map(JsonElement::getAsString).toList();
  }
}
