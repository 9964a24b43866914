package vaultsnapshot.cli.undo;

import com.google.gson.JsonElement;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import mockwebserver3.MockWebServer;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.backends.LdapServer;
import vaultsnapshot.support.servers.backends.LocalIssuer;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.DynamicUsers;

/**
 * What happens in a cluster without an administrator. Each private method configures an engine or
 * auth method, and returns its routine work. The server's periodic jobs run only once a minute, so
 * the work triggers the same code through the API.
 */
final class RoutineWork implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final OperatedCluster vault;
  private final MockWebServer crlServer;

  RoutineWork(OperatedCluster vault) {
    this.vault = vault;
    this.crlServer =
        LoopbackServer.start(
            Optional.empty(),
            _ -> LoopbackServer.text(200, vault.read("pki/cert/crl", "certificate")));
  }

  /** Configures what both products have. */
  List<Runnable> prepare(PostgresServer database) {
    return List.of(
        kv(),
        transit(),
        ssh(),
        totp(),
        database(database),
        logins(),
        appRole(),
        oidc(),
        pki(),
        certAuth());
  }

  List<Runnable> prepareVault(LdapServer ldap) {
    return List.of(ldapEngine(ldap), ldapAuth(ldap), awsAuth());
  }

  List<Runnable> prepareOpenBao() {
    vault.write("sys/policies/acl/brief", "{'policy':'# brief','ttl':'3s'}");
    return List.of(() ->
        Waiting.until("the policy's expiry", LIMIT, () -> !vault.has("sys/policies/acl/brief")));
  }

  /** Revokes another certificate, and lets the cert auth method download the CRL. */
  void refreshCrl() {
    revoke("1h");
    vault.write("auth/cert/crls/web", "{'url':'http://127.0.0.1:%d/crl'}", crlServer.getPort());
  }

  private Runnable kv() {
    vault.enable("kv", "kv2");
    vault.write("kv/config", "{'delete_version_after':'3s'}");
    vault.write("kv/data/brief", "{'data':{'a':'b'}}");
    return () -> vault.write("cubbyhole/note", "{'a':'b'}");
  }

  private Runnable transit() {
    vault.enable("transit", "transit");
    vault.write("transit/keys/scheduled", "{'auto_rotate_period':'1h'}");
    return () -> {
      post("transit/keys/scheduled/rotate");
      vault.write("transit/encrypt/scheduled", "{'plaintext':'aGk='}");
    };
  }

  private Runnable ssh() {
    vault.enable("ssh", "ssh");
    vault.write("ssh/roles/otp", "{'key_type':'otp','default_user':'a','cidr_list':'127.0.0.0/8'}");
    JsonElement otp = vault.write("ssh/creds/otp", "{'ip':'127.0.0.1'}").get("key");
    return () -> vault.write("ssh/verify", "{'otp':%s}", otp);
  }

  private Runnable totp() {
    vault.enable("totp", "totp");
    vault.write("totp/keys/a", "{'generate':true,'issuer':'a','account_name':'a','qr_size':0}");
    return () -> vault.write("totp/code/a", "{'code':'%s'}", vault.read("totp/code/a", "code"));
  }

  private Runnable database(PostgresServer database) {
    DynamicUsers.enable(vault.admin(), database);
    database.query("CREATE ROLE fixed LOGIN");
    vault.write(
        "database/static-roles/fixed",
        "{'db_name':'db','username':'fixed','rotation_period':'24h'}");
    vault.read(DynamicUsers.PATH);
    return () ->
        post(
            "sys/leases/revoke-prefix/database",
            "database/rotate-role/fixed",
            "database/rotate-root/db");
  }

  private Runnable logins() {
    vault.enable("auth/userpass", "userpass");
    vault.write("auth/userpass/users/ann", "{'password':'a'}");
    LocalIssuer issuer = new LocalIssuer();
    String accessor = vault.enable("auth/jwt", "jwt");
    String group = vault.identity("group", "builders", "{'type':'external'}");
    vault.write(
        "identity/group-alias",
        "{'name':'ci','mount_accessor':'%s','canonical_id':'%s'}",
        accessor,
        group);
    vault.write("auth/jwt/config", "{'jwt_validation_pubkeys':['%s']}", issuer.publicKeyPem());
    Map.of("build", "sub", "deploy", "aud")
        .forEach((role, groups) ->
            vault.write(
                "auth/jwt/role/" + role,
                "{'role_type':'jwt','user_claim':'sub','groups_claim':'%s','bound_audiences':'%s'}",
                groups,
                LocalIssuer.AUDIENCE));
    String jwt = issuer.token("ci", Duration.ofHours(1));
    JsonElement token =
        vault.logIn("auth/jwt/login", "{'role':'build','jwt':'%s'}", jwt).get("client_token");
    return () -> {
      vault.logIn("auth/userpass/login/ann", "{'password':'a'}");
      // Another role changes the alias's metadata, and ends the group membership.
      vault.logIn("auth/jwt/login", "{'role':'deploy','jwt':'%s'}", jwt);
      vault.write("auth/token/revoke", "{'token':%s}", token);
      post("auth/token/tidy", "sys/rotate");
    };
  }

  private Runnable appRole() {
    vault.enable("auth/approle", "approle");
    vault.write("auth/approle/role/app", "{'role_id':'app','secret_id_num_uses':1}");
    JsonElement secretId = vault.write("auth/approle/role/app/secret-id", "{}").get("secret_id");
    return () -> {
      vault.logIn("auth/approle/login", "{'role_id':'app','secret_id':%s}", secretId);
      post("auth/approle/role/app/secret-id", "auth/approle/tidy/secret-id");
    };
  }

  private Runnable oidc() {
    vault.write("identity/oidc/key/scheduled", "{'algorithm':'ES256'}");
    return () -> post("identity/oidc/key/scheduled/rotate");
  }

  private Runnable pki() {
    vault.enable("pki", "pki");
    vault.write("pki/root/generate/internal", "{'common_name':'ca','key_type':'ec'}");
    vault.write("pki/roles/web", "{'allow_any_name':true,'key_type':'ec'}");
    vault.write("pki/config/cluster", "{'path':'%s/v1/pki'}", vault.cluster().vaultAddress());
    vault.write("pki/config/acme", "{'enabled':true}");
    post("pki/acme/new-eab");
    vault.write(
        "pki/root/generate/internal",
        "{'common_name':'old','issuer_name':'old','key_type':'ec','ttl':'3s'}");
    String revoked = revoke("5s");
    // The CA of a mount from before Vault 1.11, which tidy moves to a backup.
    String legacy =
        "sys/raw/logical/%s/config/ca_bundle".formatted(vault.read("sys/mounts/pki", "uuid"));
    vault.write(legacy, "{'value':'{}'}");
    return () -> {
      Waiting.until(
          "tidy",
          LIMIT,
          () -> {
            vault.write(
                "pki/tidy",
                "{'tidy_cert_store':true,'tidy_revoked_certs':true,'tidy_expired_issuers':true,'tidy_move_legacy_ca_bundle':true,'tidy_acme':true,'safety_buffer':1,'issuer_safety_buffer':1,'acme_account_safety_buffer':1}");
            return Stream.of(
                    "pki/cert/" + revoked,
                    "pki/issuer/old",
                    legacy,
                    "pki/eab?list=true",
                    "pki/certs/revoked?list=true")
                .noneMatch(vault::has);
          });
      vault.read("pki/crl/rotate");
    };
  }

  private String revoke(String ttl) {
    String serial =
        vault
            .write("pki/issue/web", "{'common_name':'a','ttl':'%s'}", ttl)
            .get("serial_number")
            .getAsString();
    vault.write("pki/revoke", "{'serial_number':'%s'}", serial);
    return serial;
  }

  private Runnable certAuth() {
    vault.enable("auth/cert", "cert");
    vault.write("auth/cert/crls/web", "{'url':'http://127.0.0.1:%d/crl'}", crlServer.getPort());
    return this::refreshCrl;
  }

  private Runnable ldapEngine(LdapServer ldap) {
    ldap.addUsers("returned", "lent", "fixed");
    vault.enable("ldap", "ldap");
    vault.admin().post("ldap/config", ldap.configFor("engine"));
    vault.write("ldap/static-role/fixed", "{'username':'fixed','rotation_period':'24h'}");
    for (String account : List.of("returned", "lent")) {
      vault.write("ldap/library/" + account, "{'service_account_names':'%s'}", account);
    }
    return () ->
        post(
            "ldap/library/returned/check-out",
            "ldap/library/returned/check-in",
            "ldap/library/lent/check-out",
            "ldap/rotate-role/fixed",
            "ldap/rotate-root");
  }

  private Runnable ldapAuth(LdapServer ldap) {
    ldap.addUsers("bob");
    vault.enable("auth/ldap", "ldap");
    vault.admin().post("auth/ldap/config", ldap.configFor("auth"));
    return () -> {
      vault.logIn("auth/ldap/login/bob", "{'password':'%s'}", LdapServer.PASSWORD);
      post("auth/ldap/config/rotate-root");
    };
  }

  /** Role tags are signed and denied locally, without any request to AWS. */
  private Runnable awsAuth() {
    vault.enable("auth/aws", "aws");
    vault.write("sys/auth/aws/tune", "{'default_lease_ttl':'2s','max_lease_ttl':'2s'}");
    vault.write(
        "auth/aws/role/web", "{'auth_type':'ec2','bound_ami_id':'ami-1','role_tag':'role'}");
    String tag = vault.write("auth/aws/role/web/tag", "{}").get("tag_value").getAsString();
    String entry =
        "auth/aws/roletag-denylist/"
            + Base64.getEncoder().encodeToString(tag.getBytes(StandardCharsets.UTF_8));
    post(entry);
    return () ->
        Waiting.until(
            "tidy",
            LIMIT,
            () -> {
              vault.write("auth/aws/tidy/roletag-denylist", "{'safety_buffer':1}");
              return !vault.has("auth/aws/roletag-denylist?list=true");
            });
  }

  private void post(String... paths) {
    Stream.of(paths).forEach(vault.admin()::post);
  }

  @Override
  public void close() {
    crlServer.close();
  }
}
