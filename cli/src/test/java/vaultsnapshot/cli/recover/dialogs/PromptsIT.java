package vaultsnapshot.cli.recover.dialogs;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.recover.dialogs.SmallTerminal.packed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import vaultsnapshot.support.operator.BackedUpCluster;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Checks what a terminal of 24 rows still shows at each prompt, after the rest has scrolled off.
 */
final class PromptsIT {
  private static final int HOURS = 40 * 24;
  private static final String ADDRESS = "https://127.0.0.1:";
  private static final String ROLE = "auth/approle/role/web";
  private static final String GROUP = "identity/group/name/ops";

  @AutoClose private static BackedUpCluster cluster;

  /** The backups stopped 40 days ago. */
  @BeforeAll
  static void causeIncident() throws IOException {
    cluster = new BackedUpCluster(HOURS + 1);
    OperatedCluster vault = cluster.vault;
    vault.enable("kv", "kv1");
    vault.enable("auth/approle", "approle");
    vault.write(ROLE, "{'token_policies':'web'}");
    vault.write(GROUP, "{}");
    writeAll("right");
    cluster.backUpUntil(HOURS);
    vault.delete(ROLE, GROUP);
    writeAll("wrong");
  }

  private static void writeAll(String value) {
    IntStream.range(0, 6).forEach(i -> cluster.vault.write("kv/" + i, "{'value':'%s'}", value));
    StringBuilder rules = new StringBuilder();
    for (int i = 0; i < 6; i++) {
      rules.append("path \"%s/%d\" { capabilities = [\"read\"] }\n".formatted(value, i));
    }
    new BaoSetup(cluster.vault.admin()).policy("web", rules.toString());
  }

  @ParameterizedTest
  @EnumSource
  void eachPromptShowsWhatItIsAbout(SmallTerminal terminal) throws Exception {
    String date = cluster.time(HOURS).atOffset(ZoneOffset.UTC).toLocalDate().toString();

    List<String> search = terminal.screensOf(cluster, "vault-snapshot recover kv/absent", "n");
    assertThat(search).hasSize(3);
    assertThat(search.subList(0, 2)).allSatisfy(this::namesSnapshot);
    assertThat(search.getLast()).contains(packed(date, "40 days ago", "Search"));

    // Each choice has its own prompt, after which the menu returns.
    String saved = terminal + ".json";
    List<String> recover =
        terminal.screensOf(
            cluster,
            "vault-snapshot recover kv/ sys/policies/acl/web --overwrite",
            "d",
            "q",
            "s",
            saved,
            "e",
            "kv/5",
            "q");
    assertThat(recover).hasSize(9);
    assertThat(recover.subList(2, 9)).allSatisfy(screen -> assertThat(screen).contains(ADDRESS));
    assertThat(List.of(recover.get(2), recover.get(4), recover.get(6)))
        .allSatisfy(screen ->
            assertThat(screen)
                .contains(packed(ADDRESS, date, "No downtime", "Apply?"))
                .contains(packed("Access changes (1): sys/policies/acl/web", "(6): kv/0, kv/1")));

    assertThat(terminal.screensOf(cluster, "vault-snapshot show " + saved))
        .allSatisfy(screen -> assertThat(screen).contains(ADDRESS));

    List<String> undo = terminal.screensOf(cluster, "vault-snapshot undo newest --exact", "q");
    assertThat(undo).hasSize(3).allSatisfy(screen -> assertThat(screen).contains(ADDRESS));
    assertThat(undo.getLast())
        .contains(
            packed(date, "UTC to now", "Downtime: about", "Access changes (3)", ROLE, "(6): kv/0"));

    List<String> restore = terminal.screensOf(cluster, "vault-snapshot restore newest", "wrong");
    assertThat(restore).hasSize(3);
    assertThat(restore.getLast())
        .contains(packed(ADDRESS, "40 days ago"))
        .containsIgnoringCase("downtime")
        .contains(packed(ROLE, GROUP, "to these paths (7): kv/0, kv/1, kv/2, ..."));
  }

  @ParameterizedTest
  @EnumSource
  void sideQuestionsShowWhatTheyAreAbout(SmallTerminal terminal) throws Exception {

    assertThat(terminal.screensOf(cluster, "vault-snapshot undo", "q").getLast())
        .contains(packed(cluster.time(HOURS).toString(), "Plan an undo"));

    String pauseOffer =
        terminal.screensOf(cluster, "vault-snapshot recover " + GROUP, "n", "q").get(2);
    assertThat(pauseOffer).contains(packed("Plan with a pause?"));
    namesSnapshot(pauseOffer);

    // Nobody can create the backup's directory in a file.
    assertThat(
            terminal
                .screensOf(
                    cluster,
                    "XDG_STATE_HOME=$VAULT_CACERT vault-snapshot recover kv/ sys/policies/acl/web --overwrite",
                    "y",
                    "n")
                .getLast())
        .contains(packed(ADDRESS, "Apply without a backup?"));

    cluster.vault.leavePause();
    assertThat(terminal.screensOf(cluster, "vault-snapshot end-pause", "y").getLast())
        .contains(packed(ADDRESS, "End the pause?"));
  }

  @ParameterizedTest
  @EnumSource
  void setupNamesTheClusterInEachQuestion(SmallTerminal terminal) throws Exception {
    Files.writeString(
        cluster.vault.file("other-account.toml"),
        "[default.deploy.parameters]\nrole_arn = 'arn:aws:iam::111122223333:role/cfn'\n");
    // Under another name, the node's own address is one that setup can offer.
    String address = cluster.vault.cluster().vaultAddress().replace("127.0.0.1", "localhost");
    String command =
        "VAULT_ADDR=%s VAULT_HEADERS='{\"X-Team\":\"ops\"}' vault-snapshot setup --cluster-name north --email ops@example.com --config-file other-account.toml"
            .formatted(address);

    List<String> screens = terminal.screensOf(cluster, command, "y", "y", "n", "n");

    assertThat(screens).hasSize(4);
    assertThat(screens.get(0)).contains(packed("north in your current AWS account?"));
    assertThat(screens.get(1)).contains(packed("node addresses of north"));
    assertThat(screens.get(2)).contains(packed("X-Team", "secret of north?"));
    assertThat(screens.get(3))
        .contains(packed(address, "No downtime", "(3): sys/policies/acl/snapshot", "Apply"));
  }

  /** With AWS KMS, no key prompt has named the snapshot or the cluster before these questions. */
  @Test
  @Tag("vault")
  void questionsWithAutoUnsealShowWhatTheyAreAbout() throws Exception {
    try (BackedUpCluster own =
            new BackedUpCluster(
                1,
                LocalCluster.builder().product(Product.VAULT).autoUnseal("prompts-own").start());
        OperatedCluster other =
            new OperatedCluster(
                LocalCluster.builder()
                    .product(Product.VAULT)
                    .autoUnseal("prompts-other")
                    .start())) {
      own.vault.enable("secret", "kv2");
      own.put("app", "right");
      own.backUpUntil(1);
      String foreign = other.snapshot();
      Buckets.put(own.variables(), own.key(0), Path.of(foreign));
      String address = own.vault.cluster().vaultAddress();

      for (SmallTerminal terminal : SmallTerminal.values()) {
        assertThat(
                terminal
                    .screensOf(own, "vault-snapshot recover secret/data/app --snapshot 1h", "n")
                    .getFirst())
            .contains(packed(own.key(1), "Continue with secret/app?"));
        assertThat(terminal.screensOf(own, "vault-snapshot recover secret/app", "n").getFirst())
            .contains(packed(own.key(0), "Use this snapshot?"));

        List<String> restore =
            terminal.screensOf(own, "vault-snapshot restore newest", "y", "y", "wrong");
        assertThat(restore.get(0)).contains(packed(own.key(0), "Use this snapshot?"));
        assertThat(restore.get(1)).contains(packed(own.key(0), address, "still running?"));
        assertThat(restore.get(2))
            .contains(packed(address, "All data"))
            .containsIgnoringCase("downtime");
      }

      own.script("restore --move --no-backup --confirm 127.0.0.1 " + foreign).assertExitCode(0);
      for (SmallTerminal terminal : SmallTerminal.values()) {
        assertThat(
                terminal
                    .screensOf(own, "vault-snapshot restore --dry-run " + foreign, "same")
                    .getFirst())
            .contains(packed(foreign, address, "same or clone"));
      }
    }
  }

  @Test
  void restoreAfterMuchWorkShowsItsRisks() throws Exception {
    try (BackedUpCluster busy = new BackedUpCluster(1)) {
      OperatedCluster vault = busy.vault;
      vault.enable("transit", "transit");
      String token = vault.logInWithPolicy("default");
      busy.backUpUntil(1);
      vault.write("auth/token/revoke", "{'token':'%s'}", token);
      vault.logInWithPolicy("default");
      vault.enable("team", "kv1");
      for (int i = 10; i < 30; i++) {
        vault.write("team/" + i, "{'a':'b'}");
        vault.write("transit/keys/k" + i, "{}");
        vault.write("sys/policies/acl/p" + i, "{'policy':'# new'}");
      }

      assertThat(busy.type("stty cols 80; vault-snapshot restore newest", "wrong"))
          .contains("sys/policies/acl/p14", "transit/keys/k14");
      assertThat(
              SmallTerminal.NARROW
                  .screensOf(busy, "vault-snapshot restore newest", "wrong")
                  .getLast())
          .contains(packed(ADDRESS, "downtime", "Access changes (20): sys/policies/acl/p10"))
          .contains(packed("revoked tokens", "(20): transit/keys/k10", "team/ with 20 items"));
    }
  }

  /** KV v2 dates its versions, so this needs a backup that isn't backdated. */
  @Test
  void offerOfAHeldVersionShowsTheCluster() throws Exception {
    try (BackedUpCluster recent = new BackedUpCluster(0)) {
      recent.vault.enable("secret", "kv2");
      recent.put("app", "right");
      // The offer only trusts a version that is a second older than the snapshot.
      Thread.sleep(1_100);
      assertThat(recent.script("snapshot").exitCode()).isZero();
      Thread.sleep(1_100);
      recent.put("app", "wrong");

      for (SmallTerminal terminal : SmallTerminal.values()) {
        assertThat(
                terminal
                    .screensOf(recent, "vault-snapshot recover secret/app", "n", "q")
                    .getFirst())
            .contains(packed(ADDRESS, "No downtime", "To use the snapshot instead"));
      }
    }
  }

  private void namesSnapshot(String screen) {
    assertThat(screen).contains(packed("Keys for s3://", cluster.key(HOURS) + ", taken"));
  }
}
