package vaultsnapshot.support.damage;

import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;

/** The items of one namespace, each with the damage that can happen to it. */
final class Victims {
  private final BaoApi admin;
  private final String namespace;
  private final List<Damage> damages = new ArrayList<>();
  private int rounds;

  Victims(BaoApi admin, String namespace) {
    this.admin = admin;
    this.namespace = namespace;
  }

  List<Damage> create() {
    kv();
    appRoles();
    usersAndRoles();
    identities();
    engines();
    mounts();
    policies();
    recreations();

    for (int i = 0; i < 3; i++) {
      post("auth/userpass/users/newcomer" + i, "{'password':'CANARY'}");
    }
    return damages;
  }

  private void kv() {
    for (String name : List.of("new", "gone", "hidden", "burnt", "tuned", "again", "config")) {
      post("kv2/data/victim/" + name, "{'data':{'CANARY-name':'CANARY-1'}}");
    }
    post("kv2/data/victim/burnt", "{'data':{'a':'CANARY-2'}}");
    changes("kv2/data/victim/new", "{'data':{'a':'CANARY-2'}}", "~ @kv2/victim/new version 1 -> 2");
    changes("kv2/data/victim/added", "{'data':{'a':'CANARY'}}", "+ @kv2/victim/added");
    deletes("kv2/metadata/victim/gone", "- @kv2/victim/gone");
    deletes("kv2/data/victim/hidden", "- @kv2/victim/hidden deleted_versions +1");
    changes(
        "kv2/destroy/victim/burnt",
        "{'versions':[1]}",
        "~ @kv2/victim/burnt destroyed_versions +1");
    changes(
        "kv2/metadata/victim/tuned",
        "{'max_versions':2,'custom_metadata':{'CANARY':'CANARY'}}",
        "~ @kv2/victim/tuned max_versions 0 -> 2, custom_metadata");
    add(
        () -> {
          admin.delete(namespace + "kv2/metadata/victim/again");
          post("kv2/data/victim/again", "{'data':{'a':'CANARY-other'}}");
        },
        "~ @kv2/victim/again created again, created_time");
    changes("kv2/config", "{'max_versions':6}", "~ @kv2/config max_versions 5 -> 6");
    post("kv1/victim/salt", "{'CANARY-name':'CANARY-1'}");
    changes("kv1/victim/salt", "{'token_policies':['CANARY']}", "~ @kv1/victim/salt data");
    deletes("kv1/Capitals%20and%20blanks%20", "- '@kv1/Capitals and blanks '");
  }

  private void appRoles() {
    for (String name : List.of("mailer", "web", "renamed", "locked-out", "busy")) {
      String role = "auth/approle/role/" + name;
      post(role, "{'token_policies':['app-web'],'token_ttl':'1h'}");
      post(role + "/role-id", "{'role_id':'CANARY-" + name + "'}");
      for (int i = 0; i < 2; i++) {
        post(role + "/custom-secret-id", "{'secret_id':'CANARY-secret-" + i + "'}");
      }
    }
    deletes("auth/approle/role/mailer", "- @auth/approle/role/mailer with 2 secret IDs");
    changes("auth/approle/role/svc5", "{'token_ttl':'1h'}", "+ @auth/approle/role/svc5");
    changes(
        "auth/approle/role/web",
        "{'token_policies':['default'],'token_ttl':'1m'}",
        "~ @auth/approle/role/web token_policies -app-web +default, token_ttl 1h -> 1m");
    changes(
        "auth/approle/role/renamed/role-id",
        "{'role_id':'CANARY-new'}",
        "~ @auth/approle/role/renamed role_id");
    changes(
        "auth/approle/role/locked-out/secret-id/destroy",
        "{'secret_id':'CANARY-secret-0'}",
        "~ @auth/approle/role/locked-out 1 secret ID destroyed");
  }

  private void usersAndRoles() {
    for (String name : List.of("heidi", "ivan", "judy")) {
      post("auth/userpass/users/" + name, "{'password':'CANARY-1','token_policies':['a']}");
    }
    changes(
        "auth/userpass/users/heidi/password",
        "{'password':'CANARY-2'}",
        "~ @auth/userpass/users/heidi password");
    deletes("auth/userpass/users/ivan", "- @auth/userpass/users/ivan");
    changes(
        "auth/userpass/users/judy",
        "{'token_policies':['a','admin']}",
        "~ @auth/userpass/users/judy token_policies +admin");
    deletes("auth/jwt/role/ci", "- @auth/jwt/role/ci");
    deletes("auth/cert/certs/web", "- @auth/cert/certs/web");
    changes(
        "auth/kubernetes/role/app",
        "{'bound_service_account_names':['other']}",
        "~ @auth/kubernetes/role/app bound_service_account_names -app +other");
    deletes("auth/token/roles/app", "- @auth/token/roles/app");
  }

  private void identities() {
    String carol = entity("carol");
    String grace = entity("grace");
    String dave = entity("dave");
    post("identity/group/name/dev", "{'member_entity_ids':['%s','%s']}".formatted(carol, grace));
    post("identity/group/name/ops", "{'member_entity_ids':['%s']}".formatted(dave));
    post("identity/group/name/old", "{'policies':['a']}");
    changes(
        "identity/group/name/dev",
        "{'member_entity_ids':['%s']}".formatted(carol),
        "~ @identity/group/name/dev members -grace");
    deletes(
        "identity/entity/name/dave",
        "- @identity/entity/name/dave",
        "~ @identity/group/name/ops members -dave");
    deletes("identity/group/name/old", "- @identity/group/name/old");
    changes(
        "identity/entity/id/" + entity("frank"),
        "{'policies':['admin'],'disabled':true,'metadata':{'a':'CANARY-2'}}",
        "~ @identity/entity/name/frank policies +admin, disabled false -> true, metadata");
    changes(
        "identity/entity/id/" + entity("maiden"),
        "{'name':'married'}",
        "~ @identity/entity/name/maiden name maiden -> married");
    deletes(
        alias(entity("robot"), "approle", "CANARY-robot"),
        "~ @identity/entity/name/robot aliases -@auth/approle/");
    deletes(
        alias(entity("oscar"), "userpass", "oscar"),
        "~ @identity/entity/name/oscar aliases -@auth/userpass/oscar");
    deletes("identity/oidc/role/app", "- @identity/oidc/role/app");
    deletes("identity/mfa/login-enforcement/people", "- @identity/mfa/login-enforcement/people");
  }

  private String entity(String name) {
    return id(post("identity/entity", "{'name':'%s','metadata':{'a':'CANARY'}}".formatted(name)));
  }

  private String alias(String entity, String method, String name) {
    String accessor = admin.get(namespace + "sys/auth/" + method).text("accessor");
    String body = "{'name':'%s','canonical_id':'%s','mount_accessor':'%s'}";
    return "identity/entity-alias/id/"
        + id(post("identity/entity-alias", body.formatted(name, entity, accessor)));
  }

  private void engines() {
    changes(
        "transit/keys/signing-ecdsa-p256/rotate",
        "{}",
        "~ @transit/keys/signing-ecdsa-p256 keys, latest_version 1 -> 2");
    deletes("transit/keys/rotated", "- @transit/keys/rotated");
    post("pki/roles/web", "{'allowed_domains':['a.example'],'max_ttl':'1h'}");
    changes(
        "pki/roles/web",
        "{'allowed_domains':['b.example'],'max_ttl':'90m'}",
        "~ @pki/roles/web max_ttl 1h -> 1h30m, allowed_domains -a.example +b.example");
    String serial = issue().text("serial_number");
    changes(
        "pki/revoke",
        "{'serial_number':'" + serial + "'}",
        "+ @pki/cert/" + serial.replace(':', '-') + " revoked");
    deletes("pki/key/pending", "- @pki/key/pending");
    changes(
        "pki/config/urls",
        "{'issuing_certificates':['https://CANARY.example.com']}",
        "~ @pki/config/urls issuing_certificates");
    deletes("ssh/roles/user", "- @ssh/roles/user");
    post(
        "database/config/other",
        "{'plugin_name':'postgresql-database-plugin','verify_connection':false,'allowed_roles':'a','connection_url':'postgresql://a:CANARY@127.0.0.1:1','password':'CANARY-1'}");
    changes(
        "database/config/other",
        "{'verify_connection':false,'allowed_roles':'b','password':'CANARY-2'}",
        "~ @database/config/other password, allowed_roles -a +b");
    post("database/roles/web", "{'db_name':'postgresql','creation_statements':['CANARY']}");
    deletes("database/roles/web", "- @database/roles/web");

    post("sys/mounts/queue", "{'type':'rabbitmq'}");
    post("queue/roles/app", "{'tags':'CANARY-1'}");
    changes("queue/roles/app", "{'tags':'CANARY-2'}", "~ @queue/roles/app tags");
  }

  private void mounts() {
    post("totp/keys/second", "{'key':'GEZDGNBVGY3TQOJQ'}");
    deletes("sys/mounts/totp", "- @totp/ engine with 2 entries");
    post("sys/auth/partners", "{'type':'userpass'}");
    post("auth/partners/users/pat", "{'password':'CANARY'}");
    deletes("sys/auth/partners", "- @auth/partners/ login method with 1 entry");
    changes(
        "sys/mounts/database/tune",
        "{'max_lease_ttl':'48h','description':'CANARY'}",
        "~ @sys/mounts/database/tune description, max_lease_ttl 0 -> 48h");
    for (String name : List.of("replaced", "moved")) {
      post("sys/mounts/" + name, "{'type':'kv'}");
      post(name + "/app", "{'a':'CANARY'}");
    }
    add(
        () -> {
          admin.delete(namespace + "sys/mounts/replaced");
          post("sys/mounts/replaced", "{'type':'kv'}");
        },
        "- @replaced/ created again, engine with 1 entry",
        "+ @replaced/ created again, engine with 0 entries");
    add(
        () -> {
          post("sys/remount", "{'from':'moved','to':'elsewhere'}");
          admin.awaitStatus(namespace + "elsewhere/app", 200);
        },
        "~ @moved/ path @moved/ -> @elsewhere/");
  }

  private void policies() {
    for (String name : List.of("app-web", "app-mail", "stable")) {
      post("sys/policies/acl/" + name, "{'policy':'# CANARY-1'}");
    }
    changes(
        "sys/policies/acl/app-web",
        "{'policy':'# CANARY-2'}",
        "~ @sys/policies/acl/app-web policy");
    deletes("sys/policies/acl/app-mail", "- @sys/policies/acl/app-mail");
    if (namespace.isEmpty()) {
      deletes("sys/policies/password/long", "- sys/policies/password/long");
      changes(
          "sys/quotas/rate-limit/all",
          "{'rate':2000000}",
          "~ sys/quotas/rate-limit/all rate 1000000 -> 2000000");
    }
  }

  /** Each of these gets the same settings again, so only its ID or its key differs. */
  private void recreations() {
    createsAgain("identity/entity/name/again", "{'policies':['a']}", "");
    createsAgain("identity/group/name/again", "{'policies':['a']}", "");
    // Without a role or client, a recreated OIDC key looks like a rotated one.
    post("identity/oidc/key/again", "{}");
    add(
        () -> {
          admin.delete(namespace + "identity/oidc/key/again");
          post("identity/oidc/key/again", "{}");
        },
        "~ @identity/oidc/key/again keys");
    createsAgain("auth/approle/role/again", "{'token_ttl':'1h'}", ", role_id, hmac_key");
    post("transit/keys/again", "{}");
    post("transit/keys/again/config", "{'deletion_allowed':true}");
    add(
        () -> {
          admin.delete(namespace + "transit/keys/again");
          post("transit/keys/again", "{}");
          post("transit/keys/again/config", "{'deletion_allowed':true}");
        },
        "~ @transit/keys/again created again, keys");
  }

  private void createsAgain(String path, String body, String details) {
    post(path, body);
    add(
        () -> {
          admin.delete(namespace + path);
          post(path, body);
        },
        "~ @" + path + " created again" + details);
  }

  void ordinaryWork() {
    // The first login of each user creates an entity.
    post("auth/userpass/login/newcomer" + rounds++ % 3, "{'password':'CANARY'}");
    String role = "auth/approle/role/busy";
    for (String limit : List.of("{}", "{'num_uses':1}")) {
      String secretId = post(role + "/secret-id", limit).text("secret_id");
      post("auth/approle/login", "{'role_id':'CANARY-busy','secret_id':'" + secretId + "'}");
    }
    // One that the next round uses up.
    String once = "'secret_id':'CANARY-once-%d'";
    post(role + "/custom-secret-id", "{'num_uses':1," + once.formatted(rounds) + "}");
    if (rounds > 1) {
      post("auth/approle/login", "{'role_id':'CANARY-busy'," + once.formatted(rounds - 1) + "}");
    }
    // These lock the role out.
    JsonObject wrong = json("{'role_id':'CANARY-web','secret_id':'wrong'}");
    for (int i = 0; i < 7; i++) {
      admin.call("POST", namespace + "auth/approle/login", Optional.of(wrong));
    }
    issue();
    admin.get(namespace + "pki/crl/rotate");
    admin.get(namespace + "database/creds/app");
    post("database/rotate-role/fixed", "{}");
    post("cubbyhole/note" + rounds, "{'a':'CANARY'}");
    post(role, "{'token_policies':['app-web'],'token_bound_cidrs':[]}");
    post("sys/policies/acl/stable", "{'policy':'# CANARY-1'}");
    post("kv1/app/db", "{'password':'old','ttl':'1h'}");
    post("identity/entity/name/carol", "{'metadata':{'a':'CANARY'}}");
  }

  private BaoAnswer issue() {
    return post("pki/issue/first", "{'common_name':'a'}");
  }

  private void changes(String path, String body, String... lines) {
    add(() -> post(path, body), lines);
  }

  private void deletes(String path, String... lines) {
    add(() -> admin.delete(namespace + path), lines);
  }

  /** In {@code lines}, an at sign stands for the namespace. */
  private void add(Runnable action, String... lines) {
    damages.add(
        new Damage(Stream.of(lines).map(line -> line.replace("@", namespace)).toList(), action));
  }

  private BaoAnswer post(String path, String body) {
    return admin.post(namespace + path, json(body));
  }

  private static String id(BaoAnswer answer) {
    return answer.text("id");
  }
}
