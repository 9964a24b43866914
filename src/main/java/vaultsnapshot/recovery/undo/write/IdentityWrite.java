package vaultsnapshot.recovery.undo.write;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.write.api.ChangedSincePlan;
import vaultsnapshot.recovery.write.api.LiveEngine;

/** Gives an entity or group other settings and members, and removes aliases from it. */
final class IdentityWrite {
  private static final String MEMBERS = "member_entity_ids";
  private static final Fields RULES = Fields.ofApi().shows("policies " + MEMBERS);

  private IdentityWrite() {}

  static void run(DataApi cluster, Wanted.EntityOrGroup write)
      throws IOException, InterruptedException {
    LiveEngine engine = LiveEngine.of(cluster, write.engine().engine());
    Identity expected = write.expected().orElseThrow();
    Identity wanted = write.wanted().orElseThrow();
    JsonObject live = engine.read(wanted.idPath()).orElseThrow(ChangedSincePlan::new);
    List<String> changed = RULES.differing(fieldsOf(expected), fieldsOf(wanted));
    ChangedSincePlan.throwUnless(RULES.differing(changed, fieldsOf(expected), live).isEmpty());
    if (!changed.isEmpty()) {
      // Without its type, the server takes a group for an internal one.
      JsonObject body = wanted.isEntity() ? Json.of() : Json.of("type", wanted.type());
      Fields.copy(changed, fieldsOf(wanted), body);
      engine.write(wanted.idPath(), body);
    }
    for (Alias alias : expected.aliases()) {
      if (wanted.aliases().stream().noneMatch(alias::isSame)) {
        remove(
            engine,
            (wanted.isEntity() ? "entity-alias/id/" : "group-alias/id/") + alias.id(),
            alias,
            wanted);
      }
    }
  }

  private static void remove(LiveEngine engine, String path, Alias alias, Identity owner)
      throws IOException, InterruptedException {
    Optional<JsonObject> live = engine.read(path);
    if (live.isPresent()) {
      JsonObject expected =
          Json.of(
              "name", alias.name(), "canonical_id", owner.id(), "mount_accessor", alias.accessor());
      ChangedSincePlan.throwUnless(
          RULES.differing(expected.keySet(), expected, live.get()).isEmpty());
      engine.api().delete(engine.path() + path);
    }
  }

  private static JsonObject fieldsOf(Identity identity) {
    JsonObject fields = identity.settings();
    fields.asMap().putAll(Json.of(MEMBERS, identity.members()).asMap());
    return fields;
  }
}
