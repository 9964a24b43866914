package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.backends.LocalIssuer;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.ClusterBuilder;
import vaultsnapshot.support.servers.vault.ClusterKeys;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Rebuilds a cluster as {@code cluster-lost.md}, {@code quorum-lost.md} and the CLI's output say,
 * and judges it by a failover. With {@code -Drebuilds=all}, it runs every case of the product.
 */
@Tag("both-products-weekly")
final class RebuildIT {
  private static final boolean RUNS_ALL = System.getProperty("rebuilds", "").equals("all");
  private static final boolean IS_VAULT = Product.chosen() == Product.VAULT;
  private static final Map<String, String> SECRET = Map.of("password", "survives");
  private static final String OLD_KEY = "lost";
  private static final String NO_RESTART = "No node needs a restart";
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir private Path folder;

  /** The server behind a transit seal. */
  private Optional<LocalCluster> unsealer = Optional.empty();

  /** The seal key that a node gets in its next configuration. */
  private String sealKey = OLD_KEY;

  enum Seal {
    SHAMIR,
    STATIC,
    AWS_KMS,
    TRANSIT
  }

  /**
   * One way to rebuild.
   *
   * @param keepsKey whether the new cluster has the lost one's auto-unseal key
   * @param cliHasKeys whether the CLI can use the seals, or is given their keys
   */
  record Case(Seal seal, boolean keepsKey, boolean cliHasKeys) {}

  static List<Case> cases() {
    Seal ownSeal = IS_VAULT ? Seal.AWS_KMS : Seal.STATIC;
    if (!RUNS_ALL) {
      return List.of(new Case(ownSeal, /* keepsKey= */ true, /* cliHasKeys= */ false));
    }
    List<Case> cases = new ArrayList<>();
    for (boolean cliHasKeys : List.of(true, false)) {
      cases.add(new Case(Seal.SHAMIR, /* keepsKey= */ false, cliHasKeys));
      for (Seal seal : List.of(ownSeal, Seal.TRANSIT)) {
        cases.add(new Case(seal, /* keepsKey= */ true, cliHasKeys));
        cases.add(new Case(seal, /* keepsKey= */ false, cliHasKeys));
      }
    }
    return cases;
  }

  @ParameterizedTest
  @MethodSource("cases")
  void lostClusterSurvivesAFailover(Case row) throws IOException {
    if (row.seal() == Seal.TRANSIT) {
      startUnsealer();
    }
    Path snapshot;
    ClusterKeys oldKeys;
    try (LocalCluster lost = builder(row.seal()).start()) {
      addClient(lost);
      snapshot = lost.admin().snapshot(folder.resolve("lost.snap"));
      oldKeys = lost.keys();
    }

    sealKey = row.keepsKey() ? OLD_KEY : "rebuilt";
    try (LocalCluster cluster = builder(row.seal()).start()) {
      LocalNode first = cluster.leader();
      ClusterKeys keys = cluster.keys();
      Result result = restore(row, cluster, oldKeys, snapshot, "--move");
      if (!row.keepsKey() && !row.cliHasKeys()) {
        // "Restore the snapshot unchanged": the cluster gets the old seal.
        assertThat(result.exitCode()).as(result.output()).isNotZero();
        result = restore(row, cluster, oldKeys, snapshot, "--new-cluster");
        keys = oldKeys;
        if (result.out().contains("1. Configure each node")) {
          sealKey = OLD_KEY;
          first.configure(List.of(), sealKeys(row.seal()));
        }
      }
      String output = result.assertExitCode(0).out();

      if (!output.contains(NO_RESTART)) {
        assertThat(output).contains("systemctl restart");
        first.kill();
        start(first, keys);
      }
      joinTwoNodes(cluster, row.seal(), keys);
      assertSurvivesFailover(cluster, first);

      boolean isRewritten = row.cliHasKeys() && !(row.seal() == Seal.STATIC && row.keepsKey());
      assertThat(output.contains(NO_RESTART)).as(output).isEqualTo(isRewritten);
    }
  }

  static Stream<Product> productIfAllRun() {
    return RUNS_ALL ? Stream.of(Product.chosen()) : Stream.empty();
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("productIfAllRun")
  void clusterWithoutQuorumSurvivesAFailover(Product product) throws IOException {
    try (LocalCluster cluster =
        LocalCluster.builder().product(product).nodes(3).withAutopilot().start()) {
      addClient(cluster);
      LocalNode survivor = cluster.leader();
      cluster.nodes().forEach(LocalNode::kill);

      JsonObject peer =
          Json.of("id", survivor.id(), "address", survivor.clusterAddress(), "non_voter", false);
      Files.writeString(survivor.dataFolder().resolve("raft/peers.json"), "[" + peer + "]");
      start(survivor, cluster.keys());
      joinTwoNodes(cluster, Seal.SHAMIR, cluster.keys());

      assertSurvivesFailover(cluster, survivor);
    }
  }

  @Test
  void singleNodeWithItsOwnSnapshotNeedsNoRestart() {
    try (LocalCluster cluster = LocalCluster.start(1)) {
      Operator operator = new Operator(cluster, folder);
      String snapshot = operator.snapshot("own.snap");
      cluster.restart();
      cluster.leader();

      Result result = operator.confirmed(List.of(), "restore", snapshot, "--no-backup");

      assertThat(result.assertExitCode(0).out())
          .contains(NO_RESTART)
          .doesNotContain("You may be locked out");
    }
  }

  /** The only login trusts a Kubernetes cluster that was lost too. */
  @Test
  @Tag("openbao-only")
  void lockoutIsAnnouncedAndAvoidedWithAnotherKey() throws IOException {
    Path snapshot;
    ClusterKeys oldKeys;
    try (LocalCluster lost = builder(Seal.STATIC).start()) {
      BaoSetup setup = new BaoSetup(lost.admin());
      setup.enableAuth("jwt", "jwt");
      setup.jwt("jwt", "admin", new LocalIssuer(), "ann", List.of("default"));
      snapshot = lost.admin().snapshot(folder.resolve("lost.snap"));
      oldKeys = lost.keys();
    }
    try (LocalCluster cluster = builder(Seal.STATIC).withoutRecoveryKeys().start()) {
      for (boolean cliHasKeys : List.of(true, false)) {
        Case sameKey = new Case(Seal.STATIC, /* keepsKey= */ true, cliHasKeys);
        assertThat(restore(sameKey, cluster, oldKeys, snapshot, "--move", "--dry-run").out())
            .contains("You may be locked out", "cluster-lost.md#avoid-a-lockout");
      }
    }

    sealKey = "rebuilt";
    try (LocalCluster cluster = builder(Seal.STATIC).start()) {
      Case otherKey = new Case(Seal.STATIC, /* keepsKey= */ false, /* cliHasKeys= */ true);
      assertThat(restore(otherKey, cluster, oldKeys, snapshot, "--move").assertExitCode(0).out())
          .doesNotContain("You may be locked out");
      LocalIssuer issuer = new LocalIssuer();
      Optional<JsonObject> login =
          Optional.of(Json.of("role", "admin", "jwt", issuer.token("ann", LIMIT)));
      BaoApi client = cluster.leader().api();
      assertThat(client.call("POST", "auth/jwt/login", login).isSuccess()).isFalse();

      cluster
          .admin()
          .post(
              "auth/jwt/config", Json.of("jwt_validation_pubkeys", List.of(issuer.publicKeyPem())));

      assertThat(client.call("POST", "auth/jwt/login", login).token()).isNotEmpty();
    }
  }

  @AfterEach
  void stopUnsealer() {
    unsealer.ifPresent(LocalCluster::close);
  }

  private void startUnsealer() {
    LocalCluster server = LocalCluster.builder().product(Product.OPENBAO).start();
    unsealer = Optional.of(server);
    server.admin().post("sys/mounts/transit", Json.of("type", "transit"));
    server.admin().post("transit/keys/" + OLD_KEY);
    server.admin().post("transit/keys/rebuilt");
  }

  private ClusterBuilder builder(Seal seal) {
    return LocalCluster.builder().autoUnseal(sealKeys(seal)).configure(this::configure);
  }

  private String[] sealKeys(Seal seal) {
    return seal == Seal.SHAMIR ? new String[0] : new String[] {sealKey};
  }

  private void configure(JsonObject node) {
    ClusterBuilder.runAutopilot(node);
    // A leader with the timing of a single node would step down on a busy machine.
    node.getAsJsonObject("storage")
        .getAsJsonObject("raft")
        .addProperty("performance_multiplier", "3");
    unsealer
        .map(LocalCluster::variables)
        .map(server ->
            Json.of(
                "address", server.get("VAULT_ADDR"),
                "token", server.get("VAULT_TOKEN"),
                "tls_ca_cert", server.get("VAULT_CACERT"),
                "mount_path", "transit/",
                "key_name", sealKey))
        .ifPresent(transit -> node.add("seal", Json.of("transit", transit)));
  }

  private static void addClient(LocalCluster cluster) {
    BaoSetup setup = new BaoSetup(cluster.admin());
    setup.kv("kv").write("db", SECRET);
    setup.policy(
        "app",
        """
        path "kv/db" { capabilities = ["read"] }
        path "sys/storage/raft/configuration" { capabilities = ["read"] }
        """);
    setup.enableAuth("userpass", "userpass");
    setup.user("userpass", "app", "secret", List.of("app"));
  }

  private Result restore(
      Case row, LocalCluster cluster, ClusterKeys oldKeys, Path snapshot, String... options)
      throws IOException {
    Map<String, String> variables = cluster.variables();
    List<String> words =
        new ArrayList<>(List.of("restore", snapshot.toString(), "--confirm", Operator.HOST));
    words.addAll(List.of(options));
    if (row.cliHasKeys()) {
      words.add("--decrypt");
    }
    String[] arguments = words.toArray(String[]::new);
    if (row.seal() == Seal.AWS_KMS) {
      return row.cliHasKeys()
          ? new CommandRunner(variables).run(arguments)
          : runWithoutKms(variables, arguments);
    }
    List<String> input = new ArrayList<>();
    if (row.cliHasKeys()) {
      input.addAll(oldKeys.quorum());
      input.addAll(cluster.keys().quorum());
      if (row.seal() == Seal.STATIC) {
        Stream.of(OLD_KEY, sealKey).map(LocalNode::sealKey).forEach(input::add);
      }
      unsealer.map(this::transitVariables).ifPresent(variables::putAll);
    }
    return new TestCommandLine(variables).in(folder).answer(input, arguments);
  }

  private Result runWithoutKms(Map<String, String> variables, String... arguments)
      throws IOException {
    try (RefusingPort kms = new RefusingPort()) {
      variables.put("AWS_ENDPOINT_URL_KMS", kms.address().toString());
      return new CommandLineProcess(folder, variables).run(arguments);
    }
  }

  private Map<String, String> transitVariables(LocalCluster server) {
    String prefix = "VAULT_TRANSIT_SEAL_";
    Map<String, String> variables = new HashMap<>();
    server
        .variables()
        .forEach((name, value) -> variables.put(name.replace("VAULT_", prefix), value));
    variables.put(prefix + "MOUNT_PATH", "transit/");
    variables.put(prefix + "KEY_NAME", sealKey.equals(OLD_KEY) ? OLD_KEY : OLD_KEY + "," + sealKey);
    return variables;
  }

  private static void start(LocalNode node, ClusterKeys keys) {
    node.start();
    node.unseal(keys);
    Waiting.until(node.id() + " is active", LIMIT, node::isLeader);
  }

  private void joinTwoNodes(LocalCluster cluster, Seal seal, ClusterKeys keys) {
    LocalNode first = cluster.leader();
    for (int i = 0; i < 2; i++) {
      LocalNode node = cluster.startEmptyNode(this::configure, sealKeys(seal));
      new TestCommandLine(cluster.variables(Map.of("VAULT_ADDR", node.address().toString())))
          .answer(List.of(), "raft", "join", first.address().toString())
          .assertExitCode(0);
      node.unseal(keys);
      Waiting.until(node.id() + " has joined", LIMIT, node::isUnsealed);
    }
  }

  private static void assertSurvivesFailover(LocalCluster cluster, LocalNode first) {
    BaoApi client = logIn(first);
    Waiting.until("three voters", LIMIT, () -> countVoters(client) == 3);

    first.kill();

    assertThat(new KvStore(logIn(cluster.leader()), "kv").read("db")).contains(SECRET);
  }

  private static BaoApi logIn(LocalNode node) {
    BaoAnswer login = node.api().post("auth/userpass/login/app", Json.of("password", "secret"));
    return node.api().withToken(login.token());
  }

  private static long countVoters(BaoApi client) {
    JsonObject raft = client.get("sys/storage/raft/configuration").data();
    return Json.objects(raft.getAsJsonObject("config"), "servers").stream()
        .filter(server -> server.get("voter").getAsBoolean())
        .count();
  }
}
