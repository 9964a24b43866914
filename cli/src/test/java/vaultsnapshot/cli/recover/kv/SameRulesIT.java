package vaultsnapshot.cli.recover.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.OperatedCluster;

/** What {@code recover} and {@code undo} must do alike with secrets and tunings. */
final class SameRulesIT {
  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
  }

  private static JsonPlan bringBack(String command, String snapshot, String path) {
    return JsonPlan.of(
        command.equals("undo")
            ? vault.undo(snapshot, "--path", path, "--json")
            : vault.recover(snapshot, path, "--overwrite", "--json"),
        0);
  }

  private static String kv(String name, String config) {
    vault.enable(name, "kv2");
    vault.write(name + "/config", config);
    return name;
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void warnsIfTheEngineKeepsOnlyOneVersion(String command) {
    String engine = kv("one-" + command, "{'max_versions':1}");
    vault.write(engine + "/data/db", "{'data':{'value':'old'}}");
    String snapshot = vault.snapshot();
    vault.write(engine + "/data/db", "{'data':{'value':'new'}}");

    assertThat(bringBack(command, snapshot, engine + "/db").flagged("irreversible"))
        .containsExactly(engine + "/db");
    assertThat(vault.read(engine + "/data/db").get("data")).isEqualTo(json("{'value':'old'}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void liftingALimitOfOneVersionLosesNothing(String command) {
    String engine = kv("lifted-" + command, "{}");
    vault.write(engine + "/data/db", "{'data':{'value':'old'}}");
    String snapshot = vault.snapshot();
    vault.write(engine + "/metadata/db", "{'max_versions':1}");
    vault.write(engine + "/data/db", "{'data':{'value':'new'}}");
    assertThat(vault.recover(snapshot, engine + "/db").err()).contains("--overwrite");

    JsonPlan plan = bringBack(command, snapshot, engine + "/db");

    assertThat(vault.read(engine + "/data/db").get("data")).isEqualTo(json("{'value':'old'}"));
    assertThat(vault.read(engine + "/data/db?version=2").get("data"))
        .isEqualTo(json("{'value':'new'}"));
    assertThat(plan.flagged("irreversible")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void warnsIfTheEngineDeletesVersionsAfterSomeTime(String command) {
    String engine = kv("brief-" + command, "{'delete_version_after':'24h'}");
    vault.write(engine + "/data/db", "{'data':{'value':'old'}}");
    String snapshot = vault.snapshot();
    vault.delete(engine + "/metadata/db");

    assertThat(bringBack(command, snapshot, engine + "/db").notes(engine + "/db"))
        .anyMatch(note ->
            note.is(SideEffect.DELETED_AFTER) && note.values().getFirst().startsWith("24h"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void metadataWithoutAVersionComesBack(String command) {
    String engine = kv("bare-" + command, "{}");
    vault.write(engine + "/metadata/planned", "{'custom_metadata':{'owner':'payments'}}");
    String snapshot = vault.snapshot();
    vault.delete(engine + "/metadata/planned");

    bringBack(command, snapshot, engine + "/planned");

    assertThat(vault.read(engine + "/metadata/planned").get("custom_metadata"))
        .isEqualTo(json("{'owner':'payments'}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void pathOfAnAuthMethodIncludesItsTuning(String command) {
    String tuning = "sys/auth/%s/tune".formatted(command);
    vault.enable("auth/" + command, "userpass");
    vault.write("auth/%s/users/ann".formatted(command), "{'password':'secret'}");
    vault.write(tuning, "{'max_lease_ttl':'1h'}");
    String snapshot = vault.snapshot();
    vault.write(tuning, "{'max_lease_ttl':'700h'}");

    bringBack(command, snapshot, "auth/%s/".formatted(command));

    assertThat(vault.read(tuning, "max_lease_ttl")).isEqualTo("3600");
  }

  @Test
  void tuningThatTheTokenMayNotReadIsOnlyANote() {
    String engine = kv("limited", "{}");
    vault.write(engine + "/data/db", "{'data':{'value':'old'}}");
    vault.write(
        "sys/policies/acl/limited",
        "{'policy':'path \"limited/*\" { capabilities = [\"create\",\"read\",\"update\",\"list\"] }'}");
    String token = vault.admin().createToken(json("{'policies':['limited']}"));
    String snapshot = vault.snapshot();
    vault.delete(engine + "/metadata/db");

    JsonPlan plan =
        JsonPlan.of(vault.recover(vault.withToken(token), snapshot, "limited/", "--json"), 0);

    assertThat(plan.skipped(Category.OMITTED))
        .flatMap(plan::codes)
        .contains(OmissionReason.UNREADABLE_TUNING);
    assertThat(vault.has(engine + "/data/db")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void erasedTokenComesBackOnlyToItsOwnAddress(String command) {
    String config = "auth/k8s-%s/config".formatted(command);
    String body =
        "{'kubernetes_host':'https://127.0.0.1:%d','disable_local_ca_jwt':true,'kubernetes_ca_cert':'%s'%s}";
    String ca = vault.cluster().ca().pem();
    vault.enable("auth/k8s-" + command, "kubernetes");
    vault.write(config, body, 1, ca, ",'token_reviewer_jwt':'eyJhbGciOiJSUzI1NiJ9.e30.c2ln'");
    String snapshot = vault.snapshot();
    vault.write(config, body, 1, ca, "");

    assertThat(bringBack(command, snapshot, config).notes(config))
        .contains(SideEffect.REFILLS_CREDENTIALS.note("token_reviewer_jwt"))
        .noneMatch(note -> note.is(MergeSkipReason.KEPT_CREDENTIALS));
    assertThat(vault.read(config, "token_reviewer_jwt_set")).isEqualTo("true");

    vault.write(config, body, 2, ca, "");
    (command.equals("undo")
            ? vault.undo(snapshot, "--path", config)
            : vault.recover(snapshot, config, "--overwrite"))
        .assertExitCode(3);
    assertThat(vault.read(config, "token_reviewer_jwt_set")).isEqualTo("false");
  }

  @Test
  void folderSkipsWhatWasAlreadyDeleted() {
    String engine = kv("skipping", "{}");
    List.of("kept", "deleted")
        .forEach(name -> vault.write(engine + "/data/" + name, "{'data':{'value':'old'}}"));
    vault.delete(engine + "/data/deleted");

    assertThat(bringBack("recover", vault.snapshot(), engine + "/").codes("skipping/deleted"))
        .containsExactly(MergeSkipReason.ALREADY_DELETED);
  }

  @Test
  void quotaWithoutItsEngineIsRefusedInThePlan() {
    vault.write(kv("limits", "{}") + "/data/db", "{'data':{'value':'old'}}");
    vault.write("sys/quotas/rate-limit/slow", "{'rate':900,'path':'limits/'}");
    String snapshot = vault.snapshot();
    vault.delete("sys/mounts/limits");

    JsonPlan plan =
        JsonPlan.of(
            vault.recover(snapshot, "sys/quotas/rate-limit/slow", "--dry-run", "--json"), 3);

    assertThat(plan.notes("sys/quotas/rate-limit/slow"))
        .contains(ItemProblem.MOUNT_MISSING.noteAbout(new FullPath("limits/")));
    vault.recover(snapshot, "sys/quotas/rate-limit/slow", "limits/").assertExitCode(0);
    assertThat(vault.read("sys/quotas/rate-limit/slow", "path")).isEqualTo("limits/");
  }
}
