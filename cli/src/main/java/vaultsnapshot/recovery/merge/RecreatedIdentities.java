package vaultsnapshot.recovery.merge;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;

/**
 * Finds exact copies of deleted entities and groups. Recreating one through the API gives it a new
 * ID, so the merge must accept the copy in place of the original.
 *
 * <p>An exact copy has the original's name, policies, metadata, aliases and disabled flag, and no
 * membership that the original didn't have. Anything else with that name is a different entity or
 * group. With {@code matchesByName}, set for another cluster's snapshot, the name is enough.
 *
 * <p>An <i>unfinished</i> copy, as an interrupted run leaves it, has only some of the aliases.
 */
final class RecreatedIdentities {
  private RecreatedIdentities() {}

  /**
   * Maps the ID of each deleted entity or group that has an exact copy to the ID of that copy.
   *
   * @param hasAuthMethod tests whether an alias's auth method still exists. Other aliases are
   *     ignored in the comparison, because no copy can have them
   * @param includesUnfinished whether unfinished copies count too
   */
  static Map<String, String> findRecreatedIds(
      IdentityStore before,
      IdentityStore now,
      IdentityMergeOptions options,
      Predicate<Alias> hasAuthMethod,
      boolean includesUnfinished) {
    Map<String, String> oldIdByNewId = new HashMap<>();
    for (Identity old : before.all()) {
      now.findWithSameName(old)
          .filter(candidate -> now.get(old.id()).isEmpty() && before.get(candidate.id()).isEmpty())
          .filter(candidate -> candidate.kind() == old.kind())
          .filter(candidate ->
              options.matchesByName()
                  || (hasNothingBeyond(old, candidate, hasAuthMethod)
                      && (includesUnfinished || !lacksAliases(old, candidate, hasAuthMethod))))
          .ifPresent(recreated -> oldIdByNewId.put(recreated.id(), old.id()));
    }
    if (!options.matchesByName()) {
      dropIfNewMemberships(oldIdByNewId, Membership.allIn(before), Membership.allIn(now));
    }
    return oldIdByNewId.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));
  }

  private static boolean hasNothingBeyond(
      Identity old, Identity copy, Predicate<Alias> hasAuthMethod) {
    return settingsOf(old).equals(settingsOf(copy))
        && aliasKeysOf(old, hasAuthMethod).containsAll(aliasKeysOf(copy, hasAuthMethod));
  }

  static boolean lacksAliases(Identity old, Identity copy, Predicate<Alias> hasAuthMethod) {
    return !aliasKeysOf(copy, hasAuthMethod).containsAll(aliasKeysOf(old, hasAuthMethod));
  }

  private static List<Object> settingsOf(Identity identity) {
    return List.of(Set.copyOf(identity.policies()), identity.metadata(), identity.isDisabled());
  }

  private static Set<String> aliasKeysOf(Identity identity, Predicate<Alias> hasAuthMethod) {
    return identity.aliases().stream()
        .filter(hasAuthMethod)
        .map(identity::aliasKey)
        .collect(Collectors.toSet());
  }

  /**
   * Drops each candidate copy that has a membership which its original lacked. This repeats,
   * because dropping a candidate can disqualify others that share a membership with it.
   */
  private static void dropIfNewMemberships(
      Map<String, String> oldIdByNewId, Set<Membership> before, Set<Membership> now) {
    int previousCount;
    do {
      previousCount = oldIdByNewId.size();
      for (Membership membership : now) {
        if (!before.contains(membership.withIdsMapped(oldIdByNewId))) {
          oldIdByNewId.remove(membership.groupId());
          oldIdByNewId.remove(membership.memberId());
        }
      }
    } while (oldIdByNewId.size() < previousCount);
  }
}
