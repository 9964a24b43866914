package vaultsnapshot.recovery.merge;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.snapshot.names.FullPath;

/**
 * Merges KV secrets. Secrets are matched by their engine and name. A secret's whole value is merged
 * as a single field, and its version numbers aren't compared.
 *
 * <p>The incident can itself be a <i>run</i>: an earlier {@code recover} or {@code undo}. A run
 * <i>revives</i> a secret if it writes a value to one that was soft-deleted.
 */
final class SecretMerge {
  private final MergeInputs inputs;
  private final UndoSelection selection;

  SecretMerge(MergeInputs inputs, UndoSelection selection) {
    this.inputs = inputs;
    this.selection = selection;
  }

  MergeResult run() {
    return MergeResult.join(
        inputs.before.secrets().entrySet().stream()
            .map(entry -> merge(entry.getKey(), entry.getValue())));
  }

  private MergeResult merge(String id, SecretState before) {
    MountState engine = inputs.before.activeMount(before.engineUuid()).orElseThrow();
    Optional<FullPath> enginePathAfter =
        inputs.after.activeMount(before.engineUuid()).map(MountState::path);
    ItemRef item =
        ItemRef.of(id, engine.path().append(before.name()))
            .withOtherPath(enginePathAfter.map(path -> path.append(before.name())));
    Optional<SecretState> maybeAfter = inputs.after.secret(id);
    Optional<SecretState> now = inputs.now.secret(id);
    if (!inputs.isSelected(selection, engine, item)) {
      return MergeResult.NOTHING;
    }
    boolean wasSoftDeleted = !before.hasValue() && before.version() > 0;
    if (wasSoftDeleted && maybeAfter.isEmpty()) {
      // The secret was already soft-deleted before the incident. That may have been intended, so it
      // isn't recovered. If its whole mount was recovered, there is nothing left to report.
      return inputs.wasMountRecovered(engine)
          ? MergeResult.NOTHING
          : MergeResult.ofUnreverted(item, MergeSkipReason.ALREADY_DELETED);
    }
    if (maybeAfter.isEmpty()) {
      return inputs.mergeIfMounted(engine, item, mount -> revertDeletion(item, mount, before, now));
    }

    SecretState after = maybeAfter.get();
    MergeResult merged = MergeResult.NOTHING;
    if (wasEdited(before, after)) {
      Function<NamespacedMount, MergeResult> revert =
          mount ->
              now.isPresent()
                  ? revertEdit(item, mount, before, after, now.get())
                  : removedLater(item, before, after);
      merged = inputs.mergeIfMounted(engine, item, revert);
    }
    if (after.hasExpiredSince(before)) {
      merged =
          merged.withUnreverted(
              List.of(new UnrevertedChange(item, MergeSkipReason.EXPIRED, List.of())));
    }
    return merged.withUnrevertedIfAny(
        item, MergeSkipReason.DESTROYED_VERSIONS, earlierVersionsDestroyed(before, after));
  }

  private static boolean wasEdited(SecretState before, SecretState after) {
    return wasScheduledForDeletion(before, after)
        || !SecretState.FIELD_RULES
            .differingFields(before.comparableFields(), after.comparableFields())
            .isEmpty();
  }

  /** Versions before the old value are only reported: the merge writes back just that value. */
  private static List<String> earlierVersionsDestroyed(SecretState before, SecretState after) {
    if (before.heldValue().isPresent()) {
      return List.of(); // The first snapshot may not have the versions before a later one.
    }
    return after.destroyedVersions().stream()
        .filter(number -> Long.parseLong(number) < before.version())
        .filter(number -> !before.destroyedVersions().contains(number))
        .toList();
  }

  /** If somebody has since written the old value again, only the metadata is left to revert. */
  private static MergeResult revertDeletion(
      ItemRef item, NamespacedMount engine, SecretState before, Optional<SecretState> now) {
    if (now.isEmpty()) {
      return MergeResult.ofWrite(
          new WantedWrite.KvSecret(
              item, engine, now, before, /* revertsValue= */ before.hasValue(), before.settings()));
    }
    FieldMerge.Result result = mergeFields(before.comparableFields(), Json.of(), now.get());
    return result.conflicts().isEmpty()
        ? MergeResult.ofFieldMerge(
            item, result, () -> wantedWrite(item, engine, before, now.get(), result))
        : MergeResult.ofUnreverted(item, MergeSkipReason.CREATED_AGAIN);
  }

  /** If somebody has since removed a secret that the run revived, nothing is left to revert. */
  private MergeResult removedLater(ItemRef item, SecretState before, SecretState after) {
    boolean wasRevived = mayHaveBeenRevived(before) && after.hasValue();
    return wasRevived
        ? MergeResult.NOTHING
        : MergeResult.ofUnreverted(item, MergeSkipReason.DELETED_LATER);
  }

  private boolean mayHaveBeenRevived(SecretState before) {
    return inputs.mode.revertsEarlierRun() && !before.hasValue();
  }

  private MergeResult revertEdit(
      ItemRef item,
      NamespacedMount engine,
      SecretState before,
      SecretState after,
      SecretState now) {
    FieldMerge.Result result = mergeEditedFields(before, after, now);
    if (mayHaveBeenRevived(before) && !result.conflicts().isEmpty()) {
      // With no old value, only the metadata was merged. Its conflict isn't EDITED_LATER, whose
      // advice is another undo: that would count the revived secret as added, and keep it.
      MergeResult merged =
          result.needsWrite()
              ? MergeResult.ofWrite(wantedWrite(item, engine, before, now, result))
              : MergeResult.NOTHING;
      return merged.withUnrevertedIfAny(
          item, MergeSkipReason.METADATA_EDITED_AFTER_RUN, result.conflicts());
    }

    // Somebody destroyed the old value after the incident, so it must not be recovered.
    String oldVersion = Long.toString(before.version());
    boolean wasDestroyedLater =
        now.destroyedVersions().contains(oldVersion)
            && !after.destroyedVersions().contains(oldVersion);
    if (wasDestroyedLater && changesValue(result, now)) {
      return MergeResult.ofUnreverted(item, MergeSkipReason.DESTROYED_LATER, oldVersion);
    }

    if (wasScheduledForDeletion(before, after) && hasSameCurrentVersion(after, now)) {
      // Even an unchanged value is written, because only a new version has no deletion time.
      JsonObject settings = withoutValue(result.fields());
      WantedWrite newVersion =
          new WantedWrite.KvSecret(
              item, engine, Optional.of(now), before, /* revertsValue= */ true, settings);
      return MergeResult.ofFieldMerge(item, result.withNeedsWrite(), () -> newVersion);
    }
    return MergeResult.ofFieldMerge(
        item, result, () -> wantedWrite(item, engine, before, now, result));
  }

  private FieldMerge.Result mergeEditedFields(
      SecretState before, SecretState after, SecretState now) {
    if (!before.hasValue() || after.hasExpiredSince(before)) {
      // Merge only the metadata: an added value is kept, and an expired one isn't brought back.
      return mergeFields(
          withoutValue(before.comparableFields()), withoutValue(after.comparableFields()), now);
    }
    boolean hasNewValueExpired =
        inputs.mode.revertsEarlierRun()
            && after.version() != before.version()
            && now.hasExpiredSince(after);
    if (hasNewValueExpired) {
      // Nobody deleted the value, so merge as if the run had left none. That avoids a conflict.
      return mergeFields(before.comparableFields(), withoutValue(after.comparableFields()), now);
    }
    return mergeFields(before.comparableFields(), after.comparableFields(), now);
  }

  private static FieldMerge.Result mergeFields(
      JsonObject before, JsonObject after, SecretState now) {
    return FieldMerge.merge(
        SecretState.FIELD_RULES,
        before,
        after,
        now.comparableFields(),
        /* revertsCredentials= */ false);
  }

  /**
   * Returns whether the incident scheduled the deletion of the secret's current version. Vault sets
   * the deletion time when a version is written, so the merge reverts it by writing a new version.
   */
  private static boolean wasScheduledForDeletion(SecretState before, SecretState after) {
    return before.hasValue()
        && !before.hasDeletionTime()
        && after.hasValue()
        && after.hasDeletionTime();
  }

  private static boolean hasSameCurrentVersion(SecretState one, SecretState other) {
    return one.writtenAt().equals(other.writtenAt()) && one.valueHash().equals(other.valueHash());
  }

  private static boolean changesValue(FieldMerge.Result result, SecretState now) {
    return !Json.text(result.fields(), FieldMerge.VALUE_HASH_FIELD).equals(now.valueHash());
  }

  private static WantedWrite wantedWrite(
      ItemRef item,
      NamespacedMount engine,
      SecretState before,
      SecretState now,
      FieldMerge.Result result) {
    return new WantedWrite.KvSecret(
        item,
        engine,
        Optional.of(now),
        before,
        changesValue(result, now),
        withoutValue(result.fields()));
  }

  private static JsonObject withoutValue(JsonObject fields) {
    JsonObject settings = fields.deepCopy();
    settings.remove(FieldMerge.VALUE_HASH_FIELD);
    return settings;
  }
}
