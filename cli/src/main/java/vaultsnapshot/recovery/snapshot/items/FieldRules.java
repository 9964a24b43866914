package vaultsnapshot.recovery.snapshot.items;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.text.Json;

/**
 * The rules for comparing and displaying the fields of one kind of item. {@code diff}, {@code
 * recover} and {@code undo} all compare two states of an item through this class, so they can't
 * disagree.
 *
 * <ul>
 *   <li>The fields of both states are compared. A missing field has its default.
 *   <li>Go stores {@code null}, {@code ""}, 0, {@code false}, {@code []} or {@code {}} for a field
 *       that nobody has set, so these values are equal.
 *   <li>An entry of a map is never unset: {@code {"permit-pty": ""}} allows something. A nested
 *       object counts as a map unless it was passed to {@link #ignoreUnsetFieldsIn}.
 *   <li>The equivalent forms of {@link TokenSettings} are equal.
 * </ul>
 *
 * <p>The methods that add rules take field names as one space-separated string. {@code a.b} is the
 * field {@code b} in the object {@code a}, which is then flattened. The methods that compare take
 * states that went through {@link #flatten}.
 */
public final class FieldRules {
  private static final String ZERO_TIME = "0001-01-01T00:00:00Z";

  private static final Map<String, String> IRREGULAR_DISPLAY_NAMES =
      Map.of(
          "PasswordHash", "password",
          "Raw", "policy",
          "allowed_domains_list", "allowed_domains",
          "ttl_duration", "ttl",
          "max_ttl_duration", "max_ttl",
          "bound_iam_principal_arn_list", "bound_iam_principal_arn");

  private final Set<String> visibleFields = new LinkedHashSet<>();
  private final Set<String> durationFields = new HashSet<>();
  private final Set<String> credentialFields = new LinkedHashSet<>();
  private final Set<String> ignoredFields = new LinkedHashSet<>();
  private final Set<String> freeFormMaps = new HashSet<>();
  private final Set<String> objectsIgnoringUnsetFields = new HashSet<>();
  private final Set<String> flattenedObjects = new HashSet<>();
  private final JsonObject defaults = new JsonObject();
  private final List<CredentialGroup> credentialGroups = new ArrayList<>();
  private final Set<String> downloadedFields = new HashSet<>();
  private String urlField = ""; // Only set if there are downloadedFields.
  private Optional<String> policyTextField = Optional.empty();
  private boolean showsNumbersAndBooleans;

  /**
   * The fields of one account in an external system, which are only valid together.
   *
   * @param passwordFields the fields that hold the account's password, token or private key
   * @param accountFields the fields that it is valid for, such as a username, address or
   *     certificate
   */
  public record CredentialGroup(List<String> passwordFields, List<String> accountFields) {}

  /** Returns new rules that may display every number and boolean, because those aren't secret. */
  public static FieldRules forApiJson() {
    FieldRules rules = new FieldRules();
    rules.showsNumbersAndBooleans = true;
    return rules;
  }

  /** Marks these fields as safe to display. Lists among them are compared without order. */
  public FieldRules markVisibleAndUnordered(String fields) {
    return addFields(visibleFields, fields);
  }

  /** Marks the field that holds a policy's text, which plans show as a line-by-line diff. */
  public FieldRules markPolicyText(String field) {
    policyTextField = Optional.of(field);
    return this;
  }

  public Optional<String> policyTextField() {
    return policyTextField;
  }

  /** Marks these fields as safe to display, and as durations that are stored in nanoseconds. */
  FieldRules markDurations(String fields) {
    return addFields(durationFields, fields).markVisibleAndUnordered(fields);
  }

  /**
   * Marks these fields as credentials: values that clients or external systems depend on, such as
   * passwords, role IDs and key material, and the counters of their versions.
   */
  FieldRules markCredentials(String fields) {
    return addFields(credentialFields, fields);
  }

  FieldRules addCredentialGroup(String passwordFields, String accountFieldNames) {
    Set<String> accountFields = new LinkedHashSet<>();
    addFields(accountFields, accountFieldNames);
    credentialGroups.add(
        new CredentialGroup(List.of(passwordFields.split(" ")), List.copyOf(accountFields)));
    return markCredentials(passwordFields);
  }

  /** Excludes these fields from comparisons, typically because the server changes them itself. */
  public FieldRules ignoreFields(String fields) {
    return addFields(ignoredFields, fields);
  }

  /**
   * Marks fields whose values the server downloads from a URL, such as a CRL's serial numbers. They
   * count as equal if both states of the item have the same URL.
   */
  FieldRules markDownloaded(String fields, String urlField) {
    this.urlField = urlField;
    return addFields(downloadedFields, fields);
  }

  /**
   * Marks a flattened object as a map, whose empty entries differ from missing ones. An object that
   * no rule refers to as {@code a.b} isn't flattened, and already counts as a map.
   */
  FieldRules markFreeFormMap(String field) {
    return addFields(freeFormMaps, field);
  }

  /** Treats unset and missing fields in these objects as equal. They must hold no user's map. */
  FieldRules ignoreUnsetFieldsIn(String fields) {
    return addFields(objectsIgnoringUnsetFields, fields);
  }

  /** Sets the values of missing fields. Go's zero values don't need to be listed. */
  public FieldRules addDefaults(JsonObject values) {
    defaults.asMap().putAll(values.asMap());
    return this;
  }

  private FieldRules addFields(Set<String> fieldSet, String fields) {
    for (String field : fields.strip().split("\\s+", -1)) {
      fieldSet.add(field);
      if (field.contains(".")) {
        flattenedObjects.add(field.substring(0, field.indexOf('.')));
      }
    }
    return this;
  }

  public Set<String> visibleFields() {
    return Collections.unmodifiableSet(visibleFields);
  }

  public Set<String> credentialFields() {
    return Collections.unmodifiableSet(credentialFields);
  }

  public Set<String> ignoredFields() {
    return Collections.unmodifiableSet(ignoredFields);
  }

  public List<CredentialGroup> credentialGroups() {
    return Collections.unmodifiableList(credentialGroups);
  }

  /**
   * Returns the password fields that were set in the earlier state, and are empty in the later one.
   * Reverting such a field overwrites nothing. A password is left out if its username or address
   * has changed, because reverting it wouldn't be safe.
   */
  public List<String> emptiedPasswordFields(JsonObject earlier, JsonObject later) {
    Set<String> emptiedFields = new LinkedHashSet<>();
    Set<String> unsafeToRevertFields = new HashSet<>();
    for (CredentialGroup group : credentialGroups) {
      List<String> changed = differingFields(group.passwordFields(), earlier, later);
      boolean isEmpty =
          group.passwordFields().stream().noneMatch(name -> isNonZero(later.get(name)));
      if (isEmpty && differingFields(group.accountFields(), earlier, later).isEmpty()) {
        emptiedFields.addAll(changed);
      } else {
        unsafeToRevertFields.addAll(changed);
      }
    }
    emptiedFields.removeAll(unsafeToRevertFields);
    return List.copyOf(emptiedFields);
  }

  public JsonObject defaults() {
    return defaults.deepCopy();
  }

  /** Returns a copy with {@code a.b} fields for the nested objects that the rules refer to. */
  public JsonObject flatten(JsonObject record) {
    JsonObject flatRecord = new JsonObject();
    for (Map.Entry<String, JsonElement> field : record.entrySet()) {
      if (field.getValue() instanceof JsonObject nested
          && flattenedObjects.contains(field.getKey())) {
        nested.asMap().forEach((name, value) -> flatRecord.add(field.getKey() + "." + name, value));
      } else {
        flatRecord.add(field.getKey(), field.getValue());
      }
    }
    return flatRecord;
  }

  /** Reverses {@link #flatten}. Entries named {@code a.b} win over a field named {@code a}. */
  public JsonObject unflatten(JsonObject flatRecord) {
    JsonObject record = new JsonObject();
    for (String field : flatRecord.keySet()) {
      String objectName = field.substring(0, Math.max(field.indexOf('.'), 0));
      if (flattenedObjects.contains(objectName)) {
        JsonObject nested = Json.objectOrEmpty(record, objectName);
        nested.add(field.substring(objectName.length() + 1), flatRecord.get(field));
        record.add(objectName, nested);
      } else if (!record.has(field)) {
        record.add(field, flatRecord.get(field));
      }
    }
    return record;
  }

  /** Copies these fields into {@code target}, and removes those that {@code source} lacks. */
  public static void copyFields(Collection<String> fields, JsonObject source, JsonObject target) {
    for (String field : fields) {
      if (source.has(field)) {
        target.add(field, source.get(field));
      } else {
        target.remove(field);
      }
    }
  }

  /** Returns those of the given fields that differ, even if the rules say to ignore them. */
  public List<String> differingFields(Collection<String> fields, JsonObject one, JsonObject other) {
    boolean hasSameUrl =
        isNonZero(one.get(urlField)) && one.get(urlField).equals(other.get(urlField));
    return fields.stream()
        .filter(field -> !(hasSameUrl && downloadedFields.contains(field)))
        .filter(field -> !isSame(field, normalizedValue(one, field), normalizedValue(other, field)))
        .filter(field -> !onlyRepeatsItsReplacement(field, one, other))
        .toList();
  }

  /** Returns whether a deprecated field adds nothing to a setting that both states share. */
  private boolean onlyRepeatsItsReplacement(String field, JsonObject one, JsonObject other) {
    Optional<String> replacement = TokenSettings.replacementOf(field);
    if (replacement.isEmpty()) {
      return false;
    }
    String name = replacement.get();
    JsonElement setting = normalizedValue(one, name);
    return isSame(name, setting, normalizedValue(other, name))
        && Stream.of(normalizedValue(one, field), normalizedValue(other, field))
            .allMatch(value -> value.isJsonNull() || isSame(name, setting, value));
  }

  /** Returns the stored names of all fields that differ, except the ignored ones. */
  public List<String> differingFields(JsonObject one, JsonObject other) {
    Set<String> fields = new LinkedHashSet<>(one.keySet());
    fields.addAll(other.keySet());
    fields.removeAll(ignoredFields);
    return differingFields(fields, one, other);
  }

  /** Returns a change for each differing field. The changes contain no value that may be secret. */
  public List<FieldChange> changesBetween(JsonObject from, JsonObject to) {
    return differingFields(from, to).stream()
        .map(
            field -> toFieldChange(field, normalizedValue(from, field), normalizedValue(to, field)))
        .toList();
  }

  /**
   * Returns a field's value for comparisons. A missing field has its default, and a zero value,
   * such as an empty string, becomes JSON null unless it is an entry of a map.
   */
  public JsonElement normalizedValue(JsonObject item, String field) {
    JsonElement value = item.has(field) ? item.get(field) : defaults.get(field);
    if (value == null) {
      return JsonNull.INSTANCE;
    }
    int dot = field.indexOf('.');
    boolean isEntryOfMap = dot > 0 && freeFormMaps.contains(field.substring(0, dot));
    return isEntryOfMap || isNonZero(value) ? value : JsonNull.INSTANCE;
  }

  /** The server stores Go's zero value for an unset field. */
  public static boolean isNonZero(@Nullable JsonElement value) {
    if (!(value instanceof JsonPrimitive primitive)) {
      return value != null && !isEmpty(value);
    }
    if (primitive.isBoolean()) {
      return primitive.getAsBoolean();
    }
    String text = primitive.getAsString();
    return primitive.isNumber() ? !text.equals("0") : !text.isEmpty() && !text.equals(ZERO_TIME);
  }

  private boolean isSame(String field, JsonElement one, JsonElement other) {
    if (objectsIgnoringUnsetFields.contains(field)) {
      return isSame(UpgradeRules.withoutZeroValues(one), UpgradeRules.withoutZeroValues(other));
    }
    if (field.equals(TokenSettings.POLICIES) && isScalarList(one) && isScalarList(other)) {
      return TokenSettings.areSamePolicies(elementsOf(one), elementsOf(other));
    }
    if (visibleFields.contains(field) && isScalarList(one) && isScalarList(other)) {
      return Set.copyOf(elementsOf(one)).equals(Set.copyOf(elementsOf(other)));
    }
    return isSame(one, other);
  }

  /**
   * Compares JSON values recursively. Null, an empty list and an empty map are equal, because
   * rewriting an item can turn null into an empty list.
   */
  public static boolean isSame(JsonElement one, JsonElement other) {
    if (isEmpty(one) && isEmpty(other)) {
      return true;
    }
    if (one instanceof JsonObject fields && other instanceof JsonObject otherFields) {
      return fields.keySet().equals(otherFields.keySet())
          && fields.keySet().stream()
              .allMatch(key -> isSame(fields.get(key), otherFields.get(key)));
    }
    return Json.equalsExactly(one, other);
  }

  private static boolean isEmpty(JsonElement value) {
    return value.isJsonNull()
        || (value instanceof JsonArray list && list.isEmpty())
        || (value instanceof JsonObject object && object.isEmpty());
  }

  /** Includes the values only if the rules allow displaying them. */
  public FieldChange toFieldChange(String field, JsonElement from, JsonElement to) {
    FieldChange change = FieldChange.of(displayName(field), credentialFields.contains(field));
    if (visibleFields.contains(field) && isScalarList(from) && isScalarList(to)) {
      return change.withElements(elementsNotIn(from, to), elementsNotIn(to, from));
    }
    if (mayShow(field, from) && mayShow(field, to)) {
      return change.withValues(formatValue(field, from, to), formatValue(field, to, from));
    }
    return change;
  }

  private boolean mayShow(String field, JsonElement value) {
    if (value instanceof JsonPrimitive primitive) {
      return visibleFields.contains(field) || (showsNumbersAndBooleans && !primitive.isString());
    }
    return value.isJsonNull();
  }

  /** Returns a stored field's name in plans and diffs, which can differ from the API's name. */
  public static String displayName(String field) {
    String name =
        IRREGULAR_DISPLAY_NAMES.getOrDefault(field, field.substring(field.indexOf('.') + 1));
    return ApiFields.snakeCase(name);
  }

  /** Returns whether a value is a list of JSON primitives. Null counts as an empty list. */
  public static boolean isScalarList(JsonElement value) {
    return value.isJsonNull()
        || (value instanceof JsonArray list
            && list.asList().stream().allMatch(JsonElement::isJsonPrimitive));
  }

  private static List<String> elementsOf(JsonElement list) {
    if (list.isJsonNull()) {
      return List.of();
    }
    return list.getAsJsonArray().asList().stream().map(JsonElement::getAsString).toList();
  }

  private static List<String> elementsNotIn(JsonElement list, JsonElement other) {
    Set<String> otherElements = Set.copyOf(elementsOf(other));
    return elementsOf(list).stream().filter(member -> !otherElements.contains(member)).toList();
  }

  /** Shows an unset value as "false", "0" or "none", by the type of the other state's value. */
  private String formatValue(String field, JsonElement value, JsonElement other) {
    if (value instanceof JsonPrimitive primitive) {
      return durationFields.contains(field) && primitive.isNumber()
          ? ApiFields.formatDuration(Duration.ofNanos(primitive.getAsLong()))
          : primitive.getAsString();
    }
    JsonPrimitive example = other.getAsJsonPrimitive();
    if (example.isBoolean()) {
      return "false";
    }
    return example.isNumber() ? "0" : "none";
  }
}
