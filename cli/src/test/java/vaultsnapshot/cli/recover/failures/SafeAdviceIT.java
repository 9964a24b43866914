package vaultsnapshot.cli.recover.failures;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.OperatedCluster;

/** Situations in which the usual advice would be untrue, or would do hidden harm. */
@Tag("both-products-weekly")
final class SafeAdviceIT {
  @AutoClose private static OperatedCluster vault;
  private static int tests;

  @AutoClose private final FaultyConnection connection = new FaultyConnection(vault);
  private final String name = "t" + ++tests;
  private final String method = "auth/" + name;
  private final String data = "kv/data/" + name;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("kv", "kv2");
  }

  private TestCommandLine cliIn(String namespace) {
    Map<String, String> variables = new HashMap<>(vault.variables());
    variables.put("VAULT_ADDR", "https://127.0.0.1:" + connection.address().getPort());
    variables.put("VAULT_NAMESPACE", namespace);
    variables.put("XDG_STATE_HOME", vault.file(name).toString());
    return new TestCommandLine(variables);
  }

  private Result repair(String command, String snapshot, String path) {
    return command.equals("undo")
        ? vault.undo(cliIn(""), snapshot, "--path", path, "--json")
        : vault.recover(cliIn(""), snapshot, path, "--overwrite", "--yes", "--json");
  }

  private String revertFile() throws IOException {
    try (Stream<Path> files = Files.walk(vault.file(name))) {
      return Files.readString(
          files.filter(file -> file.endsWith("revert.txt")).findFirst().orElseThrow());
    }
  }

  private static void put(String path, String value) {
    vault.write(path, "{'data':{'value':'%s'}}", value);
  }

  private static String get(String path) {
    return vault.read(path).getAsJsonObject("data").get("value").getAsString();
  }

  private void enableMethodWithManyRoles() {
    vault.enable(method, "approle");
    IntStream.range(0, 12).forEach(number -> vault.write(method + "/role/app" + number, "{}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void recreatedAuthMethodNamesItsRolesBeforeItIsMoved(String command) {
    enableMethodWithManyRoles();
    String from = vault.snapshot();
    vault.delete("sys/" + method);
    enableMethodWithManyRoles();
    String to = vault.snapshot();
    vault.write(method + "/role/payroll", "{}");

    Result blocked =
        command.equals("undo")
            ? vault.undo(from, to)
            : vault.recover(from, method + "/", "--whole");

    assertThat(blocked.assertExitCode(3).output())
        .containsSubsequence("may stop working", "role/payroll", "role/app0", "vault auth move");
  }

  @Test
  void authMethodThatWasRecreatedLaterLeadsToTheSameWarning() {
    vault.enable(method, "userpass");
    vault.write(method + "/users/old", "{'password':'old'}");
    String[] period = vault.around(() -> vault.delete("sys/" + method));
    vault.enable(method, "userpass");
    vault.write(method + "/users/newcomer", "{'password':'new'}");

    String conflict = vault.undo(period).assertExitCode(3).output();

    assertThat(conflict).doesNotContain("move or disable");
    assertThat(vault.paste(PrintedCommand.allIn(conflict).getFirst()).assertExitCode(3).output())
        .containsSubsequence("may stop working", "users/newcomer", "vault auth move");
  }

  @ParameterizedTest
  @CsvSource({"kv2, /data/, vault kv rollback", "kv1, /, vault-snapshot undo"})
  void revertFileListsWhatWasCreated(String type, String prefix, String step) throws IOException {
    vault.enable(name, type);
    Stream.of("production/db", "production/payments", "staging/db")
        .forEach(secret -> put(name + prefix + secret, secret));
    String staging = name + "/staging/";

    vault
        .recover(cliIn(""), vault.snapshot(), name + "/production/", "--to", staging, "--overwrite")
        .assertExitCode(0);

    assertThat(revertFile()).contains(step);
    assertThat(revertFile().lines().filter(line -> line.contains("stays")))
        .singleElement()
        .asString()
        .endsWith(": " + staging + "payments");
  }

  @Test
  void mountThatTheRevertMovesBackIsNotListedAsCreated() throws IOException {
    vault.enable(name, "kv1");
    put(name + "/old", "old");
    String snapshot = vault.snapshot();
    vault.delete("sys/mounts/" + name);
    vault.enable(name, "kv1");
    put(name + "/new", "new");

    repair("undo", snapshot, name + "/").assertExitCode(0);

    assertThat(revertFile()).contains("first move " + name + "/").doesNotContain("stays");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void writeThatTimedOutMayStillArrive(String command) throws IOException {
    put(data, "right");
    String snapshot = vault.snapshot();
    put(data, "wrong");
    connection.failAtGateway(504, false);

    Result result = repair(command, snapshot, "kv/" + name);

    assertThat(JsonPlan.of(result, 3).codes("kv/" + name))
        .contains(ItemProblem.STATE_UNKNOWN)
        .doesNotContain(ItemProblem.UNTOUCHED);
    assertThat(result.err()).contains("may still arrive").doesNotContain("may have overwritten");
    assertThat(revertFile()).contains("kv/" + name + " (version 2)");
  }

  @Test
  void groupWhoseCreationTimedOutIsNotCalledCreated() {
    String group = "identity/group/name/" + name;
    vault.write(group, "{'policies':'app'}");
    String snapshot = vault.snapshot();
    vault.delete(group);
    connection.failAtGateway(504, false);

    String result = repair("recover", snapshot, group).assertExitCode(3).output();

    assertThat(vault.has(group)).isFalse();
    assertThat(result).contains("may still arrive").doesNotContain("This run created");
  }

  /** The recovered value is one letter, so redacting it garbles Vault's error. */
  @ParameterizedTest
  @CsvSource({"recover, false", "recover, true", "undo, false"})
  void colleaguesVersionIsNotCalledPartlyWritten(String command, boolean isDeleted) {
    put(data, "e");
    String snapshot = vault.snapshot();
    put(data, "wrong");
    if (isDeleted) {
      vault.delete("kv/metadata/" + name);
    }
    connection.beforeWrite(data, () -> put(data, "colleague"));

    Result result = repair(command, snapshot, "kv/" + name);

    assertThat(JsonPlan.of(result, 3).codes("kv/" + name))
        .contains(ItemProblem.STATE_UNKNOWN)
        .doesNotContain(ItemProblem.PARTLY_WRITTEN, ItemProblem.RETRY_WITH_OVERWRITE);
    assertThat(result.err()).contains("Another version was written").doesNotContain("conflict");
    assertThat(get(data)).isEqualTo("colleague");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void mountThatDisablesExpiryAnnouncesNone(String command) {
    String snapshot = writeWithDisabledExpiry();
    put(name + "/data/db", "wrong");

    JsonPlan plan = JsonPlan.of(repair(command, snapshot, name + "/"), 0);

    assertThat(vault.read(name + "/data/db").toString()).contains("\"deletion_time\":\"\"");
    assertThat(plan.written()).containsExactly(name + "/db");
    assertThat(plan.codes(name + "/db")).doesNotContain(SideEffect.DELETED_AFTER);
  }

  @Test
  void deletedSecretWithDisabledExpiryIsUndeleted() {
    String snapshot = writeWithDisabledExpiry();
    vault.delete(name + "/data/db");

    vault.recover(snapshot, name + "/db", "--yes").assertExitCode(0);

    assertThat(vault.read(name + "/metadata/db", "current_version")).isEqualTo("1");
    assertThat(get(name + "/data/db")).isEqualTo("right");
    assertThat(vault.read(name + "/data/db").toString()).contains("\"deletion_time\":\"\"");
  }

  @Test
  void disablingExpiryAgainSavesTheValuesWrittenSince() {
    String before = writeWithDisabledExpiry();
    vault.write(name + "/config", "{'delete_version_after':'0s'}");
    put(name + "/data/db", "wrong");
    String after = vault.snapshot();
    put(name + "/data/db", "colleague");
    vault.write(name + "/metadata/later", "{'delete_version_after':'1h'}");
    put(name + "/data/later", "intended");

    vault.undo(cliIn(""), before, after, "--path", name + "/").assertExitCode(3);

    assertThat(get(name + "/data/db")).isEqualTo("colleague");
    assertThat(List.of("db", "later"))
        .map(secret -> vault.read(name + "/data/" + secret).toString())
        .allMatch(version -> version.contains("\"deletion_time\":\"\""));
  }

  private String writeWithDisabledExpiry() {
    vault.enable(name, "kv2");
    vault.write(name + "/config", "{'delete_version_after':'-1s'}");
    vault.write(name + "/metadata/db", "{'delete_version_after':'1h'}");
    put(name + "/data/db", "right");
    return vault.snapshot();
  }

  /** Returns a snapshot from before the namespace's secret {@code kv/db} was overwritten. */
  private String overwriteInNamespaceWithOwnKeys() {
    JsonObject seal = Json.of("seal", "seal \"shamir\" {\nshares = 1\nthreshold = 1\n}");
    JsonObject created = vault.admin().post("sys/namespaces/" + name, seal).data();
    String key = Json.textList(created, "key_shares").getFirst();
    vault.write("sys/namespaces/" + name + "/unseal", "{'key':'%s'}", key);
    vault.write(name + "/sys/mounts/kv", "{'type':'kv-v2'}");
    vault.awaitReadable(name + "/kv/config");
    put(name + "/kv/data/db", "right");
    String snapshot = vault.snapshot();
    put(name + "/kv/data/db", "wrong");
    return snapshot;
  }

  private Result recoverFirstVersion(String namespace, String path) {
    return vault.run(cliIn(namespace), List.of(), "recover", path, "--live-version", "1", "--yes");
  }

  @ParameterizedTest
  @CsvSource({"recover, false", "recover, true", "undo, false", "undo, true"})
  @Tag("openbao-only")
  void namespaceWithOwnKeysIsPointedToItsLiveVersions(String command, boolean isInVariable) {
    String snapshot = overwriteInNamespaceWithOwnKeys();
    String namespace = isInVariable ? name : "";
    String path = (isInVariable ? "" : name + "/") + "kv/db";

    Result refused =
        command.equals("undo")
            ? vault.undo(cliIn(namespace), snapshot)
            : vault.recover(cliIn(namespace), snapshot, path);

    assertThat(refused.exitCode()).isNotZero();
    assertThat(refused.out() + refused.err()).contains("--live-version");
    recoverFirstVersion(namespace, path).assertExitCode(0);
    assertThat(get(name + "/kv/data/db")).isEqualTo("right");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("openbao-only")
  void sealedNamespaceIsNamed(boolean isInVariable) {
    overwriteInNamespaceWithOwnKeys();
    vault.admin().post("sys/namespaces/" + name + "/seal");

    Result refused =
        isInVariable
            ? recoverFirstVersion(name, "kv/db")
            : recoverFirstVersion("", name + "/kv/db");

    assertThat(refused.assertExitCode(3).output())
        .contains("Unseal the namespace " + name)
        .doesNotContain("Unseal the node");
  }
}
