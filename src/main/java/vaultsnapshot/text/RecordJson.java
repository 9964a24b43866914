package vaultsnapshot.text;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.annotations.SerializedName;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts records to JSON and back. Times are in ISO 8601, durations in milliseconds, and enum
 * constants in lower case. The JSON omits an empty Optional.
 */
public final class RecordJson {
  private static final Gson GSON =
      new GsonBuilder()
          .setPrettyPrinting()
          .disableHtmlEscaping()
          .registerTypeAdapterFactory(new RecordsAndOptionals())
          .registerTypeAdapter(
              Instant.class,
              (JsonSerializer<Instant>) (time, _, _) -> new JsonPrimitive(time.toString()))
          .registerTypeAdapter(
              Instant.class,
              (JsonDeserializer<Instant>) (json, _, _) -> Instant.parse(json.getAsString()))
          .registerTypeAdapter(
              Duration.class,
              (JsonSerializer<Duration>) (time, _, _) -> new JsonPrimitive(time.toMillis()))
          .registerTypeAdapter(
              Duration.class,
              (JsonDeserializer<Duration>) (json, _, _) -> Duration.ofMillis(json.getAsLong()))
          .registerTypeHierarchyAdapter(
              Enum.class,
              (JsonSerializer<Enum<?>>) (constant, _, _) -> new JsonPrimitive(label(constant)))
          .registerTypeHierarchyAdapter(
              Enum.class,
              (JsonDeserializer<Enum<?>>) (json, type, _) -> constant(json.getAsString(), type))
          .create();

  private RecordJson() {}

  /** Returns {@code value} as a JSON tree. */
  public static JsonElement tree(Object value) {
    return GSON.toJsonTree(value);
  }

  /** Returns the result of a check as text: its status, whether it passed, and its fields. */
  public static String printResult(String status, boolean passed, Object fields) {
    JsonObject json = new JsonObject();
    json.addProperty("status", status);
    json.addProperty("passed", passed);
    json.asMap().putAll(tree(fields).getAsJsonObject().asMap());
    return print(json);
  }

  /** Returns {@code json} as indented text with a line break at the end. */
  public static String print(JsonElement json) {
    return GSON.toJson(json) + "\n";
  }

  /**
   * Reads a record. Unknown fields are ignored.
   *
   * @throws JsonParseException if a field is missing or has the wrong type
   */
  public static <T extends Record> T read(JsonObject json, Class<T> type) {
    return GSON.fromJson(json, type);
  }

  /** Returns the JSON text of an enum constant, such as {@code already-stored}. */
  public static String label(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static Enum<?> constant(String label, Type type) {
    return Stream.of(((Class<?>) type).getEnumConstants())
        .map(Enum.class::cast)
        .filter(constant -> label(constant).equals(label))
        .findFirst()
        .orElseThrow(() -> new JsonParseException("the value '" + label + "' is unknown"));
  }

  /** Gson doesn't support {@link Optional}, and reads a missing field as null or 0. */
  private static final class RecordsAndOptionals implements TypeAdapterFactory {
    @Override
    public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> type) {
      if (type.getRawType().isRecord()) {
        return new RecordAdapter<>(gson.getDelegateAdapter(this, type), type.getRawType());
      }
      if (type.getRawType() == Optional.class) {
        Type content = ((ParameterizedType) type.getType()).getActualTypeArguments()[0];
        @SuppressWarnings("unchecked") // T is an Optional
        TypeAdapter<T> adapter =
            (TypeAdapter<T>) new OptionalAdapter<>(gson.getAdapter(TypeToken.get(content)));
        return adapter;
      }
      return null;
    }
  }

  private static final class RecordAdapter<T> extends TypeAdapter<T> {
    private final TypeAdapter<T> delegate;
    private final Class<?> type;

    RecordAdapter(TypeAdapter<T> delegate, Class<?> type) {
      this.delegate = delegate;
      this.type = type;
    }

    @Override
    public void write(JsonWriter out, T value) throws IOException {
      delegate.write(out, value);
    }

    @Override
    public T read(JsonReader in) {
      JsonObject json = JsonParser.parseReader(in).getAsJsonObject();
      for (RecordComponent component : type.getRecordComponents()) {
        String name = name(component);
        if (json.has(name) && !json.get(name).isJsonNull()) {
          continue;
        }
        if (component.getType() == Optional.class) {
          json.add(name, JsonNull.INSTANCE);
        } else if (component.getType() == List.class) {
          json.add(name, new JsonArray());
        } else {
          throw new JsonParseException("the field '" + name + "' is missing");
        }
      }
      return delegate.fromJsonTree(json);
    }

    private static String name(RecordComponent component) {
      SerializedName name = component.getAccessor().getAnnotation(SerializedName.class);
      return name == null ? component.getName() : name.value();
    }
  }

  private static final class OptionalAdapter<T> extends TypeAdapter<Optional<T>> {
    private final TypeAdapter<T> content;

    OptionalAdapter(TypeAdapter<T> content) {
      this.content = content;
    }

    @Override
    public void write(JsonWriter out, Optional<T> value) throws IOException {
      if (value.isPresent()) {
        content.write(out, value.get());
      } else {
        out.nullValue();
      }
    }

    @Override
    public Optional<T> read(JsonReader in) throws IOException {
      if (in.peek() == JsonToken.NULL) {
        in.nextNull();
        return Optional.empty();
      }
      return Optional.of(content.read(in));
    }
  }
}
