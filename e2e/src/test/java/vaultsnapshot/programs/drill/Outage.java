package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import vaultsnapshot.stack.samconfig.SamConfigEnv;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/** A cluster of three nodes with one snapshot, and an operator who adapts the pages' examples. */
final class Outage implements AutoCloseable {
  static final String OLD_SECRET = "written-before-the-snapshot";

  final DrillAccount account = new DrillAccount();
  final LocalCluster cluster;
  final RecoveryHost host;
  final Operator operator;

  private Instant afterSnapshot;
  private String function = "";
  private String restoreScreen = "";
  private boolean hasPurged;

  Outage(Product product, String... sealKeys) throws IOException, InterruptedException {
    this(
        product,
        LocalCluster.builder()
            .product(product)
            .nodes(3)
            .autoUnseal(sealKeys)
            .withAutopilot()
            .start());
  }

  Outage(Product product, LocalCluster cluster) throws IOException, InterruptedException {
    this.cluster = cluster;
    host = new RecoveryHost(product, cluster, account.aws());
    host.install("bao", "exec vault \"$@\"");
    DrillAccount.installSam(host);
    operator = new Operator(host, cluster);
    new BaoSetup(cluster.admin()).kv("kv").write("old", Map.of("password", OLD_SECRET));
    operator.type(account.asAdministrator());
    operator.type(
        Page.read("docs/setup/install.md").section("6. Prepare").commandBlocks().getFirst());
    operator.type(
        """
        export VAULT_ADDR=https://vault-a.example.com:8200
        (cd project; vault-snapshot setup --cluster-name production --email you@example.com)
        vault write auth/approle/role/web secret_id_num_uses=1
        vault secrets enable transit
        vault-snapshot snapshot
        """);
    afterSnapshot = Instant.now();
  }

  /** Takes another snapshot, which the pages' example timestamp selects from now on. */
  void takeSnapshot() throws IOException, InterruptedException {
    operator.type("vault-snapshot snapshot");
    afterSnapshot = Instant.now();
  }

  /** Deploys the stack without a schedule, because the tests choose when that runs. */
  void deploy() throws IOException, InterruptedException {
    samConfig()
        .withParameter("ExistingBucketName", DrillAccount.BUCKET)
        .withParameter("EncryptionKey", "sse-s3")
        .withParameter("Schedule", "none")
        .writeFile();
    operator.type("(cd project; sam deploy)");
    connectFunctions(LocalAws.REGION);
  }

  SamConfigEnv samConfig() throws IOException {
    return SamConfigEnv.read(host.file("project/samconfig.toml"));
  }

  void connectFunctions(String region) throws IOException, InterruptedException {
    String names =
        operator.type(
            "aws lambda list-functions --output text --query 'Functions[].FunctionName' --region "
                + region);
    for (String name : names.strip().split("\\s+", -1)) {
      account.connect(name, region);
      function = name.contains("SnapshotFunction") ? name : function;
    }
  }

  /** Invokes the function as its schedule could at any time. Returns whether it stored a backup. */
  boolean runSchedule() throws IOException, InterruptedException {
    String invoke =
        "AWS_MAX_ATTEMPTS=1 aws lambda invoke --cli-read-timeout 1860 --payload {} --function-name "
            + function;
    String screen = operator.type(invoke + " answer.json && jq -r .status answer.json || true");
    assertThat(screen)
        .as("run or suspended")
        .containsAnyOf("StatusCode", "TooManyRequestsException");
    return screen.contains("stored");
  }

  /** Lets the operator reach the KMS of the nodes' seal, which is in the shared LocalStack. */
  void useSealsKms() throws IOException, InterruptedException {
    LocalAws kms = LocalAws.shared();
    Files.writeString(host.file("aws-ca.pem"), account.aws().ca().pem() + kms.ca().pem());
    operator.type("export AWS_CA_BUNDLE=~/aws-ca.pem AWS_ENDPOINT_URL_KMS=" + kms.endpoint());
  }

  void follow(List<String> blocks) throws IOException, InterruptedException {
    for (String block : blocks) {
      follow(block);
    }
  }

  void follow(String block) throws IOException, InterruptedException {
    if (block.contains("purge-queue")) {
      purgeFailedEvent(block);
      return;
    }
    String screen =
        block.strip().equals("vault-snapshot verify --decrypt")
            ? operator.typeWithCurrentKeys(block)
            : operator.type(adapt(block));
    if (block.contains("vault-snapshot restore")) {
      restoreScreen = screen;
      operator.openSnapshotsWithCurrentKeys();
    }
  }

  /** Puts an event into the queue first, as Lambda does while the function is blocked. */
  private void purgeFailedEvent(String block) throws IOException, InterruptedException {
    String sqs =
        "(%s; aws sqs %%s --queue-url $(aws sqs list-queues --output text --query QueueUrls))"
            .formatted(account.asAdministrator());
    String count =
        sqs.formatted("get-queue-attributes --attribute-names ApproximateNumberOfMessages");
    operator.type(sqs.formatted("send-message --message-body event"));
    assertThat(operator.type(count)).doesNotContain("\"0\"");

    operator.type(block);

    assertThat(operator.type(count)).contains("\"0\"");
    hasPurged = true;
  }

  private String adapt(String block) {
    if (block.contains("--old-credentials")) {
      return printedByRestore("vault-snapshot recover");
    }
    if (block.contains("database/")) {
      // This cluster has no database. Drill runs these commands.
      return "";
    }
    // This cluster has no load balancer, so its address is the list of its nodes.
    return withSnapshotTime(block)
        .replace("https://vault.example.com:8200", cluster.vaultAddress());
  }

  String withSnapshotTime(String block) {
    return block.replace("2026-12-17T06:00:00Z", afterSnapshot.toString());
  }

  String printedByRestore(String command) {
    assertThat(restoreScreen).contains(command);
    return restoreScreen
        .lines()
        .filter(line -> line.contains(command))
        .collect(Collectors.joining("\n"));
  }

  void assertFailedEventsPurged() {
    assertThat(hasPurged).as("the failed events were purged").isTrue();
  }

  void assertRestored() throws IOException {
    // A standby can fail its health check just after an election.
    Waiting.until(
        "healthy nodes",
        Duration.ofMinutes(1),
        () -> cluster.nodes().stream().allMatch(LocalNode::isUnsealed));
    assertThat(new KvStore(operator.api(), "kv").read("old"))
        .contains(Map.of("password", OLD_SECRET));
  }

  @Override
  public void close() {
    host.close();
    cluster.close();
    account.close();
  }
}
