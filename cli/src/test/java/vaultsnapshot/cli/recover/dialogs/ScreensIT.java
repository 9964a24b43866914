package vaultsnapshot.cli.recover.dialogs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.GoldenFile;
import vaultsnapshot.support.operator.BackedUpCluster;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.BaoSetup;

/** Records what a real terminal shows after everyday repairs, once the status line is erased. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ScreensIT {
  private static final String HOST = "127.0.0.1";
  private static final String ROUTES = "path \"apps/data/routes/*\" { capabilities = [\"read\"] }";
  private static final String MAPS = "path \"apps/data/maps/*\" { capabilities = [\"read\"] }\n";

  /** The terminal is so wide that the lengths of ports and times can't move a line break. */
  private static final String SETUP =
      "stty cols 150; export HOME=$(pwd -P); unset XDG_STATE_HOME\n";

  @AutoClose private static BackedUpCluster cluster;
  private static OperatedCluster vault;

  @BeforeAll
  static void causeIncidents() throws IOException, InterruptedException {
    cluster = new BackedUpCluster(4);
    vault = cluster.vault;
    BaoSetup setup = new BaoSetup(vault.admin());
    vault.enable("apps", "kv2");
    // KV v2 would date its writes outside the times of these backdated backups.
    vault.enable("fleet", "kv1");
    vault.enable("auth/approle", "approle");
    vault.enable("auth/staff", "kubernetes");
    configureStaff("https://right.invalid");
    Stream.of("kiosk/smtp", "kiosk/printer", "intact").forEach(name -> put(name, "right"));
    vault.write("fleet/gps", "{'value':'right'}");
    vault.write("apps/data/db", "{'data':{'host':'db','user':'app','password':'old'}}");
    Stream.of("courier", "spare").forEach(name -> setup.policy(name, MAPS + ROUTES));
    vault.write("auth/approle/role/depot", "{'token_policies':'courier,routes'}");
    vault.write("auth/approle/role/van", "{'token_policies':'courier','token_ttl':'1h'}");
    cluster.backUpUntil(3);

    vault.write("auth/approle/role/depot", "{'token_policies':'courier'}");
    vault.write("auth/approle/role/van", "{'token_ttl':'2h'}");
    Stream.of("fleet/gps", "fleet/fuel", "fleet/tolls")
        .forEach(path -> vault.write(path, "{'value':'wrong'}"));
    cluster.backUpUntil(2);

    vault.write("auth/approle/role/van", "{'token_ttl':'3h'}");
    vault.write("fleet/gps", "{'value':'later'}");
    Stream.of("wrong", "worse").forEach(value -> put("kiosk/smtp", value));
    vault.delete("apps/metadata/kiosk/printer");
    // The KV shortcut only trusts a version that is a second older than the snapshot.
    Thread.sleep(1_100);
    cluster.backUpUntil(0);

    Stream.of("courier", "spare").forEach(name -> setup.policy(name, MAPS));
    configureStaff("https://wrong.invalid");
    vault.write("auth/token/create", "{'policies':['default']}");
  }

  private static void configureStaff(String host) {
    vault
        .admin()
        .post(
            "auth/staff/config",
            Json.of(
                "kubernetes_host",
                host,
                "kubernetes_ca_cert",
                vault.cluster().ca().pem(),
                "disable_local_ca_jwt",
                true));
  }

  private static void put(String name, String value) {
    vault.write("apps/data/" + name, "{'data':{'login':'%s','token':'%s'}}", value, value);
  }

  private static String type(String command, String... answers) throws Exception {
    return cluster.type(SETUP + "vault-snapshot " + command, answers);
  }

  private static String assertScreen(String name, String command, String... answers)
      throws Exception {
    String screen = type(command, answers);
    GoldenFile.assertMatches(
        "cli/src/test/resources/screens/" + name + ".txt",
        ("$ vault-snapshot " + command + "\n" + screen)
            .replace(cluster.variables().get("SNAPSHOT_BUCKET"), "BUCKET")
            .replaceAll("vault-cluster-\\w+", "NAME")
            .replaceAll("(?<=127\\.0\\.0\\.1:)\\d+", "PORT")
            .replaceAll("\\d{8}T\\d{6}Z(-\\d\\b)?", "STAMP")
            .replaceAll("\\d{4}-\\d\\d-\\d\\d", "YYYY-MM-DD")
            .replaceAll("\\d\\d:\\d\\d:\\d\\d", "hh:mm:ss")
            // Just after midnight, a write keeps its date.
            .replaceAll("(?<=\\(|, )YYYY-MM-DDThh:mm:ssZ", "hh:mm:ss")
            .replaceAll("(?<=and )YYYY-MM-DD ", "")
            .replaceAll("taken .*:", "taken AGE:")
            .replaceAll(", \\d+ \\w+ ago", "")
            .replaceAll("(?m)^Client requests have been paused for .*\n", "")
            .replaceAll("[\\d.]+ (kB|s)\\b", "N $1")
            .replaceAll("(?m) +$", ""));
    return screen;
  }

  @Test
  void valueThatASearchFinds() throws Exception {
    assertScreen("search", "recover apps/kiosk/smtp", "y", "y");
  }

  @Test
  @Order(1) // After another test's pause, recover would no longer offer a version by its date.
  void droppedFields() throws Exception {
    // A version within a second of the snapshot can't be chosen by date.
    Thread.sleep(1_100);
    vault.write("apps/data/db", "{'data':{'password':'new'}}");
    assertScreen("dropped-fields", "recover apps/db", "m", "y");
  }

  @Test
  void policy() throws Exception {
    String screen = assertScreen("policy", "recover sys/policies/acl/courier", "y");

    assertThat(Files.readString(vault.file(screen.replaceFirst("(?s).* see ~/(\\S+).*", "$1"))))
        .contains("/after.snap --paths ", "delete this directory");
  }

  private static String undo() {
    return "undo %s %s"
        .formatted(cluster.time(3).plusSeconds(600), cluster.time(3).plusSeconds(1200));
  }

  @Test
  void undoWithConflicts() throws Exception {
    assertThat(type(undo(), "d", "q"))
        .containsSubsequence(
            "Options:",
            "To keep it as is",
            "can only work between snapshots",
            "After an attack",
            "vault-snapshot diff ");
    assertScreen("undo", undo(), HOST);
  }

  @Test
  void pause() throws Exception {
    assertScreen("pause", "recover auth/staff/config", HOST);
  }

  @Test
  void recentChanges() throws Exception {
    assertScreen("history", "diff --since 6h");
  }

  @Test
  void busyIntervalGetsTenLinesWithDeletionsFirst() throws Exception {
    try (BackedUpCluster busy = new BackedUpCluster(1)) {
      busy.vault.enable("kv", "kv1");
      IntStream.range(10, 24).forEach(i -> busy.vault.write("kv/" + i, "{'value':'right'}"));
      busy.backUpUntil(1);
      IntStream.range(10, 37).forEach(i -> busy.vault.write("kv/" + i, "{'value':'wrong'}"));
      busy.vault.delete("kv/22", "kv/23");
      busy.vault.write("sys/quotas/rate-limit/new", "{'path':'kv/','rate':1000}");
      busy.backUpUntil(0);

      assertThat(busy.type("stty cols 80; vault-snapshot diff --since 6h").lines())
          .filteredOn(line -> line.matches(".*( kv/|quotas/|added).*"))
          .map(line -> line.strip().replaceFirst(".*Z +", ""))
          .hasSize(11)
          .startsWith("- kv/22", "- kv/23", "~ kv/10")
          .endsWith("~ kv/16", "+ sys/quotas/rate-limit/new", "and 5 more changed, 13 more added");
    }
  }

  @Test
  void recreatedGroupIsNotShownAsAnEdit() throws Exception {
    try (BackedUpCluster other = new BackedUpCluster(1)) {
      other.vault.identity("group", "ops", "{}");
      other.backUpUntil(1);
      other.vault.delete("identity/group/name/ops");
      other.vault.identity("group", "ops", "{}");
      other.backUpUntil(0);

      assertThat(other.type("vault-snapshot diff --since 6h"))
          .contains("~ identity/group/name/ops (created again)");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n", "y"})
  void emptyPlanFollowsASearchThatIsDeclinedOrInVain(String answer) throws Exception {
    assertThat(type("recover apps/intact", answer))
        .containsSubsequence("already matches", "Cluster:", cluster.key(0), "Plan: no changes");
  }

  @Test
  void runWithYesPrintsEverything() throws Exception {
    assertThat(type("recover sys/policies/acl/spare --overwrite --yes"))
        .containsSubsequence("Reading s3:", "Backup first.", "To revert this run:", "Delete that");
  }

  @Test
  void errorBeforeThePlanNamesTheSnapshot() throws Exception {
    assertThat(type("undo newest --path apps/typo")).containsSubsequence("From: s3:", "exit 2");
  }
}
