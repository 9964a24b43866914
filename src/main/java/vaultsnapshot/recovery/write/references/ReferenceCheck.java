package vaultsnapshot.recovery.write.references;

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
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.Problems;
import vaultsnapshot.core.text.Printable;

/**
 * Checks that a run kills no reference that works now. It knows no kind of item.
 *
 * <ul>
 *   <li>An old item may not replace a working reference with a dead one.
 *   <li>An ID may not be removed while an item that stays names it.
 *   <li>Other items may come back with dead references, which the plan names.
 * </ul>
 */
public final class ReferenceCheck {
  private final Map<String, ReferenceChange> changes;
  private final Function<String, Optional<IdOwner>> oldOwners;
  private final ClusterIds cluster;
  private final Wording wording;
  private final Set<String> created = new HashSet<>();
  private final Set<String> removed = new HashSet<>();
  private final Map<String, List<ReferenceChange>> byReplacedItem = new HashMap<>();

  private final Map<String, String> refusals = new TreeMap<>();
  private final Map<String, List<String>> deadReferences = new TreeMap<>();
  private final Map<String, List<String>> uncheckedReferences = new TreeMap<>();

  /**
   * What the check has found, by the paths of the items. A refusal can kill further references, so
   * check again without the refused items.
   */
  public record Result(
      Map<String, String> refusals,
      Map<String, List<String>> deadReferences,
      Map<String, List<String>> uncheckedReferences) {}

  /**
   * How the messages name things.
   *
   * @param path returns a path as the user types it
   * @param advice says how an item gets its ID back, with the options of the user's command
   */
  public record Wording(UnaryOperator<String> path, Function<IdOwner, String> advice) {}

  private ReferenceCheck(
      Map<String, ReferenceChange> changes,
      Function<String, Optional<IdOwner>> oldOwners,
      ClusterIds cluster,
      Wording wording) {
    this.changes = changes;
    this.oldOwners = oldOwners;
    this.cluster = cluster;
    this.wording = wording;
    changes.forEach((path, change) -> {
      created.addAll(change.created);
      removed.addAll(change.removed);
      Stream.concat(Stream.of(path), change.replacedItems.stream())
          .forEach(
              item -> byReplacedItem.computeIfAbsent(item, _ -> new ArrayList<>()).add(change));
    });
  }

  /**
   * Checks the writes of one run together.
   *
   * @param changes all writes of the run, by the complete paths of their items
   * @param api asks the cluster for IDs, in a run without a fresh snapshot
   */
  public static Result run(
      Map<String, ReferenceChange> changes,
      IdIndexes ids,
      Optional<ClusterIds> api,
      Wording wording)
      throws IOException, InterruptedException {
    return changes.isEmpty()
        ? new Result(Map.of(), Map.of(), Map.of())
        : run(changes, ids.old()::ownerOf, api.isPresent() ? api.get() : ids.present(), wording);
  }

  static Result run(
      Map<String, ReferenceChange> changes,
      Function<String, Optional<IdOwner>> oldOwners,
      ClusterIds cluster,
      Wording wording)
      throws IOException, InterruptedException {
    ReferenceCheck check = new ReferenceCheck(changes, oldOwners, cluster, wording);
    for (Map.Entry<String, ReferenceChange> change : check.changes.entrySet()) {
      check.checkGainedIds(change.getKey(), change.getValue());
      check.checkRemovedIds(change.getKey(), change.getValue());
    }
    return new Result(check.refusals, check.deadReferences, check.uncheckedReferences);
  }

  private void checkGainedIds(String path, ReferenceChange change)
      throws IOException, InterruptedException {
    Map<String, IdOwner> dead = new TreeMap<>();
    for (String id : change.gained) {
      // What was no ID in the older snapshot didn't work then either.
      Optional<IdOwner> owner = oldOwners.apply(id);
      if (owner.isEmpty() || created.contains(id)) {
        continue;
      }
      String shown = Printable.line(wording.path().apply(owner.get().path()));
      Optional<Boolean> exists = removed.contains(id) ? Optional.of(false) : cluster.has(id, owner);
      if (exists.isEmpty()) {
        note(
            uncheckedReferences,
            path,
            "maybe its reference to %s (your token may not check that ID)".formatted(shown));
      } else if (!exists.get()) {
        dead.put(shown, owner.get());
      }
    }
    if (!dead.isEmpty() && dropsWorkingId(change)) {
      List<String> needed = new ArrayList<>();
      dead.forEach((shown, owner) -> needed.add(shown + " " + wording.advice().apply(owner)));
      refusals.put(
          path,
          "It would lose a reference that works now, and name an ID that no longer exists. In the same run, also recover %s."
              .formatted(Problems.firstOf(needed, ", and ")));
      return;
    }
    dead.forEach((shown, owner) ->
        note(
            deadReferences,
            path,
            "It names %s by an ID that no longer exists, so %s. Recover that %s."
                .formatted(
                    shown,
                    owner.kind() == IdOwner.Kind.OTHER
                        ? "it can't use that"
                        : "that part applies to nobody",
                    wording.advice().apply(owner))));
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
    Set<String> staying = new TreeSet<>();
    for (String id : change.removed) {
      for (ClusterIds.Referrer item : cluster.referrersOf(id)) {
        if (!created.contains(id) && !isDroppedBy(item.id(), id) && !isDroppedBy(item.path(), id)) {
          staying.add(Printable.line(wording.path().apply(item.path())));
        }
      }
    }
    if (!staying.isEmpty()) {
      refusals.put(
          path,
          "Its present ID would no longer exist, but these items stay and name it: %s. Recover them in the same run, or remove the ID from them."
              .formatted(Problems.firstOf(staying, ", ")));
    }
  }

  private boolean isDroppedBy(String item, String id) {
    return byReplacedItem.getOrDefault(item, List.of()).stream()
        .anyMatch(change -> change.dropped.contains(id));
  }

  private static void note(Map<String, List<String>> notes, String path, String text) {
    notes.computeIfAbsent(path, _ -> new ArrayList<>()).add(text);
  }
}
