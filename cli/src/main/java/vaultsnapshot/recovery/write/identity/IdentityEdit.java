package vaultsnapshot.recovery.write.identity;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.merge.Membership;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.write.api.Policies;

/**
 * A change to one entity or group, which is written through the API.
 *
 * @param identityAtPlan the entity or group as the plan saw it, or empty if it must be created
 */
record IdentityEdit(Optional<Identity> identityAtPlan, Identity wanted) {
  /** Plans may print these two lists, and their order doesn't count as a difference. */
  static final FieldRules FIELD_RULES =
      FieldRules.forApiJson().markVisibleAndUnordered("policies aliases");

  /** All fields except the memberships, which are added and removed individually. */
  static final List<String> NON_MEMBER_FIELDS =
      List.of("name", "disabled", "policies", "metadata", "aliases", "custom_metadata");

  /**
   * If the merge wants to delete an entity or group, the edit only removes its aliases and
   * memberships, because the API can't show everything that depends on an entity.
   */
  static IdentityEdit of(WantedWrite.EntityOrGroup write) {
    Optional<Identity> identityAtPlan = write.current();
    Identity wanted =
        write.wanted().orElseGet(() -> identityAtPlan.orElseThrow().withoutAliasesAndMemberships());
    return new IdentityEdit(identityAtPlan, wanted);
  }

  String id() {
    return wanted.id();
  }

  JsonObject fieldsAtPlan() {
    return identityAtPlan.map(Identity::comparedFields).orElseGet(JsonObject::new);
  }

  List<String> changedFields() {
    return FIELD_RULES.differingFields(NON_MEMBER_FIELDS, fieldsAtPlan(), wanted.comparedFields());
  }

  /** Settings are the fields that one update writes: name, disabled, policies and metadata. */
  JsonObject changedSettings() {
    JsonObject settings = wanted.settings();
    settings.keySet().retainAll(changedFields());
    return settings;
  }

  List<String> policiesAtPlan() {
    return identityAtPlan.map(Identity::policies).orElse(List.of());
  }

  Set<String> gainedPolicies() {
    return Policies.lowerCaseNamesNotIn(wanted.policies(), policiesAtPlan());
  }

  Set<String> lostPolicies() {
    return Policies.lowerCaseNamesNotIn(policiesAtPlan(), wanted.policies());
  }

  boolean losesPolicies() {
    return !lostPolicies().isEmpty();
  }

  /** Returns the lost policies whose text the run rewrites. They must be detached before that. */
  Set<String> lostRewrittenPolicies(Predicate<String> isRewritten) {
    return lostPolicies().stream().filter(isRewritten).collect(Collectors.toSet());
  }

  List<Alias> aliasesAtPlan() {
    return identityAtPlan.map(Identity::aliases).orElse(List.of());
  }

  Set<Membership> gainedMemberships() {
    Set<Membership> gained = Membership.allStoredIn(wanted).collect(Collectors.toSet());
    identityAtPlan.stream().flatMap(Membership::allStoredIn).forEach(gained::remove);
    return gained;
  }

  Set<Membership> lostMemberships() {
    Set<Membership> lost =
        identityAtPlan.stream().flatMap(Membership::allStoredIn).collect(Collectors.toSet());
    Membership.allStoredIn(wanted).forEach(lost::remove);
    return lost;
  }
}
