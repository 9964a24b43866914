package vaultsnapshot.core.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.event.BackupRequest;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.lambda.check.SetupReport;
import vaultsnapshot.support.backup.BackupFixture;
import vaultsnapshot.support.backup.PreparedCluster;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** Tokens and other credentials that people store in the secret. */
final class GivenTokenIT {
  private static final BackupRequest EVENT = BackupFixture.scheduled("2026-11-22T02:00:00Z");

  private final LocalCluster cluster = PreparedCluster.shared().openBao();

  @TempDir private Path temporary;
  @AutoClose private BackupFixture backup;

  @BeforeEach
  void create() {
    backup = new BackupFixture(1, temporary);
    backup.secret().addProperty("ca_cert", cluster.ca().pem());
    backup.with("VAULT_ADDR", cluster.vaultAddress());
  }

  @Test
  void periodicTokenIsRenewedAtEachRun() throws Exception {
    String token = use("{'period':'768h','policies':['snapshot'],'no_parent':true}");
    assertThat(lookUp(token).has("last_renewal_time")).isFalse();

    backup.run(EVENT);

    assertThat(lookUp(token).has("last_renewal_time")).isTrue();
    SetupReport check = backup.check(EVENT);
    assertThat(check.passed()).isTrue();
    assertThat(check.toJson())
        .doesNotContain("backups stop", "stop backups")
        .contains("Each run renews the token");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'ttl':'768h','policies':['snapshot']}",
        "{'ttl':'768h','policies':['snapshot'],'renewable':false}",
        "{'ttl':'768h','policies':['snapshot'],'type':'batch'}",
        "{'period':'768h','policies':['snapshot']}",
        "{'period':'768h','policies':['snapshot'],'no_default_policy':true}"
      })
  void checkWarnsAboutATokenThatWillExpire(String settings) throws Exception {
    use(settings);
    SetupReport check = backup.check(EVENT);
    assertThat(check.passed()).as(check.toJson()).isTrue();
    assertThat(check.checks())
        .filteredOn(found -> found.result() == SetupReport.Result.WARNING)
        .extracting(SetupReport.Check::finding)
        .anyMatch(finding ->
            finding.matches(".*(will stop backups|backups stop( when it expires)?)\\..*"));
  }

  @Test
  void tokenOfATokenRoleMayBePeriodic() throws Exception {
    cluster
        .admin()
        .post("auth/token/roles/periodic", json("{'token_period':'768h','orphan':true}"));
    JsonObject auth =
        cluster
            .admin()
            .post("auth/token/create/periodic", json("{'policies':['snapshot']}"))
            .auth();
    use(Map.of("token", auth.get("client_token").getAsString()));

    assertThat(backup.check(EVENT).toJson())
        .contains("unless its token role has a period", "vault read auth/token/roles/periodic")
        .doesNotContain("will expire");
  }

  @Test
  void credentialsOfAWipedClusterAreNotBlamed() throws Exception {
    String token = use("{'policies':['snapshot']}");
    backup.run(EVENT);
    BackupRequest next = BackupFixture.scheduled("2026-11-22T03:00:00Z", "request-2");
    use(Map.of("role_id", "unknown", "secret_id", "unknown"));
    assertThat(backup.failure(next)).hasMessageNotContaining("cluster-lost.md");

    try (LocalCluster wiped = LocalCluster.start(1)) {
      backup
          .with("VAULT_ADDR", wiped.vaultAddress())
          .secret()
          .addProperty("ca_cert", wiped.ca().pem());
      for (Map<String, String> login :
          List.of(
              Map.of("role_id", "old-role", "secret_id", "old-secret"), Map.of("token", token))) {
        use(login);
        String ofCheck =
            backup.check(next).checks().stream()
                .filter(found -> found.result() == SetupReport.Result.FAILED)
                .findFirst()
                .orElseThrow()
                .finding();
        assertThat(List.of(backup.failure(next).getMessage(), ofCheck))
            .allSatisfy(text ->
                assertThat(text)
                    .contains("returned 403", "differs from", "VaultAddr", "cluster-lost.md")
                    .doesNotContain("locked-users", "Rotate", "store a new one as"));
      }

      use(Map.of("token", wiped.keys().rootToken()));
      assertThat(backup.run(next).clusterChange()).isPresent();
    }
  }

  @Test
  void adviceForARevokedTokenNamesTheSecret() throws Exception {
    api(use("{'period':'768h','policies':['snapshot','default']}")).post("auth/token/revoke-self");

    assertThat(List.of(backup.failure(EVENT).getMessage(), backup.check(EVENT).toJson()))
        .allSatisfy(
            text -> assertThat(text).contains("store a new one as").doesNotContain("vault login"));
  }

  @Test
  void checkDoesNotUseUpATokenWithLimitedUses() throws Exception {
    String token = use("{'num_uses':2,'policies':['snapshot']}");
    SetupReport check = backup.check(EVENT);
    assertThat(check.passed()).isFalse();
    assertThat(check.toJson()).contains("has a limited number of uses left");
    assertThat(lookUp(token)).isNotNull();
  }

  /** Vault answers that such a token is invalid, as soon as it is used. */
  @Test
  void loginForOneRequestIsExplained() throws Exception {
    BaoSetup setup = new BaoSetup(cluster.admin());
    setup.enableAuth("approle", "limited");
    BaoSetup.AppRole role =
        setup.appRole(
            "limited", "backup", List.of(BaoSetup.SNAPSHOT_POLICY), Map.of("token_num_uses", 1));
    use(Map.of("role_id", role.roleId(), "secret_id", role.secretId(), "mount", "limited"));
    SetupReport check = backup.check(EVENT);
    assertThat(check.passed()).isFalse();
    assertThat(check.toJson())
        .contains("Set token_num_uses=0", "The token was revoked")
        .doesNotContain("expired");
    assertThat(backup.run(EVENT).run().tokenRevoked()).isEmpty();
  }

  @Test
  void wrappedTokenIsExplainedAndNotUsedUp() throws IOException {
    String token = cluster.admin().wrapped("auth/token/create", json("{'policies':['snapshot']}"));
    use(Map.of("token", token));
    assertThat(backup.failure(EVENT)).hasMessageContaining("Run 'vault unwrap' with it");
    assertThat(api(token).post("sys/wrapping/unwrap").auth()).isNotNull();
  }

  @Test
  void wrappedSecretIdIsExplained() {
    String roleId = PreparedCluster.shared().secret().get("role_id").getAsString();
    String wrapped =
        cluster.admin().wrapped("auth/approle/role/backup/secret-id", new JsonObject());
    use(Map.of("role_id", roleId, "secret_id", wrapped));
    assertThat(backup.failure(EVENT))
        .hasMessageContaining("Run 'vault unwrap TOKEN'")
        .hasMessageNotContaining(wrapped);
  }

  /** This listener accepts any certificate, so only the login fails. */
  @Test
  void expiredCertificateOfACertLoginIsNamed() {
    new BaoSetup(cluster.admin()).enableAuth("cert", "expired-cert");
    cluster.admin().post("auth/expired-cert/certs/any", Json.of("certificate", cluster.ca().pem()));
    HeldCertificate old =
        cluster
            .ca()
            .issue(new HeldCertificate.Builder().commonName("old").validityInterval(0, 1000));
    use(
        Map.of(
            "mount",
            "expired-cert",
            "client_cert",
            old.certificatePem(),
            "client_key",
            old.privateKeyPkcs8Pem()));
    assertThat(backup.failure(EVENT)).hasMessageContainingAll("(login)", "'CN=old' expired");
  }

  /** Creates a token and stores it in the secret. */
  private String use(String settings) {
    String token = cluster.admin().createToken(json(settings));
    use(Map.of("token", token));
    return token;
  }

  private void use(Map<String, String> login) {
    backup.secret().remove("token");
    backup.secret().remove("role_id");
    backup.secret().remove("secret_id");
    login.forEach(backup.secret()::addProperty);
  }

  private JsonObject lookUp(String token) {
    return api(token).get("auth/token/lookup-self").data();
  }

  private BaoApi api(String token) {
    return cluster.leader().api().withToken(token);
  }
}
