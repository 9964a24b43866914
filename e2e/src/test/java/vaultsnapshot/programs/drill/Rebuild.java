package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.ClusterKeys;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/**
 * A cluster with a database and a deployed stack, and an operator who rebuilds it with new keys.
 * The operator also does what the text around the runbooks' commands says.
 */
final class Rebuild implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  enum Seal {
    SHAMIR,
    /** AWS KMS for Vault, and a static key for OpenBao. */
    AUTO,
    /** AWS KMS, whose old key is disabled before the restore. */
    SPARE_KEY
  }

  final Outage outage;
  final PostgresServer database = PostgresServer.start();
  final Applications applications;

  private final Operator operator;
  private final Seal seal;
  private final boolean usesKms;
  private final List<String> earlierAuditProblems;
  private String sealKey = newSealKey();
  private String plan = "";

  Rebuild(Product product, Seal seal) throws IOException, InterruptedException {
    this.seal = seal;
    usesKms = seal != Seal.SHAMIR && product == Product.VAULT;
    outage = seal == Seal.SHAMIR ? new Outage(product) : new Outage(product, sealKey);
    operator = outage.operator;
    applications = new Applications(database, operator.api());
    if (usesKms) {
      outage.useSealsKms();
      operator.type("vault-snapshot spare-key");
    }
    outage.deploy();
    earlierAuditProblems = auditProblems();
  }

  /** A static key is its ID, padded to 32 bytes. */
  private static String newSealKey() {
    return "seal-" + UUID.randomUUID().toString().substring(0, 8);
  }

  /** Returns what someone learns who decrypts the newest snapshot. */
  RetiredKeys exposeKeys() throws IOException {
    return new RetiredKeys(outage, seal == Seal.SHAMIR ? List.of() : List.of(sealKey));
  }

  /** Follows a page's steps with the manual's IAM policy. */
  void follow(String page, StolenCredentials stolen) throws IOException, InterruptedException {
    Set<String> links = new HashSet<>(Set.of(Runbooks.REPLACE_CREDENTIALS));
    if (usesKms) {
      links.add(Runbooks.SPARE_KEY);
    }
    operator.type(outage.account.withPolicy("Outage procedures"));

    for (String block : new Runbooks(links).section(page)) {
      prepareFor(block);
      type(seal == Seal.SHAMIR ? block : block.replace("vault operator unseal; ", ""));
      if (block.contains("rotate-root")) {
        // Vault can reach the database again, and the page is about to revoke all leases.
        stolen.assertBatchLeaseExpiresWithoutACrash();
      }
    }
  }

  private void prepareFor(String block) {
    if (block.contains("systemctl stop") && seal != Seal.SHAMIR) {
      replaceSealKey();
    } else if (block.contains("Database password")) {
      applications.resetDatabasePassword();
    } else if (block.contains("vault-snapshot backup")) {
      operator.openSnapshotsWithCurrentKeys();
    }
  }

  private void replaceSealKey() {
    if (seal == Seal.SPARE_KEY) {
      LocalAws.shared().disableKmsKey(sealKey);
    }
    sealKey = newSealKey();
    outage.cluster.nodes().forEach(node -> node.configure(List.of(), sealKey));
  }

  private void type(String block) throws IOException, InterruptedException {
    if (block.contains("--dry-run")) {
      plan = operator.type(outage.withSnapshotTime(block));
    } else if (block.contains("LEASE_ID")) {
      for (String id : ListedLeases.inRow("Orphaned", plan).toList()) {
        if (!id.startsWith("auth/")) {
          operator.type(block.replace("LEASE_ID", id));
        }
      }
    } else if (block.contains("--new-keys")) {
      String screen = operator.type(outage.withSnapshotTime(block));
      assertThat(screen).contains("No node needs a restart").doesNotContain("snapshot's seal key");
      assertThat(screen.contains("recovery key 1")).isEqualTo(seal == Seal.SPARE_KEY);
    } else if (block.contains("vault-snapshot verify")) {
      assertThat(operator.type(block).lines().toList().getLast()).startsWith("Passed");
    } else if (block.contains("purge-queue")) {
      outage.follow(block);
    } else {
      operator.type(block);
    }
  }

  /** Kills the active node, and checks that a client with a new secret ID logs in to the next. */
  void failOver() throws IOException {
    BaoApi admin = operator.api();
    Waiting.until("three voters", LIMIT, () -> countVoters(admin) == 3);
    JsonObject login = StolenCredentials.newLogin(admin, "web");
    LocalNode former = outage.cluster.leader();

    former.kill();

    BaoApi next = outage.cluster.leader().api();
    assertThat(next.post("auth/approle/login", login).token()).isNotEmpty();
    former.start();
    if (seal == Seal.SHAMIR) {
      former.unseal(new ClusterKeys("", operator.keys(), Operator.THRESHOLD_OF_INIT));
    }
    former.awaitUnsealed();
  }

  private static long countVoters(BaoApi admin) {
    JsonObject config =
        admin.get("sys/storage/raft/configuration").data().getAsJsonObject("config");
    return config.getAsJsonArray("servers").asList().stream()
        .map(JsonElement::getAsJsonObject)
        .filter(server -> server.get("voter").getAsBoolean())
        .count();
  }

  void assertBackupsAreSafeAgain(RetiredKeys retired) throws IOException, InterruptedException {
    outage.assertFailedEventsPurged();
    assertThat(outage.runSchedule()).as("the next scheduled backup").isTrue();
    retired.assertDecryptNothingOfNewestBackup();
    assertThat(operator.type("vault-snapshot kv get kv/old")).contains(Outage.OLD_SECRET);
    assertThat(auditProblems()).isSubsetOf(earlierAuditProblems);
  }

  /** The drill's bucket lacks some of the stack's settings, so even the first audit finds some. */
  private List<String> auditProblems() throws IOException, InterruptedException {
    operator.type(outage.account.asAdministrator());
    String commands = Page.read("docs/operate/alarms.md").section("Start an audit now").commands();
    operator.type(commands + "jq .problems audit.json");
    JsonObject report =
        Json.parseObject(Files.readString(outage.host.file("audit.json"))).orElseThrow();
    assertThat(Json.text(report, "status")).contains("audited");
    return report.getAsJsonArray("problems").asList().stream().map(JsonElement::toString).toList();
  }

  @Override
  public void close() {
    outage.close();
    database.close();
  }
}
