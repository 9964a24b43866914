package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.keys.CopySeal;
import vaultsnapshot.support.keys.Forger;
import vaultsnapshot.support.keys.KeyedCluster;
import vaultsnapshot.support.keys.KeyedCluster.Unseal;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;

/**
 * The cluster ID decides what {@code restore} asks, even if the Raft addresses suggest otherwise.
 */
@Tag("both-products-weekly")
final class CopyOrMoveIT {
  private static void useHelmAddress(JsonObject node) {
    // A single node never connects to its own address.
    node.addProperty("cluster_addr", "https://127.0.0.1:1");
  }

  @ParameterizedTest
  @EnumSource(Unseal.class)
  void refreshOfACopyWithTheSameAddressesIsNoSilentMove(Unseal unseal) {
    try (KeyedCluster production =
            new KeyedCluster(unseal, "shared", CopyOrMoveIT::useHelmAddress);
        KeyedCluster staging = new KeyedCluster(unseal, "shared", CopyOrMoveIT::useHelmAddress)) {
      new BaoSetup(production.admin()).kv("kv").write("db", Map.of("password", "real"));
      String snapshot = production.snapshot().toString();
      String first = staging.restore(snapshot, production.input(), "--copy", "--no-backup");
      List<String> keys =
          Stream.concat(production.input().stream(), staging.input().stream()).toList();

      Result second = staging.run(keys, "restore", snapshot, "--decrypt", "--confirm=127.0.0.1");

      second.assertExitCode(ExitCode.USAGE);
      assertThat(second.err()).contains("--copy or --move is missing");
      assertThat(first.contains("have the same seal key")).isEqualTo(unseal == Unseal.AUTO);
      if (unseal == Unseal.SHAMIR) {
        assertThat(ask(staging, snapshot, keys, "y"))
            .containsSubsequence("still running? (y/n)", "A copy:");
      }
    }
  }

  /** The clone has the original's cluster ID and seal key, so it accepts the snapshot as it is. */
  @Test
  void scriptMustSayWhetherAClusterWithTheSameKeysIsAClone() {
    try (KeyedCluster original = new KeyedCluster(Unseal.AUTO, "shared");
        KeyedCluster clone = new KeyedCluster(Unseal.AUTO, "shared")) {
      KvStore kv = new BaoSetup(original.admin()).kv("kv");
      clone.restore(original.snapshot(), original.input(), "--move", "--no-backup");
      clone.variables().put("VAULT_TOKEN", original.server().keys().rootToken());
      BaoApi inClone = clone.admin().withToken(original.server().keys().rootToken());
      kv.write("db", Map.of("password", "real"));
      String snapshot = original.snapshot().toString();

      Result refused = clone.run(List.of(), "restore", snapshot, "--confirm=127.0.0.1");

      refused.assertExitCode(ExitCode.USAGE);
      assertThat(inClone.statusOf("kv/db")).hasValue(404);
      assertThat(refused.err())
          .contains("restore " + snapshot + " --copy\n", "restore " + snapshot + " --move\n");
      clone.restore(snapshot, original.input(), "--copy");
      assertThat(inClone.statusOf("kv/db")).hasValue(200);
    }
  }

  /** Without keys, only the secrets engines that the token can see show whose a file is. */
  @Test
  void restoreInPlaceWithTheFewestPermissionsNeedsNoOption() {
    try (KeyedCluster cluster = new KeyedCluster(Unseal.SHAMIR, "")) {
      new BaoSetup(cluster.admin())
          .policy("restore", "path \"sys/storage/*\" { capabilities = [\"read\", \"update\"] }");
      cluster.variables().put("VAULT_TOKEN", cluster.admin().createTokenWithPolicy("restore"));

      assertThat(cluster.restore(cluster.snapshot(), List.of(), "--no-backup"))
          .contains("Restored");
    }
  }

  @Test
  @Tag("openbao-only")
  void clusterOnNewNodesIsNotAskedWhetherItStillRuns() {
    try (KeyedCluster old = new KeyedCluster(Unseal.SHAMIR, "");
        KeyedCluster replaced = new KeyedCluster(Unseal.SHAMIR, "")) {
      String snapshot = old.snapshot().toString();
      replaced.restore(snapshot, old.input(), "--move", "--no-backup");
      List<String> keys = Stream.concat(old.input().stream(), replaced.input().stream()).toList();

      assertThat(ask(replaced, snapshot, keys, "y", "same"))
          .containsSubsequence("same or clone", "same or clone", "A move:")
          .doesNotContain("still running");
      assertThat(ask(replaced, snapshot, keys, "n", "Clone")).contains("A copy:");
    }
  }

  @Test
  @Tag("openbao-only")
  void copyKeepsItsBatchTokensAndOwnsItsEarlierBackup() {
    try (KeyedCluster production = new KeyedCluster(Unseal.SHAMIR, "");
        KeyedCluster staging = new KeyedCluster(Unseal.SHAMIR, "")) {
      KvStore own = new BaoSetup(staging.admin()).kv("own");
      own.write("db", Map.of("password", "staging"));
      Path backup = staging.snapshot();
      String batch = copyAndIssueBatchToken(staging, production);
      String plan =
          staging.restore(production.snapshot(), production.input(), "--copy", "--no-backup");

      assertThat(staging.accepts(batch)).isTrue();
      assertThat(plan).contains("its batch tokens can stay valid");
      assertThat(staging.restore(backup, staging.input(), "--no-backup", "--move"))
          .doesNotContain("forged", "takes over");
      assertThat(own.read("db")).contains(Map.of("password", "staging"));
    }
  }

  @Test
  @Tag("openbao-only")
  void onlyAMoveSaysToChangeVaultAddr() {
    try (KeyedCluster old = new KeyedCluster(Unseal.SHAMIR, "");
        KeyedCluster copy = new KeyedCluster(Unseal.SHAMIR, "");
        KeyedCluster moved = new KeyedCluster(Unseal.SHAMIR, "")) {
      Path snapshot = old.snapshot();

      assertThat(moved.restore(snapshot, old.input(), "--move", "--no-backup"))
          .containsSubsequence("Next steps:", "VaultAddr");
      assertThat(copy.restore(snapshot, old.input(), "--copy", "--no-backup"))
          .doesNotContain("VaultAddr");
      assertThat(old.restore(snapshot, List.of(), "--no-backup")).doesNotContain("VaultAddr");
    }
  }

  private static String copyAndIssueBatchToken(KeyedCluster copy, KeyedCluster source) {
    copy.restore(source.snapshot(), source.input(), "--copy", "--no-backup");
    JsonObject request = Json.of("type", "batch", "policies", List.of("default"));
    return copy.admin().post("auth/token/create-orphan", request).token();
  }

  /** The cluster's own key seals the file, as if a later server had written another order. */
  @Test
  void unsortedSnapshotIsSentUnchanged() throws Exception {
    try (KeyedCluster cluster = new KeyedCluster(Unseal.SHAMIR, "")) {
      KvStore kv = new BaoSetup(cluster.admin()).kv("kv");
      kv.write("db", Map.of("password", "real"));
      Path sorted = cluster.snapshot();
      Path unsorted =
          new Forger(sorted, "", sorted, CopySeal.shamir(cluster.shares()))
              .forge(Set.of(Forger.Edit.MOUNTS_OUT_OF_ORDER), new Random(0), cluster.newFile());
      kv.delete("db");

      assertThat(cluster.restore(unsorted, List.of(), "--decrypt", "--no-backup"))
          .containsSubsequence("Unchecked", "its records aren't sorted", "Restored");
      assertThat(kv.read("db")).contains(Map.of("password", "real"));
    }
  }

  private static String ask(
      KeyedCluster target, String snapshot, List<String> keys, String... answers) {
    TestCommandLine cli = TestCommandLine.onTerminal(target.variables());
    assertThat(
            cli.run(
                Stream.concat(keys.stream(), Stream.of(answers)).toList(),
                "restore",
                snapshot,
                "--dry-run"))
        .as(cli::err)
        .isZero();
    return cli.out();
  }
}
