package vaultsnapshot.support.everything;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;

/** Data that only one of the two products can hold, or that they store differently. */
final class ProductFeatures {
  private ProductFeatures() {}

  static void create(ClusterData data, PostgresServer database) {
    templatedPolicy(data);
    lockedUser(data);
    roleOptions(data);
    restrictions(data);
    rulesThatTheProductsReadDifferently(data);
    String capability = data.isVault() ? "subscribe" : "scan";
    data.write(
        "sys/policies/acl/special",
        "{'policy':'path \"kv1/*\" { capabilities = [\"%s\"] }'}".formatted(capability));
    data.write(
        "database/config/special",
        data.isVault()
            ? "{'plugin_name':'mongodb-database-plugin','verify_connection':false,'connection_url':'mongodb://127.0.0.1:1'}"
            : "{'plugin_name':'valkey-database-plugin','verify_connection':false,'host':'127.0.0.1','port':1,'username':'vault','password':'secret'}");
    data.works("database/config/special", "database/config/special", "{'verify_connection':false}");
    if (data.isVault()) {
      scheduledRole(data, database);
      return;
    }
    data.write(
        "sys/policies/acl/ending", "{'policy':'path \"a\" { capabilities = [] }','ttl':'24h'}");
    data.write("transit/keys/ending", "{}");
    data.admin().delete("transit/keys/ending/soft-delete");
    data.write("transit/keys/mldsa", "{'type':'mldsa-44'}");
    data.send("ssh/issuers/import/second", "{'generate_signing_key':true,'key_type':'ed25519'}");
    data.shows("ssh/issuer/second");
    data.write(
        "ssh/roles/second",
        "{'key_type':'ca','allow_user_certificates':true,'issuer_ref':'second'}");
    data.write("auth/jwt/cel/role/ci", "{'cel_program':{'expression':'false'}}");
  }

  /** OpenBao refuses a slash in a template's value unless the policy allows it. */
  private static void templatedPolicy(ClusterData data) {
    String policy =
        "path \"kv1/{{identity.entity.metadata.secret}}\" { capabilities = [\"read\"] }";
    data.send(
        "sys/policies/acl/templated",
        "{'policy':'%s','allow_slashes_in_identity_templates':true}".formatted(policy));
    data.send("auth/userpass/users/bob", "{'password':'secret','token_policies':['templated']}");
    Function<BaoApi, JsonObject> login =
        api -> api.post("auth/userpass/login/bob", Json.of("password", "secret")).auth();
    data.send(
        "identity/entity/id/" + login.apply(data.admin()).get("entity_id").getAsString(),
        "{'metadata':{'secret':'app/db'}}");
    data.works(
        "auth/userpass/users/bob",
        api ->
            api.withToken(login.apply(api).get("client_token").getAsString())
                .get("kv1/app/db")
                .isSuccess());
  }

  private static void lockedUser(ClusterData data) {
    data.send("sys/auth/locking", "{'type':'userpass'}");
    data.send(
        "sys/auth/locking/tune",
        "{'user_lockout_config':{'lockout_threshold':'1','lockout_duration':'24h'}}");
    data.send("auth/locking/users/eve", "{'password':'secret'}");
    for (int i = 0; i < 2; i++) {
      data.admin()
          .call("POST", "auth/locking/login/eve", Optional.of(Json.of("password", "wrong")));
    }
    data.works(
        "sys/locked-users",
        api -> api.get("sys/locked-users").data().toString().contains("[\"eve\"]"));
    data.works("sys/locks-can-be-listed", api -> api.get("sys/locked-users").isSuccess());
  }

  /** Each of these refuses something in its own product, and must do so in another cluster too. */
  private static void restrictions(ClusterData data) {
    String rule =
        data.isVault()
            ? "path \"auth/approle/role/*\" { capabilities = [\"create\", \"update\"] denied_parameters = { token_policies = [\"admin\"] } }"
            : "path \"kv1/app\" { capabilities = [\"read\"] control_group = { ttl = \"1h\" factor \"a\" { controlled_capabilities = [\"read\"] identity { group_names = [\"team\"] approvals = 1 } } } }";
    data.send("sys/policies/acl/restricted", "{'policy':'%s'}".formatted(rule));
    data.send("auth/userpass/users/kim", "{'password':'secret','token_policies':['restricted']}");
    data.works(
        "sys/policies/acl/restricted",
        api -> {
          BaoApi kim =
              api.withToken(
                  api.post("auth/userpass/login/kim", Json.of("password", "secret")).token());
          return data.isVault()
              ? !kim.call(
                      "POST",
                      "auth/approle/role/wide",
                      Optional.of(Json.of("token_policies", List.of("admin"))))
                  .isSuccess()
              : !kim.call("GET", "kv1/app", Optional.empty())
                  .body()
                  .toString()
                  .contains("beside a folder");
        });
    data.send(
        "pki/root/generate/internal",
        "{'common_name':'special','issuer_name':'special','key_type':'ec'}");
    String behavior = data.isVault() ? "always_enforce_err" : "truncate";
    data.send(
        "pki/issuer/special",
        "{'issuer_name':'special','leaf_not_after_behavior':'%s','manual_chain':['self','first']}"
            .formatted(behavior));
    data.showsField("pki/issuer/special", "leaf_not_after_behavior");
    data.showsField("pki/issuer/special", "ca_chain");
    if (!data.isVault()) {
      data.write("pki/roles/restricted", "{'allowed_ip_sans_cidr':['10.0.0.0/8','2001:db8::/32']}");
      data.send("kv2/data/restricted", "{'data':{'a':'b'}}");
      data.send("kv2/metadata/restricted", "{'metadata_cas_required':true}");
      data.works(
          "kv2/restricted",
          api ->
              Json.bool(api.get("kv2/metadata/restricted").data(), "metadata_cas_required")
                  .orElse(false));
    }
  }

  private static void rulesThatTheProductsReadDifferently(ClusterData data) {
    String listing =
        "path \"kv1/*\" { capabilities = [\"%s\"] } path \"kv1/app/*\" { capabilities = [\"%s\"] }";
    refuses(
        data,
        "listing",
        data.isVault() ? listing.formatted("deny", "list") : listing.formatted("list", "deny"),
        api -> api.call("GET", "kv1/app?list=true", Optional.empty()));
    if (!data.isVault()) {
      refuses(
          data,
          "values",
          "path \"sys/tools/random\" { capabilities = [\"update\"] allowed_parameters = { a = [\"b\", \"c\"] } }",
          api ->
              api.call("POST", "sys/tools/random", Optional.of(Json.of("a", List.of("b", "c")))));
    }
  }

  private static void refuses(
      ClusterData data, String policy, String rules, Function<BaoApi, BaoAnswer> request) {
    data.send("sys/policies/acl/" + policy, "{'policy':'%s'}".formatted(rules));
    data.works(
        "sys/policies/acl/" + policy,
        api -> {
          JsonObject login =
              api.post("auth/token/create", Json.of("policies", List.of(policy))).auth();
          return request.apply(api.withToken(login.get("client_token").getAsString())).status()
              == 403;
        });
  }

  /** The products store a registration differently, and only Vault can pin a version. */
  static void registeredPlugin(ClusterData data) {
    IdlePlugin.register(data.admin(), "secret", "v1.0.0");
    data.works(
        "sys/plugins/catalog/secret/acme",
        api -> api.get("sys/plugins/catalog/secret/acme?version=v1.0.0").isSuccess());
    if (data.isVault()) {
      data.write("sys/plugins/pins/secret/acme", "{'version':'v1.0.0'}");
    }
  }

  private static void roleOptions(ClusterData data) {
    String option = data.isVault() ? "serial_number_source" : "not_after_bound";
    String value = data.isVault() ? "json" : "forbid";
    data.send("pki/roles/special", "{'%s':'%s'}".formatted(option, value));
    data.works(
        "pki/roles/special",
        api -> Json.text(api.get("pki/roles/special").data(), option).equals(Optional.of(value)));
  }

  private static void scheduledRole(ClusterData data, PostgresServer database) {
    String role = "database/static-roles/special";
    database.query("CREATE ROLE scheduled LOGIN");
    data.write(
        role, "{'db_name':'postgresql','username':'scheduled','rotation_schedule':'0 3 1 7 *'}");
    data.returns(
        "database/static-roles/scheduled-password",
        api -> api.get("database/static-creds/special").text("password"));
  }
}
