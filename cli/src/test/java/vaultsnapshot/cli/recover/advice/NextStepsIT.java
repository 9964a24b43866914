package vaultsnapshot.cli.recover.advice;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.operator.BackedUpCluster.commands;
import static vaultsnapshot.support.operator.BackedUpCluster.unwrapped;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.operator.BackedUpCluster;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.BaoSetup;

/**
 * Follows the next step that the screen or the manual gives, and judges it by a login or a read.
 */
final class NextStepsIT {
  private static final String HOST = "127.0.0.1";
  private static final String ANN = "identity/entity/name/ann";
  private static final String READ = "path \"kv/*\" { capabilities = [\"read\"] }";
  private static final List<String> POLICIES = List.of("one", "two", "three", "four");
  private static final String KEY = "first line\nlast line\n";

  @AutoClose private static BackedUpCluster cluster;
  private static OperatedCluster vault;
  private static BaoSetup setup;

  @BeforeAll
  static void causeIncidents() throws IOException {
    cluster = new BackedUpCluster(4);
    vault = cluster.vault;
    setup = new BaoSetup(vault.admin());
    vault.enable("kv", "kv1");
    vault.enable("secret", "kv2");
    vault.enable("auth/approle", "approle");
    String userpass = vault.enable("auth/userpass", "userpass");
    vault.write("kv/app", "{'value':'right'}");
    vault
        .admin()
        .post("secret/data/app/db", Json.of("data", Json.of("username", KEY, "port", 5432)));
    setup.policy("reader", READ);
    POLICIES.forEach(name -> setup.policy(name, READ));
    vault.write("auth/userpass/users/ann", "{'password':'right'}");
    vault.alias(vault.identity("entity", "ann", "{'policies':['reader']}"), userpass, "ann");
    String bob = vault.identity("entity", "bob", "{}");
    String team = vault.identity("group", "team", "{'member_entity_ids':['%s']}", bob);
    vault.identity("group", "all", "{'policies':['reader'],'member_group_ids':['%s']}", team);
    cluster.backUpUntil(4);

    POLICIES.forEach(name -> setup.policy(name, "# broken"));
    cluster.backUpUntil(3);
    vault.write(ANN, "{'policies':['broken']}");
    cluster.backUpUntil(2);
    vault.write(ANN, "{'metadata':{'desk':'12'}}");
    cluster.backUpUntil(1);
    Stream.of("a", "b", "c", "d", "e")
        .forEach(name -> vault.write("kv/" + name, "{'value':'new'}"));
    vault.write("sys/quotas/rate-limit/generous", "{'path':'kv/','rate':1000}");
    cluster.backUpUntil(0);
  }

  private static JsonObject logInAnn() {
    return vault.logIn("auth/userpass/login/ann", "{'password':'right'}");
  }

  private static String clock(int hours) {
    return DateTimeFormatter.ISO_LOCAL_TIME.format(cluster.time(hours).atOffset(ZoneOffset.UTC));
  }

  @Test
  void searchSaysWhenTheChangeWasMade() throws Exception {
    assertThat(vault.mayRead(logInAnn(), "kv/app")).isFalse();

    String screen = unwrapped(cluster.type("vault-snapshot recover " + ANN, "y", "o", "y"));

    assertThat(screen)
        .containsOnlyOnce("Reverts a change made")
        .containsPattern(
            "between %s and (\\S+ )?%s\\. Type o for an earlier one".formatted(clock(2), clock(1)));
    assertThat(vault.mayRead(logInAnn(), "kv/app")).isTrue();
  }

  @Test
  void longSearchNamesOnlyTheIntervalOfTheChange() {
    // Another test may have repaired the policy.
    setup.policy(POLICIES.getFirst(), "# broken");

    Result result = cluster.atPrompt("recover sys/policies/acl/" + POLICIES.getFirst(), "y", "q");

    assertThat(unwrapped(result.output()))
        .containsPattern("between (\\S+ )?%s and (\\S+ )?%s".formatted(clock(4), clock(3)));
  }

  @Test
  void historySuggestsTheOnlyIntervalWithSomethingToRevert() {
    String screen = cluster.script("diff --since 90m").assertExitCode(0).output();

    assertThat(commands(screen, "vault-snapshot"))
        .hasSize(2)
        .allSatisfy(
            command -> assertThat(command).contains(cluster.key(2)).endsWith(cluster.key(1)));
  }

  @Test
  void historyOffersThePickerOnlyOnATerminalForSeveralWholeIntervals() {
    for (Result result :
        List.of(
            cluster.script("diff --since 6h"),
            cluster.atPrompt("diff --since 6h --path identity/"),
            cluster.atPrompt("diff --since 45m"))) {
      assertThat(result.assertExitCode(0).output())
          .contains("any row's FROM and UNTIL")
          .doesNotContain("vault-snapshot undo", "vault-snapshot diff");
    }
  }

  @Test
  void historyLetsTheUserPickAmongSeveralIntervals() throws Exception {
    String screen = cluster.type("vault-snapshot diff --since 6h");
    assertThat(screen).contains("+ sys/quotas/rate-limit/generous, and 5 more added");
    assertThat(commands(screen, "vault-snapshot")).containsExactly("vault-snapshot undo");
    String[] row =
        screen
            .lines()
            .filter(line -> line.contains("acl/four"))
            .findFirst()
            .orElseThrow()
            .split(" +", -1);

    assertThat(
            cluster
                .script("undo %s %s --confirm %s".formatted(row[0], row[1], HOST))
                .assertExitCode(0)
                .output())
        .contains("4 to update");

    assertThat(POLICIES)
        .allSatisfy(name ->
            assertThat(vault.admin().withToken(vault.logInWithPolicy(name)).statusOf("kv/app"))
                .contains(200));
  }

  @Test
  void addedQuotaGetsItsDeleteCommand() throws Exception {
    vault.enable("auth/limited", "userpass");
    String staff = vault.enable("auth/staff", "userpass");
    vault.write("auth/limited/users/eve", "{'password':'right'}");
    String method =
        vault.write("identity/mfa/method/totp", "{'issuer':'acme'}").get("method_id").getAsString();
    String[] incident =
        vault.around(() -> {
          vault.write("kv/unrelated", "{'value':'new'}");
          vault.write(
              "sys/quotas/rate-limit/logins", "{'path':'auth/limited/','rate':1,'interval':'1h'}");
          vault.write(
              "sys/quotas/rate-limit/vault-snapshot-pause-x", "{'path':'secret/','rate':1000}");
          vault.write(
              "identity/mfa/login-enforcement/staff",
              "{'mfa_method_ids':['%s'],'auth_method_accessors':['%s']}",
              method,
              staff);
        });
    vault.delete("sys/quotas/rate-limit/vault-snapshot-pause-x");
    vault.logIn("auth/limited/login/eve", "{'password':'right'}");
    assertThat(vault.admin().statusOf("auth/limited/users/eve")).isEqualTo(Optional.of(429));

    String screen = cluster.type("vault-snapshot undo " + String.join(" ", incident));

    assertThat(unwrapped(screen))
        .containsSubsequence("can block clients (2)", "login-enforcement/staff", "without MFA")
        .contains("and kept (1): kv/unrelated", "If clients are still blocked", "exit 0");
    assertThat(commands(screen, "vault delete")).hasSize(1);
    cluster.type(commands(screen, "vault delete").getFirst());
    assertThat(vault.logIn("auth/limited/login/eve", "{'password':'right'}").has("client_token"))
        .isTrue();
  }

  @Test
  void deletedNamespaceGetsBothWaysAtOnce() throws Exception {
    vault.write("sys/namespaces/shop", "{}");
    vault.write("shop/sys/mounts/kv", "{'type':'kv'}");
    vault.write("shop/kv/app", "{'value':'right'}");
    vault.write("shop/sys/policies/acl/app", "{'policy':'# right'}");
    String snapshot = vault.snapshot();
    vault.delete("sys/namespaces/shop");
    Waiting.until("the deletion", Duration.ofMinutes(1), () -> !vault.has("sys/namespaces/shop"));

    Result item = vault.recover(snapshot, "shop/kv/app");
    Result whole = vault.recover(snapshot, "shop/");

    assertThat(List.of(item.out() + item.err(), whole.out() + whole.err()))
        .allSatisfy(text -> assertThat(text).contains("'restore'", "bao namespace create"));
    vault.write("sys/namespaces/shop", "{}");
    vault.follow(whole.out()).assertExitCode(0);
    assertThat(vault.read("shop/kv/app", "value")).isEqualTo("right");
    assertThat(vault.read("shop/sys/policies/acl/app", "policy")).isEqualTo("# right");
  }

  private static String rule(String path, String capabilities) {
    return "path \"%s\" { capabilities = [\"%s\"] }\n"
        .formatted(path, capabilities.replace(" ", "\", \""));
  }

  private static Result recoverWith(String rules, String snapshot, String... arguments) {
    setup.policy("team", rules);
    return vault.recover(vault.withToken(vault.logInWithPolicy("team")), snapshot, arguments);
  }

  @Test
  void deniedImportOfTransitKeysNamesItsPath() {
    vault.enable("transit", "transit");
    Stream.of("a", "b").forEach(key -> vault.write("transit/keys/" + key, "{}"));
    String ciphertext =
        vault.write("transit/encrypt/a", "{'plaintext':'aGk='}").get("ciphertext").getAsString();
    String snapshot = vault.snapshot();
    for (String key : List.of("transit/keys/a", "transit/keys/b")) {
      vault.write(key + "/config", "{'deletion_allowed':true}");
      vault.delete(key);
    }
    String rules = rule("transit/keys/*", "create read update list");

    Result denied = recoverWith(rules, snapshot, "transit/keys/");
    assertThat(denied.err()).containsOnlyOnce("First denied request: write 'transit/restore/a'");

    recoverWith(rules + rule("transit/restore/*", "update"), snapshot, "transit/keys/")
        .assertExitCode(0);
    assertThat(
            vault
                .write("transit/decrypt/a", "{'ciphertext':'%s'}", ciphertext)
                .get("plaintext")
                .getAsString())
        .isEqualTo("aGk=");
  }

  @Test
  void deniedImportOfAnIssuerNamesItsPath() {
    vault.enable("pki", "pki");
    vault.write(
        "pki/root/generate/internal",
        "{'common_name':'ca','issuer_name':'ca','key_name':'ca','key_type':'ec'}");
    vault.write("pki/roles/web", "{'allow_any_name':true,'key_type':'ec','ttl':'1m'}");
    String certificate = vault.read("pki/issuer/ca", "certificate").strip();
    String snapshot = vault.snapshot();
    vault.delete("pki/issuer/ca", "pki/key/ca");
    String rules = rule("pki/issuer/*", "create read update list");

    Result denied = recoverWith(rules, snapshot, "pki/issuer/ca");
    assertThat(denied.out() + denied.err())
        .containsPattern("Denied request: \\w+ 'pki/(?!issuer/)");

    String documented =
        rule("pki/issuers", "list")
            + rule("pki/keys", "list")
            + rule("pki/issuers/import/bundle", "update")
            + rule("pki/keys/import", "update")
            + rule("pki/key/*", "read update")
            + rule("pki/config/issuers", "read update")
            + rule("pki/cert/*", "read");
    recoverWith(rules + documented, snapshot, "pki/issuer/ca").assertExitCode(0);
    assertThat(
            vault.write("pki/issue/web", "{'common_name':'web'}").get("issuing_ca").getAsString())
        .isEqualTo(certificate);
  }

  @Test
  void tokenThatCantReadTheConfigGetsARollback() throws Exception {
    cluster.put("team/db", "old");
    String snapshot = vault.snapshot();
    cluster.put("team/db", "current");
    String rules = rule("secret/+/team/*", "create read update list");

    String text =
        recoverWith(rules, snapshot, "secret/team/db", "--overwrite").assertExitCode(0).output();

    assertThat(cluster.get("team/db")).isEqualTo("old");
    assertThat(text).contains("That fails if the mount's max_versions");
    String token = vault.logInWithPolicy("team");
    cluster.type("VAULT_TOKEN=%s %s".formatted(token, commands(text, "kv rollback").getFirst()));
    assertThat(cluster.get("team/db")).isEqualTo("current");
  }

  @Test
  void recipeForReadersFindsMembersOfNestedGroups() throws Exception {
    String recipe = Page.read("docs/recover/open.md").section("Who could read").commands();
    Files.writeString(vault.file("readers"), recipe.replace("secret/data/app/db", "kv/app"));

    assertThat(cluster.type("vault-snapshot open newest -- bash readers"))
        .contains("reader: read", "identity/entity/name/bob: member of all")
        .containsPattern("identity/group/name/all: policies +\\[reader]")
        .doesNotContain("ann: member");
  }

  @Test
  void recipeForADownloadShowsTheWholeKeyOnANarrowTerminal() throws Exception {
    String list =
        Page.read("docs/recover/get-data-back.md")
            .section("Download a snapshot")
            .inlineCode("./vault-snapshot list");

    assertThat(cluster.type("stty cols 80; " + list.replace("./", ""))).contains(cluster.key(4));
  }

  @Test
  void recipeForOneFieldKeepsLineBreaksAndTypes() throws Exception {
    cluster.put("app/db", "later");
    String recipe =
        Page.read("docs/recover/fields-and-versions.md")
            .section("Fields")
            .commands()
            .replace("./vault-snapshot", "vault-snapshot");

    for (String field : List.of("username", "port", "typo")) {
      cluster.type(recipe.replace("username", field + " --yes"));
    }

    assertThat(vault.read("secret/data/app/db").get("data"))
        .isEqualTo(Json.of("value", "later", "username", KEY, "port", 5432));
  }

  @Test
  void oldCredentialsReviveADestroyedSecretId() {
    String role = "auth/approle/role/batch";
    vault.write(role, "{}");
    String roleId = vault.read(role + "/role-id", "role_id");
    String secretId = vault.write(role + "/secret-id", "{}").get("secret_id").getAsString();
    String[] incident =
        vault.around(
            () -> vault.write(role + "/secret-id/destroy", "{'secret_id':'%s'}", secretId));

    vault.undo(incident[0], incident[1], "--old-credentials", role).assertExitCode(0);

    JsonObject login =
        vault.logIn("auth/approle/login", "{'role_id':'%s','secret_id':'%s'}", roleId, secretId);
    assertThat(login.has("client_token")).isTrue();
  }
}
