package vaultsnapshot.recovery.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import vaultsnapshot.recovery.plan.IntendedOmission;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Checks that a plan's writes break no working reference from one item to another item's ID, for
 * any kind of item.
 *
 * <p>A write is refused if it would replace a working reference with one whose target doesn't
 * exist, or if it would remove an ID that a remaining item refers to.
 *
 * <p>Other items may be recovered with references whose targets don't exist. The plan lists those
 * references, and the {@link Dependencies} that stay missing.
 */
public final class ReferenceCheck {
  private final Map<String, ReferenceChange> changes;
  private final Function<String, Optional<IdOwner>> oldOwners;
  private final ClusterIds cluster;

  private final Set<String> created = new HashSet<>();
  private final Set<String> removed = new HashSet<>();
  private final Map<String, List<ReferenceChange>> changesByPathOrItemId = new HashMap<>();

  private final Map<String, List<Note>> refusals = new TreeMap<>();
  private final Map<String, List<Note>> deadReferences = new TreeMap<>();
  private final Map<String, List<Note>> uncheckedReferences = new TreeMap<>();

  /**
   * The findings of the check, each by the Vault path of the affected item. Refusing an item can
   * break further references, so check again without the refused items.
   */
  public record Result(
      Map<String, List<Note>> refusals,
      Map<String, List<Note>> deadReferences,
      Map<String, List<Note>> uncheckedReferences) {}

  private ReferenceCheck(
      Map<String, ReferenceChange> changes,
      Function<String, Optional<IdOwner>> oldOwners,
      ClusterIds cluster) {
    this.changes = changes;
    this.oldOwners = oldOwners;
    this.cluster = cluster;

    changes.forEach((path, change) -> {
      created.addAll(change.created);
      removed.addAll(change.removed);
      Stream.concat(Stream.of(path), change.replacedItems.stream())
          .forEach(item ->
              changesByPathOrItemId.computeIfAbsent(item, _ -> new ArrayList<>()).add(change));
    });
  }

  /**
   * Checks all writes of one plan together.
   *
   * @param changes the effect of each write on IDs, by the item's Vault path including its
   *     namespace
   * @param api the lookup of the running cluster's IDs through Vault's API; empty to look them up
   *     in a fresh snapshot instead
   */
  public static Result run(
      Map<String, ReferenceChange> changes, IdIndexes ids, Optional<ClusterIds> api)
      throws IOException, InterruptedException {
    return changes.isEmpty()
        ? new Result(Map.of(), Map.of(), Map.of())
        : run(changes, ids.old()::ownerOf, api.isPresent() ? api.get() : ids.current());
  }

  static Result run(
      Map<String, ReferenceChange> changes,
      Function<String, Optional<IdOwner>> oldOwners,
      ClusterIds cluster)
      throws IOException, InterruptedException {
    ReferenceCheck check = new ReferenceCheck(changes, oldOwners, cluster);
    for (Map.Entry<String, ReferenceChange> change : check.changes.entrySet()) {
      check.checkGainedIds(change.getKey(), change.getValue());
      check.checkRemovedIds(change.getKey(), change.getValue());
      check.checkDependencies(change.getKey(), change.getValue());
    }
    return new Result(check.refusals, check.deadReferences, check.uncheckedReferences);
  }

  private void checkGainedIds(String path, ReferenceChange change)
      throws IOException, InterruptedException {
    Map<FullPath, IdOwner> dead = new TreeMap<>();
    for (String id : change.gained) {
      // Skip a reference that has no target in the older snapshot, because it was already broken
      // then. Also skip one whose target this plan creates.
      Optional<IdOwner> owner = oldOwners.apply(id);
      if (owner.isEmpty() || created.contains(id)) {
        continue;
      }
      FullPath target = new FullPath(owner.get().path());
      Optional<Boolean> exists = removed.contains(id) ? Optional.of(false) : cluster.has(id, owner);
      if (exists.isEmpty()) {
        note(uncheckedReferences, path, IntendedOmission.UNCHECKED_REFERENCE.noteAbout(target));
      } else if (!exists.get()) {
        dead.put(target, owner.get());
      }
    }
    if (!dead.isEmpty() && dropsWorkingId(change)) {
      dead.forEach((target, owner) ->
          note(refusals, path, ItemProblem.BREAKS_REFERENCE.noteAbout(target, owner.kind())));
      return;
    }
    dead.forEach((target, owner) ->
        note(deadReferences, path, ItemProblem.DEAD_REFERENCE.noteAbout(target, owner.kind())));
  }

  private void checkDependencies(String path, ReferenceChange change)
      throws IOException, InterruptedException {
    for (String id : new TreeSet<>(change.needed)) {
      Optional<IdOwner> owner = oldOwners.apply(id);
      if (owner.isEmpty() || created.contains(id)) {
        continue;
      }
      FullPath target = new FullPath(owner.get().path());
      Optional<Boolean> exists = cluster.has(id, owner);
      if (exists.isEmpty()) {
        note(uncheckedReferences, path, IntendedOmission.UNCHECKED_REFERENCE.noteAbout(target));
      } else if (!exists.get()) {
        note(deadReferences, path, ItemProblem.DEPENDENCY_MISSING.noteAbout(target));
      }
    }
  }

  private boolean dropsWorkingId(ReferenceChange change) throws IOException, InterruptedException {
    for (String id : change.dropped) {
      if (cluster.has(id, oldOwners.apply(id)).orElse(true)) {
        return true;
      }
    }
    return false;
  }

  private void checkRemovedIds(String path, ReferenceChange change) {
    Set<FullPath> staying = new TreeSet<>();
    for (String id : change.removed) {
      for (ClusterIds.Referrer item : cluster.referrersOf(id)) {
        if (!created.contains(id) && !isDroppedBy(item.id(), id) && !isDroppedBy(item.path(), id)) {
          staying.add(new FullPath(item.path()));
        }
      }
    }
    if (!staying.isEmpty()) {
      refusals.put(path, List.of(ItemProblem.ID_IN_USE.noteAbout(staying)));
    }
  }

  private boolean isDroppedBy(String item, String id) {
    return changesByPathOrItemId.getOrDefault(item, List.of()).stream()
        .anyMatch(change -> change.dropped.contains(id));
  }

  private static void note(Map<String, List<Note>> notes, String path, Note note) {
    notes.computeIfAbsent(path, _ -> new ArrayList<>()).add(note);
  }
}
