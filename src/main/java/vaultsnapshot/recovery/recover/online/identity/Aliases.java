package vaultsnapshot.recovery.recover.online.identity;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.compare.Difference.State;

/** Compares and writes the aliases of entities and groups. */
final class Aliases {
  private final LiveEngine engine;
  private final RecordNames names;

  Aliases(LiveEngine engine, RecordNames names) {
    this.engine = engine;
    this.names = names;
  }

  /**
   * Needs an overwrite only if it takes an alias from an entity or group that somebody has set up.
   */
  Difference compare(Identity identity, Optional<JsonObject> live)
      throws IOException, InterruptedException {
    boolean isGroup = !identity.isEntity();
    Map<String, JsonObject> present = of(live);
    List<String> changes = new ArrayList<>();
    List<String> lost = new ArrayList<>();
    boolean takesFromOthers = false;
    boolean adds = false;
    for (Alias alias : identity.aliases()) {
      JsonObject same = present.remove(alias.login());
      String shown = names.showAlias(alias.login());
      if (same == null) {
        Optional<JsonObject> holder = findOwner(alias, isGroup);
        Optional<String> owner = holder.flatMap(other -> Json.text(other, "name"));
        if (holder.isPresent() && !isGroup) {
          requireNotDisabled(holder.get(), shown);
        }
        changes.add(owner.map(name -> takeBack(shown, name)).orElse("add the alias " + shown));
        takesFromOthers |= owner.filter(name -> isGroup || !Identity.isGenerated(name)).isPresent();
        adds = true;
      } else if (!isGroup && !hasMetadataOf(alias, same)) {
        changes.add("change the alias " + shown);
      } else if (!Json.text(same, "id").equals(Optional.of(alias.id()))) {
        lost.add("the old ID of the alias %s (that needs --exact --overwrite)".formatted(shown));
      }
    }
    present.keySet().forEach(login -> changes.add("remove the alias " + names.showAlias(login)));
    Difference difference =
        Difference.ofChanges(takesFromOthers ? State.LOSES_VALUE : State.DIFFERENT, changes)
            .losing(lost);
    return adds ? difference.marked(Difference.Mark.NEW_ID) : difference;
  }

  /** Somebody can have disabled the entity that a login has created, to lock its user out. */
  private static void requireNotDisabled(JsonObject entity, String alias)
      throws ExplainedException {
    if (Json.flag(entity, "disabled").orElse(false)) {
      throw new ExplainedException(
          "Its alias %s belongs to the disabled entity %s now, so that user could log in again. If you want that, first enable or delete that entity."
              .formatted(alias, Json.line(entity, "name").orElse("")));
    }
  }

  private static String takeBack(String alias, String owner) {
    return "take back the alias %s, which %s has now; its logins lose that one's groups, policies and MFA"
        .formatted(
            alias, Identity.isGenerated(owner) ? "the automatically created " + owner : owner);
  }

  private static boolean hasMetadataOf(Alias alias, JsonObject live) {
    return Fields.isSame(Json.objectOrEmpty(live, "custom_metadata"), alias.customMetadata());
  }

  /** Compares an alias that is an item of its own. */
  Difference compare(Alias alias, String entityId) throws IOException, InterruptedException {
    Optional<JsonObject> owner = findOwner(alias, false);
    if (owner.isEmpty()) {
      return Difference.MISSING.marked(Difference.Mark.NEW_ID);
    }
    boolean isSame =
        Json.text(owner.get(), "id").equals(Optional.of(entityId))
            && hasMetadataOf(alias, of(owner).getOrDefault(alias.login(), Json.of()));
    return isSame
        ? Difference.SAME
        : Difference.of(State.LOSES_VALUE, List.of("change its entity or custom_metadata"));
  }

  /**
   * @param before the entity or group before it was written
   */
  void write(Identity identity, String id, Optional<JsonObject> before)
      throws IOException, InterruptedException {
    boolean isGroup = !identity.isEntity();
    Map<String, JsonObject> others = of(before);
    identity.aliases().forEach(alias -> others.remove(alias.login()));
    // An entity can have only one alias at each login method.
    for (JsonObject other : others.values()) {
      engine.api().delete(folder(isGroup) + "/id/" + Json.text(other, "id").orElse(""));
    }
    for (Alias alias : identity.aliases()) {
      add(alias, id, isGroup);
    }
  }

  /** Creates the alias, or takes it from its present owner. */
  void add(Alias alias, String ownerId, boolean isGroup) throws IOException, InterruptedException {
    JsonObject present = of(findOwner(alias, isGroup)).getOrDefault(alias.login(), Json.of());
    String path = folder(isGroup) + Json.text(present, "id").map("/id/"::concat).orElse("");
    JsonObject body =
        Json.of("name", alias.name(), "mount_accessor", alias.accessor(), "canonical_id", ownerId);
    if (!isGroup) {
      body.add("custom_metadata", alias.customMetadata());
    }
    try {
      engine.api().write(path, body, Json.of("name", alias.name()));
    } catch (VaultException refused) {
      if (refused.canRetry()) {
        throw refused;
      }
      throw new ExplainedException(
          "It is back without its alias %s. If that login method is missing, recover it as a whole, and run this command again. %s"
              .formatted(names.showAlias(alias.login()), refused.getMessage()),
          refused);
    }
  }

  private Optional<JsonObject> findOwner(Alias alias, boolean isGroup)
      throws IOException, InterruptedException {
    JsonObject body = Json.of("alias_name", alias.name(), "alias_mount_accessor", alias.accessor());
    String path = engine.path() + "lookup/" + (isGroup ? "group" : "entity");
    // This request only reads.
    return Task.unlessRefused(() -> engine.api().write(path, body, body))
        .filter(owner -> !owner.isEmpty());
  }

  /** Returns the aliases of a live entity or group, by {@link Alias#login}. */
  static Map<String, JsonObject> of(Optional<JsonObject> live) {
    JsonObject owner = live.orElse(Json.of());
    List<JsonObject> all = new ArrayList<>(Json.objects(owner, "aliases"));
    Json.object(owner, "alias").filter(alias -> !alias.isEmpty()).ifPresent(all::add);
    Map<String, JsonObject> byLogin = new TreeMap<>();
    for (JsonObject alias : all) {
      String accessor = Json.text(alias, "mount_accessor").orElse("");
      byLogin.put(accessor + "/" + Json.text(alias, "name").orElse(""), alias);
    }
    return byLogin;
  }

  private String folder(boolean isGroup) {
    return engine.path() + (isGroup ? "group-alias" : "entity-alias");
  }
}
