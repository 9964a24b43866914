package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.recover.OperatedCluster.output;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.cli.WritingClient;
import vaultsnapshot.cli.restore.StageTexts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.restore.Stage;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.LocalNode;
import vaultsnapshot.support.servers.Product;
import vaultsnapshot.support.servers.Waiting;

/** One {@code undo} takes back an accident with many kinds of items, while a client writes. */
@Tag("both-products")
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
  private static Result result;

  /** A pause takes many seconds, so the tests share one. Each looks at other items. */
  @BeforeAll
  static void undoAnAccident() {
    vault = new OperatedCluster(3);
    fill();
    from = vault.snapshot();
    haveAnAccident();
    to = vault.snapshot();
    workLater();

    beforeDryRun = vault.diff(from);
    output(vault.undo(from, to, "--dry-run"), 0);
    afterDryRun = vault.diff(from);

    try (WritingClient writing = new WritingClient(vault.cluster(), "busy/client/")) {
      client = writing;
      result = vault.undo(from, to);
    }
    output(result, 0);
  }

  private static void fill() {
    vault.enable("secret", "kv2");
    List.of("wrong", "deleted-before").forEach(name -> secret(name, "old"));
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

  private static void haveAnAccident() {
    List.of("wrong", "added").forEach(name -> secret(name, "accident"));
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
    vault.write("transit/keys/k", "{}");
    vault.write("auth/userpass/users/bob", "{'token_policies':'admin'}");
  }

  private static void workLater() {
    vault.write("pay/card", "{'value':'later'}");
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
    assertThat(result.out()).containsOnlyOnce(StageTexts.stage(Stage.PAUSING));
    client.assertNothingIsLost(vault.admin());
  }

  @Test
  void planSaysWhatHappensToEachItem() {
    assertThat(output(result, 0).replaceAll("\\s+", " "))
        .containsSubsequence(
            "Changes who has access",
            "its present secret IDs (1) stop working",
            "auth/approle/role/mailer comes back with its secret IDs (1)",
            "auth/approle/role/web change token_ttl from 1m to 1h",
            "identity/group/name/dev comes back with its old ID",
            "Comes back",
            "the present engine moves to pay-replaced/",
            "kept as transit/keys/k-replaced",
            "Goes back",
            "busy/plain change value; this can't be undone",
            "Added, and stays secret/added",
            "Added since",
            "secret/added",
            "Credentials that were changed since, and stay auth/userpass/users/bob password",
            "doesn't lock an attacker out",
            "Undone.");
  }

  @Test
  void outputHasNoRoleId() {
    assertThat(output(result, 0)).doesNotContain(oldRoleIds);
  }

  @Test
  void changedSecretGoesBackAndKeepsItsVersions() {
    assertThat(valueOf("wrong")).isEqualTo("old");
    assertThat(vault.has("secret/data/wrong?version=2")).isTrue();
  }

  @Test
  void addedSecretStays() {
    assertThat(valueOf("added")).isEqualTo("accident");
  }

  @Test
  void secretThatWasDeletedBeforeStaysDeleted() {
    assertThat(vault.has("secret/data/deleted-before")).isFalse();
  }

  @Test
  void engineComesBackBesideItsReplacement() {
    assertThat(vault.read("pay/card", "value")).isEqualTo("old");
    assertThat(vault.read("pay-replaced/card", "value")).isEqualTo("later");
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
            Json.texts(vault.logIn("auth/userpass/login/bob", "{'password':'later'}"), "policies"))
        .containsExactly("default");
  }

  @Test
  void groupComesBackWithItsIdAndItsMember() {
    assertThat(Json.texts(vault.logIn("auth/userpass/login/ann", PASSWORD), "identity_policies"))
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
                    "(?s).*standbys use the recovered [^\n]*identity/group/name/dev.*node\\d.*"))
        .isEqualTo(Product.chosen() == Product.OPENBAO);
  }

  @Test
  void secondRunHasNothingToUndo() {
    assertThat(output(vault.undo(from, to), 0))
        .contains("There is nothing to undo")
        .doesNotContain("Pausing", "Comes back", "Goes back", "secret/wrong");
  }

  @Test
  void eachNodeKnowsTheRecoveredIdentities() {
    String entity = vault.identity("entity", "known", "{}");
    String group = vault.identity("group", "known", "{'member_entity_ids':'%s'}", entity);
    String external = vault.identity("group", "outside", "{'type':'external'}");
    String before = vault.snapshot();
    vault.delete(
        "identity/entity/name/known", "identity/group/name/known", "identity/group/name/outside");

    assertThat(output(vault.undo(before), 0)).doesNotContain("restart and unseal", "Restart");

    for (LocalNode node : vault.cluster().nodes()) {
      BaoApi api = node.api().withToken(vault.cluster().keys().rootToken());
      // For some seconds after a restore, Vault's standbys redirect instead of forwarding.
      Waiting.until(
          "an answer",
          Duration.ofMinutes(1),
          () -> !api.statusOf("sys/auth").equals(Optional.of(307)));
      assertThat(Json.texts(api.get("identity/entity/id/" + entity).data(), "group_ids"))
          .containsExactly(group);
      api.get("identity/group/id/" + external);
    }
  }

  private static void secret(String name, String value) {
    vault.write("secret/data/" + name, "{'data':{'value':'%s'}}", value);
  }

  private static String valueOf(String name) {
    return vault.read("secret/data/" + name).getAsJsonObject("data").get("value").getAsString();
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
