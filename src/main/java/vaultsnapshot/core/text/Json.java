package vaultsnapshot.core.text;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.ToNumberPolicy;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Builds JSON, and reads untrusted JSON strictly. Error messages never quote the JSON, because it
 * may contain secrets.
 */
public final class Json {
  /**
   * This is above the 500 levels that Vault allows in a secret by default, and below the 3,000
   * levels at which comparing values with Gson overflows the stack.
   */
  public static final int MAX_DEPTH = 1_000;

  private static final Gson STRICT_PARSER =
      new GsonBuilder().setStrictness(Strictness.STRICT).create();

  /** The parser for JSON that a person wrote. It allows unescaped line breaks in strings. */
  private static final Gson HAND_WRITTEN_PARSER =
      new GsonBuilder().setStrictness(Strictness.LEGACY_STRICT).create();

  /**
   * Numbers of this length are parsed separately. Gson reads numbers of at most 1,024 characters,
   * but the key of an RSA-4096 CA is a number with 1,233 digits.
   */
  private static final int LONG_NUMBER_LENGTH = 1_000;

  /** Longer numbers stay text, because {@link BigDecimal} needs quadratic time to parse them. */
  private static final int MAX_CONVERTED_LENGTH = 10_000;

  private static final Pattern STRING_OR_NUMBER =
      Pattern.compile(
          "\"(?:[^\"\\\\]|\\\\.)*+\"|-?(?:0|[1-9][0-9]*+)(?:[.][0-9]++)?+(?:[eE][-+]?[0-9]++)?+");

  private static final Gson LENIENT_GSON =
      new GsonBuilder().setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE).create();

  private Json() {}

  /** Converts an object's members to Java's strings, numbers, booleans, lists and maps. */
  public static Map<String, Object> toMap(JsonObject json) {
    return LENIENT_GSON.fromJson(json, new TypeToken<Map<String, Object>>() {});
  }

  /**
   * Builds an object from alternating names and values. A value is a {@code JsonElement}, a string,
   * a number, a boolean, or a list of these. A {@code JsonElement} is added without being copied.
   * An {@link Optional} is unwrapped, and its member is omitted if it is empty.
   */
  public static JsonObject of(Object... namesAndValues) {
    JsonObject object = new JsonObject();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      if (!Optional.empty().equals(namesAndValues[i + 1])) {
        object.add((String) namesAndValues[i], toElement(namesAndValues[i + 1]));
      }
    }
    return object;
  }

  private static JsonElement toElement(Object value) {
    return switch (value) {
      case JsonElement json -> json;
      case Optional<?> optional -> toElement(optional.orElseThrow());
      case List<?> list ->
          list.stream()
              .map(Json::toElement)
              .collect(JsonArray::new, JsonArray::add, JsonArray::addAll);
      case String _, Number _, Boolean _ -> LENIENT_GSON.toJsonTree(value);
      case null -> JsonNull.INSTANCE;
      default -> throw new IllegalArgumentException("No JSON value: " + value.getClass());
    };
  }

  /**
   * Parses a JSON object. Returns empty if the text isn't valid JSON (RFC 8259), has a duplicate
   * top-level key, continues after the object, or is nested deeper than {@link #MAX_DEPTH} levels.
   */
  public static Optional<JsonObject> parseObject(String text) {
    return parseObject(text, STRICT_PARSER).or(() -> parseWithLongNumbers(text));
  }

  /** Replaces numbers that are too long for Gson with placeholder strings while it parses. */
  private static Optional<JsonObject> parseWithLongNumbers(String text) {
    String prefix = UUID.randomUUID().toString();
    Map<String, JsonPrimitive> numbers = new HashMap<>();
    String replaced =
        STRING_OR_NUMBER
            .matcher(text)
            .replaceAll(match -> {
              String token = match.group();
              if (token.startsWith("\"") || token.length() < LONG_NUMBER_LENGTH) {
                return Matcher.quoteReplacement(token);
              }
              String name = prefix + numbers.size();
              numbers.put(name, new JsonPrimitive(parseLongNumber(token)));
              return "\"" + name + "\"";
            });
    return numbers.isEmpty()
        ? Optional.empty()
        : parseObject(replaced, STRICT_PARSER)
            .map(object -> restoreLongNumbers(object, numbers).getAsJsonObject());
  }

  private static Number parseLongNumber(String token) {
    // Gson reads a quoted number of any length, and doesn't convert it until that is needed.
    return token.length() > MAX_CONVERTED_LENGTH
        ? STRICT_PARSER.fromJson('"' + token + '"', Number.class)
        : new BigDecimal(token);
  }

  private static JsonElement restoreLongNumbers(
      JsonElement element, Map<String, JsonPrimitive> numbers) {
    switch (element) {
      case JsonObject object ->
          object
              .entrySet()
              .forEach(member -> member.setValue(restoreLongNumbers(member.getValue(), numbers)));
      case JsonArray array ->
          array.asList().replaceAll(member -> restoreLongNumbers(member, numbers));
      case JsonPrimitive value when value.isString() -> {
        return numbers.getOrDefault(value.getAsString(), value);
      }
      default -> {
        // Other values can't contain a placeholder.
      }
    }
    return element;
  }

  /** Compares every digit of numbers. Gson's {@code equals} compares only about the first 16. */
  public static boolean equalsExactly(JsonElement one, JsonElement other) {
    return switch (one) {
      case JsonObject object ->
          other instanceof JsonObject members
              && object.keySet().equals(members.keySet())
              && object.keySet().stream()
                  .allMatch(name -> equalsExactly(object.get(name), members.get(name)));
      case JsonArray array ->
          other instanceof JsonArray members
              && array.size() == members.size()
              && IntStream.range(0, array.size())
                  .allMatch(index -> equalsExactly(array.get(index), members.get(index)));
      case JsonPrimitive value ->
          value.equals(other) && value.getAsString().equals(other.getAsString());
      default -> one.equals(other);
    };
  }

  /**
   * Parses a JSON object that a person wrote. Its strings may contain line breaks, and the whole
   * object may be encoded a second time, as a JSON string.
   */
  public static Optional<JsonObject> parseHandWritten(String text) {
    return parseObject(text, HAND_WRITTEN_PARSER)
        .or(() ->
            // Wrap the string in an object, because parseObject reads only objects.
            parseObject("{\"text\":" + text + "}", HAND_WRITTEN_PARSER)
                .flatMap(wrapper -> text(wrapper, "text"))
                .flatMap(innerJson -> parseObject(innerJson, HAND_WRITTEN_PARSER)));
  }

  private static Optional<JsonObject> parseObject(String text, Gson gson) {
    if (!text.stripLeading().startsWith("{")) {
      return Optional.empty();
    }
    try (JsonReader reader = gson.newJsonReader(new StringReader(text))) {
      reader.setNestingLimit(MAX_DEPTH);
      // Duplicate keys would hide a mistake in a secret. Gson rejects them only if it reads a Map.
      Map<String, JsonElement> members =
          gson.fromJson(reader, new TypeToken<Map<String, JsonElement>>() {});
      JsonObject object = new JsonObject();
      members.forEach(object::add);
      return reader.peek() == JsonToken.END_DOCUMENT ? Optional.of(object) : Optional.empty();
    } catch (JsonParseException | IOException notJson) {
      return Optional.empty();
    }
  }

  public static Optional<String> text(JsonObject object, String name) {
    return primitive(object, name).filter(JsonPrimitive::isString).map(JsonElement::getAsString);
  }

  /** Returns the string at {@code name}, with its line breaks and control characters escaped. */
  public static Optional<String> escapedText(JsonObject object, String name) {
    return text(object, name).map(TerminalText::escapeLine);
  }

  /** Returns the integer at {@code name}, or empty if there is none or it doesn't fit a long. */
  public static Optional<Long> wholeNumber(JsonObject object, String name) {
    return primitive(object, name).filter(JsonPrimitive::isNumber).flatMap(Json::toLong);
  }

  public static Optional<Boolean> bool(JsonObject object, String name) {
    return primitive(object, name).filter(JsonPrimitive::isBoolean).map(JsonElement::getAsBoolean);
  }

  public static Optional<JsonObject> object(JsonObject object, String name) {
    return object.get(name) instanceof JsonObject match ? Optional.of(match) : Optional.empty();
  }

  public static JsonObject objectOrEmpty(JsonObject object, String name) {
    return object(object, name).orElseGet(JsonObject::new);
  }

  /** Returns an empty list if there is no array, because Vault writes null for an empty one. */
  public static List<JsonObject> objects(JsonObject object, String name) {
    return arrayElements(object, name, JsonObject.class).toList();
  }

  /** Returns an array's strings, numbers and booleans as text. A missing array counts as empty. */
  public static List<String> textList(JsonObject object, String name) {
    return arrayElements(object, name, JsonPrimitive.class).map(JsonElement::getAsString).toList();
  }

  private static <T> Stream<T> arrayElements(JsonObject object, String name, Class<T> type) {
    List<JsonElement> elements =
        object.get(name) instanceof JsonArray array ? array.asList() : List.of();
    return elements.stream().filter(type::isInstance).map(type::cast);
  }

  private static Optional<JsonPrimitive> primitive(JsonObject object, String name) {
    return object.get(name) instanceof JsonPrimitive match ? Optional.of(match) : Optional.empty();
  }

  private static Optional<Long> toLong(JsonElement element) {
    try {
      return Optional.of(element.getAsBigDecimal().longValueExact());
    } catch (ArithmeticException | NumberFormatException notWhole) {
      return Optional.empty();
    }
  }
}
