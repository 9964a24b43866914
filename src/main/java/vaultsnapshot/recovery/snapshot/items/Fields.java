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
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import vaultsnapshot.core.text.Json;

/**
 * Compares two states of an item. This is the only comparison of fields: {@code diff} and {@code
 * recover}, with or without a pause, use it, each with the rules for its kind of item.
 *
 * <ul>
 *   <li>It looks at the fields of both sides. A missing field has its default.
 *   <li>Go stores {@code null}, {@code ""}, 0, {@code false}, {@code []} or {@code {}} for a field
 *       that nobody has set, so these are the same.
 *   <li>An entry of a map is never unset: {@code {"permit-pty": ""}} allows something. An inner
 *       object counts as a map unless the rules say that the server has defined its fields.
 * </ul>
 *
 * <p>The rules take field names as one space-separated string. {@code a.b} is the field {@code b}
 * in the object {@code a}.
 */
public final class Fields {
  private static final String ZERO_TIME = "0001-01-01T00:00:00Z";

  /** The API's names of fields that are stored with other names. */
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
  private final Set<String> openedObjects = new HashSet<>();
  private final JsonObject defaults = new JsonObject();
  private final List<Account> accounts = new ArrayList<>();
  private final Set<String> downloaded = new HashSet<>();
  private String addressField = "";
  private Optional<String> document = Optional.empty();
  private boolean showsNumbers;

  /**
   * The fields of one external account, which are only valid together.
   *
   * @param password a password, token or private key
   * @param others the name, the server's address or the certificate that belongs to it
   */
  public record Account(List<String> password, List<String> others) {}

  /** Returns rules for an item in the API's format, whose numbers and booleans aren't secret. */
  public static Fields ofApi() {
    Fields fields = new Fields();
    fields.showsNumbers = true;
    return fields;
  }

  /** Marks these fields as safe to display. Such a list is compared regardless of order. */
  public Fields shows(String fields) {
    return add(shown, fields);
  }

  /** Names the field with a policy's text, which plans show as a line diff. */
  public Fields withDocument(String field) {
    document = Optional.of(field);
    return this;
  }

  public Optional<String> document() {
    return document;
  }

  /** Like {@link #shows}, for durations stored in nanoseconds. */
  Fields showsDurations(String fields) {
    return add(durations, fields).shows(fields);
  }

  /**
   * Marks fields as credentials: values that clients or external systems must match, and their
   * version counters.
   */
  Fields withCredentials(String fields) {
    return add(credentials, fields);
  }

  /**
   * Marks credential fields, and binds them to the fields that they are valid for, such as a
   * username and URL.
   */
  Fields withAccount(String password, String others) {
    Set<String> bound = new LinkedHashSet<>();
    add(bound, others);
    accounts.add(new Account(List.of(password.split(" ")), List.copyOf(bound)));
    return withCredentials(password);
  }

  /** Excludes from comparisons the fields that the server changes on its own. */
  public Fields ignores(String fields) {
    return add(ignored, fields);
  }

  /**
   * Marks fields that the server downloads from a URL. They count as equal if both states have the
   * same URL.
   */
  Fields downloads(String fields, String address) {
    addressField = address;
    return add(downloaded, fields);
  }

  /**
   * Marks an object as a map whose entries are never unset, even though the rules name some of its
   * entries.
   */
  Fields hasMap(String field) {
    return add(maps, field);
  }

  /**
   * Marks nested objects that have only server-defined fields and no user-defined maps, so that
   * their unset fields are ignored.
   */
  Fields nests(String fields) {
    return add(nested, fields);
  }

  /** Sets the default values that missing fields have, where a default isn't empty. */
  public Fields withDefaults(JsonObject values) {
    defaults.asMap().putAll(values.asMap());
    return this;
  }

  private Fields add(Set<String> rule, String fields) {
    for (String field : fields.strip().split("\\s+", -1)) {
      rule.add(field);
      if (field.contains(".")) {
        openedObjects.add(field.substring(0, field.indexOf('.')));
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
   * Returns the fields with Vault's passwords for external systems that a later state has cleared.
   * Reverting them overwrites nothing, but is only safe if the username and address are unchanged.
   */
  public List<String> erasedPasswords(JsonObject old, JsonObject later) {
    Set<String> erased = new LinkedHashSet<>();
    Set<String> elsewhere = new HashSet<>();
    for (Account account : accounts) {
      boolean isErased =
          account.password().stream().noneMatch(field -> isSet(later.get(field)))
              && differing(account.others(), old, later).isEmpty();
      (isErased ? erased : elsewhere).addAll(differing(account.password(), old, later));
    }
    erased.removeAll(elsewhere);
    return List.copyOf(erased);
  }

  public JsonObject defaults() {
    return defaults.deepCopy();
  }

  /**
   * Flattens each nested object that the rules refer to into top-level fields named {@code a.b}.
   */
  public JsonObject flatten(JsonObject record) {
    JsonObject flat = new JsonObject();
    for (Map.Entry<String, JsonElement> field : record.entrySet()) {
      if (field.getValue() instanceof JsonObject inner && openedObjects.contains(field.getKey())) {
        inner.asMap().forEach((name, value) -> flat.add(field.getKey() + "." + name, value));
      } else {
        flat.add(field.getKey(), field.getValue());
      }
    }
    return flat;
  }

  /** The reverse of {@link #flatten}. */
  public JsonObject unflatten(JsonObject flat) {
    JsonObject record = new JsonObject();
    for (String field : flat.keySet()) {
      String outer = field.substring(0, Math.max(field.indexOf('.'), 0));
      if (openedObjects.contains(outer)) {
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
  public static void copy(Collection<String> fields, JsonObject source, JsonObject target) {
    for (String field : fields) {
      if (source.has(field)) {
        target.add(field, source.get(field));
      } else {
        target.remove(field);
      }
    }
  }

  /** Returns which of {@code fields} differ, including fields that the server changes by itself. */
  public List<String> differing(Collection<String> fields, JsonObject one, JsonObject other) {
    boolean hasSameAddress =
        isSet(one.get(addressField)) && one.get(addressField).equals(other.get(addressField));
    return fields.stream()
        .filter(field -> !(hasSameAddress && downloaded.contains(field)))
        .filter(field -> !isSame(field, valueOf(one, field), valueOf(other, field)))
        .toList();
  }

  /** Returns the fields that differ, with their stored names. */
  public List<String> differing(JsonObject one, JsonObject other) {
    Set<String> fields = new LinkedHashSet<>(one.keySet());
    fields.addAll(other.keySet());
    fields.removeAll(ignored);
    return differing(fields, one, other);
  }

  /** Describes what differs, without any value that may be secret. */
  public List<FieldChange> between(JsonObject from, JsonObject to) {
    return differing(from, to).stream()
        .map(field -> describe(field, valueOf(from, field), valueOf(to, field)))
        .toList();
  }

  /** Returns a field's value, its default if it is missing, and JSON's null if it isn't set. */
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
    FieldChange change = FieldChange.of(apiName(field), credentials.contains(field));
    if (shown.contains(field) && isList(from) && isList(to)) {
      return change.withMembers(only(from, to), only(to, from));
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

  /** Returns the API's name for a stored field. */
  public static String apiName(String field) {
    String name = API_NAMES.getOrDefault(field, field.substring(field.indexOf('.') + 1));
    return name.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toLowerCase(Locale.ROOT);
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

  private static List<String> only(JsonElement list, JsonElement other) {
    Set<String> common = Set.copyOf(members(other));
    return members(list).stream().filter(member -> !common.contains(member)).toList();
  }

  /**
   * Formats a value. An unset one is shown as false, 0 or none, depending on the other value's
   * type.
   */
  private String text(String field, JsonElement value, JsonElement other) {
    if (value instanceof JsonPrimitive single) {
      return durations.contains(field) && single.isNumber()
          ? Duration.ofNanos(single.getAsLong()).toString().substring(2).toLowerCase(Locale.ROOT)
          : single.getAsString();
    }
    JsonPrimitive example = other.getAsJsonPrimitive();
    if (example.isBoolean()) {
      return "false";
    }
    return example.isNumber() ? "0" : "none";
  }
}
