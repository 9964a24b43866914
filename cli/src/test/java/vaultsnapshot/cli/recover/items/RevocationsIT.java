package vaultsnapshot.cli.recover.items;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** Recovers a CA through the API, and checks its certificates against the CRL, as a client does. */
@Tag("both-products-weekly")
final class RevocationsIT {
  @AutoClose private static OperatedCluster vault;
  private static int tests;

  private final String mount = "pki" + ++tests;
  private JsonObject revoked = new JsonObject();
  private JsonObject valid = new JsonObject();

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(LocalCluster.builder().withRawStorage().start());
  }

  @BeforeEach
  void revokeACertificate() {
    vault.enable(mount, "pki");
    generateRoot("root");
    vault.write(mount + "/roles/web", "{'allow_any_name':true,'key_type':'ec'}");
    valid = issue();
    revoked = revoke(issue());
  }

  private void generateRoot(String name) {
    vault.write(
        mount + "/root/generate/internal",
        "{'common_name':'%s','issuer_name':'%s','key_type':'ec','ttl':'24h'}",
        name,
        name);
  }

  private JsonObject issue() {
    return vault.write(mount + "/issue/web", "{'common_name':'app','ttl':'1h'}");
  }

  private JsonObject revoke(JsonObject certificate) {
    vault.write(mount + "/revoke", "{'serial_number':%s}", certificate.get("serial_number"));
    return certificate;
  }

  private String snapshotAndDisable() {
    String snapshot = vault.snapshot();
    vault.delete("sys/mounts/" + mount);
    return snapshot;
  }

  private static String verify(String mount, JsonObject issued) throws Exception {
    String trusted =
        issued.get("issuing_ca").getAsString()
            + "\n"
            + vault.read(mount + "/issuer/root/crl", "crl");
    Path ca = Files.writeString(vault.file("ca.pem"), trusted);
    Path leaf = Files.writeString(vault.file("leaf.pem"), issued.get("certificate").getAsString());
    Process openssl =
        new ProcessBuilder(
                "openssl", "verify", "-crl_check", "-CAfile", ca.toString(), leaf.toString())
            .redirectErrorStream(true)
            .start();
    return new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  private void assertOnlyOneIsRevoked(String target) throws Exception {
    assertThat(verify(target, revoked)).contains("certificate revoked");
    assertThat(verify(target, valid)).contains(": OK");
  }

  @ParameterizedTest
  @CsvSource({"/, false", "/, true", "/issuer/root, false"})
  void revocationsReturnWithTheirCa(String path, boolean autoRebuild) throws Exception {
    vault.write(mount + "/config/crl", "{'auto_rebuild':%s}", autoRebuild);
    String snapshot = snapshotAndDisable();

    vault.recover(snapshot, mount + path).assertExitCode(0);

    assertOnlyOneIsRevoked(mount);
    assertThat(JsonPlan.of(vault.recover(snapshot, mount + path, "--json"), 0).changes()).isEmpty();
  }

  @Test
  void newEngineRebuildsItsCrlOnlyAtTheEnd() throws Exception {
    vault.write(mount + "/config/crl", "{'expiry':'48h','auto_rebuild_grace_period':'7h'}");
    JsonObject settings = vault.read(mount + "/config/crl");
    String snapshot = snapshotAndDisable();
    AtomicReference<String> autoRebuild = new AtomicReference<>();

    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.beforeWrite(
          mount + "/revoke",
          () -> autoRebuild.set(vault.read(mount + "/config/crl", "auto_rebuild")));
      vault.recover(connection.cli(), snapshot, mount + "/").assertExitCode(0);
    }

    assertThat(autoRebuild).hasValue("true");
    assertThat(vault.read(mount + "/config/crl")).isEqualTo(settings);
    assertOnlyOneIsRevoked(mount);
  }

  @Test
  void secondRunCompletesTheCrlIfTheSettingsWereLeftBehind() throws Exception {
    JsonObject settings = vault.read(mount + "/config/crl");
    String snapshot = snapshotAndDisable();
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.beforeWrite(
          mount + "/revoke",
          () ->
              connection.failOnce((mount + "/config/crl")::equals, FaultyConnection.Fault.DENIED));
      Result unfinished = vault.recover(connection.cli(), snapshot, mount + "/");
      assertThat(unfinished.assertExitCode(3).out() + unfinished.err())
          .contains("may be incomplete");
    }
    assertThat(verify(mount, revoked)).contains(": OK");

    vault.recover(snapshot, mount + "/").assertExitCode(0);

    assertThat(vault.read(mount + "/config/crl")).isEqualTo(settings);
    assertOnlyOneIsRevoked(mount);
  }

  @Test
  void interruptedRunPutsTheSettingsBack() throws Exception {
    JsonObject settings = vault.read(mount + "/config/crl");
    String snapshot = snapshotAndDisable();
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.beforeWrite(mount + "/revoke", Thread.currentThread()::interrupt);
      assertThat(vault.recover(connection.cli(), snapshot, mount + "/").exitCode()).isNotZero();
    } finally {
      Thread.interrupted();
    }
    assertThat(vault.read(mount + "/config/crl")).isEqualTo(settings);

    vault.recover(snapshot, mount + "/").assertExitCode(0);

    assertOnlyOneIsRevoked(mount);
  }

  @Test
  void tokenThatCannotChangeTheSettingsStillRevokes() throws Exception {
    String snapshot = snapshotAndDisable();
    vault.putPolicy(
        mount,
        """
        path "*" { capabilities = ["create", "read", "update", "list"] }
        path "%s/config/crl" { capabilities = ["read"] }
        """
            .formatted(mount));

    vault
        .recover(vault.withToken(vault.logInWithPolicy(mount)), snapshot, mount + "/")
        .assertExitCode(0);

    assertOnlyOneIsRevoked(mount);
  }

  @Test
  void existingEngineKeepsItsSettingsAndShowsProgress() throws Exception {
    String snapshot = snapshotAndDisable();
    vault.enable(mount, "pki");
    vault.write(mount + "/config/crl", "{'auto_rebuild':true}");
    AtomicInteger minutes = new AtomicInteger();

    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.beforeWrite(mount + "/revoke", minutes::incrementAndGet);
      TestCommandLine cli =
          connection.cli().at(() -> Instant.now().plus(Duration.ofMinutes(minutes.get())));
      Result result = vault.recover(cli, snapshot, mount + "/issuer/root").assertExitCode(0);

      assertThat(result.err()).contains("Revoking certificates: 1 of 1");
      assertThat(connection.count("(POST|PUT) " + mount + "/config/crl")).isZero();
    }
    assertOnlyOneIsRevoked(mount);
  }

  /** Vault stores a reason from 2.1.1 on. The installed servers ignore it. */
  @Test
  void reasonIsPassedOn() {
    String record =
        "sys/raw/logical/%s/revoked/%s"
            .formatted(
                vault.read("sys/mounts/" + mount, "uuid"),
                revoked.get("serial_number").getAsString().replace(':', '-'));
    JsonObject stored = Json.parseObject(vault.read(record, "value")).orElseThrow();
    stored.addProperty("reason_code", 4);
    vault.admin().post(record, Json.of("value", stored.toString()));
    String snapshot = snapshotAndDisable();

    try (FaultyConnection connection = new FaultyConnection(vault)) {
      vault.recover(connection.cli(), snapshot, mount + "/").assertExitCode(0);

      assertThat(connection.count("\\w+ " + mount + "/revoke .*\"revocation_reason\":4}")).isOne();
    }
  }

  @Test
  void copyGetsThemToo() throws Exception {
    vault.recover(vault.snapshot(), mount + "/", "--to", mount + "-copy/").assertExitCode(0);

    assertOnlyOneIsRevoked(mount + "-copy");
  }

  @Test
  void secondRunAddsWhatWasExcluded() throws Exception {
    String snapshot = snapshotAndDisable();
    vault.recover(snapshot, mount + "/", "--exclude", mount + "/certs/revoked").assertExitCode(0);
    assertThat(verify(mount, revoked)).contains(": OK");

    vault.recover(snapshot, mount + "/").assertExitCode(0);

    assertOnlyOneIsRevoked(mount);
  }

  @Test
  void revocationsOfOtherCasAndOfIssuersAreLeftOut() throws Exception {
    generateRoot("other");
    vault.write(mount + "/issuer/other/revoke", "{}");
    String snapshot = snapshotAndDisable();

    JsonPlan plan = JsonPlan.of(vault.recover(snapshot, mount + "/issuer/other", "--json"), 0);

    assertThat(plan.changes()).doesNotContainKey(mount + "/certs/revoked");
  }

  @Test
  void tokenThatCannotRevokeWritesNothing() throws Exception {
    String snapshot = snapshotAndDisable();
    String all = "path \"*\" { capabilities = [\"create\", \"read\", \"update\", \"list\"] }\n";
    vault.putPolicy(
        mount, all + "path \"%s/revoke\" { capabilities = [\"deny\"] }".formatted(mount));
    TestCommandLine cli = vault.withToken(vault.logInWithPolicy(mount));

    Result refused = vault.recover(cli, snapshot, mount + "/").assertExitCode(3);

    assertThat(refused.out()).contains(mount + "/revoke\" { capabilities = [\"update\"] }");
    assertThat(vault.has("sys/mounts/" + mount)).isFalse();

    vault.follow(refused.out()).assertExitCode(0);
    assertOnlyOneIsRevoked(mount);
  }

  @Test
  void certificateThatVaultRefusesIsListed() throws Exception {
    String snapshot = snapshotAndDisable();
    // The token has the capability, but no request passes this rule.
    vault.putPolicy(
        mount,
        """
        path "*" { capabilities = ["create", "read", "update", "list"] }
        path "%s/revoke" {
          capabilities = ["update"]
          denied_parameters = { "certificate" = [] }
        }
        """
            .formatted(mount));

    Result partial =
        vault.recover(vault.withToken(vault.logInWithPolicy(mount)), snapshot, mount + "/");

    assertThat(partial.assertExitCode(3).err())
        .contains(revoked.get("serial_number").getAsString());
    assertThat(verify(mount, valid)).contains(": OK");
  }
}
