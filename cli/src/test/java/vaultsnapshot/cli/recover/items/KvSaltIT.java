package vaultsnapshot.cli.recover.items;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** OpenBao doesn't store a KV v2 engine's salt if it refuses the engine's first version. */
final class KvSaltIT {
  private static final String LARGE = "x".repeat(300_000);

  @AutoClose private static OperatedCluster vault;
  private static int maxEntrySize = 1_000_000;
  private static int tests;

  /** Has the engine {@code source/}, whose secrets under {@code large/} no longer fit. */
  private static String snapshot;

  private final String mount = "kv" + ++tests;

  @BeforeAll
  static void start() {
    vault =
        new OperatedCluster(
            LocalCluster.builder()
                .configure(config ->
                    config
                        .getAsJsonObject("storage")
                        .getAsJsonObject("raft")
                        .addProperty("max_entry_size", maxEntrySize))
                .start());
    vault.enable("source", "kv2");
    for (int i = 0; i < 4; i++) {
      put("source", "large/" + i, LARGE);
    }
    put("source", "small", "old");
    snapshot = vault.snapshot();
    maxEntrySize = 200_000;
    vault.cluster().restartWithNewConfig();
    vault.awaitReadable("source/config");
  }

  private static void put(String mount, String name, String value) {
    vault.write(mount + "/data/" + name, "{'data':{'value':'%s'}}", value);
  }

  private String get(String name) {
    return vault.read(mount + "/data/" + name).getAsJsonObject("data").get("value").getAsString();
  }

  /** Drops what the engine has in memory, as a restart does. */
  private void reload() {
    vault.write("sys/plugins/reload/backend", "{'mounts':'%s'}", mount);
    vault.awaitReadable(mount + "/config");
  }

  private void enableWithoutSalt() {
    vault.enable(mount, "kv2");
    JsonObject body = Json.of("data", Json.of("value", LARGE));
    assertThat(vault.admin().call("POST", mount + "/data/large", Optional.of(body)).isSuccess())
        .isFalse();
    put(mount, "a", "old a");
    put(mount, "b", "old b");
  }

  private static Result run(String... arguments) {
    return vault.run(new TestCommandLine(vault.variables()), List.of(), arguments);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void refusedFirstWriteLeavesAWorkingEngine(boolean exists) {
    if (exists) {
      vault.enable(mount, "kv2");
    }
    Result result =
        vault.recover(snapshot, "source/", "--to", mount + "/", "--exclude", "source/small");
    assertThat(result.exitCode()).isNotZero();
    assertThat(result.out() + result.err()).contains("too large");

    put(mount, "later", "new");
    reload();

    assertThat(get("later")).isEqualTo("new");
  }

  @Test
  void otherSecretsAreRecoveredAndStayReadable() {
    vault.recover(snapshot, "source/", "--to", mount + "/").assertExitCode(3);
    reload();

    assertThat(get("small")).isEqualTo("old");
  }

  @Test
  void reloadDoesNotCountAsAChange() {
    vault.enable(mount, "kv2");
    String before = vault.snapshot();

    vault.write("sys/plugins/reload/backend", "{'mounts':'%s','scope':'global'}", mount);

    assertThat(vault.diff(before)).noneMatch(line -> line.contains(mount));
  }

  @Test
  void nothingMoreIsWrittenIfTheReloadIsDenied() {
    vault.putPolicy(
        mount,
        """
        path "*" { capabilities = ["create", "read", "update", "list"] }
        path "sys/plugins/*" { capabilities = ["deny"] }
        """);

    try (FaultyConnection connection = new FaultyConnection(vault)) {
      TestCommandLine cli = connection.withToken(vault.logInWithPolicy(mount));
      Result result =
          vault.recover(cli, snapshot, "source/", "--to", mount + "/", "--exclude", "source/small");

      assertThat(result.exitCode()).isNotZero();
      assertThat(result.out() + result.err())
          .contains("vault write sys/plugins/reload/backend mounts=" + mount + "/ scope=global");
      assertThat(connection.count("(POST|PUT) " + mount + "/data/.*")).isOne();
    }
    assertThat(vault.has("sys/mounts/" + mount)).isTrue();
  }

  @Test
  void engineWithVersionsIsNotReloaded() {
    enableWithoutSalt();

    assertThat(vault.recover(snapshot, "source/large/", "--to", mount + "/").exitCode())
        .isNotZero();

    assertThat(get("a")).isEqualTo("old a");
  }

  @Test
  void verifyNamesTheEngineAndStillPasses() {
    enableWithoutSalt();
    vault.enable(mount + "-empty", "kv2");

    Result result = run("verify", vault.snapshot(), "--decrypt").assertExitCode(0);

    assertThat(result.err())
        .contains(mount + "/ has secrets, but no stored salt")
        .doesNotContain("source/", "-empty");
    assertThat(result.out().lines().toList().getLast()).startsWith("Passed");
  }

  @Test
  void engineIsRepairedAfterItHasLostTheSalt() {
    enableWithoutSalt();
    String before = vault.snapshot();
    reload();

    vault.recover(before, mount + "/", "--overwrite").assertExitCode(0);
    reload();

    assertThat(get("a")).isEqualTo("old a");
    assertThat(get("b")).isEqualTo("old b");
  }

  @Test
  void oldValuesAreFoundInSnapshotsWithANewSalt() {
    enableWithoutSalt();
    reload();
    put(mount, "a", "new a");
    String later = vault.snapshot();

    assertThat(run("kv", "get", mount + "/b", "--field", "value", "--snapshot", later).out())
        .isEqualTo("old b");
    assertThat(
            run(
                    "kv",
                    "get",
                    mount + "/a",
                    "--field",
                    "value",
                    "--secret-version",
                    "1",
                    "--snapshot",
                    later)
                .out())
        .isEqualTo("old a");

    vault.recover(later, mount + "/", "--overwrite").assertExitCode(0);
    assertThat(get("a")).isEqualTo("new a");
    assertThat(get("b")).isEqualTo("old b");
  }
}
