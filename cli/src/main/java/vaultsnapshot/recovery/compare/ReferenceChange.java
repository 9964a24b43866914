package vaultsnapshot.recovery.compare;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.snapshot.items.ItemPart;

/**
 * The IDs that writing one item creates or removes, and the references to other items' IDs that it
 * gains or loses. They can include AppRole role IDs, which are credentials.
 */
public final class ReferenceChange {
  public static final ReferenceChange NONE = between(Set.of(), Set.of());

  /** The IDs that the item refers to only after the write. */
  final Set<String> gainedReferences;

  /** The IDs that the item refers to now, but not afterwards. */
  final Set<String> droppedReferences;

  /** The IDs that the write creates, such as that of a recovered entity. */
  final Set<String> createdIds;

  /** The IDs that the write removes from the cluster, such as that of a replaced entity. */
  final Set<String> removedIds;

  /** The {@link ItemPart#id} of each item in the running cluster that the write replaces. */
  final Set<String> replacedItemIds;

  /** The IDs of the {@link ItemDependencies} that the written item needs in order to work. */
  final Set<String> dependencyIds;

  private ReferenceChange(
      Set<String> gainedReferences,
      Set<String> droppedReferences,
      Set<String> createdIds,
      Set<String> removedIds,
      Set<String> replacedItemIds,
      Set<String> dependencyIds) {
    this.gainedReferences = gainedReferences;
    this.droppedReferences = droppedReferences;
    this.createdIds = createdIds;
    this.removedIds = removedIds;
    this.replacedItemIds = replacedItemIds;
    this.dependencyIds = dependencyIds;
  }

  /** Compares the IDs that an item refers to before and after the write. */
  public static ReferenceChange between(Set<String> idsBefore, Set<String> idsAfter) {
    return new ReferenceChange(
        minus(idsAfter, idsBefore),
        minus(idsBefore, idsAfter),
        Set.of(),
        Set.of(),
        Set.of(),
        Set.of());
  }

  /** Sets the created and removed IDs, given the item's own IDs before and after the write. */
  public ReferenceChange withItemIds(Set<String> idsBefore, Set<String> idsAfter) {
    return new ReferenceChange(
        gainedReferences,
        droppedReferences,
        minus(idsAfter, idsBefore),
        minus(idsBefore, idsAfter),
        replacedItemIds,
        dependencyIds);
  }

  public ReferenceChange withReplacedItems(Set<String> itemIds) {
    return new ReferenceChange(
        gainedReferences, droppedReferences, createdIds, removedIds, itemIds, dependencyIds);
  }

  public ReferenceChange withDependencies(Set<String> dependencies) {
    Set<String> ids = new HashSet<>(dependencyIds);
    ids.addAll(dependencies);
    return new ReferenceChange(
        gainedReferences, droppedReferences, createdIds, removedIds, replacedItemIds, ids);
  }

  /** Keeps only the dependencies, which must exist even if the item isn't written. */
  public ReferenceChange dependenciesOnly() {
    return NONE.withDependencies(dependencyIds);
  }

  /** Ignores {@link #replacedItemIds}, which only say whose references are dropped. */
  public boolean isEmpty() {
    return gainedReferences.isEmpty()
        && droppedReferences.isEmpty()
        && createdIds.isEmpty()
        && removedIds.isEmpty()
        && dependencyIds.isEmpty();
  }

  private static Set<String> minus(Set<String> ids, Set<String> excludedIds) {
    return ids.stream()
        .filter(id -> !excludedIds.contains(id))
        .collect(Collectors.toUnmodifiableSet());
  }
}
