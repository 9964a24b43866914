package vaultsnapshot.recovery.undo;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.compare.Difference;
import vaultsnapshot.recovery.compare.Difference.State;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.merge.WantedWrite;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.FormerVersion;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.FieldRules;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;
import vaultsnapshot.recovery.snapshot.mounts.NamespacedMount;
import vaultsnapshot.recovery.write.Repairs;
import vaultsnapshot.recovery.write.api.KvVersionLimits;

/**
 * Plans the writes of an undo that never need a pause, because the API can always make them
 * exactly: KV secrets, settings, quotas and follow-up requests.
 */
final class ApiWritePlanner {
  private final SnapshotMounts fresh;

  /**
   * The settings that each KV engine will have when its secrets are written, by mount UUID. These
   * are the reverted settings if the undo reverts them, and otherwise the current ones.
   */
  private final Map<String, JsonObject> engineSettings = new HashMap<>();

  ApiWritePlanner(SnapshotMounts fresh, List<WantedWrite> all) {
    this.fresh = fresh;
    for (WantedWrite write : all) {
      if (write instanceof WantedWrite.Settings settings
          && settings.type().form() == RecordType.Form.KV_SETTINGS) {
        engineSettings.put(settings.mount().uuid(), settings.wanted());
      }
    }
  }

  PlannedWrite plan(WantedWrite.KvSecret secret) throws IOException, InterruptedException {
    Optional<SecretState> now = secret.current();
    KvVersionLimits limits =
        new KvVersionLimits(
            now.map(SecretState::settings).orElse(Json.of()),
            secret.settings(),
            settingsOf(secret.mount()));
    return PlannedWrite.simple(
        secret, now.isPresent() ? update(secret, now.get(), limits) : recreation(secret, limits));
  }

  /** Describes the write of a secret that has no metadata now. */
  private static Difference recreation(WantedWrite.KvSecret secret, KvVersionLimits limits) {
    List<Note> remarks = new ArrayList<>();
    if (!secret.revertsValue()) {
      remarks.add(SideEffect.METADATA_ONLY.note());
    }
    destroyedSource(secret).ifPresent(remarks::add);
    limits.expiryNote().filter(_ -> secret.revertsValue()).ifPresent(remarks::add);
    return Difference.of(State.MISSING, remarks);
  }

  /** Describes the write of a secret that exists, although its current version may be deleted. */
  private Difference update(WantedWrite.KvSecret secret, SecretState now, KvVersionLimits limits)
      throws IOException, InterruptedException {
    boolean isReadable = now.hash().isPresent();
    List<FieldDiff> settings =
        FieldDiffs.between(SecretState.FIELDS, now.settings(), secret.settings());
    List<FieldDiff> fields = new ArrayList<>();
    if (secret.revertsValue() && isReadable) {
      fields.addAll(
          FieldDiffs.ofSecret(now.entryHashes(), secret.old().entryHashes(), Integer::equals));
    }
    fields.addAll(settings);

    List<Note> remarks = new ArrayList<>(losses(secret, now, limits));
    destroyedSource(secret).ifPresent(remarks::add);
    if (!isReadable && fields.isEmpty() && now.version() == 0) {
      remarks.add(SideEffect.HAS_NO_VERSION.note());
    }
    limits.expiryNote().filter(_ -> secret.revertsValue()).ifPresent(remarks::add);

    State state = secret.revertsValue() && !isReadable ? State.MISSING : State.DIFFERENT;
    boolean keepsHistory =
        settings.isEmpty()
            && (now.version() == 0
                ? !isReadable
                : limits.surelyKeepsCurrentVersion(() -> ServerVersion.of(fresh.snapshot())));
    return Difference.of(state, remarks)
        .withFields(state, fields)
        .withEffectOnHistory(keepsHistory)
        .withFormerVersion(formerVersion(secret, limits))
        .withLiveValuesHashed(List.of(now.hash(), now.settings()));
  }

  /** Returns what the write does to the secret's current value and older versions. */
  private static List<Note> losses(
      WantedWrite.KvSecret secret, SecretState now, KvVersionLimits limits) {
    boolean replacesValue = secret.revertsValue() && now.hash().isPresent();
    boolean losesValue = replacesValue && (now.version() == 0 || limits.losesCurrentVersion());
    List<Note> losses = new ArrayList<>();
    if (replacesValue && now.hasDeletionTime() && !secret.old().hasDeletionTime()) {
      losses.add(SideEffect.REPLACES_EXPIRING_VERSION.note());
    }
    if (losesValue) {
      losses.add(SideEffect.LOSES_VALUE.note());
    }
    limits.loweredLimitWarning(now.versionCount()).ifPresent(losses::add);
    if (secret.revertsValue() && (now.versionCount() > 1 || !losesValue)) {
      losses.addAll(
          limits.evictionNotes(
              now.version(),
              now.versionCount(),
              version -> now.destroyedVersions().contains(Long.toString(version))));
    }
    return losses;
  }

  private static Optional<Note> destroyedSource(WantedWrite.KvSecret secret) {
    return secret.isFromDestroyedVersion()
        ? Optional.of(SideEffect.FROM_DESTROYED_VERSION.note(secret.old().version()))
        : Optional.empty();
  }

  private Optional<FormerVersion> formerVersion(WantedWrite.KvSecret secret, KvVersionLimits limits)
      throws IOException, InterruptedException {
    Optional<SecretState> now =
        secret.current().filter(state -> state.version() > 0 && state.hash().isPresent());
    return secret.revertsValue()
            && now.isPresent()
            && limits.surelyKeepsCurrentVersion(() -> ServerVersion.of(fresh.snapshot()))
        ? Optional.of(
            new FormerVersion(
                secret.namespace(),
                secret.mount().path().resolve(now.get().name()),
                now.get().version(),
                now.get().hasDeletionTime()))
        : Optional.empty();
  }

  Map<String, JsonObject> engineSettings() {
    return engineSettings;
  }

  private JsonObject settingsOf(NamespacedMount engine) throws IOException {
    if (!engineSettings.containsKey(engine.uuid())) {
      engineSettings.put(
          engine.uuid(),
          new KvSecrets(fresh.namespaceContaining(engine)).engineSettings(engine.entry()));
    }
    return engineSettings.getOrDefault(engine.uuid(), Json.of());
  }

  static PlannedWrite plan(WantedWrite.Settings settings) {
    return PlannedWrite.simple(
        settings, between(settings.type().fieldRules(), settings.current(), settings.wanted()));
  }

  static PlannedWrite plan(WantedWrite.Quota quota) {
    FieldRules rules = quota.wanted().fieldRules();
    JsonObject old = normalizedQuotaFields(quota.wanted());
    Difference difference =
        quota
            .current()
            .map(now -> between(rules, normalizedQuotaFields(now), old))
            .orElse(Difference.MISSING);
    return PlannedWrite.simple(
        quota,
        difference.state() == State.SAME
            ? Difference.of(State.DIFFERENT, List.of(SideEffect.REATTACHES_QUOTA.note()))
            : difference);
  }

  static PlannedWrite plan(WantedWrite.FollowUp followUp) {
    return PlannedWrite.simple(
        followUp,
        switch (followUp) {
          case WantedWrite.Repair repair -> Repairs.describe(repair);
          case WantedWrite.CancelDeletions kept ->
              Difference.of(
                      State.DIFFERENT,
                      List.of(
                          SideEffect.UNDELETES_VERSIONS.noteWithValues(
                              kept.deletionTimes().keySet())))
                  .withLiveValuesHashed(kept.deletionTimes());
        });
  }

  /**
   * Returns a stored quota's fields in a normalized form for comparison. Servers store the same
   * path, and the default of {@code group_by}, in several ways.
   */
  private static JsonObject normalizedQuotaFields(StoredItem quota) {
    JsonObject fields = quota.fields().deepCopy();
    fields.addProperty("mount_path", Quotas.mountPathOf(fields));
    fields.remove("namespace_path");
    fields.asMap().remove("group_by", new JsonPrimitive("ip"));
    return fields;
  }

  private static Difference between(FieldRules rules, JsonObject now, JsonObject wanted) {
    return Difference.ofFields(State.DIFFERENT, FieldDiffs.between(rules, now, wanted))
        .withLiveValuesHashed(
            rules.differingFields(now, wanted).stream()
                .map(field -> rules.valueOf(now, field))
                .toList());
  }
}
