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
 * Finds the true copies of deleted entities and groups. The API gives each one that it brings back
 * a new ID, so a copy must be able to stand for its original.
 *
 * <p>A true copy has the original's name, policies, metadata and aliases, and no membership that
 * the original didn't have. It is disabled if the original was. Each other one with that name is
 * only a namesake.
 */
final class RecreatedIdentities {
  private RecreatedIdentities() {}

  /**
   * Returns the IDs of the copies by those of their originals.
   *
   * @param hasMethod whether an alias's auth method still exists. Without it, no copy can have that
   *     alias
   */
  static Map<String, String> find(
      IdentityStore from, IdentityStore now, IdentityScope scope, Predicate<Alias> hasMethod) {
    Map<String, String> originals = new HashMap<>();
    for (Identity old : from.all()) {
      now.namesakeOf(old)
          .filter(other -> now.get(old.id()).isEmpty() && from.get(other.id()).isEmpty())
          .filter(other -> other.kind() == old.kind())
          .filter(other ->
              scope.trustsNames() || likeness(old, hasMethod).equals(likeness(other, hasMethod)))
          .ifPresent(copy -> originals.put(copy.id(), old.id()));
    }
    if (!scope.trustsNames()) {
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

  /** A link to a namesake is another link too, so each dropped one can take others along. */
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
