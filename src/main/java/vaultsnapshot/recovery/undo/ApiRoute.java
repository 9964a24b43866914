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
import vaultsnapshot.recovery.merge.Revert;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.FieldDiffs;
import vaultsnapshot.recovery.plan.FormerVersion;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.NamespacedMount;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.recovery.snapshot.SnapshotMounts;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;
import vaultsnapshot.recovery.write.Repairs;
import vaultsnapshot.recovery.write.api.SecretLimits;

/**
 * Plans the writes of an undo that never need a pause, because the API can always make them
 * exactly: KV secrets, settings, quotas and follow-up requests.
 */
final class ApiRoute {
  private final SnapshotMounts fresh;

  /**
   * The settings that each KV engine will have when its secrets are written, by mount UUID. These
   * are the reverted settings if the undo reverts them, and otherwise the current ones.
   */
  private final Map<String, JsonObject> engineSettings = new HashMap<>();

  ApiRoute(SnapshotMounts fresh, List<Revert> all) {
    this.fresh = fresh;
    for (Revert write : all) {
      if (write instanceof Revert.Settings settings
          && settings.type().form() == RecordType.Form.KV_SETTINGS) {
        engineSettings.put(settings.mount().uuid(), settings.wanted());
      }
    }
  }

  PlannedWrite plan(Revert.KvSecret secret) throws IOException, InterruptedException {
    Optional<SecretState> now = secret.expected();
    Optional<SecretState> readable = now.filter(state -> state.hash().isPresent());
    SecretLimits limits =
        new SecretLimits(
            now.map(SecretState::settings).orElse(Json.of()),
            secret.settings(),
            settingsOf(secret.mount()));
    List<FieldDiff> fields = new ArrayList<>();
    List<Note> remarks = new ArrayList<>();
    if (secret.getsOldValue() && readable.isPresent()) {
      fields.addAll(
          FieldDiffs.ofSecret(
              readable.get().entryHashes(), secret.old().entryHashes(), Integer::equals));
      if (readable.get().hasEnd() && !secret.old().hasEnd()) {
        remarks.add(SideEffect.REPLACES_EXPIRING_VERSION.note());
      }
      if (readable.get().version() == 0 || limits.losesCurrentVersion()) {
        remarks.add(SideEffect.LOSES_VALUE.note());
      }
    }
    List<FieldDiff> settings =
        now.map(current ->
                FieldDiffs.between(SecretState.FIELDS, current.settings(), secret.settings()))
            .orElse(List.of());
    fields.addAll(settings);
    boolean keepsHistory =
        now.isPresent()
            && settings.isEmpty()
            && (now.get().version() == 0
                ? readable.isEmpty()
                : limits.keepsCurrentVersion(() -> ServerVersion.of(fresh.snapshot())));
    if (now.isPresent()) {
      limits.destruction(now.get().versionCount()).ifPresent(remarks::add);
      if (secret.getsOldValue()
          && (now.get().versionCount() > 1 || !remarks.contains(SideEffect.LOSES_VALUE.note()))) {
        remarks.addAll(
            limits.eviction(
                now.get().version(),
                now.get().versionCount(),
                version -> now.get().destroyed().contains(Long.toString(version))));
      }
    } else if (!secret.getsOldValue()) {
      remarks.add(SideEffect.METADATA_ONLY.note());
    }
    if (secret.isFromDestroyedVersion()) {
      remarks.add(SideEffect.FROM_DESTROYED_VERSION.note(secret.old().version()));
    }
    if (readable.isEmpty()
        && fields.isEmpty()
        && now.filter(bare -> bare.version() == 0).isPresent()) {
      remarks.add(SideEffect.HAS_NO_VERSION.note());
    }
    if (secret.getsOldValue()) {
      limits.deletion().ifPresent(remarks::add);
    }
    State state =
        now.isEmpty() || (secret.getsOldValue() && readable.isEmpty())
            ? State.MISSING
            : State.DIFFERENT;
    Difference difference =
        state == State.MISSING && remarks.isEmpty()
            ? Difference.MISSING
            : Difference.of(state, remarks);
    Optional<FormerVersion> former = formerVersion(secret, limits);
    return PlannedWrite.simple(
        secret,
        now.map(current ->
                difference
                    .changing(state, fields)
                    .keepingHistory(keepsHistory)
                    .superseding(former)
                    .seeing(List.of(current.hash(), current.settings())))
            .orElse(difference));
  }

  private Optional<FormerVersion> formerVersion(Revert.KvSecret secret, SecretLimits limits)
      throws IOException, InterruptedException {
    Optional<SecretState> now =
        secret.expected().filter(state -> state.version() > 0 && state.hash().isPresent());
    return secret.getsOldValue()
            && now.isPresent()
            && limits.keepsCurrentVersion(() -> ServerVersion.of(fresh.snapshot()))
        ? Optional.of(
            new FormerVersion(
                secret.namespace(),
                secret.mount().path().resolve(now.get().name()),
                now.get().version(),
                now.get().hasEnd()))
        : Optional.empty();
  }

  Map<String, JsonObject> engineSettings() {
    return engineSettings;
  }

  private JsonObject settingsOf(NamespacedMount engine) throws IOException {
    if (!engineSettings.containsKey(engine.uuid())) {
      engineSettings.put(
          engine.uuid(), new KvSecrets(fresh.home(engine)).engineSettings(engine.entry()));
    }
    return engineSettings.getOrDefault(engine.uuid(), Json.of());
  }

  static PlannedWrite plan(Revert.Settings settings) {
    return PlannedWrite.simple(
        settings, between(settings.type().fields(), settings.expected(), settings.wanted()));
  }

  static PlannedWrite plan(Revert.Quota quota) {
    Fields rules = quota.wanted().source().type().fields();
    JsonObject old = withOnePath(quota.wanted());
    Difference difference =
        quota
            .expected()
            .map(now -> between(rules, withOnePath(now), old))
            .orElse(Difference.MISSING);
    return PlannedWrite.simple(
        quota,
        difference.state() == State.SAME
            ? Difference.of(State.DIFFERENT, List.of(SideEffect.REATTACHES_QUOTA.note()))
            : difference);
  }

  static PlannedWrite plan(Revert.FollowUp followUp) {
    return PlannedWrite.simple(
        followUp,
        switch (followUp) {
          case Revert.Repair repair -> Repairs.describe(repair);
          case Revert.KeptVersions kept ->
              Difference.of(
                      State.DIFFERENT,
                      List.of(SideEffect.UNDELETES_VERSIONS.listing(kept.ends().keySet())))
                  .seeing(kept.ends());
        });
  }

  /**
   * Returns a stored quota's fields in a normalized form for comparison. Servers store the same
   * path, and the default of {@code group_by}, in several ways.
   */
  private static JsonObject withOnePath(StoredItem quota) {
    JsonObject fields = quota.fields().deepCopy();
    fields.addProperty("mount_path", Quotas.mountPathOf(fields));
    fields.remove("namespace_path");
    fields.asMap().remove("group_by", new JsonPrimitive("ip"));
    return fields;
  }

  private static Difference between(Fields rules, JsonObject now, JsonObject wanted) {
    return Difference.ofFields(State.DIFFERENT, FieldDiffs.between(rules, now, wanted))
        .seeing(
            rules.differing(now, wanted).stream().map(field -> rules.valueOf(now, field)).toList());
  }
}
