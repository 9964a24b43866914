package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.operator.OperatedCluster;

/** An item is recreated, and one of its policies, which has no deny rule, was deleted too. */
@Tag("both-products-weekly")
final class MissingPoliciesIT {
  private static final String POLICY = "sys/policies/acl/shop";
  private static final String ROLE = "auth/approle/role/shop";
  private static final String USER = "auth/userpass/users/shop";
  private static final String ENTITY = "identity/entity/name/shop";
  private static final String GROUP = "identity/group/name/shop";
  private static final String WARNING = "policies that don't exist: " + POLICY + ".";

  @AutoClose private static OperatedCluster vault;
  private static String[] incident;

  @BeforeAll
  static void deleteTheHolders() {
    vault = new OperatedCluster(1);
    vault.enable("auth/approle", "approle");
    vault.enable("auth/userpass", "userpass");
    vault.putPolicy("shop", "path \"kv/*\" { capabilities = [\"read\"] }");
    vault.putPolicy("kept", "#");
    String policies = "Shop,kept,never-existed";
    vault.write(ROLE, "{'token_policies':'%s'}", policies);
    vault.write(USER, "{'password':'p','token_policies':'%s'}", policies);
    vault.write(ENTITY, "{'policies':'%s'}", policies);
    vault.write(GROUP, "{'policies':'%s'}", policies);
    incident = vault.around(() -> vault.delete(ROLE, USER, ENTITY, GROUP));
  }

  @BeforeEach
  void deleteThePolicy() {
    vault.delete(POLICY, GROUP);
  }

  private static List<FullPath> missingIn(Result run) {
    return JsonPlan.of(run, 0).notices().stream()
        .filter(note -> note.is(PlanNotice.POLICIES_MISSING))
        .map(Note::paths)
        .flatMap(List::stream)
        .toList();
  }

  private static Result dryRun(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--dry-run", "--json"));
    return vault.recover(incident[0], all.toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {ROLE, USER, ENTITY, GROUP})
  void planNamesOnlyTheMissingPolicyThatTheSnapshotHas(String item) {
    assertThat(missingIn(dryRun(item))).containsExactly(new FullPath(POLICY));
  }

  @Test
  void undoNamesItInThePlanAndTheResult() {
    Result run = vault.undo(incident[0], incident[1], "--path", GROUP).assertExitCode(0);

    assertThat(run.out()).containsSubsequence(WARNING, "Plan:", WARNING, "Undone.");
  }

  @Test
  void resultRepeatsTheWarningWithACommandThatRecoversThePolicy() {
    Result run = vault.recover(incident[0], GROUP).assertExitCode(0);
    assertThat(run.out())
        .containsSubsequence(WARNING, "less or more access", "on purpose", "Plan:", WARNING);
    assertThat(vault.has(POLICY)).isFalse();

    PrintedCommand command =
        PrintedCommand.allIn(run.out().substring(run.out().lastIndexOf(WARNING))).getFirst();
    Result repair = vault.paste(command, "--yes").assertExitCode(0);

    assertThat(vault.has(POLICY)).isTrue();
    assertThat(repair.out()).doesNotContain(WARNING);
  }

  @Test
  void policyThatIsRecoveredTooIsNeitherMissingNorCalledUnattached() {
    Result run = vault.recover(incident[0], ROLE, POLICY, "--dry-run").assertExitCode(0);

    assertThat(run.out()).contains("+ " + POLICY).doesNotContain(WARNING, "attached to no role");
  }

  @Test
  void excludedPolicyIsOmitted() {
    assertThat(missingIn(dryRun(GROUP, "sys/policies/acl/", "--exclude", POLICY))).isEmpty();
  }

  @Test
  void unreadablePolicyIsOmitted() {
    vault.putPolicy(
        "operator",
        "path \"identity/*\" { capabilities = [\"create\", \"read\", \"update\", \"list\"] }");
    String token = vault.admin().createToken(Json.of("policies", List.of("operator")));

    Result run = vault.recover(vault.withToken(token), incident[0], GROUP, "--dry-run", "--json");

    assertThat(missingIn(run)).isEmpty();
  }
}
