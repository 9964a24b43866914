package vaultsnapshot.cli.backups;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** The bucket's variables are production's, but {@code VAULT_ADDR} is staging's. */
@Tag("both-products-weekly")
final class SnapshotOfAnotherClusterIT {
  @AutoClose private static LocalCluster production;
  @AutoClose private static LocalCluster staging;

  private final Map<String, String> bucket = new HashMap<>(Buckets.newBucket("production"));

  @BeforeAll
  static void start() {
    production = LocalCluster.start(1);
    staging = LocalCluster.start(1);
  }

  @BeforeEach
  void backUpProduction() {
    cli(production).run("snapshot", "--label", "of-production").assertExitCode(0);
  }

  @Test
  void scriptStopsAndCanUseAnotherName() {
    String error = cli(staging).run("snapshot", "--label", "of-staging").assertExitCode(2).err();

    assertThat(newest()).contains("of-production");
    bucket.put(
        "CLUSTER_NAME",
        error.replaceFirst(
            "(?s).* CLUSTER_NAME=(\\S+) vault-snapshot snapshot --label of-staging\n", "$1"));
    cli(staging).run("snapshot", "--label", "of-staging").assertExitCode(0);
    assertThat(newest()).contains("of-staging");
  }

  @Test
  void personDecidesOnce() {
    cli(staging).onTerminal(List.of("n"), "snapshot", "--label", "rebuilt").assertExitCode(2);
    assertThat(newest()).contains("of-production");

    cli(staging).onTerminal(List.of("y"), "snapshot", "--label", "rebuilt").assertExitCode(0);

    cli(staging).run("snapshot", "--label", "later").assertExitCode(0);
    cli(production).run("snapshot").assertExitCode(0);
  }

  private String newest() {
    return cli(production).run("verify").assertExitCode(0).out();
  }

  private CommandRunner cli(LocalCluster cluster) {
    return new CommandRunner(cluster.variables(bucket));
  }
}
