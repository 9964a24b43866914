package vaultsnapshot.cli.recover.plans;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;

/** A plan is saved and reviewed, the cluster lives on, and the plan is applied later. */
final class SavedPlanIT {
  @AutoClose private static OperatedCluster vault;
  private static int tests;

  private final String app = "secret/app" + ++tests + "/";
  private final String file = vault.file("plan" + tests + ".json").toString();

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("secret", "kv2");
    vault.enable("auth/approle", "approle");
  }

  private void put(String name, String password) {
    vault.write(app.replaceFirst("/", "/data/") + name, "{'data':{'password':'%s'}}", password);
  }

  private String get(String name) {
    return vault
        .read(app.replaceFirst("/", "/data/") + name)
        .getAsJsonObject("data")
        .get("password")
        .getAsString();
  }

  /** Overwrites two of three secrets, and saves the plan that reverts them. */
  private String savePlan(String command) {
    Stream.of("db", "mail", "api").forEach(name -> put(name, "right"));
    String snapshot = vault.snapshot();
    Stream.of("db", "mail").forEach(name -> put(name, "wrong"));
    (command.equals("undo")
            ? vault.undo(snapshot, "--path", app, "--out", file)
            : vault.recover(snapshot, app, "--overwrite", "--out", file))
        .assertExitCode(0);
    assertThat(get("db")).isEqualTo("wrong");
    return snapshot;
  }

  private Result apply(OperatedCluster cluster, String command) {
    return cluster.run(
        new TestCommandLine(cluster.variables()),
        List.of(),
        command,
        "--plan",
        file,
        "--json",
        "--yes",
        "--confirm",
        "127.0.0.1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void rotationDuringTheReviewStays(String command) {
    savePlan(command);
    put("api", "rotated");

    JsonPlan run = JsonPlan.of(apply(vault, command), 0);

    assertThat(run.written()).containsExactly(app + "db", app + "mail");
    assertThat(List.of(get("db"), get("api"))).containsExactly("right", "rotated");
    assertThat(JsonPlan.of(apply(vault, command), 0).changes()).as("a second run").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void newValueOfAListedSecretStopsEverything(String command) {
    savePlan(command);
    put("db", "rotated");

    Result result = apply(vault, command);

    assertThat(JsonPlan.of(result, 3).status()).isEqualTo("out-of-date");
    assertThat(result.err()).contains(app + "db").doesNotContain(app + "mail");
    assertThat(List.of(get("db"), get("mail"))).containsExactly("rotated", "wrong");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void itemThatIsAlreadyRightIsNoError(String command) {
    savePlan(command);
    put("db", "right");

    assertThat(JsonPlan.of(apply(vault, command), 0).written()).containsExactly(app + "mail");
  }

  @Test
  void listedChangeThatBecameAConflictStopsEverything() {
    vault.undo(savePlan("undo"), vault.snapshot(), "--out", file).assertExitCode(0);
    put("db", "rotated");

    assertThat(JsonPlan.of(apply(vault, "undo"), 3).codes(app + "db"))
        .contains(ItemProblem.CHANGED_SINCE_SAVED);
    assertThat(get("mail")).isEqualTo("wrong");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void unlistedDeletionCausesNoPause(String command) {
    String role = "auth/approle/role/" + command;
    String policy = "sys/policies/acl/" + command;
    vault.write(role, "{'token_ttl':60}");
    vault.write(policy, "{'policy':'# right'}");
    String snapshot = vault.snapshot();
    vault.delete(policy);
    (command.equals("undo")
            ? vault.undo(snapshot, "--out", file)
            : vault.recover(snapshot, role, policy, "--out", file))
        .assertExitCode(0);
    vault.delete(role);

    JsonPlan run = JsonPlan.of(apply(vault, command), 0);

    assertThat(run.written()).containsExactly(policy);
    assertThat(run.json().has("downtime")).isFalse();
    assertThat(vault.has(role)).isFalse();
  }

  @Test
  void pauseIsAppliedDespiteLoginsAndNewSecretIds() {
    vault.write("auth/approle/role/web", "{'token_ttl':60}");
    String member = vault.identity("entity", "ann", "{}");
    vault.identity("group", "dev", "{'member_entity_ids':'%s'}", member);
    String snapshot = vault.snapshot();
    vault.write("auth/approle/role/web", "{'token_ttl':3600}");
    vault.delete("identity/entity/name/ann");
    vault.undo(snapshot, "--out", file).assertExitCode(0);
    vault.logIn(
        "auth/approle/login",
        "{'role_id':'%s','secret_id':%s}",
        vault.read("auth/approle/role/web/role-id", "role_id"),
        vault.write("auth/approle/role/web/secret-id", "{}").get("secret_id"));

    assertThat(JsonPlan.of(apply(vault, "undo"), 0).flagged("pause"))
        .contains("identity/entity/name/ann");
    assertThat(vault.read("auth/approle/role/web", "token_ttl")).isEqualTo("60");
    assertThat(vault.read("identity/group/name/dev", "member_entity_ids")).isEqualTo(member);
  }

  @Test
  void membershipThatNowNeedsAnUnlistedEntityStopsEverything() {
    vault.identity(
        "group", "ops", "{'member_entity_ids':'%s'}", vault.identity("entity", "bob", "{}"));
    String snapshot = vault.snapshot();
    vault.write("identity/group/name/ops", "{'member_entity_ids':[]}");
    vault.undo(snapshot, "--out", file).assertExitCode(0);
    vault.delete("identity/entity/name/bob");

    assertThat(JsonPlan.of(apply(vault, "undo"), 3).codes("identity/group/name/ops"))
        .contains(ItemProblem.NEEDS_UNLISTED_CHANGE);
    assertThat(vault.has("identity/entity/name/bob")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void listedSecretWhoseMountIsGoneDoesNotCountAsDone(String command) {
    vault.enable(command, "kv1");
    vault.write(command + "/db", "{'password':'right'}");
    String snapshot = vault.snapshot();
    vault.delete(command + "/db");
    if (command.equals("undo")) {
      vault.undo(snapshot, "--out", file).assertExitCode(0);
      vault.delete("sys/mounts/undo");
    } else {
      vault.recover(snapshot, "recover/db", "--out", file).assertExitCode(0);
      vault.move("recover", "moved");
    }

    assertThat(JsonPlan.of(apply(vault, command), 3).codes(command + "/db"))
        .contains(ItemProblem.NEEDS_UNLISTED_CHANGE);
  }

  @Test
  void truncatedFileIsRejected() throws IOException {
    savePlan("undo");
    String text = Files.readString(Path.of(file));
    Files.writeString(Path.of(file), text.substring(0, text.length() / 2));

    Result result = apply(vault, "undo");

    assertThat(JsonPlan.of(result, 2).status()).isEqualTo("not-started");
    assertThat(result.err()).contains("truncated");
    assertThat(get("db")).isEqualTo("wrong");
  }

  @Test
  void planForAnotherClusterIsRejected() {
    savePlan("recover");
    try (OperatedCluster other = new OperatedCluster(1)) {
      assertThat(apply(other, "recover").assertExitCode(2).output()).contains("another cluster");
      assertThat(other.has("sys/mounts/secret")).isFalse();
    }
  }

  @Test
  void replacedSnapshotIsRejected() throws IOException {
    Path snapshot = Path.of(savePlan("recover"));
    assertThat(Files.readString(Path.of(file))).contains(Sha256.hex(Files.readAllBytes(snapshot)));
    Files.move(Path.of(vault.snapshot()), snapshot, StandardCopyOption.REPLACE_EXISTING);

    assertThat(apply(vault, "recover").assertExitCode(2).output()).contains("SHA-256 differs");
  }

  @Test
  void fileDoesNotConfirmItself() {
    savePlan("undo");

    assertThat(
            vault
                .run(new TestCommandLine(vault.variables()), List.of(), "undo", "--plan", file)
                .assertExitCode(2)
                .output())
        .contains("--confirm");
    assertThat(vault.undo("--plan", file, "--exclude", app).assertExitCode(2).output())
        .contains("can't be combined with --exclude");
    assertThat(get("db")).isEqualTo("wrong");
  }

  @Test
  void absentPathIsSkipped() {
    JsonPlan plan =
        JsonPlan.of(vault.recover(vault.snapshot(), app + "never", "--json", "--dry-run"), 3);

    assertThat(plan.skipped(Skip.Category.ABSENT)).containsExactly(app + "never");
    assertThat(plan.json().has("result")).isFalse();
  }
}
