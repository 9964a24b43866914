package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.cli.revert.RevertSelection;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.apply.WritePlan;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.recovery.gate.ClientPause;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.vault.Product;

/** The CLI reads the names and texts of policies as the server does. */
@Tag("both-products")
final class PolicyRulesIT {
  private static final String POLICIES = "sys/policies/acl/";
  private static final String USERS = "auth/userpass/users/";
  private static final String GROUPS = "identity/group/name/";
  private static final String MANUAL =
      RequiredCapabilities.formatPolicy(RequiredCapabilities.UNDO.rules(List.of()));

  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("auth/userpass", "userpass");
    policy("manual", MANUAL);
  }

  @Test
  void guardFindsThePolicyThatAGroupSpellsDifferently() {
    policy("ops", "# before\n" + MANUAL);
    String token = logIn("ann", "default");
    vault.identity("group", "ops", "{'policies':'Ops','member_entity_ids':'%s'}", entityOf(token));
    String from = beforeDeletingAUser();
    policy("ops", MANUAL);

    assertThat(dangers(token, from)).contains(ItemProblem.TOKEN_POLICY_CHANGES.note("ops"));
  }

  @ParameterizedTest
  @CsvSource({"read, false", "deny, true"})
  void onlyADenyRuleMakesAGainedPolicyADanger(String capability, boolean isDanger) {
    String name = "gained-" + capability;
    policy(name, "# deny by default\n" + rule("hr/*", capability));
    String token = logIn(name, "manual");
    vault.identity(
        "group", name, "{'policies':'%s','member_entity_ids':'%s'}", name, entityOf(token));
    String from = beforeDeletingAUser();
    vault.write(GROUPS + name, "{'member_entity_ids':[]}");

    assertThat(dangers(token, from).stream().findFirst())
        .isEqualTo(Optional.of(ItemProblem.TOKEN_GAINS_DENIAL.note(name)).filter(_ -> isDanger));
  }

  @ParameterizedTest
  @CsvSource({"sys/*, true", "sys/quotas/+, true", "sys/audit/*, false", "hr/*, false"})
  void recreatedDenialIsADangerOnlyIfItCoversTheQuotas(String path, boolean isDanger) {
    policy("broad", rule("*", "create", "read", "update", "delete", "list", "sudo"));
    policy("limit", rule(path, "deny"));
    String token = logIn("carol", "broad,limit");
    String from = beforeDeletingAUser();
    vault.delete(POLICIES + "limit");

    assertThat(dangers(token, from).stream().findFirst())
        .isEqualTo(Optional.of(ItemProblem.TOKEN_GAINS_DENIAL.note("limit")).filter(_ -> isDanger));
  }

  @ParameterizedTest
  @CsvSource({"sys/*, true", "sys/quotas/config, true", "sys/mounts/*, false", "*, false"})
  void recreatedGrantIsADangerIfItNarrowsTheQuotas(String path, boolean isDanger) {
    policy("broad", rule("*", "create", "read", "update", "delete", "list", "sudo"));
    policy("viewer", rule(path, "read", "list"));
    String token = logIn("vera", "broad,viewer");
    String from = beforeDeletingAUser();
    vault.delete(POLICIES + "viewer");

    assertThat(dangers(token, from).stream().findFirst())
        .isEqualTo(
            Optional.of(ItemProblem.TOKEN_GAINS_DENIAL.note("viewer")).filter(_ -> isDanger));
  }

  @ParameterizedTest
  @CsvSource({"gina, broad, true", "gus, manual, false"})
  void grantOfARegainedGroupIsADangerUnlessTheTokenHasMoreSpecificRules(
      String user, String own, boolean isDanger) {
    policy("broad", rule("*", "create", "read", "update", "delete", "list", "sudo"));
    policy("auditor", rule("sys/*", "read", "list"));
    policy("observer", rule("*", "read"));
    String token = logIn(user, own);
    vault.identity(
        "group",
        user,
        "{'policies':['auditor','observer'],'member_entity_ids':'%s'}",
        entityOf(token));
    String from = beforeDeletingAUser();
    vault.write(GROUPS + user, "{'member_entity_ids':[]}");

    assertThat(dangers(token, from))
        .filteredOn(note -> note.is(ItemProblem.TOKEN_GAINS_DENIAL))
        .isEqualTo(isDanger ? List.of(ItemProblem.TOKEN_GAINS_DENIAL.note("auditor")) : List.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "cara | denied_parameters = { 'Rate_Limit_Exempt_Paths' = [] } | true",
        "carl | denied_parameters = { '*' = [] } | true",
        "cato | allowed_parameters = { 'ttl' = [] } | true",
        "cian | allowed_parameters = { 'arn' = ['arn:aws:iam::*:role/app'] } | true",
        "cody | denied_parameters = { 'options' = [{'version' = '1'}], 'rate_limit_exempt_paths' = [] } | true",
        "cyra | required_parameters = ['reason'] | true",
        "cyan | required_parameters = [] | false",
        "cruz | denied_parameters = { 'arn' = ['arn:aws:iam::*:role/app'] } | false",
        "cleo | denied_parameters = { 'no_default_policy' = [] } | false",
        "cora | allowed_parameters = { '*' = [] } | false"
      })
  void recreatedGrantIsADangerIfItRestrictsTheParametersOfQuotas(
      String user, String condition, boolean isDanger) {
    policy(
        "capped",
        "path 'sys/quotas/config' { capabilities = ['read', 'update']\n %s }"
            .formatted(condition)
            .replace('\'', '"'));
    String token = logIn(user, "manual,capped");
    String from = beforeDeletingAUser();
    vault.delete(POLICIES + "capped");

    if (isDanger) {
      assertThat(dangers(token, from)).contains(ItemProblem.TOKEN_GAINS_DENIAL.note("capped"));
    } else {
      assertThat(vault.undo(vault.withToken(token), from).assertExitCode(0).output())
          .contains("has ended");
    }
  }

  /** The pause's end only deletes the quotas that it has added, which sends no parameters. */
  @Test
  void recreatedLimitOnTheParametersOfNewQuotasLetsThePauseEnd() {
    policy(
        "few",
        "path \"sys/quotas/rate-limit/*\" { capabilities = [\"create\", \"read\", \"update\", \"delete\", \"list\"]\n allowed_parameters = { \"rate\" = [] } }");
    String token = logIn("finn", "manual,few");
    String from = beforeDeletingAUser();
    vault.delete(POLICIES + "few");

    assertThat(vault.undo(vault.withToken(token), from).assertExitCode(0).output())
        .contains("has ended");
  }

  @Test
  void moreSpecificRulesLetThePauseEndDespiteARecreatedDenial() {
    policy("no-sys", rule("sys/*", "deny"));
    String token = logIn("dave", "manual,no-sys");
    String from = beforeDeletingAUser();
    vault.delete(POLICIES + "no-sys");

    assertThat(vault.undo(vault.withToken(token), from).assertExitCode(0).output())
        .contains("has ended");

    assertThat(vault.has(POLICIES + "no-sys")).isTrue();
    assertThat(ClientPause.hasPauseExemption(vault.read("sys/quotas/config"))).isFalse();
  }

  /** The policies of earlier manuals have only the rule for {@code rate-limit/*}. */
  @Test
  void recreatedDenialIsADangerOnVaultWithoutAnExactRuleForListingQuotas() {
    policy("earlier", MANUAL.replace(rule("sys/quotas/rate-limit", "list").strip(), ""));
    policy("not-sys", rule("sys/*", "deny"));
    String token = logIn("earl", "earlier,not-sys");
    String from = beforeDeletingAUser();
    vault.delete(POLICIES + "not-sys");

    assertThat(dangers(token, from).contains(ItemProblem.TOKEN_GAINS_DENIAL.note("not-sys")))
        .isEqualTo(Product.chosen() == Product.VAULT);
  }

  @Test
  void policyThatWasRespelledLaterIsStillDetached() {
    vault.write(USERS + "bob", "{'password':'p','token_policies':'web'}");
    String[] period =
        vault.around(() -> vault.write(USERS + "bob", "{'token_policies':'web,Admin'}"));
    vault.write(USERS + "bob", "{'policies':'web,Admin'}");
    assertThat(Json.textList(vault.read(USERS + "bob"), "token_policies")).contains("admin");

    vault.undo(period).assertExitCode(0);

    assertThat(Json.textList(vault.read(USERS + "bob"), "token_policies")).containsExactly("web");
  }

  @Test
  void respelledPolicyIsAlsoDetachedFromEntitiesAndGroups() {
    List<String> holders =
        List.of("identity/entity/name/respelled", "identity/group/name/respelled");
    holders.forEach(path -> vault.write(path, "{'policies':['web']}"));
    String[] period =
        vault.around(
            () -> holders.forEach(path -> vault.write(path, "{'policies':['web','Admin']}")));
    holders.forEach(path -> vault.write(path, "{'policies':['web','admin']}"));

    vault.undo(period).assertExitCode(0);

    for (String path : holders) {
      assertThat(Json.textList(vault.read(path), "policies")).as(path).containsExactly("web");
    }
  }

  @Test
  void diffFindsAPolicyByAnySpelling() {
    policy("web", "# before");
    String[] period = vault.around(() -> policy("web", "# after"));

    assertThat(vault.diff(period[0], period[1], "--path", POLICIES + "Web"))
        .singleElement()
        .asString()
        .startsWith("~ " + POLICIES + "web");
  }

  @Test
  void revertTakesNoSecretForALogin() throws IOException {
    vault.enable("secret", "kv1");
    policy("edited", "# before");
    List<String> created =
        List.of("secret/auth/jwt-key", "secret/identity/group/name/a", USERS + "erin");
    String[] period =
        vault.around(() -> {
          policy("edited", "# after");
          created.forEach(path -> vault.write(path, "{'password':'p'}"));
        });
    Path paths =
        Files.write(
            vault.file("paths"),
            Stream.concat(created.stream(), Stream.of(POLICIES + "edited"))
                .map(path -> "~ " + path + RevertSelection.REVERT_MARKER)
                .toList());

    JsonPlan revert =
        JsonPlan.of(vault.undo(period[0], period[1], "--paths=" + paths, "--dry-run", "--json"), 0);

    assertThat(revert.notices())
        .contains(PlanNotice.CREATED_ACCESS_MAY_WIDEN.noteAbout(new FullPath(USERS + "erin")));
  }

  @Test
  void onlyTheTextHasTheApisNamesAndDurations() {
    String cert = "auth/cert/certs/web";
    String oidc = "auth/oidc/role/web";
    String role = "{'user_claim':'sub','allowed_redirect_uris':'https://a','max_age':'%s'}";
    vault.enable("auth/cert", "cert");
    vault.enable("auth/oidc", "oidc");
    vault.write(cert, "{'certificate':'%s','allowed_dns_sans':'a'}", new LocalCa().pem());
    vault.write(oidc, role, "1h");
    String[] period =
        vault.around(() -> {
          vault.write(cert, "{'allowed_dns_sans':'b'}");
          vault.write(oidc, role, "2h");
        });

    assertThat(vault.undo(period[0], "--dry-run").assertExitCode(0).output())
        .contains("allowed_dns_sans: -b +a", "max_age: 2h -> 1h");
    assertThat(vault.diff(period)).contains("~ " + cert + " allowed_dns_sans");
    JsonPlan json = JsonPlan.of(vault.undo(period[0], "--dry-run", "--json"), 0);
    assertThat(json.fields(cert))
        .containsExactly(new FieldDiff.ListDiff("allowed_dnssans", List.of("b"), List.of("a")));
    assertThat(json.fields(oidc))
        .containsExactly(new FieldDiff.Value("max_age", "7200000000000", "3600000000000"));
  }

  /** Returns the snapshot before an incident whose revert needs a pause. */
  private static String beforeDeletingAUser() {
    vault.write(USERS + "lost", "{'password':'p'}");
    String snapshot = vault.snapshot();
    vault.delete(USERS + "lost");
    return snapshot;
  }

  private static List<Note> dangers(String token, String from) {
    Result plan = vault.undo(vault.withToken(token), from, "--dry-run", "--json");
    assertThat(plan.out()).as(plan.err()).contains(USERS + "lost");
    return JsonPlan.parse(plan.out()).notes(WritePlan.OPERATOR_TOKEN_PATH.text());
  }

  private static String logIn(String user, String policies) {
    vault.write(USERS + user, "{'password':'p','token_policies':'%s'}", policies);
    return vault.logInForToken("auth/userpass/login/" + user, "{'password':'p'}");
  }

  private static String entityOf(String token) {
    return vault.write("auth/token/lookup", "{'token':'%s'}", token).get("entity_id").getAsString();
  }

  private static void policy(String name, String text) {
    vault.admin().post(POLICIES + name, Json.of("policy", text));
  }

  private static String rule(String path, String... capabilities) {
    return RequiredCapabilities.formatPolicy(Map.of(path, Set.of(capabilities)));
  }
}
