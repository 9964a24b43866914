package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Merges rate limit quotas. A quota for a mount stores that mount's path, but belongs to the mount
 * itself: Vault moves and deletes the quota along with the mount. {@code old} is the quota before
 * the incident. Its {@code path()} and {@code id()} identify the quota's record, not its mount.
 */
final class QuotaMerge {
  /**
   * A synthetic field with the UUID of the quota's mount. It replaces the stored mount path in
   * comparisons, so that moving the mount doesn't count as editing the quota. It is called "path"
   * only because a conflict shows this name to the user, who knows mounts by their paths.
   */
  private static final String MOUNT_UUID_FIELD = "path";

  private static final List<String> STORED_PATH_FIELDS = List.of("namespace_path", "mount_path");

  private final MergeInputs inputs;
  private final UndoSelection selection;
  private final Set<String> recoveredMountUuids;

  QuotaMerge(MergeInputs inputs, UndoSelection selection, Set<String> recoveredMountUuids) {
    this.inputs = inputs;
    this.selection = selection;
    this.recoveredMountUuids = recoveredMountUuids;
  }

  MergeResult run() {
    return MergeResult.join(
        inputs.before.items().values().stream()
            .filter(item -> item.parsedKey().isQuota())
            .map(this::merge));
  }

  private MergeResult merge(StoredItem old) {
    ItemRef item = ItemRef.of(old.mainRecord().orElseThrow());
    Optional<MountState> oldMount = mountAtStoredPath(old, inputs.before);
    Optional<JsonObject> afterFields = comparableFieldsIn(inputs.after, old);
    Optional<JsonObject> nowFields = comparableFieldsIn(inputs.now, old);
    JsonObject oldFields = comparableFields(old, oldMount);
    FieldRules rules = old.fieldRules();
    if (!isSelected(item, oldMount)
        || isSame(rules, oldFields, afterFields)
        || isSame(rules, oldFields, nowFields)) {
      return MergeResult.NOTHING;
    }
    if (oldMount.isPresent() && !mountWillExist(oldMount.get().uuid())) {
      return missingMountResult(item, old, oldMount.get());
    }

    // The whole old quota is written. The field merge below only decides whether that is safe.
    WantedWrite write =
        new WantedWrite.Quota(
            item, inputs.now.item(old.id()), old, oldMount.map(MountState::mount));
    if (nowFields.isEmpty()) {
      boolean wasDeletedLater = afterFields.isPresent() && !losesItsMount(afterFields.get());
      return wasDeletedLater
          ? MergeResult.ofUnreverted(item, MergeSkipReason.DELETED_LATER)
          : MergeResult.ofWrite(write);
    }
    if (afterFields.isEmpty()) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.CREATED_AGAIN);
    }
    FieldMerge.Result result =
        FieldMerge.merge(
            rules, oldFields, afterFields.get(), nowFields.get(), /* revertsCredentials= */ false);
    return MergeResult.ofFieldMerge(item, result, () -> write);
  }

  /**
   * Reports a quota that isn't written, because its old mount is gone. That is a conflict if the
   * mount was disabled after the incident and the quota still exists, because it then keeps
   * limiting whatever the incident pointed it at. Otherwise it is only a note.
   */
  private MergeResult missingMountResult(ItemRef item, StoredItem old, MountState oldMount) {
    boolean outlivedItsMount =
        inputs.now.item(old.id()).isPresent()
            && inputs.after.activeMount(oldMount.uuid()).isPresent();
    return MergeResult.ofUnreverted(
        item,
        outlivedItsMount ? MergeSkipReason.ENGINE_DISABLED : MergeSkipReason.LINK_LEFT_OUT,
        oldMount.path().text());
  }

  /**
   * Disabling a mount also deletes its quotas, as when a replacement mount must make room for the
   * original. Such a quota wasn't deleted on purpose.
   */
  private boolean losesItsMount(JsonObject fields) {
    Optional<String> mountUuid = Json.text(fields, MOUNT_UUID_FIELD);
    return mountUuid.isPresent() && !mountWillExist(mountUuid.get());
  }

  /** Selecting a deleted mount, or an item in it, also selects the mount's quotas. */
  private boolean isSelected(ItemRef item, Optional<MountState> mount) {
    boolean isMountSelected =
        mount.isPresent()
            && inputs.after.activeMount(mount.get().uuid()).isEmpty()
            && (selection.selects(ItemRef.of(mount.get().uuid(), mount.get().path()))
                || selection.selectsInside(mount.get().path()));
    return selection.selects(item) || (isMountSelected && !selection.mustNotWrite(item));
  }

  private boolean mountWillExist(String uuid) {
    return recoveredMountUuids.contains(uuid) || inputs.now.activeMount(uuid).isPresent();
  }

  private Optional<JsonObject> comparableFieldsIn(ClusterState state, StoredItem old) {
    return state
        .item(old.id())
        .map(quota -> comparableFields(quota, inferMount(quota, state, old)));
  }

  private static JsonObject comparableFields(StoredItem quota, Optional<MountState> mount) {
    JsonObject fields = quota.fields().deepCopy();
    if (mount.isPresent()) {
      STORED_PATH_FIELDS.forEach(fields::remove);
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
   * Finds the mount that a quota applies to in a state after the incident. The stored path can be
   * outdated: after {@code a/} has moved to {@code b/}, the server limits {@code b/}, but the
   * quota's record still says {@code a/}.
   */
  private Optional<MountState> inferMount(StoredItem quota, ClusterState state, StoredItem old) {
    Optional<MountState> oldMount = mountAtStoredPath(old, inputs.before);
    if (oldMount.isEmpty() && storedMountPathOf(quota).equals(storedMountPathOf(old))) {
      return Optional.empty(); // The quota has no mount, or had an outdated path all along.
    }
    // Only the current state has quota paths from the server.
    boolean isReportedByServer = state.quotaTargets().containsKey(quota.path());
    if (isReportedByServer) {
      return mountReportedByServer(quota);
    }
    return likelyMounts(quota, state, old).stream()
        .flatMap(candidate -> state.activeMount(candidate.uuid()).stream())
        .findFirst();
  }

  /** Returns the mounts that a stored quota may apply to, with the best evidence first. */
  private List<MountState> likelyMounts(StoredItem quota, ClusterState state, StoredItem old) {
    Optional<MountState> oldMount = mountAtStoredPath(old, inputs.before);
    List<MountState> candidates = new ArrayList<>();
    // It has kept its id field and mount path until now, so the running server knows its mount.
    if (inputs.now.item(quota.id()).filter(each -> hasSameIdAndMount(quota, each)).isPresent()) {
      mountReportedByServer(quota).ifPresent(candidates::add);
    }
    // The incident didn't point it elsewhere, so it has followed its old mount.
    if (hasSameIdAndMount(quota, old)) {
      oldMount.ifPresent(candidates::add);
    }
    // Its stored path is up to date.
    mountAtStoredPath(quota, state).ifPresent(candidates::add);
    // It was pointed at a mount that the incident then moved.
    mountAtStoredPath(quota, inputs.before).ifPresent(candidates::add);
    // Its stored path leads to no mount, so assume that it still has the old one.
    if (storedMountPathOf(quota).isPresent()) {
      oldMount.ifPresent(candidates::add);
    }
    return candidates;
  }

  private Optional<MountState> mountReportedByServer(StoredItem quota) {
    FullPath reportedPath = inputs.now.quotaTargets().get(quota.path());
    return inputs.now.activeMounts().stream()
        .filter(mount -> reportedPath != null && mount.path().covers(reportedPath))
        .findFirst();
  }

  private static boolean hasSameIdAndMount(StoredItem one, StoredItem other) {
    return Objects.equals(one.fields().get("id"), other.fields().get("id"))
        && storedMountPathOf(one).equals(storedMountPathOf(other));
  }

  private static Optional<MountState> mountAtStoredPath(StoredItem quota, ClusterState state) {
    Optional<FullPath> path = storedMountPathOf(quota);
    return state.activeMounts().stream()
        .filter(mount -> path.equals(Optional.of(mount.path())))
        .findFirst();
  }

  private static Optional<FullPath> storedMountPathOf(StoredItem quota) {
    return Json.text(quota.fields(), "mount_path")
        .filter(path -> !path.isEmpty())
        .map(_ -> new FullPath(Quotas.mountPathOf(quota.fields())));
  }

  private static boolean isSame(FieldRules rules, JsonObject one, Optional<JsonObject> other) {
    return other.isPresent() && rules.differingFields(one, other.get()).isEmpty();
  }
}
