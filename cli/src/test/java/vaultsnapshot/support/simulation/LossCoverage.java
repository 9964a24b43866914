package vaultsnapshot.support.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.simulation.Thing.Kind;

/**
 * Checks that the plan names everything that a replacement takes away: the policies, members and
 * aliases of an entity or group, and the items of a mount.
 */
record LossCoverage(List<JsonPlan> plans, Map<String, Thing> now, Map<String, Thing> after) {
  List<String> findFaults() {
    List<String> faults = new ArrayList<>();
    for (Thing thing : now.values()) {
      if (isReplacedIdentity(thing)) {
        lostWith(thing)
            .filter(name -> removedAt(thing.path()).noneMatch(shown -> shown.contains(name)))
            .forEach(name -> faults.add("%s loses %s unannounced".formatted(thing.path(), name)));
      } else if (isMovedAside(thing) && !isNamedAsMoved(thing)) {
        faults.add("moved aside unannounced: " + thing.path());
      }
    }
    return faults;
  }

  private boolean isReplacedIdentity(Thing thing) {
    return thing.isIdentity()
        && !after.containsKey(thing.id())
        && inItsPlace(thing).findAny().isPresent();
  }

  private Stream<Thing> inItsPlace(Thing identity) {
    return after.values().stream()
        .filter(other -> other.isIdentity() && other.path().equals(identity.path()));
  }

  private Stream<String> lostWith(Thing replaced) {
    List<String> kept = belongings(inItsPlace(replaced).findFirst().orElseThrow(), after).toList();
    return belongings(replaced, now).filter(name -> !kept.contains(name));
  }

  /** Returns the names of an identity's policies, aliases, members and groups. */
  private Stream<String> belongings(Thing identity, Map<String, Thing> view) {
    Stream<String> policies =
        identity.fields().keySet().stream()
            .filter(field -> field.startsWith("policy "))
            .map(field -> field.substring("policy ".length()));
    return Stream.concat(policies, identity.linksIn(view).flatMap(link -> nameOf(link, identity)));
  }

  /** The run can rename a member, so this prefers the names from before it. */
  private Stream<String> nameOf(Thing link, Thing identity) {
    if (link.kind() == Kind.ALIAS) {
      return Stream.of(link.aliasName());
    }
    return link.needs().stream()
        .filter(end -> !end.equals(identity.id()))
        .map(end -> now.getOrDefault(end, after.get(end)).path().replaceFirst(".*/", ""));
  }

  private Stream<String> removedAt(String path) {
    return plans.stream().flatMap(plan -> plan.removed(path).stream());
  }

  private boolean isMovedAside(Thing item) {
    boolean isItem = List.of(Kind.SECRET, Kind.NAMED, Kind.WITH_ID).contains(item.kind());
    return isItem
        && after.containsKey(item.id())
        && after.get(item.id()).path().matches("[^/]*-replaced[^/]*/.*")
        && !after.get(item.id()).path().startsWith(mountOf(item));
  }

  private boolean isNamedAsMoved(Thing item) {
    String mount = mountOf(item);
    return plans.stream()
        .flatMap(plan -> plan.notes(mount).stream())
        .filter(note -> note.is(SideEffect.MOVES_ITEMS_ASIDE))
        .map(Note::values)
        .anyMatch(names -> names.contains(item.path().substring(mount.length())));
  }

  private String mountOf(Thing item) {
    return now.get(item.needs().getFirst()).path();
  }
}
