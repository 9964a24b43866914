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
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Checks that a plan's writes break no working reference from one item to another item's ID, for
 * any kind of item.
 *
 * <p>A write is refused if it would replace a working reference with one whose target doesn't
 * exist, or if it would remove an ID that a remaining item refers to.
 *
 * <p>Other items may be recovered with references whose targets don't exist. The plan lists those
 * references, and the {@link ItemDependencies} that stay missing.
 */
public final class ReferenceCheck {
  private final Function<String, Optional<IdentifiedItem>> findOldItem;
  private final ItemIdLookup currentIds;

  private final Set<String> createdIds = new HashSet<>();
  private final Set<String> removedIds = new HashSet<>();
  private final Map<String, List<IdChanges>> changesByPathOrId = new HashMap<>();

  private final Map<String, List<Note>> refusals = new TreeMap<>();
  private final Map<String, List<Note>> dangling = new TreeMap<>();
  private final Map<String, List<Note>> unchecked = new TreeMap<>();

  /**
   * The findings, under the same keys as the changes. Refusing an item can break further
   * references, so check again without the refused items.
   */
  public record Result(
      Map<String, List<Note>> refusals,
      Map<String, List<Note>> danglingReferences,
      Map<String, List<Note>> uncheckedReferences) {}

  private ReferenceCheck(
      Map<String, IdChanges> changes,
      Function<String, Optional<IdentifiedItem>> findOldItem,
      ItemIdLookup currentIds) {
    this.findOldItem = findOldItem;
    this.currentIds = currentIds;

    changes.forEach((pathOrId, change) -> {
      createdIds.addAll(change.createdIds);
      removedIds.addAll(change.removedIds);
      Stream.concat(Stream.of(pathOrId), change.overwrittenIds.stream())
          .forEach(
              key -> changesByPathOrId.computeIfAbsent(key, _ -> new ArrayList<>()).add(change));
    });
  }

  /**
   * Checks all writes of one plan together.
   *
   * @param changes the effect of each write on IDs, by the item's full Vault path or its item ID
   * @param apiLookup finds current IDs through the API; empty to use a fresh snapshot instead
   */
  public static Result run(
      Map<String, IdChanges> changes, IdIndexes indexes, Optional<ItemIdLookup> apiLookup)
      throws IOException, InterruptedException {
    if (changes.isEmpty()) {
      return new Result(Map.of(), Map.of(), Map.of());
    }
    ReferenceIndex olderIndex = indexes.olderIndex.get();
    ItemIdLookup currentIds = apiLookup.isPresent() ? apiLookup.get() : indexes.currentIndex.get();
    return run(changes, olderIndex::itemWithId, currentIds);
  }

  static Result run(
      Map<String, IdChanges> changes,
      Function<String, Optional<IdentifiedItem>> findOldItem,
      ItemIdLookup currentIds)
      throws IOException, InterruptedException {
    ReferenceCheck check = new ReferenceCheck(changes, findOldItem, currentIds);
    for (Map.Entry<String, IdChanges> change : changes.entrySet()) {
      check.checkGainedReferences(change.getKey(), change.getValue());
      check.checkRemovedIds(change.getKey(), change.getValue());
      check.checkDependencies(change.getKey(), change.getValue());
    }
    return new Result(check.refusals, check.dangling, check.unchecked);
  }

  private void checkGainedReferences(String pathOrId, IdChanges change)
      throws IOException, InterruptedException {
    Map<FullPath, IdentifiedItem> missing = findMissing(pathOrId, change.gainedReferences);
    if (!missing.isEmpty() && dropsWorkingReference(change)) {
      missing.forEach((target, oldItem) ->
          addNote(
              refusals, pathOrId, ItemProblem.BREAKS_REFERENCE.noteAbout(target, oldItem.kind())));
      return;
    }
    missing.forEach((target, oldItem) ->
        addNote(dangling, pathOrId, ItemProblem.DEAD_REFERENCE.noteAbout(target, oldItem.kind())));
  }

  /** Dependencies are items needed by name. That is their ID, so an overwrite never removes it. */
  private void checkDependencies(String pathOrId, IdChanges change)
      throws IOException, InterruptedException {
    for (FullPath target : findMissing(pathOrId, new TreeSet<>(change.dependencyIds)).keySet()) {
      addNote(dangling, pathOrId, ItemProblem.DEPENDENCY_MISSING.noteAbout(target));
    }
  }

  /**
   * Returns the items with these IDs that the cluster will lack, and notes those it can't check.
   */
  private Map<FullPath, IdentifiedItem> findMissing(String pathOrId, Set<String> ids)
      throws IOException, InterruptedException {
    Map<FullPath, IdentifiedItem> missing = new TreeMap<>();
    for (String id : ids) {
      // Skip a reference that was already broken in the older snapshot, or whose target is created.
      Optional<IdentifiedItem> oldItem = findOldItem.apply(id);
      if (oldItem.isEmpty() || createdIds.contains(id)) {
        continue;
      }
      FullPath target = new FullPath(oldItem.get().path());
      Optional<Boolean> targetExists =
          removedIds.contains(id) ? Optional.of(false) : currentIds.checkExists(id, oldItem);
      if (targetExists.isEmpty()) {
        addNote(unchecked, pathOrId, OmissionReason.UNCHECKED_REFERENCE.noteAbout(target));
      } else if (!targetExists.get()) {
        missing.put(target, oldItem.get());
      }
    }
    return missing;
  }

  private boolean dropsWorkingReference(IdChanges change) throws IOException, InterruptedException {
    for (String id : change.droppedReferences) {
      // A reference that can't be checked counts as working.
      if (currentIds.checkExists(id, findOldItem.apply(id)).orElse(true)) {
        return true;
      }
    }
    return false;
  }

  private void checkRemovedIds(String pathOrId, IdChanges change) {
    Set<FullPath> referrers = new TreeSet<>();
    for (String id : change.removedIds) {
      for (ItemIdLookup.Referrer referrer : currentIds.referrersOf(id)) {
        if (!createdIds.contains(id)
            && !dropsReference(referrer.id(), id)
            && !dropsReference(referrer.path(), id)) {
          referrers.add(new FullPath(referrer.path()));
        }
      }
    }
    if (!referrers.isEmpty()) {
      // This replaces any refusal for the item's gained references.
      refusals.put(pathOrId, List.of(ItemProblem.ID_IN_USE.noteAbout(referrers)));
    }
  }

  private boolean dropsReference(String pathOrId, String id) {
    return changesByPathOrId.getOrDefault(pathOrId, List.of()).stream()
        .anyMatch(change -> change.droppedReferences.contains(id));
  }

  private static void addNote(Map<String, List<Note>> notes, String pathOrId, Note note) {
    notes.computeIfAbsent(pathOrId, _ -> new ArrayList<>()).add(note);
  }
}
