package vaultsnapshot.cli.recover.incidents;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.operator.BackedUpCluster.commands;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.operator.BackedUpCluster;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.BaoApi;

/**
 * The first obvious command repairs each of these incidents, although three backups have run since.
 */
final class EverydayIncidentsIT {
  private static final String HOST = "127.0.0.1";
  private static final String POLICY = "sys/policies/acl/web";

  private static final List<String> PASTED =
      List.of("billing/db", "billing/api", "orders/a", "lost/a", "data/old");
  private static final String READER = "path \"secret/data/intact\" { capabilities = [\"read\"] }";
  private static final String UI = "https://vault.invalid/ui/vault/secrets/secret/kv/";

  @AutoClose private static BackedUpCluster cluster;
  private static OperatedCluster vault;
  private static String ciphertext;
  private static String ann;

  @BeforeAll
  static void damageAndBackUp() throws IOException {
    cluster = new BackedUpCluster(4);
    vault = cluster.vault;
    createData();
    createItemsForPastedPaths();
    createIntactSecrets();
    cluster.backUpUntil(3);

    vault.delete("sys/policies/acl/reader");
    vault.putPolicy("renamed", READER);
    vault.write("sys/mounts/plain/tune", "{'options':{'version':'2'}}");
    vault.awaitReadable("plain/data/db");
    vault.delete("before/a", "before/b");
    vault.move("before", "after");

    PASTED.forEach(name -> vault.delete("secret/metadata/" + name));
    vault.delete("transit/keys/pii", "database/roles/orders", "ssh/config/ca");

    vault.write("auth/approle/role/web", "{'token_policies':'wrong'}");
    vault.delete(
        "sys/auth/kubernetes",
        "sys/mounts/team",
        "transit/keys/cards",
        "sys/policies/acl/one",
        "sys/policies/acl/two");
    vault.enable("team", "kv2");
    vault.write(POLICY, "{'policy':'# wrong'}");
    vault.write("identity/group/name/dev", "{'member_entity_ids':[]}");
    vault.write("pki/roles/web", "{'allowed_domains':'wrong.example'}");
    vault.move("old", "new");
    vault.write("secret/data/app", "{'data':{'other':'put instead of patch'}}");
    List.of("a", "b", "c")
        .forEach(name -> vault.write("auth/userpass/users/" + name, "{'password':'wrong'}"));
    cluster.backUpUntil(1);

    vault.write(POLICY, "{'policy':'# worse'}");
    cluster.put("unrelated", "earlier");
    cluster.backUpUntil(0);
    vault.write(POLICY, "{'policy':'# worst'}");
    cluster.put("unrelated", "later");
  }

  private static void createItemsForPastedPaths() {
    PASTED.forEach(name -> cluster.put(name, "right"));
    List.of("other/details", "data/real", "real").forEach(name -> cluster.put(name, name));
    vault.write("transit/keys/pii", "{}");
    vault.write("transit/keys/pii/config", "{'deletion_allowed':true}");
    List.of("database", "ssh").forEach(type -> vault.enable(type, type));
    vault.write("database/roles/orders", "{'db_name':'main'}");
    vault.write("ssh/config/ca", "{'key_type':'ed25519'}");
  }

  private static void createIntactSecrets() {
    cluster.put("intact", "retired");
    cluster.put("intact", "right");
    vault.putPolicy("reader", READER);
    Map.of("plain", "kv1", "expiring", "kv2").forEach(vault::enable);
    vault.write("plain/db", "{'value':'right'}");
    vault.write("expiring/data/db", "{'data':{'value':'right'}}");
  }

  private static void createData() {
    Map.of("secret", "kv2", "team", "kv2", "old", "kv1", "transit", "transit", "pki", "pki")
        .forEach(vault::enable);
    Stream.of("approle", "kubernetes", "userpass")
        .forEach(type -> vault.enable("auth/" + type, type));
    vault.write("auth/approle/role/web", "{'token_policies':'web'}");
    vault.write(
        "auth/kubernetes/role/web",
        "{'bound_service_account_names':'web','bound_service_account_namespaces':'web'}");
    Stream.of("web", "one", "two")
        .forEach(name -> vault.write("sys/policies/acl/" + name, "{'policy':'# right'}"));
    vault.write("team/data/db", "{'data':{'value':'right'}}");
    vault.enable("before", "kv1");
    List.of("old/db", "before/a", "before/b")
        .forEach(path -> vault.write(path, "{'value':'right'}"));
    cluster.put("app", "right");
    ciphertext =
        vault
            .write("transit/encrypt/cards", "{'plaintext':'Y2FyZA=='}")
            .get("ciphertext")
            .getAsString();
    vault.write("transit/keys/cards/config", "{'deletion_allowed':true}");
    ann = vault.identity("entity", "ann", "{}");
    vault.identity("group", "dev", "{'member_entity_ids':'%s'}", ann);
    vault.write("pki/root/generate/internal", "{'common_name':'CA','key_type':'ec'}");
    vault.write("pki/roles/web", "{'allowed_domains':'right.example'}");
    List.of("a", "b", "c")
        .forEach(name -> vault.write("auth/userpass/users/" + name, "{'password':'right'}"));
  }

  private static String run(String command, String... answers) {
    return cluster.atPrompt(command, answers).assertExitCode(0).output();
  }

  @Test
  void roleGetsItsPolicyBack() {
    run("recover auth/approle/role/web", "y", HOST);

    assertThat(Json.textList(vault.read("auth/approle/role/web"), "token_policies"))
        .containsExactly("web");
  }

  @Test
  void disabledKubernetesMountReturnsWithoutTalkOfSecretIds() {
    assertThat(run("recover auth/kubernetes/", "y", HOST))
        .contains("Roles that you removed")
        .doesNotContain("secret IDs");
    assertThat(vault.has("auth/kubernetes/role/web")).isTrue();
  }

  @Test
  void policyThatWasOverwrittenThreeTimesIsTwoStepsBack() {
    run("recover " + POLICY, "o", "o", "y");

    assertThat(vault.read(POLICY, "policy")).isEqualTo("# right");
  }

  @Test
  void engineThatWasEnabledAgainGetsItsSecrets() {
    run("recover team/", "y", "y");

    assertThat(vault.read("team/data/db").toString()).contains("right");
  }

  @Test
  void deletedTransitKeyDecryptsAgain() {
    run("recover transit/keys/cards", "y", "y");

    assertThat(vault.write("transit/decrypt/cards", "{'ciphertext':'%s'}", ciphertext).toString())
        .contains("Y2FyZA==");
  }

  @Test
  void emptiedGroupGetsItsMember() {
    run("recover identity/group/name/dev", "y", "y");

    assertThat(Json.textList(vault.read("identity/group/name/dev"), "member_entity_ids"))
        .containsExactly(ann);
  }

  @Test
  void pkiRoleGetsItsDomains() {
    run("recover pki/roles/web", "y", "y");

    assertThat(Json.textList(vault.read("pki/roles/web"), "allowed_domains"))
        .containsExactly("right.example");
  }

  @Test
  void movedEngineMovesBack() {
    String screen = run("recover old/", "y");
    run(commands(screen, "--overwrite").getFirst().replace("vault-snapshot ", ""), "y");

    assertThat(vault.read("old/db", "value")).isEqualTo("right");
  }

  @Test
  void fieldsThatAPutHasDroppedReturn() {
    run("recover secret/app", "y", "y");

    assertThat(cluster.get("app")).isEqualTo("right");
  }

  @Test
  void resetPasswordsShareOneCommand() {
    String screen = run("recover auth/userpass/users/ --overwrite", "y", "n");

    assertThat(screen).containsOnlyOnce("keeps its current password");
    assertThat(commands(screen, "--old-credentials"))
        .singleElement()
        .asString()
        .contains("users/a auth/userpass/users/b auth/userpass/users/c");
  }

  @Test
  void undoOfTwoPoliciesReportsItselfOnce() {
    String screen = run("undo --path sys/policies/acl/one --path sys/policies/acl/two", "1", HOST);

    assertThat(screen)
        .contains("- sys/policies/acl/one, - sys/policies/acl/two\n", "Undone. Reverted 2 items")
        .doesNotContain("Recovered");
    assertThat(cluster.get("unrelated")).isEqualTo("later");
  }

  @Test
  void urlFromTheBrowserRecoversItsSecret() throws Exception {
    String screen =
        cluster.type(
            "vault-snapshot recover '" + UI + "billing%2Fdb/details?version=1'", "y", "y", "y");

    assertThat(screen)
        .contains("host is vault.invalid", "Continue with secret/billing/db?", "exit 0");
    assertThat(cluster.get("billing/db")).isEqualTo("right");
  }

  @ParameterizedTest
  @CsvSource({
    "https://127.0.0.1/v1/secret/data/billing/api, y, secret/data/billing/api",
    "secret/data/orders/*, y, secret/data/orders/a",
    "transit/decrypt/pii, y, transit/keys/pii",
    "database/creds/orders, 127.0.0.1, database/roles/orders"
  })
  void pathFromAPolicyOrAnErrorRecoversItsItem(String typed, String approval, String item) {
    assertThat(run("recover " + typed, "y", "y", approval)).doesNotContain("URL's host");
    assertThat(vault.has(item)).isTrue();
  }

  @Test
  void itemWithTheTypedNameWins() {
    vault.delete("secret/metadata/data/real");

    assertThat(run("recover secret/data/real", "y")).doesNotContain("Continue with");
    assertThat(cluster.get("data/real")).isEqualTo("data/real");
  }

  @Test
  void decliningTheTranslationSearchesForTheTypedPath() {
    assertThat(run("recover secret/data/old --yes", "n", "y"))
        .contains("Continue with secret/old?");
    assertThat(cluster.get("data/old")).isEqualTo("right");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--yes",
        "--confirm " + HOST,
        "--to secret/copy/",
        "secret/other/ --exclude secret/other/details"
      })
  void translationIsOnlyNamedWith(String options) {
    assertThat(
            cluster
                .atPrompt(
                    "recover secret/data/lost/* --snapshot %s %s"
                        .formatted(cluster.key(3), options))
                .assertExitCode(3)
                .output())
        .contains("use secret/lost/ instead")
        .doesNotContain("Continue with");
    assertThat(vault.has("secret/data/lost/a")).isFalse();
  }

  @Test
  void scriptWithAUrlGetsItsPathAndNoUnrelatedAdvice() {
    assertThat(
            vault
                .recover(
                    vault.withToken(vault.logInWithPolicy("default")),
                    vault.snapshot(),
                    UI + "lost%2Fa/details")
                .assertExitCode(3)
                .output())
        .contains("use secret/lost/a as the path")
        .doesNotContain("https:/*", "other/details");
  }

  @ParameterizedTest
  @CsvSource({
    "kv get " + UI + "real/details, 3, secret/real",
    "diff 3h --path transit/decrypt/pii, 0, transit/keys/pii",
    "diff --since 3h --path ssh/config/ca, 0, ssh/",
    "undo 3h --path ssh/config/ca, 2, ssh/",
    "undo --path secret/data/lost/*, 3, secret/lost/"
  })
  void commandThatFindsNothingNamesTheTranslation(String command, int exitCode, String meant) {
    assertThat(cluster.atPrompt(command).assertExitCode(exitCode).output())
        .contains("use " + meant + " ");
  }

  private static String paste(String screen, String text, String... answers) {
    assertThat(commands(screen, text)).as(screen).isNotEmpty();
    return run(commands(screen, text).getFirst().replaceFirst(".*?vault-snapshot ", ""), answers);
  }

  @Test
  void deadEndSuggestsThePreviousVersionLast() {
    for (String screen :
        List.of(
            run("recover secret/intact", "y"),
            cluster.script("recover secret/intact").assertExitCode(0).output())) {
      List<String> suggested = commands(screen, "vault-snapshot");

      assertThat(suggested.getFirst()).contains(" diff ");
      assertThat(suggested.getLast()).contains("--live-version 1");
    }
  }

  @Test
  void intactSecretLeadsToTheRenamedPolicy() {
    BaoApi client = vault.admin().withToken(vault.logInWithPolicy("reader"));
    assertThat(client.statusOf("secret/data/intact")).contains(403);

    String screen = run("recover secret/intact", "y");

    assertThat(paste(screen, "--since")).contains("- sys/policies/acl/reader");
    assertThat(paste(screen, "diff s3:")).contains("~ " + POLICY);
    run("recover sys/policies/acl/reader", "y", "y");
    assertThat(client.statusOf("secret/data/intact")).contains(200);
  }

  @Test
  void secretThatWouldExpireAgainLeadsToTheMountsConfig() {
    vault.write("expiring/config", "{'delete_version_after':'1h'}");
    vault.write("expiring/data/db", "{'data':{'value':'right'}}");
    vault.delete("expiring/data/db");

    assertThat(paste(run("recover expiring/db", "n", "y"), "expiring/config", "y"))
        .doesNotContain("Warning");
    run("recover expiring/db", "y");

    assertThat(vault.read("expiring/config", "delete_version_after")).isEqualTo("0s");
    assertThat(
            Json.text(vault.read("expiring/data/db").getAsJsonObject("metadata"), "deletion_time")
                .orElse(""))
        .isEmpty();
  }

  @Test
  void upgradedMountBecomesVersionOneAgain() {
    assertThat(run("recover plain/ --snapshot " + cluster.key(3))).contains("plain/ was KV v1");

    paste(run("recover plain/db", "y"), "--to", "y");
    vault.move("plain", "plain-v2");
    vault.move("plain-v1", "plain");

    assertThat(vault.read("plain/db", "value")).isEqualTo("right");
  }

  @Test
  void excludeTakesThePathThatThePlanPrintsForAMovedMount() {
    cluster.atPrompt("recover before/ --exclude after/typo", "y", "y").assertExitCode(2);
    cluster.atPrompt("recover before/ --exclude secret/b", "y", "y").assertExitCode(2);

    assertThat(run("recover before/ --exclude after/b", "y", "y", "n")).contains("+ after/a");
    assertThat(Stream.of("after/a", "after/b").filter(vault::has)).containsExactly("after/a");
  }
}
