package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;

/** {@code recover identity/} doesn't pause for OIDC items and MFA methods, but misses none. */
@Tag("both-products-weekly")
final class DeletedOidcAndMfaIT {
  private static final String KEY = "identity/oidc/key/signer";
  private static final String ROLE = "identity/oidc/role/app";
  private static final String SCOPE = "identity/oidc/scope/team";
  private static final String ENTITY = "identity/entity/name/ann";

  @AutoClose private static OperatedCluster vault;

  private String method;
  private String snapshot;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("auth/userpass", "userpass");
    vault.putPolicy("token", "path \"identity/oidc/token/*\" { capabilities = [\"read\"] }");
    vault.write("auth/userpass/users/bob", "{'password':'p','token_policies':'token'}");
  }

  @BeforeEach
  void takeASnapshot() {
    vault.identity("entity", "ann", "{}");
    vault.write(KEY, "{'algorithm':'ES256','allowed_client_ids':'*'}");
    vault.write(ROLE, "{'key':'signer'}");
    vault.write(SCOPE, "{}");
    method =
        "identity/mfa/method/"
            + vault
                .write("identity/mfa/method/totp", "{'issuer':'a'}")
                .get("method_id")
                .getAsString();
    snapshot = vault.snapshot();
  }

  private void deleteAll() {
    vault.delete(ROLE, KEY, SCOPE, method.replace("/method/", "/method/totp/"));
  }

  private static boolean issuesTokens() {
    return vault.mayRead(
        vault.logIn("auth/userpass/login/bob", "{'password':'p'}"), "identity/oidc/token/app");
  }

  @Test
  void printedCommandRecoversThem() {
    deleteAll();
    assertThat(issuesTokens()).isFalse();

    Result result = vault.recover(snapshot, "identity/").assertExitCode(3);

    assertThat(result.output()).contains(KEY, ROLE, SCOPE, method).doesNotContain("predates");
    vault
        .paste(PrintedCommand.allIn(result.out()).getFirst(), "--yes", "--confirm=127.0.0.1")
        .assertExitCode(0);
    assertThat(issuesTokens()).isTrue();
    assertThat(List.of(SCOPE, method)).allMatch(vault::has);
    vault.recover(snapshot, "identity/").assertExitCode(0);
  }

  @Test
  void otherItemsAreRecoveredAndAnExclusionAcceptsTheLoss() {
    deleteAll();
    vault.delete(ENTITY);

    JsonPlan plan = JsonPlan.of(vault.recover(snapshot, "identity/", "--yes", "--json"), 3);

    assertThat(plan.skipped(Category.FAILED)).containsExactlyInAnyOrder(KEY, ROLE, SCOPE, method);
    assertThat(vault.has(ENTITY)).isTrue();
    vault
        .recover(snapshot, "identity/", "--exclude", "identity/oidc/", "--exclude", method)
        .assertExitCode(0);
    assertThat(issuesTokens()).isFalse();
  }

  @Test
  void savedPlanKeepsTheFailure() {
    vault.delete(ROLE, ENTITY);
    String file = vault.file("plan.json").toString();
    vault.recover(snapshot, "identity/", "--out", file).assertExitCode(3);

    Result applied =
        vault.run(
            new TestCommandLine(vault.variables()),
            List.of(),
            "recover",
            "--plan",
            file,
            "--yes",
            "--json");

    assertThat(JsonPlan.of(applied, 3).skipped(Category.FAILED)).containsExactly(ROLE);
    assertThat(vault.has(ENTITY)).isTrue();
  }

  @Test
  void runThatDoesNotSelectThemOrPausesAnywayExitsWith0() {
    deleteAll();

    vault.recover(snapshot, "identity/entity/").assertExitCode(0);
    vault.recover(snapshot, "identity/", "--exact").assertExitCode(0);

    assertThat(issuesTokens()).isTrue();
  }

  @Test
  void tokenThatCannotListThemIsOnlyTold() {
    deleteAll();
    vault.delete(ENTITY);
    vault.putPolicy(
        "people",
        String.join(
            "\n",
            Stream.of("identity/entity*", "identity/group*", "identity/lookup/*")
                .map(
                    "path \"%s\" { capabilities = [\"create\", \"read\", \"update\", \"list\"] }"
                        ::formatted)
                .toList()));
    TestCommandLine cli = vault.withToken(vault.logInWithPolicy("people"));

    Result result = vault.recover(cli, snapshot, "identity/", "--yes").assertExitCode(0);

    assertThat(vault.has(ENTITY)).isTrue();
    assertThat(result.out()).contains("identity/oidc/role/", "your token can't list");
    assertThat(vault.recover(cli, snapshot, "identity/").assertExitCode(0).output())
        .contains("your token can't list")
        .doesNotContain("the damage predates");
  }
}
