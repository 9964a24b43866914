package vaultsnapshot.cli.recover.items;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoApi;

/**
 * {@code diff} and {@code recover} agree on what differs, on what is selected, and on the engine.
 */
final class OneComparisonIT {
  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
  }

  /** The group goes through the API after the pause, in which the server has loaded it again. */
  @Test
  void emptyEntryOfAMapCountsAndEmptyMetadataDoesNot() {
    vault.enable("ssh", "ssh");
    String role = "{'key_type':'ca','allow_user_certificates':true,'default_extensions':{'%s':''}}";
    vault.write("ssh/roles/user", role, "permit-pty");
    vault.identity("group", "plain", "{'policies':'a','metadata':{}}");
    String before = vault.snapshot();
    vault.write("ssh/roles/user", role, "permit-port-forwarding");
    vault.write("identity/group/name/plain", "{'policies':'b','metadata':{}}");

    assertThat(vault.diff(before)).contains("~ ssh/roles/user default_extensions");
    vault
        .recover(before, "ssh/roles/user", "identity/group/name/plain", "--overwrite")
        .assertExitCode(0);

    assertThat(vault.read("ssh/roles/user").get("default_extensions"))
        .hasToString("{\"permit-pty\":\"\"}");
    assertThat(vault.diff(before)).isEmpty();
  }

  @Test
  void softlyDeletedKeyDecryptsAgain() {
    vault.enable("soft", "transit");
    vault.write("soft/keys/k", "{}");
    String text =
        vault.write("soft/encrypt/k", "{'plaintext':'aGk='}").get("ciphertext").getAsString();
    String before = vault.snapshot();
    vault.delete("soft/keys/k/soft-delete");

    vault.recover(before, "soft/keys/k", "--overwrite").assertExitCode(0);

    assertThat(vault.write("soft/decrypt/k", "{'ciphertext':'%s'}", text).toString())
        .contains("aGk=");
  }

  @Test
  void secretGoesToItsMovedEngineAndNotToTheNewOne() {
    vault.enable("secret", "kv2");
    vault.write("secret/data/db", "{'data':{'password':'old'}}");
    String before = vault.snapshot();
    vault.move("secret", "legacy");
    vault.enable("secret", "kv2");
    vault.write("secret/data/db", "{'data':{'password':'of the new engine'}}");
    vault.delete("legacy/metadata/db");

    assertThat(vault.diff(before)).contains("- secret/db");
    assertThat(vault.recover(before, "secret/db").assertExitCode(0).output())
        .contains("Recovered legacy/db.");

    assertThat(vault.read("legacy/data/db").toString()).contains("old");
    assertThat(vault.read("secret/data/db").toString()).contains("of the new engine");
  }

  @Test
  void lineOfAMoveTakesBackOnlyTheMoveOnceThePathIsFree() throws IOException {
    vault.enable("apps", "kv2");
    vault.write("apps/data/mail", "{'data':{'password':'old'}}");
    String before = vault.snapshot();
    vault.move("apps", "moved");
    vault.enable("apps", "kv2");
    vault.write("apps/data/db", "{'data':{'password':'of the new engine'}}");
    vault.write("moved/data/mail", "{'data':{'password':'later'}}");
    Path line = Files.writeString(vault.file("moved.txt"), "~ apps/  path apps/ -> moved/");

    Result refused = vault.recover(before, "--paths", line.toString(), "--overwrite", "--json");
    assertThat(JsonPlan.of(refused, 3).codes("apps/")).contains(ItemProblem.MOUNT_PATH_TAKEN);
    assertThat(refused.out())
        .containsSubsequence("secrets move apps/ apps-replaced/", "secrets move moved/ apps/");
    vault.delete("sys/mounts/apps");
    vault.recover(before, "--paths", line.toString(), "--overwrite").assertExitCode(0);

    assertThat(vault.read("apps/data/mail").toString()).contains("later");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  void valueThatAnAppWritesIntoTheNewEngineStays(String version) throws Exception {
    String engine = "one" + version;
    String secrets = engine + (version.equals("2") ? "/data/" : "/");
    vault.enable(engine, "kv" + version);
    IntStream.range(0, 300)
        .parallel()
        .forEach(i -> vault.write(secrets + i, "{'data':{'value':'old'}}"));
    String before = vault.snapshot();
    vault.delete("sys/mounts/" + engine);
    // The command reads the secrets in the order of their records, so some of these come late.
    List<Integer> written = Collections.synchronizedList(new ArrayList<>());
    BaoApi api = vault.admin();
    FutureTask<Boolean> app =
        new FutureTask<>(() -> {
          Waiting.until(
              "the engine",
              Duration.ofMinutes(1),
              () ->
                  api.call("POST", secrets + "probe", Optional.of(json("{'data':{}}")))
                      .isSuccess());
          for (int i = 99; i > 89; i--) {
            if (api.statusOf(secrets + i).equals(Optional.of(404))) {
              api.post(secrets + i, json("{'data':{'value':'of the app'}}"));
              written.add(i);
            }
          }
          return true;
        });
    TestCommandLine cli = new TestCommandLine(vault.variables());
    cli.when("[y/N]", () -> Thread.ofPlatform().start(app));

    Result result = vault.recover(cli, before, engine + "/");

    assertThat(app.get()).isTrue();
    assertThat(written)
        .isNotEmpty()
        .allMatch(i -> vault.read(secrets + i).toString().contains("of the app"));
    assertThat(result.assertExitCode(3).output())
        .containsAnyOf("The item has changed since the plan was made", "check-and-set");
  }

  @Test
  void excludedSettingsStayAndOthersGoBackToTheirDefaults() {
    vault.enable("pki", "pki");
    vault.write("pki/root/generate/internal", "{'common_name':'CA','key_type':'ec'}");
    vault.write("pki/config/urls", "{'ocsp_servers':'http://old.example'}");
    String before = vault.snapshot();
    vault.write("pki/config/urls", "{'ocsp_servers':'http://new.example'}");
    vault.write("pki/config/crl", "{'expiry':'30h'}");

    vault.recover(before, "pki/", "--overwrite", "--exclude", "pki/config/").assertExitCode(0);
    assertThat(vault.read("pki/config/urls").toString()).contains("new.example");

    vault.recover(before, "pki/", "--overwrite").assertExitCode(0);
    assertThat(vault.diff(before)).isEmpty();
  }

  @Test
  void entityJoinsItsGroupAsThePlanSays() {
    String ann = vault.identity("entity", "ann", "{}");
    vault.identity("group", "team", "{'member_entity_ids':'%s'}", ann);
    String before = vault.snapshot();
    vault.delete("identity/entity/name/ann");

    JsonPlan plan = JsonPlan.of(vault.recover(before, "identity/", "--json"), 0);
    assertThat(plan.notes("identity/entity/name/ann"))
        .contains(SideEffect.JOINS_GROUPS.note("team"));
    assertThat(plan.notices()).contains(PlanNotice.EXACT_KEEPS_IDS.note());

    assertThat(Json.textList(vault.read("identity/group/name/team"), "member_entity_ids"))
        .containsExactly(vault.id("entity", "ann"));
    assertThat(vault.diff(before)).contains("~ identity/entity/name/ann created again");
    JsonPlan repeated = JsonPlan.of(vault.recover(before, "identity/", "--overwrite", "--json"), 0);
    assertThat(repeated.codes("identity/entity/name/ann")).contains(OmissionReason.ID_OF_COPY);
    assertThat(repeated.changes()).isEmpty();
  }

  @Test
  void upgradeOfKvChangesNoSecret() {
    vault.enable("upgraded", "kv1");
    List.of("same", "changed").forEach(name -> vault.write("upgraded/" + name, "{'a':'old'}"));
    String before = vault.snapshot();
    vault.write("sys/mounts/upgraded/tune", "{'options':{'version':'2'}}");
    vault.awaitReadable("upgraded/data/same");
    vault.write("upgraded/data/changed", "{'data':{'a':'new'}}");

    assertThat(vault.diff(before))
        .containsExactly("~ sys/mounts/upgraded/tune version 1 -> 2", "~ upgraded/changed data");
    Result refused = vault.recover(before, "sys/mounts/upgraded/tune", "--overwrite", "--json");
    assertThat(JsonPlan.of(refused, 3).codes("sys/mounts/upgraded/tune"))
        .contains(ItemProblem.MOUNT_TYPE_CHANGED);
  }

  @Test
  void oidcKeyThatWasCreatedAgainIsShownAndARotationIsNot() {
    List.of("again", "rotated")
        .forEach(name -> vault.write("identity/oidc/key/" + name, "{'algorithm':'ES256'}"));
    vault.write("identity/oidc/role/user", "{'key':'again'}");
    String before = vault.snapshot();
    vault.delete("identity/oidc/role/user", "identity/oidc/key/again");
    vault.write("identity/oidc/key/again", "{'algorithm':'ES256'}");
    vault.write("identity/oidc/key/rotated/rotate", "{}");

    assertThat(vault.diff(before))
        .containsExactly(
            "~ identity/oidc/key/again created again, keys", "- identity/oidc/role/user");
  }

  @Test
  void secretsNamedConfigNeedNoAdministrator() {
    vault.enable("own", "kv2");
    vault.write("own/data/config", "{'data':{'a':'old'}}");
    vault.write(
        "sys/policies/acl/own",
        "{'policy':'path \"own/+/*\" { capabilities = [\"create\", \"read\", \"update\"] }'}");
    String before = vault.snapshot();
    vault.delete("own/metadata/config");
    vault.write("own/config", "{'max_versions':3}");
    String token = vault.admin().createTokenWithPolicy("own");

    assertThat(
            vault
                .recover(vault.withToken(token), before, "own/app/config", "own/config")
                .assertExitCode(3)
                .output())
        .contains("own/app/config isn't in this snapshot", "Recovered own/config.")
        .doesNotContain("denied", "administrator");

    JsonPlan plan = JsonPlan.of(vault.recover(before, "own/config", "--overwrite", "--json"), 0);
    assertThat(plan.codes("own/config")).contains(SideEffect.SHARED_PATH);
    assertThat(plan.fields("own/config")).contains(new FieldDiff.Value("max_versions", "3", "0"));
  }

  @Test
  void engineIsEnabledWithItsStoredTypeAndOptions() {
    vault.write("sys/mounts/options", "{'type':'kv','options':{'team':'a'}}");
    vault.write("options/a", "{'a':'b'}");
    String before = vault.snapshot();
    JsonElement options = vault.read("sys/mounts/options").get("options");
    vault.delete("sys/mounts/options");

    vault.recover(before, "options/").assertExitCode(0);

    assertThat(vault.read("sys/mounts/options").get("options")).isEqualTo(options);
  }
}
