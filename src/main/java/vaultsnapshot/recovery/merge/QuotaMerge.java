package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.Reason;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.StoredItem;

/**
 * Merges rate limit quotas. One that limits an engine stores that engine's path, but it belongs to
 * the engine itself: it moves with it, and is deleted with it.
 */
final class QuotaMerge {
  /** The field that has the UUID of the limited engine, in the place of its path. */
  private static final String ENGINE = "path";

  private static final List<String> PATH = List.of("namespace_path", "mount_path");

  private final ThreeStates states;
  private final Choice choice;
  private final Set<String> returning;

  /**
   * @param returning the UUIDs of the engines that come back
   */
  QuotaMerge(ThreeStates states, Choice choice, Set<String> returning) {
    this.states = states;
    this.choice = choice;
    this.returning = returning;
  }

  Merge run() {
    return Merge.join(
        states.from.items().values().stream()
            .filter(item -> item.source().isQuota())
            .map(this::merge));
  }

  private Merge merge(StoredItem old) {
    ItemRef item = ItemRef.of(old.main().orElseThrow());
    Optional<MountedEngine> engine = engineAt(old, states.from);
    Optional<JsonObject> to = fieldsIn(states.to, old);
    Optional<JsonObject> now = fieldsIn(states.now, old);
    JsonObject from = comparable(old, engine);
    Fields rules = old.source().type().fields();
    if (!isChosen(item, engine) || isSame(rules, from, to) || isSame(rules, from, now)) {
      return Merge.NOTHING;
    }
    if (engine.isPresent() && !existsAfterwards(engine.get().uuid())) {
      // One that the accident has given another engine goes on limiting that.
      boolean limitsAnother = now.isPresent() && states.to.engine(engine.get().uuid()).isPresent();
      return Merge.leaving(
          item,
          limitsAnother ? Reason.ENGINE_DISABLED : Reason.LINK_LEFT_OUT,
          engine.get().path().text());
    }
    Optional<StoredItem> present = states.now.item(old.id());
    Optional<Engine> limited = engine.map(MountedEngine::engine);
    if (now.isEmpty()) {
      // Disabling an engine's successor to make room for the original deletes its quotas too.
      boolean wasDeletedLater =
          to.filter(after -> Json.text(after, ENGINE).map(this::existsAfterwards).orElse(true))
              .isPresent();
      return wasDeletedLater
          ? Merge.leaving(item, Reason.DELETED_LATER)
          : Merge.writing(new Wanted.Quota(item, present, old, limited));
    }
    if (to.isEmpty()) {
      return Merge.leaving(item, Reason.CREATED_AGAIN);
    }
    // All fields of a quota count as one, so it gets all its old ones.
    FieldMerge.Result result = FieldMerge.of(rules, from, to.get(), now.get(), false);
    return Merge.ofFields(item, result, () -> new Wanted.Quota(item, present, old, limited));
  }

  /** An engine that comes back implies its quotas. */
  private boolean isChosen(ItemRef item, Optional<MountedEngine> engine) {
    boolean isImplied =
        engine.isPresent()
            && states.to.engine(engine.get().uuid()).isEmpty()
            && (choice.wants(ItemRef.of(engine.get().uuid(), engine.get().path()))
                || choice.wantsPartOf(engine.get().path()));
    return choice.wants(item) || (isImplied && !choice.excludes(item));
  }

  private boolean existsAfterwards(String uuid) {
    return returning.contains(uuid) || states.now.engine(uuid).isPresent();
  }

  private Optional<JsonObject> fieldsIn(ClusterState state, StoredItem old) {
    return state.item(old.id()).map(quota -> comparable(quota, engineOf(quota, state, old)));
  }

  private static JsonObject comparable(StoredItem quota, Optional<MountedEngine> engine) {
    JsonObject fields = quota.fields().deepCopy();
    if (engine.isPresent()) {
      PATH.forEach(fields::remove);
      fields.addProperty(ENGINE, engine.get().uuid());
      // It means nothing for an engine, and differs with the way in which the quota was written.
      fields.remove("inheritable");
    }
    // A move stores this default as an empty text.
    fields.asMap().remove("group_by", new JsonPrimitive("ip"));
    return fields;
  }

  /**
   * When a server moves an engine, it changes the quota in its memory, but stores the path from
   * before the move. So a stored path is only the last of several signs of what a quota limits.
   */
  private Optional<MountedEngine> engineOf(StoredItem quota, ClusterState state, StoredItem old) {
    Optional<MountedEngine> oldEngine = engineAt(old, states.from);
    if (oldEngine.isEmpty() && pathOf(quota).equals(pathOf(old))) {
      return Optional.empty(); // It limits no engine, or its path was already outdated.
    }
    if (state.quotaPaths().containsKey(quota.path())) {
      return liveEngineOf(quota);
    }
    boolean isAsNow =
        states.now.item(quota.id()).filter(now -> hasSameLink(quota, now)).isPresent();
    return Stream.of(
            liveEngineOf(quota).filter(_ -> isAsNow),
            oldEngine.filter(_ -> hasSameLink(quota, old)),
            engineAt(quota, state),
            engineAt(quota, states.from),
            oldEngine.filter(_ -> pathOf(quota).isPresent()))
        .flatMap(sign -> sign.flatMap(engine -> state.engine(engine.uuid())).stream())
        .findFirst();
  }

  private Optional<MountedEngine> liveEngineOf(StoredItem quota) {
    FullPath live = states.now.quotaPaths().getOrDefault(quota.path(), new FullPath(""));
    return states.now.workingEngines().stream()
        .filter(engine -> engine.path().contains(live))
        .findFirst();
  }

  private static boolean hasSameLink(StoredItem one, StoredItem other) {
    return Objects.equals(one.fields().get("id"), other.fields().get("id"))
        && pathOf(one).equals(pathOf(other));
  }

  private static Optional<MountedEngine> engineAt(StoredItem quota, ClusterState state) {
    Optional<FullPath> path = pathOf(quota);
    return state.workingEngines().stream()
        .filter(engine -> path.equals(Optional.of(engine.path())))
        .findFirst();
  }

  private static Optional<FullPath> pathOf(StoredItem quota) {
    return Json.text(quota.fields(), "mount_path")
        .filter(path -> !path.isEmpty())
        .map(_ -> new FullPath(Quotas.enginePathOf(quota.fields())));
  }

  private static boolean isSame(Fields rules, JsonObject one, Optional<JsonObject> other) {
    return other.isPresent() && rules.differing(one, other.get()).isEmpty();
  }
}
