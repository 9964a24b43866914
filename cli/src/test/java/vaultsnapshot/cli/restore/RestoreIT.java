package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.proxies.Relay;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/**
 * Restores snapshots into right and wrong clusters. The tests leave the data of both clusters as it
 * was.
 */
@Tag("both-products")
final class RestoreIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final String HOST = "127.0.0.1";
  private static final Map<String, String> OLD = Map.of("password", "old");
  private static final Map<String, String> NEW = Map.of("password", "new");

  @TempDir private static Path folder;
  private static final String BUCKET = "restore-" + UUID.randomUUID();

  /** Has the same key for auto-unseal as staging, so that it accepts staging's snapshots. */
  @AutoClose private static LocalCluster production;

  @AutoClose private static LocalCluster staging;
  private static Path stagingSnapshot;

  /** A node whose files are limited to 20 MB can't apply it. */
  private static Path largeSnapshot;

  @BeforeAll
  static void start() throws IOException {
    LocalAws.shared().createBucket(BUCKET);
    production = LocalCluster.builder().nodes(3).autoUnseal("staging-key").start();
    new BaoSetup(production.admin()).kv("app").write("db", OLD);
    staging = LocalCluster.builder().autoUnseal("staging-key").start();
    KvStore store = new BaoSetup(staging.admin()).kv("test");
    store.write("db", OLD);
    Result taken = cli(staging, "staging").run("snapshot", "--json");
    taken.assertExitCode(ExitCode.SUCCESS);
    String key = new Gson().fromJson(taken.out(), JsonObject.class).get("key").getAsString();
    stagingSnapshot = folder.resolve("staging.snap");
    LocalAws.shared().s3().getObject(get -> get.bucket(BUCKET).key(key), stagingSnapshot);
    for (int i = 0; i < 26; i++) {
      store.write("large/" + i, Map.of("text", "x".repeat(700_000)));
    }
    largeSnapshot = staging.admin().snapshot(folder.resolve("large.snap"));
  }

  /** After a restart, it takes some seconds until the leader knows a node's address. */
  @BeforeEach
  void awaitAllNodes() {
    awaitAllNodes(production.keys().rootToken());
  }

  @Test
  void snapshotOfAnotherClusterNeedsTheHostName() {
    List<String> stored = keys();
    CommandRunner wrongVariable = cli(production, "staging");

    Result fromS3 = wrongVariable.run("restore", "newest", "--move", "--confirm", "staging");
    fromS3.assertExitCode(ExitCode.USAGE);
    assertThat(fromS3.out())
        .contains(
            "The snapshot comes from another cluster: the cluster at " + staging.vaultAddress(),
            "Check VAULT_ADDR and CLUSTER_NAME (staging)",
            production.leader().address().toString(),
            "secrets engines (app/");
    assertThat(fromS3.err()).contains("expected '127.0.0.1'", "The cluster was not changed");
    assertUnchanged(stored);
  }

  @Test
  @Tag("openbao-only")
  void wrongHostNameIsNotRepeated() {
    List<String> stored = keys();

    assertThat(
            cli(production, "staging")
                .run("restore", "newest", "--move", "--confirm", "typed-key")
                .err())
        .contains("Wrong host name")
        .doesNotContain("typed-key");
    assertUnchanged(stored);
  }

  @Test
  void fileOfAnotherClusterNeedsTheHostName() {
    List<String> stored = keys();

    Result fromFile =
        cli(production, "staging")
            .run("restore", stagingSnapshot.toString(), "--move", "--confirm", "staging");

    fromFile.assertExitCode(ExitCode.USAGE);
    assertThat(fromFile.out())
        .contains("another cluster: nodes " + staging.leader().clusterAddress())
        .containsPattern("Taken +20\\d\\d-");

    assertUnchanged(stored);
  }

  @Test
  void dryRunOfAMoveChangesNothing() {
    List<String> stored = keys();

    Result dry =
        cli(production, "production")
            .run("restore", stagingSnapshot.toString(), "--move", "--dry-run");
    dry.assertExitCode(0);
    assertThat(dry.out()).contains("Contents", CommandContext.DRY_RUN_MESSAGE);
    assertUnchanged(stored);
  }

  private static void assertUnchanged(List<String> stored) {
    checkEveryNode(production.keys().rootToken(), "app/db", 200);
    assertThat(keys()).as("no backup of production in staging's folder").isEqualTo(stored);
  }

  @Test
  void sameKeyNeedsNoPermissionToUseIt() throws IOException {
    try (RefusingPort kms = new RefusingPort()) {
      Map<String, String> variables =
          production.variables(Map.of("AWS_ENDPOINT_URL_KMS", kms.address().toString()));
      String plan =
          new CommandLineProcess(folder, variables)
              .run("restore", stagingSnapshot.toString(), "--move")
              .out();
      assertThat(plan).contains("so will its tokens, including root tokens", "Unchecked");
      assertThat(plan.contains("standbys will connect to them"))
          .isEqualTo(Product.chosen() == Product.VAULT);
    }
  }

  /**
   * Staging still runs. If the snapshot wasn't rewritten, Vault's standbys would leave production.
   */
  @Test
  void restoreOfAnotherClusterCanBeUndone() {
    Result done =
        cli(production, "production")
            .run("restore", largeSnapshot.toString(), "--move", "--confirm", HOST);
    done.assertExitCode(ExitCode.SUCCESS);
    assertThat(done.err().split("Decrypting with KMS key", -1)).hasSizeLessThanOrEqualTo(2);
    restartNodes(done.out(), staging.keys().rootToken());
    checkEveryNode(staging.keys().rootToken(), "test/large/25", 200);

    Result copy =
        cli(production, production.leader().address(), "staging", staging.keys().rootToken())
            .run("restore", "newest", "--move", "--confirm", "staging");
    copy.assertExitCode(ExitCode.USAGE);
    assertThat(copy.out())
        .contains("was taken on other nodes: " + staging.leader().clusterAddress());

    String undo =
        find("vault-snapshot restore (s3://\\S+/production/\\S+-before-restore.snap)", done.out());
    Result undone =
        cli(production, production.leader().address(), "corrected", staging.keys().rootToken())
            .run("restore", undo, "--move", "--confirm", HOST);
    undone.assertExitCode(ExitCode.SUCCESS);
    restartNodes(undone.out(), production.keys().rootToken());
    checkEveryNode(production.keys().rootToken(), "app/db", 200);
  }

  /** OpenBao's standbys decide with the policies from before the restore until they restart. */
  @Test
  void everyNodeUsesRestoredPoliciesAfterThePrintedSteps() {
    BaoSetup setup = new BaoSetup(production.admin());
    setup.policy("reader", "path \"app/*\" { capabilities = [\"read\"] }");
    String token = production.admin().createTokenWithPolicy("reader");
    assertThat(cli(production, "production").run("snapshot").exitCode()).isZero();
    setup.policy("reader", "path \"app/*\" { capabilities = [\"deny\"] }");
    checkEveryNode(token, "app/db", 403);
    new KvStore(production.admin(), "app").write("db", NEW);

    try (Relay tunnel = Relay.to(production.leader().address())) {
      Result done =
          cli(production, tunnel.address(), "production", production.keys().rootToken())
              .run("restore", "newest", "--confirm", "production");
      done.assertExitCode(ExitCode.SUCCESS);
      assertThat(done.out()).doesNotContain(tunnel.address().toString(), "quorum");
      assertThat(done.out().contains("start it, let it catch up"))
          .isEqualTo(Product.chosen() == Product.OPENBAO);
      restartNodes(done.out(), production.keys().rootToken());
    }
    checkEveryNode(token, "app/db", 200);
    assertThat(new KvStore(production.admin(), "app").read("db")).isEqualTo(Optional.of(OLD));
  }

  @Test
  void deadVoterIsNamedBeforeTheRestarts() {
    assertThat(cli(production, "production").run("snapshot", "--label", "whole").exitCode())
        .isZero();
    LocalNode dead = production.standbys().getFirst();
    LocalNode alive = production.standbys().getLast();
    dead.kill();

    Result done = cli(production, "production").run("restore", "whole", "--confirm", HOST);
    production.startNode(dead);

    done.assertExitCode(0);
    String named = "unreachable from this machine: " + dead.id();
    assertThat(done.out())
        .containsSubsequence(named, "Restored.", named, "quorum", "Restart these nodes")
        .as("a snapshot with the cluster's current TLS keys")
        .doesNotContain("never catch up", "Raft Applied Index");
    assertThat(done.out().lines().filter(line -> line.contains(named)))
        .noneMatch(line -> line.contains(alive.id()));
    restartNodes(done.out(), production.keys().rootToken());
  }

  @Test
  void failedRestoreIsReported() {
    LocalNode leader = production.leader();
    leader.limitFileSize(20_000_000);

    Result failed =
        cli(production, "production")
            .run("restore", largeSnapshot.toString(), "--move", "--confirm", HOST);

    failed.assertExitCode(ExitCode.FAILED);
    assertThat(failed.out()).doesNotContain("Restored");
    assertThat(failed.err())
        .contains(
            leader.address() + " failed before it replicated",
            "still has its old data",
            "Raft Applied Index");
    production.restart(leader);
    checkEveryNode(production.keys().rootToken(), "app/db", 200);
  }

  @Test
  void failedRestoreOfTheOnlyNodeIsUnclear() {
    try (LocalCluster single = LocalCluster.builder().autoUnseal("staging-key").start()) {
      single.leader().limitFileSize(20_000_000);
      Result failed =
          new CommandLineProcess(folder, cli(single, "single").variables())
              .run("restore", largeSnapshot.toString(), "--move", "--confirm", "single");
      failed.assertExitCode(ExitCode.FAILED);
      assertThat(failed.err())
          .contains(
              "It is unclear whether the cluster was changed",
              "the node's log",
              "no space left on device");
    }
  }

  @Test
  void newClusterOptionRefusesClusterInUse() {
    String foreign = OpenableSnapshots.file("snapshot.snap").toAbsolutePath().toString();
    Result refused =
        cli(staging, "production").run("restore", foreign, "--new-cluster", "--confirm", HOST);
    refused.assertExitCode(ExitCode.USAGE);
    assertThat(refused.err())
        .contains(staging.vaultAddress() + " isn't new", "secrets engines (test/", "VAULT_ADDR");
  }

  /** Docker Compose creates such names, and Java's {@code URI} has no host for them. */
  @Test
  @Tag("openbao-only")
  void hostNameMayHaveAnUnderscore() {
    try (LocalCluster named =
        LocalCluster.builder().advertising(URI.create("https://vault_1.invalid:8200")).start()) {
      Result asked = cli(named, "new").run("restore", stagingSnapshot.toString(), "--new-cluster");
      assertThat(asked.err()).contains("add --confirm vault_1.invalid");
    }
  }

  @Test
  void otherSealIsExplained() {
    try (LocalCluster shamir = LocalCluster.start(1)) {
      LocalNode node = shamir.leader();
      CommandRunner cli = cli(shamir, "new");
      List<String> stored = keys();
      Result refused = cli.run("restore", stagingSnapshot.toString(), "--confirm", HOST);
      refused.assertExitCode(ExitCode.USAGE);
      assertThat(refused.err()).contains("--copy or --move");
      assertThat(keys()).isEqualTo(stored);

      Result done =
          cli.run("restore", stagingSnapshot.toString(), "--new-cluster", "--confirm", "new");
      done.assertExitCode(ExitCode.SUCCESS);
      String seal =
          Product.chosen() == Product.VAULT
              ? "'awskms' seal and the key " + LocalAws.shared().kmsKey("staging-key")
              : "'static' seal and the key staging-key";
      assertThat(done.out())
          .contains(
              "Required  Configure each node with the " + seal,
              "1. Configure each node with the " + seal)
          .doesNotContain("Restored");
      node.kill();
      node.configure(List.of(), "staging-key");
      node.start();
      assertThat(shamir.admin().withToken(staging.keys().rootToken()).statusOf("test/db"))
          .isEqualTo(Optional.of(200));
    }
  }

  /**
   * Restarts the nodes in the order that the command printed.
   *
   * @param token a root token of the restored data
   */
  private static void restartNodes(String output, String token) {
    List<URI> printed =
        Pattern.compile("-address=(\\S+)")
            .matcher(output)
            .results()
            .map(match -> URI.create(match.group(1)))
            .toList();
    assertThat(printed).containsExactlyInAnyOrderElementsOf(production.addresses());
    for (URI address : printed) {
      LocalNode node =
          production.nodes().stream()
              .filter(each -> each.address().equals(address))
              .findFirst()
              .orElseThrow();
      production.restart(node);
    }
    awaitAllNodes(token);
  }

  private static void awaitAllNodes(String token) {
    Waiting.until("a list of all nodes", LIMIT, () -> listsAllNodes(token));
  }

  private static boolean listsAllNodes(String token) {
    BaoAnswer answer =
        production.leader().api().withToken(token).call("GET", "sys/ha-status", Optional.empty());
    return answer.isSuccess()
        && production.addresses().stream()
            .allMatch(address -> answer.body().toString().contains(address.toString()));
  }

  private static void checkEveryNode(String token, String path, int status) {
    for (LocalNode node : production.nodes()) {
      node.api().withToken(token).awaitStatus(path, status);
    }
  }

  private static String find(String pattern, String text) {
    var matcher = Pattern.compile(pattern).matcher(text);
    assertThat(matcher.find()).as(text).isTrue();
    return matcher.group(1);
  }

  private static CommandRunner cli(LocalCluster cluster, String name) {
    return cli(cluster, cluster.leader().address(), name, cluster.keys().rootToken());
  }

  private static CommandRunner cli(LocalCluster cluster, URI address, String name, String token) {
    return new CommandRunner(
        cluster.variables(
            Map.of(
                "SNAPSHOT_BUCKET",
                BUCKET,
                "CLUSTER_NAME",
                name,
                "VAULT_ADDR",
                address.toString(),
                "VAULT_TOKEN",
                token)));
  }

  private static List<String> keys() {
    return LocalAws.shared().listObjectKeys(BUCKET);
  }
}
