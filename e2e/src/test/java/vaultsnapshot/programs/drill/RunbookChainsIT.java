package vaultsnapshot.programs.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.programs.drill.Runbooks.ATTACK;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.keys.KeyedCluster;
import vaultsnapshot.support.keys.KeyedCluster.Unseal;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Follows the links from one runbook to the next, with a deployed stack and the manual's IAM
 * policies. Only {@code tools/long-tests} types the commands, because replacing keys takes minutes.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class RunbookChainsIT {
  private static final String RESTORE_PAGE = "recover/restore.md#restore-a-cluster-from-a-snapshot";
  private static final String RESTORE = "recover/restore.md#steps";
  private static final String RESTORE_EXPOSED =
      "outage/replace-keys.md#restore-a-snapshot-with-exposed-keys";
  private static final String REBUILD = "outage/cluster-lost.md#steps";
  private static final String AFTER_RESTORE = "recover/restore.md#after-the-restore";
  private static final String AFTER_REBUILD = "outage/cluster-lost.md#after-the-restore";
  private static final String SPARE_KEY = "setup/spare-key.md#create-and-test-the-key";

  /** The links that a reader follows whose snapshot has exposed keys. */
  private static final Set<String> WITH_EXPOSED_KEYS =
      Set.of(
          RESTORE_PAGE,
          RESTORE_EXPOSED,
          Runbooks.SUSPEND_BACKUPS,
          RESTORE,
          Runbooks.REPLACE_KEYS,
          Runbooks.SEAL_COMMANDS,
          Runbooks.DESTROY_SECRET_IDS,
          Runbooks.STORE_SECRET_ID,
          Runbooks.RESUME_BACKUPS,
          AFTER_RESTORE,
          AFTER_REBUILD);

  private static final Pattern LINK_IN_MESSAGE =
      Pattern.compile("docs/(outage/replace-keys\\.md)(#[\\w-]+)?");

  /**
   * Is empty without {@code -Dchains=all}, because {@code ./test} counts a disabled test as failed.
   */
  static Stream<Product> product() {
    return Stream.of(Product.chosen()).filter(_ -> "all".equals(System.getProperty("chains")));
  }

  /** OpenBao needs a plugin for AWS KMS. */
  static Stream<Product> productWithKms() {
    return product().filter(Product.VAULT::equals);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("product")
  void restoreFromBeforeExposedKeysWereReplaced(Product product) throws Exception {
    Runbooks pages = new Runbooks(WITH_EXPOSED_KEYS);
    try (Outage outage = new Outage(product)) {
      RetiredKeys retired = new RetiredKeys(outage);
      Instant replaced = replaceKeys(outage.operator);
      outage.deploy();
      Thread.sleep(Duration.between(Instant.now(), replaced.plus(Duration.ofMinutes(3))));
      outage.follow(outage.account.withPolicy("Outage procedures"));
      writeNewSecret(outage);
      JsonObject encrypted =
          outage
              .operator
              .api()
              .post(
                  "transit/encrypt/" + RetiredKeys.NEW_TRANSIT_KEY,
                  Json.of("plaintext", "b3JkZXI="))
              .data();
      follow(outage, retired, pages.section(Runbooks.STORE_SECRET_ID));
      follow(outage, retired, List.of("vault-snapshot backup"));

      List<String> fromThePage = pages.section(RESTORE_PAGE);
      follow(outage, retired, fromThePage);

      assertThat(commandsFromMessages(outage, pages)).isEqualTo(fromThePage);
      outage.assertRestored();
      assertThat(
              outage
                  .operator
                  .api()
                  .post("transit/decrypt/" + RetiredKeys.NEW_TRANSIT_KEY, encrypted)
                  .data()
                  .toString())
          .contains("b3JkZXI=");
      assertSafeBackupsResume(outage, retired);
    }
  }

  /** Returns the commands of a reader who skips the top of restore.md, but heeds the CLI. */
  private static List<String> commandsFromMessages(Outage outage, Runbooks pages)
      throws IOException {
    List<String> links =
        LINK_IN_MESSAGE
            .matcher(outage.printedByRestore("docs/outage/replace-keys.md"))
            .results()
            .map(link -> link.group(1) + Objects.toString(link.group(2), "#steps"))
            .toList();
    assertThat(links).as("the links in the plan and under Next steps").hasSize(2);
    List<String> commands = new ArrayList<>();
    for (String target : List.of(links.getFirst(), RESTORE, links.getLast(), AFTER_RESTORE)) {
      commands.addAll(pages.section(target));
    }
    return commands;
  }

  /** The post-restore steps take backups, so every way to them must lead through the new keys. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        RESTORE_PAGE,
        "recover/restore.md#if-it-was-the-wrong-snapshot",
        "recover/restore-plan.md#what-the-labels-mean",
        "outage/no-active-node.md#steps",
        REBUILD,
        "outage/kms-key-lost.md#steps",
        "outage/region-lost.md#steps",
        "outage/upgrade-failed.md#steps"
      })
  void exposedKeysAreReplacedBeforeAnyBackup(String start) throws IOException {
    Set<String> links = new HashSet<>(WITH_EXPOSED_KEYS);
    boolean isStackLost = start.contains("region-lost");
    if (isStackLost) {
      links.add(REBUILD);
    } else {
      links.add("outage/cluster-lost.md#return-to-service");
      links.add("outage/kms-key-lost.md#return-to-service");
    }
    Runbooks pages = new Runbooks(links);
    List<String> blocks = new ArrayList<>();
    if (start.equals(REBUILD)) {
      // That page suspends backups above its steps.
      blocks.addAll(pages.section("outage/cluster-lost.md#cluster-lost"));
    }
    blocks.addAll(pages.section(start));
    String commands = String.join("\n", blocks);

    int replaced = commands.indexOf("vault token create -orphan -field=token");
    assertThat(replaced).as("the last step that replaces a key").isPositive();
    int restored = commands.lastIndexOf("vault-snapshot restore", replaced);
    assertThat(commands.substring(Math.max(restored, 0), replaced))
        .doesNotContainPattern("vault-snapshot (backup|snapshot|recover|undo|diff)");
    if (!isStackLost) {
      assertThat(commands.substring(0, commands.indexOf("put-function-concurrency")))
          .as("the commands before backups are suspended")
          .doesNotContainPattern("vault-snapshot restore (?!.*--dry-run)");
    }
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("product")
  void attackOnIntactHostsNeedsNoOtherPage(Product product) throws Exception {
    Runbooks page = new Runbooks(Set.of());
    try (Outage outage = new Outage(product);
        PostgresServer database = PostgresServer.start()) {
      Attack attack = new Attack(outage, database);

      attack.follow(page.steps(ATTACK, 1, 8));
      attack.assertOnlyOwnTokenWorks();
      attack.follow(page.steps(ATTACK, 9, 12));
      attack.repair(outage.printedByRestore("vault-snapshot recover"));
      attack.follow(page.steps(ATTACK, 13, 17));

      attack.assertRepaired();
      attack.assertRepelled();
      attack.revokeRootToken();
    }
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("product")
  void wrongRestoreAfterAnAttackIsRolledBackAndRepeated(Product product) throws Exception {
    Runbooks page = new Runbooks(Set.of());
    try (Outage outage = new Outage(product);
        PostgresServer database = PostgresServer.start()) {
      Attack attack = new Attack(outage, database);
      attack.follow(page.steps(ATTACK, 1, 7));
      String rollback = outage.printedByRestore("vault-snapshot restore s3:");

      attack.follow(withoutBackup(rollback.lines().distinct().toList()));
      attack.follow(page.steps(ATTACK, 7, 7));
      assertThat(outage.operator.api().statusOf("sys/policies/acl/planted")).contains(200);
      attack.follow(withoutBackup(page.steps(ATTACK, 3, 8)));

      outage.assertRestored();
      attack.assertOnlyOwnTokenWorks();
      assertThat(outage.operator.type("vault-snapshot list"))
          .containsOnlyOnce("before-restore.snap");
    }
  }

  private static List<String> withoutBackup(List<String> blocks) {
    return blocks.stream()
        .map(block -> block.replace("vault-snapshot restore", "vault-snapshot restore --no-backup"))
        .toList();
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("product")
  void attackThenClusterLost(Product product) throws Exception {
    Runbooks pages = new Runbooks(Set.of(ATTACK, REBUILD));
    try (Outage outage = new Outage(product);
        PostgresServer database = PostgresServer.start()) {
      Attack attack = new Attack(outage, database);

      attack.follow(pages.section("outage/attack.md#if-you-must-rebuild"));
      outage.follow(outage.printedByRestore("put-object-tagging"));

      attack.assertRepelled();
      attack.revokeRootToken();
    }
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("productWithKms")
  void regionLostThenKmsKeyLost(Product product) throws Exception {
    String resume = "outage/region-lost.md#resume-backups";
    Runbooks pages =
        new Runbooks(
            Set.of(
                "outage/kms-key-lost.md#steps",
                AFTER_REBUILD,
                SPARE_KEY,
                Runbooks.DESTROY_SECRET_IDS));
    try (Outage outage = new Outage(product, "lost-region")) {
      outage.useSealsKms();
      outage.follow(pages.section(SPARE_KEY));
      outage.account.loseRegion();
      LocalAws.shared().disableKmsKey("lost-region");
      for (LocalNode node : outage.cluster.nodes()) {
        node.kill();
        node.configure(List.of(), "new-region");
      }

      outage.follow(outage.account.withPolicy("`list` on a replica"));
      outage.follow(pages.section("outage/region-lost.md#steps"));
      outage.assertRestored();

      outage.follow(outage.account.asAdministrator() + "\ncd project");
      for (String line : String.join("\n", pages.section(resume)).lines().toList()) {
        if (line.startsWith("sam deploy")) {
          removeOldEnvironment(outage);
          outage.follow(line);
          outage.connectFunctions("eu-west-1");
        } else {
          outage.follow(line);
        }
      }

      LocalAws.shared().disableKmsKey("new-region");
      assertThat(outage.operator.type("vault-snapshot verify --decrypt --without-kms"))
          .contains("s3://vault-snapshot-recovery-", "Passed");
    }
  }

  /** Runs the schedule at its worst moments, and judges all backups after every command. */
  private static void follow(Outage outage, RetiredKeys retired, List<String> blocks)
      throws Exception {
    for (String block : blocks) {
      outage.follow(block);
      if (block.matches(
          "(?s).*(vault secrets list|operator (rekey|rotate-keys)$|put-secret-value).*")) {
        outage.runSchedule();
      }
      retired.assertRevealNothingNew(block);
    }
  }

  /** Replaces the keys and the root token through the API, and returns the time of the rotation. */
  static Instant replaceKeys(Operator operator) throws Exception {
    BaoApi exposed = operator.api();
    exposed.post("sys/rotate");
    Instant rotated = Instant.now();
    operator.useKeys(
        KeyedCluster.rekey(
            Product.chosen(), Unseal.SHAMIR, exposed, operator.keys().subList(0, 2)));
    operator.useToken(exposed.post("auth/token/create-orphan").token());
    exposed.post("auth/token/revoke-self");
    return rotated;
  }

  static void assertSafeBackupsResume(Outage outage, RetiredKeys retired) throws Exception {
    outage.assertFailedEventsPurged();
    writeNewSecret(outage);
    assertThat(outage.runSchedule()).as("the next scheduled backup").isTrue();
    retired.assertRevealNothingNew("the last step");
    outage.operator.openSnapshotsWithCurrentKeys();
    assertThat(outage.operator.type("vault-snapshot kv get kv/new"))
        .contains(RetiredKeys.NEW_SECRET);
  }

  private static void writeNewSecret(Outage outage) throws Exception {
    new KvStore(outage.operator.api(), "kv")
        .write("new", Map.of("password", RetiredKeys.NEW_SECRET));
  }

  private static void removeOldEnvironment(Outage outage) throws Exception {
    Files.writeString(
        outage.samConfig().file(),
        outage.samConfig().fileText().replaceAll("(?ms)^\\[default\\..*?(?=^\\[)", ""));
  }
}
