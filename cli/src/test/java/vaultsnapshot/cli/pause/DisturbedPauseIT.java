package vaultsnapshot.cli.pause;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.gate.ClientPause;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.FaultProxy;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.shell.Terminal;

/** The operator's terminal, their machine or a colleague gets in the way of a pause. */
@Tag("both-products-weekly")
final class DisturbedPauseIT {
  private static final String USER = "auth/userpass/users/ann";
  private static final String CTRL_S = "\u0013";
  private static final String WAIT_FOR_TEST = "until [ -e resume ]; do sleep 0.1; done";

  @AutoClose private static OperatedCluster vault;
  private static String snapshot;

  @TempDir private Path folder;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("auth/userpass", "userpass");
    vault.write(USER, "{'password':'secret'}");
    snapshot = vault.snapshot();
  }

  @BeforeEach
  void deleteUser() {
    vault.delete(USER);
  }

  @AfterEach
  void endPause() {
    new TestCommandLine(vault.variables()).answer(List.of("yes"), "end-pause").assertExitCode(0);
  }

  @Test
  @Tag("openbao-only")
  void ctrlSDoesNotDelayThePause() throws Exception {
    // This resumes the output, as Ctrl-Q does. TCOON alone reverts only TCOOFF.
    String resume = "python3 -c 'from termios import *; tcflow(1, TCOOFF); tcflow(1, TCOON)'";
    String screen = pressInPause(CTRL_S, "(" + WAIT_FOR_TEST + "; " + resume + ") &\n%s");

    assertThat(screen).containsSubsequence("Pausing", "Writing", "has ended", "Recovered");
  }

  @Test
  @Tag("openbao-only")
  void ctrlZWaitsUntilThePauseHasEnded() throws Exception {
    String screen =
        pressInPause(Terminal.CTRL_Z, "set -m\n%s || echo Suspended\n" + WAIT_FOR_TEST + "\nfg");

    assertThat(screen).containsSubsequence("has ended", "Suspended", "Recovered");
  }

  /** Lets the terminal resume only after the pause. {@code %s} stands for the CLI's command. */
  private String pressInPause(String key, String commands) throws Exception {
    Files.write(folder.resolve("keys"), vault.keys());
    String recover =
        "%s recover %s --snapshot '%s' --confirm 127.0.0.1 --yes < keys"
            .formatted(CommandLineProcess.inShell(LocalAws.shared()), USER, snapshot);
    FutureTask<String> screen =
        new FutureTask<>(() ->
            new Terminal(folder, vault.variables())
                .run(
                    commands.formatted(recover),
                    text -> text.endsWith("vault-snapshot end-pause\r\n") ? key : ""));
    Thread.ofPlatform().start(screen);
    try {
      Waiting.until(
          "the end of the pause", Duration.ofSeconds(90), () -> vault.has(USER) && !isPaused());
    } finally {
      Files.createFile(folder.resolve("resume"));
      screen.get();
    }
    return screen.get();
  }

  private static boolean isPaused() {
    return ClientPause.hasPauseExemption(vault.read(RateLimits.CONFIG_PATH));
  }

  /** The other run stores its pause before this one reads its own back, or just after that. */
  @ParameterizedTest
  @ValueSource(strings = {RateLimits.CONFIG_PATH, "sys/quotas/rate-limit/"})
  void loserOfTwoPausesLeavesTheWinnerAlone(String lastWrittenPath) {
    LocalCa ca = vault.cluster().ca();
    try (FaultProxy proxy =
        new FaultProxy(
            vault.cluster().leader().address(),
            ca.sslContext(),
            ca.sslContext(ca.serverCertificate()))) {
      proxy.fault(
          1,
          request -> request.getTarget().contains(lastWrittenPath) && request.getBodySize() > 0,
          write -> {
            MockResponse response = proxy.forward(write);
            String config = vault.read(RateLimits.CONFIG_PATH).toString();
            String ofOtherUser = config.replace("(token", "junior (token");
            vault.admin().post(RateLimits.CONFIG_PATH, Json.parseObject(ofOtherUser).orElseThrow());
            return response;
          });
      Map<String, String> variables = new HashMap<>(vault.variables());
      variables.put("VAULT_ADDR", "https://127.0.0.1:" + proxy.address().getPort());

      Result loser = vault.recover(new TestCommandLine(variables), snapshot, USER);

      assertThat(loser.assertExitCode(3).err())
          .contains("Another run is pausing this cluster")
          .doesNotContain("Upgrade", "end-pause");
      assertThat(isPaused()).isTrue();
    }
  }

  @Test
  @Tag("openbao-only")
  void fullHeapEndsThePause() {
    TestCommandLine cli = new TestCommandLine(vault.variables());
    cli.when(
        RestoreStage.SENDING,
        () -> {
          throw new OutOfMemoryError("Java heap space");
        });

    try {
      assertThat(vault.recover(cli, snapshot, USER).assertExitCode(3).err())
          .contains("ran out of memory");
    } catch (OutOfMemoryError escaped) { // JUnit would abort all tests.
      throw new AssertionError(escaped);
    }
    assertThat(isPaused()).isFalse();
  }
}
