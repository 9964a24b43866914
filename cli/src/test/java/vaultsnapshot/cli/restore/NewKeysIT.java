package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.keys.KeyHunter;
import vaultsnapshot.support.keys.KeyedCluster;
import vaultsnapshot.support.keys.KeyedCluster.Unseal;
import vaultsnapshot.support.servers.TestServerException;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoAnswer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.DynamicUsers;
import vaultsnapshot.support.servers.vault.KvStore;

/** A cluster whose keys are exposed is rebuilt with {@code restore --new-keys}. */
@Tag("both-products-weekly")
final class NewKeysIT {
  private static final Map<String, String> SECRET = Map.of("password", "real");
  private static final String READ_ALL = "path \"*\" { capabilities = [\"read\"] }";

  @AutoClose private static final PostgresServer DATABASE = PostgresServer.start();
  @AutoClose private static final KeyedCluster OLD = new KeyedCluster(Unseal.SHAMIR, "");
  @AutoClose private static final KeyedCluster REBUILT = new KeyedCluster(Unseal.SHAMIR, "");

  private static Path snapshot;
  private static Path lastSnapshot;
  private static List<String> oldTokens;
  private static String wrappingToken;
  private static BaoAnswer batchLease;
  private static BaoAnswer serviceLease;
  private static JsonObject newerCiphertext;
  private static String clusterId;
  private static String output;

  @BeforeAll
  static void rebuild() {
    BaoApi admin = OLD.admin();
    BaoSetup setup = new BaoSetup(admin);
    setup.kv("kv").write("db", SECRET);
    setup.policy("reader", READ_ALL);
    setup.enableAuth("userpass", "userpass");
    setup.user("userpass", "ann", "password", List.of("reader"));
    admin.post("sys/mounts/transit", Json.of("type", "transit"));
    admin.post("transit/keys/orders");
    DynamicUsers.enable(admin, DATABASE);
    DATABASE.query("CREATE ROLE app LOGIN");
    admin.post(
        "database/static-roles/fixed",
        Json.of("db_name", "db", "username", "app", "rotation_period", "24h"));
    String batch = newToken(admin, "", "batch");
    String service = newToken(admin, "", "service");
    batchLease = admin.withToken(batch).get(DynamicUsers.PATH);
    serviceLease = admin.withToken(service).get(DynamicUsers.PATH);
    oldTokens = List.of(OLD.server().keys().rootToken(), batch, service);
    wrappingToken = admin.wrapped("auth/token/create", Json.of());
    OLD.rotate();
    snapshot = OLD.snapshot();

    new KvStore(admin, "kv").write("later", SECRET);
    setup.policy("later", READ_ALL);
    setup.user("userpass", "later", "password", List.of());
    admin.post("transit/keys/later");
    admin.post("transit/keys/orders/rotate");
    newerCiphertext = admin.post("transit/encrypt/orders", Json.of("plaintext", "b3JkZXI=")).data();
    lastSnapshot = OLD.snapshot();

    clusterId = clusterIdOf(REBUILT);
    output = REBUILT.restore(snapshot, OLD.input(), "--new-keys", "--no-backup");
  }

  private static String newToken(BaoApi admin, String namespace, String type) {
    JsonObject settings = Json.of("type", type, "policies", List.of("reader"));
    return admin.post(namespace + "auth/token/create-orphan", settings).token();
  }

  private static String clusterIdOf(KeyedCluster cluster) {
    return cluster.admin().get("sys/health").body().get("cluster_id").getAsString();
  }

  @Test
  void oldTokensFailAndTheTargetKeepsItsRootTokenAndId() {
    assertThat(oldTokens).allMatch(OLD::accepts).noneMatch(REBUILT::accepts);
    assertThat(REBUILT.admin().withToken(wrappingToken).statusOf("cubbyhole/response"))
        .contains(403);
    assertThat(REBUILT.accepts(REBUILT.server().keys().rootToken())).isTrue();
    assertThat(clusterIdOf(REBUILT)).isEqualTo(clusterId);
  }

  @Test
  void usersSecretsAndStaticRolesWorkAfterARestart() {
    REBUILT.restart();

    BaoApi anonymous = REBUILT.admin().withToken("");
    BaoApi ann =
        anonymous.withToken(
            anonymous.post("auth/userpass/login/ann", Json.of("password", "password")).token());
    assertThat(new KvStore(ann, "kv").read("db")).contains(SECRET);
    assertThat(DATABASE.accepts("app", ann.get("database/static-creds/fixed").text("password")))
        .isTrue();
  }

  @Test
  void noOldKeyDecryptsAnyRecordOfTheNextSnapshot() throws IOException {
    KeyHunter intruder = OLD.hunter(snapshot);
    Path next = REBUILT.snapshot();

    assertThat(intruder.read(snapshot).toString()).contains("\"password\":\"real\"");
    assertThat(intruder.read(next).keySet()).isEmpty();
    assertThat(REBUILT.hunter(next).read(next).toString()).contains("\"password\":\"real\"");
    assertThat(KeyHunter.records(snapshot)).containsKey("core/upgrade/1");
    assertThat(KeyHunter.records(next)).doesNotContainKey("core/upgrade/1");
  }

  @Test
  void revokingAnOldLeaseDeletesItsUser() {
    assertThat(logsIn(serviceLease)).isTrue();

    REBUILT
        .admin()
        .post("sys/leases/revoke", Json.of("lease_id", idOf(serviceLease), "sync", true));

    assertThat(logsIn(serviceLease)).isFalse();
  }

  @Test
  void batchTokensLeaseExpiresWithoutACrash() {
    assertExpiresWithoutACrash(REBUILT, "", batchLease);
  }

  private static void assertExpiresWithoutACrash(
      KeyedCluster cluster, String namespace, BaoAnswer lease) {
    BaoApi admin = cluster.admin();
    assertThat(logsIn(lease)).isTrue();

    // This moves the lease's expiry to now, and leaves the rest to the server's background job.
    admin.post(namespace + "sys/leases/revoke", Json.of("lease_id", idOf(lease), "sync", false));

    Waiting.until("the user is deleted", Duration.ofMinutes(1), () -> !logsIn(lease));
    // The crash would follow the deletion of the lease, which follows that of the user.
    String name = idOf(lease).substring(idOf(lease).lastIndexOf('/') + 1);
    Waiting.until(
        "the lease is deleted",
        Duration.ofMinutes(1),
        () -> !admin.list(namespace + "sys/leases/lookup/" + DynamicUsers.PATH).contains(name));
    assertThat(cluster.snapshot()).isNotEmptyFile();
  }

  private static String idOf(BaoAnswer lease) {
    return lease.body().get("lease_id").getAsString();
  }

  private static boolean logsIn(BaoAnswer lease) {
    return DATABASE.accepts(lease.text("username"), lease.text("password"));
  }

  @Test
  void planAndResultSayWhatStaysCompromised() {
    assertThat(output)
        .containsSubsequence(
            "A move with new keys",
            "stay compromised",
            "Restoring.",
            "its tokens don't",
            "stay compromised",
            "Add --new-keys whenever")
        .doesNotContainPattern("(?i)tokens[^.]*valid again")
        .doesNotContain("Warning", "spare-key", "move unchanged", "will stop working after");
  }

  @Test
  void clusterWithTheSnapshotsKeysIsRefusedBeforeAnyChange() {
    Result refused =
        OLD.run(
            keys(OLD, OLD), "restore", snapshot.toString(), "--new-keys", "--confirm=127.0.0.1");

    assertThat(refused.assertExitCode(ExitCode.USAGE).err())
        .contains("has the snapshot's encryption keys", "The cluster was not changed");
    assertThat(new KvStore(OLD.admin(), "kv").read("later")).contains(SECRET);
  }

  @Test
  void rebuiltClusterAcceptsAnotherOldSnapshot() {
    String plan = REBUILT.restore(lastSnapshot, OLD.input(), "--new-keys", "--move", "--dry-run");

    assertThat(plan)
        .contains("A move with new keys", "All data in this cluster")
        .doesNotContainPattern("(?i)tokens[^.]*valid again");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--copy", "--new-cluster"})
  void optionsThatKeepOrDeriveTheOldKeysAreRefused(String option) {
    Result refused = REBUILT.run(List.of(), "restore", snapshot.toString(), "--new-keys", option);

    assertThat(refused.assertExitCode(ExitCode.USAGE).err())
        .contains("--new-keys and %s can't be used together".formatted(option));
  }

  @Test
  void secretsPoliciesAndMissingTransitKeysAreRecoveredFromAnOldSnapshot() {
    recover("kv/later", "sys/policies/acl/later", "transit/keys/later").assertExitCode(0);

    assertThat(new KvStore(REBUILT.admin(), "kv").read("later")).contains(SECRET);
    assertThat(REBUILT.admin().statusOf("sys/policies/acl/later")).contains(200);
    assertThat(REBUILT.admin().statusOf("transit/keys/later")).contains(200);
  }

  @Test
  void adviceForNewerKeyVersionsWorksWithoutAPause() {
    Result conflict = recover("transit/keys/orders");

    assertThat(conflict.exitCode()).isNotZero();
    assertThat(conflict.output())
        .contains("delete the current key")
        .doesNotContain("--old-credentials");
    assertThat(Set.copyOf(PrintedCommand.allIn(conflict.output())))
        .isNotEmpty()
        .allSatisfy(command -> runConfirmed(command.arguments()).assertExitCode(0));
    assertThat(decrypt("orders-recovered")).isEqualTo("b3JkZXI=");

    REBUILT.admin().post("transit/keys/orders/config", Json.of("deletion_allowed", true));
    REBUILT.admin().delete("transit/keys/orders");
    recover("transit/keys/orders").assertExitCode(0);
    assertThat(decrypt("orders")).isEqualTo("b3JkZXI=");
  }

  private static String decrypt(String key) {
    return REBUILT.admin().post("transit/decrypt/" + key, newerCiphertext).text("plaintext");
  }

  @Test
  void pauseAndUndoRefuseOldSnapshotsAndSuggestNoCommand() {
    List<Result> results =
        List.of(
            recover("auth/userpass/users/later"),
            runConfirmed(List.of("undo", snapshot.toString(), lastSnapshot.toString())));

    assertThat(results)
        .allSatisfy(refused -> {
          assertThat(refused.assertExitCode(ExitCode.FAILED).err()).contains("another cluster");
          assertThat(PrintedCommand.allIn(refused.output())).isEmpty();
        });
    assertThat(REBUILT.admin().statusOf("auth/userpass/users/later")).contains(404);
  }

  private static Result recover(String... paths) {
    return runConfirmed(
        Stream.concat(Stream.of("recover", "--snapshot=" + lastSnapshot), Stream.of(paths))
            .toList());
  }

  private static Result runConfirmed(List<String> arguments) {
    return REBUILT.run(
        arguments.getFirst().equals("undo") ? keys(REBUILT, OLD) : keys(OLD, REBUILT),
        Stream.concat(arguments.stream(), Stream.of("--confirm=127.0.0.1", "--yes"))
            .toArray(String[]::new));
  }

  private static List<String> keys(KeyedCluster first, KeyedCluster second) {
    return Stream.concat(first.input().stream(), second.input().stream()).toList();
  }

  @Test
  void sameSealKeyGetsAWarningAndNoTrust() {
    try (KeyedCluster old = new KeyedCluster(Unseal.AUTO, "shared");
        KeyedCluster rebuilt = new KeyedCluster(Unseal.AUTO, "shared")) {
      new BaoSetup(old.admin()).enableAuth("userpass", "userpass");
      Path file = old.snapshot();

      String screen = rebuilt.restore(file, old.input(), "--new-keys", "--no-backup");
      // This is the advice for a wrong snapshot.
      rebuilt.restore(file, old.input(), "--new-keys", "--no-backup");
      rebuilt.admin().delete("sys/auth/userpass");
      Result pause =
          rebuilt.run(
              keys(old, rebuilt),
              "recover",
              "auth/userpass/",
              "--whole",
              "--snapshot=" + file,
              "--confirm=127.0.0.1");

      assertThat(screen)
          .containsSubsequence("the snapshot's seal key", "Restoring.", "the snapshot's seal key");
      assertThat(rebuilt.accepts(old.server().keys().rootToken())).isFalse();
      assertThat(pause.assertExitCode(ExitCode.FAILED).err()).contains("another cluster");
    }
  }

  @Test
  @Tag("openbao-only")
  void onlyANamespaceWithItsOwnKeysKeepsItsServiceTokens() {
    try (KeyedCluster old = new KeyedCluster(Unseal.SHAMIR, "");
        KeyedCluster rebuilt = new KeyedCluster(Unseal.SHAMIR, "")) {
      BaoApi admin = old.admin();
      JsonObject seal = Json.of("seal", "seal \"shamir\" {\nshares = 1\nthreshold = 1\n}");
      JsonObject created = admin.post("sys/namespaces/own", seal).data();
      JsonObject key = Json.of("key", Json.textList(created, "key_shares").getFirst());
      admin.post("sys/namespaces/own/unseal", key);
      admin.post("sys/namespaces/team");
      admin.post("team/sys/policies/acl/reader", Json.of("policy", READ_ALL));
      DynamicUsers.enable(admin, DATABASE, "team/");
      String batch = newToken(admin, "team/", "batch");
      BaoAnswer lease = admin.withToken(batch).get("team/" + DynamicUsers.PATH);
      List<String> dropped =
          List.of(batch, newToken(admin, "team/", "service"), newToken(admin, "own/", "batch"));
      String surviving = newToken(admin, "own/", "service");
      admin.post("own/sys/policies/acl/reader", Json.of("policy", READ_ALL));
      DynamicUsers.enable(admin, DATABASE, "own/");
      BaoAnswer unchangedLease = admin.withToken(dropped.getLast()).get("own/" + DynamicUsers.PATH);

      String screen = rebuilt.restore(old.snapshot(), old.input(), "--new-keys", "--no-backup");
      rebuilt.admin().post("sys/namespaces/own/unseal", key);

      assertThat(screen).containsPattern("(?s)Revoke their service tokens[^\\n]*: own/.*Restoring");
      Waiting.until("the namespace", Duration.ofMinutes(1), () -> rebuilt.accepts(surviving));
      assertThat(dropped).allMatch(old::accepts).noneMatch(rebuilt::accepts);
      assertExpiresWithoutACrash(rebuilt, "team/", lease);
      assertThat(screen).contains("repeat that if it gets no response");
      Waiting.until("the revocation", Duration.ofMinutes(1), () -> revokesLeases(rebuilt, "own/"));
      assertThat(logsIn(unchangedLease)).isFalse();
    }
  }

  private static boolean revokesLeases(KeyedCluster cluster, String namespace) {
    try {
      String path = namespace + "sys/leases/revoke-prefix/database";
      return cluster.admin().post(path, Json.of("sync", true)).isSuccess();
    } catch (TestServerException noResponse) {
      return false;
    }
  }
}
