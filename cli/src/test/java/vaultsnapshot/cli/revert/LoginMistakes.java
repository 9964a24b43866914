package vaultsnapshot.cli.revert;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import okhttp3.tls.HeldCertificate;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.clients.Authenticator;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.TestServerException;

/** Mistakes with the users, roles and identities of an auth method with this name. */
record LoginMistakes(OperatedCluster vault, String name) {
  private String auth(String path) {
    return "auth/" + name + "/" + path;
  }

  private String entity() {
    return "identity/entity/name/" + name;
  }

  private String group() {
    return "identity/group/name/" + name;
  }

  private void enable(String type) {
    vault.enable("auth/" + name, type);
    vault.write("sys/auth/" + name + "/tune", "{'user_lockout_config':{'lockout_disable':true}}");
  }

  private void user() {
    enable("userpass");
    setPassword("old");
  }

  private void setPassword(String password) {
    vault.write(auth("users/ann"), "{'password':'%s'}", password);
  }

  private boolean accepts(String path, JsonObject body) {
    return vault.admin().withToken("").call("POST", auth(path), Optional.of(body)).isSuccess();
  }

  private Optional<String> workingPassword() {
    return Stream.of("old", "new", "later")
        .filter(password -> accepts("login/ann", Json.of("password", password)))
        .findFirst();
  }

  private JsonObject logIn() {
    return vault.logIn(auth("login"), "{'role_id':'ann'}");
  }

  private boolean gets(String policy) {
    return Json.textList(logIn(), "policies").contains(policy);
  }

  /** Unlike a user's, a role's login costs no bcrypt. */
  private void machine() {
    enable("approle");
    vault.write(
        auth("role/app"),
        "{'role_id':'ann','bind_secret_id':false,'secret_id_bound_cidrs':'127.0.0.0/8'}");
  }

  private String createEntity(String policy) {
    String id = vault.identity("entity", name, "{'policies':'%s'}", policy);
    vault.alias(id, vault.read("sys/auth/" + name, "accessor"), "ann");
    return id;
  }

  /** Later work that can't conflict: the role gets another policy. */
  private Mistake withLaterPolicy(Mistake mistake) {
    return mistake
        .laterWork(() -> vault.write(auth("role/app"), "{'token_policies':'later'}"))
        .check(() -> gets("later"));
  }

  Mistake password() {
    user();
    return new Mistake(auth("users/ann"))
        .withOldCredentials()
        .change(() -> setPassword("new"))
        .laterWork(() -> setPassword("later"))
        .check(this::workingPassword);
  }

  Mistake leaver() {
    user();
    return new Mistake(auth("users/ann"))
        .change(() -> vault.delete(auth("users/ann")))
        .laterWork(() -> setPassword("later"))
        .checkUnlessWarned("created items", this::workingPassword);
  }

  Mistake emptiedMethod() {
    user();
    return new Mistake(auth(""))
        .change(() -> {
          vault.delete("sys/auth/" + name);
          enable("userpass");
        })
        .laterWork(() -> setPassword("later"))
        .checkUnlessWarned("recovered mounts", this::workingPassword);
  }

  Mistake movedMethod() {
    user();
    LoginMistakes moved = new LoginMistakes(vault, name + "-moved");
    List<JsonObject> sessions = new ArrayList<>();
    return new Mistake(auth(""))
        .change(() -> {
          vault.move(auth(""), moved.auth(""));
          vault.write(moved.auth("users/ann"), "{'token_ttl':3600}");
          sessions.add(vault.logIn(moved.auth("login/ann"), "{'password':'old'}"));
        })
        .laterWork(() -> setPassword("later"))
        .check(() ->
            vault.has(moved.auth("users/ann"))
                ? vault.read(moved.auth("users/ann"), "token_ttl")
                : "none")
        .check(() -> vault.has(auth("users/ann")) ? workingPassword() : moved.workingPassword())
        .checkUnlessWarned(
            "revoked leases and tokens",
            () -> vault.mayRead(sessions.getFirst(), "auth/token/lookup-self"));
  }

  /** An AppRole, and the credentials of its clients by name. */
  private final class Role {
    final String path = auth("role/app");
    final Map<String, JsonObject> clients = new TreeMap<>();

    Role() {
      enable("approle");
      create("old");
    }

    void create(String client) {
      vault.write(path, "{'token_ttl':3600}");
      issue(client);
    }

    void issue(String client) {
      clients.put(
          client,
          Json.of(
              "role_id",
              vault.read(path + "/role-id", "role_id"),
              "secret_id",
              vault.write(path + "/secret-id", "{}").get("secret_id")));
    }

    List<String> working() {
      return clients.keySet().stream()
          .filter(client -> accepts("login", clients.get(client)))
          .toList();
    }

    Mistake mistake(Runnable change) {
      return new Mistake(path).withOldCredentials().change(change).laterWork(() -> issue("later"));
    }
  }

  Mistake recreatedRole() {
    Role role = new Role();
    return role.mistake(
            () -> {
              vault.delete(role.path);
              role.create("new");
            })
        .check(role::working);
  }

  Mistake changedRoleId() {
    Role role = new Role();
    return role.mistake(
            () -> {
              vault.write(role.path + "/role-id", "{'role_id':'new'}");
              role.issue("new");
            })
        .check(role::working);
  }

  Mistake deletedRole() {
    Role role = new Role();
    return role.mistake(() -> vault.delete(role.path))
        .checkUnlessWarned("revived secret IDs", role::working);
  }

  Mistake destroyedSecretId() {
    Role role = new Role();
    return role.mistake(
            () -> vault.admin().post(role.path + "/secret-id/destroy", role.clients.get("old")))
        .checkUnlessWarned("revived secret IDs", role::working);
  }

  Mistake deletedEntity() {
    machine();
    vault.identity(
        "group", name, "{'policies':'member','member_entity_ids':'%s'}", createEntity("old"));
    return withLaterPolicy(new Mistake(entity()))
        .change(() -> vault.delete(entity()))
        .check(() -> logIn().get("entity_id"))
        .check(() -> gets("old"))
        .check(() -> Json.textList(vault.read(group()), "member_entity_ids"));
  }

  Mistake recreatedEntity() {
    machine();
    createEntity("old");
    return withLaterPolicy(new Mistake(entity()))
        .change(() -> {
          vault.delete(entity());
          createEntity("new");
        })
        .check(() -> logIn().get("entity_id"))
        .check(() -> gets("old"))
        .check(() -> gets("new"));
  }

  Mistake recreatedGroup() {
    machine();
    String member = createEntity("own");
    Consumer<String> create =
        policy ->
            vault.identity(
                "group", name, "{'policies':'%s','member_entity_ids':'%s'}", policy, member);
    create.accept("old");
    return withLaterPolicy(new Mistake(group()))
        .change(() -> {
          vault.delete(group());
          create.accept("new");
        })
        .check(() -> vault.id("group", name))
        .check(() -> gets("old"))
        .check(() -> gets("new"));
  }

  Mistake deletedParentGroup() {
    machine();
    String subgroup =
        vault.identity("group", name + "-sub", "{'member_entity_ids':'%s'}", createEntity("own"));
    vault.identity("group", name, "{'policies':'old','member_group_ids':'%s'}", subgroup);
    return withLaterPolicy(new Mistake(group()))
        .change(() -> vault.delete(group()))
        .checkUnlessWarned("created items", () -> gets("old"));
  }

  /** An external group gets another alias, and so other members. */
  Mistake groupAlias() {
    String accessor = vault.enable("auth/" + name, "jwt");
    HeldCertificate issuer = new HeldCertificate.Builder().ecdsa256().build();
    vault
        .admin()
        .post(auth("config"), Json.of("jwt_validation_pubkeys", List.of(issuer.certificatePem())));
    vault.write(
        auth("role/people"),
        "{'role_type':'jwt','user_claim':'sub','groups_claim':'teams','bound_audiences':'vault'}");
    String id = vault.identity("group", name, "{'type':'external','policies':'member'}");
    Consumer<String> link =
        team ->
            vault.write(
                "identity/group-alias",
                "{'name':'%s','canonical_id':'%s','mount_accessor':'%s'}",
                team,
                id,
                accessor);
    List<String> teams = List.of("old", "new", "later");
    Supplier<Object> members =
        () ->
            teams.stream()
                .filter(team ->
                    Json.textList(
                            vault.logIn(
                                auth("login"),
                                "{'role':'people','jwt':'%s'}",
                                tokenOfMember(team, issuer)),
                            "policies")
                        .contains("member"))
                .toList();
    link.accept("old");
    assertThat(members.get()).isEqualTo(List.of("old"));
    Consumer<String> relink =
        team -> {
          vault.delete(
              "identity/group-alias/id/"
                  + vault.read(group()).getAsJsonObject("alias").get("id").getAsString());
          link.accept(team);
        };
    return new Mistake(group())
        .change(() -> relink.accept("new"))
        .laterWork(() -> relink.accept("later"))
        .check(members);
  }

  private static String tokenOfMember(String team, HeldCertificate issuer) {
    Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
    JsonObject claims =
        Json.of(
            "sub",
            team,
            "teams",
            List.of(team),
            "aud",
            "vault",
            "iat",
            Instant.now().getEpochSecond());
    String content =
        Stream.of(Json.of("alg", "ES256"), claims)
            .map(part -> base64.encodeToString(part.toString().getBytes(StandardCharsets.UTF_8)))
            .collect(Collectors.joining("."));
    try {
      Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
      signature.initSign(issuer.keyPair().getPrivate());
      signature.update(content.getBytes(StandardCharsets.UTF_8));
      return content + "." + base64.encodeToString(signature.sign());
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  Mistake mfaSecret() {
    machine();
    String id = createEntity("own");
    String method =
        vault
            .write(
                "identity/mfa/method/totp", "{'issuer':'%s','max_validation_attempts':100}", name)
            .get("method_id")
            .getAsString();
    vault.write(
        "identity/mfa/login-enforcement/" + name,
        "{'mfa_method_ids':'%s','identity_entity_ids':'%s'}",
        method,
        id);
    Authenticator phone = new Authenticator(vault.admin(), method, id);
    Runnable destroy =
        () ->
            vault.write(
                "identity/mfa/method/totp/admin-destroy",
                "{'method_id':'%s','entity_id':'%s'}",
                method,
                id);
    return new Mistake(entity())
        .withOldCredentials()
        .change(destroy)
        .laterWork(destroy)
        .checkUnlessWarned("credentials where there are none now", () -> passesMfa(phone));
  }

  private boolean passesMfa(Authenticator phone) {
    for (int skew = -1; skew <= 1; skew++) {
      try {
        return phone.finish(vault.admin(), logIn(), skew).has("client_token");
      } catch (TestServerException refused) {
        // An earlier check may have used this code.
      }
    }
    return false;
  }
}
