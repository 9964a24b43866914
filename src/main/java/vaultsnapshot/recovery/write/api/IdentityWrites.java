package vaultsnapshot.recovery.write.api;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.tasks.Task;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.core.vault.Polling;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.merge.Membership;
import vaultsnapshot.recovery.merge.Wanted;
import vaultsnapshot.recovery.snapshot.FullPath;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.Identity;

/**
 * Writes entities and groups through the API. One that comes back gets a new ID, which all its
 * memberships then use.
 */
public final class IdentityWrites {
  /** A standby of OpenBao answers reads itself, and shows a write a moment later. */
  public static final Duration STANDBY_DELAY = Duration.ofSeconds(2);

  private static final String ENTITIES = "member_entity_ids";

  private static final Fields RULES = Fields.ofApi().shows("policies aliases");

  /** The fields that a write replaces. Memberships are added and removed one by one. */
  private static final List<String> REPLACED =
      List.of("name", "disabled", "policies", "metadata", "aliases", "custom_metadata");

  private final LiveEngine engine;
  private final List<Write> writes;
  private final WriteLog log;

  /** The IDs of those that were created, by their old IDs. */
  private final Map<String, String> newIds = new HashMap<>();

  /** The API's paths of the present aliases, by their logins. */
  private final Map<String, String> aliasPaths = new HashMap<>();

  private record Write(FullPath path, Optional<Identity> expected, Identity wanted) {
    /** The API can't see all that needs an entity, so one that gives way loses only its alias. */
    static Write of(Wanted.EntityOrGroup write) {
      return new Write(
          write.item().path(),
          write.expected(),
          write.wanted().orElseGet(() -> write.expected().orElseThrow().withoutLinks()));
    }

    JsonObject expectedFields() {
      return expected.map(Identity::fields).orElseGet(JsonObject::new);
    }

    List<String> changedFields() {
      return RULES.differing(REPLACED, expectedFields(), wanted.fields());
    }

    /** Returns the memberships that it has only afterwards, or only now. */
    Set<Membership> links(boolean gained) {
      Set<Membership> before =
          expected.stream().flatMap(Membership::storedIn).collect(Collectors.toSet());
      Set<Membership> after = Membership.storedIn(wanted).collect(Collectors.toSet());
      (gained ? after : before).removeAll(gained ? before : after);
      return gained ? after : before;
    }
  }

  private IdentityWrites(DataApi api, List<Wanted.EntityOrGroup> writes, WriteLog log) {
    this.engine = LiveEngine.of(api, writes.getFirst().engine().engine());
    this.writes = writes.stream().map(Write::of).toList();
    this.log = log;
  }

  /** Makes the writes, and reads each one back. */
  public static void run(DataApi api, List<Wanted.EntityOrGroup> writes, WriteLog log)
      throws IOException, InterruptedException {
    for (List<Wanted.EntityOrGroup> inNamespace :
        writes.stream().collect(Collectors.groupingBy(Wanted::namespace)).values()) {
      new IdentityWrites(api, inNamespace, log).run();
    }
  }

  private void run() throws IOException, InterruptedException {
    forEach(this::requireExpected);
    // One that is created without its group wouldn't join that in the next run either.
    Set<String> awaited =
        writes.stream()
            .filter(this::hasFailed)
            .flatMap(write -> write.links(true).stream())
            .map(Membership::other)
            .collect(Collectors.toSet());
    forEach(write ->
        ChangedSincePlan.throwUnless(
            write.expected().isPresent() || !awaited.contains(write.wanted().id())));

    Set<String> names =
        writes.stream().map(write -> write.wanted().nameKey()).collect(Collectors.toSet());
    Set<String> logins =
        writes.stream()
            .flatMap(write -> write.wanted().aliases().stream().map(write.wanted()::loginKey))
            .collect(Collectors.toSet());
    forEach(write -> makeRoom(write, names, logins));
    for (Write write : writes) {
      if (!hasFailed(write)) {
        log.attempt(write.path(), () -> writeFields(write));
      }
    }
    // Otherwise a group could contain itself for a moment, which the server refuses.
    writeLinks(false);
    writeLinks(true);
    forEach(this::requireWritten);
  }

  private void forEach(Receiver<Write> step) throws IOException, InterruptedException {
    for (Write write : writes) {
      if (!hasFailed(write)) {
        log.attemptPart(write.path(), () -> step.accept(write));
      }
    }
  }

  private boolean hasFailed(Write write) {
    return log.failures().containsKey(write.path());
  }

  private void requireExpected(Write write) throws IOException, InterruptedException {
    if (write.expected().isPresent()) {
      Identity live = read(write).orElseThrow(ChangedSincePlan::new);
      // Taking an alias from an entity that was disabled meanwhile would let its user in.
      List<String> fields =
          write.changedFields().contains("aliases") ? REPLACED : write.changedFields();
      ChangedSincePlan.throwUnless(
          RULES.differing(fields, write.expectedFields(), live.fields()).isEmpty());
      live.aliases()
          .forEach(alias ->
              aliasPaths.put(live.loginKey(alias), aliasFolder(live) + "/id/" + alias.id()));
    }
  }

  /** Gives up a name that another one gets, and the aliases that don't just move. */
  private void makeRoom(Write write, Set<String> wantedNames, Set<String> wantedLogins)
      throws IOException, InterruptedException {
    Identity present = write.expected().orElse(write.wanted());
    if (!present.nameKey().equals(write.wanted().nameKey())
        && wantedNames.contains(present.nameKey())) {
      update(
          present.idPath(),
          withType(present, Json.of("name", present.name() + "-" + present.id())));
    }
    List<String> own = write.wanted().aliases().stream().map(present::loginKey).toList();
    for (Alias alias : present.aliases()) {
      String login = present.loginKey(alias);
      if (!own.contains(login) && !(own.isEmpty() && wantedLogins.contains(login))) {
        engine.api().delete(engine.path() + Objects.requireNonNull(aliasPaths.remove(login)));
      }
    }
  }

  private void writeFields(Write write) throws IOException, InterruptedException {
    Identity wanted = write.wanted();
    JsonObject body = wanted.settings();
    body.keySet().retainAll(write.changedFields());
    if (write.expected().isEmpty()) {
      // The server would change the one that has this name.
      ChangedSincePlan.throwUnless(
          Polling.REAL_TIME.until(STANDBY_DELAY, () -> engine.read(wanted.path()).isEmpty()));
      JsonObject created =
          engine.write(wanted.isEntity() ? "entity" : "group", withType(wanted, body));
      newIds.put(wanted.id(), Json.text(created, "id").orElseThrow(ChangedSincePlan::new));
    } else if (!body.isEmpty()) {
      update(wanted.idPath(), withType(wanted, body));
    }
    for (Alias alias : wanted.aliases()) {
      if (write.expected().stream()
          .flatMap(now -> now.aliases().stream())
          .noneMatch(alias::isSame)) {
        writeAlias(wanted, alias);
      }
    }
  }

  /** Creates an alias, or takes it from its present owner. */
  private void writeAlias(Identity owner, Alias alias) throws IOException, InterruptedException {
    JsonObject body =
        Json.of(
            "name",
            alias.name(),
            "mount_accessor",
            alias.accessor(),
            "canonical_id",
            newIds.getOrDefault(owner.id(), owner.id()));
    if (owner.isEntity()) {
      body.add("custom_metadata", alias.customMetadata());
    }
    String path = aliasPaths.getOrDefault(owner.loginKey(alias), aliasFolder(owner));
    try {
      engine.api().write(engine.path() + path, body, Json.of("name", alias.name()));
    } catch (VaultException refused) {
      if (refused.canRetry() || !newIds.containsKey(owner.id())) {
        throw refused;
      }
      throw new ExplainedException(
          "The entity or group was only partly recovered: an alias couldn't be added, and its group memberships are missing. Delete the entity or group, fix the following error, and run the command again: "
              + refused.getMessage(),
          refused);
    }
  }

  /** The API has only the whole list of a group's members, so each group is written once. */
  private void writeLinks(boolean gained) throws IOException, InterruptedException {
    Map<String, Map<Membership, FullPath>> byGroup = new LinkedHashMap<>();
    Set<String> lacking =
        writes.stream()
            .filter(write -> write.expected().isEmpty() && (!gained || hasFailed(write)))
            .map(write -> write.wanted().id())
            .collect(Collectors.toSet());
    forEach(write ->
        write.links(gained).stream()
            .filter(link -> !lacking.contains(link.other()))
            .map(link -> link.withIds(newIds))
            .forEach(link ->
                byGroup
                    .computeIfAbsent(link.group(), _ -> new HashMap<>())
                    .put(link, write.path())));
    for (Map.Entry<String, Map<Membership, FullPath>> group : byGroup.entrySet()) {
      // One request makes the change for all of them. If it fails, each gets the reason.
      for (FullPath path : Set.copyOf(group.getValue().values())) {
        if (log.attemptPart(
            path, () -> writeMembers(group.getKey(), group.getValue().keySet(), gained))) {
          break;
        }
      }
    }
  }

  private void writeMembers(String group, Set<Membership> links, boolean gained)
      throws IOException, InterruptedException {
    String path = "group/id/" + group;
    Polling.REAL_TIME.until(STANDBY_DELAY, () -> engine.read(path).isPresent());
    JsonObject live = engine.read(path).orElseThrow(ChangedSincePlan::new);
    Map<String, Set<String>> members = new HashMap<>();
    for (Membership link : links) {
      Set<String> ids =
          members.computeIfAbsent(
              link.isNested() ? "member_group_ids" : ENTITIES,
              field -> new LinkedHashSet<>(Json.texts(live, field)));
      if (gained) {
        ids.add(link.member());
      } else {
        ids.remove(link.member());
      }
    }
    JsonObject body = new JsonObject();
    // As a list, a thousand members are more texts than OpenBao accepts in a request.
    members.forEach((field, ids) -> body.addProperty(field, String.join(",", ids)));
    update(path, body);
  }

  /**
   * After a merge of entities, Vault can keep a deleted one in a group, and then refuses each write
   * that leaves it there.
   */
  private void update(String path, JsonObject body) throws IOException, InterruptedException {
    try {
      engine.write(path, body);
    } catch (VaultException refused) {
      Set<String> members =
          new LinkedHashSet<>(
              body.has(ENTITIES)
                  ? List.of(body.get(ENTITIES).getAsString().split(",", -1))
                  : Json.texts(engine.read(path).orElse(Json.of()), ENTITIES));
      Optional<List<String>> existing =
          members.isEmpty()
              ? Optional.empty()
              : Task.unlessRefused(() -> engine.api().list(engine.path() + "entity/id"));
      if (existing.isEmpty() || !members.retainAll(Set.copyOf(existing.get()))) {
        throw refused;
      }
      body.addProperty(ENTITIES, String.join(",", members));
      engine.write(path, body);
    }
  }

  private void requireWritten(Write write) throws IOException, InterruptedException {
    Set<Membership> links =
        write.links(true).stream().map(link -> link.withIds(newIds)).collect(Collectors.toSet());
    Predicate<Identity> isWritten =
        live ->
            RULES.differing(write.changedFields(), write.wanted().fields(), live.fields()).isEmpty()
                && Membership.storedIn(live).collect(Collectors.toSet()).containsAll(links);
    if (!Polling.REAL_TIME.until(STANDBY_DELAY, () -> read(write).filter(isWritten).isPresent())) {
      throw new ExplainedException(
          "Vault accepted the write, but the item still differs from the snapshot. Run the command again.");
    }
  }

  private Optional<Identity> read(Write write) throws IOException, InterruptedException {
    Identity wanted = write.wanted();
    return engine
        .read(wanted.idPath().replace(wanted.id(), newIds.getOrDefault(wanted.id(), wanted.id())))
        .map(Identity::fromApi);
  }

  /** Without its type, the server takes a group for an internal one. */
  private static JsonObject withType(Identity identity, JsonObject body) {
    if (!identity.isEntity()) {
      body.addProperty("type", identity.type());
    }
    return body;
  }

  private static String aliasFolder(Identity owner) {
    return owner.isEntity() ? "entity-alias" : "group-alias";
  }
}
