package vaultsnapshot.recovery.recover.online;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.tasks.Receiver;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.DataApi;
import vaultsnapshot.recovery.products.StoredFields;
import vaultsnapshot.recovery.snapshot.Mount;
import vaultsnapshot.recovery.snapshot.Namespace;
import vaultsnapshot.recovery.snapshot.items.Identity;
import vaultsnapshot.recovery.snapshot.items.Identity.Kind;
import vaultsnapshot.recovery.snapshot.items.RecordNames;

/**
 * Entities and groups, with their aliases and members. They go through the API, because many share
 * a record, and a login may have created a second entity since.
 */
final class Identities implements ApiItems {
  static final String PATH = "identity/";

  private static final String NEW_ID =
      "it gets a new ID, so MFA enforcements, OIDC assignments and policies that name the old one no longer apply to it";

  private final DataApi api;
  private final Map<String, Identity> all;

  private final Predicate<Identity> isSelected;
  private final Aliases aliases;

  private Identities(
      DataApi api, Map<String, Identity> all, Predicate<Identity> isSelected, Aliases aliases) {
    this.api = api;
    this.all = all;

    this.isSelected = isSelected;
    this.aliases = aliases;
  }

  /**
   * @param request with the paths in this namespace
   */
  static Identities of(
      RecoveryRequest request, Namespace namespace, Mount engine, Selection selection)
      throws IOException {
    if (!selection.path().equals(selection.target())) {
      throw new InvalidInputException("--to", "doesn't work for entities and groups");
    }
    Map<String, Identity> all = Identity.readAll(namespace.snapshot(), namespace.folderOf(engine));
    Predicate<Identity> isSelected =
        identity ->
            request.selections().stream()
                .anyMatch(each -> each.targetOf(PATH + identity.path()).isPresent());
    return new Identities(
        request.api(),
        all,
        isSelected,
        new Aliases(request.api(), new RecordNames(namespace.snapshot()), all));
  }

  @Override
  public void read(Receiver<Item> receiver) throws IOException, InterruptedException {
    for (Identity identity :
        all.values().stream().sorted(Comparator.comparingInt(this::rank)).toList()) {
      receiver.accept(
          identity.kind() == Kind.LOCAL_ALIAS
              ? new Item(
                  PATH + identity.path(),
                  _ -> compareLocalAlias(identity),
                  _ -> aliases.add(identity.aliases().getFirst(), ownerOf(identity), false))
              : new Item(PATH + identity.path(), _ -> compare(identity), _ -> write(identity)));
    }
  }

  @Override
  public Optional<Pattern> records() {
    return Optional.of(Pattern.compile("packer/.+"));
  }

  @Override
  public boolean areOrdered() {
    return true;
  }

  @Override
  public int rank(Selection selection) {
    return all.values().stream()
        .filter(identity -> selection.targetOf(PATH + identity.path()).isPresent())
        .mapToInt(this::rank)
        .min()
        .orElse(0);
  }

  /** Entities come before their aliases and groups, and groups before those that they contain. */
  private int rank(Identity identity) {
    return identity.kind() == Kind.ENTITY
        ? 1
        : 2 + known(identity.parents()).mapToInt(this::rank).max().orElse(0);
  }

  private Stream<Identity> known(List<String> ids) {
    return ids.stream().map(all::get).filter(Objects::nonNull);
  }

  private static String folder(Identity identity) {
    return PATH + (identity.kind() == Kind.ENTITY ? "entity" : "group");
  }

  /** One that was renamed has its ID, and one that was created again has its name. */
  private Optional<JsonObject> find(Identity identity) throws IOException, InterruptedException {
    Optional<JsonObject> same = api.read(folder(identity) + "/id/" + identity.id());
    return same.isPresent() ? same : api.read(folder(identity) + "/name/" + identity.name());
  }

  private Optional<String> liveId(Identity identity) throws IOException, InterruptedException {
    return find(identity).flatMap(live -> Json.text(live, "id"));
  }

  private String ownerOf(Identity localAlias) throws IOException, InterruptedException {
    Identity entity = all.get(localAlias.aliases().getFirst().owner());
    return (entity == null ? Optional.<String>empty() : liveId(entity))
        .orElseThrow(() ->
            new ExplainedException(
                "Its entity is missing. Recover that, which brings this alias along."));
  }

  private Difference compareLocalAlias(Identity alias) throws IOException, InterruptedException {
    return aliases.compare(alias.aliases().getFirst(), ownerOf(alias));
  }

  private static JsonObject settings(Identity identity) {
    JsonObject metadata = new JsonObject();
    identity.metadata().forEach(metadata::addProperty);
    JsonObject settings =
        Json.of("name", identity.name(), "policies", identity.policies(), "metadata", metadata);
    if (identity.kind() == Kind.ENTITY) {
      settings.addProperty("disabled", identity.disabled());
    } else {
      settings.addProperty(
          "type", identity.kind() == Kind.EXTERNAL_GROUP ? "external" : "internal");
    }
    return settings;
  }

  private Difference compare(Identity identity) throws IOException, InterruptedException {
    Optional<JsonObject> found = find(identity);
    List<String> mfa =
        identity.mfaSecrets().isEmpty()
            ? List.of()
            : List.of("its MFA secrets, unless it still has them");
    if (found.isEmpty()) {
      Difference taken = aliases.compare(identity, Optional.empty());
      List<String> remarks = new ArrayList<>(List.of(NEW_ID));
      remarks.addAll(taken.remarks());
      List<String> groups =
          Stream.concat(
                  known(identity.parents()),
                  all.values().stream().filter(group -> group.members().contains(identity.id())))
              .map(Identity::name)
              .sorted()
              .toList();
      if (!groups.isEmpty()) {
        remarks.add("it joins these groups again if they exist: " + String.join(" ", groups));
      }
      return new Difference(
          taken.state() == Difference.State.LOSES_VALUE ? taken.state() : Difference.State.MISSING,
          relatives(identity).hashCode(),
          remarks,
          mfa);
    }
    JsonObject live = found.get();
    JsonObject settings = settings(identity);
    List<String> changes = new ArrayList<>();
    for (String name : settings.keySet()) {
      if (name.equals("policies")) {
        describe(name, Json.texts(live, name), identity.policies()).ifPresent(changes::add);
      } else if ((StoredFields.isSet(settings.get(name)) || StoredFields.isSet(live.get(name)))
          && !settings.get(name).equals(live.get(name))) {
        changes.add("change " + name);
      }
    }
    changes.addAll(aliases.compare(identity, found).remarks());
    if (identity.kind() == Kind.INTERNAL_GROUP) {
      compareMembers(
              "members", PATH + "entity", Json.texts(live, "member_entity_ids"), identity.members())
          .ifPresent(changes::add);
    }
    if (identity.kind() != Kind.ENTITY) {
      compareMembers(
              "parent groups",
              PATH + "group",
              Json.texts(live, "parent_group_ids"),
              identity.parents())
          .ifPresent(changes::add);
    }
    return changes.isEmpty()
        ? Difference.SAME.losing(mfa)
        : new Difference(Difference.State.LOSES_VALUE, relatives(identity).hashCode(), changes, mfa)
            .seeing(Difference.valuesOf(settings, live));
  }

  /**
   * Returns the live IDs of its groups and members. They are also found by their names, which
   * others can get after the plan. The selected ones get new IDs in this run.
   */
  private List<String> relatives(Identity identity) throws IOException, InterruptedException {
    return liveIds(
        Stream.of(
                known(identity.members()),
                known(identity.parents()),
                all.values().stream()
                    .filter(other ->
                        other.members().contains(identity.id())
                            || other.parents().contains(identity.id())))
            .flatMap(each -> each)
            .filter(isSelected.negate()));
  }

  /**
   * Compares by names, so that the result stays the same when a member comes back with a new ID.
   */
  private Optional<String> compareMembers(
      String field, String folder, List<String> liveIds, List<String> oldIds)
      throws IOException, InterruptedException {
    Set<String> others = new TreeSet<>(liveIds);
    List<String> missing = new ArrayList<>();
    for (Identity member : known(oldIds).toList()) {
      if (!others.remove(member.id()) && liveId(member).filter(others::remove).isEmpty()) {
        missing.add(member.name());
      }
    }
    List<String> added = new ArrayList<>();
    for (String id : others) {
      api.read(folder + "/id/" + id)
          .flatMap(member -> Json.text(member, "name"))
          .ifPresent(added::add);
    }
    return describe(field, added, missing);
  }

  /** Returns such a text as {@code change members -eve +bob}. */
  static Optional<String> describe(String field, List<String> live, List<String> wanted) {
    String changes =
        Stream.concat(
                live.stream().filter(each -> !wanted.contains(each)).sorted().map(" -"::concat),
                wanted.stream().filter(each -> !live.contains(each)).sorted().map(" +"::concat))
            .collect(Collectors.joining());
    return changes.isEmpty() ? Optional.empty() : Optional.of("change " + field + changes);
  }

  private void write(Identity identity) throws IOException, InterruptedException {
    Optional<JsonObject> before = find(identity);
    JsonObject body = settings(identity);
    if (identity.kind() == Kind.INTERNAL_GROUP) {
      body.asMap().putAll(Json.of("member_entity_ids", liveIds(known(identity.members()))).asMap());
    }
    if (before.isEmpty() && identity.kind() == Kind.INTERNAL_GROUP) {
      // Selected groups follow, and join their parents themselves.
      Stream<Identity> children =
          all.values().stream()
              .filter(child -> child.parents().contains(identity.id()) && !isSelected.test(child));
      body.asMap().putAll(Json.of("member_group_ids", liveIds(children)).asMap());
    }
    Optional<String> oldId = before.flatMap(live -> Json.text(live, "id"));
    JsonObject written = api.write(folder(identity) + oldId.map("/id/"::concat).orElse(""), body);
    String id =
        oldId
            .or(() -> Json.text(written, "id"))
            .orElseThrow(() -> new ExplainedException("Vault didn't return its ID."));
    if (identity.kind() != Kind.ENTITY) {
      List<String> parents = liveIds(known(identity.parents()));
      for (String parent :
          Stream.concat(
                  parents.stream(),
                  Json.texts(before.orElse(Json.of()), "parent_group_ids").stream())
              .distinct()
              .toList()) {
        setMember(parent, "member_group_ids", id, parents.contains(parent));
      }
    } else if (before.isEmpty()) {
      for (String group :
          liveIds(
              all.values().stream()
                  .filter(
                      each -> each.members().contains(identity.id()) && !isSelected.test(each)))) {
        setMember(group, "member_entity_ids", id, true);
      }
    }
    aliases.write(identity, id, before);
  }

  /** Leaves out those that Vault doesn't have. The comparison after writing names them. */
  private List<String> liveIds(Stream<Identity> identities)
      throws IOException, InterruptedException {
    List<String> ids = new ArrayList<>();
    for (Identity identity : identities.toList()) {
      liveId(identity).ifPresent(ids::add);
    }
    return ids;
  }

  private void setMember(String group, String field, String member, boolean isMember)
      throws IOException, InterruptedException {
    String path = PATH + "group/id/" + group;
    Set<String> members = new LinkedHashSet<>(Json.texts(api.read(path).orElse(Json.of()), field));
    if (isMember ? members.add(member) : members.remove(member)) {
      api.write(path, Json.of(field, List.copyOf(members)));
    }
  }
}
