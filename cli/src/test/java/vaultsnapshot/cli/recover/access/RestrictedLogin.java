package vaultsnapshot.cli.recover.access;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.BaoAnswer;

/**
 * A login with an alias, an entity and a group of its own, which a deny policy or an MFA
 * enforcement restricts. It is an AppRole, because hashing hundreds of passwords takes minutes.
 *
 * @param deleted what the incident deletes
 * @param recovered the one deleted part that the operator asks for
 */
record RestrictedLogin(
    OperatedCluster vault, String name, Layout layout, Set<Part> deleted, Part recovered) {

  enum Part {
    LOGIN,
    ALIAS,
    ENTITY,
    GROUP,
    POLICY,
    ENFORCEMENT
  }

  /**
   * Which part has the policy {@code hr}, which has the deny policy, and which needs MFA.
   *
   * @param deniedPath what the deny policy denies
   */
  record Layout(Part granted, Optional<Part> denied, Optional<Part> enforced, String deniedPath) {
    Layout(Part granted, Optional<Part> denied, Optional<Part> enforced) {
      this(granted, denied, enforced, "hr/pay");
    }

    /** Returns a layout whose denial overlaps no grant. */
    static Layout harmless(Part granted, Part denied) {
      return new Layout(granted, Optional.of(denied), Optional.empty(), "legal/*");
    }

    List<Part> parts() {
      return Stream.of(Part.values())
          .filter(part -> part != Part.POLICY || denied.isPresent())
          .filter(part -> part != Part.ENFORCEMENT || enforced.isPresent())
          .toList();
    }
  }

  /** An alias is recovered with its entity. */
  String pathOf(Part part) {
    return switch (part) {
      case LOGIN -> "auth/table/role/" + name;
      case ALIAS, ENTITY -> "identity/entity/name/" + name;
      case GROUP -> "identity/group/name/" + name;
      case POLICY -> "sys/policies/acl/" + name;
      case ENFORCEMENT -> "identity/mfa/login-enforcement/" + name;
    };
  }

  void create(String accessor, String mfaMethod) {
    if (layout.denied().isPresent()) {
      vault.putPolicy(
          name, "path \"%s\" { capabilities = [\"deny\"] }".formatted(layout.deniedPath()));
    }
    vault.write(
        pathOf(Part.LOGIN),
        "{'role_id':'%s','bind_secret_id':false,'token_bound_cidrs':'127.0.0.0/8','token_type':'batch','token_policies':%s}",
        name,
        policiesOf(Part.LOGIN));
    String entity = vault.identity("entity", name, "{'policies':%s}", policiesOf(Part.ENTITY));
    vault.alias(entity, accessor, name);
    String group =
        vault.identity(
            "group",
            name,
            "{'policies':%s,'member_entity_ids':'%s'}",
            policiesOf(Part.GROUP),
            entity);
    if (layout.enforced().isPresent()) {
      boolean isOnGroup = layout.enforced().get() == Part.GROUP;
      vault.write(
          pathOf(Part.ENFORCEMENT),
          "{'mfa_method_ids':'%s','identity_%s_ids':'%s'}",
          mfaMethod,
          isOnGroup ? "group" : "entity",
          isOnGroup ? group : entity);
    }
  }

  private List<String> policiesOf(Part part) {
    return Stream.concat(
            Stream.of("'hr'").filter(_ -> layout.granted() == part),
            layout.denied().filter(part::equals).map(_ -> "'" + name + "'").stream())
        .toList();
  }

  void damage() {
    for (Part part : deleted) {
      vault.delete(
          part == Part.ALIAS
              ? "identity/entity-alias/id/" + aliases().getFirst().get("id").getAsString()
              : pathOf(part));
    }
  }

  private List<JsonObject> aliases() {
    return Json.objects(vault.read(pathOf(Part.ENTITY)), "aliases");
  }

  boolean isRecovered() {
    return vault.has(pathOf(recovered)) && (recovered != Part.ALIAS || !aliases().isEmpty());
  }

  /** Returns what a login without a second factor can read. It leaves no new entity behind. */
  Set<String> access() {
    BaoAnswer answer =
        vault
            .admin()
            .withToken("")
            .call("POST", "auth/table/login", Optional.of(Json.of("role_id", name)));
    Set<String> readable = new TreeSet<>();
    if (!answer.isSuccess() || answer.auth().get("client_token").getAsString().isEmpty()) {
      return readable;
    }
    Stream.of("hr/pay", "hr/menu")
        .filter(path -> vault.mayRead(answer.auth(), path))
        .forEach(readable::add);
    String entity = "identity/entity/id/" + answer.auth().get("entity_id").getAsString();
    if (!vault.read(entity, "name").equals(name)) {
      vault.delete(entity);
    }
    return readable;
  }

  @Override
  public String toString() {
    return "%s: %s, deleted %s, recovered %s".formatted(name, layout, deleted, recovered);
  }
}
