package vaultsnapshot.cli.recover.items;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.clients.WritingClient;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.everything.Difference;
import vaultsnapshot.support.everything.Everything;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/** Brings back the disabled engines and auth methods of a cluster with one of everything. */
@Tag("both-products")
@Tag("vault")
final class RecoverEverythingIT {
  private static final boolean HAS_NAMESPACES = Product.chosen() == Product.OPENBAO;

  @AutoClose private static PostgresServer database;
  @AutoClose private static OperatedCluster vault;

  private static Everything everything;
  private static String older;
  private static List<String> currentKeys;

  @BeforeAll
  static void start() {
    database = PostgresServer.start();
    vault = new OperatedCluster(3);
    everything = Everything.create(vault.admin(), database);
    older = vault.snapshot();
    currentKeys = rekey(vault.cluster());
  }

  @Test
  void allComeBackAsAWholeWhileClientsWrite() {
    BaoApi admin = vault.admin();
    List<String> paths = disableAll(admin);
    // Terraform has enabled some of them again.
    vault.enable("kv2", "kv2");
    List.of("pki", "ssh", "database").forEach(type -> vault.enable(type, type));
    vault.enable("auth/approle", "approle");

    String busy = HAS_NAMESPACES ? "team/child/kv1/busy/" : "cubbyhole/busy/";
    try (WritingClient client = new WritingClient(vault.cluster(), busy)) {
      Result result = recover(currentKeys, "--whole " + String.join(" ", paths));
      // That connection leads nowhere.
      assertThat(result.err().lines())
          .map(String::strip)
          // The autopilot of a test's Vault is idle.
          .filteredOn(
              line -> !line.isEmpty() && !line.equals(RestoreStageTexts.NO_DEADLOCK_GUARD_WARNING))
          .allMatch(line ->
              line.matches(
                  "Reading .*|Writing: .*|Needs manual repair \\(1\\)|! database/"
                      + "|database/config/special can't connect.*"
                      + "|Not everything is recovered: \\d+ written, 1 to repair manually\\."));
      client.assertNothingIsLost(admin);
    }

    vault.cluster().nodes().forEach(RecoverEverythingIT::awaitData);
    assertThat(everything.differences(vault.admin()))
        .as("Vault revokes the leases of a disabled engine, and static roles are rotated")
        .map(Difference::path)
        .contains("database/static-roles/fixed")
        .allMatch(path -> path.matches("database/(creds/app|static-roles/.+)"));
    assertThat(database.accepts("static", vault.read("database/static-creds/fixed", "password")))
        .isTrue();
  }

  private static void awaitData(LocalNode node) {
    BaoApi api = node.api().withToken(vault.cluster().keys().rootToken());
    for (String path :
        List.of(
            "sys/health?standbyok=true",
            "totp/keys/phone",
            "kv2/data/app/db",
            "auth/approle/role/app",
            "kv1/app")) {
      api.awaitStatus(path, 200);
    }
  }

  @Test
  void secretsAndKeysComeBackThroughTheApi() {
    List<String> paths = List.of("kv1/", "kv2/", "upgraded/", "transit/", "pki/");
    paths.forEach(path -> vault.delete("sys/mounts/" + path));

    List<String> oldKeys = vault.keys();
    Result result =
        recover(
            List.of(oldKeys.get(0), oldKeys.get(1), "yes"), "--json " + String.join(" ", paths));

    JsonPlan plan = JsonPlan.of(result, 0);
    assertThat(plan.notes("kv2/empty")).contains(SideEffect.DELETED_AFTER.note("8760h0m0s"));
    assertThat(plan.changes()).containsEntry("kv2/without-versions", "create");
    assertThat(plan.notices())
        .contains(
            PlanNotice.WITHOUT_KV_HISTORY.noteAbout(new FullPath("kv2/")),
            PlanNotice.WITHOUT_PKI_HISTORY.noteAbout(new FullPath("pki/")),
            PlanNotice.WITHOUT_WRAPPING_KEY.noteAbout(new FullPath("transit/")));
    assertThat(result.err()).contains("Recovered");
    assertThat(everything.differences(vault.admin(), paths))
        .filteredOn(difference ->
            !withoutIdsAndTimes(difference.expected())
                .equals(withoutIdsAndTimes(difference.actual())))
        .allMatch(difference ->
            difference.path().matches("kv2/.*(app/db.*|without-versions)|transit/wrapping_key"));
  }

  private static String withoutIdsAndTimes(String json) {
    return json.replaceAll("\"(accessor|uuid|default|\\w+_id|\\w+_time)\":\"[^\"]*\"", "");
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
        admin.post(path + "init", json("{'secret_shares': 1, 'secret_threshold': 1}")).dataOrBody();
    for (String key : cluster.keys().quorum()) {
      answer =
          admin
              .post(path + "update", json("{'key': '%s', 'nonce': %s}", key, answer.get("nonce")))
              .dataOrBody();
    }
    return List.of(answer.get("keys_base64").getAsString());
  }

  /** The address is that of a standby, unless the leader has changed. */
  private static Result recover(List<String> answers, String arguments) {
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("VAULT_ADDR", vault.cluster().addresses().getLast().toString());
    return new CommandRunner(variables)
        .answer(
            answers,
            "recover --snapshot %s --confirm 127.0.0.1 %s".formatted(older, arguments).split(" "));
  }
}
