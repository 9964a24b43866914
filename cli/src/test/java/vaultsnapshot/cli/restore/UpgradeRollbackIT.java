package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/** A real server is upgraded, rotates keys and passwords, and is then rolled back. */
@Tag("both-products")
final class UpgradeRollbackIT {
  private static final String NO_ROLLBACK = "doesn't roll back the upgrade";
  private static final String PLAINTEXT = "b3JkZXI=";
  private static final Map<String, JsonObject> CIPHERTEXTS = new HashMap<>();

  @AutoClose private static final PostgresServer DATABASE = PostgresServer.start();
  @AutoClose private static OperatedCluster vault;

  private static LocalNode node;
  private static String beforeUpgrade;
  private static String beforeRollback;
  private static String planOnNewVersion;
  private static String rollback;

  @BeforeAll
  static void upgradeAndRollBack() throws IOException {
    vault = new OperatedCluster(LocalCluster.builder().oldestVersion().start());
    node = vault.cluster().leader();
    addKeysAndDatabase();
    beforeUpgrade = vault.snapshot();

    node.upgrade();
    restart();
    moveOn();
    beforeRollback = vault.snapshot();
    planOnNewVersion = plan(beforeUpgrade);

    rollback = restoreIntoEmptyOldServer(beforeUpgrade);
    restart();
  }

  private static void addKeysAndDatabase() {
    vault.enable("transit", "transit");
    for (String key : List.of("orders", "tightened", "recreated")) {
      vault.write("transit/keys/" + key, "{}");
    }
    vault.write("transit/keys/pair", "{'type':'rsa-2048'}");
    vault.write("transit/keys/signing", "{'type':'ecdsa-p256'}");

    DATABASE.query("CREATE ROLE vault SUPERUSER LOGIN PASSWORD 'first'");
    DATABASE.query("CREATE ROLE app LOGIN; CREATE ROLE batch LOGIN");
    vault.enable("database", "database");
    vault.write(
        "database/config/main",
        "{'plugin_name':'postgresql-database-plugin','connection_url':'%s','username':'vault','password':'first','allowed_roles':'*'}",
        DATABASE.connectionUrl());
    addStaticRole("app", "24h");
    addStaticRole("batch", "24h");
  }

  private static void addStaticRole(String name, String period) {
    vault.write(
        "database/static-roles/" + name,
        "{'db_name':'main','username':'%s','rotation_period':'%s'}",
        name,
        period);
  }

  private static void moveOn() {
    vault.write("transit/keys/recreated/config", "{'deletion_allowed':true}");
    vault.delete("transit/keys/recreated");
    for (String key : List.of("recreated", "added")) {
      vault.write("transit/keys/" + key, "{}");
    }
    for (String key : List.of("orders", "pair", "tightened", "recreated", "added")) {
      vault.write("transit/keys/" + key + "/rotate", "{}");
      CIPHERTEXTS.put(key, vault.write("transit/encrypt/" + key, "{'plaintext':'%s'}", PLAINTEXT));
    }
    vault.write("transit/keys/signing/rotate", "{}");
    for (String mount : List.of("second", "third")) {
      vault.enable(mount, "transit");
      vault.write(mount + "/keys/own", "{}");
    }
    vault.write("transit/keys/tightened/config", "{'min_decryption_version':2}");

    vault.enable("totp", "totp");
    vault.write("totp/keys/ann", "{'key':'Y64VEVMBTSXCYIWRSHRNDZW62MPGVU2G'}");

    vault.write("database/rotate-root/main", "{}");
    vault.write("database/rotate-role/app", "{}");
    addStaticRole("batch", "48h");
    vault.write("database/roles/later", "{'db_name':'main','creation_statements':'SELECT 1'}");
  }

  @Test
  void planOnTheNewVersionSaysThatItIsNoRollback() {
    assertThat(planOnNewVersion.lines().filter(line -> line.contains(NO_ROLLBACK)))
        .singleElement()
        .asString()
        .contains("docs/outage/upgrade-failed.md");
    assertThat(planOnNewVersion).contains("You can get the newer keys and passwords back.");
  }

  @Test
  void realRollbackMentionsNoOtherVersion() {
    assertThat(rollback + plan(beforeUpgrade)).doesNotContain(NO_ROLLBACK, "on every node");
  }

  @Test
  void rotationsComeBack() {
    Result repair =
        repair(
            "transit/keys/orders",
            "transit/keys/pair",
            "transit/keys/signing",
            "transit/keys/added",
            "second/keys/own",
            "third/",
            "database/config/main",
            "database/static-roles/app");

    assertThat(repair.assertExitCode(0).output()).doesNotContain("runs the older");
    List.of("orders", "pair", "added").forEach(UpgradeRollbackIT::assertDecrypts);
    assertThat(List.of("second/keys/own", "third/keys/own")).allMatch(vault::has);
    assertThat(vault.read("transit/keys/signing", "latest_version")).isEqualTo("2");
    assertThat(DATABASE.accepts("app", vault.read("database/static-creds/app", "password")))
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"transit/keys/recreated", "database/static-roles/batch", "totp/"})
  void otherChangesAreRefusedByName(String path) {
    assertThat(repair(path, "transit/keys/orders").assertExitCode(ExitCode.FAILED).output())
        .contains("which may misread " + path + ".", "docs/outage/upgrade-failed.md");
  }

  @Test
  void rolesAreRefused() {
    assertThat(
            vault
                .recover(beforeRollback, "database/roles/later")
                .assertExitCode(ExitCode.FAILED)
                .output())
        .contains("which may misread the roles");
  }

  @Test
  void keyWithOtherSettingsComesBackOnceItIsDeleted() {
    String key = "transit/keys/tightened";
    assertThat(repair(key).assertExitCode(ExitCode.FAILED).output())
        .contains("which may misread " + key);

    vault.write(key + "/config", "{'deletion_allowed':true}");
    vault.delete(key);
    vault.recover(beforeRollback, key).assertExitCode(0);

    assertDecrypts("tightened");
    assertThat(vault.read(key, "min_decryption_version")).isEqualTo("2");
  }

  /**
   * OpenBao's old server would have no active node with the newer data. Vault's file could as well
   * come from a server that was downgraded in place.
   */
  @Test
  void newerFileIsRefusedByOpenBaoAndWarnedOfByVault() {
    boolean isOpenBao = Product.chosen() == Product.OPENBAO;

    Result result = restore(new TestCommandLine(vault.variables()), beforeRollback, "--dry-run");

    assertThat(result.assertExitCode(isOpenBao ? ExitCode.FAILED : ExitCode.SUCCESS).output())
        .containsPattern(isOpenBao ? "Upgrade the cluster first" : "Warning .*Vault 2\\.0");
  }

  private static String restoreIntoEmptyOldServer(String snapshot) throws IOException {
    node.downgrade();
    String token = vault.cluster().startEmpty().rootToken();
    return restore(vault.withToken(token), snapshot, "--new-cluster").assertExitCode(0).output();
  }

  private static String plan(String snapshot) {
    return restore(new TestCommandLine(vault.variables()), snapshot, "--decrypt", "--dry-run")
        .assertExitCode(0)
        .output();
  }

  private static Result restore(TestCommandLine cli, String snapshot, String... options) {
    List<String> words = new ArrayList<>(List.of("restore", snapshot, "--confirm", Operator.HOST));
    words.addAll(List.of(options));
    return vault.run(cli, List.of(), words.toArray(String[]::new));
  }

  private static Result repair(String... paths) {
    List<String> words = new ArrayList<>(List.of(paths));
    words.addAll(List.of("--overwrite", "--old-credentials"));
    return vault.recover(beforeRollback, words.toArray(String[]::new));
  }

  private static void restart() {
    vault.cluster().restart(node);
    vault.cluster().leader();
  }

  private static void assertDecrypts(String key) {
    JsonObject decrypted =
        vault.admin().post("transit/decrypt/" + key, CIPHERTEXTS.get(key)).data();
    assertThat(Json.text(decrypted, "plaintext")).as(key).hasValue(PLAINTEXT);
  }
}
