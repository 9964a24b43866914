package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.snapshot.names.PolicyName;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.OperatedCluster;

/** Both commands revert roles through the API. {@code EachFieldIT} compares the stored records. */
@Tag("both-products")
final class RolesWithoutPauseIT {
  private static final String WEB = "auth/approle/role/web";
  private static final String ANN = "auth/userpass/users/ann";
  private static final String POD = "auth/kubernetes/role/pod";
  private static final String CI = "auth/token/roles/ci";

  @AutoClose private static OperatedCluster vault;
  private String snapshot;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    Stream.of("approle", "userpass", "kubernetes")
        .forEach(type -> vault.enable("auth/" + type, type));
  }

  @BeforeEach
  void changeARole() {
    vault.write("sys/auth/kubernetes/tune", "{'max_lease_ttl':'9h'}");
    vault.write(WEB, "{'token_policies':'web', 'token_ttl':60}");
    vault.write(ANN, "{'password':'right', 'policies':'dev'}");
    vault.write(
        POD,
        "{'bound_service_account_names':'a', 'bound_service_account_namespaces':'b', 'token_period':'2h'}");
    vault.write(CI, "{'allowed_policies':'ci'}");
    snapshot = vault.snapshot();
    vault.write(WEB, "{'token_policies':'admin', 'token_ttl':99}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void clientsSeeNoErrorAndKeepTheirCredentials(String command) {
    vault.write(ANN, "{'token_policies':'admin'}");
    vault.delete(POD, CI);
    String secretId = vault.write(WEB + "/secret-id", "{}").get("secret_id").getAsString();
    for (int i = 0; i < 6; i++) {
      vault
          .admin()
          .withToken("")
          .call(
              "POST", "auth/userpass/login/ann", Optional.of(Json.of("password", "locks her out")));
    }

    CompletableFuture<Result> running = CompletableFuture.supplyAsync(() -> run(command, "--json"));
    while (!running.isDone()) {
      assertThat(vault.admin().statusOf(WEB)).contains(200);
      LockSupport.parkNanos(10_000_000);
    }

    JsonPlan plan = JsonPlan.of(running.join(), 0);
    assertThat(plan.flagged("pause")).isEmpty();
    assertThat(plan.written()).containsExactlyInAnyOrder(WEB, ANN, POD, CI);
    assertThat(JsonPlan.of(run(command, "--json"), 0).changes()).isEmpty();
    assertThat(
            Json.textList(
                vault.logIn(
                    "auth/approle/login",
                    "{'role_id':'%s', 'secret_id':'%s'}",
                    vault.read(WEB + "/role-id", "role_id"),
                    secretId),
                "policies"))
        .containsExactly("default", "web");
    assertThat(
            Json.textList(
                vault.logIn("auth/userpass/login/ann", "{'password':'right'}"), "policies"))
        .containsExactly("default", "dev");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void exactOrAnotherItemKeepsThePause(String command) {
    assertThat(JsonPlan.of(run(command, "--json --dry-run --exact"), 0).flagged("pause"))
        .containsExactly(WEB);
    vault.delete(ANN);
    assertThat(JsonPlan.of(run(command, "--json --dry-run"), 0).flagged("pause"))
        .containsExactly(WEB, ANN);
  }

  /** No server here has that version, so a proxy changes each write as it would. */
  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void roleThatOpenBao274RewritesIsRepairedOnce(String command) {
    vault.write(WEB, "{'token_policies':'Web,web,Base'}");
    vault.write(WEB, "{'period':60}");
    vault.write(ANN, "{'policies':'dev', 'ttl':60, 'max_ttl':90, 'bound_cidrs':'127.0.0.0/8'}");
    snapshot = vault.snapshot();
    vault.write(WEB, "{'token_policies':'admin', 'token_period':99}");
    vault.write(ANN, "{'token_policies':'admin', 'token_ttl':70}");

    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.editWrites("auth/", RolesWithoutPauseIT::canonicalize);

      JsonPlan plan = JsonPlan.of(run(connection.cli(), command, "--json"), 0);

      assertThat(plan.flagged("pause")).isEmpty();
      assertThat(plan.written()).containsExactlyInAnyOrder(WEB, ANN);
      assertThat(JsonPlan.of(run(connection.cli(), command, "--json"), 0).changes()).isEmpty();
    } finally {
      vault.write(WEB, "{'token_period':0}");
    }
    JsonObject login = vault.logIn("auth/userpass/login/ann", "{'password':'right'}");
    assertThat(Json.textList(login, "policies")).containsExactly("default", "dev");
    assertThat(login.get("lease_duration").getAsInt()).isEqualTo(60);
    assertThat(Json.textList(vault.read(WEB), "token_policies")).containsExactly("base", "web");
  }

  private static void canonicalize(JsonObject role) {
    for (String field : List.copyOf(role.keySet())) {
      if (role.has("token_" + field)) {
        role.remove(field);
      }
    }
    JsonArray policies = new JsonArray();
    PolicyName.setOf(Json.textList(role, "token_policies"))
        .forEach(policy -> policies.add(policy.text()));
    role.add("token_policies", policies);
  }

  @Test
  void periodAboveTheMountsMaximumKeepsThePause() {
    vault.delete(POD);
    vault.write("sys/auth/kubernetes/tune", "{'max_lease_ttl':'1h'}");

    assertThat(JsonPlan.of(run("recover", "--json --dry-run"), 0).flagged("pause")).contains(POD);
  }

  @Test
  void tokenThatCannotWriteTheRoleKeepsThePause() {
    vault.putPolicy(
        "operator",
        "path \"sys/*\" { capabilities = [\"create\", \"read\", \"update\", \"delete\", \"list\", \"sudo\"] }");
    String token = vault.admin().createTokenWithPolicy("operator");

    assertThat(
            JsonPlan.of(run(vault.withToken(token), "undo", "--json --dry-run"), 0)
                .flagged("pause"))
        .contains(WEB);
  }

  /** Token roles are the case to try, because every cluster has their mount. */
  @Test
  @Tag("openbao-only")
  void anotherClusterGetsNoRole() {
    try (OperatedCluster other = new OperatedCluster(1)) {
      Result result =
          vault.run(
              new TestCommandLine(other.variables()),
              other.keys(),
              "recover",
              CI,
              "--snapshot",
              snapshot,
              "--confirm",
              "127.0.0.1",
              "--yes");

      assertThat(result.assertExitCode(3).output()).contains("another cluster");
      assertThat(other.has(CI)).isFalse();
    }
  }

  @Test
  void yesDoesNotReplaceTheHostName() {
    vault
        .run(
            new TestCommandLine(vault.variables()),
            List.of(),
            "recover",
            WEB,
            "--snapshot",
            snapshot,
            "--overwrite",
            "--yes")
        .assertExitCode(2);

    assertThat(vault.read(WEB, "token_ttl")).isEqualTo("99");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'token_num_uses':7}", "{'role_id':'another'}"})
  void roleThatChangesAfterThePlanIsNotWritten(String change) {
    run(afterPlan(() -> vault.write(WEB, change)), "recover", "").assertExitCode(3);

    assertThat(vault.read(WEB, "token_ttl")).isEqualTo("99");
  }

  @Test
  void mountThatIsReplacedAfterThePlanGetsNoRole() {
    vault.delete(POD);
    TestCommandLine cli =
        afterPlan(() -> {
          vault.delete("sys/auth/kubernetes");
          vault.enable("auth/kubernetes", "kubernetes");
        });

    run(cli, "recover", "").assertExitCode(3);
    assertThat(vault.has(POD)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void rejectedWriteIsReportedAndTheOthersContinue(String command) {
    vault.delete(POD);
    TestCommandLine cli =
        afterPlan(() -> vault.write("sys/auth/kubernetes/tune", "{'max_lease_ttl':'1h'}"));

    assertThat(run(cli, command, "").assertExitCode(3).output())
        .contains("maximum lease TTL", "--exact");
    assertThat(vault.read(WEB, "token_ttl")).isEqualTo("60");
  }

  @Test
  @Tag("openbao-only")
  void rolesInANamespaceNeedNoPause() {
    vault.write("sys/namespaces/team", "{}");
    vault.write("team/sys/auth/approle", "{'type':'approle'}");
    List<String> roles = List.of("team/" + WEB, "team/" + CI);
    roles.forEach(role -> vault.write(role, "{'token_period':60}"));
    snapshot = vault.snapshot();
    roles.forEach(role -> vault.write(role, "{'token_period':99}"));

    assertThat(JsonPlan.of(run("undo", "--json"), 0).flagged("pause")).isEmpty();
    assertThat(roles).allMatch(role -> vault.read(role, "token_period").equals("60"));
  }

  private static TestCommandLine afterPlan(Runnable action) {
    TestCommandLine cli = new TestCommandLine(vault.variables());
    cli.when("Plan: ", action);
    return cli;
  }

  private Result run(String command, String options) {
    return run(new TestCommandLine(vault.variables()), command, options);
  }

  /** Standard input has only the keys, as in a script that was written for a pause. */
  private Result run(TestCommandLine cli, String command, String options) {
    String selection =
        command.equals("undo")
            ? snapshot
            : String.join(" ", WEB, ANN, POD, CI, "--overwrite --snapshot", snapshot);
    return vault.run(
        cli,
        List.of(),
        String.join(" ", command, selection, "--confirm 127.0.0.1", options).split(" "));
  }
}
