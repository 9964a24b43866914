package vaultsnapshot.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.clients.WritingClient;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/** One {@code undo} takes back an incident with many kinds of items, while a client writes. */
@Tag("both-products-weekly")
final class UndoOnThreeNodesIT {
  private static final String PASSWORD = "{'password':'secret'}";

  @AutoClose private static OperatedCluster vault;

  private static String from;
  private static String to;
  private static List<String> oldRoleIds;
  private static String oldGroupId;
  private static String oldCiphertext;
  private static String laterCiphertext;

  private static List<String> beforeDryRun;
  private static List<String> afterDryRun;
  private static WritingClient client;
  private static Result dryRun;
  private static Result result;

  /** A pause takes many seconds, so the tests share one. Each looks at other items. */
  @BeforeAll
  static void undoAnIncident() {
    vault = new OperatedCluster(3);
    fill();
    from = vault.snapshot();
    haveAnIncident();
    to = vault.snapshot();
    workLater();

    beforeDryRun = vault.diff(from);
    dryRun = vault.undo(from, to, "--dry-run");
    dryRun.assertExitCode(0);
    afterDryRun = vault.diff(from);

    try (WritingClient writing = new WritingClient(vault.cluster(), "busy/client/")) {
      client = writing;
      result = vault.undo(from, to, "--json");
    }
    result.assertExitCode(0);
  }

  private static void fill() {
    vault.enable("secret", "kv2");
    List.of("wrong", "deleted-before").forEach(name -> vault.putSecret(name, "old"));
    vault.delete("secret/data/deleted-before");
    vault.enable("busy", "kv1");
    vault.write("busy/plain", "{'value':'old'}");

    vault.enable("auth/approle", "approle");
    List.of("mailer", "web", "again").forEach(name -> appRole(name, "old"));
    oldRoleIds = List.of(roleId("mailer"), roleId("again"));

    String userpass = vault.enable("auth/userpass", "userpass");
    List.of("ann", "bob").forEach(name -> vault.write("auth/userpass/users/" + name, PASSWORD));
    String ann = vault.identity("entity", "ann", "{}");
    vault.alias(ann, userpass, "ann");
    oldGroupId = vault.identity("group", "dev", "{'member_entity_ids':'%s','policies':'dev'}", ann);

    vault.enable("pay", "kv1");
    vault.write("pay/card", "{'value':'old'}");

    vault.enable("transit", "transit");
    vault.write("transit/keys/k", "{}");
    vault.write("transit/keys/k/config", "{'deletion_allowed':true}");
    oldCiphertext = encrypt("transit", "k");
  }

  private static void haveAnIncident() {
    List.of("wrong", "added").forEach(name -> vault.putSecret(name, "accident"));
    vault.delete(
        "secret/metadata/deleted-before",
        "auth/approle/role/mailer",
        "auth/approle/role/again",
        "identity/group/name/dev",
        "identity/entity/name/ann",
        "sys/mounts/pay",
        "transit/keys/k");
    vault.write("busy/plain", "{'value':'accident'}");
    vault.write("auth/approle/role/web", "{'token_ttl':'1m'}");
    appRole("again", "new");
    vault.identity("group", "dev", "{'policies':'dev'}");
    vault.enable("pay", "kv1");
    vault.write("pay/card", "{'value':'accident'}");
    vault.write("transit/keys/k", "{}");
    vault.write("auth/userpass/users/bob", "{'token_policies':'admin'}");
  }

  private static void workLater() {
    laterCiphertext = encrypt("transit", "k");
    vault.write("auth/userpass/users/bob/password", "{'password':'later'}");
    vault.write("auth/approle/role/web/custom-secret-id", "{'secret_id':'later'}");
    vault.logIn("auth/userpass/login/ann", PASSWORD);
    logIn(roleId("again"), "new");
  }

  @Test
  void dryRunChangesNothing() {
    assertThat(afterDryRun).isNotEmpty().isEqualTo(beforeDryRun);
  }

  @Test
  void onePauseLosesNoWrite() {
    assertThat(result.err())
        .containsOnlyOnce(RestoreStageTexts.describeStage(RestoreStage.PAUSING));
    client.assertNothingIsLost(vault.admin());
  }

  @Test
  void planSaysWhatHappensToEachItem() {
    JsonPlan plan = JsonPlan.of(result, 0);
    String roles = "auth/approle/role/";
    String group = "identity/group/name/dev";

    assertThat(plan.flagged("access"))
        .contains(roles + "again", roles + "mailer", roles + "web", group);
    assertThat(plan.notes(roles + "again")).contains(SideEffect.INVALIDATES_SECRET_IDS.note(1));
    assertThat(plan.notes(roles + "mailer")).contains(SideEffect.WITH_SECRET_IDS.note(1));
    assertThat(plan.fields(roles + "web")).contains(new FieldDiff.Value("token_ttl", "1m", "1h"));
    assertThat(plan.codes(group)).contains(SideEffect.ORIGINAL_ID);
    assertThat(plan.notes("pay/"))
        .contains(SideEffect.MOVES_MOUNT_ASIDE.noteAbout(new FullPath("pay-replaced/")));
    assertThat(plan.notes("transit/keys/k"))
        .contains(SideEffect.RENAMES_KEY.noteAbout(new FullPath("transit/keys/k-replaced")));
    assertThat(plan.changes())
        .containsEntry(roles + "mailer", "create")
        .containsEntry("pay/", "replace")
        .containsEntry("transit/keys/k", "replace")
        .containsEntry("busy/plain", "update");
    assertThat(plan.fields("busy/plain"))
        .containsExactly(new FieldDiff.Sensitive("value", FieldDiff.Edit.CHANGE));
    assertThat(plan.flagged("irreversible")).contains("busy/plain");
    assertThat(plan.skipped(Category.ADDED)).contains("secret/added");
  }

  @Test
  void resultListsWhatAnAttackerCouldStillUse() {
    assertThat(JsonPlan.of(result, 0).notices())
        .anyMatch(notice ->
            notice.is(PlanNotice.ADDED_SINCE)
                && notice.paths().contains(new FullPath("secret/added")))
        .contains(
            PlanNotice.CREDENTIALS_CHANGED_SINCE.noteAbout(new FullPath("auth/userpass/users/bob")))
        .anyMatch(notice -> notice.is(PlanNotice.ISSUED_SINCE));
    assertThat(result.err()).contains("Undone.");
  }

  @Test
  void outputHasNoRoleId() {
    assertThat(dryRun.assertExitCode(0).output() + result.assertExitCode(0).output())
        .doesNotContain(oldRoleIds);
  }

  @Test
  void changedSecretGoesBackAndKeepsItsVersions() {
    assertThat(vault.getSecret("wrong")).isEqualTo("old");
    assertThat(vault.has("secret/data/wrong?version=2")).isTrue();
  }

  @Test
  void addedSecretStays() {
    assertThat(vault.getSecret("added")).isEqualTo("accident");
  }

  @Test
  void secretThatWasDeletedBeforeStaysDeleted() {
    assertThat(vault.has("secret/data/deleted-before")).isFalse();
  }

  @Test
  void engineComesBackBesideItsReplacement() {
    assertThat(vault.read("pay/card", "value")).isEqualTo("old");
    assertThat(vault.read("pay-replaced/card", "value")).isEqualTo("accident");
  }

  @Test
  void transitKeyComesBackBesideItsReplacement() {
    // The renamed key must write to its own record.
    vault.write("transit/keys/k-replaced/rotate", "{}");

    assertDecrypts("transit", "k-replaced", laterCiphertext);
    assertDecrypts("transit", "k", oldCiphertext);
    assertThat(vault.diff(from)).noneMatch(line -> line.startsWith("~ transit/keys/k "));
  }

  @Test
  void deletedAndReplacedRolesTakeTheirOldCredentials() {
    oldRoleIds.forEach(roleId -> logIn(roleId, "old"));
  }

  @Test
  void changedRoleKeepsItsLaterSecretId() {
    logIn(roleId("web"), "later");
  }

  @Test
  void userLosesTheAddedPolicyAndKeepsTheLaterPassword() {
    assertThat(
            Json.textList(
                vault.logIn("auth/userpass/login/bob", "{'password':'later'}"), "policies"))
        .containsExactly("default");
  }

  @Test
  void groupComesBackWithItsIdAndItsMember() {
    assertThat(Json.textList(vault.logIn("auth/userpass/login/ann", PASSWORD), "identity_policies"))
        .containsExactly("dev");
    assertThat(vault.id("group", "dev")).isEqualTo(oldGroupId);
  }

  /** The standbys of OpenBao still have the entity and the group that were removed. */
  @Test
  void standbysThatNeedARestartAreNamed() {
    assertThat(
            result
                .err()
                .matches(
                    "(?s).*standbys keep an outdated copy of [^\n]*identity/group/name/dev.*node\\d.*"))
        .isEqualTo(Product.chosen() == Product.OPENBAO);
  }

  @Test
  void secondRunHasNothingToUndo() {
    Result second = vault.undo(from, to, "--json");

    assertThat(JsonPlan.of(second, 0).changes()).isEmpty();
    assertThat(second.assertExitCode(0).output())
        .contains("There is nothing to undo")
        .doesNotContain("Pausing", "secret/wrong");
  }

  @Test
  void eachNodeKnowsTheRecoveredIdentities() {
    String entity = vault.identity("entity", "known", "{}");
    String group = vault.identity("group", "known", "{'member_entity_ids':'%s'}", entity);
    String external = vault.identity("group", "outside", "{'type':'external'}");
    String before = vault.snapshot();
    vault.delete(
        "identity/entity/name/known", "identity/group/name/known", "identity/group/name/outside");

    assertThat(vault.undo(before).assertExitCode(0).output())
        .doesNotContain("restart and unseal", "Restart");

    for (LocalNode node : vault.cluster().nodes()) {
      BaoApi api = node.api().withToken(vault.cluster().keys().rootToken());
      // For some seconds after a restore, Vault's standbys redirect instead of forwarding.
      Waiting.until(
          "an answer",
          Duration.ofMinutes(1),
          () -> !api.statusOf("sys/auth").equals(Optional.of(307)));
      assertThat(Json.textList(api.get("identity/entity/id/" + entity).data(), "group_ids"))
          .containsExactly(group);
      api.get("identity/group/id/" + external);
    }
  }

  private static String encrypt(String engine, String key) {
    return vault
        .write(engine + "/encrypt/" + key, "{'plaintext':'aGk='}")
        .get("ciphertext")
        .getAsString();
  }

  private static void assertDecrypts(String engine, String key, String text) {
    assertThat(vault.write(engine + "/decrypt/" + key, "{'ciphertext':'%s'}", text).toString())
        .contains("aGk=");
  }

  private static void appRole(String name, String secretId) {
    vault.write("auth/approle/role/" + name, "{'token_ttl':'1h'}");
    vault.write("auth/approle/role/" + name + "/custom-secret-id", "{'secret_id':'%s'}", secretId);
  }

  private static String roleId(String role) {
    return vault.read("auth/approle/role/" + role + "/role-id", "role_id");
  }

  /** Fails if the login is refused. */
  private static void logIn(String roleId, String secretId) {
    vault.logIn("auth/approle/login", "{'role_id':'%s','secret_id':'%s'}", roleId, secretId);
  }
}
