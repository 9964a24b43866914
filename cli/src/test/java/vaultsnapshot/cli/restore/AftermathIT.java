package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.backup.BackupFunction;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.keys.Aftermath;
import vaultsnapshot.support.keys.KeyedCluster;
import vaultsnapshot.support.keys.KeyedCluster.Unseal;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.shell.Shell;

/**
 * Restores after a rekey and a rotation. {@link OwnKeysIT} does the same for copies. With {@code
 * -Dseals=all}, each test runs with both seals.
 */
@Tag("both-products-weekly")
final class AftermathIT {
  private static final String AUTOPILOT = "sys/storage/raft/autopilot/configuration";

  static List<Unseal> seals() {
    return System.getProperty("seals", "").equals("all")
        ? List.of(Unseal.values())
        : List.of(Unseal.AUTO);
  }

  @ParameterizedTest
  @MethodSource("seals")
  void restoreInPlace(Unseal unseal) throws Exception {
    try (KeyedCluster cluster = new KeyedCluster(unseal, "production")) {
      BackupFunction function = new BackupFunction(cluster.admin());
      cluster.variables().putAll(function.bucket());
      Path log = cluster.enableAudit("early");
      String snapshot = function.backUp(cluster.server());
      List<String> itsKeys = cluster.input();
      List<String> retired = cluster.shares();
      assertThat(cluster.restore(snapshot, itsKeys, "--dry-run", "--decrypt"))
          .doesNotContain("Warning", "recovery keys");
      cluster.rekey();
      cluster.rotate();
      cluster.enableAudit("late");
      cluster.admin().post("sys/mounts/transit", Json.of("type", "transit"));
      JsonObject encrypted =
          cluster.admin().post("transit/encrypt/orders", Json.of("plaintext", "b3JkZXI=")).data();

      String output = cluster.restore(snapshot, itsKeys, "--decrypt");

      assertThat(output)
          .containsSubsequence(
              "enable them again: sys/audit/late/", "Restoring.", "replace-keys.md")
          .containsSubsequence("reverts a key rotation", "--new-keys", "Restoring.")
          .containsSubsequence("Next steps:", "reverted a key rotation", "--new-keys")
          .doesNotContain("retired ones valid again", "put-object-tagging", AUTOPILOT);
      assertThat(output.contains("The cluster keeps its current ones"))
          .isEqualTo(unseal == Unseal.AUTO);
      // The backup and the cluster now have different keys with the same term.
      cluster.type(linesWith("operator rotate", output), _ -> "");
      assertThat(cluster.admin().get("sys/key-status").data().get("term").getAsInt()).isEqualTo(2);
      List<String> repair = new ArrayList<>(PrintedCommand.allIn(output).getFirst().arguments());
      repair.add("--confirm=127.0.0.1");
      Result repaired = cluster.run(cluster.input(), repair.toArray(String[]::new));
      repaired.assertExitCode(0);
      new Aftermath(cluster, List.of(retired), log, function).assertHealthy();
      assertThat(cluster.admin().post("transit/decrypt/orders", encrypted).text("plaintext"))
          .isEqualTo("b3JkZXI=");
    }
  }

  @ParameterizedTest
  @MethodSource("seals")
  void move(Unseal unseal) throws Exception {
    try (KeyedCluster lost = new KeyedCluster(unseal, "production");
        KeyedCluster rebuilt = new KeyedCluster(unseal, "rebuilt")) {
      BackupFunction function = new BackupFunction(lost.admin());
      Path log = lost.enableAudit("file");
      lost.admin()
          .post(
              AUTOPILOT,
              Json.of(
                  "cleanup_dead_servers",
                  true,
                  "min_quorum",
                  3,
                  "dead_server_last_contact_threshold",
                  "5m"));
      JsonObject autopilot = lost.admin().get(AUTOPILOT).data();
      List<String> retired = lost.shares();
      lost.rekey();
      lost.rotate();
      String snapshot = function.backUp(lost.server());
      String last = function.backUp(lost.server());
      lost.server().leader().kill();
      rebuilt.variables().putAll(function.bucket());
      new CommandRunner(rebuilt.variables())
          .onTerminal(List.of("y"), "snapshot", "--label", "empty")
          .assertExitCode(0);

      String output = rebuilt.restore(snapshot, lost.input(), "--move");

      assertThat(output).doesNotContain("operator rotate", "key rotation");
      rebuilt.variables().putAll(LocalAws.shared().environment());
      rebuilt.type(
          Shell.awsCli(LocalAws.shared())
              + linesWith("put-object-tagging", output)
              + linesWith(AUTOPILOT, output),
          _ -> "");
      assertThat(List.of(last, last.replace(".snap", ".json")))
          .map(function::tags)
          .containsOnly(Map.of("retention", "kept"));
      new Aftermath(rebuilt, List.of(retired, lost.shares()), log, function).assertHealthy();
      assertThat(rebuilt.admin().get(AUTOPILOT).data()).isEqualTo(autopilot);
    }
  }

  /** After the loss of a region, no function writes to the bucket that has the last snapshot. */
  @Test
  void rebuildWithNewKeysSaysHowToKeepTheLastSnapshot() throws Exception {
    try (KeyedCluster lost = new KeyedCluster(Unseal.SHAMIR, "production");
        KeyedCluster rebuilt = new KeyedCluster(Unseal.SHAMIR, "rebuilt")) {
      BackupFunction function = new BackupFunction(lost.admin());
      String snapshot = function.backUp(lost.server());
      String last = function.backUp(lost.server());
      rebuilt.variables().putAll(function.bucket());

      String output = rebuilt.restore(snapshot, lost.input(), "--new-keys", "--no-backup");

      assertThat(linesWith("put-object-tagging", output)).contains(last);
    }
  }

  @Test
  void scriptWithoutTheSealKeyKeepsTheCurrentRecoveryKeys(@TempDir Path folder) throws IOException {
    try (KeyedCluster cluster = new KeyedCluster(Unseal.AUTO, "production");
        RefusingPort kms = new RefusingPort()) {
      String snapshot = cluster.snapshot().toString();
      cluster.rekey();
      Map<String, String> withoutKms = new HashMap<>(cluster.variables());
      withoutKms.put("AWS_ENDPOINT_URL_KMS", kms.address().toString());

      Result refused =
          new CommandLineProcess(folder, withoutKms)
              .run("restore", snapshot, "--confirm=127.0.0.1");

      refused.assertExitCode(ExitCode.FAILED);
      assertThat(refused.err())
          .contains(
              cluster.input().isEmpty() ? "kms:Decrypt" : "'--confirm=127.0.0.1' --decrypt\n");
      cluster.restore(snapshot, cluster.input(), "--decrypt");
      // This fails unless the cluster accepts the current keys.
      cluster.rekey();
    }
  }

  @Test
  @Tag("openbao-only")
  void personWithoutTheSealKeyIsWarnedBeforehand() {
    try (KeyedCluster cluster = new KeyedCluster(Unseal.AUTO, "production")) {
      Path snapshot = cluster.snapshot();
      cluster.rekey();
      cluster.rotate();

      Result result =
          TestCommandLine.onTerminal(cluster.variables())
              .answer(List.of("", "127.0.0.1"), "restore", snapshot.toString(), "--no-backup");

      assertThat(result.assertExitCode(0).out())
          .containsSubsequence(
              "makes the retired ones valid again", "Restoring.", "Restored.", "operator rotate")
          .containsSubsequence("reverts a key rotation", "Restoring.");
    }
  }

  private static String linesWith(String text, String output) {
    assertThat(output).contains(text);
    return output
        .lines()
        .filter(line -> line.contains(text))
        .collect(Collectors.joining("\n", "", "\n"));
  }
}
