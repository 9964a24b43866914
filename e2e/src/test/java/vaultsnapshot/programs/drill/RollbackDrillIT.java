package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Upgrades three nodes from the oldest to the newest pinned version, and rolls them back with
 * docs/outage/upgrade-failed.md, a deployed stack and the manual's IAM policy. Only {@code
 * tools/long-tests} runs it.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class RollbackDrillIT {
  private static final String PRODUCT = "vaultsnapshot.programs.drill.RunbookChainsIT#product";
  private static final String STEPS = "outage/upgrade-failed.md#steps";
  private static final String REFUSED = "outage/upgrade-failed.md#if-recover-refuses-an-item";
  private static final String NO_ACTIVE_NODE = "outage/upgrade-failed.md#if-no-node-is-active";
  private static final String AFTER_REBUILD = "outage/cluster-lost.md#after-the-restore";
  private static final String KEEP = "operate/retention.md#keep-a-snapshot";

  private static final String NEW_SECRET = "written-after-the-upgrade";
  private static final JsonObject LATER = Json.of("password", NEW_SECRET);

  private Outage outage;
  private Operator operator;
  private PostgresServer database;
  private Applications applications;
  private String oldVersion;
  private String ciphertext;
  private JsonObject payment;
  private JsonObject orphanedUser;
  private String revokedSerial;

  /** The certificate's path, as {@code diff} has listed it. */
  private String revokedCertificate;

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource(PRODUCT)
  void laterWorkSurvivesTheRollback(Product product) throws Exception {
    Runbooks pages = new Runbooks(Set.of(REFUSED));
    try (Outage started = startOld(product);
        PostgresServer postgres = PostgresServer.start()) {
      upgrade(started, postgres);
      work();

      keepSnapshot(pages);
      for (String block : pages.section(STEPS)) {
        type(block);
      }

      assertRolledBack();
      assertThat(logsIn(orphanedUser)).as("the user whose lease is lost").isFalse();
      assertThat(
              operator.type(
                  "aws s3 cp s3://my-snapshots/production/%s.json -"
                      .formatted(nameOf("after-rollback"))))
          .as("the cause of ClusterChangedAlarm")
          .contains("clusterChange");
      assertThat(outage.runSchedule()).as("the next scheduled backup").isTrue();
      assertThat(operator.type("vault-snapshot kv get secret/later")).contains(NEW_SECRET);
    }
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource(PRODUCT)
  void newestSnapshotsWorkSurvivesWithoutAnActiveNode(Product product) throws Exception {
    Runbooks pages = new Runbooks(Set.of(STEPS, REFUSED, AFTER_REBUILD));
    try (Outage started = startOld(product);
        PostgresServer postgres = PostgresServer.start()) {
      upgrade(started, postgres);
      work();
      assertThat(outage.runSchedule()).as("the last backup before the outage").isTrue();
      outage.cluster.nodes().forEach(LocalNode::kill);
      String newestKey =
          operator.type("vault-snapshot list").replaceFirst("(?s).*?(\\S+\\.snap).*", "$1");

      for (String block : pages.section(NO_ACTIVE_NODE)) {
        type(block.replace("before-rollback", newestKey));
      }

      assertRolledBack();
    }
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource(PRODUCT)
  void exposedKeysAndTokensStayOut(Product product) throws Exception {
    Runbooks pages = new Runbooks(Set.of());
    try (Outage started = startOld(product);
        PostgresServer postgres = PostgresServer.start()) {
      upgrade(started, postgres);
      work();

      for (String block : pages.steps(STEPS, 1, 10)) {
        type(block.replace("--new-cluster", "--new-keys"));
      }
      // The page replaces step 11 with these commands.
      for (String key : List.of("orders", "payments")) {
        type(pages.section(REFUSED).getFirst().replace("payments", key));
      }
      applications.resetDatabasePassword();
      for (String block : pages.steps(AFTER_REBUILD, 1, 2)) {
        operator.type(block);
      }
      for (String block : pages.steps(STEPS, 12, 14)) {
        type(block);
      }

      assertRolledBack();
      BaoApi oldRoot = operator.api().withToken(outage.cluster.keys().rootToken());
      assertThat(oldRoot.statusOf("auth/token/lookup-self")).contains(403);
      assertThat(operator.typeWithCurrentKeys("vault-snapshot kv get secret/later"))
          .contains(NEW_SECRET);
    }
  }

  private static Outage startOld(Product product) throws Exception {
    return new Outage(
        product,
        LocalCluster.builder().product(product).oldestVersion().nodes(3).withAutopilot().start());
  }

  private void upgrade(Outage started, PostgresServer postgres) throws Exception {
    outage = started;
    operator = started.operator;
    database = postgres;
    BaoApi admin = operator.api();
    applications = new Applications(database, admin);
    admin.post("transit/keys/payments");
    admin.post(
        "database/roles/user",
        Json.of(
            "db_name", "main",
            "creation_statements", "CREATE ROLE \"{{name}}\" LOGIN PASSWORD '{{password}}'"));
    admin.post("auth/approle/role/batch", Json.of("token_ttl", "1h"));
    admin.post("auth/approle/role/idle", Json.of("token_ttl", "1h"));
    admin.post("sys/mounts/pki", Json.of("type", "pki"));
    admin.post("pki/root/generate/internal", Json.of("common_name", "root", "key_type", "ec"));
    admin.post("pki/roles/web", Json.of("allow_any_name", true, "key_type", "ec", "ttl", "2h"));
    KvEngines.mount(admin, "secret", "2");
    admin.post("secret/data/changed", Json.of("data", Json.of("password", "earlier")));
    outage.deploy();
    outage.follow(outage.account.withPolicy("Outage procedures"));
    operator.type("vault-snapshot backup --label before-upgrade");
    oldVersion = versionOf(outage.cluster.leader());

    LocalNode leader = outage.cluster.leader();
    tryOnOneStandby();
    outage.cluster.standbys().forEach(this::upgrade);
    upgrade(leader);
    assertThat(versionOf(outage.cluster.leader())).isNotEqualTo(oldVersion);
  }

  /** The page says that this needs no snapshot, because an old node stays active. */
  private void tryOnOneStandby() throws Exception {
    LocalNode standby = outage.cluster.standbys().getFirst();
    upgrade(standby);
    standby.kill();
    standby.downgrade();
    outage.cluster.startNode(standby);

    assertThat(operator.api().get("sys/version-history?list=true").data().getAsJsonArray("keys"))
        .hasSize(1);
  }

  private void upgrade(LocalNode node) {
    node.kill();
    node.upgrade();
    outage.cluster.startNode(node);
  }

  private void work() throws Exception {
    // This root token is newer than the snapshot, so the plan lists it under Orphaned.
    operator.useToken(operator.api().post("auth/token/create-orphan").token());
    BaoApi admin = operator.api();
    ciphertext = applications.moveOn(admin);
    admin.post("transit/keys/payments/rotate");
    admin.post("transit/keys/payments/config", Json.of("min_decryption_version", 2));
    payment = admin.post("transit/encrypt/payments", Json.of("plaintext", "cGFpZA==")).data();
    orphanedUser = admin.get("database/creds/user").data();
    admin.post("secret/data/changed", Json.of("data", LATER));
    admin.post("secret/data/later", Json.of("data", LATER));
    admin.post("auth/approle/role/batch/secret-id");
    revokedSerial =
        admin.post("pki/issue/web", Json.of("common_name", "web")).text("serial_number");
    admin.post("pki/revoke", Json.of("serial_number", revokedSerial));
    // The rollback's own writes must not catch up with the Raft index.
    for (int i = 0; i < 200; i++) {
      admin.post("cubbyhole/busy", Json.of("count", i));
    }
    new BaoSetup(admin).policy("later", "path \"secret/*\" { capabilities = [\"read\"] }");
  }

  private void keepSnapshot(Runbooks pages) throws Exception {
    String name = nameOf("before-upgrade");
    for (String block : pages.section(KEEP)) {
      operator.type(block.replaceFirst("\\d{8}T\\d{6}Z", name));
    }
  }

  private String nameOf(String label) throws Exception {
    return operator.type("vault-snapshot list").replaceFirst("(?s).*?(\\w+-" + label + ").*", "$1");
  }

  /** Types a block, and does what the text around it says. */
  private void type(String block) throws Exception {
    if (block.contains("--dry-run")) {
      followPreview(operator.type(block));
    } else if (block.contains("--new-cluster")) {
      operator.openSnapshotsWith(outage.cluster.keys().unsealKeys());
      assertThat(operator.type(block)).doesNotContain("the older");
      operator.useKeys(outage.cluster.keys().unsealKeys());
      operator.useToken(outage.cluster.keys().rootToken());
    } else if (block.contains("vault-snapshot diff")) {
      revokedCertificate = findRevokedCertificate(operator.type(block));
    } else if (block.contains("pki/cert/SERIAL")) {
      operator.type(block.replace("pki/cert/SERIAL", revokedCertificate));
    } else if (block.contains("--new-keys") || block.contains("--old-credentials")) {
      operator.type(block);
    } else {
      outage.follow(block);
    }
    if (block.contains("systemctl stop vault'; done")) {
      outage.cluster.nodes().forEach(LocalNode::downgrade);
    }
  }

  private static String findRevokedCertificate(String changes) {
    assertThat(changes).containsOnlyOnce("pki/cert/");
    return changes.replaceFirst("(?s).*(pki/cert/\\S+).*", "$1");
  }

  private void followPreview(String plan) throws Exception {
    assertThat(plan)
        .containsSubsequence("\nKeys ", "transit/keys/orders", "transit/keys/payments")
        .containsSubsequence("\nPasswords ", "database/config/main", "database/static-roles/app")
        .containsSubsequence("\nAppRoles ", "auth/approle/role/batch")
        .doesNotContain("auth/approle/role/idle");
    List<String> ids = ListedLeases.inRow("Orphaned", plan).toList();
    assertThat(ids).as("the operator's own token").anyMatch(id -> id.startsWith("auth/token/"));

    for (String id : ids) {
      if (!id.startsWith("auth/")) {
        operator.type("vault lease revoke -sync " + id);
      }
    }
  }

  private void assertRolledBack() throws Exception {
    outage.assertRestored();
    assertThat(outage.cluster.nodes()).map(RollbackDrillIT::versionOf).containsOnly(oldVersion);

    BaoApi admin = operator.api();
    for (LocalNode node : outage.cluster.standbys()) {
      assertThat(
              operator.type(
                  "vault read -address=%s -field=latest_version transit/keys/orders"
                      .formatted(node.address())))
          .as("the key on " + node.id())
          .startsWith("2");
    }
    applications.checkDecryption(admin, ciphertext);
    assertThat(admin.post("transit/decrypt/payments", payment).data().toString())
        .contains("cGFpZA==");
    applications.checkDatabase(admin);
    assertThat(logsIn(admin.get("database/creds/user").data())).as("a new user").isTrue();
    assertThat(admin.get("pki/cert/" + revokedSerial).text("revocation_time")).isNotEqualTo("0");
    assertThat(admin.get("secret/data/changed").data().get("data")).isEqualTo(LATER);
    assertThat(admin.get("secret/data/later").data().get("data")).isEqualTo(LATER);
    assertThat(admin.statusOf("sys/policies/acl/later")).contains(200);
  }

  private boolean logsIn(JsonObject user) {
    return database.accepts(user.get("username").getAsString(), user.get("password").getAsString());
  }

  private static String versionOf(LocalNode node) {
    return node.api().get("sys/seal-status").body().get("version").getAsString();
  }
}
