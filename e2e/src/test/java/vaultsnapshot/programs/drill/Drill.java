package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.model.S3Object;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.keys.KeyedCluster;
import vaultsnapshot.support.keys.KeyedCluster.Unseal;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.ClusterKeys;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Damages a cluster of three nodes in every way that docs/recover/restore.md and docs/outage
 * describe, and repairs it with the commands of these pages.
 */
public final class Drill implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final String RESTORE = "docs/recover/restore.md";
  private static final String NODE_LOST = "docs/outage/node-lost.md";
  private static final String CLUSTER_LOST = "docs/outage/cluster-lost.md";
  private static final String KMS_KEY_LOST = "docs/outage/kms-key-lost.md";
  private static final String REGION_LOST = "docs/outage/region-lost.md";
  private static final String ATTACK = "docs/outage/attack.md";
  private static final String KMS_KEY = "key-of-the-drill";
  private static final int SECRETS = 20;
  private static final Map<String, String> GOOD = Map.of("password", "correct");
  private static final Map<String, String> WRONG = Map.of("password", "wrong");
  private static final Pattern PRINTED_KEY = Pattern.compile("(?:Unseal|Recovery) Key \\d: (\\S+)");
  private static final Pattern PRINTED_TOKEN = Pattern.compile("Initial Root Token: (\\S+)");
  private static final Pattern KEY_QUESTION =
      Pattern.compile("(snapshot's|own|Enter) unseal key (\\d) of \\d \\(hidden\\): \\z");

  private static final Pattern RECOVERY_QUESTION =
      Pattern.compile("recovery key (\\d) of \\d \\(hidden\\): \\z");

  /** The nodes get the key of their seal from this one, too. */
  private final LocalAws aws = LocalAws.shared();

  private final Product product;
  private final LocalCluster cluster;
  private boolean autoUnseal;
  private boolean retryJoin;
  private final String bucket = "snapshots-" + UUID.randomUUID();
  private final RecoveryHost host;

  private final Set<String> walked = new HashSet<>();
  private List<String> unsealKeys;
  private List<String> recoveryKeys;
  private String token;
  private int typedKeys;

  /** The repair that the last restore has printed. */
  private String repair = "";

  /**
   * @param keys the key for auto-unseal; none for unseal keys
   */
  Drill(Product product, String... keys) throws IOException {
    this.product = product;
    this.autoUnseal = keys.length > 0;
    this.cluster =
        LocalCluster.builder().product(product).nodes(3).autoUnseal(keys).withAutopilot().start();
    this.unsealKeys = cluster.keys().unsealKeys();
    this.recoveryKeys = cluster.keys().recoveryKeys();
    this.token = cluster.keys().rootToken();
    this.host = new RecoveryHost(product, cluster, aws);
    createBucket(bucket);
    createBucket(bucket + "-replica");
    new BaoSetup(cluster.admin()).kv("kv");
    writeAll(GOOD);
  }

  /** Follows all pages; ends with exit code 1 if one fails. */
  public static void main(String[] arguments) {
    try {
      Instant begun = Instant.now();
      try (Drill drill = new Drill(Product.chosen())) {
        drill.run();
      }
      try (Drill drill = new Drill(Product.VAULT, KMS_KEY)) {
        drill.loseKmsKey();
      }
      System.out.println(
          "Every command of these pages worked. Seconds: "
              + Duration.between(begun, Instant.now()).toSeconds());
    } catch (Exception | AssertionError failure) {
      failure.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  /** Replaces a cluster whose nodes unseal themselves and join by themselves. */
  void replaceCluster(String sealKey) throws IOException, InterruptedException {
    retryJoin = true;
    cluster.nodes().forEach(node -> node.configure(cluster.addresses(), sealKey));
    prepare();
    destroy();
    walk(steps(CLUSTER_LOST));
    checkCluster();
  }

  /** Disables the key of a cluster of HashiCorp Vault, which then comes back with a new one. */
  void loseKmsKey() throws IOException, InterruptedException {
    System.out.println("KMS key lost, with HashiCorp Vault");
    Page page = Page.read(KMS_KEY_LOST);
    UnsealedNodeRescue rescue = new UnsealedNodeRescue(admin());
    prepare();
    walk(Page.read("docs/setup/spare-key.md").commandBlocks());
    aws.disableKmsKey(KMS_KEY);
    rescue.workAfterSnapshot(admin());
    String listedKeys = walk(rescue.searchCommands(page));
    walk(List.of(rescue.exportCommand(page, listedKeys)));
    destroy();
    // This page is written for auto-unseal, so none of its commands is left out.
    autoUnseal = false;
    cluster.nodes().forEach(node -> node.configure(List.of(), "new-" + KMS_KEY));
    for (String section : List.of("Steps", "Write back the saved data", "Return to service")) {
      walk(page.section(section).commandBlocks());
    }
    checkCluster();
    rescue.assertRescued(admin());
  }

  void run() throws IOException, InterruptedException {
    cluster.admin().post("sys/mounts/transit", Json.of("type", "transit"));
    cluster.admin().post("sys/auth/approle", Json.of("type", "approle"));
    try (PostgresServer database = PostgresServer.start()) {
      run(new Applications(database, cluster.admin()));
    }
  }

  private void run(Applications applications) throws IOException, InterruptedException {
    prepare();
    walk(List.of(preparation().getLast()));

    replaceNodes();

    System.out.println("Wrong data written");
    writeAll(WRONG);
    String ciphertext = applications.moveOn(admin());
    walk(steps(RESTORE));
    checkCluster();
    walk(afterwards(RESTORE));
    applications.checkDatabase(admin());
    applications.checkDecryption(admin(), ciphertext);

    System.out.println("Cluster lost, without vault-snapshot");
    destroy();
    List<String> steps = steps(CLUSTER_LOST);
    int restore = steps.indexOf(steps.stream().filter(Drill::restores).findFirst().orElseThrow());
    walk(steps.subList(0, restore));
    walk(Page.read(CLUSTER_LOST).section("Without vault-snapshot").commandBlocks());
    walk(steps.stream().skip(restore + 1).map(Drill::joinWithVault).toList());
    checkCluster();

    System.out.println("Region lost");
    replicate();
    destroy();
    writeSettings(steps(REGION_LOST).getFirst());
    walk(steps);
    checkCluster();
    applications.resetDatabasePassword();
    walk(afterwards(CLUSTER_LOST));
    applications.checkDatabase(admin());

    System.out.println("After an attack");
    repelAttack();
    requireAllWalked();
  }

  /** Follows node-lost.md and quorum-lost.md with only the permissions that they list. */
  private void replaceNodes() throws IOException, InterruptedException {
    String root = token;
    new BaoSetup(admin()).policy("peers", Page.read(NODE_LOST).blocks("hcl"));
    JsonObject operator =
        admin().post("auth/token/create", Json.of("policies", List.of("peers"))).auth();
    token = operator.get("client_token").getAsString();

    System.out.println("One node lost");
    cluster.nodes().get(2).kill();
    walk(steps(NODE_LOST));
    checkCluster();
    assertThat(
            walk(
                List.of(
                    "VAULT_ADDR=$(address vault-a) vault-snapshot raft remove-peer typo || echo refused")))
        .contains("has no peer 'typo'", "refused");
    assertThat(
            host.run(
                "VAULT_ADDR=$(address vault-b) vault-snapshot raft join $(address vault-a)",
                _ -> ""))
        .contains("already belongs to a cluster");

    System.out.println("Quorum lost");
    awaitEqualIndexes();
    cluster.nodes().get(1).kill();
    cluster.nodes().get(2).kill();
    walk(steps("docs/outage/quorum-lost.md"));
    checkCluster();
    token = root;
  }

  /** Loses and regains quorum around a rekey that one node misses, and then replaces nodes. */
  void loseNodesAfterRekey() throws IOException, InterruptedException {
    writeSettings(preparation().getFirst());
    writeAll(WRONG);
    LocalNode absent = cluster.standbys().getFirst();
    LocalNode informed = cluster.standbys().getLast();
    absent.kill();
    if (autoUnseal) {
      recoveryKeys = KeyedCluster.rekey(product, Unseal.AUTO, admin(), recoveryKeys.subList(0, 2));
    } else {
      unsealKeys = KeyedCluster.rekey(product, Unseal.SHAMIR, admin(), unsealKeys.subList(0, 2));
    }
    ClusterKeys current = new ClusterKeys(token, unsealKeys, unsealKeys.size());
    writeAll(GOOD);
    LocalNode leader = cluster.leader();
    leader.kill();
    informed.kill();
    informed.start();
    informed.unseal(current);
    long newest = appliedIndex(informed);
    informed.kill();

    absent.start();
    if (!autoUnseal) {
      assertThatThrownBy(() -> absent.unseal(current)).hasMessageContaining("sys/unseal");
      absent.unseal(cluster.keys());
    }
    assertThat(appliedIndex(absent)).as("the node that ran most recently").isLessThan(newest);
    informed.start();
    informed.unseal(current);
    assertThat(cluster.leader()).isSameAs(informed);
    leader.start();
    leader.unseal(current);
    checkCluster();
    replaceNodes();
  }

  private long appliedIndex(LocalNode node) throws IOException, InterruptedException {
    Waiting.until("an unsealed node", LIMIT, () -> !node.isSealed());
    String status = host.run("vault status -address=" + node.address(), _ -> "");
    return Long.parseLong(status.replaceFirst("(?s).*Raft Applied Index +(\\d+).*", "$1"));
  }

  /** Follows only the rebuild. {@link NewKeysDrillIT} has the stack that the other steps need. */
  private void repelAttack() throws IOException, InterruptedException {
    JsonObject batch = Json.of("type", "batch", "policies", List.of("default"));
    List<String> stolen =
        List.of(
            cluster.keys().rootToken(), admin().post("auth/token/create-orphan", batch).token());
    writeAll(WRONG);

    walk(new Runbooks(Set.of()).steps(Runbooks.ATTACK, 3, 3));

    checkCluster(this::admin);
    assertThat(stolen).map(admin()::withToken).map(StolenCredentials::statusOf).containsOnly(403);
  }

  private void prepare() throws IOException, InterruptedException {
    writeSettings(preparation().getFirst());
    host.run(
        "export VAULT_ADDR="
            + cluster.leader().address()
            + " VAULT_TOKEN="
            + token
            + "\nvault-snapshot snapshot",
        output -> "");
  }

  private static List<String> preparation() throws IOException {
    return Page.read("docs/setup/install.md").section("6. Prepare").commandBlocks();
  }

  private static List<String> steps(String page) throws IOException {
    return Page.read(page).section("Steps").commandBlocks();
  }

  private static List<String> afterwards(String page) throws IOException {
    return Page.read(page).section("After the restore").commandBlocks();
  }

  private BaoApi admin() {
    return cluster.leader().api().withToken(token);
  }

  private static String joinWithVault(String block) {
    return block.replace(
        "vault-snapshot raft join",
        "vault operator raft join -leader-ca-cert=\"$(cat \"$VAULT_CACERT\")\"");
  }

  private void requireAllWalked() throws IOException {
    List<String> pages = new ArrayList<>(Page.allIn("docs/outage"));
    pages.add(RESTORE);
    // These pages need clusters of their own.
    pages.removeAll(
        List.of(
            ATTACK, KMS_KEY_LOST, "docs/outage/replace-keys.md", "docs/outage/upgrade-failed.md"));
    // The rest of that page needs a stack, so DeployIT follows it.
    pages.remove(REGION_LOST);
    assertThat(steps(REGION_LOST)).isSubsetOf(walked);
    for (String page : pages) {
      assertThat(Page.read(page).commandBlocks()).as("the commands of " + page).isSubsetOf(walked);
    }
  }

  /** Returns the output of the last block. */
  private String walk(List<String> blocks) throws IOException, InterruptedException {
    String output = "";
    for (String block : blocks) {
      walked.add(block);
      if (block.contains("vault login")) {
        // An unsealed node answers 500 until the election is over.
        BaoApi first = cluster.nodes().getFirst().api().withToken(token);
        first.awaitStatus("auth/token/lookup-self", 200);
      }
      output = host.run(isRepair(block) ? repairLike(block) : local(block), this::answer);
      if (block.contains("vault-snapshot restore") && restores(block)) {
        checkRestore(output);
        repair = output.lines().filter(Drill::isRepair).findFirst().orElse("");
      }
      Matcher printed = PRINTED_TOKEN.matcher(output);
      if (printed.find()) {
        unsealKeys = PRINTED_KEY.matcher(output).results().map(key -> key.group(1)).toList();
        token = printed.group(1);
      } else if (restores(block) && (autoUnseal || block.contains("-force"))) {
        unsealKeys = cluster.keys().unsealKeys();
        token = cluster.keys().rootToken();
      } else if (restores(block)) {
        // The cluster has kept the keys that its initialisation printed.
        recoveryKeys = unsealKeys;
      }
      // A person needs this time to read the next step.
      Waiting.until("a leader", LIMIT, () -> cluster.nodes().stream().allMatch(Drill::isSettled));
    }
    return output;
  }

  private static boolean isRepair(String command) {
    return command.contains("--old-credentials");
  }

  /** The page says to run the printed command, so its example must look like that. */
  private String repairLike(String example) {
    String addresses = "(https|s3)://\\S+";
    assertThat(repair.replaceAll(addresses, "").strip())
        .isEqualTo(example.replaceAll(addresses, "").strip());
    return repair;
  }

  private static void checkRestore(String output) {
    assertThat(output)
        .as("people could type a key at an earlier, visible question")
        .doesNotContainPattern("(?s)(y/n|type its host name).*\\(hidden\\)");
    assertThat(output)
        // An overloaded machine can miss autopilot's tick.
        .doesNotContainPattern("Warning(?!: The CLI couldn't observe autopilot)")
        .contains("Avoid 'newest'")
        .containsAnyOf(
            "No node needs a restart", "Restart these nodes in this order", "Restart this node");
  }

  private static boolean restores(String block) {
    return block.contains(" restore ") && !block.contains("--dry-run");
  }

  private static boolean isSettled(LocalNode node) {
    return !node.isRunning() || node.isSealed() || node.isUnsealed();
  }

  /** Types what a person would type. */
  private String answer(String output) {
    if (output.endsWith("Unseal Key (will be hidden): ")) {
      return unsealKeys.get(typedKeys++ % unsealKeys.size());
    }
    if (output.endsWith("Token (will be hidden): ")) {
      return token;
    }
    if (output.endsWith("Database password: ")) {
      return Applications.PASSWORD;
    }
    if (output.endsWith("'kms-key' (hidden): ")) {
      return LocalNode.sealKey("kms-key");
    }
    if (output.endsWith("[y/N] ")) {
      return "y";
    }
    Matcher recovery = RECOVERY_QUESTION.matcher(output);
    if (recovery.find()) {
      return recoveryKeys.get(Integer.parseInt(recovery.group(1)) - 1);
    }
    Matcher key = KEY_QUESTION.matcher(output);
    if (key.find()) {
      boolean old = !key.group(1).equals("own");
      return (old ? cluster.keys().unsealKeys() : unsealKeys)
          .get(Integer.parseInt(key.group(2)) - 1);
    }
    if (output.endsWith("still running? (y/n): ")) {
      return "n";
    }
    return output.endsWith("type its host name (127.0.0.1): ") ? "127.0.0.1" : "";
  }

  /** Puts the local names in the place of the page's examples. */
  private String local(String block) {
    String text = host.withLocalNodes(block).replace("my-snapshots", bucket);
    if (autoUnseal) {
      text = text.replace("vault operator unseal; ", "");
    }
    if (retryJoin) {
      text = text.replaceAll("(?m)^.* raft join\\b.*$", "");
    }
    Optional<S3Object> snapshot = objects(bucket).filter(Drill::isSnapshot).findFirst();
    return snapshot.isEmpty()
        ? text
        : text.replace("20261217T060000Z.snap", snapshot.get().key().replaceFirst(".*/", ""))
            .replace("2026-12-17T06:00:00Z", Instant.now().toString());
  }

  private static boolean isSnapshot(S3Object object) {
    return object.key().endsWith(".snap");
  }

  private void writeSettings(String block) throws IOException {
    walked.add(block);
    Files.writeString(host.file(".bashrc"), local(block));
  }

  private void writeAll(Map<String, String> value) {
    KvStore store = new KvStore(cluster.admin(), "kv");
    for (int i = 0; i < SECRETS; i++) {
      store.write("app/" + i, value);
    }
  }

  /** Reads with the first root token, which every restore without new keys brings back. */
  private void checkCluster() {
    checkCluster(cluster::admin);
  }

  private void checkCluster(Supplier<BaoApi> reader) {
    Waiting.until(
        "three nodes", LIMIT, () -> cluster.nodes().stream().allMatch(LocalNode::isUnsealed));
    KvStore store = new KvStore(reader.get(), "kv");
    for (int i = 0; i < SECRETS; i++) {
      if (!store.read("app/" + i).equals(Optional.of(GOOD))) {
        throw new IllegalStateException("app/" + i + " doesn't have its old value");
      }
    }
  }

  private void awaitEqualIndexes() {
    Waiting.until(
        "equal Raft indexes",
        LIMIT,
        () ->
            cluster.nodes().stream()
                    .map(node -> node.api().get("sys/leader").body().get("raft_applied_index"))
                    .distinct()
                    .count()
                == 1);
  }

  private void destroy() throws IOException {
    for (LocalNode node : cluster.nodes()) {
      node.kill();
      try (Stream<Path> folders = Files.list(node.dataFolder().getParent())) {
        for (Path data :
            folders.filter(path -> path.getFileName().toString().startsWith("data")).toList()) {
          new ProcessBuilder("rm", "-rf", data.toString()).start().onExit().join();
        }
      }
    }
  }

  private void replicate() {
    objects(bucket)
        .forEach(object -> aws.copyObject(bucket, object.key(), bucket + "-replica", object.key()));
  }

  private Stream<S3Object> objects(String name) {
    return aws.s3().listObjectsV2(list -> list.bucket(name)).contents().stream();
  }

  private void createBucket(String name) {
    aws.s3()
        .createBucket(create ->
            create
                .bucket(name)
                .createBucketConfiguration(where -> where.locationConstraint(LocalAws.REGION)));
  }

  @Override
  public void close() {
    host.close();
    cluster.close();
  }
}
