package vaultsnapshot.cli.recover.plans;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;

/** What a reviewer learns from {@code show} and {@code diff --patch}. */
@Tag("both-products-weekly")
final class ShownChangesIT {
  private static final String ROLE = "auth/kubernetes/role/web";

  @AutoClose private static OperatedCluster vault;
  private static String snapshot;
  private static Path file;

  @BeforeAll
  static void damage() {
    vault = new OperatedCluster(1);
    file = vault.file("plan.json");
    vault.enable("kv", "kv1");
    vault.enable("secret", "kv2");
    vault.enable("auth/kubernetes", "kubernetes");
    vault.write(
        ROLE,
        "{'bound_service_account_names':'web','bound_service_account_namespaces':'*','token_policies':'web'}");
    writeSecrets("{'host':'canary1','port':'canary2','user':'canary3','password':'canary4'}");
    snapshot = vault.snapshot();
    vault.delete(ROLE);
    writeSecrets("{'user':'canary3','password':'canary5','url':'canary6'}");
  }

  private static void writeSecrets(String fields) {
    vault.write("kv/db", fields);
    vault.write("secret/data/db", "{'data':" + fields + "}");
  }

  private static Result run(String... arguments) {
    return vault.run(new TestCommandLine(vault.variables()), List.of(), arguments);
  }

  private static String show(Result saving) {
    saving.assertExitCode(0);
    return run("show", file.toString()).assertExitCode(0).output();
  }

  @Test
  void showNamesTheSourceOfACopy() {
    assertThat(
            show(
                vault.recover(
                    snapshot,
                    "secret/db",
                    "--to=secret/scratch",
                    "--secret-version=1",
                    "--overwrite",
                    "--out=" + file)))
        .startsWith(
            "Command:  recover --secret-version 1 --overwrite\nCopies:   secret/db to secret/scratch\n");
  }

  @Test
  void showNamesTheOptionsOfAnUndo() {
    assertThat(
            show(
                vault.undo(
                    snapshot,
                    "--exact",
                    "--path=kv/",
                    "--path=secret/",
                    "--exclude=kv/db",
                    "--out=" + file)))
        .contains(
            "Command:  undo --exact", "Path:     kv/", "Path:     secret/", "Excludes: kv/db");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void bindingsOfACreatedRoleAreShownAndCannotBeHidden(String command) throws IOException {
    Result saving =
        command.equals("undo")
            ? vault.undo(snapshot, "--path=" + ROLE, "--out=" + file)
            : vault.recover(snapshot, ROLE, "--out=" + file);
    assertThat(show(saving))
        .contains("bound_service_account_names: +web", "bound_service_account_namespaces: +'*'");
    run(command, "--plan=" + file, "--dry-run").assertExitCode(0);

    JsonObject plan = Json.parseObject(Files.readString(file)).orElseThrow();
    Json.objects(plan, "changes")
        .getFirst()
        .getAsJsonArray("fields")
        .asList()
        .removeIf(field -> field.toString().contains("bound_"));
    Files.writeString(file, plan.toString());

    assertThat(JsonPlan.of(run(command, "--plan=" + file, "--dry-run", "--json"), 3).codes(ROLE))
        .contains(ItemProblem.CHANGED_SINCE_SAVED);
  }

  @Test
  void patchNamesTheChangedFieldsUnderEachPath() {
    String fields =
        "# - host (sensitive)|# ~ password (sensitive)|# - port (sensitive)|# + url (sensitive)";

    assertThat(String.join("|", vault.diff(snapshot, "--patch", "--path=kv", "--path=secret/db")))
        .containsSubsequence("~ kv/db", fields, "~ secret/db", fields)
        .doesNotContain(ROLE, "canary", "user");
    assertThat(run("diff", snapshot, "--patch", "--json").out())
        .contains("\"- host (sensitive)\"")
        .doesNotContain("canary");
  }

  @Test
  void mistypedPathIsNamedBesideOneWithChanges() {
    assertThat(run("diff", snapshot, "--path=kv", "--path=secert").err())
        .containsOnlyOnce("No changes found")
        .contains("under secert.");
  }
}
