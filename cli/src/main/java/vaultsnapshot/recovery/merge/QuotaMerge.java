package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Merges rate limit quotas. A quota for a mount stores that mount's path, but belongs to the mount
 * itself: Vault moves and deletes the quota along with the mount.
 */
final class QuotaMerge {
  /**
   * The name of a synthetic field that holds the UUID of the quota's mount. It replaces the stored
   * mount path in comparisons, so that moving the mount doesn't count as editing the quota.
   */
  private static final String MOUNT_UUID_FIELD = "path";

  private static final List<String> PATH = List.of("namespace_path", "mount_path");

  private final ThreeStates states;
  private final UndoSelection selection;
  private final Set<String> recoveredMountUuids;

  /**
   * Creates the merge of all rate limit quotas.
   *
   * @param recoveredMountUuids the UUIDs of the deleted mounts that this run recovers
   */
  QuotaMerge(ThreeStates states, UndoSelection selection, Set<String> recoveredMountUuids) {
    this.states = states;
    this.selection = selection;
    this.recoveredMountUuids = recoveredMountUuids;
  }

  MergeResult run() {
    return MergeResult.join(
        states.before.items().values().stream()
            .filter(item -> item.parsedKey().isQuota())
            .map(this::merge));
  }

  private MergeResult merge(StoredItem old) {
    ItemRef item = ItemRef.of(old.mainPart().orElseThrow());
    Optional<MountState> mount = mountAtStoredPath(old, states.before);
    Optional<JsonObject> to = fieldsIn(states.after, old);
    Optional<JsonObject> now = fieldsIn(states.now, old);
    JsonObject from = comparable(old, mount);
    FieldRules rules = old.fieldRules();
    if (!isChosen(item, mount) || isSame(rules, from, to) || isSame(rules, from, now)) {
      return MergeResult.NOTHING;
    }
    if (mount.isPresent() && !existsAfterwards(mount.get().uuid())) {
      // The quota's old mount is gone. That is a conflict if the mount was disabled after the
      // incident and the quota still exists, because the quota then keeps limiting whatever the
      // incident pointed it at.
      boolean limitsAnother = now.isPresent() && states.after.mount(mount.get().uuid()).isPresent();
      return MergeResult.ofUnreverted(
          item,
          limitsAnother ? MergeSkipReason.ENGINE_DISABLED : MergeSkipReason.LINK_LEFT_OUT,
          mount.get().path().text());
    }
    Optional<StoredItem> current = states.now.item(old.id());
    Optional<NamespacedMount> limited = mount.map(MountState::mount);
    if (now.isEmpty()) {
      // Disabling a mount also deletes its quotas, as when a replacement mount must make room for
      // the original. So a missing quota doesn't count as deleted on purpose if the mount that it
      // applied to after the incident is gone.
      boolean wasDeletedLater =
          to.filter(after ->
                  Json.text(after, MOUNT_UUID_FIELD).map(this::existsAfterwards).orElse(true))
              .isPresent();
      return wasDeletedLater
          ? MergeResult.ofUnreverted(item, MergeSkipReason.DELETED_LATER)
          : MergeResult.ofWrite(new WantedWrite.Quota(item, current, old, limited));
    }
    if (to.isEmpty()) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.CREATED_AGAIN);
    }
    // A quota's fields are merged as one unit, so the whole old quota is written.
    FieldMerge.Result result = FieldMerge.of(rules, from, to.get(), now.get(), false);
    return MergeResult.ofFields(
        item, result, () -> new WantedWrite.Quota(item, current, old, limited));
  }

  /**
   * Returns whether the user's selection includes a quota. Selecting a deleted mount, or an item in
   * it, also selects the mount's quotas.
   */
  private boolean isChosen(ItemRef item, Optional<MountState> mount) {
    boolean isImplied =
        mount.isPresent()
            && states.after.mount(mount.get().uuid()).isEmpty()
            && (selection.wants(ItemRef.of(mount.get().uuid(), mount.get().path()))
                || selection.wantsPartOf(mount.get().path()));
    return selection.wants(item) || (isImplied && !selection.excludes(item));
  }

  private boolean existsAfterwards(String uuid) {
    return recoveredMountUuids.contains(uuid) || states.now.mount(uuid).isPresent();
  }

  private Optional<JsonObject> fieldsIn(ClusterState state, StoredItem old) {
    return state.item(old.id()).map(quota -> comparable(quota, mountOf(quota, state, old)));
  }

  private static JsonObject comparable(StoredItem quota, Optional<MountState> mount) {
    JsonObject fields = quota.fields().deepCopy();
    if (mount.isPresent()) {
      PATH.forEach(fields::remove);
      fields.addProperty(MOUNT_UUID_FIELD, mount.get().uuid());
      // Ignore "inheritable": it has no effect on a mount's quota, and its stored value depends on
      // how the quota was written.
      fields.remove("inheritable");
    }
    // Ignore the default group_by=ip, because Vault stores it as an empty string when it moves the
    // quota's mount.
    fields.asMap().remove("group_by", new JsonPrimitive("ip"));
    return fields;
  }

  /**
   * Finds the mount that a quota applies to. When a server moves a mount, it updates the quota in
   * memory but stores the old path, so the stored path is used only if there is no better evidence.
   */
  private Optional<MountState> mountOf(StoredItem quota, ClusterState state, StoredItem old) {
    Optional<MountState> oldMount = mountAtStoredPath(old, states.before);
    if (oldMount.isEmpty() && pathOf(quota).equals(pathOf(old))) {
      return Optional.empty(); // The quota has no mount, or had an outdated path all along.
    }
    if (state.quotaPaths().containsKey(quota.path())) {
      return liveMountOf(quota);
    }
    boolean matchesCurrentQuota =
        states.now.item(quota.id()).filter(now -> hasSameIdAndPath(quota, now)).isPresent();
    return Stream.of(
            liveMountOf(quota).filter(_ -> matchesCurrentQuota),
            oldMount.filter(_ -> hasSameIdAndPath(quota, old)),
            mountAtStoredPath(quota, state),
            mountAtStoredPath(quota, states.before),
            oldMount.filter(_ -> pathOf(quota).isPresent()))
        .flatMap(candidate -> candidate.flatMap(mount -> state.mount(mount.uuid())).stream())
        .findFirst();
  }

  private Optional<MountState> liveMountOf(StoredItem quota) {
    FullPath live = states.now.quotaPaths().getOrDefault(quota.path(), new FullPath(""));
    return states.now.mountsNotBeingDisabled().stream()
        .filter(mount -> mount.path().contains(live))
        .findFirst();
  }

  private static boolean hasSameIdAndPath(StoredItem one, StoredItem other) {
    return Objects.equals(one.fields().get("id"), other.fields().get("id"))
        && pathOf(one).equals(pathOf(other));
  }

  private static Optional<MountState> mountAtStoredPath(StoredItem quota, ClusterState state) {
    Optional<FullPath> path = pathOf(quota);
    return state.mountsNotBeingDisabled().stream()
        .filter(mount -> path.equals(Optional.of(mount.path())))
        .findFirst();
  }

  private static Optional<FullPath> pathOf(StoredItem quota) {
    return Json.text(quota.fields(), "mount_path")
        .filter(path -> !path.isEmpty())
        .map(_ -> new FullPath(Quotas.mountPathOf(quota.fields())));
  }

  private static boolean isSame(FieldRules rules, JsonObject one, Optional<JsonObject> other) {
    return other.isPresent() && rules.differingFields(one, other.get()).isEmpty();
  }
}
