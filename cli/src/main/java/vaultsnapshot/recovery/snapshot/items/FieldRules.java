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
 *       object counts as a map unless the rules say that the server defines its fields.
 * </ul>
 *
 * <p>The methods that add rules take field names as one space-separated string. {@code a.b} is the
 * field {@code b} in the object {@code a}.
 */
public final class FieldRules {
  private static final String ZERO_TIME = "0001-01-01T00:00:00Z";

  /**
   * Maps a field's stored name to its name in the API, for the fields whose API name can't be
   * derived.
   */
  private static final Map<String, String> API_NAMES =
      Map.of(
          "PasswordHash", "password",
          "Raw", "policy",
          "allowed_domains_list", "allowed_domains",
          "ttl_duration", "ttl",
          "max_ttl_duration", "max_ttl",
          "bound_iam_principal_arn_list", "bound_iam_principal_arn");

  private final Set<String> shown = new LinkedHashSet<>();
  private final Set<String> durations = new HashSet<>();
  private final Set<String> credentials = new LinkedHashSet<>();
  private final Set<String> ignored = new LinkedHashSet<>();
  private final Set<String> maps = new HashSet<>();
  private final Set<String> nested = new HashSet<>();
  private final Set<String> flattenedObjects = new HashSet<>();
  private final JsonObject defaults = new JsonObject();
  private final List<Account> accounts = new ArrayList<>();
  private final Set<String> downloaded = new HashSet<>();
  private String addressField = "";
  private Optional<String> document = Optional.empty();
  private boolean showsNumbers;

  /**
   * The fields of one account in an external system, which are only valid together.
   *
   * @param passwordFields the names of the fields that hold the account's password, token or
   *     private key
   * @param fieldsBoundToPassword the names of the fields that this secret is tied to, such as the
   *     username, the server's address or a certificate
   */
  public record Account(List<String> passwordFields, List<String> fieldsBoundToPassword) {}

  /**
   * Returns new rules for an item in the API's format. They allow displaying every number and
   * boolean, because those aren't secret.
   */
  public static FieldRules ofApi() {
    FieldRules rules = new FieldRules();
    rules.showsNumbers = true;
    return rules;
  }

  /**
   * Marks these fields as safe to display. If such a field is a list, the order of its elements is
   * ignored in comparisons.
   */
  public FieldRules showValues(String fields) {
    return add(shown, fields);
  }

  /** Marks the field that holds a policy's text, which plans show as a line-by-line diff. */
  public FieldRules withDocument(String field) {
    document = Optional.of(field);
    return this;
  }

  public Optional<String> document() {
    return document;
  }

  /** Marks these fields as safe to display, and as durations that are stored in nanoseconds. */
  FieldRules showDurations(String fields) {
    return add(durations, fields).showValues(fields);
  }

  /**
   * Marks these fields as credentials: values that clients or external systems depend on, such as
   * passwords, role IDs and key material, and the counters of their versions.
   */
  FieldRules withCredentials(String fields) {
    return add(credentials, fields);
  }

  /**
   * Declares an account in an external system, whose fields are only valid together.
   *
   * @param password the fields that hold the account's secret, which are marked as credentials
   * @param others the fields that the secret is tied to, such as a username and URL
   */
  FieldRules withAccount(String password, String others) {
    Set<String> bound = new LinkedHashSet<>();
    add(bound, others);
    accounts.add(new Account(List.of(password.split(" ")), List.copyOf(bound)));
    return withCredentials(password);
  }

  /**
   * Excludes these fields from comparisons, typically because the server changes them on its own.
   */
  public FieldRules ignore(String fields) {
    return add(ignored, fields);
  }

  /**
   * Marks fields whose values the server downloads from a URL, such as a CRL's serial numbers. They
   * count as equal if both states of the item have the same URL.
   *
   * @param address the name of the field that holds the URL
   */
  FieldRules markDownloaded(String fields, String address) {
    addressField = address;
    return add(downloaded, fields);
  }

  /**
   * Marks a nested object as a user-defined map, in which an entry with an empty value differs from
   * a missing entry. This is needed only if other rules refer to some of the map's entries as
   * {@code a.b}.
   */
  FieldRules markUserMap(String field) {
    return add(maps, field);
  }

  /**
   * Marks nested objects that have only server-defined fields and no user-defined maps, so that
   * their unset fields are ignored.
   */
  FieldRules markNested(String fields) {
    return add(nested, fields);
  }

  /**
   * Sets the values that fields have when they are missing from an item. Only defaults other than
   * Go's zero values need to be listed.
   */
  public FieldRules withDefaults(JsonObject values) {
    defaults.asMap().putAll(values.asMap());
    return this;
  }

  private FieldRules add(Set<String> rule, String fields) {
    for (String field : fields.strip().split("\\s+", -1)) {
      rule.add(field);
      if (field.contains(".")) {
        flattenedObjects.add(field.substring(0, field.indexOf('.')));
      }
    }
    return this;
  }

  public Set<String> shown() {
    return Collections.unmodifiableSet(shown);
  }

  public Set<String> credentials() {
    return Collections.unmodifiableSet(credentials);
  }

  public Set<String> ignored() {
    return Collections.unmodifiableSet(ignored);
  }

  public List<Account> accounts() {
    return Collections.unmodifiableList(accounts);
  }

  /**
   * Returns the names of the fields with a password for an external system that were set in the old
   * state of an item, and are empty in the later state. Reverting such a field overwrites nothing.
   * A password is left out if its username or address has changed, because reverting it wouldn't be
   * safe.
   */
  public List<String> erasedPasswords(JsonObject old, JsonObject later) {
    Set<String> erased = new LinkedHashSet<>();
    Set<String> elsewhere = new HashSet<>();
    for (Account account : accounts) {
      boolean isErased =
          account.passwordFields().stream().noneMatch(field -> isSet(later.get(field)))
              && differingFields(account.fieldsBoundToPassword(), old, later).isEmpty();
      (isErased ? erased : elsewhere).addAll(differingFields(account.passwordFields(), old, later));
    }
    erased.removeAll(elsewhere);
    return List.copyOf(erased);
  }

  public JsonObject defaults() {
    return defaults.deepCopy();
  }

  /**
   * Returns a copy of a record in which the nested objects that the rules refer to are replaced by
   * top-level fields named {@code a.b}.
   */
  public JsonObject flatten(JsonObject record) {
    JsonObject flat = new JsonObject();
    for (Map.Entry<String, JsonElement> field : record.entrySet()) {
      if (field.getValue() instanceof JsonObject inner
          && flattenedObjects.contains(field.getKey())) {
        inner.asMap().forEach((name, value) -> flat.add(field.getKey() + "." + name, value));
      } else {
        flat.add(field.getKey(), field.getValue());
      }
    }
    return flat;
  }

  /**
   * Turns top-level fields named {@code a.b} back into nested objects, which reverses {@link
   * #flatten}.
   */
  public JsonObject unflatten(JsonObject flat) {
    JsonObject record = new JsonObject();
    for (String field : flat.keySet()) {
      String outer = field.substring(0, Math.max(field.indexOf('.'), 0));
      if (flattenedObjects.contains(outer)) {
        JsonObject inner = Json.objectOrEmpty(record, outer);
        inner.add(field.substring(outer.length() + 1), flat.get(field));
        record.add(outer, inner);
      } else if (!record.has(field)) {
        record.add(field, flat.get(field));
      }
    }
    return record;
  }

  /**
   * Copies these fields from one state of an item to another, and removes those that the source
   * lacks.
   */
  public static void copyFields(Collection<String> fields, JsonObject source, JsonObject target) {
    for (String field : fields) {
      if (source.has(field)) {
        target.add(field, source.get(field));
      } else {
        target.remove(field);
      }
    }
  }

  /**
   * Returns those of the given fields that differ between two states of an item, even if the rules
   * say to ignore them.
   */
  public List<String> differingFields(Collection<String> fields, JsonObject one, JsonObject other) {
    boolean hasSameAddress =
        isSet(one.get(addressField)) && one.get(addressField).equals(other.get(addressField));
    return fields.stream()
        .filter(field -> !(hasSameAddress && downloaded.contains(field)))
        .filter(field -> !isSame(field, valueOf(one, field), valueOf(other, field)))
        .toList();
  }

  /**
   * Returns the stored names of all fields that differ between two states of an item, except the
   * ignored fields.
   */
  public List<String> differingFields(JsonObject one, JsonObject other) {
    Set<String> fields = new LinkedHashSet<>(one.keySet());
    fields.addAll(other.keySet());
    fields.removeAll(ignored);
    return differingFields(fields, one, other);
  }

  /**
   * Returns a change for each field that differs between two states of an item. The changes contain
   * no value that may be secret.
   */
  public List<FieldChange> changesBetween(JsonObject from, JsonObject to) {
    return differingFields(from, to).stream()
        .map(field -> describe(field, valueOf(from, field), valueOf(to, field)))
        .toList();
  }

  /**
   * Returns a field's value for comparisons. A missing field has its default, and a zero value,
   * such as an empty string, becomes JSON null unless it is an entry of a map.
   */
  public JsonElement valueOf(JsonObject item, String field) {
    JsonElement value = item.has(field) ? item.get(field) : defaults.get(field);
    if (value == null) {
      return JsonNull.INSTANCE;
    }
    int dot = field.indexOf('.');
    boolean isEntryOfMap = dot > 0 && maps.contains(field.substring(0, dot));
    return isEntryOfMap || isSet(value) ? value : JsonNull.INSTANCE;
  }

  /**
   * Returns whether a value differs from Go's zero value, which the server stores for an unset
   * field.
   */
  public static boolean isSet(@Nullable JsonElement value) {
    if (!(value instanceof JsonPrimitive single)) {
      return value != null && !isEmpty(value);
    }
    if (single.isBoolean()) {
      return single.getAsBoolean();
    }
    String text = single.getAsString();
    return single.isNumber() ? !text.equals("0") : !text.isEmpty() && !text.equals(ZERO_TIME);
  }

  private boolean isSame(String field, JsonElement one, JsonElement other) {
    if (nested.contains(field)) {
      return isSame(Upgrades.withoutUnsetFields(one), Upgrades.withoutUnsetFields(other));
    }
    if (shown.contains(field) && isList(one) && isList(other)) {
      return Set.copyOf(members(one)).equals(Set.copyOf(members(other)));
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
    if (one instanceof JsonObject entries && other instanceof JsonObject others) {
      return entries.keySet().equals(others.keySet())
          && entries.keySet().stream().allMatch(key -> isSame(entries.get(key), others.get(key)));
    }
    return Json.isIdentical(one, other);
  }

  private static boolean isEmpty(JsonElement value) {
    return value.isJsonNull()
        || (value instanceof JsonArray list && list.isEmpty())
        || (value instanceof JsonObject object && object.isEmpty());
  }

  public FieldChange describe(String field, JsonElement from, JsonElement to) {
    FieldChange change = FieldChange.of(planName(field), credentials.contains(field));
    if (shown.contains(field) && isList(from) && isList(to)) {
      return change.withElements(elementsNotIn(from, to), elementsNotIn(to, from));
    }
    if (mayShow(field, from) && mayShow(field, to)) {
      return change.withValues(text(field, from, to), text(field, to, from));
    }
    return change;
  }

  private boolean mayShow(String field, JsonElement value) {
    if (value instanceof JsonPrimitive single) {
      return shown.contains(field) || (showsNumbers && !single.isString());
    }
    return value.isJsonNull();
  }

  /**
   * Returns a stored field's name in plans and diffs. See also {@link
   * ApiFields#apiNameOfPlanField}.
   */
  public static String planName(String field) {
    String name = API_NAMES.getOrDefault(field, field.substring(field.indexOf('.') + 1));
    return ApiFields.snakeCase(name);
  }

  /** Returns whether a value is a list of JSON primitives. Null counts as an empty list. */
  public static boolean isList(JsonElement value) {
    return value.isJsonNull()
        || (value instanceof JsonArray list
            && list.asList().stream().allMatch(JsonElement::isJsonPrimitive));
  }

  private static List<String> members(JsonElement list) {
    if (list.isJsonNull()) {
      return List.of();
    }
    return list.getAsJsonArray().asList().stream().map(JsonElement::getAsString).toList();
  }

  private static List<String> elementsNotIn(JsonElement list, JsonElement other) {
    Set<String> common = Set.copyOf(members(other));
    return members(list).stream().filter(member -> !common.contains(member)).toList();
  }

  /**
   * Formats a field's value for display. An unset value is shown as "false", "0" or "none",
   * depending on the type of {@code other}, the field's value in the item's other state.
   */
  private String text(String field, JsonElement value, JsonElement other) {
    if (value instanceof JsonPrimitive single) {
      return durations.contains(field) && single.isNumber()
          ? ApiFields.text(Duration.ofNanos(single.getAsLong()))
          : single.getAsString();
    }
    JsonPrimitive example = other.getAsJsonPrimitive();
    if (example.isBoolean()) {
      return "false";
    }
    return example.isNumber() ? "0" : "none";
  }
}
