package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.backup.BackupFunction;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.keys.Aftermath;
import vaultsnapshot.support.keys.KeyHunter;
import vaultsnapshot.support.keys.KeyedCluster;
import vaultsnapshot.support.keys.KeyedCluster.Unseal;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.Product;

/** Staging is a copy of production. Both have been rekeyed, and both keep running. */
@Tag("both-products-weekly")
@ParameterizedClass
@EnumSource(Unseal.class)
final class OwnKeysIT {
  private static KeyedCluster production;
  private static KeyedCluster staging;
  private static Path snapshot;
  private static List<String> productionTokens;
  private static Aftermath aftermath;
  private static String output;

  @Parameter Unseal unseal;

  @BeforeParameterizedClassInvocation
  static void copy(Unseal unseal) {
    production = new KeyedCluster(unseal, "production");
    staging = new KeyedCluster(unseal, "staging");
    BackupFunction function = new BackupFunction(production.admin());
    for (String mount : List.of("kv", "lost-in-staging", "lost-in-production")) {
      new BaoSetup(production.admin()).kv(mount).write("db", Map.of("password", "real"));
    }
    production.enableAudit("production");
    List<String> retired = staging.shares();
    for (KeyedCluster cluster : List.of(production, staging)) {
      cluster.rekey();
      cluster.rotate();
    }
    aftermath =
        new Aftermath(
            staging,
            List.of(retired, production.shares()),
            staging.enableAudit("staging"),
            function);
    productionTokens = new ArrayList<>(tokensOf(production));
    String wrapping = production.admin().wrapped("auth/token/create", Json.of());
    snapshot = production.snapshot();
    productionTokens.add(
        production.admin().withToken(wrapping).post("sys/wrapping/unwrap").token());
    output = staging.restore(snapshot, production.input(), "--copy", "--no-backup");
  }

  @AfterParameterizedClassInvocation
  static void stop() {
    production.close();
    staging.close();
  }

  private static List<String> tokensOf(KeyedCluster cluster) {
    return Stream.concat(
            Stream.of(cluster.server().keys().rootToken()),
            Stream.of("service", "batch")
                .map(type ->
                    cluster
                        .admin()
                        .post(
                            "auth/token/create-orphan",
                            Json.of("type", type, "policies", List.of("default")))
                        .token()))
        .toList();
  }

  @Test
  void eachClusterRejectsTheOthersTokens() {
    assertThat(productionTokens).allMatch(production::accepts).noneMatch(staging::accepts);
    assertThat(tokensOf(staging)).allMatch(staging::accepts).noneMatch(production::accepts);
  }

  @Test
  void copyHoldsNoKeyOrTokenOfProduction() throws IOException {
    KeyHunter ofProduction = production.hunter(snapshot);
    Map<String, String> original = ofProduction.read(snapshot);
    Path copy = staging.snapshot();
    KeyHunter ofStaging = staging.hunter(copy);

    assertThat(KeyHunter.keysIn(original.get("core/keyring")))
        .hasSize(3)
        .doesNotContainAnyElementsOf(ofStaging.keys());
    assertThat(ofStaging.read(copy).toString())
        .contains("\"password\":\"real\"")
        .doesNotContain(productionTokens);
    assertThat(ofStaging.read(production.snapshot()).keySet()).isEmpty();
    assertThat(ofProduction.read(copy).keySet()).isEmpty();
    assertThat(original).containsKey("core/upgrade/1");
    assertThat(KeyHunter.records(copy).keySet()).noneMatch(key -> key.startsWith("core/upgrade/"));
  }

  @Test
  void copyLivesOnWithItsOwnKeysAndAuditDevice() throws IOException {
    assertThat(output).doesNotContain("Warning", "operator rotate");
    assertThat(staging.admin().get("sys/audit").data().keySet()).containsExactly("staging/");
    aftermath.assertHealthy();
  }

  @Test
  void copyRecoversAMountFromProductionsLaterSnapshot() {
    production.rotate();
    new KvStore(production.admin(), "lost-in-staging").write("later", Map.of("password", "new"));
    staging.admin().delete("sys/mounts/lost-in-staging");

    Result result =
        staging.run(
            keys(staging, production),
            "recover",
            "lost-in-staging/",
            "--whole",
            "--snapshot",
            production.snapshot().toString(),
            "--confirm=127.0.0.1");

    result.assertExitCode(0);
    KvStore recovered = new KvStore(staging.admin(), "lost-in-staging");
    assertThat(recovered.read("db")).contains(Map.of("password", "real"));
    assertThat(recovered.read("later")).contains(Map.of("password", "new"));
  }

  @Test
  void productionRefusesAPauseFromTheCopy() {
    production.admin().delete("sys/mounts/lost-in-production");
    production.admin().delete("auth/backup/role/backup");
    String copy = "--snapshot=" + staging.snapshot();

    assertThat(
            List.of(
                production.run(
                    keys(production, staging),
                    "recover",
                    "lost-in-production/",
                    "--whole",
                    copy,
                    "--confirm=127.0.0.1"),
                production.run(
                    production.input(),
                    "recover",
                    "lost-in-production/",
                    "--whole",
                    copy,
                    "--confirm=127.0.0.1"),
                production.run(
                    keys(staging, production),
                    "recover",
                    "auth/backup/role/backup",
                    copy,
                    "--confirm=127.0.0.1")))
        .allSatisfy(refused -> {
          assertThat(refused.err()).contains("comes from another cluster");
          assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
        });
    assertThat(production.admin().get("sys/mounts").data().keySet())
        .doesNotContain("lost-in-production/");
    assertThat(production.admin().list("auth/backup/role")).isEmpty();
  }

  @Test
  void temporaryServerHasItsOwnKeysToo() throws IOException {
    Path token = production.newFile();
    Path opened = production.newFile();
    Path program = Product.chosen().program();
    production.variables().put("PATH", program.getParent() + ":" + System.getenv("PATH"));

    Result result =
        production.run(
            production.input(),
            "open",
            snapshot.toString(),
            "--",
            "sh",
            "-ec",
            "\"$0\" token create -orphan -type=batch -policy=default -field=token >\"$1\"; \"$0\" operator raft snapshot save \"$2\"",
            program.toString(),
            token.toString(),
            opened.toString());

    result.assertExitCode(0);
    assertThat(production.accepts(Files.readString(token).strip())).isFalse();
    assertThat(production.hunter(snapshot).read(opened).keySet()).isEmpty();
  }

  private static List<String> keys(KeyedCluster first, KeyedCluster second) {
    return Stream.concat(first.input().stream(), second.input().stream()).toList();
  }
}
