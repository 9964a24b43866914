package vaultsnapshot.recovery.merge;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;

/** The entities and groups of a namespace in all three states, and as the merge leaves them. */
final class IdentityDraft {
  final IdentityStore from;
  final IdentityStore to;
  final IdentityStore now;
  private final MountedEngine engine;

  /** What differs from {@link #now}, by the IDs. An empty value means that it is removed. */
  private final Map<String, Optional<Identity>> changed = new LinkedHashMap<>();

  /** The original to which each removed one gives way. */
  private final Map<String, String> replacedBy = new HashMap<>();

  private final Set<String> withOldMfaSecrets = new HashSet<>();
  private final Set<Leftover> leftovers = new LinkedHashSet<>();

  IdentityDraft(ThreeStates states, MountedEngine engine) {
    this.engine = engine;
    this.from = states.from.identitiesIn(engine.folder());
    this.to = states.to.identitiesIn(engine.folder());
    this.now = states.now.identitiesIn(engine.folder());
  }

  /** Returns it as it will be. */
  Optional<Identity> get(String id) {
    return changed.getOrDefault(id, now.get(id));
  }

  /** Returns all as they will be. */
  List<Identity> all() {
    return Stream.concat(now.all().stream().map(Identity::id), changed.keySet().stream())
        .distinct()
        .flatMap(id -> get(id).stream())
        .toList();
  }

  void put(Identity identity) {
    changed.put(identity.id(), Optional.of(identity));
  }

  void change(String id, UnaryOperator<Identity> change) {
    get(id).map(change).ifPresent(this::put);
  }

  void remove(String id, String original) {
    changed.put(id, Optional.empty());
    replacedBy.put(id, original);
  }

  /** Forgets what was decided about it, and about the one that was to give way to it. */
  void reset(String id) {
    changed.remove(id);
    withOldMfaSecrets.remove(id);
    from.get(id)
        .flatMap(now::namesakeOf)
        .map(Identity::id)
        .filter(other -> replacedBy.remove(other, id))
        .ifPresent(changed::remove);
  }

  boolean isRemoved(String id) {
    return replacedBy.containsKey(id);
  }

  void giveOldMfaSecrets(String id) {
    withOldMfaSecrets.add(id);
  }

  boolean wasDeleted(String id) {
    return from.get(id).isPresent() && to.get(id).isEmpty();
  }

  ItemRef refOf(String id) {
    Identity first = from.get(id).or(() -> to.get(id)).or(() -> now.get(id)).orElseThrow();
    return ItemRef.of(id, pathOf(first.path())).alsoAt(to.get(id).map(each -> pathOf(each.path())));
  }

  FullPath pathOf(String name) {
    return engine.path().resolve(name);
  }

  /** Returns its path in the running cluster, if it exists there. */
  String presentPathOf(String id) {
    return now.get(id)
        .map(present -> pathOf(present.path()))
        .orElseGet(() -> refOf(id).path())
        .text();
  }

  void leave(String id, Reason reason, List<String> details) {
    leftovers.add(new Leftover(refOf(id), reason, details));
  }

  Merge toMerge() {
    List<Wanted> wanted = new ArrayList<>();
    changed.forEach((id, after) -> {
      Optional<Identity> before = now.get(id);
      if (before.isEmpty()
          || after.isEmpty()
          || !before.get().compareWithLater(after.get()).isSame()) {
        ItemRef item = ItemRef.of(id, refOf(replacedBy.getOrDefault(id, id)).path());
        wanted.add(
            new Wanted.EntityOrGroup(item, engine, before, after, withOldMfaSecrets.contains(id)));
      }
    });
    return new Merge(wanted, List.copyOf(leftovers));
  }
}
