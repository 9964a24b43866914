package vaultsnapshot.support.simulation;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.support.commands.JsonPlan;

/**
 * Checks that every change that Vault's API shows after a run is in the run's JSON plan.
 *
 * @param plans several if the first run was interrupted
 */
public record PlanCoverage(
    List<JsonPlan> plans,
    Map<String, Thing> from,
    Map<String, Thing> now,
    Map<String, Thing> after) {

  public List<String> findFaults() {
    return Stream.concat(
            findUnlisted().stream(), new LossCoverage(plans, now, after).findFaults().stream())
        .toList();
  }

  private List<String> findUnlisted() {
    return Stream.concat(now.values().stream(), after.values().stream())
        .filter(
            thing -> hasChanged(thing.id()) && plans.stream().noneMatch(plan -> isIn(plan, thing)))
        .map(thing -> "changed, but not in the plan: " + thing)
        .toList();
  }

  private boolean hasChanged(String id) {
    return !now.containsKey(id)
        || !after.containsKey(id)
        || !now.get(id).fields().equals(after.get(id).fields());
  }

  private boolean isIn(JsonPlan plan, Thing thing) {
    Map<String, String> changes = plan.changes();
    if (thing.isLink()) {
      // A plan lists a membership at one of its ends, and an alias at its old or its new owner.
      return statesOf(thing.id())
          .flatMap(link -> link.needs().stream())
          .flatMap(this::statesOf)
          .anyMatch(end -> end.isIdentity() && isIn(plan, end));
    }
    if (pathsOf(thing).anyMatch(changes::containsKey)) {
      return true;
    }
    if (thing.isIdentity()) {
      String name = thing.path().replaceFirst(".*/", "");
      return changes.keySet().stream()
          .flatMap(path -> plan.notes(path).stream())
          .anyMatch(
              Set.of(SideEffect.DELETES_LOGIN_ENTITY.note(name), SideEffect.TAKES_ALIAS.note(name))
                  ::contains);
    }
    // A mount's own line covers its tuning, and everything in it if the entire mount is recovered.
    return thing.needs().stream()
        .flatMap(this::statesOf)
        .map(Thing::path)
        .filter(changes::containsKey)
        .anyMatch(mount ->
            thing.kind() == Thing.Kind.TUNING
                || plan.codes(mount).contains(SideEffect.WHOLE_MOUNT));
  }

  /** Returns each of its names under each path that its mount has had. */
  private Stream<String> pathsOf(Thing thing) {
    List<String> mounts = thing.needs().stream().flatMap(this::statesOf).map(Thing::path).toList();
    return statesOf(thing.id())
        .map(Thing::path)
        .flatMap(path ->
            Stream.concat(
                Stream.of(path),
                mounts.stream()
                    .filter(path::startsWith)
                    .flatMap(own ->
                        mounts.stream().map(other -> other + path.substring(own.length())))));
  }

  private Stream<Thing> statesOf(String id) {
    return Stream.of(from, now, after)
        .filter(view -> view.containsKey(id))
        .map(view -> view.get(id));
  }
}
