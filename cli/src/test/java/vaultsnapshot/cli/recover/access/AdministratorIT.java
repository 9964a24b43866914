package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.pause.PauseProgress;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;

/** The operator has no root token, and gets all rights through a group. */
@Tag("both-products-weekly")
final class AdministratorIT {
  private static final String ALL = "create read update delete list sudo";
  private static final String ADMIN = rule("*", ALL);
  private static final String POLICIES = "sys/policies/acl/";

  @AutoClose private static OperatedCluster vault;
  private static String accessor;
  private static int tests;
  private final String name = "t" + ++tests;
  private final String policy = POLICIES + name;
  private final String other = policy + "-ops";
  private final String group = "identity/group/name/" + name;
  private final String secret = "kv/" + name;
  private String entity;
  private String token;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("kv", "kv2");
    accessor = vault.enable("auth/approle", "approle");
  }

  @BeforeEach
  void createAdministrator() {
    entity = vault.identity("entity", name, "{}");
    vault.alias(entity, accessor, name);
    put(policy, ADMIN);
    put(other, "# narrow");
    vault.write(group, "{'policies':'%s','member_entity_ids':'%s'}", name, entity);
    vault.write("kv/data/" + name, "{'data':{'a':'right'}}");
    token = logIn("auth/approle", "default");
  }

  private String logIn(String mount, String policies) {
    vault.write(
        mount + "/role/" + name,
        "{'role_id':'%s','bind_secret_id':false,'token_bound_cidrs':'127.0.0.0/8','token_policies':'%s'}",
        name,
        policies);
    return vault.logInForToken(mount + "/login", "{'role_id':'%s'}", name);
  }

  private void useNewToken(JsonObject settings) {
    token = vault.admin().withToken(token).createToken(settings);
  }

  private static String rule(String path, String capabilities) {
    return RequiredCapabilities.formatPolicy(Map.of(path, Set.of(capabilities.split(" "))));
  }

  private static void put(String path, String text) {
    vault.admin().post(path, Json.of("policy", text));
  }

  /** The paths are for {@code recover}. An undo reverts everything. */
  private Result run(String command, String snapshot, String... paths) {
    TestCommandLine cli = vault.withToken(token);
    return command.equals("undo")
        ? vault.undo(cli, snapshot, "--json")
        : vault.recover(
            cli,
            snapshot,
            Stream.concat(Stream.of(paths), Stream.of("--overwrite", "--json"))
                .toArray(String[]::new));
  }

  @ParameterizedTest
  @CsvSource({"undo,read", "recover,read", "undo,deny"})
  void ownGroupGetsItsFinalPoliciesInOneRequest(String command, String onEntities) {
    vault.write(group + "-ops", "{'policies':'%s-ops'}", name);
    String snapshot = vault.snapshot();
    put(other, ADMIN + rule("identity/entity/*", onEntities));
    put(policy, "# emptied");
    vault.write(group, "{'policies':'%s-ops'}", name);
    vault.write(group + "-ops", "{'policies':[]}");

    run(command, snapshot, policy, other, group, group + "-ops").assertExitCode(0);

    assertThat(vault.diff(snapshot)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "undo,kv/data/*,read",
    "recover,kv/data/*,read",
    "undo,identity/group/*,deny",
    "recover,identity/group/*,read",
    "undo,sys/policies/acl/web,deny",
    "recover,sys/policies/acl/web,read",
    "undo,sys/auth/*,read"
  })
  void narrowedPolicyPrecedesTheWriteThatNeedsIt(String command, String path, String left) {
    put(POLICIES + "web", "# right");
    vault.write(group + "-web", "{'policies':'web'}");
    String snapshot = vault.snapshot();
    put(policy, ADMIN + rule(path, left));
    put(POLICIES + "web", "# wrong");
    vault.write(group + "-web", "{'policies':[]}");
    vault.write("sys/auth/approle/tune", "{'max_lease_ttl':7200}");
    vault.delete("kv/metadata/" + name);

    run(
            command,
            snapshot,
            policy,
            POLICIES + "web",
            group + "-web",
            secret,
            "sys/auth/approle/tune")
        .assertExitCode(0);

    assertThat(vault.has("kv/data/" + name)).isTrue();
    assertThat(vault.read(policy, "policy")).isEqualTo(ADMIN);
    assertThat(Json.textList(vault.read(group + "-web"), "policies")).containsExactly("web");
  }

  @ParameterizedTest
  @ValueSource(strings = {"undo", "recover"})
  void certainLockoutIsRefusedBeforeTheFirstWrite(String command) {
    vault.write(group, "{'policies':[]}");
    String snapshot = vault.snapshot();
    put(other, ADMIN);
    vault.write(group, "{'policies':'%s-ops'}", name);
    vault.delete("kv/metadata/" + name);
    String damaged = vault.snapshot();

    JsonPlan result = JsonPlan.of(run(command, snapshot, other, group, secret), 3);

    assertThat(vault.diff(damaged)).isEmpty();
    assertThat(result.codes("auth/token/lookup-self"))
        .containsExactly(ItemProblem.TOKEN_LOCKED_OUT, ItemProblem.NEEDS_OTHER_TOKEN);
  }

  @ParameterizedTest
  @ValueSource(strings = {"undo", "recover"})
  void policyReturnsToAnotherGroupOfTheOperator(String command) {
    vault.write(group + "-ops", "{'policies':'%s-ops','member_entity_ids':'%s'}", name, entity);
    String snapshot = vault.snapshot();
    put(other, ADMIN);
    vault.write(group, "{'policies':'%s-ops'}", name);
    vault.write(group + "-ops", "{'policies':[]}");

    run(command, snapshot, other, group, group + "-ops").assertExitCode(0);

    assertThat(vault.diff(snapshot)).isEmpty();
  }

  /** Any order that keeps the operator's rights gives one of the groups the wrong text. */
  @Test
  void onlyPolicyIsNotBothRewrittenAndMoved() {
    vault.write(group + "-ops", "{'member_entity_ids':'%s'}", entity);
    String snapshot = vault.snapshot();
    put(policy, ADMIN + rule("hr/*", "deny"));
    vault.write(group, "{'policies':[]}");
    vault.write(group + "-ops", "{'policies':'%s'}", name);
    String damaged = vault.snapshot();

    JsonPlan refused = JsonPlan.of(run("undo", snapshot), 3);

    assertThat(refused.codes("auth/token/lookup-self")).contains(ItemProblem.TOKEN_LOCKED_OUT);
    assertThat(vault.diff(damaged)).isEmpty();
  }

  @Test
  void secretThatCouldNotBeComparedNeedsASecondRun() {
    String snapshot = vault.snapshot();
    put(policy, ADMIN + rule("kv/*", "deny"));
    vault.delete("kv/metadata/" + name);

    assertThat(
            vault
                .recover(vault.withToken(token), snapshot, policy, secret, "--overwrite")
                .assertExitCode(3)
                .output())
        .contains("failed with 403, run the command again");
    run("recover", snapshot, policy, secret).assertExitCode(0);

    assertThat(vault.has("kv/data/" + name)).isTrue();
  }

  @Test
  void planWarnsIfAGroupWouldGetADeletedPolicy() {
    String snapshot = vault.snapshot();
    put(other, ADMIN);
    vault.write(group, "{'policies':'%s-ops'}", name);
    vault.delete(policy);
    Note warning = PlanNotice.POLICIES_MISSING.noteAbout(new FullPath(policy));

    assertThat(JsonPlan.of(run("recover", snapshot, group, "--dry-run"), 0).notices())
        .contains(warning);
    assertThat(JsonPlan.of(run("recover", snapshot, group, policy), 0).notices())
        .doesNotContain(warning);
  }

  @Test
  void undoWarnsIfAGroupWouldGetAPolicyThatWasDeletedLater() {
    put(other, ADMIN);
    String[] incident = vault.around(() -> vault.write(group, "{'policies':'%s-ops'}", name));
    vault.delete(policy);

    Result undone = vault.undo(incident);

    assertThat(undone.assertExitCode(0).out()).contains("policies that don't exist");
    vault.follow(undone.out()).assertExitCode(0);
    assertThat(vault.admin().withToken(token).statusOf("sys/mounts")).hasValue(200);
  }

  @Test
  void generousUseLimitIsEnoughForARestore() {
    useNewToken(Json.of("num_uses", 1_000));

    vault
        .run(vault.withToken(token), List.of(), "restore", vault.snapshot(), "--dry-run")
        .assertExitCode(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void suggestedRulesLeadToATrueResult(boolean followsAdvice) {
    String held =
        rule("+/data/*", ALL)
            + rule("+/data/hr/*", "deny")
            + rule("auth/*", ALL)
            + rule("sys/mounts", "read");
    put(policy, held);
    String snapshot = vault.snapshot();
    vault.delete("kv/metadata/" + name);
    String advice = run("undo", snapshot).err();
    String rules =
        advice.lines().filter(line -> line.startsWith("  path ")).collect(Collectors.joining("\n"));

    if (followsAdvice) {
      assertThat(advice).contains("lift a deny", "token create -orphan");
      List<String> names =
          Pattern.compile("-policy=(\\S+)")
              .matcher(advice)
              .results()
              .map(match -> match.group(1))
              .toList();
      put(POLICIES + names.getFirst(), rules);
      useNewToken(Json.of("policies", names, "no_parent", true, "ttl", "1h"));
      run("undo", snapshot).assertExitCode(0);
    } else {
      put(policy, held + rules);
      assertThat(run("undo", snapshot).assertExitCode(3).output())
          .contains("after it had sent writes", "lost the permission to verify")
          .doesNotContain("not changed", "Nothing was changed");
    }
    assertThat(vault.has("kv/data/" + name)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"undo,true", "recover,true", "recover,false"})
  void authMethodMovesBackUnlessItIssuedAnAncestor(String command, boolean isAncestor) {
    String mount = "auth/" + name;
    vault.enable(mount, "approle");
    logIn(mount, name);
    String snapshot = vault.snapshot();
    vault.move(mount, mount + "-moved");
    if (isAncestor) {
      token = logIn(mount + "-moved", name);
    }
    useNewToken(Json.of());

    Result result = run(command, snapshot, mount + "/");

    assertThat(result.assertExitCode(isAncestor ? 3 : 0).output().contains("token-loses-mount"))
        .isEqualTo(isAncestor);
    assertThat(vault.has(mount + "-moved/role/" + name)).isEqualTo(isAncestor);
  }

  /** A line of {@code diff} asks only for the move, which needs no snapshot of the cluster. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void moveAloneNeedsAnOrphanToken(boolean isOrphan) throws IOException {
    String mount = "auth/" + name;
    vault.enable(mount, "approle");
    String snapshot = vault.snapshot();
    vault.move(mount, mount + "-moved");
    Path lines =
        Files.writeString(
            vault.file(name), vault.run(vault.withToken(token), List.of(), "diff", snapshot).out());
    if (!isOrphan) {
      useNewToken(Json.of());
    }

    JsonPlan result = JsonPlan.of(run("recover", snapshot, "--paths=" + lines), isOrphan ? 0 : 3);

    assertThat(result.codes(mount + "/").contains(ItemProblem.TOKEN_PARENT_UNKNOWN))
        .isEqualTo(!isOrphan);
    assertThat(vault.has("sys/" + mount)).isEqualTo(isOrphan);
  }

  @ParameterizedTest
  @CsvSource({"{num_uses:30},use limit", "{type:batch},batch token"})
  void restoreRefusesATokenThatCannotFinish(String settings, String reason) {
    useNewToken(json(settings));
    for (String option : List.of("--dry-run", "--confirm=127.0.0.1")) {
      assertThat(
              vault
                  .run(
                      vault.withToken(token),
                      List.of(),
                      "restore",
                      vault.snapshot(),
                      "--no-backup",
                      option)
                  .assertExitCode(3)
                  .output())
          .contains(reason);
    }
  }

  @ParameterizedTest
  @Tag("openbao-only")
  @ValueSource(
      strings = {
        "kv/data/*",
        "sys/quotas/config",
        "sys/quotas/rate-limit/*",
        "sys/storage/raft/snapshot"
      })
  void writeUnderAControlGroupAwaitsApproval(String path) {
    put(
        policy,
        ADMIN
            + """
            path "%s" {
              capabilities = ["create", "read", "update", "delete", "list"]
              control_group = {
                ttl = "1h"
                factor "second" {
                  controlled_capabilities = ["create", "update"]
                  identity {
                    group_names = ["approvers"]
                    approvals = 1
                  }
                }
              }
            }
            """
                .formatted(path));
    vault.write(group + "-ops", "{}");
    String snapshot = vault.snapshot();
    vault.delete(path.startsWith("kv/") ? "kv/metadata/" + name : group + "-ops");

    assertThat(run("undo", snapshot).assertExitCode(3).output())
        .contains("awaits approval")
        .doesNotContain("--allow-lost-writes", "end-pause --");
    assertThat(vault.admin().list("sys/quotas/rate-limit")).isEmpty();
  }

  @Test
  void changeAtThePromptIsNoticedBeforeThePause() {
    vault.write(group + "-ops", "{}");
    vault.write(group + "-gone", "{}");
    String snapshot = vault.snapshot();
    vault.write(group + "-ops", "{'policies':'wrong'}");
    vault.delete(group + "-gone");
    TestCommandLine cli = vault.withToken(token);
    cli.when("Downtime:", () -> vault.write(group + "-ops", "{'member_entity_ids':'%s'}", entity));

    assertThat(vault.undo(cli, snapshot).assertExitCode(3).output())
        .contains("has changed since the plan", "Nothing was changed")
        .doesNotContain(PauseProgress.stageMessage(RestoreStage.PAUSING));
  }

  @ParameterizedTest
  @CsvSource({"recover,0s,true", "undo,0s,true", "recover,1h,false"})
  void deletedSecretReturnsWithoutItsMaxVersions(String command, String lifetime, boolean returns) {
    put(policy, ADMIN + rule("kv/metadata/*", "read"));
    vault.write("kv/metadata/" + name, "{'max_versions':3,'delete_version_after':'%s'}", lifetime);
    String snapshot = vault.snapshot();
    vault.delete("kv/metadata/" + name);

    assertThat(JsonPlan.of(run(command, snapshot, secret), 3).codes(secret))
        .contains(returns ? ItemProblem.PARTLY_WRITTEN : ItemProblem.UNTOUCHED);
    assertThat(vault.has("kv/data/" + name)).isEqualTo(returns);
  }

  @Test
  @Tag("openbao-only")
  void expiredPolicyBlocksNothing() {
    vault.write(group + "-ops", "{'policies':'web'}");
    Instant end = Instant.now().plusSeconds(5);
    vault.write(other, "{'policy':'# temporary','expiration':'%s'}", end);
    String[] snapshots =
        vault.around(() -> {
          vault.delete(other);
          vault.write(group + "-ops", "{'policies':[]}");
        });
    Waiting.until("the expiration", Duration.ofMinutes(1), () -> Instant.now().isAfter(end));

    JsonPlan undone = JsonPlan.parse(vault.undo(snapshots[0], snapshots[1], "--json").out());
    vault.write(group + "-ops", "{'policies':[]}");
    JsonPlan recovered = JsonPlan.parse(run("recover", snapshots[0], other, group + "-ops").out());

    for (JsonPlan result : List.of(undone, recovered)) {
      assertThat(result.changes()).doesNotContainKey(other);
      assertThat(result.written()).containsExactly(group + "-ops");
    }
  }
}
