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
import vaultsnapshot.recovery.snapshot.items.TokenSettings;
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
  /** The synthetic field that holds the hash of a KV secret's data. */
  static final String VALUE_HASH_FIELD = "value";

  private static final Pattern INDEPENDENT_FIELD =
      Pattern.compile(
          "(.*[._])?(ttl|ttl_duration)|(Max)?TTL|description|(custom_)?metadata|"
              + VALUE_HASH_FIELD);

  private static final Set<String> POLICY_FIELDS = Set.of("token_policies", "policies", "Policies");

  /** Maps each TTL field to its max TTL field. The server rejects a TTL above the maximum. */
  private static final Map<String, String> MAX_TTL_FIELDS =
      Map.of(
          "token_ttl", "token_max_ttl",
          "ttl", "max_ttl",
          "ttl_duration", "max_ttl_duration",
          "default_ttl", "max_ttl",
          "config.default_lease_ttl", "config.max_lease_ttl");

  private final FieldRules rules;
  private final JsonObject before; // The states are copies, with deprecated fields renamed.
  private final JsonObject after;
  private final JsonObject now;
  private final JsonObject merged;

  /**
   * The field that is certain to name Vault's policies. An engine's {@code policies} can be
   * Consul's or Nomad's, whose names are case-sensitive.
   */
  private final String vaultPoliciesField;

  private final Set<String> conflicts = new TreeSet<>();
  private final Set<String> relatedLaterEdits = new TreeSet<>();
  private final Set<String> blockedByPassword = new TreeSet<>();
  private final Set<String> policyRevertBlockers = new TreeSet<>();

  /**
   * The result of merging an item's fields.
   *
   * @param fields all fields of the item after the merge
   * @param needsWrite whether the merged fields differ from the current ones
   * @param conflicts the fields that the incident changed, but that aren't reverted because of a
   *     later edit
   * @param relatedLaterEdits the other fields that were edited later, and are merged as one unit
   *     with the conflicting ones
   * @param blockedByPassword the fields, such as a username or URL, that aren't reverted because
   *     their password has changed
   * @param policyRevertBlockers the unreverted settings that keep a user's or role's policies from
   *     being reverted
   */
  public record Result(
      JsonObject fields,
      boolean needsWrite,
      List<String> conflicts,
      List<String> relatedLaterEdits,
      List<String> blockedByPassword,
      List<String> policyRevertBlockers) {
    /** Requests a write even if no field changes, for example to recover secret IDs. */
    Result withNeedsWrite() {
      return new Result(
          fields,
          /* needsWrite= */ true,
          conflicts,
          relatedLaterEdits,
          blockedByPassword,
          policyRevertBlockers);
    }

    /** Returns a fixed text, to keep the fields' values out of logs and error messages. */
    @Override
    public String toString() {
      return "merged fields";
    }
  }

  private FieldMerge(
      FieldRules rules,
      JsonObject before,
      JsonObject after,
      JsonObject now,
      String vaultPoliciesField) {
    this.rules = rules;
    this.vaultPoliciesField = vaultPoliciesField;
    // A record from before Vault 1.2 has only the deprecated field names until it is written again.
    // So if any state has the current names, convert all three states to them.
    boolean usesCurrentNames =
        Stream.of(before, after, now).anyMatch(state -> state.has("token_policies"));
    this.before = usesCurrentNames ? withCurrentNames(before) : before.deepCopy();
    this.after = usesCurrentNames ? withCurrentNames(after) : after.deepCopy();
    this.now = usesCurrentNames ? withCurrentNames(now) : now.deepCopy();
    this.merged = this.now.deepCopy();
  }

  /**
   * Merges three states of an item's fields: before the incident, after it, and now.
   *
   * @param revertsCredentials whether to revert the item's passwords and keys too, along with the
   *     fields that are tied to them, such as a username or URL
   */
  public static Result merge(
      FieldRules rules,
      JsonObject before,
      JsonObject after,
      JsonObject now,
      boolean revertsCredentials) {
    FieldMerge fieldMerge = new FieldMerge(rules, before, after, now, "token_policies");
    return fieldMerge.run(revertsCredentials).toStoredResult(before, now);
  }

  static Result mergeIdentity(
      FieldRules rules, JsonObject before, JsonObject after, JsonObject now) {
    FieldMerge fieldMerge = new FieldMerge(rules, before, after, now, "policies");
    return fieldMerge.run(/* revertsCredentials= */ false).toStoredResult(before, now);
  }

  /** Merges a user, role or auth method. Its policies are reverted only with its other settings. */
  static Result mergeAuthItem(
      FieldRules rules,
      JsonObject before,
      JsonObject after,
      JsonObject now,
      boolean revertsCredentials) {
    FieldMerge fieldMerge = new FieldMerge(rules, before, after, now, "token_policies");
    fieldMerge.run(revertsCredentials).skipUnsafePolicyRevert();
    return fieldMerge.toStoredResult(before, now);
  }

  private FieldMerge run(boolean revertsCredentials) {
    Set<String> handledFields = mergeCredentials(revertsCredentials);
    mergeSettings(handledFields);
    skipTtlsAboveMax();
    return this;
  }

  /**
   * Returns the fields that need no further merge. The credential fields include each group's
   * password fields. Its account fields are the username or URL that the password is valid for.
   */
  private Set<String> mergeCredentials(boolean revertsCredentials) {
    Set<String> handledFields = new HashSet<>(rules.credentialFields());
    Set<String> fieldsToRevert =
        new HashSet<>(revertsCredentials ? rules.credentialFields() : Set.of());
    // A password that the incident erased, and that is still empty, is always reverted.
    List<String> erasedPasswords = new ArrayList<>(rules.emptiedPasswordFields(before, after));
    erasedPasswords.retainAll(rules.emptiedPasswordFields(before, now));
    // A password is only valid with its username and URL. So all are reverted together, and a
    // changed password that stays keeps the others from being reverted.
    for (FieldRules.CredentialGroup group : rules.credentialGroups()) {
      List<String> changedFields = rules.differingFields(group.accountFields(), before, after);
      boolean wasPasswordEdited = differ(group.passwordFields(), before, after);
      if (revertsCredentials && (wasPasswordEdited || !changedFields.isEmpty())) {
        fieldsToRevert.addAll(group.accountFields());
      } else {
        group.passwordFields().forEach(fieldsToRevert::remove);
        if (wasPasswordEdited || differ(group.passwordFields(), after, now)) {
          handledFields.addAll(group.accountFields());
          blockedByPassword.addAll(rules.differingFields(changedFields, before, now));
        }
      }
    }
    fieldsToRevert.addAll(erasedPasswords);
    FieldRules.copyFields(fieldsToRevert, before, merged);
    handledFields.addAll(fieldsToRevert);
    return handledFields;
  }

  private void mergeSettings(Set<String> handledFields) {
    Set<String> allFields = new TreeSet<>(rules.defaults().keySet());
    Stream.of(before, after, now).forEach(state -> allFields.addAll(state.keySet()));
    allFields.removeAll(handledFields);
    allFields.removeAll(rules.ignoredFields());
    List<String> interdependent = new ArrayList<>();
    for (String field : allFields) {
      if (POLICY_FIELDS.contains(field) && isAlwaysList(field)) {
        mergeElements(field);
      } else if (INDEPENDENT_FIELD.matcher(field).matches()) {
        mergeAsUnit(List.of(field));
      } else {
        interdependent.add(field);
      }
    }
    mergeAsUnit(interdependent);
  }

  private void mergeAsUnit(List<String> fields) {
    List<String> changedByIncident = rules.differingFields(fields, before, after);
    List<String> toRevert = rules.differingFields(changedByIncident, before, now);
    if (toRevert.isEmpty()) {
      return;
    }
    if (differ(fields, after, now)) {
      conflicts.addAll(toRevert);
      rules.differingFields(fields, after, now).stream()
          .filter(field -> !toRevert.contains(field))
          .forEach(relatedLaterEdits::add);
    } else {
      FieldRules.copyFields(toRevert, before, merged);
    }
  }

  /** Merges a list by element. Each is either present or absent, so it can't conflict. */
  private void mergeElements(String field) {
    List<String> beforeIncident = Json.textList(before, field);
    List<String> afterIncident = Json.textList(after, field);
    Set<String> elements = new LinkedHashSet<>(Json.textList(now, field));
    elements.removeIf(
        element -> afterIncident.contains(element) && !beforeIncident.contains(element));
    beforeIncident.stream()
        .filter(element -> !afterIncident.contains(element))
        .forEach(elements::add);
    if (field.equals(vaultPoliciesField)) {
      // A write can change a name's case, as one through the deprecated field does. So drop every
      // spelling of what the incident attached, and of what was detached after it.
      Set<PolicyName> attachedByIncident = PolicyName.setOf(afterIncident);
      attachedByIncident.removeAll(PolicyName.setOf(beforeIncident));
      Set<PolicyName> detachedLater = PolicyName.setOf(afterIncident);
      detachedLater.removeAll(PolicyName.setOf(Json.textList(now, field)));
      elements.removeIf(element ->
          attachedByIncident.contains(new PolicyName(element))
              || detachedLater.contains(new PolicyName(element)));
    }
    if (elements.equals(Set.copyOf(Json.textList(now, field)))) {
      return;
    }
    if (elements.equals(Set.copyOf(beforeIncident))) {
      // Keep the original order, because Terraform would report another order as drift.
      FieldRules.copyFields(List.of(field), before, merged);
    } else {
      JsonArray list = new JsonArray();
      elements.forEach(list::add);
      merged.add(field, list);
    }
  }

  /**
   * Keeps the current policies if other settings can't be reverted, because the mixture could grant
   * unintended access. No policy is removed either, because a policy can deny access.
   */
  private void skipUnsafePolicyRevert() {
    List<String> changedPolicyFields = rules.differingFields(POLICY_FIELDS, merged, now);
    if (!changedPolicyFields.isEmpty()) {
      rules.differingFields(before, merged).stream()
          .filter(field ->
              !POLICY_FIELDS.contains(field) && !INDEPENDENT_FIELD.matcher(field).matches())
          .filter(field -> !rules.credentialFields().contains(field))
          .forEach(policyRevertBlockers::add);
    }
    if (!policyRevertBlockers.isEmpty()) {
      FieldRules.copyFields(changedPolicyFields, now, merged);
    }
  }

  private void skipTtlsAboveMax() {
    MAX_TTL_FIELDS.forEach((ttlField, maxTtlField) -> {
      List<String> ttlAndMax = List.of(ttlField, maxTtlField);
      // A pair that was already invalid before the incident is still reverted.
      long limit = Json.wholeNumber(merged, maxTtlField).orElse(0L);
      if (limit > 0
          && Json.wholeNumber(merged, ttlField).orElse(0L) > limit
          && differ(ttlAndMax, before, merged)) {
        conflicts.addAll(rules.differingFields(ttlAndMax, merged, now));
        FieldRules.copyFields(ttlAndMax, now, merged);
      }
    });
  }

  /** Moves each deprecated field's value to its current name, unless that is already set. */
  private static JsonObject withCurrentNames(JsonObject storedFields) {
    JsonObject fields = storedFields.deepCopy();

    TokenSettings.DEPRECATED_NAMES.forEach((name, deprecatedNames) -> {
      for (String deprecatedName : deprecatedNames) {
        JsonElement value = fields.remove(deprecatedName);
        if (FieldRules.isNonZero(value) && !FieldRules.isNonZero(fields.get(name))) {
          fields.add(name, value);
        }
      }
    });
    return fields;
  }

  private Result toStoredResult(JsonObject storedBefore, JsonObject storedNow) {
    Set<String> allFields = new TreeSet<>(merged.keySet());
    allFields.addAll(now.keySet());
    List<String> changedFields = rules.differingFields(allFields, merged, now);
    JsonObject fields = storedNow.deepCopy();
    FieldRules.copyFields(changedFields, merged, fields);
    // Auth methods fall back to a deprecated field, so it must not keep a stale value.
    for (String name : changedFields) {
      for (String deprecatedName : TokenSettings.DEPRECATED_NAMES.getOrDefault(name, List.of())) {
        fields.remove(deprecatedName);
        if (FieldRules.isNonZero(storedBefore.get(deprecatedName))) {
          fields.add(deprecatedName, merged.get(name));
        }
      }
    }
    // Ignore the fields that only the server changes, or every run would write the item again.
    boolean needsWrite = !rules.ignoredFields().containsAll(changedFields);
    return new Result(
        fields,
        needsWrite,
        List.copyOf(conflicts),
        List.copyOf(relatedLaterEdits),
        List.copyOf(blockedByPassword),
        List.copyOf(policyRevertBlockers));
  }

  static Set<String> policiesIn(JsonObject fields) {
    return POLICY_FIELDS.stream()
        .flatMap(field -> Json.textList(fields, field).stream())
        .collect(Collectors.toSet());
  }

  private boolean isAlwaysList(String field) {
    return Stream.of(before, after, now)
        .allMatch(state -> FieldRules.isScalarList(rules.normalizedValue(state, field)));
  }

  private boolean differ(List<String> fields, JsonObject one, JsonObject other) {
    return !rules.differingFields(fields, one, other).isEmpty();
  }
}
