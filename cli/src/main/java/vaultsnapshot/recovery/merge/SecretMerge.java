package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;

/**
 * Merges KV secrets. Secrets are matched by their engine and name. A secret's whole value is merged
 * as a single field, and its version numbers aren't compared.
 */
final class SecretMerge {
  private final ThreeStates states;
  private final UndoSelection selection;

  SecretMerge(ThreeStates states, UndoSelection selection) {
    this.states = states;
    this.selection = selection;
  }

  MergeResult run() {
    return MergeResult.join(
        states.before.secrets().entrySet().stream()
            .map(old -> merge(old.getKey(), old.getValue())));
  }

  private MergeResult merge(String id, SecretState old) {
    MountState engine = states.before.mount(old.engineUuid()).orElseThrow();
    ItemRef item =
        ItemRef.of(id, engine.path().resolve(old.name()))
            .withAlternativePath(
                states
                    .after
                    .mount(old.engineUuid())
                    .map(after -> after.path().resolve(old.name())));
    Optional<SecretState> to = states.after.secret(id);
    Optional<SecretState> now = states.now.secret(id);
    if (!states.isChosen(selection, engine, item)) {
      return MergeResult.NOTHING;
    }
    if (old.hash().isEmpty() && old.version() > 0 && to.isEmpty()) {
      // The secret was already soft-deleted before the incident. That may have been intended, so it
      // isn't recovered.
      return states.isMountRecovered(engine)
          ? MergeResult.NOTHING
          : MergeResult.ofUnreverted(item, MergeSkipReason.ALREADY_DELETED);
    }
    MergeResult merge = MergeResult.NOTHING;
    if (to.isEmpty()) {
      merge = states.inMount(engine, item, current -> revertDeletion(item, current, old, now));
    } else if (wasScheduledForDeletion(old, to.get())
        || !SecretState.FIELDS.differingFields(old.fields(), to.get().fields()).isEmpty()) {
      merge =
          states.inMount(engine, item, current -> revertEdit(item, current, old, to.get(), now));
    }
    if (to.filter(after -> after.hasExpiredSince(old)).isPresent()) {
      merge = merge.plus(List.of(new UnrevertedChange(item, MergeSkipReason.EXPIRED, List.of())));
    }
    List<String> destroyed =
        to.map(SecretState::destroyedVersions).orElse(List.of()).stream()
            .filter(number -> Long.parseLong(number) < old.version())
            .filter(number -> !old.destroyedVersions().contains(number))
            .toList();
    return merge.withUnrevertedIfAny(item, MergeSkipReason.DESTROYED_VERSIONS, destroyed);
  }

  /**
   * Merges a secret that the incident has deleted. If somebody has since written its old value
   * again, only its metadata may be left to revert.
   */
  private static MergeResult revertDeletion(
      ItemRef item, NamespacedMount engine, SecretState old, Optional<SecretState> now) {
    if (now.isEmpty()) {
      return MergeResult.ofWrite(
          new WantedWrite.KvSecret(item, engine, now, old, old.hash().isPresent(), old.settings()));
    }
    FieldMerge.Result result =
        FieldMerge.of(SecretState.FIELDS, old.fields(), Json.of(), now.get().fields(), false);
    return result.conflicts().isEmpty()
        ? MergeResult.ofFields(
            item, result, () -> write(item, engine, old, now.get(), result, false))
        : MergeResult.ofUnreverted(item, MergeSkipReason.CREATED_AGAIN);
  }

  private MergeResult revertEdit(
      ItemRef item,
      NamespacedMount engine,
      SecretState old,
      SecretState to,
      Optional<SecretState> now) {
    if (now.isEmpty()) {
      // Removing a secret that the run revived leaves nothing to revert.
      boolean wasRevived =
          states.mode.revertsEarlierRun() && old.hash().isEmpty() && to.hash().isPresent();
      return wasRevived
          ? MergeResult.NOTHING
          : MergeResult.ofUnreverted(item, MergeSkipReason.DELETED_LATER);
    }
    JsonObject before = old.fields();
    JsonObject after = to.fields();
    if (old.hash().isEmpty() || to.hasExpiredSince(old)) {
      // An added value stays, and so does an expiry.
      before.remove(FieldMerge.VALUE);
      after.remove(FieldMerge.VALUE);
    } else if (states.mode.revertsEarlierRun()
        && to.version() != old.version()
        && now.get().hasExpiredSince(to)) {
      // The expiry of the run's own version isn't later work.
      after.remove(FieldMerge.VALUE);
    }
    FieldMerge.Result result =
        FieldMerge.of(SecretState.FIELDS, before, after, now.get().fields(), false);
    if (states.mode.revertsEarlierRun() && old.hash().isEmpty() && !result.conflicts().isEmpty()) {
      // A conflict would suggest an ordinary undo, to which this secret counts as added.
      return (result.needsWrite()
              ? MergeResult.ofWrite(write(item, engine, old, now.get(), result, false))
              : MergeResult.NOTHING)
          .withUnrevertedIfAny(item, MergeSkipReason.METADATA_EDITED_AFTER_RUN, result.conflicts());
    }
    String version = Long.toString(old.version());
    if (now.get().destroyedVersions().contains(version)
        && !to.destroyedVersions().contains(version)
        && !Json.text(result.fields(), FieldMerge.VALUE).equals(now.get().hash())) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.DESTROYED_LATER, version);
    }
    boolean needsVersion =
        wasScheduledForDeletion(old, to)
            && now.get().writtenAt().equals(to.writtenAt())
            && now.get().hash().equals(to.hash());
    return MergeResult.ofFields(
        item,
        needsVersion ? result.withForcedWrite() : result,
        () -> write(item, engine, old, now.get(), result, needsVersion));
  }

  /**
   * Returns whether the incident scheduled the deletion of the secret's current version. Vault sets
   * the deletion time when a version is written, so the merge reverts it by writing a new version.
   */
  private static boolean wasScheduledForDeletion(SecretState old, SecretState to) {
    return old.hash().isPresent()
        && !old.hasDeletionTime()
        && to.hash().isPresent()
        && to.hasDeletionTime();
  }

  private static WantedWrite write(
      ItemRef item,
      NamespacedMount engine,
      SecretState old,
      SecretState now,
      FieldMerge.Result result,
      boolean needsVersion) {
    JsonObject settings = result.fields().deepCopy();
    settings.remove(FieldMerge.VALUE);
    boolean getsOldValue =
        needsVersion || !Json.text(result.fields(), FieldMerge.VALUE).equals(now.hash());
    return new WantedWrite.KvSecret(item, engine, Optional.of(now), old, getsOldValue, settings);
  }
}
