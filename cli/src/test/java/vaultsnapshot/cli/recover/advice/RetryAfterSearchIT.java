package vaultsnapshot.cli.recover.advice;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.BackedUpCluster;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.OperatedCluster;

/** The newest snapshot has the damage, so a retry must name the one that the search found. */
final class RetryAfterSearchIT {
  private static final String GROUP = "identity/group/name/dev";

  @AutoClose private static BackedUpCluster cluster;
  private static OperatedCluster vault;

  @BeforeAll
  static void start() throws IOException {
    cluster = new BackedUpCluster(2);
    vault = cluster.vault;
    vault.enable("secret", "kv2");
    List<String> secrets = List.of("denied", "interrupted", "listed");
    secrets.forEach(secret -> cluster.put(secret, "right"));
    vault.write(GROUP, "{'policies':'original'}");
    cluster.backUpUntil(2);
    secrets.forEach(secret -> vault.delete("secret/metadata/" + secret));
    vault.delete(GROUP);
    vault.write(GROUP, "{'policies':'recreated'}");
    cluster.backUpUntil(1);
  }

  private static void pasteRetry(String screen, String... answers) {
    List<PrintedCommand> retries =
        PrintedCommand.allIn(screen).stream()
            .filter(command -> !command.arguments().contains("--exact"))
            .distinct()
            .toList();
    assertThat(retries).as(screen).hasSize(1);
    cluster.atPrompt(String.join(" ", retries.getFirst().arguments()), answers).assertExitCode(0);
  }

  @Test
  void renamedGroupStaysBesideTheOriginal() {
    String screen = cluster.atPrompt("recover " + GROUP, "y").assertExitCode(3).output();
    vault.write("identity/group/id/" + vault.id("group", "dev"), "{'name':'dev-new'}");

    pasteRetry(screen, "n", "y");

    assertThat(vault.read(GROUP, "policies")).isEqualTo("original");
    assertThat(vault.read(GROUP + "-new", "policies")).isEqualTo("recreated");
  }

  @Test
  void failedWriteIsRetriedFromTheSameSnapshot() {
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.failOnce("secret/data/denied"::equals, FaultyConnection.Fault.DENIED);

      pasteRetry(searchThrough(connection, "secret/denied"), "y");
    }

    assertThat(cluster.get("denied")).isEqualTo("right");
  }

  @Test
  void interruptedRunNamesItsSnapshot() {
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.beforeWrite("secret/data/interrupted", Thread.currentThread()::interrupt);

      String screen = searchThrough(connection, "secret/interrupted");

      assertThat(BackedUpCluster.commands(screen, " recover secret/interrupted "))
          .as(screen)
          .singleElement()
          .asString()
          .contains(cluster.key(2));
    }
  }

  /** The file's other paths may have been recovered from a newer snapshot. */
  @Test
  void pathsFileIsNotRepeatedWithTheOlderSnapshot() throws IOException {
    Path file = Files.writeString(vault.file("paths"), "secret/listed\n");
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.failOnce("secret/data/listed"::equals, FaultyConnection.Fault.DENIED);

      assertThat(searchThrough(connection, "--paths=" + file))
          .containsSubsequence("for only this plan's paths", cluster.key(2))
          .doesNotContain("repeat your command");
    }
  }

  private static String searchThrough(FaultyConnection connection, String path) {
    Map<String, String> variables = new HashMap<>(cluster.variables());
    variables.put("VAULT_ADDR", "https://127.0.0.1:" + connection.address().getPort());
    TestCommandLine cli = TestCommandLine.onTerminal(variables);
    try {
      assertThat(vault.run(cli, List.of("y", "y"), "recover", path).exitCode()).isNotZero();
    } finally {
      Thread.interrupted();
    }
    return cli.out() + cli.err();
  }
}
