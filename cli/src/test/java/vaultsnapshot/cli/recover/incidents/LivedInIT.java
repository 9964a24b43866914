package vaultsnapshot.cli.recover.incidents;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.recover.incidents.LivedInCluster.Times;
import vaultsnapshot.support.GoldenScreen;
import vaultsnapshot.support.commands.AttendedTerminal.Session;
import vaultsnapshot.support.operator.OperatedCluster;

/**
 * Dull incidents in a busy cluster take one obvious command, one screen and a few answers. The
 * screens are in {@code cli/src/test/resources/screens/lived-in}.
 */
@Tag("both-products-weekly")
final class LivedInIT {

  private static final int MAX_ANSWERS = 3;
  private static final String TYPO = "path \"secret/%s/*\" { capabilities = [\"read\"] }";

  @AutoClose private static LivedInCluster company;
  private static OperatedCluster vault;
  private static final Map<String, Repair> REPAIRS = new HashMap<>();

  private record Repair(String command, Session session) {}

  /** A screen counts the work since its incident, so the repairs run here, in a fixed order. */
  @BeforeAll
  static void liveThroughADay() throws IOException, InterruptedException {
    company = new LivedInCluster();
    vault = company.vault;
    company.backUp();

    Times bulkJob = company.during(LivedInIT::overwriteTheFeeds);
    company.backUp();

    Times racingJob =
        company.during(() ->
            List.of("web/db", "web/api", "web/smtp").forEach(name -> company.put(name, "wrong")));
    company.put("web/api", "from-ci");
    company.backUp();

    Times apply = company.during(LivedInIT::applyAnOldBranch);
    company.addUser("grace");
    company.backUp();

    Times destroy = company.during(LivedInIT::destroyTheBillingWorkspace);
    company.backUp();

    Times offboarding =
        company.during(() -> vault.delete("auth/people/users/carol", "identity/entity/name/carol"));
    company.backUp();

    haveIncidentsThatNobodyNotices();
    company.backUp();
    letTerraformRecreateThings();

    company.backUp();

    endProjects();
    vault.write("secret/data/payments/db", "{'data':{'user':'app','password':'wrong'}}");
    repair("overwritten-secret", "recover secret/payments/db");
    vault.delete("secret/data/payments/api");
    repair("deleted-secret", "recover secret/payments/api");
    vault.putPolicy("payments", TYPO.formatted("payments"));
    repair("bad-policy", "recover sys/policies/acl/payments");
    repair("overwritten-secret-noticed-late", "recover secret/search/api");
    repair("deleted-folder-noticed-late", "recover secret/mobile/");
    repair("two-policies-noticed-late", "recover sys/policies/acl/search sys/policies/acl/mobile");
    vault.delete("identity/group/name/support");
    repair("deleted-group", "recover identity/group/name/support");
    vault.delete("sys/auth/jobs");
    repair("disabled-auth-method", "recover auth/jobs/ --whole");
    repair("bulk-job", "undo " + bulkJob);
    repair("job-that-raced-with-ci", "undo " + racingJob);
    repair("wrong-apply", "undo " + apply);
    repair("wrong-destroy", "undo " + destroy);
    repair("wrong-person-offboarded", "undo " + offboarding);
  }

  /** The job spans two seconds on any machine, because the screen shows its first and last time. */
  private static void overwriteTheFeeds() throws InterruptedException {
    company.put("analytics/feeds/10", "wrong");
    LivedInCluster.nextSecond();
    IntStream.range(11, 40).forEach(i -> company.put("analytics/feeds/" + i, "wrong"));
  }

  private static void applyAnOldBranch() {
    vault.putPolicy("analytics", TYPO.formatted("analytics"));
    vault.write("auth/approle/role/analytics", "{'token_policies':'default','token_ttl':'5m'}");
    vault.write("secret/data/analytics/db", "{'data':{'password':'wrong'}}");
    vault.write("auth/approle/role/prototype", "{'token_policies':'analytics'}");
  }

  private static void destroyTheBillingWorkspace() {
    vault.delete(
        "auth/approle/role/billing",
        "identity/group/name/billing",
        "sys/policies/acl/billing",
        "secret/metadata/billing/db",
        "sys/mounts/invoices");
  }

  private static void haveIncidentsThatNobodyNotices() {
    company.put("search/api", "wrong");
    List.of("db", "api", "smtp", "admin")
        .forEach(name -> vault.delete("secret/metadata/mobile/" + name));
    vault.putPolicy("search", TYPO.formatted("search"));
    vault.delete("sys/policies/acl/mobile");
  }

  private static void letTerraformRecreateThings() {
    vault.delete("identity/entity/name/bob", "auth/approle/role/payments");
    company.addEntity("bob", "payments");
    company.addRole("approle", "payments");
  }

  /** These deletions are intended, and each takes a {@code deny} rule away. */
  private static void endProjects() {
    vault.delete("identity/group/name/apollo", "sys/policies/acl/apollo");
    vault.delete("auth/people/users/erin", "sys/policies/acl/contractor");
  }

  private static void repair(String name, String command) {
    REPAIRS.put(name, new Repair(command, company.type(command)));
  }

  private static void assertRepair(String name, int exitCode) throws IOException {
    Repair repair = Objects.requireNonNull(REPAIRS.get(name));
    Session session = repair.session();
    String screen = "$ vault-snapshot %s\n%s".formatted(repair.command(), session.screen());

    GoldenScreen.assertMatches("lived-in/" + name, screen + "exit " + session.exitCode() + "\n");
    assertThat(session.exitCode()).as(screen).isEqualTo(exitCode);
    assertThat(session.answerCount()).as(screen).isLessThanOrEqualTo(MAX_ANSWERS);
    assertThat(screen.lines().mapToInt(LivedInCluster.TERMINAL::countRows).sum())
        .as(screen)
        .isLessThanOrEqualTo(LivedInCluster.TERMINAL.rows());
  }

  private static void assertHasAccessOf(String team, JsonObject login) {
    assertThat(vault.mayRead(login, "secret/data/" + team + "/smtp")).isTrue();
    assertThat(vault.mayRead(login, "secret/data/" + team + "/admin")).isFalse();
  }

  private static void assertApplicationWorks(String team) {
    assertHasAccessOf(team, company.logInApplication("approle", team));
  }

  private static void assertAreRight(String... secrets) {
    assertThat(secrets).allSatisfy(name -> assertThat(company.passwordOf(name)).isEqualTo("right"));
  }

  @Test
  void overwrittenSecret() throws IOException {
    assertRepair("overwritten-secret", 0);
    assertAreRight("payments/db");
  }

  @Test
  void deletedSecret() throws IOException {
    assertRepair("deleted-secret", 0);
    assertAreRight("payments/api");
  }

  @Test
  void badPolicy() throws IOException {
    assertRepair("bad-policy", 0);
    assertApplicationWorks("payments");
  }

  @Test
  void overwrittenSecretNoticedLate() throws IOException {
    assertRepair("overwritten-secret-noticed-late", 0);
    assertAreRight("search/api");
  }

  @Test
  void deletedFolderNoticedLate() throws IOException {
    assertRepair("deleted-folder-noticed-late", 0);
    assertAreRight("mobile/db", "mobile/api", "mobile/smtp", "mobile/admin");
  }

  @Test
  void twoPoliciesNoticedLate() throws IOException {
    assertRepair("two-policies-noticed-late", 0);
    assertApplicationWorks("search");
    assertApplicationWorks("mobile");
  }

  @Test
  void deletedGroup() throws IOException {
    assertRepair("deleted-group", 0);
    JsonObject ann = company.logInPerson("ann");
    assertHasAccessOf("support", ann);
    assertThat(vault.mayRead(ann, "secret/data/apollo/smtp")).isFalse();
  }

  @Test
  void disabledAuthMethod() throws IOException {
    assertRepair("disabled-auth-method", 0);
    assertHasAccessOf("web", company.logInApplication("jobs", "web"));
  }

  @Test
  void bulkJob() throws IOException {
    assertRepair("bulk-job", 0);
    IntStream.range(10, 40).forEach(i -> assertAreRight("analytics/feeds/" + i));
  }

  @Test
  void jobThatRacedWithCiLeavesOneConflict() throws IOException {
    assertRepair("job-that-raced-with-ci", 3);
    assertAreRight("web/db", "web/smtp");
    assertThat(company.passwordOf("web/api")).isEqualTo("from-ci");
  }

  @Test
  void wrongApplyLeavesTheRoleThatItAdded() throws IOException {
    assertRepair("wrong-apply", 3);
    assertApplicationWorks("analytics");
    assertAreRight("analytics/db");
  }

  @Test
  void wrongDestroy() throws IOException {
    assertRepair("wrong-destroy", 0);
    assertApplicationWorks("billing");
    assertHasAccessOf("billing", company.logInPerson("dave"));
    assertAreRight("billing/db");
    assertThat(vault.has("invoices/data/bank")).isTrue();
  }

  @Test
  void wrongPersonOffboarded() throws IOException {
    assertRepair("wrong-person-offboarded", 0);
    JsonObject carol = company.logInPerson("carol");
    assertHasAccessOf("web", carol);
    assertHasAccessOf("analytics", carol);
  }

  @Test
  void colleaguesWorkIsKept() {
    assertThat(company.hasLatestBuild()).isTrue();
    assertHasAccessOf("payments", company.logInPerson("bob"));
    assertThat(company.logInPerson("grace").has("client_token")).isTrue();
    assertThat(
            List.of(
                "identity/group/name/apollo",
                "sys/policies/acl/apollo",
                "sys/policies/acl/contractor",
                "auth/people/users/erin",
                "auth/people/users/frank"))
        .noneMatch(vault::has);
  }
}
