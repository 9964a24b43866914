package vaultsnapshot.cli.recover.pause;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/** Nodes fail while an auth method comes back. */
final class PauseFailuresIT {
  @TempDir private Path folder;
  private TestCommandLine cli;

  @AfterEach
  void deleteBackup() {
    Optional<String> backup = PrintedCommand.backupIn(cli.out());
    if (backup.isPresent()) {
      assertThat(new File(backup.get()).delete()).isTrue();
      assertThat(new File(backup.get().replaceFirst("snap$", "json")).delete()).isTrue();
    }
  }

  /** The tests share a cluster, because three nodes take long to start. */
  @Nested
  final class OnThreeNodes {
    @AutoClose private static LocalCluster cluster;
    @TempDir private static Path snapshots;

    @BeforeAll
    static void start() {
      cluster = LocalCluster.start(3);
      addAuthMethod(cluster, snapshots);
    }

    @BeforeEach
    void startKilledNodesAndLoseTheAuthMethod() throws IOException {
      cluster.nodes().stream().filter(node -> !node.isRunning()).forEach(cluster::startNode);
      cluster.admin().delete("sys/auth/userpass");
      cluster.standbys().forEach(this::awaitData);
      Files.copy(snapshots.resolve("older.snap"), folder.resolve("older.snap"));
    }

    private void awaitData(LocalNode standby) {
      long index = appliedIndex(cluster.leader());
      Waiting.until(
          "the standby's data", Duration.ofMinutes(1), () -> appliedIndex(standby) >= index);
    }

    /** A second run would find nothing to do, so this one must tell the standbys. */
    @Test
    void interruptionWhileThePauseEndsStopsTheRunAfterItsCheck() {
      cli = commandLine(cluster, cluster.leader().address().toString());
      cli.when(RestoreStage.ENDING_PAUSE, () -> Thread.currentThread().interrupt());

      int exitCode = recover(cluster, "--json");

      assertThat(exitCode).as(cli::err).isNotZero();
      assertThat(cli.err()).contains("Interrupted after writing 1 of 1", "has ended");
      assertThat(JsonPlan.parse(cli.out()).written()).containsExactly("auth/userpass/");
      for (LocalNode standby : cluster.standbys()) {
        BaoApi api = standby.api().withToken(cluster.keys().rootToken());
        assertThat(api.statusOf("auth/userpass/users/ann")).hasValue(200);
      }
    }

    @Test
    void standbyMissesTheEndOfThePause() {
      LocalNode standby = cluster.standbys().getFirst();
      cli = commandLine(cluster, cluster.leader().address().toString());
      cli.when(RestoreStage.SENDING, standby::freeze);

      assertThat(recover(cluster)).as(cli::err).isZero();

      assertThat(cli.err())
          .containsSubsequence(
              "The node " + standby.id(), "caught up", "even if you have just started it");
      assertThat(cli.err()).containsOnlyOnce("The node ");
      // At its first start, it loads the mounts that it had before it went down.
      cluster.restart(standby);
      awaitData(standby);
      cluster.restart(standby);
      BaoApi restarted = standby.api().withToken(cluster.keys().rootToken());
      restarted.awaitStatus("auth/userpass/users/ann", 200);
      standby.kill();
      deleteBackup();
      cluster.admin().delete("sys/auth/userpass");
      assertThat(recover(cluster, "--dry-run")).as(cli::err).isZero();
      assertThat(cli.out()).as("before the question").contains("The node " + standby.id());
    }

    private static long appliedIndex(LocalNode node) {
      return Json.wholeNumber(node.api().get("sys/leader").body(), "raft_applied_index").orElse(0L);
    }

    @Test
    @Tag("both-products")
    void leaderDiesWithTheSnapshot() {
      LocalNode leader = cluster.leader();
      cli = commandLine(cluster, cluster.vaultAddress());
      cli.when(RestoreStage.APPLYING, leader::kill);

      int exitCode = recover(cluster);

      // The dying node may or may not have passed the snapshot on.
      BaoApi admin = cluster.admin();
      assertThat(cli.out()).as(cli::err).contains("The pause of client requests has ended.");
      boolean isBack = admin.get("sys/auth").data().has("userpass/");
      assertThat(cli.out().contains("The data is written")).as(cli::err).isEqualTo(isBack);
      assertThat(cli.err().contains("still has its old data")).as(cli::err).isEqualTo(!isBack);
      assertThat(cli.err().contains("Raft Applied Index")).as(cli::err).isEqualTo(!isBack);
      assertThat(exitCode == 0 && !isBack).isFalse();
      assertThat(admin.list("sys/quotas/rate-limit")).isEmpty();
    }
  }

  @Test
  @Tag("both-products")
  void auditFileThatCantBeOpenedIsTheFirstError() throws Exception {
    Path logs = Files.createDirectory(folder.resolve("logs"));
    Path log = logs.resolve("audit.log");
    JsonObject device =
        Json.of("type", "file", "path", "file", "options", Json.of("file_path", log.toString()));
    boolean isVault = Product.chosen() == Product.VAULT;
    try (LocalCluster cluster =
        LocalCluster.builder()
            .configure(node ->
                node.add(isVault ? "ignored" : "audit", Json.of("all", List.of(device)).get("all")))
            .start()) {
      if (isVault) {
        cluster.admin().post("sys/audit/file", device);
      }
      loseAuthMethod(cluster);
      // The server still writes to the open file. It can't create the folder again.
      Files.move(logs, folder.resolve("moved"));
      Files.createFile(logs);
      cli = commandLine(cluster, cluster.vaultAddress());
      cli.when(RestoreStage.WAITING_FOR_NODE, Thread.currentThread()::interrupt);

      assertThat(recover(cluster)).isEqualTo(ExitCode.FAILED);

      assertThat(cli.out())
          .containsSubsequence(
              "sys/audit/file/ (" + log + ")",
              RestoreStageTexts.describeStage(RestoreStage.PAUSING));
      assertThat(cli.out())
          .containsOnlyOnce(RestoreStageTexts.describeStage(RestoreStage.WAITING_FOR_NODE));
      assertThat(cli.err()).contains("vault-snapshot end-pause");
      assertThat(cli.err().lines().toList().getLast()).contains("audit device");
    }
  }

  @Test
  void namespacesBelowOneWithOwnKeysAreNamedWithCommandsThatBringThemBack() {
    try (LocalCluster cluster = LocalCluster.builder().product(Product.OPENBAO).start()) {
      BaoApi admin = cluster.admin();
      admin.post("sys/namespaces/open");
      JsonObject created =
          admin
              .post(
                  "open/sys/namespaces/team",
                  Json.of("seal", "seal \"shamir\" {\nshares = 1\nthreshold = 1\n}"))
              .data();
      JsonObject key = Json.of("key", Json.textList(created, "key_shares").getFirst());
      admin.post("open/sys/namespaces/team/unseal", key);
      admin.post("open/team/sys/namespaces/child");
      loseAuthMethod(cluster);
      cli = commandLine(cluster, cluster.vaultAddress());
      String[] named = {
        "open/team/child/ will be unavailable",
        "bao namespace seal -namespace=open team",
        "bao namespace unseal"
      };

      assertThat(
              cli.run(List.of(), "restore", folder.resolve("older.snap").toString(), "--dry-run"))
          .as(cli::err)
          .isZero();
      assertThat(cli.out()).contains(named);
      assertThat(recover(cluster)).as(cli::err).isZero();

      assertThat(cli.out()).contains(named);
      assertThat(cli.err()).contains(named);
      assertThat(admin.statusOf("open/team/child/sys/mounts")).isNotEqualTo(Optional.of(200));
      admin.post("open/sys/namespaces/team/seal");
      admin.post("open/sys/namespaces/team/unseal", key);
      assertThat(admin.statusOf("open/team/child/sys/mounts")).hasValue(200);
    }
  }

  private void loseAuthMethod(LocalCluster cluster) {
    addAuthMethod(cluster, folder);
    cluster.admin().delete("sys/auth/userpass");
  }

  private static void addAuthMethod(LocalCluster cluster, Path snapshots) {
    BaoApi admin = cluster.admin();
    new BaoSetup(admin).enableAuth("userpass", "userpass");
    new BaoSetup(admin).user("userpass", "ann", "secret", List.of());
    admin.snapshot(snapshots.resolve("older.snap"));
  }

  private TestCommandLine commandLine(LocalCluster cluster, String address) {
    return new TestCommandLine(cluster.variables(Map.of("VAULT_ADDR", address)));
  }

  private int recover(LocalCluster cluster, String... options) {
    Stream<String> command =
        Stream.of(
            "recover",
            "auth/userpass/",
            "--snapshot",
            folder.resolve("older.snap").toString(),
            "--confirm",
            "127.0.0.1");
    return cli.run(
        cluster.keys().unsealKeys().subList(0, 2),
        Stream.concat(command, Stream.of(options)).toArray(String[]::new));
  }
}
