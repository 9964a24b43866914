package vaultsnapshot.recovery.write.identity;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.recovery.snapshot.items.Identity;

/** The entities, internal groups and policies of a cluster, with the API's rules for them. */
final class MemoryIdentities implements IdentityApi {
  /** An entity, whose name begins with {@code e}, or a group. */
  static final class Holder {
    final String name;
    final Set<String> policies = new TreeSet<>();

    /** The IDs of the groups of which it is a direct member. */
    final Set<String> parents = new TreeSet<>();

    boolean isDisabled;

    Holder(String name) {
      this.name = name;
    }

    boolean isEntity() {
      return name.startsWith("e");
    }

    @Override
    public String toString() {
      return name + (isDisabled ? " disabled" : "") + " has " + policies + " in " + parents;
    }
  }

  /** By ID, which is the name unless the holder was recreated. */
  final Map<String, Holder> holders = new TreeMap<>();

  /** The entity of each alias. */
  final Map<String, String> logins = new TreeMap<>();

  /** The policies that have the incident's text. */
  final Set<String> rewritten = new TreeSet<>();

  MemoryIdentities copy() {
    MemoryIdentities copy = new MemoryIdentities();
    holders.forEach((id, holder) -> {
      Holder same = new Holder(holder.name);
      same.policies.addAll(holder.policies);
      same.parents.addAll(holder.parents);
      same.isDisabled = holder.isDisabled;
      copy.holders.put(id, same);
    });
    copy.logins.putAll(logins);
    copy.rewritten.addAll(rewritten);
    return copy;
  }

  /** Returns who has which text of which policy, with an existing token or with a new login. */
  Set<String> access() {
    Set<String> access = new TreeSet<>();
    holders.forEach((id, holder) -> {
      if (holder.isEntity() && !holder.isDisabled) {
        for (String policy : policiesOf(id)) {
          String text = policy + (rewritten.contains(policy) ? " (rewritten)" : "");
          // A recreated entity has another ID, so no existing token belongs to it.
          if (id.equals(holder.name)) {
            access.add(id + " has " + text);
          }
          loginsOf(id).forEach(login -> access.add(login + " has " + text));
        }
      }
    });
    return access;
  }

  List<String> policiesOf(String id) {
    return Stream.concat(Stream.of(id), groupsOf(id).stream())
        .flatMap(each -> holders.get(each).policies.stream())
        .distinct()
        .toList();
  }

  /** Includes the groups above them. */
  List<String> groupsOf(String id) {
    return holders.get(id).parents.stream()
        .flatMap(parent -> Stream.concat(Stream.of(parent), groupsOf(parent).stream()))
        .distinct()
        .toList();
  }

  boolean wouldContainItself(String group, String member) {
    return group.equals(member) || groupsOf(group).contains(member);
  }

  List<String> loginsOf(String id) {
    return logins.keySet().stream().filter(login -> logins.get(login).equals(id)).toList();
  }

  Identity identity(String id) {
    return Identity.fromApi(show(id)).withOnlyApiWritableFields();
  }

  /** A group stores its entities and its parents. An entity doesn't store its groups. */
  Optional<List<Object>> storedFields(String id) {
    return Optional.ofNullable(holders.get(id))
        .map(holder ->
            holder.isEntity()
                ? List.of(holder.policies, holder.isDisabled, loginsOf(id))
                : List.of(holder.policies, holder.parents, membersOf(id, true)));
  }

  private JsonObject show(String id) {
    Holder holder = holders.get(id);
    JsonObject shown =
        Json.of("id", id, "name", holder.name, "policies", List.copyOf(holder.policies));
    JsonObject rest =
        holder.isEntity()
            ? Json.of(
                "disabled",
                holder.isDisabled,
                "aliases",
                loginsOf(id).stream()
                    .map(login -> Json.of("id", login, "name", login, "mount_accessor", "userpass"))
                    .toList())
            : Json.of(
                "type",
                "internal",
                "parent_group_ids",
                List.copyOf(holder.parents),
                "member_entity_ids",
                membersOf(id, true),
                "member_group_ids",
                membersOf(id, false));
    shown.asMap().putAll(rest.asMap());
    return shown;
  }

  private List<String> membersOf(String group, boolean entities) {
    return holders.keySet().stream()
        .filter(id -> holders.get(id).parents.contains(group))
        .filter(id -> holders.get(id).isEntity() == entities)
        .toList();
  }

  @Override
  public Optional<JsonObject> read(String path) {
    String key = lastSegment(path);
    return holders.keySet().stream()
        .filter(id -> key.equals(path.contains("/name/") ? holders.get(id).name : id))
        .findFirst()
        .map(this::show);
  }

  @Override
  public List<String> listEntityIds() {
    return holders.keySet().stream().filter(id -> holders.get(id).isEntity()).toList();
  }

  @Override
  public void write(String path, JsonObject body, JsonObject secret) throws VaultException {
    String name = Json.text(body, "name").orElse("");
    if (path.startsWith("entity-alias")) {
      if (!path.contains("/id/") && logins.containsKey(name)) {
        throw new VaultException("The alias is in use.");
      }
      logins.put(name, Json.text(body, "canonical_id").orElseThrow());
      return;
    }
    String id = path.contains("/id/") ? lastSegment(path) : name + "-new";
    Holder holder = holders.computeIfAbsent(id, _ -> new Holder(name));
    for (String member : ids(body.get("member_group_ids"))) {
      if (wouldContainItself(id, member)) {
        throw new VaultException("The group would contain itself.");
      }
    }
    setMembers(id, body.get("member_entity_ids"), true);
    setMembers(id, body.get("member_group_ids"), false);
    holder.isDisabled = Json.bool(body, "disabled").orElse(holder.isDisabled);
    if (body.has("policies")) {
      holder.policies.clear();
      holder.policies.addAll(Json.textList(body, "policies"));
    }
  }

  private void setMembers(String group, JsonElement list, boolean entities) {
    if (list != null) {
      membersOf(group, entities).forEach(id -> holders.get(id).parents.remove(group));
      ids(list).forEach(id -> holders.get(id).parents.add(group));
    }
  }

  private static List<String> ids(JsonElement list) {
    return list == null || list.getAsString().isEmpty()
        ? List.of()
        : List.of(list.getAsString().split(",", -1));
  }

  @Override
  public void delete(String path) {
    logins.remove(lastSegment(path));
  }

  private static String lastSegment(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  @Override
  public String toString() {
    return holders.values().stream()
        .map(Holder::toString)
        .collect(Collectors.joining("; ", "", "; logins " + logins + "; rewritten " + rewritten));
  }
}
