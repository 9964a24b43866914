package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.clients.Authenticator;
import vaultsnapshot.support.clients.IdToken;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;

/** The application and the developer of a team, with what they got before an incident. */
final class Team {
  private static final String PLAINTEXT = "aGk=";

  private final OperatedCluster vault;
  private final String name;
  private final String roleId;
  private final String entity;
  private final String ciphertext;
  private final String idToken;
  private final String certificate;
  private final String sshCa;
  private final Authenticator authenticator;
  private final JsonObject earlierLogin;

  Team(OperatedCluster vault, String name) {
    this.vault = vault;
    this.name = name;
    roleId = vault.read("auth/approle/role/%s/role-id".formatted(name), "role_id");
    earlierLogin = logIn();
    entity = earlierLogin.get("entity_id").getAsString();
    BaoApi application = as(earlierLogin);
    folders().forEach(folder -> application.post(folder + "/notes", Json.of("a", "b")));
    idToken = application.get("identity/oidc/token/" + name).text("token");
    ciphertext =
        vault
            .write(name + "-transit/encrypt/data", "{'plaintext':'%s'}", PLAINTEXT)
            .get("ciphertext")
            .getAsString();
    certificate = issue().get("certificate").getAsString();
    sshCa = vault.read(name + "-ssh/config/ca", "public_key");
    String method =
        Json.textList(vault.read("identity/mfa/login-enforcement/" + name), "mfa_method_ids")
            .getFirst();
    String developer = vault.id("entity", name + "-developer");
    // An entity has one key for a method, and each test needs codes that no other has used.
    vault.write(
        "identity/mfa/method/totp/admin-destroy",
        "{'method_id':'%s','entity_id':'%s'}",
        method,
        developer);
    authenticator = new Authenticator(vault.admin(), method, developer);
  }

  /** Checks the token of the login before the incident. Disabling its auth method revokes it. */
  void assertEarlierTokenWorks() {
    folders().forEach(folder -> as(earlierLogin).get(folder + "/notes"));
  }

  void assertAllWorks(PostgresServer database) throws GeneralSecurityException {
    BaoApi application = as(logIn());
    folders().forEach(folder -> application.get(folder + "/notes"));
    assertThat(application.get(name + "-kv/data/config").data().toString()).contains("example.com");
    assertThat(
            application
                .post(name + "-transit/decrypt/data", Json.of("ciphertext", ciphertext))
                .data()
                .toString())
        .contains(PLAINTEXT);
    String newIdToken = application.get("identity/oidc/token/" + name).text("token");
    for (String token : List.of(idToken, newIdToken)) {
      assertThat(IdToken.verify(vault.admin(), token).get("sub").getAsString()).isEqualTo(entity);
    }
    parse(certificate).verify(parse(issue().get("issuing_ca").getAsString()).getPublicKey());
    assertThat(vault.read(name + "-ssh/config/ca", "public_key")).isEqualTo(sshCa);
    for (String path : List.of("creds/" + name, "static-creds/" + name + "-owner")) {
      JsonObject user = vault.read("database/" + path);
      assertThat(
              database.accepts(
                  user.get("username").getAsString(), user.get("password").getAsString()))
          .as(path)
          .isTrue();
    }
    // Terraform can't destroy an engine whose leases need a connection that it has deleted.
    vault.write("sys/leases/revoke-prefix/database/creds", "{'sync':true}");
    JsonObject halfLogin = vault.logIn("auth/userpass/login/" + name, "{'password':'secret'}");
    assertThat(halfLogin.get("client_token").getAsString()).as("token without a code").isEmpty();
    as(authenticator.finish(vault.admin(), halfLogin))
        .post("homes/" + name + "/notes", Json.of("a", "b"));
  }

  /** Templated policies open these folders: one by the entity's ID, and one by the group's. */
  private List<String> folders() {
    return List.of("homes/" + entity, "homes/" + name);
  }

  private JsonObject logIn() {
    return vault.logIn(
        "auth/approle/login", "{'role_id':'%s','secret_id':'secret-of-%s'}", roleId, name);
  }

  private BaoApi as(JsonObject login) {
    return vault.admin().withToken(login.get("client_token").getAsString());
  }

  private JsonObject issue() {
    return vault.write(name + "-pki/issue/servers", "{'common_name':'web.example.com'}");
  }

  private static Certificate parse(String pem) throws GeneralSecurityException {
    return CertificateFactory.getInstance("X.509")
        .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)));
  }
}
