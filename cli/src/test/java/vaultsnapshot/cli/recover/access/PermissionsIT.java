package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.operator.OperatedCluster;

/** Runs each command with exactly its documented policy, or with the one that the CLI prints. */
@Tag("both-products-weekly")
final class PermissionsIT {
  private static final String USER = "auth/userpass/users/ann";
  private static final String TYPICAL_ADMIN =
      Stream.of("auth/*", "sys/auth*", "sys/mounts*", "sys/policies/acl*", "secret/*")
          .map(
              "path \"%s\" { capabilities = [\"create\", \"read\", \"update\", \"delete\", \"list\", \"sudo\"] }\n"
                  ::formatted)
          .collect(Collectors.joining());
  @AutoClose private static OperatedCluster vault;
  private static int policies;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("secret", "kv2");
    vault.enable("auth/userpass", "userpass");
    vault.write("sys/quotas/rate-limit/secret", "{'path':'secret/','rate':1000}");
  }

  @BeforeEach
  void createUser() {
    vault.write(USER, "{'password':'right'}");
  }

  private static TestCommandLine with(String policy) {
    String name = "operator" + ++policies;
    vault.admin().post("sys/policies/acl/" + name, Json.of("policy", policy));
    return vault.withToken(vault.admin().createTokenWithPolicy(name));
  }

  private static TestCommandLine with(RequiredCapabilities task, String... mounts) {
    return with(RequiredCapabilities.formatPolicy(task.rules(List.of(mounts))));
  }

  private static void assertNothingIsMissing(Result result) {
    // The autopilot of a test's Vault is idle. AutopilotTickIT checks that permission.
    assertThat(
            result
                .assertExitCode(0)
                .output()
                .replace(RestoreStageTexts.NO_DEADLOCK_GUARD_WARNING, ""))
        .doesNotContainIgnoringCase(
            "your token can't", "token lacks", "permission denied", "Couldn't", "403 ");
    vault.logIn("auth/userpass/login/ann", "{'password':'right'}");
  }

  /** Runs a command without keys, and returns the policy that it asks for. */
  private static String printedPolicy(String held, String... arguments) {
    TestCommandLine cli = with(held);
    assertThat(cli.run(List.of(), arguments)).as(cli::err).isEqualTo(3);
    assertThat(cli.err()).contains("Add these rules");
    return rulesIn(cli);
  }

  private static String rulesIn(TestCommandLine cli) {
    return cli.err()
        .lines()
        .filter(line -> line.startsWith("  path "))
        .collect(Collectors.joining("\n"));
  }

  @Test
  void firstPolicyOfTheManualRecoversKvSecrets() throws IOException {
    List<String> names = List.of("overwritten", "deleted", "purged");
    names.forEach(name -> vault.putSecret(name, "right"));
    String snapshot = vault.snapshot();
    vault.putSecret("overwritten", "wrong");
    vault.delete("secret/data/deleted", "secret/metadata/purged");
    String policy =
        Page.read("docs/reference/policies.md").section("`recover` a KV secret").blocks("hcl");

    names.forEach(
        name -> assertNothingIsMissing(vault.recover(with(policy), snapshot, "secret/" + name)));

    assertThat(names).extracting(vault::getSecret).containsOnly("right");
  }

  @Test
  void printedPolicyIsEnoughToRecoverAUser() {
    String snapshot = vault.snapshot();
    vault.delete(USER);

    String printed = printedPolicy(TYPICAL_ADMIN, "recover", USER, "--snapshot", snapshot);

    assertNothingIsMissing(vault.recover(with(TYPICAL_ADMIN + printed), snapshot, USER));
  }

  @ParameterizedTest
  @ValueSource(strings = {"diff", "undo", "restore"})
  void printedRuleKeepsWhatABroaderOneAllows(String command) {
    assertThat(
            printedPolicy(
                "path \"sys/storage/*\" { capabilities = [\"delete\"] }",
                command,
                vault.snapshot()))
        .containsPattern("raft/snapshot\" .*\"read\".*\"delete\"");
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void rulesForAnInvisibleMountComeBeforeTheKeys(boolean isAdmin, boolean isDisabled) {
    String mount = "team" + policies;
    String held = isAdmin ? TYPICAL_ADMIN : "# nothing\n";
    vault.enable(mount, "kv2");
    vault.write(mount + "/data/a", "{'data':{'a':'b'}}");
    String snapshot = vault.snapshot();
    vault.delete(isDisabled ? "sys/mounts/" + mount : mount + "/metadata/a");
    TestCommandLine withoutKeys = with(held);

    withoutKeys.run(List.of(), "recover", mount + "/a", "--snapshot", snapshot);

    assertNothingIsMissing(
        vault.recover(with(held + rulesIn(withoutKeys)), snapshot, mount + "/a"));
    assertThat(vault.has(mount + "/data/a")).isTrue();
  }

  @Test
  void enabledMountThatTheTokenCantUseIsNotCalledUntouched() {
    vault.enable("hidden", "kv");
    vault.write("hidden/a", "{'a':'b'}");
    String snapshot = vault.snapshot();
    vault.delete("sys/mounts/hidden");

    JsonPlan result =
        JsonPlan.of(vault.recover(with(TYPICAL_ADMIN), snapshot, "hidden/a", "--json"), 3);

    assertThat(vault.read("sys/mounts").has("hidden/")).isTrue();
    assertThat(result.codes("hidden/")).doesNotContain(ItemProblem.UNTOUCHED);
  }

  @Test
  void undoWithoutAPauseNeedsNoPermissionToRestore() {
    TestCommandLine cli =
        with(TYPICAL_ADMIN + "path \"sys/*\" { capabilities = [\"read\", \"list\"] }");
    vault.write("secret/data/kept", "{'data':{'a':'b'}}");

    vault.undo(cli, vault.around(() -> vault.delete("secret/metadata/kept"))).assertExitCode(0);
  }

  @Test
  void certRoleIsRecreatedWithUpdateAlone() {
    String role = "auth/cert/certs/web";
    vault.enable("auth/cert", "cert");
    vault.admin().post(role, Json.of("certificate", vault.cluster().ca().pem()));
    String snapshot = vault.snapshot();
    vault.delete(role);
    Map<String, Set<String>> rules = RequiredCapabilities.PAUSE.rules(List.of());
    rules.put(role, Set.of("read", "update"));

    JsonPlan result =
        JsonPlan.of(
            vault.recover(with(RequiredCapabilities.formatPolicy(rules)), snapshot, role, "--json"),
            0);

    assertThat(result.flagged("pause")).isEmpty();
    assertThat(vault.has(role)).isTrue();
  }

  @Test
  void diff() {
    assertNothingIsMissing(
        vault.run(with(RequiredCapabilities.DIFF), List.of(), "diff", vault.snapshot()));
  }

  @Test
  void pause() {
    String snapshot = vault.snapshot();
    vault.delete("sys/auth/userpass");

    assertNothingIsMissing(
        vault.recover(
            with(RequiredCapabilities.PAUSE, "auth/userpass/"),
            snapshot,
            "auth/userpass/",
            "--whole"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void undo(boolean pauses) {
    TestCommandLine cli = with(RequiredCapabilities.UNDO, "secret/");
    vault.write("secret/data/a", "{'data':{'a':'b'}}");
    vault.write("sys/policies/acl/web", "{'policy':'# right'}");
    vault.identity("group", "dev", "{'policies':'web'}");
    String snapshot = vault.snapshot();
    vault.delete("secret/metadata/a", "sys/policies/acl/web", "sys/quotas/rate-limit/secret");
    vault.identity("group", "dev", "{'policies':'other'}");
    vault.write("sys/auth/userpass/tune", "{'description':'wrong'}");
    vault.write(USER, "{'token_ttl':60}");
    if (pauses) {
      vault.delete(USER);
    } else {
      vault.move("auth/userpass", "auth/moved");
    }

    Result result = vault.undo(cli, snapshot);

    assertNothingIsMissing(result);
    assertThat(result.out().contains("[pause]")).isEqualTo(pauses);
  }

  @Test
  void documentedPolicyCountsWhoHasAPolicy() {
    String policy = "sys/policies/acl/counted";
    vault.write(policy, "{'policy':'# right'}");
    vault.write("auth/userpass/users/holder", "{'password':'p','token_policies':'counted'}");
    String snapshot = vault.snapshot();
    vault.delete(policy);

    Result result = vault.recover(with(RequiredCapabilities.UNDO), snapshot, policy);

    assertNothingIsMissing(result);
    assertThat(result.out()).contains("currently attached to 1 user");
  }

  /** The policy has rules for the mounts' original paths only. */
  @Test
  void undoRunsEveryKindOfStepWithTheDocumentedPolicy() {
    Map.of(
            "renamed",
            "kv2",
            "left",
            "kv1",
            "right",
            "kv1",
            "limited",
            "kv2",
            "plain",
            "kv1",
            "pki",
            "pki",
            "transit",
            "transit",
            "auth/approle",
            "approle")
        .forEach(vault::enable);
    TestCommandLine cli =
        with(
            RequiredCapabilities.UNDO,
            "secret/",
            "renamed/",
            "left/",
            "right/",
            "limited/",
            "plain/",
            "pki/",
            "transit/");
    Stream.of("renamed/data/a", "secret/data/edited", "secret/data/colleague")
        .forEach(path -> vault.write(path, "{'data':{'a':'right'}}"));
    Stream.of("left/a", "plain/a").forEach(path -> vault.write(path, "{'a':'right'}"));
    vault.write("pki/root/generate/internal", "{'common_name':'CA','key_type':'ec'}");
    vault.write("pki/roles/web", "{'allowed_domains':'right.example'}");
    vault.write("transit/keys/cards", "{}");
    vault.write("auth/approle/role/web", "{'token_ttl':60}");
    vault.write(
        "sys/policies/password/pin",
        "{'policy':'length = 8\\nrule \"charset\" { charset = \"01\" }'}");
    vault.identity("entity", "bob", "{'policies':'right'}");
    String[] snapshots =
        vault.around(() -> {
          vault.move("renamed", "elsewhere");
          vault.move("left", "aside");
          vault.move("right", "left");
          vault.move("aside", "right");
          vault.write("limited/config", "{'delete_version_after':'9h'}");
          vault.write("secret/data/edited", "{'data':{'a':'wrong'}}");
          vault.delete("plain/a", "sys/policies/password/pin");
          vault.write("sys/mounts/plain/tune", "{'description':'wrong'}");
          vault.write("pki/roles/web", "{'allowed_domains':'wrong.example'}");
          vault.write("transit/keys/cards/config", "{'deletion_allowed':true}");
          vault.write("auth/approle/role/web", "{'token_ttl':600}");
          vault.write("sys/quotas/rate-limit/secret", "{'path':'secret/','rate':2000}");
          vault.write("sys/storage/raft/autopilot/configuration", "{'max_trailing_logs':999}");
          vault.identity("entity", "bob", "{'policies':'wrong'}");
          vault.write("limited/data/doomed", "{'data':{'a':'new'}}");
        });
    vault.write("secret/data/colleague", "{'data':{'a':'later'}}");

    assertNothingIsMissing(vault.undo(cli, snapshots));

    assertThat(vault.diff(snapshots[0]))
        .containsExactly(
            "+ limited/doomed",
            "~ secret/colleague version 1 -> 2",
            "~ secret/edited version 1 -> 3");
    assertThat(vault.read("limited/metadata/doomed").toString()).contains("\"deletion_time\":\"\"");
    assertThat(vault.read("renamed/data/a").toString()).contains("right");
  }

  @Test
  void undoPausesForAMountAndItsRepairsWithTheDocumentedPolicy() {
    vault.enable("ca", "pki");
    vault.enable("replaced", "kv1");
    TestCommandLine cli = with(RequiredCapabilities.UNDO, "ca/", "replaced/");
    vault.write("ca/root/generate/internal", "{'common_name':'CA','key_type':'ec'}");
    vault.write("replaced/a", "{'a':'right'}");
    String[] snapshots =
        vault.around(() -> {
          vault.delete("ca/issuer/default", "sys/mounts/replaced");
          vault.enable("replaced", "kv1");
          vault.write("replaced/b", "{'a':'new'}");
        });

    assertNothingIsMissing(vault.undo(cli, snapshots));

    assertThat(vault.read("replaced/a", "a")).isEqualTo("right");
    assertThat(vault.read("ca/issuer/default/crl", "crl")).contains("X509 CRL");
  }

  @Test
  void restore() {
    TestCommandLine cli = with(RequiredCapabilities.RESTORE);
    String snapshot = vault.snapshot();
    vault.delete(USER);

    assertNothingIsMissing(
        vault.run(
            cli,
            List.of(),
            "restore",
            snapshot,
            "--decrypt",
            "--no-backup",
            "--confirm",
            "127.0.0.1"));
  }
}
