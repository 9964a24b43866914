package vaultsnapshot.support.template;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Evaluates the CloudFormation functions that this project's template uses. */
final class Intrinsics {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([A-Za-z0-9:.]+)}");

  private final Stack stack;
  private final JsonObject conditions;

  Intrinsics(Stack stack, JsonObject conditions) {
    this.stack = stack;
    this.conditions = conditions;
  }

  /** Replaces each function by its result. */
  JsonElement resolve(JsonElement element) {
    if (element.isJsonArray()) {
      return resolveList(element.getAsJsonArray());
    }
    if (!element.isJsonObject()) {
      return element;
    }
    JsonObject object = element.getAsJsonObject();
    String name = object.size() == 1 ? object.keySet().iterator().next() : "";
    return name.equals("Ref") || name.startsWith("Fn::")
        ? call(name, object.get(name))
        : resolveMembers(object);
  }

  boolean holds(String condition) {
    return isTrue(conditions.get(condition));
  }

  /** Evaluates a condition function. */
  boolean isTrue(JsonElement condition) {
    Map.Entry<String, JsonElement> call = condition.getAsJsonObject().entrySet().iterator().next();
    JsonElement argument = call.getValue();
    return switch (call.getKey()) {
      case "Condition" -> holds(argument.getAsString());
      case "Fn::Not" -> !isTrue(argument.getAsJsonArray().get(0));
      case "Fn::And" -> argument.getAsJsonArray().asList().stream().allMatch(this::isTrue);
      case "Fn::Or" -> argument.getAsJsonArray().asList().stream().anyMatch(this::isTrue);
      case "Fn::Equals" -> {
        JsonArray values = resolveList(argument.getAsJsonArray());
        yield values.get(0).equals(values.get(1));
      }
      default -> throw new IllegalArgumentException("Unknown condition function " + call.getKey());
    };
  }

  private JsonArray resolveList(JsonArray list) {
    JsonArray resolved = new JsonArray();
    list.asList().stream()
        .map(this::resolve)
        .filter(value -> !value.isJsonNull())
        .forEach(resolved::add);
    return resolved;
  }

  private JsonObject resolveMembers(JsonObject object) {
    JsonObject resolved = new JsonObject();
    object
        .asMap()
        .forEach((name, member) -> {
          JsonElement value = resolve(member);
          if (!value.isJsonNull()) {
            resolved.add(name, value);
          }
        });
    return resolved;
  }

  private JsonElement call(String function, JsonElement argument) {
    if (function.equals("Ref")) {
      // CloudFormation removes a property or list entry that has this value.
      return argument.getAsString().equals("AWS::NoValue")
          ? JsonNull.INSTANCE
          : new JsonPrimitive(stack.reference(argument.getAsString()));
    }
    if (function.equals("Fn::Sub")) {
      return new JsonPrimitive(substitute(argument));
    }
    JsonArray arguments = argument.getAsJsonArray();
    return switch (function) {
      case "Fn::GetAtt" ->
          new JsonPrimitive(
              attribute(arguments.get(0).getAsString(), arguments.get(1).getAsString()));
      case "Fn::If" -> resolve(arguments.get(holds(arguments.get(0).getAsString()) ? 1 : 2));
      case "Fn::Select" ->
          resolve(arguments.get(1)).getAsJsonArray().get(arguments.get(0).getAsInt());
      case "Fn::FindInMap" ->
          stack
              .mapping(arguments.get(0).getAsString())
              .getAsJsonObject(resolve(arguments.get(1)).getAsString())
              .get(arguments.get(2).getAsString());
      case "Fn::Join" ->
          new JsonPrimitive(
              resolve(arguments.get(1)).getAsJsonArray().asList().stream()
                  .map(JsonElement::getAsString)
                  .collect(Collectors.joining(arguments.get(0).getAsString())));
      case "Fn::Split" ->
          split(arguments.get(0).getAsString(), resolve(arguments.get(1)).getAsString());
      default -> throw new IllegalArgumentException("Unknown function " + function);
    };
  }

  /** The argument is a text, or a list of a text and a map of variables. */
  private String substitute(JsonElement argument) {
    if (!argument.isJsonArray()) {
      return substitute(argument.getAsString(), new JsonObject());
    }
    JsonArray arguments = argument.getAsJsonArray();
    return substitute(
        arguments.get(0).getAsString(), resolveMembers(arguments.get(1).getAsJsonObject()));
  }

  private String substitute(String text, JsonObject variables) {
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(match -> Matcher.quoteReplacement(placeholder(match.group(1), variables)));
  }

  private String placeholder(String name, JsonObject variables) {
    if (variables.has(name)) {
      return variables.get(name).getAsString();
    }
    String[] path = name.split("\\.", 2);
    return path.length == 1 ? stack.reference(name) : attribute(path[0], path[1]);
  }

  private String attribute(String logicalId, String name) {
    return switch (name) {
      case "Arn" -> stack.arn(logicalId);
      case "QueueName" -> stack.name(logicalId);
      default -> throw new IllegalArgumentException("Unknown attribute " + logicalId + "." + name);
    };
  }

  private static JsonArray split(String separator, String text) {
    JsonArray parts = new JsonArray();
    for (String part : text.split(Pattern.quote(separator), -1)) {
      parts.add(part);
    }
    return parts;
  }
}
