package vaultsnapshot.recovery.merge;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.names.PolicyName;

/**
 * Takes an incident's changes out of one item, as {@code git revert} does with the lines of a file.
 *
 * <table>
 *   <caption>The rule for each field</caption>
 *   <tr><th>the incident<th>now the field is<th>result
 *   <tr><td>didn't change it<td>anything<td>untouched
 *   <tr><td>changed it<td>as before the incident<td>already done
 *   <tr><td>changed it<td>as the incident left it<td>is reverted
 *   <tr><td>changed it<td>something else<td>a conflict: it stays
 * </table>
 *
 * <p>Only a few fields, such as policies, TTLs and descriptions, are merged independently. All
 * others are merged as one unit, because a pause writes storage records without the server's
 * checks, and mixing two valid sets of settings can be dangerous: an AppRole with its old, empty
 * list of bound CIDRs and a later {@code bind_secret_id=false} lets anybody in.
 */
public final class FieldMerge {
  /** The name of the synthetic field that holds the hash of a KV secret's data. */
  static final String VALUE = "value";

  private static final Pattern INDEPENDENT_FIELDS =
      Pattern.compile(
          "(.*[._])?(ttl|ttl_duration)|(Max)?TTL|description|(custom_)?metadata|" + VALUE);

  /** The fields with lists of policies, whose elements are merged one by one. */
  private static final Set<String> POLICIES = Set.of("token_policies", "policies", "Policies");

  /** Maps each TTL field to its max TTL field. The server rejects a TTL above the maximum. */
  private static final Map<String, String> MAXIMUMS =
      Map.of(
          "token_ttl", "token_max_ttl",
          "ttl", "max_ttl",
          "ttl_duration", "max_ttl_duration",
          "default_ttl", "max_ttl",
          "config.default_lease_ttl", "config.max_lease_ttl");

  /**
   * Maps the current names of token settings to their deprecated names. Auth methods store both
   * fields, and use the deprecated one if the current one is empty.
   */
  private static final Map<String, List<String>> FORMER_NAMES =
      Map.of(
          "token_policies", List.of("policies", "Policies"),
          "token_ttl", List.of("ttl", "TTL"),
          "token_max_ttl", List.of("max_ttl", "MaxTTL"));

  private final FieldRules rules;
  private final JsonObject from;
  private final JsonObject to;
  private final JsonObject now;
  private final JsonObject merged;

  /**
   * The field that is certain to name Vault's policies. An engine's {@code policies} can be
   * Consul's or Nomad's, whose names are case-sensitive.
   */
  private String vaultPoliciesField = "token_policies";

  private final Set<String> conflicts = new TreeSet<>();
  private final Set<String> editedBeside = new TreeSet<>();
  private final Set<String> boundToPassword = new TreeSet<>();
  private final Set<String> boundToSettings = new TreeSet<>();

  /**
   * The result of merging an item's fields.
   *
   * @param fields all fields of the item after the merge
   * @param needsWrite whether the item must be written, because the merged fields differ from the
   *     current ones
   * @param conflicts the fields that the incident changed, but that aren't reverted because of a
   *     later edit
   * @param laterEditsInSameUnit the other fields that were edited later, and are merged as one unit
   *     with the conflicting ones
   * @param boundToPassword the fields, such as a username or URL, that aren't reverted because
   *     their password has changed
   * @param boundToSettings the unreverted settings that keep a user's or role's policies from being
   *     reverted
   */
  public record Result(
      JsonObject fields,
      boolean needsWrite,
      List<String> conflicts,
      List<String> laterEditsInSameUnit,
      List<String> boundToPassword,
      List<String> boundToSettings) {
    /**
     * Returns this result marked as needing a write even if no field changes, for example because
     * the item's secret IDs must be recovered.
     */
    Result withForcedWrite() {
      return new Result(
          fields, true, conflicts, laterEditsInSameUnit, boundToPassword, boundToSettings);
    }

    /** Returns a fixed text, to keep the fields' values out of logs and error messages. */
    @Override
    public String toString() {
      return "merged fields";
    }
  }

  private FieldMerge(FieldRules rules, JsonObject from, JsonObject to, JsonObject now) {
    this.rules = rules;
    // A record from before Vault 1.2 has only the deprecated field names until it is written again.
    // So if any state has the current names, convert all three states to them.
    boolean hasTwoNames = Stream.of(from, to, now).anyMatch(state -> state.has("token_policies"));
    this.from = hasTwoNames ? withCurrentNames(from) : from.deepCopy();
    this.to = hasTwoNames ? withCurrentNames(to) : to.deepCopy();
    this.now = hasTwoNames ? withCurrentNames(now) : now.deepCopy();
    this.merged = this.now.deepCopy();
  }

  /**
   * Merges three states of an item's fields: before the incident, after it, and now.
   *
   * @param oldCredentials whether to revert the item's passwords and keys too, along with the
   *     fields that are tied to them, such as a username or URL
   */
  public static Result of(
      FieldRules rules, JsonObject from, JsonObject to, JsonObject now, boolean oldCredentials) {
    return new FieldMerge(rules, from, to, now).run(oldCredentials).result(from, now);
  }

  /** Merges three states of the settings of an entity or group. */
  static Result ofIdentity(FieldRules rules, JsonObject from, JsonObject to, JsonObject now) {
    FieldMerge merge = new FieldMerge(rules, from, to, now);
    merge.vaultPoliciesField = "policies";
    return merge.run(false).result(from, now);
  }

  /**
   * Merges three states of the fields of a user, a role or an auth method's configuration. Unlike
   * {@link #of}, it reverts the item's policies only if it can also revert the settings that say
   * who may log in.
   */
  static Result ofAuthItem(
      FieldRules rules, JsonObject from, JsonObject to, JsonObject now, boolean oldCredentials) {
    FieldMerge merge = new FieldMerge(rules, from, to, now).run(oldCredentials);
    merge.keepPoliciesWithSettings();
    return merge.result(from, now);
  }

  private FieldMerge run(boolean oldCredentials) {
    mergeSettings(mergeCredentials(oldCredentials));
    keepLifetimesValid();
    return this;
  }

  /**
   * Merges the credentials and the fields that are tied to them, such as a username or URL. Returns
   * the names of the fields that this has settled.
   */
  private Set<String> mergeCredentials(boolean oldCredentials) {
    Set<String> settled = new HashSet<>(rules.credentials());
    Set<String> goingBack = new HashSet<>(oldCredentials ? rules.credentials() : Set.of());
    List<String> erased = new ArrayList<>(rules.erasedPasswords(from, to));
    erased.retainAll(rules.erasedPasswords(from, now));
    for (FieldRules.Account account : rules.accounts()) {
      List<String> changed = rules.differingFields(account.fieldsBoundToPassword(), from, to);
      boolean hasOtherPassword = differ(account.passwordFields(), from, to);
      if (oldCredentials && (hasOtherPassword || !changed.isEmpty())) {
        goingBack.addAll(account.fieldsBoundToPassword());
      } else {
        account.passwordFields().forEach(goingBack::remove);
        if (hasOtherPassword || differ(account.passwordFields(), to, now)) {
          settled.addAll(account.fieldsBoundToPassword());
          boundToPassword.addAll(rules.differingFields(changed, from, now));
        }
      }
    }
    goingBack.addAll(erased);
    FieldRules.copyFields(goingBack, from, merged);
    settled.addAll(goingBack);
    return settled;
  }

  private void mergeSettings(Set<String> settled) {
    Set<String> all = new TreeSet<>(rules.defaults().keySet());
    Stream.of(from, to, now).forEach(state -> all.addAll(state.keySet()));
    all.removeAll(settled);
    all.removeAll(rules.ignored());
    List<String> others = new ArrayList<>();
    for (String field : all) {
      if (POLICIES.contains(field) && isAlwaysList(field)) {
        mergeElements(field);
      } else if (INDEPENDENT_FIELDS.matcher(field).matches()) {
        mergeAsOne(List.of(field));
      } else {
        others.add(field);
      }
    }
    mergeAsOne(others);
  }

  private void mergeAsOne(List<String> fields) {
    List<String> stillChanged =
        rules.differingFields(rules.differingFields(fields, from, to), from, now);
    if (stillChanged.isEmpty()) {
      return;
    }
    if (differ(fields, to, now)) {
      conflicts.addAll(stillChanged);
      rules.differingFields(fields, to, now).stream()
          .filter(field -> !stillChanged.contains(field))
          .forEach(editedBeside::add);
    } else {
      FieldRules.copyFields(stillChanged, from, merged);
    }
  }

  /**
   * Merges a list element by element. An element is either present or absent, so it can't conflict.
   */
  private void mergeElements(String field) {
    List<String> old = Json.texts(from, field);
    List<String> afterIncident = Json.texts(to, field);
    Set<String> elements = new LinkedHashSet<>(Json.texts(now, field));
    elements.removeIf(element -> afterIncident.contains(element) && !old.contains(element));
    old.stream().filter(element -> !afterIncident.contains(element)).forEach(elements::add);
    if (field.equals(vaultPoliciesField)) {
      // A write can change a name's case, as one through the deprecated field does. So drop every
      // spelling of what the incident attached, and of what was detached after it.
      Set<PolicyName> attached = PolicyName.allOf(afterIncident);
      attached.removeAll(PolicyName.allOf(old));
      Set<PolicyName> detached = PolicyName.allOf(afterIncident);
      detached.removeAll(PolicyName.allOf(Json.texts(now, field)));
      elements.removeIf(element ->
          attached.contains(new PolicyName(element)) || detached.contains(new PolicyName(element)));
    }
    if (elements.equals(Set.copyOf(Json.texts(now, field)))) {
      return;
    }
    if (elements.equals(Set.copyOf(old))) {
      // Copy the old list with its original order, because Terraform would report a different order
      // as drift.
      FieldRules.copyFields(List.of(field), from, merged);
    } else {
      JsonArray list = new JsonArray();
      elements.forEach(list::add);
      merged.add(field, list);
    }
  }

  /**
   * Keeps the item's current policies if some of its other settings can't be reverted, because the
   * mixture could grant unintended access. No policy is removed either, because a policy can deny
   * access.
   */
  private void keepPoliciesWithSettings() {
    List<String> policies = rules.differingFields(POLICIES, merged, now);
    if (!policies.isEmpty()) {
      rules.differingFields(from, merged).stream()
          .filter(
              field -> !POLICIES.contains(field) && !INDEPENDENT_FIELDS.matcher(field).matches())
          .filter(field -> !rules.credentials().contains(field))
          .forEach(boundToSettings::add);
    }
    if (!boundToSettings.isEmpty()) {
      FieldRules.copyFields(policies, now, merged);
    }
  }

  private void keepLifetimesValid() {
    MAXIMUMS.forEach((lifetime, maximum) -> {
      List<String> both = List.of(lifetime, maximum);
      long limit = Json.wholeNumber(merged, maximum).orElse(0L);
      if (limit > 0
          && Json.wholeNumber(merged, lifetime).orElse(0L) > limit
          && differ(both, from, merged)) {
        conflicts.addAll(rules.differingFields(both, merged, now));
        FieldRules.copyFields(both, now, merged);
      }
    });
  }

  /**
   * Returns a copy without the deprecated field names, such as {@code policies}. A deprecated
   * field's value moves to the current name, unless that is already set.
   */
  private static JsonObject withCurrentNames(JsonObject stored) {
    JsonObject fields = stored.deepCopy();

    FORMER_NAMES.forEach((name, formerNames) -> {
      for (String former : formerNames) {
        JsonElement value = fields.remove(former);
        if (FieldRules.isSet(value) && !FieldRules.isSet(fields.get(name))) {
          fields.add(name, value);
        }
      }
    });
    return fields;
  }

  private Result result(JsonObject storedFrom, JsonObject storedNow) {
    Set<String> all = new TreeSet<>(merged.keySet());
    all.addAll(now.keySet());
    List<String> changed = rules.differingFields(all, merged, now);
    JsonObject fields = storedNow.deepCopy();
    FieldRules.copyFields(changed, merged, fields);
    for (String name : changed) {
      for (String former : FORMER_NAMES.getOrDefault(name, List.of())) {
        fields.remove(former);
        if (FieldRules.isSet(storedFrom.get(former))) {
          fields.add(former, merged.get(name));
        }
      }
    }
    // Ignore the fields that only the server changes, or every run would write the item again.
    boolean writes = !rules.ignored().containsAll(changed);
    return new Result(
        fields,
        writes,
        List.copyOf(conflicts),
        List.copyOf(editedBeside),
        List.copyOf(boundToPassword),
        List.copyOf(boundToSettings));
  }

  static Set<String> policiesIn(JsonObject fields) {
    return POLICIES.stream()
        .flatMap(field -> Json.texts(fields, field).stream())
        .collect(Collectors.toSet());
  }

  private boolean isAlwaysList(String field) {
    return Stream.of(from, to, now)
        .allMatch(state -> FieldRules.isList(rules.valueOf(state, field)));
  }

  private boolean differ(List<String> fields, JsonObject one, JsonObject other) {
    return !rules.differingFields(fields, one, other).isEmpty();
  }
}
