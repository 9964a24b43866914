package vaultsnapshot.recovery.recover.online.identity;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.recover.online.item.ApiItems;
import vaultsnapshot.recovery.recover.online.item.OnlineEngine;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.items.Alias;
import vaultsnapshot.recovery.snapshot.items.FieldChange;
import vaultsnapshot.recovery.snapshot.items.Fields;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.IdentityStore;
import vaultsnapshot.recovery.snapshot.items.RecordNames;
import vaultsnapshot.recovery.write.api.Item;
import vaultsnapshot.recovery.write.api.JsonItem;
import vaultsnapshot.recovery.write.api.LiveEngine;
import vaultsnapshot.recovery.write.compare.Difference;
import vaultsnapshot.recovery.write.compare.Difference.State;
import vaultsnapshot.recovery.write.compare.LiveComparison;
import vaultsnapshot.recovery.write.references.Ids;
import vaultsnapshot.recovery.write.references.ReferenceChange;

/**
 * Entities and groups, with their aliases and members. The API gives a missing one a new ID, so one
 * that Vault doesn't have under its old ID is found by its name.
 */
public final class Identities implements ApiItems {
  private static final String NEW_ID =
      "it gets a new ID, so MFA enforcements, OIDC assignments and policies that name the old one no longer apply to it";
  private static final String MEMBERS = "members";
  private static final String PARENTS = "parent_groups";
  private static final Fields FIELDS =
      Fields.ofApi().shows("name type policies members parent_groups");

  private final OnlineEngine source;
  private final LiveEngine live;
  private final IdentityStore old;
  private final Aliases aliases;

  public Identities(OnlineEngine source) throws IOException {
    if (source.isCopy()) {
      throw new InvalidInputException("--to", "doesn't work for entities and groups");
    }
    this.source = source;
    this.live = source.live;
    OpenSnapshot snapshot = source.snapshot.snapshot();
    this.old = IdentityStore.read(snapshot, source.snapshot.folderOf(source.engine));
    this.aliases = new Aliases(live, new RecordNames(snapshot));
  }

  /** Entities come before their local aliases and their groups. */
  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    List<Identity> all = new ArrayList<>(old.all());
    all.sort(Comparator.comparing(identity -> !identity.isEntity()));
    for (Identity identity : all) {
      if (source.wants(identity.path())) {
        receiver.accept(new Item(identity.path(), _ -> compare(identity)));
      }
      for (Alias alias : identity.aliases()) {
        // Otherwise it comes back with its entity.
        if (alias.isLocal() && source.wants(alias.path())) {
          receiver.accept(new Item(alias.path(), _ -> compareLocalAlias(identity, alias)));
        }
      }
    }
  }

  @Override
  public boolean areOrdered() {
    return true;
  }

  private static String folder(Identity identity) {
    return identity.isEntity() ? "entity" : "group";
  }

  /** One that was renamed has its ID, and one that was created again has its name. */
  private Optional<JsonObject> find(Identity identity) throws IOException, InterruptedException {
    Optional<JsonObject> same = live.read(identity.idPath());
    return same.isPresent() ? same : live.read(identity.path());
  }

  private Optional<String> liveId(Identity identity) throws IOException, InterruptedException {
    return find(identity).flatMap(found -> Json.text(found, "id"));
  }

  /** Leaves out those that Vault doesn't have. The comparison after writing names them. */
  private List<String> liveIds(List<Identity> identities) throws IOException, InterruptedException {
    List<String> ids = new ArrayList<>();
    for (Identity identity : identities) {
      liveId(identity).ifPresent(ids::add);
    }
    return ids;
  }

  private List<Identity> known(List<String> ids) {
    return ids.stream().flatMap(id -> old.get(id).stream()).toList();
  }

  /** Returns the groups that name an identity, and that the user hasn't excluded. */
  private List<Identity> groupsNaming(Identity identity) {
    return old.groupsNaming(identity).stream()
        .filter(group -> !source.excludes(group.path()))
        .toList();
  }

  private LiveComparison compareLocalAlias(Identity entity, Alias alias)
      throws IOException, InterruptedException {
    Optional<String> owner = liveId(entity);
    if (owner.isPresent()) {
      return new LiveComparison(
          aliases.compare(alias, owner.get()), () -> aliases.add(alias, owner.get(), false));
    }
    return LiveComparison.of(
        source.selects(entity.path())
            ? Difference.SAME
            : Difference.because(
                "Its entity is missing. Recover that, which brings this alias along."));
  }

  private static JsonObject settings(Identity identity) {
    JsonObject settings =
        Json.of(
            "name",
            identity.name(),
            "policies",
            identity.policies(),
            "metadata",
            identity.metadata());
    if (identity.isEntity()) {
      settings.addProperty("disabled", identity.isDisabled());
    } else {
      settings.addProperty("type", identity.type());
    }
    return settings;
  }

  private LiveComparison compare(Identity identity) throws IOException, InterruptedException {
    Optional<JsonObject> found = find(identity);
    Difference difference =
        found.isEmpty() ? whenMissing(identity) : compare(identity, found.get());
    if (!identity.mfaMethods().isEmpty()) {
      difference = difference.losing(List.of("its MFA secrets, unless it still has them"));
    }
    // Members are found by their names, so only aliases can name a dead ID.
    ReferenceChange references =
        ReferenceChange.between(
            Ids.in(Json.of("aliases", List.copyOf(Aliases.of(found).keySet()))),
            Ids.in(identity.fields().get("aliases")));
    return new LiveComparison(difference, references, () -> write(identity, found));
  }

  private Difference whenMissing(Identity identity) throws IOException, InterruptedException {
    Difference taken = aliases.compare(identity, Optional.empty());
    List<String> remarks = new ArrayList<>(List.of(NEW_ID));
    remarks.addAll(taken.remarks());
    List<Identity> groups =
        identity.isEntity() ? groupsNaming(identity) : known(identity.parents());
    if (!groups.isEmpty()) {
      remarks.add(
          "it joins these groups again if they exist: "
              + groups.stream().map(Identity::name).sorted().collect(Collectors.joining(" ")));
    }
    State state = taken.state() == State.LOSES_VALUE ? State.LOSES_VALUE : State.MISSING;
    return Difference.of(state, remarks)
        .seeing(liveIds(relatives(identity)))
        .marked(Difference.Mark.NEW_ID);
  }

  /**
   * Returns its groups and members. They are also found by their names, which others can get after
   * the plan. This run can give the selected ones new IDs, but only after all entities.
   */
  private List<Identity> relatives(Identity identity) {
    if (identity.isEntity()) {
      return groupsNaming(identity);
    }
    return Stream.of(known(identity.members()), known(identity.parents()), groupsNaming(identity))
        .flatMap(List::stream)
        .filter(other -> !source.selects(other.path()))
        .toList();
  }

  private Difference compare(Identity identity, JsonObject found)
      throws IOException, InterruptedException {
    JsonObject wanted = settings(identity);
    JsonObject present = new JsonObject();
    wanted.keySet().forEach(name -> present.add(name, found.get(name)));
    Difference difference = new JsonItem(wanted, FIELDS).differenceTo(present, State.LOSES_VALUE);
    if (identity.kind() == Identity.Kind.INTERNAL_GROUP) {
      difference =
          plusMembers(
              difference, MEMBERS, Json.texts(found, "member_entity_ids"), identity.members());
    }
    if (!identity.isEntity()) {
      difference =
          plusMembers(
              difference, PARENTS, Json.texts(found, "parent_group_ids"), identity.parents());
    }
    Difference ofAliases = aliases.compare(identity, Optional.of(found));
    difference = difference.plus(State.LOSES_VALUE, ofAliases.remarks());
    if (Json.text(found, "id").equals(Optional.of(identity.id()))) {
      boolean addsAlias = ofAliases.marks().contains(Difference.Mark.NEW_ID);
      difference = difference.losing(ofAliases.lost());
      return addsAlias ? difference.marked(Difference.Mark.NEW_ID) : difference;
    }
    difference =
        difference
            .createdAgain()
            .losing(
                List.of(
                    "its old ID (it was created again; --exact --overwrite brings the ID back)"));
    return source.request.overwrite() ? difference.marked(Difference.Mark.NEW_ID) : difference;
  }

  /** A member that this run brings back joins by itself, so its absence is no difference here. */
  private Difference plusMembers(
      Difference difference, String field, List<String> liveIds, List<String> oldIds)
      throws IOException, InterruptedException {
    Set<String> present = Set.copyOf(liveIds);
    Map<String, String> wanted = new LinkedHashMap<>();
    for (Identity member : known(oldIds)) {
      Optional<String> id =
          present.contains(member.id()) ? Optional.of(member.id()) : liveId(member);
      if (id.isPresent() || !source.selects(member.path())) {
        wanted.put(id.orElse(member.id()), member.name());
      }
    }
    Map<String, String> names = new HashMap<>(wanted);
    for (String id : liveIds) {
      if (!wanted.containsKey(id)) {
        live.read((field.equals(MEMBERS) ? "entity/id/" : "group/id/") + id)
            .flatMap(member -> Json.text(member, "name"))
            .ifPresent(name -> names.put(id, name));
      }
    }
    // The server keeps the IDs of deleted parents.
    List<String> existing = liveIds.stream().filter(names::containsKey).sorted().toList();
    Difference all = difference;
    for (FieldChange change :
        FIELDS.between(Json.of(field, existing), Json.of(field, List.copyOf(wanted.keySet())))) {
      String step = change.naming(id -> names.getOrDefault(id, id)).asStep();
      all = all.plus(State.LOSES_VALUE, List.of(step)).seeing(change);
    }
    return all;
  }

  private void write(Identity identity, Optional<JsonObject> before)
      throws IOException, InterruptedException {
    JsonObject body = settings(identity);
    if (identity.kind() == Identity.Kind.INTERNAL_GROUP) {
      body.asMap().putAll(Json.of("member_entity_ids", liveIds(known(identity.members()))).asMap());
      if (before.isEmpty()) {
        body.asMap().putAll(Json.of("member_group_ids", liveIds(groupsNaming(identity))).asMap());
      }
    }
    Optional<String> oldId = before.flatMap(found -> Json.text(found, "id"));
    JsonObject written = live.write(folder(identity) + oldId.map("/id/"::concat).orElse(""), body);
    String id =
        oldId
            .or(() -> Json.text(written, "id"))
            .orElseThrow(() -> new ExplainedException("Vault didn't return its ID."));
    if (!identity.isEntity()) {
      List<String> parents = liveIds(known(identity.parents()));
      Set<String> touched = new LinkedHashSet<>(parents);
      touched.addAll(Json.texts(before.orElse(Json.of()), "parent_group_ids"));
      for (String parent : touched) {
        setMember(parent, "member_group_ids", id, parents.contains(parent));
      }
    } else if (before.isEmpty()) {
      for (String group : liveIds(groupsNaming(identity))) {
        setMember(group, "member_entity_ids", id, true);
      }
    }
    aliases.write(identity, id, before);
  }

  private void setMember(String group, String field, String member, boolean isMember)
      throws IOException, InterruptedException {
    String path = "group/id/" + group;
    Set<String> members = new LinkedHashSet<>(Json.texts(live.read(path).orElse(Json.of()), field));
    if (isMember ? members.add(member) : members.remove(member)) {
      live.write(path, Json.of(field, List.copyOf(members)));
    }
  }
}
