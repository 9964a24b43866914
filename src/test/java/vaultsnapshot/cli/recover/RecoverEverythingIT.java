package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.cli.CommandLineProcess;
import vaultsnapshot.cli.WritingClient;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.everything.Difference;
import vaultsnapshot.support.everything.Everything;
import vaultsnapshot.support.servers.BaoAnswer;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.LocalNode;
import vaultsnapshot.support.servers.PostgresServer;
import vaultsnapshot.support.servers.Product;
import vaultsnapshot.support.servers.Waiting;

/**
 * Disables all engines and login methods of a cluster with one of everything, and brings them back.
 */
@Tag("vault")
final class RecoverEverythingIT {
  @TempDir private Path folder;

  /** The steps share a cluster, because it takes long to start and fill one. */
  @ParameterizedTest
  @CsvSource({"VAULT,1", "VAULT,3", "OPENBAO,1", "OPENBAO,3"})
  void everythingComesBack(Product product, int nodes) {
    try (PostgresServer database = PostgresServer.start();
        LocalCluster cluster = LocalCluster.start(product, nodes)) {
      cluster.ca().writePem(folder.resolve("ca.pem"));
      Everything everything = Everything.create(cluster.admin(), database);
      cluster.admin().snapshot(folder.resolve("older.snap"));
      List<String> presentKeys = rekey(cluster);

      asWholeWhileClientsWrite(
          cluster,
          presentKeys,
          product == Product.OPENBAO ? "team/child/kv1/busy/" : "cubbyhole/busy/");
      assertThat(everything.differences(cluster.admin()))
          .as("Vault revokes the leases of a disabled engine, and static roles are rotated")
          .map(Difference::path)
          .contains("database/static-roles/fixed")
          .allMatch(path -> path.matches("database/(creds/app|static-roles/.+)"));
      JsonObject user = cluster.admin().get("database/static-creds/fixed").data();
      assertThat(database.accepts("static", user.get("password").getAsString())).isTrue();
      if (nodes > 1) {
        throughTheApi(cluster, everything);
      } else {
        database.query("ALTER ROLE " + PostgresServer.ADMINISTRATOR + " PASSWORD 'changed'");
        halfRemovedDatabase(cluster, presentKeys, product == Product.OPENBAO ? "team/child/" : "");
      }
    }
  }

  private void asWholeWhileClientsWrite(LocalCluster cluster, List<String> keys, String busy) {
    BaoApi admin = cluster.admin();
    List<String> paths = disableAll(admin);
    // Terraform has enabled some of them again.
    RecoverIT.mount(admin, "kv2", "2");
    for (String path : List.of("mounts/pki", "mounts/ssh", "mounts/database", "auth/approle")) {
      admin.post("sys/" + path, json("{'type': '%s'}".formatted(path.replaceFirst(".*/", ""))));
    }
    try (WritingClient client = new WritingClient(cluster, busy)) {
      CommandLineProcess.Result result =
          recover(cluster, "", keys, "--whole " + String.join(" ", paths));

      // That connection leads nowhere.
      assertThat(result.err().lines())
          .allMatch(line -> line.matches("Snapshot: .*|database/config/special can't connect.*"));
      client.assertNothingIsLost(admin);
    }
    for (LocalNode node : cluster.nodes()) {
      BaoApi api = node.api().withToken(cluster.keys().rootToken());
      Waiting.until(
          node.id() + " is healthy",
          Duration.ofMinutes(1),
          () -> api.statusOf("sys/health?standbyok=true").equals(Optional.of(200)));
      for (String path :
          List.of("totp/keys/phone", "kv2/data/app/db", "auth/approle/role/app", "kv1/app")) {
        Waiting.until(
            node.id() + " has " + path,
            Duration.ofMinutes(1),
            () -> api.statusOf(path).equals(Optional.of(200)));
      }
    }
  }

  private void throughTheApi(LocalCluster cluster, Everything everything) {
    List<String> paths = List.of("kv1/", "kv2/", "upgraded/", "transit/", "pki/");
    paths.forEach(path -> cluster.admin().delete("sys/mounts/" + path));
    List<String> oldKeys = cluster.keys().unsealKeys();

    CommandLineProcess.Result result =
        recover(
            cluster, "", List.of(oldKeys.get(0), oldKeys.get(1), "yes"), String.join(" ", paths));

    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out())
        .contains("kv2/empty: Vault will delete it after 8760h", "type its path:\n  kv2/")
        .containsSubsequence(
            "Recovered", "older versions", "were deleted at that time", "IDs", "wrapping key");
    assertThat(everything.differences(cluster.admin()))
        .filteredOn(difference -> paths.stream().anyMatch((difference.path() + "/")::startsWith))
        .filteredOn(difference ->
            !withoutIdsAndTimes(difference.expected())
                .equals(withoutIdsAndTimes(difference.actual())))
        .allMatch(difference ->
            difference.path().matches("kv2/.*(app/db.*|without-versions)|transit/wrapping_key"));
  }

  private static String withoutIdsAndTimes(String json) {
    return json.replaceAll("\"(accessor|uuid|default|\\w+_id|\\w+_time)\":\"[^\"]*\"", "");
  }

  /** With a wrong password, Vault can't delete the database's users, and so can't finish. */
  private void halfRemovedDatabase(LocalCluster cluster, List<String> keys, String namespace) {
    BaoApi admin = cluster.admin();
    admin.call("POST", namespace + "database/reset/postgresql", Optional.empty());
    assertThat(
            admin.call("DELETE", namespace + "sys/mounts/database", Optional.empty()).isSuccess())
        .isFalse();

    admin.snapshot(folder.resolve("half.snap"));
    CommandLineProcess.Result fromHalf =
        recover(cluster, namespace, keys, "half.snap", "database/roles/");
    assertThat(fromHalf.err()).contains("database/ was being disabled or moved");
    assertThat(fromHalf.exitCode()).isEqualTo(ExitCode.FAILED);

    CommandLineProcess.Result result = recover(cluster, namespace, keys, "--whole database/");

    assertThat(result.err())
        .containsPattern(
            "vault write (-namespace=team/child )?database/config/postgresql password=-");
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    admin.post(namespace + "database/config/postgresql", json("{'password': 'changed'}"));
    admin.get(namespace + "database/creds/app");
  }

  private static List<String> disableAll(BaoApi admin) {
    List<String> paths =
        Stream.concat(
                admin.get("sys/mounts").data().keySet().stream(),
                admin.get("sys/auth").data().keySet().stream().map("auth/"::concat))
            .filter(path -> !path.matches("(sys|identity|cubbyhole|agent-registry|auth/token)/"))
            .toList();
    paths.forEach(path -> admin.delete((path.startsWith("auth/") ? "sys/" : "sys/mounts/") + path));
    return paths;
  }

  private static List<String> rekey(LocalCluster cluster) {
    BaoApi admin = cluster.admin();
    String path =
        admin.statusOf("sys/rekey/init").equals(Optional.of(200))
            ? "sys/rekey/"
            : "sys/rotate/root/";
    JsonObject answer =
        content(admin.post(path + "init", json("{'secret_shares': 1, 'secret_threshold': 1}")));
    for (String key : cluster.keys().unsealKeys().subList(0, cluster.keys().threshold())) {
      answer =
          content(
              admin.post(
                  path + "update",
                  json("{'key': '%s', 'nonce': %s}".formatted(key, answer.get("nonce")))));
    }
    return List.of(answer.get("keys_base64").getAsString());
  }

  private static JsonObject content(BaoAnswer answer) {
    return Json.object(answer.body(), "data").orElse(answer.body());
  }

  private CommandLineProcess.Result recover(
      LocalCluster cluster, String namespace, List<String> answers, String arguments) {
    return recover(cluster, namespace, answers, "older.snap", arguments);
  }

  private CommandLineProcess.Result recover(
      LocalCluster cluster,
      String namespace,
      List<String> answers,
      String snapshot,
      String arguments) {
    return new CommandLineProcess(
            folder,
            Map.of(
                "VAULT_ADDR",
                cluster.addresses().getLast().toString(),
                "VAULT_CACERT",
                "ca.pem",
                "VAULT_NAMESPACE",
                namespace,
                "VAULT_TOKEN",
                cluster.keys().rootToken()))
        .answer(
            answers,
            "recover --snapshot %s --confirm 127.0.0.1 %s"
                .formatted(snapshot, arguments)
                .split(" "));
  }

  private static JsonObject json(String text) {
    return JsonParser.parseString(text).getAsJsonObject();
  }
}
