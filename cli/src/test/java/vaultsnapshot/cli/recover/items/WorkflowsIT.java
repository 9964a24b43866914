package vaultsnapshot.cli.recover.items;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.OperatedCluster;

/** OpenBao's workflows, which it stores outside all engines. */
final class WorkflowsIT {
  private static final String FOLDER = "sys/workflows/manage/";
  private static final String TEXT =
      "flow \"check\" {\n request \"status\" {\n operation = \"read\"\n path = \"sys/%s\"\n }\n}";

  @AutoClose private static final OperatedCluster VAULT = new OperatedCluster(1);

  private static void write(String path, String reads, Object... more) {
    JsonObject body = Json.of(more);
    body.addProperty("workflow", TEXT.formatted(reads));
    VAULT.admin().post(path, body);
  }

  private static JsonObject read(String path) {
    JsonObject workflow = VAULT.read(path);
    workflow.remove("version");
    return workflow;
  }

  @Test
  void deletedWorkflowComesBackWithoutAPauseAndRuns() {
    String path = FOLDER + "team/deleted";
    write(path, "mounts", "description", "for the team", "allow_unauthenticated", true);
    JsonObject before = read(path);
    String snapshot = VAULT.snapshot();
    VAULT.delete(path);

    JsonPlan plan = JsonPlan.of(VAULT.recover(snapshot, FOLDER + "Team/Deleted", "--json"), 0);
    assertThat(plan.codes(path)).contains(SideEffect.UNAUTHENTICATED);
    assertThat(plan.written()).containsExactly(path);
    assertThat(plan.flagged("pause")).isEmpty();

    assertThat(read(path)).isEqualTo(before);
    assertThat(VAULT.admin().post("sys/workflows/execute/team/deleted").isSuccess()).isTrue();
  }

  @Test
  void changedWorkflowNeedsOverwrite() {
    String path = FOLDER + "changed";
    write(path, "mounts", "cas_required", true, "cas", -1);
    JsonObject before = read(path);
    String snapshot = VAULT.snapshot();
    write(path, "auth", "cas", 1, "description", "new", "allow_unauthenticated", true);

    assertThat(
            JsonPlan.of(VAULT.recover(snapshot, "sys/workflows/", "--json"), 0)
                .skipped(Category.KEPT))
        .containsExactly(path);
    assertThat(read(path)).isNotEqualTo(before);

    VAULT.recover(snapshot, "sys/workflows/", "--overwrite").assertExitCode(0);
    assertThat(read(path)).isEqualTo(before);
  }

  @Test
  void diffShowsThePathsOfTheApiButNoText() {
    Stream.of("gone", "edited", "same").forEach(name -> write(FOLDER + name, "mounts"));
    String snapshot = VAULT.snapshot();
    VAULT.delete(FOLDER + "gone");
    write(FOLDER + "edited", "auth", "allow_unauthenticated", true);
    write(FOLDER + "same", "mounts");

    assertThat(VAULT.diff(snapshot))
        .containsExactly(
            "~ " + FOLDER + "edited workflow, allow_unauthenticated false -> true",
            "- " + FOLDER + "gone");
  }

  @Test
  void undoKeepsLaterWorkAlsoInANamespace() {
    VAULT.write("sys/namespaces/team", "{}");
    List<String> paths = List.of(FOLDER + "lost", "team/" + FOLDER + "lost", FOLDER + "broken");
    paths.forEach(path -> write(path, "mounts"));
    write(FOLDER + "later", "mounts");
    List<JsonObject> before = paths.stream().map(WorkflowsIT::read).toList();
    String from = VAULT.snapshot();
    VAULT.delete(paths.get(0), paths.get(1));
    write(paths.get(2), "auth");
    write(FOLDER + "later", "auth");
    String to = VAULT.snapshot();
    write(FOLDER + "later", "policy");

    JsonPlan plan = JsonPlan.of(VAULT.undo(from, to, "--json"), 3);
    assertThat(plan.skipped(Category.CONFLICT)).containsExactly(FOLDER + "later");
    assertThat(plan.flagged("pause")).isEmpty();

    assertThat(paths.stream().map(WorkflowsIT::read)).isEqualTo(before);
    assertThat(VAULT.read(FOLDER + "later", "workflow")).contains("sys/policy");
  }

  @Test
  void pathThatRunsAWorkflowGetsASuggestion() {
    write(FOLDER + "nightly", "mounts");

    assertThat(
            VAULT
                .recover(VAULT.snapshot(), "sys/workflows/execute/nightly")
                .assertExitCode(3)
                .output())
        .contains("Did you mean " + FOLDER + "nightly?");
  }
}
