package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.restore.Operator.HOST;

import com.google.gson.JsonObject;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/** The plan and the steps of a restore say only what is true of the cluster. */
final class TrueStepsIT {
  @TempDir private Path folder;

  @Test
  @Tag("both-products")
  void nodesBehindOneAddressAreNamedOneByOne() throws Exception {
    try (RefusingPort balancer = new RefusingPort();
        LocalCluster cluster =
            LocalCluster.builder()
                .nodes(2)
                .advertising(URI.create("https://127.0.0.1:" + balancer.address().getPort()))
                .start()) {
      Operator operator = new Operator(cluster, folder);
      new BaoSetup(cluster.admin()).kv("app").write("db", Map.of("password", "old"));
      Waiting.until(
          "both nodes",
          Duration.ofMinutes(1),
          () -> Json.objects(cluster.admin().get("sys/ha-status").data(), "nodes").size() == 2);
      LocalNode active = cluster.leader();
      LocalNode standby = cluster.standbys().getFirst();

      String output =
          operator.script(
              List.of(),
              "restore",
              operator.snapshot("old.snap"),
              "--no-backup",
              "--confirm",
              HOST);

      assertThat(output)
          .containsSubsequence(
              "%s (Raft address %s):".formatted(standby.id(), standby.clusterAddress()),
              "unseal -address=https://127.0.0.1:PORT",
              "%s (Raft address %s):".formatted(active.id(), active.clusterAddress()))
          .doesNotContain("-address=https://127.0.0.1:" + balancer.address().getPort());
    }
  }

  /** Like a cluster that has initialised itself, this one has only a user. */
  @Test
  void clusterWithoutRootTokenAndRecoveryKeysIsPromisedNeither() {
    try (LocalCluster lost = LocalCluster.builder().product(Product.OPENBAO).start();
        LocalCluster rebuilt =
            LocalCluster.builder()
                .product(Product.OPENBAO)
                .autoUnseal("key")
                .withoutRecoveryKeys()
                .start()) {
      new BaoSetup(lost.admin()).enableAuth("userpass", "people");
      Operator former = new Operator(lost, folder);
      String snapshot = former.snapshot("old.snap");
      BaoApi admin = rebuilt.admin();
      BaoSetup setup = new BaoSetup(admin);
      setup.policy(
          "admin",
          "path \"*\" { capabilities = [\"create\", \"read\", \"update\", \"list\", \"sudo\"] }");
      setup.enableAuth("userpass", "userpass");
      setup.user("userpass", "operator", "password", List.of("admin"));
      JsonObject login =
          admin.post("auth/userpass/login/operator", Json.of("password", "password")).auth();
      admin.post("auth/token/revoke-self");
      Map<String, String> variables = new Operator(rebuilt, folder).variables();
      variables.put("VAULT_TOKEN", login.get("client_token").getAsString());
      TestCommandLine cli = new TestCommandLine(variables);
      List<String> keys =
          Stream.concat(former.keys().stream(), Stream.of(LocalNode.sealKey("key"))).toList();

      int exitCode = cli.run(keys, "restore", snapshot, "--move", "--no-backup", "--confirm", HOST);

      assertThat(exitCode).as(cli.err()).isZero();
      assertThat(cli.out())
          .containsSubsequence(
              "All of this cluster's tokens and credentials will stop working",
              "Your current token will stop working",
              "The snapshot has: auth/people/ (userpass), 1 root token",
              "Restoring.",
              "Log in with a token or user that existed when the snapshot was taken")
          .doesNotContain("still work", "stay valid");
      assertThat(admin.withToken(lost.keys().rootToken()).statusOf("sys/auth"))
          .isEqualTo(Optional.of(200));
    }
  }

  @Test
  @Tag("vault")
  void convertedPoliciesAreNamed() {
    try (LocalCluster vault = LocalCluster.builder().product(Product.VAULT).start();
        LocalCluster openBao = LocalCluster.builder().product(Product.OPENBAO).start()) {
      new BaoSetup(vault.admin())
          .policy("own", "path \"app/{{identity.entity.name}}\" { capabilities = [\"read\"] }");
      Operator former = new Operator(vault, folder);
      String snapshot = former.snapshot("old.snap");
      Operator operator = new Operator(openBao, folder);
      List<String> keys = Stream.concat(former.keys().stream(), operator.keys().stream()).toList();

      assertThat(operator.script(keys, "restore", snapshot, "--move", "--dry-run"))
          .containsPattern("Converted .*AllowSlashesInIdentityTemplates.*sys/policies/acl/own");
    }
  }
}
