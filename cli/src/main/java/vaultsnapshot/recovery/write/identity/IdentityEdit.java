package vaultsnapshot.recovery.write.identity;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.merge.Membership;
import vaultsnapshot.recovery.merge.Revert;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.write.api.Policies;

/**
 * A change to one entity or group, which is written through the API.
 *
 * @param expected the entity or group as the plan saw it in the running cluster, or empty if it
 *     must be created
 */
record IdentityEdit(Optional<Identity> expected, Identity wanted) {
  static final Fields RULES = Fields.ofApi().shows("policies aliases");

  /**
   * The fields whose whole value is compared and reverted. Memberships aren't among them, because
   * they are added and removed individually.
   */
  static final List<String> REPLACED =
      List.of("name", "disabled", "policies", "metadata", "aliases", "custom_metadata");

  /**
   * Converts a write that the merge wants into an edit. If the merge wants to delete an entity or
   * group, the edit only removes its aliases and memberships, because the API can't show everything
   * that depends on an entity.
   */
  static IdentityEdit of(Revert.EntityOrGroup write) {
    return new IdentityEdit(
        write.expected(),
        write.wanted().orElseGet(() -> write.expected().orElseThrow().withoutLinks()));
  }

  String id() {
    return wanted.id();
  }

  JsonObject expectedFields() {
    return expected.map(Identity::fields).orElseGet(JsonObject::new);
  }

  List<String> changedFields() {
    return RULES.differing(REPLACED, expectedFields(), wanted.fields());
  }

  JsonObject changedSettings() {
    JsonObject settings = wanted.settings();
    settings.keySet().retainAll(changedFields());
    return settings;
  }

  List<String> currentPolicies() {
    return expected.map(Identity::policies).orElse(List.of());
  }

  Set<String> gainedPolicies() {
    return Policies.onlyIn(wanted.policies(), currentPolicies());
  }

  Set<String> lostPolicies() {
    return Policies.onlyIn(currentPolicies(), wanted.policies());
  }

  boolean losesPolicies() {
    return !lostPolicies().isEmpty();
  }

  /**
   * Returns the policies that this entity or group loses and whose text the run also rewrites. They
   * must be detached before their text changes.
   */
  Set<String> detached(Predicate<String> isRewritten) {
    return lostPolicies().stream().filter(isRewritten).collect(Collectors.toSet());
  }

  List<Alias> currentAliases() {
    return expected.map(Identity::aliases).orElse(List.of());
  }

  /**
   * Returns the memberships that this edit adds if {@code gained}, or else those that it removes.
   */
  Set<Membership> links(boolean gained) {
    Set<Membership> before =
        expected.stream().flatMap(Membership::storedIn).collect(Collectors.toSet());
    Set<Membership> after = Membership.storedIn(wanted).collect(Collectors.toSet());
    (gained ? after : before).removeAll(gained ? before : after);
    return gained ? after : before;
  }
}
