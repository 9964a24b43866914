package vaultsnapshot.recovery.access;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/** Follows links between IDs, such as from groups to their parents, or tokens to their children. */
public final class Hierarchy {
  private Hierarchy() {}

  /** Returns the start IDs, and all IDs that a chain of links leads to. Links may form a cycle. */
  public static Set<String> reachableFrom(
      Collection<String> startIds, Function<String, Collection<String>> linkedIdsOf) {
    Set<String> visitedIds = new HashSet<>();
    Deque<String> pendingIds = new ArrayDeque<>(startIds);
    while (!pendingIds.isEmpty()) {
      String id = pendingIds.remove();
      if (visitedIds.add(id)) {
        pendingIds.addAll(linkedIdsOf.apply(id));
      }
    }
    return visitedIds;
  }
}
