package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.Identity.Alias;
import vaultsnapshot.recovery.snapshot.items.RecordNames;

/** Compares and writes the aliases of entities and groups. */
final class Aliases {
  private final DataApi api;
  private final RecordNames names;

  /** The aliases of local login methods by their entities. */
  private final Map<String, List<Alias>> local;

  Aliases(DataApi api, RecordNames names, Map<String, Identity> all) {
    this.api = api;
    this.names = names;
    this.local =
        all.values().stream()
            .filter(identity -> identity.kind() == Identity.Kind.LOCAL_ALIAS)
            .map(identity -> identity.aliases().getFirst())
            .collect(Collectors.groupingBy(Alias::owner));
  }

  /**
   * Needs an overwrite only if it takes an alias from an entity or group that somebody has set up.
   */
  Difference compare(Identity identity, Optional<JsonObject> live)
      throws IOException, InterruptedException {
    boolean isGroup = identity.kind() != Identity.Kind.ENTITY;
    Map<String, JsonObject> present = of(live);
    List<String> changes = new ArrayList<>();
    boolean takesFromOthers = false;
    for (Alias alias : of(identity)) {
      JsonObject same = present.remove(alias.login());
      Optional<String> owner =
          same == null
              ? findOwner(alias, isGroup).flatMap(other -> Json.text(other, "name"))
              : Optional.empty();
      if (owner.isPresent()) {
        changes.add(
            "take back the alias %s, which %s has now"
                .formatted(
                    show(alias.login()),
                    Identity.isGenerated(owner.get())
                        ? "the automatically created " + owner.get()
                        : owner.get()));
        takesFromOthers |= isGroup || !Identity.isGenerated(owner.get());
      } else if (same == null
          || (!isGroup
              && !Json.objectOrEmpty(same, "custom_metadata").equals(customMetadata(alias)))) {
        changes.add((same == null ? "add" : "change") + " the alias " + show(alias.login()));
      }
    }
    present.keySet().forEach(login -> changes.add("remove the alias " + show(login)));
    return new Difference(
        takesFromOthers ? Difference.State.LOSES_VALUE : Difference.State.DIFFERENT, 0, changes);
  }

  /** Compares an alias that is an item of its own. */
  Difference compare(Alias alias, String entityId) throws IOException, InterruptedException {
    Optional<JsonObject> owner = findOwner(alias, false);
    if (owner.isEmpty()) {
      return Difference.MISSING;
    }
    boolean same =
        Json.text(owner.get(), "id").equals(Optional.of(entityId))
            && Json.objectOrEmpty(
                    of(owner).getOrDefault(alias.login(), Json.of()), "custom_metadata")
                .equals(customMetadata(alias));
    return same
        ? Difference.SAME
        : new Difference(
            Difference.State.LOSES_VALUE, 0, List.of("change its entity or custom_metadata"));
  }

  /**
   * @param before the entity or group before it was written
   */
  void write(Identity identity, String id, Optional<JsonObject> before)
      throws IOException, InterruptedException {
    boolean isGroup = identity.kind() != Identity.Kind.ENTITY;
    Map<String, JsonObject> others = of(before);
    of(identity).forEach(alias -> others.remove(alias.login()));
    // An entity can have only one alias at each login method.
    for (JsonObject other : others.values()) {
      api.delete(folder(isGroup) + "/id/" + Json.text(other, "id").orElse(""));
    }
    for (Alias alias : of(identity)) {
      add(alias, id, isGroup);
    }
  }

  /** Creates the alias, or takes it from its present owner. */
  void add(Alias alias, String ownerId, boolean isGroup) throws IOException, InterruptedException {
    Optional<String> id =
        Optional.ofNullable(of(findOwner(alias, isGroup)).get(alias.login()))
            .flatMap(found -> Json.text(found, "id"));
    JsonObject body =
        Json.of("name", alias.name(), "mount_accessor", alias.accessor(), "canonical_id", ownerId);
    if (!isGroup) {
      body.add("custom_metadata", customMetadata(alias));
    }
    try {
      api.write(
          folder(isGroup) + id.map("/id/"::concat).orElse(""), body, Json.of("name", alias.name()));
    } catch (VaultException refused) {
      throw refused.canRetry()
          ? refused
          : new ExplainedException(
              "It is back without its alias %s. If that login method is missing, recover it as a whole, and run this command again. %s"
                  .formatted(show(alias.login()), refused.getMessage()),
              refused);
    }
  }

  private Optional<JsonObject> findOwner(Alias alias, boolean isGroup)
      throws IOException, InterruptedException {
    JsonObject body = Json.of("alias_name", alias.name(), "alias_mount_accessor", alias.accessor());
    // This request only reads.
    return Task.unlessRefused(() ->
            api.write(Identities.PATH + "lookup/" + (isGroup ? "group" : "entity"), body, body))
        .filter(owner -> !owner.isEmpty());
  }

  private List<Alias> of(Identity identity) {
    return Stream.concat(
            identity.aliases().stream(), local.getOrDefault(identity.id(), List.of()).stream())
        .toList();
  }

  /** Returns the aliases of a live entity or group, by {@link Alias#login}. */
  private static Map<String, JsonObject> of(Optional<JsonObject> live) {
    JsonObject owner = live.orElse(Json.of());
    Map<String, JsonObject> aliases = new TreeMap<>();
    Stream.concat(
            Json.objects(owner, "aliases").stream(),
            Json.object(owner, "alias").filter(alias -> !alias.isEmpty()).stream())
        .forEach(alias ->
            aliases.put(
                Json.text(alias, "mount_accessor").orElse("")
                    + "/"
                    + Json.text(alias, "name").orElse(""),
                alias));
    return aliases;
  }

  private static String folder(boolean isGroup) {
    return Identities.PATH + (isGroup ? "group-alias" : "entity-alias");
  }

  private static JsonObject customMetadata(Alias alias) {
    JsonObject metadata = new JsonObject();
    alias.customMetadata().forEach(metadata::addProperty);
    return metadata;
  }

  /** The name can be a role ID. */
  private String show(String login) {
    return names.describeAlias(login).orElse(login.substring(0, login.indexOf('/')));
  }
}
