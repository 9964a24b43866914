package vaultsnapshot.cli.journeys;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.SampleSamConfig;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.production.ProductionCluster;
import vaultsnapshot.support.production.SlowLink;
import vaultsnapshot.support.production.WorkingClients;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.FunctionOptions;
import vaultsnapshot.support.servers.function.FunctionProcess;
import vaultsnapshot.support.servers.proxies.HaProxy;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.Product;

/**
 * An operator's whole journey on a {@link ProductionCluster}. {@code -Dbalancer} selects the mode.
 */
@Tag("both-products-weekly")
final class ProductionJourneyIT {
  private static final HaProxy.Mode MODE = HaProxy.Mode.chosen();
  private static final Pattern ROLLBACK =
      Pattern.compile("vault-snapshot restore '?(s3://[^'\\s]+)");

  /** Of the stack, its secret and its bucket. */
  private final String name = "journey-" + UUID.randomUUID();

  private final String namespace = ProductionCluster.namespaces(Product.chosen()).getLast();
  private final String secret = namespace + "secret/data/db";
  private final String role = namespace + "auth/approle/role/web";
  private final String policy = namespace + "sys/policies/acl/web";

  @TempDir private Path folder;
  @AutoClose private ProductionCluster production;
  @AutoClose private FunctionProcess function;
  @AutoClose private WorkingClients clients;
  private Map<String, String> variables;
  private JsonObject credentials;

  @BeforeEach
  void start() throws IOException {
    production = new ProductionCluster(MODE, SlowLink.VPN_ROUND_TRIP, _ -> {});
    production.fill(2);
    BaoApi admin = production.admin();
    setPassword("first");
    admin.post(policy, Json.of("policy", "path \"secret/*\" { capabilities = [\"read\"] }"));
    admin.post(role, Json.of("role_id", "web", "token_policies", "web"));
    credentials =
        Json.of(
            "role_id", "web", "secret_id", admin.post(role + "/secret-id").data().get("secret_id"));
    LocalAws.shared().createBucket(name);
    variables = production.variables();
    variables.putAll(Map.of("SNAPSHOT_BUCKET", name, "CLUSTER_NAME", "main"));
    clients = production.startClients();
  }

  @Test
  void dataReturnsAndNoConfirmedWriteIsLost() throws Exception {
    setUpFunction();
    String backup = backUp();
    recoverWithoutPause(backup);
    undo(backup);
    if (MODE == HaProxy.Mode.HTTP_ROUND_ROBIN) {
      followRefusalOfPause(backup);
    } else {
      recoverWithPause(backup);
    }
    Set<String> beforeRestore = clients.confirmed();
    assertThat(beforeRestore).isSubsetOf(clients.storedIn(production.admin()));

    if (MODE == HaProxy.Mode.HTTP_ROUND_ROBIN && Product.chosen() == Product.OPENBAO) {
      assertThat(run(3, "restore", backup, "--confirm=127.0.0.1"))
          .contains("also routes requests to standbys");
      useTunnelToActiveNode();
    }
    restoreAndRollBack(backup);

    assertThat(beforeRestore).isSubsetOf(clients.storedIn(production.admin()));
    assertThat(Files.readString(production.auditLog()).contains("padding"))
        .as("the link's probes were audited")
        .isFalse();
  }

  private void setUpFunction() throws IOException {
    Path config =
        Files.writeString(
            folder.resolve("stack.toml"),
            Files.readString(SampleSamConfig.FILE)
                .replace("stack_name = \"vault-snapshot", "stack_name = \"" + name));
    Map<String, String> ofAdmin = production.variables();
    ofAdmin.put("VAULT_TOKEN", production.adminToken());
    ofAdmin.put("AWS_ENDPOINT_URL", LocalAws.shared().endpoint().toString());
    CommandLineProcess.Running setup =
        new CommandLineProcess(folder, ofAdmin)
            .start(
                "setup",
                "--cluster-name=main",
                "--email=a@example.com",
                "--yes",
                "--config-file=" + config);
    setup.process().getOutputStream().close();

    assertThat(setup.await().assertExitCode(0).output()).contains("Assuming no");
    String address = variables.get("VAULT_ADDR");
    assertThat(config).content().contains("\"VaultAddr=" + address + "\"");
    function =
        FunctionProcess.start(
            FunctionOptions.packaged(
                    Map.of(
                        "VAULT_ADDR",
                        address,
                        "CREDENTIALS_SECRET",
                        name,
                        "SNAPSHOT_BUCKET",
                        name,
                        "CLUSTER_NAME",
                        "main"))
                .using(LocalAws.shared()));
  }

  private String backUp() {
    JsonObject receipt =
        Json.parseObject(function.invoke("{}", Duration.ofMinutes(5)).successBody()).orElseThrow();
    return receipt.get("key").getAsString();
  }

  private void recoverWithoutPause(String backup) {
    production.admin().delete(namespace + "secret/metadata/db");

    assertThat(run(0, "recover", namespace + "secret/db", "--snapshot", backup, "--yes"))
        .doesNotContain("Downtime:");
    assertThat(passwordOfApplication()).isEqualTo("first");
  }

  private void undo(String backup) {
    setPassword("wrong");
    production.admin().delete(policy);

    run(0, "undo", backup, backUp(), "--yes", "--confirm=127.0.0.1");
    assertThat(passwordOfApplication()).isEqualTo("first");
  }

  private void recoverWithPause(String backup) {
    production.admin().delete(role);

    assertThat(run(0, "recover", role, "--snapshot", backup, "--confirm=127.0.0.1"))
        .contains("Downtime:")
        .doesNotContain("couldn't be measured", "can't list them");
    assertThat(passwordOfApplication()).isEqualTo("first");
  }

  private void followRefusalOfPause(String backup) {
    production.admin().delete(role);
    String apiAddress =
        production.admin().get("sys/leader").body().get("leader_address").getAsString();

    assertThat(run(3, "recover", role, "--snapshot", backup, "--confirm=127.0.0.1"))
        .contains("Nothing was changed", apiAddress)
        .doesNotContain("Downtime:");

    useTunnelToActiveNode();
    recoverWithPause(backup);
    variables.putAll(production.variables());
  }

  private void useTunnelToActiveNode() {
    variables.put("VAULT_ADDR", production.cluster().leader().address().toString());
  }

  private void restoreAndRollBack(String backup) {
    setPassword("later");
    // Without a rule for apps/, the operator doesn't see it in sys/internal/ui/mounts.
    String output = run(0, "restore", backup, "--confirm=127.0.0.1");
    assertThat(output).containsPattern("Contents .*apps/");
    assertThat(passwordOfApplication()).isEqualTo("first");

    MatchResult rollback = ROLLBACK.matcher(output).results().findFirst().orElseThrow();
    // The CLI takes a balancer on loopback for a tunnel, and prints the firewalled api_addr
    // instead.
    run(0, "restore", rollback.group(1), "--confirm=127.0.0.1");
    assertThat(passwordOfApplication()).isEqualTo("later");
  }

  private void setPassword(String password) {
    production.admin().post(secret, Json.of("data", Json.of("password", password)));
  }

  /** This needs the role, its secret ID, its policy and the secret. */
  private String passwordOfApplication() {
    BaoApi anonymous = production.admin().withToken("");
    String token = anonymous.post(namespace + "auth/approle/login", credentials).token();
    return anonymous
        .withToken(token)
        .get(secret)
        .data()
        .getAsJsonObject("data")
        .get("password")
        .getAsString();
  }

  private String run(int exitCode, String... arguments) {
    return new CommandRunner(variables)
        .answer(production.unsealKeys(), arguments)
        .assertExitCode(exitCode)
        .output();
  }
}
