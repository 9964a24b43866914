package vaultsnapshot.recovery.write.roles;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.recovery.snapshot.items.ApiFields;
import vaultsnapshot.recovery.snapshot.items.FieldRules;

/** Translates a role's stored record into the names and units of the API. */
final class RoleFormat {
  /**
   * The API's names for the values of fields that are stored as numbers, indexed by that number.
   * For {@code credential_type}, only passwords are supported: the other types come with a {@code
   * credential_config}, which an API write can't clear.
   */
  private static final Map<String, List<String>> ENUM_NAMES =
      Map.of(
          "token_type",
          List.of("default", "service", "batch", "default-service", "default-batch"),
          "credential_type",
          List.of("password"));

  private static final Set<String> MAP_FIELDS =
      Set.of(
          "alias_metadata",
          "bound_claims",
          "claim_mappings",
          "default_extensions",
          "default_critical_options",
          "allowed_user_key_lengths");

  /** Matches a duration as Go prints it, such as {@code 10m0s}. */
  private static final Pattern GO_DURATION = Pattern.compile("((\\d{1,6}h)?[1-5]?\\dm)?[1-5]?\\ds");

  private RoleFormat() {}

  /** Returns empty if the API can't express a value, or has one name for two stored fields. */
  static Optional<JsonObject> toApiFormat(RoleKind kind, JsonObject record) {
    JsonObject flatRecord = record.deepCopy();
    if (kind == RoleKind.DATABASE) {
      // Ignore the name, because Vault 2.0 stores it only on an update, not on creation.
      flatRecord.remove("name");
      if (flatRecord.remove("statements") instanceof JsonObject statements) {
        statements.asMap().forEach((name, value) -> flatRecord.add(name + "_statements", value));
      }
    }
    JsonObject role = new JsonObject();
    for (String storedField : flatRecord.keySet()) {
      String field = ApiFields.apiNameOfStoredField(storedField);
      Optional<JsonElement> value = toApiValue(field, flatRecord.get(storedField));
      if (value.isEmpty() || role.has(field)) {
        return Optional.empty();
      }
      role.add(field, value.get());
    }
    return Optional.of(role);
  }

  /** Like {@link FieldRules#isNonZero}, but an enum's name for the stored 0 is unset too. */
  static boolean isSet(JsonObject role, String field) {
    return FieldRules.isNonZero(role.get(field))
        && !role.get(field).equals(zeroValue(field, role.get(field)));
  }

  /**
   * Returns the value to send in order to clear a field, because the server would ignore a null.
   *
   * @param example any value of the field, which shows its JSON type
   */
  static JsonElement zeroValue(String field, @Nullable JsonElement example) {
    List<String> enumNames = ENUM_NAMES.get(field);
    if (enumNames != null) {
      return new JsonPrimitive(enumNames.getFirst());
    }
    if (example instanceof JsonPrimitive value) {
      if (value.isBoolean()) {
        return new JsonPrimitive(false);
      }
      return value.isNumber() ? new JsonPrimitive(0) : new JsonPrimitive("");
    }
    return MAP_FIELDS.contains(field) ? new JsonObject() : new JsonArray();
  }

  private static Optional<JsonElement> toApiValue(String field, JsonElement value) {
    if (!(value instanceof JsonPrimitive primitive)) {
      return Optional.of(value);
    }
    String text = primitive.getAsString();
    if (ApiFields.isDurationField(field)) {
      return toSeconds(primitive).map(JsonPrimitive::new);
    }
    List<String> enumNames = ENUM_NAMES.get(field);
    if (enumNames != null) {
      return text.matches("\\d") && primitive.getAsInt() < enumNames.size()
          ? Optional.of(new JsonPrimitive(enumNames.get(primitive.getAsInt())))
          : Optional.empty();
    }
    // Only accept non-negative integers of up to 15 digits. The API rejects some negative numbers,
    // and returns a different value for others.
    return !primitive.isNumber() || text.matches("\\d{1,15}")
        ? Optional.of(value)
        : Optional.empty();
  }

  /**
   * Converts a stored duration to seconds, or returns empty if it isn't a whole, non-negative
   * number of seconds. SSH roles store TTLs as strings, such as {@code 10m0s}. All other durations
   * are stored in nanoseconds.
   */
  private static Optional<Long> toSeconds(JsonPrimitive duration) {
    String text = duration.getAsString();
    if (duration.isNumber()) {
      return text.equals("0")
          ? Optional.of(0L)
          : ApiFields.parseNanos(text).map(Duration::toSeconds);
    }
    return GO_DURATION.matcher(text).matches()
        ? Optional.of(Duration.parse("PT" + text).toSeconds())
        : Optional.empty();
  }
}
