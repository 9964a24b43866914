package vaultsnapshot.recovery.undo.plan;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.merge.SecretState;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.Engine;
import vaultsnapshot.recovery.snapshot.Engines;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.Quotas;
import vaultsnapshot.recovery.snapshot.items.RecordType;
import vaultsnapshot.recovery.snapshot.items.StoredItem;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;
import vaultsnapshot.recovery.write.api.SecretLimits;

/** Describes the writes that the API always makes exactly: KV secrets, settings and quotas. */
final class ApiRoute {
  private final Engines fresh;

  /** The settings that KV engines have when they get their secrets, by their UUIDs. */
  private final Map<String, JsonObject> engineSettings = new HashMap<>();

  ApiRoute(Engines fresh, List<Wanted> all) {
    this.fresh = fresh;
    for (Wanted write : all) {
      if (write instanceof Wanted.Settings settings
          && settings.type().form() == RecordType.Form.KV_SETTINGS) {
        engineSettings.put(settings.engine().uuid(), settings.wanted());
      }
    }
  }

  PlannedWrite plan(Wanted.KvSecret secret) throws IOException {
    Optional<SecretState> now = secret.expected();
    Optional<SecretState> readable = now.filter(state -> state.hash().isPresent());
    SecretLimits limits =
        new SecretLimits(
            now.map(SecretState::settings).orElse(Json.of()),
            secret.settings(),
            settingsOf(secret.engine()));
    List<String> remarks = new ArrayList<>();
    if (secret.getsOldValue() && readable.isPresent()) {
      remarks.addAll(
          SecretLimits.changedEntries(
              readable.get().entryHashes(), secret.old().entryHashes(), Integer::equals));
      if (readable.get().hasEnd() && !secret.old().hasEnd()) {
        remarks.add("replace the present version, which Vault would delete");
      }
      if (readable.get().version() == 0 || limits.keepsOneVersion()) {
        remarks.add(SecretLimits.LOSES_VALUE);
      }
    }
    if (now.isPresent()) {
      remarks.addAll(steps(SecretState.FIELDS, now.get().settings(), secret.settings()));
      limits.destruction(now.get().versionCount()).ifPresent(remarks::add);
    } else if (!secret.getsOldValue()) {
      remarks.add(SecretLimits.ONLY_METADATA);
    }
    limits.deletion().filter(_ -> secret.getsOldValue()).ifPresent(remarks::add);
    return PlannedWrite.simple(
        secret, now.isEmpty() || (secret.getsOldValue() && readable.isEmpty()), remarks);
  }

  private JsonObject settingsOf(Engine engine) throws IOException {
    if (!engineSettings.containsKey(engine.uuid())) {
      engineSettings.put(
          engine.uuid(), new KvSecrets(fresh.home(engine)).engineSettings(engine.mount()));
    }
    return engineSettings.getOrDefault(engine.uuid(), Json.of());
  }

  static PlannedWrite plan(Wanted.Settings settings) {
    return PlannedWrite.simple(
        settings, false, steps(settings.type().fields(), settings.expected(), settings.wanted()));
  }

  static PlannedWrite plan(Wanted.Quota quota) {
    Fields rules = quota.wanted().source().type().fields();
    JsonObject old = withOnePath(quota.wanted());
    List<String> remarks =
        quota.expected().map(now -> steps(rules, withOnePath(now), old)).orElse(List.of());
    boolean followsItsEngine = quota.expected().isPresent() && remarks.isEmpty();
    return PlannedWrite.simple(
        quota,
        quota.expected().isEmpty(),
        followsItsEngine ? List.of("it limits its old engine again") : remarks);
  }

  static PlannedWrite plan(Wanted.FollowUp followUp) {
    String remark =
        switch (followUp) {
          case Wanted.RevocationList _ -> "build its revocation list, which is missing";
          case Wanted.NewPassword _ -> "rotate its password, which is still that of the snapshot";
          case Wanted.CheckIn _ -> "check in its recovered accounts, which rotates their passwords";
          case Wanted.KeptVersions kept ->
              "keep version %s, which the accident's delete_version_after would delete or has deleted"
                  .formatted(
                      kept.ends().keySet().stream()
                          .map(String::valueOf)
                          .collect(Collectors.joining(", ")));
        };
    return PlannedWrite.simple(followUp, false, List.of(remark));
  }

  /** Leaves out what a server stores in several ways. */
  private static JsonObject withOnePath(StoredItem quota) {
    JsonObject fields = quota.fields().deepCopy();
    fields.addProperty("mount_path", Quotas.enginePathOf(fields));
    fields.remove("namespace_path");
    fields.asMap().remove("group_by", new JsonPrimitive("ip"));
    return fields;
  }

  private static List<String> steps(Fields rules, JsonObject now, JsonObject wanted) {
    return rules.between(now, wanted).stream().map(FieldChange::asStep).toList();
  }
}
