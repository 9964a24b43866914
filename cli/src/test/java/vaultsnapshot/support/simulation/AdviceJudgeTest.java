package vaultsnapshot.support.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;

/** Gives the judge advice that is wrong in one way each. */
final class AdviceJudgeTest {
  private static final String UNDO = "vault-snapshot undo a b";

  private static JsonObject plan(int snapshots, String action, String... paths) {
    return Json.of(
        "cluster",
        Json.of("namespace", "team"),
        "snapshots",
        List.of(Json.of("location", "a"), Json.of("location", "b")).subList(0, snapshots),
        "changes",
        Stream.of(paths).map(path -> Json.of("path", path, "action", action)).toList());
  }

  private static List<String> judge(String item, String command, JsonObject second) {
    JsonObject first = plan(2, "create", "kv/new");
    first
        .asMap()
        .putAll(
            Json.of(
                    "skipped",
                    List.of(
                        Json.of(
                            "path",
                            item,
                            "category",
                            "failed",
                            "reason",
                            "needs-overwrite",
                            "message",
                            "Run:\n  " + command)))
                .asMap());
    return judge(first, "", second, 0);
  }

  private static List<String> judge(
      JsonObject first, String screen, JsonObject second, int exitCode) {
    return new AdviceJudge(
            new JsonPlan(first),
            screen,
            Map.of("sys/quotas/own", "kv/", "sys/quotas/other", "pki/"),
            _ -> new Result(exitCode, second.toString(), ""))
        .findFaults();
  }

  private static void assertFault(List<String> faults, String fault) {
    assertThat(faults).singleElement().asString().contains("[" + fault + "]");
  }

  @Test
  void rightAdvicePasses() {
    assertThat(judge("kv/", UNDO, plan(2, "create", "kv/new", "sys/quotas/own"))).isEmpty();
  }

  @Test
  void adviceMayOnlyLackARestrictionThatTheFirstPlanWouldBringBack() {
    assertThat(judge("kv/", UNDO, planThatLacks("kv/new"))).isEmpty();
    assertFault(judge("kv/", UNDO, planThatLacks("kv/other")), "changes none of its paths");
  }

  private static JsonObject planThatLacks(String restriction) {
    JsonObject skip =
        Json.of(
            "path",
            "kv/",
            "category",
            "failed",
            "reason",
            "restriction-missing",
            "paths",
            List.of(restriction));
    JsonObject plan = plan(2, "create");
    plan.asMap().putAll(Json.of("skipped", List.of(skip)).asMap());
    return plan;
  }

  @Test
  void createThatBecomesAReplace() {
    assertFault(
        judge("kv/", UNDO, plan(2, "replace", "kv/new")), "replaces kv/new instead of creating it");
  }

  @Test
  void droppedEndBehindAVariable() {
    assertFault(
        judge("kv/", "VAULT_NAMESPACE=team vault-snapshot undo a", plan(1, "create", "kv/new")),
        "drops the end of the period");
  }

  @Test
  void copyThatOverwritesTheOriginal() {
    assertFault(
        judge(
            "kv/key",
            "vault-snapshot recover kv/key --to kv/key-recovered",
            plan(1, "update", "kv/key")),
        "overwrites kv/key with a copy");
  }

  @Test
  void unrelatedQuota() {
    assertFault(
        judge("kv/", UNDO, plan(2, "create", "kv/new", "sys/quotas/other")),
        "also changes sys/quotas/other");
  }

  @Test
  void refusalThatIsRefusedInTurn() {
    JsonObject refused = plan(2, "create", "kv/new");
    refused.add("error", Json.of("message", "Run:\n  " + UNDO));
    assertFault(judge(refused, "", plan(2, "create", "kv/new"), 2), "is refused");
  }

  @Test
  void commandOnTheScreenThatLosesItsNamespace() {
    JsonObject second = plan(2, "create", "kv/new");
    second.add("cluster", Json.of("namespace", ""));
    assertFault(judge(plan(2, "create", "kv/new"), "  " + UNDO, second, 0), "has another target");
  }
}
