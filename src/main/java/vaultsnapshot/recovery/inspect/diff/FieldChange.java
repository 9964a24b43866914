package vaultsnapshot.recovery.inspect.diff;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.ItemTable;
import vaultsnapshot.recovery.snapshot.items.RecordType;

/**
 * A field that differs. It has values only if the table allows to show them: {@code from} and
 * {@code to} for a single value, {@code removed} and {@code added} for a list.
 *
 * @param name as the API calls it
 */
public record FieldChange(
    String name,
    boolean credential,
    Optional<String> from,
    Optional<String> to,
    List<String> removed,
    List<String> added) {

  static FieldChange hidden(String name) {
    return new FieldChange(name, true, Optional.empty(), Optional.empty(), List.of(), List.of());
  }

  /**
   * Compares the fields of an item.
   *
   * @param describe gets a field's name and a member of its list, and returns what to show
   */
  public static List<FieldChange> between(
      RecordType type, JsonObject before, JsonObject after, BinaryOperator<String> describe) {
    Set<String> fields = new LinkedHashSet<>(before.keySet());
    fields.addAll(after.keySet());
    type.ignored().forEach(fields::remove);
    List<FieldChange> changes = new ArrayList<>();
    for (String field : fields) {
      JsonElement old = withoutUnset(before.get(field));
      JsonElement now = withoutUnset(after.get(field));
      if (Json.isIdentical(old, now)) {
        continue;
      }
      String name = ItemTable.apiName(field);
      boolean credential = type.credentials().contains(field);
      Optional<String> from = Optional.empty();
      Optional<String> to = Optional.empty();
      List<String> removed = List.of();
      List<String> added = List.of();
      if (type.shown().contains(field) && isList(old) && isList(now)) {
        removed = only(before, after, field).map(each -> describe.apply(field, each)).toList();
        added = only(after, before, field).map(each -> describe.apply(field, each)).toList();
        if (removed.isEmpty() && added.isEmpty()) {
          continue; // Only the order differs.
        }
      } else if (type.shown().contains(field) && isSingle(old) && isSingle(now)) {
        boolean duration = type.durations().contains(field);
        from = Optional.of(text(old, now, duration));
        to = Optional.of(text(now, old, duration));
      }
      changes.add(new FieldChange(name, credential, from, to, removed, added));
    }
    return changes;
  }

  /** Writing an item again can turn null into an empty list, or add the fields of a new version. */
  private static JsonElement withoutUnset(@Nullable JsonElement value) {
    return switch (value) {
      case JsonObject object -> {
        JsonObject set = new JsonObject();
        object.asMap().forEach((name, member) -> set.add(name, withoutUnset(member)));
        set.asMap().values().removeIf(JsonElement::isJsonNull);
        yield set.isEmpty() ? JsonNull.INSTANCE : set;
      }
      case JsonArray array when !array.isEmpty() -> array;
      case JsonPrimitive single when !Set.of("\"\"", "0", "false").contains(single.toString()) ->
          single;
      case null, default -> JsonNull.INSTANCE;
    };
  }

  private static boolean isList(JsonElement value) {
    return value.isJsonNull()
        || (value instanceof JsonArray list
            && list.asList().stream().allMatch(JsonElement::isJsonPrimitive));
  }

  private static boolean isSingle(JsonElement value) {
    return value.isJsonNull() || value.isJsonPrimitive();
  }

  private static Stream<String> only(JsonObject one, JsonObject other, String field) {
    Set<String> common = Set.copyOf(Json.texts(other, field));
    return Json.texts(one, field).stream().filter(member -> !common.contains(member));
  }

  /** An unset value is shown in the way of the other one. */
  private static String text(JsonElement value, JsonElement other, boolean duration) {
    if (!(value instanceof JsonPrimitive single)) {
      JsonPrimitive example = other.getAsJsonPrimitive();
      return example.isBoolean() ? "false" : example.isNumber() ? "0" : "none";
    }
    return duration && single.isNumber()
        ? Duration.ofNanos(single.getAsLong()).toString().substring(2).toLowerCase(Locale.ROOT)
        : single.getAsString();
  }
}
