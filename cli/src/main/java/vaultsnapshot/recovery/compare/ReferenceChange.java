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
  final Set<String> gained;

  /** The IDs that the item refers to now, but not afterwards. */
  final Set<String> dropped;

  /** The IDs that the write creates, such as that of a recovered entity. */
  final Set<String> created;

  /** The IDs that the write removes from the cluster, such as that of a replaced entity. */
  final Set<String> removed;

  /** The {@link ItemPart#id} of each item in the running cluster that the write replaces. */
  final Set<String> replacedItems;

  /** The IDs of the {@link Dependencies} that the item doesn't work without after the write. */
  final Set<String> needed;

  private ReferenceChange(
      Set<String> gained,
      Set<String> dropped,
      Set<String> created,
      Set<String> removed,
      Set<String> replacedItems,
      Set<String> needed) {
    this.gained = gained;
    this.dropped = dropped;
    this.created = created;
    this.removed = removed;
    this.replacedItems = replacedItems;
    this.needed = needed;
  }

  /** Compares the IDs that an item refers to before and after the write. */
  public static ReferenceChange between(Set<String> now, Set<String> afterwards) {
    return new ReferenceChange(
        minus(afterwards, now), minus(now, afterwards), Set.of(), Set.of(), Set.of(), Set.of());
  }

  /**
   * Returns this change with the IDs that the write creates and removes, given the item's own IDs
   * before and after the write.
   */
  public ReferenceChange withItemIds(Set<String> now, Set<String> afterwards) {
    return new ReferenceChange(
        gained, dropped, minus(afterwards, now), minus(now, afterwards), replacedItems, needed);
  }

  public ReferenceChange withReplacedItems(Set<String> items) {
    return new ReferenceChange(gained, dropped, created, removed, items, needed);
  }

  public ReferenceChange withDependencies(Set<String> dependencies) {
    Set<String> all = new HashSet<>(needed);
    all.addAll(dependencies);
    return new ReferenceChange(gained, dropped, created, removed, replacedItems, all);
  }

  /**
   * Returns only this change's dependencies. They must exist even if the item isn't written,
   * whereas its IDs and references then stay as they are.
   */
  public ReferenceChange dependenciesOnly() {
    return NONE.withDependencies(needed);
  }

  public boolean isEmpty() {
    return gained.isEmpty()
        && dropped.isEmpty()
        && created.isEmpty()
        && removed.isEmpty()
        && needed.isEmpty();
  }

  private static Set<String> minus(Set<String> all, Set<String> others) {
    return all.stream().filter(id -> !others.contains(id)).collect(Collectors.toUnmodifiableSet());
  }
}
