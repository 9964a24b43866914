package vaultsnapshot.recovery.compare;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.snapshot.items.ItemRecord;

/**
 * The IDs that writing one item creates or removes, and the references to other items' IDs that it
 * gains or loses. They can include AppRole role IDs, which are credentials.
 */
public final class IdChanges {
  public static final IdChanges NONE = ofReferences(Set.of(), Set.of());

  final Set<String> gainedReferences;

  final Set<String> droppedReferences;

  /** The IDs that the write creates, such as that of a recovered entity. */
  final Set<String> createdIds;

  /** The IDs that the write removes from the cluster, such as that of a replaced entity. */
  final Set<String> removedIds;

  /**
   * The {@link ItemRecord#id} of each current item that the write replaces, even if the ID stays.
   * {@link ReferenceCheck} finds the write by it if the item now has another path.
   */
  final Set<String> overwrittenIds;

  /** The IDs of the {@link ItemDependencies} that the written item needs in order to work. */
  final Set<String> dependencyIds;

  private IdChanges(
      Set<String> gainedReferences,
      Set<String> droppedReferences,
      Set<String> createdIds,
      Set<String> removedIds,
      Set<String> overwrittenIds,
      Set<String> dependencyIds) {
    this.gainedReferences = gainedReferences;
    this.droppedReferences = droppedReferences;
    this.createdIds = createdIds;
    this.removedIds = removedIds;
    this.overwrittenIds = overwrittenIds;
    this.dependencyIds = dependencyIds;
  }

  public static IdChanges ofReferences(Set<String> before, Set<String> after) {
    return new IdChanges(
        minus(after, before), minus(before, after), Set.of(), Set.of(), Set.of(), Set.of());
  }

  public IdChanges withItemIds(Set<String> idsBefore, Set<String> idsAfter) {
    return new IdChanges(
        gainedReferences,
        droppedReferences,
        minus(idsAfter, idsBefore),
        minus(idsBefore, idsAfter),
        overwrittenIds,
        dependencyIds);
  }

  public IdChanges withOverwrittenIds(Set<String> itemIds) {
    return new IdChanges(
        gainedReferences, droppedReferences, createdIds, removedIds, itemIds, dependencyIds);
  }

  public IdChanges plusDependencies(Set<String> dependencies) {
    Set<String> ids = new HashSet<>(dependencyIds);
    ids.addAll(dependencies);
    return new IdChanges(
        gainedReferences, droppedReferences, createdIds, removedIds, overwrittenIds, ids);
  }

  /** Keeps only the dependencies, which must exist even if the item isn't written. */
  public IdChanges dependenciesOnly() {
    return NONE.plusDependencies(dependencyIds);
  }

  /** Ignores {@link #overwrittenIds}, which only identify the item and are no change. */
  public boolean isEmpty() {
    return gainedReferences.isEmpty()
        && droppedReferences.isEmpty()
        && createdIds.isEmpty()
        && removedIds.isEmpty()
        && dependencyIds.isEmpty();
  }

  private static Set<String> minus(Set<String> ids, Set<String> excluded) {
    return ids.stream()
        .filter(id -> !excluded.contains(id))
        .collect(Collectors.toUnmodifiableSet());
  }
}
