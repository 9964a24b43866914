package vaultsnapshot.recovery.plan;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.ApiFields;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.mounts.AuthMethodKind;

/**
 * Describes differing fields for a plan. Plans end up in tickets and pull requests, so a value
 * appears only if it is known to be safe. URLs, statements, descriptions and metadata are not: each
 * can contain a password.
 */
public final class FieldDiffs {
  /**
   * Matches the names of settings whose values are safe to show in every built-in mount type, in
   * addition to the fields that the {@code diff} command shows.
   */
  private static final Pattern SAFE_FIELD =
      Pattern.compile(
          String.join(
              "|",
              "(token_|allowed_|disallowed_)?policies(_glob)?",
              AuthMethodKind.RADIUS_POLICY_FIELD,
              "(token_|secret_id_)?bound_(cidrs|claims|claims_type|audiences|subject|issuer)",
              "bound_service_account_(names|namespaces|namespace_selector)",
              "allowed_(domains|users|roles|extensions|common_names|entity_aliases|uri_sans|other_sans)",
              "allowed_(dnssans|email_sans|urisans|organizational_units|redirect_uris)",
              "(ext_)?key_usage|key_(type|name)|issuer_(ref|name)|usage|cn_validations|leaf_not_after_behavior",
              "token_type|alias_name_source|audience|claim_mappings|oidc_scopes|(exclude_)?cidr_list",
              "delete_version_after|(ocsp_)?expiry|listing_visibility|plugin_version|rate_limit_exempt_paths",
              "audit_non_hmac_(request|response)_keys|(passthrough_request|allowed_response)_headers"));

  private static final Pattern POLICIES_FIELD = Pattern.compile("(token_|allowed_)?policies");
  private static final Pattern CONSTRAINT_FIELD =
      Pattern.compile(
          "(token_|secret_id_)?bound_(?!claims_type).+|allowed_.+|allow_any_name|audience|cidr_list|required_extensions");

  /**
   * The numeric fields that are formatted as durations. JSON and saved plans have these as text and
   * all others as numbers, so extending the pattern changes both formats.
   */
  private static final Pattern DURATION_FIELD =
      Pattern.compile(".*(ttl|period|duration|leeway|interval)");

  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private FieldDiffs() {}

  public static List<FieldDiff> between(FieldRules rules, JsonObject current, JsonObject wanted) {
    return rules.differingFields(current, wanted).stream()
        .map(field -> diffOfField(rules, field, current, wanted))
        .toList();
  }

  /**
   * Returns the fields that a reviewer needs to see when an item is recreated: its policy document,
   * its attached policies, and restrictions such as {@code bound_cidrs} or {@code allowed_domains}.
   */
  public static List<FieldDiff> forRecreatedItem(FieldRules rules, JsonObject wanted) {
    return between(rules, Json.of(), wanted).stream()
        .filter(field ->
            field instanceof FieldDiff.PolicyDocument
                || POLICIES_FIELD.matcher(field.name()).matches()
                || isGitHubPolicies(field)
                || isRadiusPolicies(field)
                || isRoleConstraint(field))
        .toList();
  }

  /** GitHub mappings store policies as text in "value". Any other "value" field is sensitive. */
  public static boolean isGitHubPolicies(FieldDiff field) {
    return field instanceof FieldDiff.Value
        && field.name().equals(AuthMethodKind.GITHUB_POLICY_FIELD);
  }

  /** These policies can be a Value or a ListDiff. A KV key of the same name is Sensitive. */
  public static boolean isRadiusPolicies(FieldDiff field) {
    return !(field instanceof FieldDiff.Sensitive)
        && field.name().equals(AuthMethodKind.RADIUS_POLICY_FIELD);
  }

  /** Returns whether a field limits who may log in with a role, or what the role may issue. */
  private static boolean isRoleConstraint(FieldDiff field) {
    return CONSTRAINT_FIELD.matcher(field.name()).matches()
        && !POLICIES_FIELD.matcher(field.name()).matches();
  }

  /**
   * Returns the keys whose values differ between two versions of a KV secret, without those values.
   * A key with an empty value counts as set, unlike an empty setting.
   */
  public static <T> List<FieldDiff> betweenSecrets(
      Map<String, T> current, Map<String, T> wanted, BiPredicate<T, T> isSame) {
    return Stream.concat(current.keySet().stream(), wanted.keySet().stream())
        .distinct()
        .sorted()
        .filter(name ->
            !current.containsKey(name)
                || !wanted.containsKey(name)
                || !isSame.test(current.get(name), wanted.get(name)))
        .map(name -> sensitiveDiff(name, current.containsKey(name), wanted.containsKey(name)))
        .toList();
  }

  /** Keeps only the values that the {@code diff} command shows. */
  public static FieldDiff fromChange(FieldChange change) {
    if (change.from().isPresent()) {
      return new FieldDiff.Value(change.name(), change.from().get(), change.to().orElseThrow());
    }
    return change.removed().isEmpty() && change.added().isEmpty()
        ? new FieldDiff.Sensitive(change.name(), FieldDiff.Edit.CHANGE)
        : new FieldDiff.ListDiff(change.name(), change.removed(), change.added());
  }

  private static FieldDiff diffOfField(
      FieldRules rules, String field, JsonObject currentItem, JsonObject wantedItem) {
    JsonElement current = rules.normalizedValue(currentItem, field);
    JsonElement wanted = rules.normalizedValue(wantedItem, field);
    String name = FieldRules.displayName(field);
    if (rules.policyTextField().equals(Optional.of(field))) {
      return new FieldDiff.PolicyDocument(name, text(current), text(wanted));
    }
    if (rules.visibleFields().contains(field)) {
      return fromChange(rules.toFieldChange(field, current, wanted));
    }
    // A name with a dot can be an entry of a user-defined map, which can hold anything. So its
    // value is hidden even if the name looks safe.
    boolean isSafe =
        !rules.credentialFields().contains(field)
            && !field.contains(".")
            && (SAFE_FIELD.matcher(name).matches()
                || (isNumberOrFlag(current) && isNumberOrFlag(wanted)));
    if (!isSafe) {
      return sensitiveDiff(name, !current.isJsonNull(), !wanted.isJsonNull());
    }
    if (current.isJsonPrimitive() || wanted.isJsonPrimitive()) {
      return new FieldDiff.Value(
          name, formatValue(name, current, wanted), formatValue(name, wanted, current));
    }
    return new FieldDiff.ListDiff(
        name, elementsOnlyIn(current, wanted), elementsOnlyIn(wanted, current));
  }

  private static FieldDiff sensitiveDiff(String name, boolean isSet, boolean willBeSet) {
    if (!isSet) {
      return new FieldDiff.Sensitive(name, FieldDiff.Edit.ADD);
    }
    return new FieldDiff.Sensitive(name, willBeSet ? FieldDiff.Edit.CHANGE : FieldDiff.Edit.REMOVE);
  }

  private static boolean isNumberOrFlag(JsonElement value) {
    return value.isJsonNull()
        || (value instanceof JsonPrimitive primitive && !primitive.isString());
  }

  /** Shows an unset value as false, 0 or "none", depending on the other value's type. */
  private static String formatValue(String name, JsonElement value, JsonElement other) {
    if (value.isJsonNull() && other instanceof JsonPrimitive primitive) {
      if (primitive.isBoolean()) {
        return "false";
      }
      return primitive.isNumber() ? "0" : "none";
    }
    if (value instanceof JsonPrimitive number
        && number.isNumber()
        && DURATION_FIELD.matcher(name).matches()) {
      // Storage records hold durations in nanoseconds, and the API uses seconds. Durations are
      // always whole seconds, so a multiple of a billion is taken to be nanoseconds.
      long amount = number.getAsLong();
      return ApiFields.formatDuration(
          Duration.ofSeconds(amount % NANOS_PER_SECOND == 0 ? amount / NANOS_PER_SECOND : amount));
    }
    return text(value);
  }

  private static List<String> elementsOnlyIn(JsonElement value, JsonElement other) {
    Set<String> others = elementsOf(other).collect(Collectors.toSet());
    return elementsOf(value).filter(member -> !others.contains(member)).toList();
  }

  private static Stream<String> elementsOf(JsonElement value) {
    return switch (value) {
      case JsonArray list -> list.asList().stream().map(FieldDiffs::text);
      case JsonObject map ->
          map.entrySet().stream().map(entry -> entry.getKey() + "=" + text(entry.getValue()));
      default -> Stream.empty();
    };
  }

  private static String text(JsonElement value) {
    if (value.isJsonNull()) {
      return "";
    }
    return value.isJsonPrimitive() ? value.getAsString() : value.toString();
  }
}
