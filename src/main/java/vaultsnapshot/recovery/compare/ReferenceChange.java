package vaultsnapshot.recovery.compare;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import vaultsnapshot.recovery.snapshot.items.ItemPart;

/**
 * The IDs and references that writing one item adds and removes. They can include role IDs, which
 * are credentials.
 */
public final class ReferenceChange {
  public static final ReferenceChange NONE = between(Set.of(), Set.of());

  /** The IDs that the item refers to only after the write. */
  final Set<String> gained;

  /** The IDs that the item refers to now, but not afterwards. */
  final Set<String> dropped;

  /** The IDs that exist only afterwards. */
  final Set<String> created;

  /** The IDs that exist only now. */
  final Set<String> removed;

  /** The current items that the write replaces, as {@link ItemPart#id} identifies them. */
  final Set<String> replacedItems;

  /** The item's {@link Dependencies} after the write. */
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

  /** Adds the IDs that the item itself has now and afterwards. */
  public ReferenceChange withOwnIds(Set<String> now, Set<String> afterwards) {
    return new ReferenceChange(
        gained, dropped, minus(afterwards, now), minus(now, afterwards), replacedItems, needed);
  }

  public ReferenceChange replacing(Set<String> items) {
    return new ReferenceChange(gained, dropped, created, removed, items, needed);
  }

  public ReferenceChange needing(Set<String> dependencies) {
    Set<String> all = new HashSet<>(needed);
    all.addAll(dependencies);
    return new ReferenceChange(gained, dropped, created, removed, replacedItems, all);
  }

  /** Returns what is left to check if the item isn't written. */
  public ReferenceChange withoutWrite() {
    return NONE.needing(needed);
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
