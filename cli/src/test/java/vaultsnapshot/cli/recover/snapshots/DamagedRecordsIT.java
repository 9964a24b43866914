package vaultsnapshot.cli.recover.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.recovery.restore.DamagedRecordsInRestore;
import vaultsnapshot.recovery.restore.DecryptedSnapshots;
import vaultsnapshot.recovery.snapshot.NamespaceReader;
import vaultsnapshot.recovery.snapshot.PackedArchive;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.UnsealedSnapshot;
import vaultsnapshot.recovery.snapshot.edit.RootTokens;
import vaultsnapshot.recovery.snapshot.kv.KvMount;
import vaultsnapshot.recovery.snapshot.kv.KvPathCipher;
import vaultsnapshot.recovery.snapshot.kv.KvVersionReader;
import vaultsnapshot.recovery.snapshot.origin.Provenance;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.snapshots.CraftedSnapshot;

/** Records that don't decrypt, in snapshots with correct checksums and in the running cluster. */
@Tag("both-products-weekly")
final class DamagedRecordsIT {
  private static final String METADATA = "secret/app/metadata";
  private static final String VERSION = "secret/app/version";
  private static final String POLICY = "sys/policies/acl/bad";
  private static final String ROLE = "auth/approle/role/bad";
  private static final String[] ITEMS = {
    METADATA,
    VERSION,
    POLICY,
    ROLE,
    "auth/approle/role/ids",
    "old/bad",
    "transit/keys/bad",
    "transit/keys/archive"
  };

  @AutoClose private static OperatedCluster vault;
  private static String healthy;
  private static String withBadItems;
  private static String withBadLeases;
  private static String credential;
  private static String expiringRoot;
  private static String child;
  private static String bystander;

  @BeforeAll
  static void start() throws Exception {
    vault = new OperatedCluster(1);
    vault.enable("secret", "kv2");
    vault.enable("old", "kv1");
    vault.enable("transit", "transit");
    vault.enable("ssh", "ssh");
    vault.enable("auth/approle", "approle");
    for (String name : List.of("metadata", "version", "good", "history", "history")) {
      vault.write("secret/data/app/" + name, "{'data':{'a':'1'}}");
    }
    for (String name : List.of("bad", "good", "ids", "archive")) {
      vault.write("old/" + name, "{'a':'1'}");
      vault.write("transit/keys/" + name, "{}");
      vault.write("sys/policies/acl/" + name, "{'policy':'# text'}");
      vault.write("auth/approle/role/" + name, "{'token_ttl':60}");
    }
    vault.write("auth/approle/role/ids/secret-id", "{}");
    vault.write("ssh/roles/otp", "{'key_type':'otp','default_user':'a','cidr_list':'127.0.0.0/8'}");
    credential = newLease();
    expiringRoot = token(vault.admin(), "create-orphan", "expiring");
    child = token(vault.admin().withToken(expiringRoot), "create", "child");
    bystander = token(vault.admin(), "create", "bystander");
    token(vault.admin(), "create", "damaged");
    healthy = vault.snapshot();
    try (UnsealedSnapshot snapshot = open(healthy)) {
      withBadItems = damage(itemKeys(snapshot));
      List<String> leases = new ArrayList<>();
      snapshot.scan(
          List.of("sys/expire/id/ssh/", "sys/expire/id/auth/token/create-orphan/"),
          (key, _) -> leases.add(key));
      withBadLeases = damage(leases);
    }
  }

  private static String newLease() {
    return vault
        .admin()
        .post("ssh/creds/otp", Json.of("ip", "127.0.0.1"))
        .body()
        .get("lease_id")
        .getAsString();
  }

  private static List<String> itemKeys(UnsealedSnapshot snapshot) throws IOException {
    NamespaceReader root = snapshot.namespace("");
    KvMount kv = KvMount.of(root.mountOf("secret/").orElseThrow(), root).orElseThrow();
    String saltKey = kv.entriesPrefix() + "salt";
    String salt =
        new String(snapshot.readRecords(Set.of(saltKey)).get(saltKey), StandardCharsets.UTF_8);
    List<String> keys =
        new ArrayList<>(
            List.of(
                KvPathCipher.of(root, kv).orElseThrow().storageKeyOf("app/metadata"),
                KvVersionReader.dataStorageKey(kv, salt, "app/version", 1),
                KvVersionReader.dataStorageKey(kv, salt, "app/history", 1)));
    snapshot.scan(
        List.of("auth/", "logical/", "sys/policy/", "sys/token/id/"),
        (key, content) -> {
          String text = new String(content.read(), StandardCharsets.UTF_8);
          if (key.matches(".*/(bad|archive/archive|secret_id/.*)")
              || text.contains("token-damaged")
              || (key.contains("/role_id/") && text.contains("ids"))) {
            keys.add(key);
          }
        });
    return keys;
  }

  private static String token(BaoApi parent, String endpoint, String name) {
    return parent
        .post("auth/token/" + endpoint, Json.of("ttl", "1h", "display_name", name))
        .token();
  }

  private static boolean works(String token) {
    return vault
        .admin()
        .withToken(token)
        .statusOf("auth/token/lookup-self")
        .equals(Optional.of(200));
  }

  private static UnsealedSnapshot open(String file) throws IOException {
    return new SealedSnapshot(new PackedArchive(() -> Files.newInputStream(Path.of(file))))
        .unseal(vault.keys().stream().map(Base64.getDecoder()::decode).toList());
  }

  private static String damage(List<String> keys) throws IOException {
    return damage(healthy, keys);
  }

  /** Every other record gets a valid header, and the rest is plain garbage. */
  private static String damage(String file, List<String> keys) throws IOException {
    try (UnsealedSnapshot snapshot = open(file)) {
      CraftedSnapshot crafted = new CraftedSnapshot(snapshot);
      byte[] garbage = "garbage ".repeat(8).getBytes(StandardCharsets.UTF_8);
      for (int i = 0; i < keys.size(); i++) {
        crafted.withPlain(
            keys.get(i), i % 2 == 0 ? garbage : snapshot.keyring().encrypt("another key", garbage));
      }
      return Files.write(vault.file(UUID.randomUUID() + ".snap"), crafted.archive()).toString();
    }
  }

  private static String run(int exitCode, String... arguments) {
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("PATH", Product.chosen().program().getParent() + ":" + System.getenv("PATH"));
    return vault
        .run(new TestCommandLine(variables), List.of(), arguments)
        .assertExitCode(exitCode)
        .output();
  }

  private static String restore(int exitCode, String file, String option) {
    return run(exitCode, "restore", file, option, "--no-backup", "--confirm", "127.0.0.1");
  }

  @Test
  void verifyNamesEachItem() {
    run(0, "verify", "--decrypt", healthy);
    assertThat(run(1, "verify", "--decrypt", withBadItems))
        .contains(ITEMS)
        .contains("secret/app/history (version 1)", "ids (role ID)", "ids (secret ID)", "(token)")
        .doesNotContain("good");
  }

  @Test
  @Tag("openbao-only")
  void openWarnsAndKeepsItsExitCode() {
    assertThat(run(0, "open", withBadLeases, "--", "true")).contains(credential, "damaged");
  }

  @Test
  void restoreRefusesWhatCanSealTheCluster() throws IOException {
    assertThat(restore(1, withBadLeases, "--decrypt"))
        .contains(credential, "older snapshot", "--skip-damaged-leases");
    assertThat(restore(1, damage(List.of("sys/policy/default")), "--skip-damaged-leases"))
        .contains("sys/policies/acl/default", "older snapshot")
        .doesNotContain("--skip-damaged-leases");
  }

  @Test
  void targetsRootTokenIsNotKeptWithoutItsLease() throws Exception {
    try (UnsealedSnapshot source = open(healthy);
        UnsealedSnapshot target = open(withBadLeases)) {
      DecryptedSnapshots decrypted =
          DecryptedSnapshots.ofBoth(source, target, Provenance.of(source, target));
      UnsealedSnapshot kept =
          DamagedRecordsInRestore.find(decrypted, false)
              .viewsForPlanning(decrypted)
              .target()
              .orElseThrow();

      assertThat(RootTokens.findAll(kept)).hasSize(RootTokens.findAll(target).size() - 2);
    }
  }

  @Test
  void restoreWithoutKeysDoesNotVouch() {
    assertThat(restore(0, withBadLeases, "--dry-run"))
        .contains("records not checked")
        .doesNotContain("undamaged");
  }

  @Test
  void damagedLeasesAreLeftOutWithTheirTokens() {
    String output = restore(0, withBadLeases, "--skip-damaged-leases");

    assertThat(output.substring(output.lastIndexOf("Revoke them by hand")))
        .contains(credential)
        .doesNotContain("create-orphan");
    assertThat(works(child)).isFalse();
    assertThat(works(expiringRoot)).isFalse();
    assertThat(works(bystander)).isTrue();
    run(0, "verify", "--decrypt", vault.snapshot());
  }

  @Test
  void diffListsUnreadableItemsInsteadOfChanges() {
    assertThat(run(1, "diff", healthy, withBadItems))
        .contains(ITEMS)
        .contains("0 added, 0 changed, 0 deleted");
    assertThat(run(1, "diff", withBadItems, healthy)).contains("0 added, 0 changed, 0 deleted");
    assertThat(run(1, "diff", withBadItems, withBadItems, "--path", VERSION))
        .contains("Not compared")
        .doesNotContain("No changes found");
    run(0, "diff", healthy, withBadItems, "--path", "secret/app/good");
    run(0, "diff", healthy, withBadLeases);
  }

  @Test
  void recoverHandlesTheReadableItems() {
    vault.delete("secret/metadata/app/good", "sys/policies/acl/good");

    vault.recover(withBadItems, "sys/policies/acl/good", "secret/app/history").assertExitCode(0);
    JsonPlan plan =
        JsonPlan.of(
            vault.recover(
                withBadItems,
                "secret/",
                "old/",
                "transit/",
                "auth/approle/role/",
                POLICY,
                "--json",
                "--yes"),
            3);

    assertThat(plan.skipped(Skip.Category.FAILED)).containsExactlyInAnyOrder(ITEMS);
    assertThat(plan.skipped(Skip.Category.ABSENT)).isEmpty();
    assertThat(plan.codes(METADATA)).containsExactly(MergeSkipReason.DAMAGED_IN_SNAPSHOT);
    assertThat(vault.has("secret/data/app/good")).isTrue();
    assertThat(vault.has("sys/policies/acl/good")).isTrue();
  }

  @Test
  void undoHandlesTheReadableItems() {
    vault.delete("old/good", "old/ids");

    vault.undo(withBadItems, "--path", "old/ids").assertExitCode(0);
    vault.undo(withBadItems, "--path", METADATA).assertExitCode(3);
    JsonPlan plan = JsonPlan.of(vault.undo(withBadItems, "--json"), 3);

    assertThat(plan.skipped(Skip.Category.FAILED)).containsExactlyInAnyOrder(ITEMS);
    assertThat(plan.written()).containsExactly("old/good");
  }

  @Test
  void damagedBucketMakesIdentitiesUnreadable() throws IOException {
    vault.identity("entity", "ann", "{}");
    // Servers round a snapshot's time, so only another rewritten one is certainly not later.
    String intact = damage(vault.snapshot(), List.of());
    vault.delete("identity/entity/name/ann");
    List<String> keys = new ArrayList<>();
    try (UnsealedSnapshot snapshot = open(intact)) {
      snapshot.scan(List.of("logical/"), (key, _) -> keys.add(key));
    }
    String damaged =
        damage(intact, keys.stream().filter(key -> key.contains("/packer/buckets/")).toList());

    JsonPlan undo = JsonPlan.of(vault.undo(intact, damaged, "--json"), 3);
    JsonPlan recover =
        JsonPlan.of(vault.recover(damaged, "identity/entity/name/ann", "--json", "--yes"), 3);

    assertThat(undo.changes()).isEmpty();
    assertThat(undo.codes("identity/")).containsExactly(MergeSkipReason.DAMAGED_IN_SNAPSHOT);
    assertThat(recover.codes("identity/entity/name/ann"))
        .containsExactly(MergeSkipReason.DAMAGED_IN_SNAPSHOT);
  }

  @Test
  void pauseNeverWritesADamagedItem() {
    vault.delete("sys/mounts/old");

    assertThat(vault.undo(withBadItems, "--path", "old/").assertExitCode(1).output())
        .contains("the pause would write");
    assertThat(vault.recover(withBadItems, "old/", "--whole").assertExitCode(1).output())
        .contains("the pause would write");
    vault
        .undo(withBadItems, "--path", "old/", "--exclude", "old/bad", "--dry-run")
        .assertExitCode(0);
    vault.recover(withBadItems, "old/", "--whole", "--exclude", "old/bad").assertExitCode(0);

    assertThat(vault.admin().list("old")).contains("good").doesNotContain("bad");
    vault.write("old/bad", "{'a':'1'}");
  }

  @Test
  void damagedItemsSurviveARestoreAndAPause() {
    assertThat(restore(0, withBadItems, "--decrypt")).contains(ITEMS).doesNotContain("undamaged");
    try {
      vault.delete("auth/approle/role/good");
      assertThat(
              vault
                  .recover(healthy, "auth/approle/role/good", "--exact")
                  .assertExitCode(0)
                  .output())
          .contains("The running cluster has");

      assertThat(run(1, "diff", healthy))
          .contains(ITEMS)
          .contains("The running cluster has", "0 deleted")
          .doesNotContain("The snapshot");
      assertThat(JsonPlan.of(vault.undo(healthy, "--json"), 3).codes(ROLE))
          .containsExactly(MergeSkipReason.DAMAGED_IN_CLUSTER);
      assertThat(JsonPlan.of(vault.recover(healthy, ROLE, "--json"), 3).codes(ROLE))
          .containsExactly(MergeSkipReason.DAMAGED_IN_CLUSTER);
      assertThat(vault.recover(healthy, VERSION).assertExitCode(3).output())
          .doesNotContain("Snapshot is damaged");

      vault.delete(POLICY, "old/bad");
      vault.recover(healthy, POLICY, "old/bad").assertExitCode(0);
    } finally {
      assertThat(restore(0, healthy, "--decrypt"))
          .contains("The running cluster has", "a rollback");
    }
  }

  @Test
  void pauseRefusesADamagedLeaseAndItsWayOutWorks() throws IOException {
    String lease = newLease();
    vault.delete("auth/approle/role/good");
    flipBitOnDisk("sys/expire/id/" + lease);

    assertThat(
            vault.recover(healthy, "auth/approle/role/good", "--exact").assertExitCode(3).output())
        .contains(lease, "A restart", "take a new snapshot", "--skip-damaged-leases");
    restore(0, vault.snapshot(), "--skip-damaged-leases");

    vault.recover(healthy, "auth/approle/role/good", "--exact").assertExitCode(0);
  }

  /** A server never starts with a damaged lease. In Bolt's file, a value follows its key. */
  private static void flipBitOnDisk(String key) throws IOException {
    Path database = vault.cluster().leader().dataFolder().resolve("vault.db");
    String content = Files.readString(database, StandardCharsets.ISO_8859_1);
    // The value starts with the term of the keyring and the format's version.
    Matcher record = Pattern.compile(Pattern.quote(key + "\0\0\0\1\2")).matcher(content);
    try (RandomAccessFile file = new RandomAccessFile(database.toFile(), "rw")) {
      while (record.find()) {
        file.seek(record.end());
        file.write(content.charAt(record.end()) ^ 1);
      }
    }
  }

  @Test
  void checkThatCannotRunRefusesNothing() throws Exception {
    Path file = Files.copy(Path.of(withBadLeases), vault.file("vanishing.snap"));
    try (UnsealedSnapshot source = open(file.toString());
        UnsealedSnapshot target = open(healthy)) {
      Files.delete(file);

      DamagedRecordsInRestore damage =
          DamagedRecordsInRestore.find(
              DecryptedSnapshots.ofBoth(source, target, Provenance.of(source, target)), false);

      damage.requireNoUnsealRisk(_ -> true);
      assertThat(damage.sourceScan()).isEmpty();
      assertThat(damage.scanFailure()).isPresent();
    }
  }

  @Test
  @Tag("openbao-only")
  void historyNamesUnreadableItemsAndKeepsItsExitCode() {
    String bucket = LocalAws.shared().createUniqueBucket("damaged");
    Map.of("main/20251224T130000Z.snap", healthy, "main/20251224T140000Z.snap", withBadItems)
        .forEach((key, file) -> LocalAws.shared().putObject(bucket, key, Path.of(file)));
    CommandRunner cli =
        new CommandRunner(Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", "main"));

    String output =
        cli.answer(vault.keys(), "diff", "--since", "2025-12-24").assertExitCode(0).output();

    assertThat(output).contains(ITEMS).contains("Not compared").containsPattern("Z +0 +0 +0");
  }

  /** The server reads a token role only on demand, so it starts with a damaged one. */
  @Test
  void pauseRefusesOtherDamageInTheCluster() throws IOException {
    vault.restore(damage(List.of("sys/token/roles/ci")));
    try {
      vault.delete("auth/approle/role/good");

      assertThat(
              vault
                  .recover(healthy, "auth/approle/role/good", "--exact")
                  .assertExitCode(3)
                  .output())
          .contains("auth/token/roles/ci", "A restart", "restore an older snapshot");
      assertThat(vault.has("auth/approle/role/good")).isFalse();
    } finally {
      assertThat(restore(0, healthy, "--decrypt")).contains("a rollback may be refused");
    }
  }

  @Test
  void rewriteRefusesOnlyTheLeasesThatItKeeps() {
    try (OperatedCluster other = new OperatedCluster(1)) {
      TestCommandLine cli = new TestCommandLine(other.variables());
      vault
          .run(cli, other.keys(), "restore", withBadLeases, "--move", "--dry-run")
          .assertExitCode(1);
      assertThat(
              vault
                  .run(cli, other.keys(), "restore", withBadLeases, "--copy", "--dry-run")
                  .assertExitCode(0)
                  .output())
          .contains(credential);
      assertThat(
              vault
                  .run(
                      cli,
                      other.keys(),
                      "restore",
                      withBadLeases,
                      "--move",
                      "--dry-run",
                      "--skip-damaged-leases")
                  .assertExitCode(0)
                  .output())
          .contains("Revoke them by hand");
    }
  }
}
