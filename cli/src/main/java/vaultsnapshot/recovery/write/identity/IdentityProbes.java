package vaultsnapshot.recovery.write.identity;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import vaultsnapshot.core.tasks.IoRunnable;
import vaultsnapshot.core.tasks.IoSupplier;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.apply.ChangedSincePlan;
import vaultsnapshot.recovery.apply.StepWriter;
import vaultsnapshot.recovery.apply.WriteProbe;
import vaultsnapshot.recovery.merge.Membership;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.Identity;

/**
 * Provides the {@link WriteProbe}s for the entities and groups of one namespace. Each reads the
 * live state, and returns the request to send, if one is needed.
 *
 * <p>The probes must run in the order of their steps, because they record what is done for later
 * ones: the new ID of a recreated entity or group, and the settings written so far. Only probes of
 * different entities and groups may run at the same time.
 */
final class IdentityProbes {
  private static final String MEMBER_ENTITY_IDS = "member_entity_ids";

  private final IdentityApi api;

  /** The new IDs of recreated entities and groups, by their old IDs. */
  private final Map<String, String> newIds = new ConcurrentHashMap<>();

  /** The settings that each entity or group should have after the steps that have run so far. */
  private final Map<String, JsonObject> expectedSettings = new ConcurrentHashMap<>();

  IdentityProbes(IdentityApi api) {
    this.api = api;
  }

  /** Returns {@code DRIFTED} unless an entity or group is still as the plan saw it. */
  WriteProbe.ItemState probeUnchanged(IdentityEdit edit) throws IOException, InterruptedException {
    // If aliases change, check all fields, not just the changed ones. The entity may have been
    // disabled since planning, and taking away its alias would let that user log in again.
    List<String> fields =
        edit.changedFields().contains("aliases")
            ? IdentityEdit.NON_MEMBER_FIELDS
            : edit.changedFields();
    // Expect the settings that earlier steps have written. This check can be deferred until the
    // operator regains a permission, and so can follow a write to the operator's group.
    JsonObject expectedFields = edit.fieldsAtPlan();
    expectedFields.asMap().putAll(expectedSettings.getOrDefault(edit.id(), Json.of()).asMap());
    return edit.identityAtPlan().isEmpty() || hasFieldValues(read(edit), fields, expectedFields)
        ? WriteProbe.AS_WANTED
        : WriteProbe.DRIFTED;
  }

  /**
   * Returns a probe that creates an entity or group if it is missing, without its aliases and
   * memberships, and then verifies the result.
   */
  WriteProbe creationProbe(IdentityEdit edit) {
    Identity wanted = edit.wanted();
    AtomicBoolean isSent = new AtomicBoolean();
    IoRunnable create =
        () -> {
          isSent.set(true);
          api.write(
              wanted.isEntity() ? "entity" : "group",
              addGroupType(wanted, edit.changedSettings()),
              /* sensitiveFields= */ Json.of());
        };
    return () -> {
      // Look the identity up by name: if the response was lost, its new ID is unknown.
      Optional<Identity> live = api.read(wanted.namePath()).map(Identity::fromApi);
      if (live.isEmpty()) {
        return new WriteProbe.NeedsWrite(create);
      }
      if (!isSent.get()
          || !hasFieldValues(live.get(), wanted.settings().keySet(), wanted.settings())) {
        return WriteProbe.DRIFTED;
      }
      newIds.put(wanted.id(), live.get().id());
      return WriteProbe.AS_WANTED;
    };
  }

  /**
   * Probes a write of some {@code settings}. They may be temporary, such as a placeholder name that
   * a later step replaces, so the write is also skipped if the fields have their final values.
   */
  WriteProbe.ItemState probeSettings(IdentityEdit edit, JsonObject settings)
      throws IOException, InterruptedException {
    Identity live = read(edit);
    JsonObject expectedFields =
        expectedSettings.computeIfAbsent(
            edit.id(), _ -> edit.identityAtPlan().orElseThrow().settings());
    Set<String> fields = settings.keySet();
    if (hasFieldValues(live, fields, settings)
        || hasFieldValues(live, fields, edit.wanted().settings())) {
      expectedFields.asMap().putAll(settings.asMap());
      return WriteProbe.AS_WANTED;
    }
    return hasFieldValues(live, fields, expectedFields)
        ? new WriteProbe.NeedsWrite(
            () -> update(live.idPath(), addGroupType(live, settings.deepCopy())))
        : WriteProbe.DRIFTED;
  }

  WriteProbe.ItemState probeAliasRemoval(IdentityEdit edit, Alias alias)
      throws IOException, InterruptedException {
    Optional<String> path = findAliasPath(alias, read(edit));
    return path.isEmpty()
        ? WriteProbe.AS_WANTED
        : new WriteProbe.NeedsWrite(() -> api.delete(path.get()));
  }

  /** Probes the write that gives an entity or group this alias, or moves it there from another. */
  WriteProbe.ItemState probeAliasWrite(
      IdentityEdit edit, Alias alias, Optional<IdentityEdit> movedFrom)
      throws IOException, InterruptedException {
    Identity owner = read(edit);
    if (owner.aliases().stream()
        .anyMatch(liveAlias ->
            liveAlias.accessorAndName().equals(alias.accessorAndName())
                && liveAlias.customMetadata().equals(alias.customMetadata()))) {
      return WriteProbe.AS_WANTED;
    }
    Identity holder = movedFrom.isPresent() ? read(movedFrom.get()) : owner;
    boolean isDisabledSincePlan =
        movedFrom.isPresent()
            && holder.isDisabled()
            && !movedFrom.get().wanted().isDisabled()
            && !movedFrom.get().identityAtPlan().orElseThrow().isDisabled();
    if (isDisabledSincePlan) {
      return WriteProbe.DRIFTED;
    }
    JsonObject body =
        Json.of(
            "name",
            alias.name(),
            "mount_accessor",
            alias.mountAccessor(),
            "canonical_id",
            owner.id());
    if (owner.isEntity()) {
      body.add("custom_metadata", alias.customMetadata());
    }
    String path = findAliasPath(alias, holder).orElse(aliasEndpoint(owner));
    return new WriteProbe.NeedsWrite(
        () -> api.write(path, body, /* sensitiveFields= */ Json.of("name", alias.name())));
  }

  /** The API only accepts a group's complete member list, so this edits the live list. */
  WriteProbe.ItemState probeMemberChange(List<Membership> memberships, boolean isAddition)
      throws IOException, InterruptedException {
    JsonObject live = read("group", memberships.getFirst().groupId());
    Map<String, Set<String>> members = new HashMap<>();
    boolean differs = false;
    for (Membership membership : memberships) {
      Set<String> ids =
          members.computeIfAbsent(
              membership.isMemberAGroup() ? "member_group_ids" : MEMBER_ENTITY_IDS,
              field -> new LinkedHashSet<>(Json.textList(live, field)));
      String member = membership.withIdsMapped(newIds).memberId();
      differs |= isAddition ? ids.add(member) : ids.remove(member);
    }
    JsonObject body = new JsonObject();
    // OpenBao limits the number of JSON strings in a request, so the IDs are sent as one string.
    members.forEach((field, ids) -> body.addProperty(field, String.join(",", ids)));
    return differs
        ? new WriteProbe.NeedsWrite(() -> update(Identity.fromApi(live).idPath(), body))
        : WriteProbe.AS_WANTED;
  }

  /**
   * Updates an entity or group. If Vault refuses, retries without the member entities that no
   * longer exist. After entities are merged, Vault can keep a deleted entity in a group, and then
   * refuses every write that leaves it there.
   */
  private void update(String path, JsonObject body) throws IOException, InterruptedException {
    try {
      api.write(path, body, /* sensitiveFields= */ Json.of());
    } catch (VaultException refusal) {
      Set<String> members =
          new LinkedHashSet<>(
              body.has(MEMBER_ENTITY_IDS)
                  ? List.of(body.get(MEMBER_ENTITY_IDS).getAsString().split(",", -1))
                  : Json.textList(api.read(path).orElse(Json.of()), MEMBER_ENTITY_IDS));
      members.remove("");
      if (members.isEmpty()) {
        throw refusal;
      }
      Optional<List<String>> existingIds = IoSupplier.emptyOnPermanentFailure(api::listEntityIds);
      boolean dropped = existingIds.isPresent() && members.retainAll(Set.copyOf(existingIds.get()));
      if (!dropped) {
        throw refusal;
      }
      body.addProperty(MEMBER_ENTITY_IDS, String.join(",", members));
      api.write(path, body, /* sensitiveFields= */ Json.of());
    }
  }

  private Identity read(IdentityEdit edit) throws IOException, InterruptedException {
    return Identity.fromApi(read(edit.wanted().isEntity() ? "entity" : "group", edit.id()));
  }

  private JsonObject read(String kind, String oldId) throws IOException, InterruptedException {
    String path = kind + "/id/" + newIds.getOrDefault(oldId, oldId);
    Optional<JsonObject> response = api.read(path);
    if (response.isEmpty() && newIds.containsKey(oldId)) {
      // Wait and retry once, because a load balancer may have chosen a standby that doesn't have
      // the new entity or group yet.
      Thread.sleep(StepWriter.MAX_STANDBY_LAG);
      response = api.read(path);
    }
    return response.orElseThrow(ChangedSincePlan::new);
  }

  private static boolean hasFieldValues(
      Identity live, Collection<String> fields, JsonObject values) {
    return IdentityEdit.FIELD_RULES
        .differingFields(List.copyOf(fields), values, live.comparedFields())
        .isEmpty();
  }

  private static Optional<String> findAliasPath(Alias alias, Identity owner) {
    return owner.aliases().stream()
        .filter(liveAlias -> owner.aliasKey(liveAlias).equals(owner.aliasKey(alias)))
        .findFirst()
        .map(liveAlias -> aliasEndpoint(owner) + "/id/" + liveAlias.id());
  }

  /** The server treats a group as internal if a request has no type. */
  private static JsonObject addGroupType(Identity identity, JsonObject body) {
    if (!identity.isEntity()) {
      body.addProperty("type", identity.type());
    }
    return body;
  }

  private static String aliasEndpoint(Identity owner) {
    return owner.isEntity() ? "entity-alias" : "group-alias";
  }
}
