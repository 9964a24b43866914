package vaultsnapshot.core.text;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonSerializer;
import com.google.gson.annotations.SerializedName;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts Java records to JSON and back. Times are in ISO 8601, durations in milliseconds, and
 * enum constants in kebab-case. The JSON omits an empty Optional.
 */
public final class JsonMapper {
  private static final Gson GSON =
      new GsonBuilder()
          .setPrettyPrinting()
          .disableHtmlEscaping()
          .registerTypeAdapter(Instant.class, writeAs(Instant::toString))
          .registerTypeAdapter(Duration.class, writeAs(Duration::toMillis))
          .registerTypeAdapter(Optional.class, writeAs((Optional<?> value) -> value.orElse(null)))
          .registerTypeHierarchyAdapter(Enum.class, writeAs(JsonMapper::kebabCase))
          .registerTypeAdapter(
              Instant.class, readWith((json, _, _) -> Instant.parse(json.getAsString())))
          .registerTypeAdapter(
              Duration.class, readWith((json, _, _) -> Duration.ofMillis(json.getAsLong())))
          .registerTypeHierarchyAdapter(
              Enum.class, readWith((json, type, _) -> parseEnumConstant(json.getAsString(), type)))
          .registerTypeHierarchyAdapter(
              Record.class,
              readWith((json, type, _) -> parseRecord(json.getAsJsonObject(), (Class<?>) type)))
          .create();

  private JsonMapper() {}

  private static <T> JsonSerializer<T> writeAs(Function<T, @Nullable Object> toJsonValue) {
    return (value, _, context) -> context.serialize(toJsonValue.apply(value));
  }

  /** Gives a lambda a target type, because Gson's registration methods take an Object. */
  private static JsonDeserializer<?> readWith(JsonDeserializer<?> reader) {
    return reader;
  }

  public static JsonObject toObject(Object value) {
    return GSON.toJsonTree(value).getAsJsonObject();
  }

  /**
   * Returns a report as indented JSON, with the members "status" and "passed", followed by the
   * members of {@code fields}, which is a Java record or a map.
   */
  public static String formatReport(String status, boolean passed, Object fields) {
    JsonObject json = Json.of("status", status, "passed", passed);
    json.asMap().putAll(toObject(fields).asMap());
    return format(json);
  }

  /** Returns {@code json} as indented text with a line break at the end. */
  public static String format(JsonElement json) {
    return GSON.toJson(json) + "\n";
  }

  /**
   * Converts JSON to a Java record. Unknown fields are ignored, and a missing Optional or List is
   * read as empty.
   *
   * @throws JsonParseException if any other field is missing, or a field has the wrong type
   */
  public static <T extends Record> T read(JsonObject json, Class<T> type) {
    return GSON.fromJson(json, type);
  }

  /** Returns, for example, {@code already-stored} for {@code ALREADY_STORED}. */
  public static String kebabCase(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static Enum<?> parseEnumConstant(String name, Type type) {
    return Stream.of(((Class<?>) type).getEnumConstants())
        .map(Enum.class::cast)
        .filter(constant -> kebabCase(constant).equals(name))
        .findFirst()
        .orElseThrow(() -> new JsonParseException("the value '" + name + "' is unknown"));
  }

  /**
   * Creates a Java record from JSON through its canonical constructor. Gson's own adapter isn't
   * used, because it doesn't support {@link Optional}, and would read a missing field as null or 0.
   */
  private static Object parseRecord(JsonObject json, Class<?> type) {
    List<RecordComponent> components = List.of(type.getRecordComponents());
    Class<?>[] types = components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new);
    try {
      Constructor<?> constructor = type.getDeclaredConstructor(types);
      constructor.setAccessible(true);
      return constructor.newInstance(
          components.stream().map(component -> parseComponent(json, component)).toArray());
    } catch (ReflectiveOperationException failure) {
      throw new JsonParseException("a field has an invalid value", failure);
    }
  }

  private static Object parseComponent(JsonObject json, RecordComponent component) {
    SerializedName annotation = component.getAccessor().getAnnotation(SerializedName.class);
    String name = annotation == null ? component.getName() : annotation.value();
    if (component.getType() == Optional.class) {
      Type elementType =
          ((ParameterizedType) component.getGenericType()).getActualTypeArguments()[0];
      return Optional.ofNullable(GSON.fromJson(json.get(name), elementType));
    }
    Object value = GSON.fromJson(json.get(name), component.getGenericType());
    if (value == null && component.getType() == List.class) {
      return List.of();
    }
    if (value == null || (value instanceof List<?> list && list.contains(null))) {
      throw new JsonParseException("the field '" + name + "' is missing");
    }
    return value;
  }
}
