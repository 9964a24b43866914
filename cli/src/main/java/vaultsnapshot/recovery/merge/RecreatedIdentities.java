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
 * group.
 */
final class RecreatedIdentities {
  private RecreatedIdentities() {}

  /**
   * Maps the ID of each deleted entity or group that has an exact copy to the ID of that copy.
   *
   * @param hasMethod tests whether an alias's auth method still exists. Other aliases are ignored
   *     in the comparison, because no copy can have them
   */
  static Map<String, String> find(
      IdentityStore from,
      IdentityStore now,
      IdentityMergeOptions options,
      Predicate<Alias> hasMethod) {
    Map<String, String> originals = new HashMap<>();
    for (Identity old : from.all()) {
      now.namesakeOf(old)
          .filter(other -> now.get(old.id()).isEmpty() && from.get(other.id()).isEmpty())
          .filter(other -> other.kind() == old.kind())
          .filter(other ->
              options.matchesByName()
                  || likeness(old, hasMethod).equals(likeness(other, hasMethod)))
          .ifPresent(recreated -> originals.put(recreated.id(), old.id()));
    }
    if (!options.matchesByName()) {
      dropThoseWithOtherLinks(originals, Membership.allIn(from), Membership.allIn(now));
    }
    return originals.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey));
  }

  private static List<Object> likeness(Identity identity, Predicate<Alias> hasMethod) {
    return List.of(
        Set.copyOf(identity.policies()),
        identity.metadata(),
        identity.isDisabled(),
        identity.aliases().stream()
            .filter(hasMethod)
            .map(identity::loginKey)
            .collect(Collectors.toSet()));
  }

  /**
   * Drops each candidate copy that has a membership which its original lacked. This repeats,
   * because dropping a candidate can disqualify others that share a membership with it.
   */
  private static void dropThoseWithOtherLinks(
      Map<String, String> originals, Set<Membership> from, Set<Membership> now) {
    for (int before = -1; before != originals.size(); ) {
      before = originals.size();
      for (Membership link : now) {
        if (!from.contains(link.withIds(originals))) {
          originals.remove(link.group());
          originals.remove(link.member());
        }
      }
    }
  }
}
