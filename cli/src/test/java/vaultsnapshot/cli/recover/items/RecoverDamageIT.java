package vaultsnapshot.cli.recover.items;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.cli.cluster.RestoreStageTexts;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.restore.send.RestoreStage;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.clients.WritingClient;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.damage.Incident;
import vaultsnapshot.support.everything.Everything;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.backends.PostgresServer;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Passes the lines of {@code diff} to {@code recover}, after all damages of an {@link Incident} in
 * a random order. To try another order, set the system property {@code seed}.
 */
@Tag("both-products-weekly")
final class RecoverDamageIT {
  @TempDir private static Path folder;
  @AutoClose private static PostgresServer database;
  @AutoClose private static OperatedCluster vault;
  private static LocalCluster cluster;
  private static BaoApi admin;
  private static List<String> namespaces;

  private static Result planWithoutOverwrite;
  private static Result recovered;
  private static WritingClient client;

  /** The lines of {@code diff} right after the recovery, without the additions. */
  private static List<String> left;

  @BeforeAll
  static void damageAndRecover() throws IOException {
    damage();
    planWithoutOverwrite =
        run(
            "recover",
            "--snapshot",
            "before.snap",
            "--dry-run",
            "--json",
            "auth/approle/",
            "auth/userpass/users/judy",
            "auth/approle/salt",
            "transit/keys/again",
            "sys/audit/file");
    Files.write(folder.resolve("undo.txt"), recoverableLines());
    try (WritingClient writing = new WritingClient(cluster, "busy/client/")) {
      client = writing;
      recovered =
          run(
              "recover",
              "--snapshot",
              "before.snap",
              "--overwrite",
              "--json",
              "--paths",
              "undo.txt",
              "--confirm",
              "127.0.0.1");
    }
    recovered.assertExitCode(0);
    left = recoverableLines().stream().filter(line -> !line.startsWith("+")).toList();
  }

  private static void damage() {
    database = PostgresServer.start();
    vault = new OperatedCluster(3);
    cluster = vault.cluster();
    admin = cluster.admin();
    namespaces = Product.chosen() == Product.VAULT ? List.of("") : List.of("", "team/child/");

    Everything.create(admin, database);
    Incident incident = Incident.prepare(admin);
    new BaoSetup(admin).kv("busy");
    admin.post(
        "auth/approle/role/mailer/custom-secret-id",
        Json.of("secret_id", "used-once", "num_uses", 1));
    admin.post(
        "identity/group/name/parent", Json.of("member_group_ids", List.of(id("group", "old"))));
    admin.post(
        "identity/entity-alias",
        Json.of(
            "name",
            "judy",
            "canonical_id",
            id("entity", "dave"),
            "mount_accessor",
            admin.get("sys/auth/userpass").data().get("accessor")));
    admin.snapshot(folder.resolve("before.snap"));
    incident.damage(incident.remaining());
    // This locks out the role web.
    incident.ordinaryWork();
    admin.post("auth/userpass/login/judy", Json.of("password", "CANARY-1"));
    admin.post(
        "auth/jwt/config",
        Json.of(
            "jwt_validation_pubkeys",
            admin.get("auth/jwt/config").data().get("jwt_validation_pubkeys"),
            "bound_issuer",
            "other"));
    admin.post(
        "sys/auth/userpass/tune",
        Json.of(
            "token_type",
            "batch",
            "listing_visibility",
            "unauth",
            "audit_non_hmac_request_keys",
            "a",
            "default_lease_ttl",
            "system",
            "user_lockout_config",
            Json.of("lockout_threshold", "9")));
    admin.delete("database/static-roles/fixed");
    admin.delete("identity/group/name/outside");
    admin.post("sys/quotas/config", Json.of("rate_limit_exempt_paths", List.of("sys/health")));
    admin.post("pki/config/acme", Json.of("dns_resolver", "127.0.0.1:53"));
    admin.post("database/config/postgresql", Json.of("allowed_roles", "none"));
    admin.post("database/rotate-root/postgresql");
    // Apps keep trying, through a load balancer.
    for (LocalNode node : cluster.nodes()) {
      for (int i = 0; i < 7; i++) {
        logsIn(node.api(), "mailer", 0);
        logsIn(node.api(), "web", 9);
        node.api()
            .call("POST", "auth/userpass/login/ivan", Optional.of(Json.of("password", "CANARY-1")));
      }
    }
  }

  @Test
  void withoutOverwriteOnlyMissingItemsArePlanned() {
    JsonPlan plan = JsonPlan.of(planWithoutOverwrite, ExitCode.FAILED);
    String mailer = "auth/approle/role/mailer";

    assertThat(plan.changes()).containsEntry(mailer, "create");
    assertThat(plan.flagged("access")).contains(mailer);
    assertThat(plan.flagged("pause")).contains(mailer);
    assertThat(plan.notes(mailer)).contains(SideEffect.WITH_SECRET_IDS.note(3));
    assertThat(plan.skipped(Category.KEPT)).containsExactly("auth/approle/role/web");
    assertThat(plan.skipped(Category.FAILED)).hasSize(4);
    assertThat(plan.codes("transit/keys/again")).contains(ItemProblem.DIFFERENT_KEY);
    assertThat(plan.codes("auth/userpass/users/judy")).contains(ItemProblem.NEEDS_OVERWRITE);
    assertThat(plan.codes("auth/approle/salt")).contains(MergeSkipReason.FIXED_RECORD);
    assertThat(plan.codes("sys/audit/file")).contains(MergeSkipReason.AUDIT_DEVICE);
  }

  @Test
  void onePauseLosesNoWrite() {
    assertThat(recovered.err())
        .containsOnlyOnce(RestoreStageTexts.describeStage(RestoreStage.PAUSING));
    client.assertNothingIsLost(admin);
  }

  @Test
  void planNamesSideEffects() {
    JsonPlan plan = JsonPlan.of(recovered, 0);

    assertThat(plan.changes().keySet())
        .flatMap(plan::notes)
        .contains(SideEffect.MOVES_MOUNT.noteAbout(new FullPath("elsewhere/")))
        .anyMatch(note -> note.is(SideEffect.DELETES_LOGIN_ENTITY));
    assertThat(plan.codes("database/static-roles/fixed")).contains(SideEffect.ROTATES_PASSWORD);
    assertThat(plan.flagged("pause")).contains("database/static-roles/fixed");
  }

  @Test
  void outputHasNoSecret() {
    // The plan names the fields of KV secrets, and shows the text of policies.
    assertThat((recovered.out() + recovered.err()).replaceAll("CANARY-name|# CANARY-", ""))
        .doesNotContain(Incident.CANARY);
  }

  @Test
  void standbysThatNeedARestartAreNamed() {
    assertThat(
            recovered
                .err()
                .matches("(?s).*standbys keep an outdated copy of [^\n]*auth/jwt/config.*"))
        .isEqualTo(Product.chosen() == Product.OPENBAO);
  }

  @Test
  void afterwardsOnlyAdditionsAndWhatThePlanNamedDiffer() {
    Map<String, Note> expected =
        Map.of(
            "auth/approle/role/renamed", MergeSkipReason.KEPT_CREDENTIALS.note("role_id"),
            "auth/approle/role/locked-out", MergeSkipReason.KEPT_CREDENTIALS.note("secret IDs"),
            "auth/userpass/users/heidi", MergeSkipReason.KEPT_CREDENTIALS.note("password"),
            "database/config/other", MergeSkipReason.KEPT_CREDENTIALS.note("password"),
            "database/config/postgresql", MergeSkipReason.KEPT_CREDENTIALS.note("password"),
            "transit/keys/signing-ecdsa-p256",
                MergeSkipReason.KEPT_CREDENTIALS.note("latest_version"),
            "kv2/victim/burnt", MergeSkipReason.DESTROYED_VERSIONS.note(1),
            "auth/approle/role/again", MergeSkipReason.KEPT_CREDENTIALS.note("role_id"),
            "identity/oidc/key/again", MergeSkipReason.KEPT_CREDENTIALS.note());
    JsonPlan plan = JsonPlan.of(recovered, 0);

    for (String line : left) {
      String path = line.split(" +", -1)[1];
      String item = path.replaceFirst("^team/child/", "");
      // A version of KV is written again, with a new number and time.
      if (item.matches("replaced/|kv2/victim/(new|gone|hidden|again)")) {
        assertThat(plan.changes().keySet()).as(line).anyMatch(changed -> changed.startsWith(path));
      } else {
        assertThat(expected).as(line).containsKey(item);
        Note wanted = expected.get(item);
        assertThat(plan.notes(path))
            .as(line)
            .anyMatch(note -> note.is(wanted.code()) && note.values().containsAll(wanted.values()));
      }
    }
  }

  /** A transit key that was created again is refused, as the plan without --overwrite shows. */
  private static List<String> recoverableLines() {
    Result diff = run("diff", "before.snap");
    diff.assertExitCode(0);
    return diff.out().lines().filter(line -> !line.contains("transit/keys/again")).toList();
  }

  @Test
  void oldLoginsWorkOnEachNode() {
    for (LocalNode node : cluster.nodes()) {
      // For some seconds after a restore, standbys redirect a login instead of forwarding it.
      Waiting.until(
          "a node that answers itself",
          Duration.ofSeconds(60),
          () -> logsIn(node.api(), "mailer", 0));
      for (String namespace : namespaces) {
        node.api().post(namespace + "auth/approle/login", login("mailer", 0));
        node.api().post(namespace + "auth/approle/login", login("web", 1));
        node.api().post(namespace + "auth/userpass/login/ivan", Json.of("password", "CANARY-1"));

        node.api().post(namespace + "auth/partners/login/pat", Json.of("password", "CANARY"));
      }
    }
    assertThat(admin.list("auth/approle/role/mailer/secret-id")).hasSize(3);
  }

  @Test
  void entityGetsItsAliasBack() {
    assertThat(
            admin
                .post("auth/userpass/login/judy", Json.of("password", "CANARY-1"))
                .auth()
                .get("entity_id")
                .getAsString())
        .isEqualTo(id("entity", "dave"));
  }

  @Test
  void groupsGetTheirSubgroupsAndAliasesBack() {
    assertThat(Json.textList(admin.get("identity/group/name/parent").data(), "member_group_ids"))
        .containsExactly(id("group", "old"));
    assertThat(admin.get("identity/group/name/outside").data().get("alias").toString())
        .contains("admins");
  }

  @Test
  void databaseGivesCredentialsThatWork() {
    admin.get("database/creds/app");
    assertThat(
            database.accepts("static", admin.get("database/static-creds/fixed").text("password")))
        .as("rotated")
        .isTrue();
  }

  @Test
  void oldCredentialsComeBackForTypedPaths() {
    for (String namespace : namespaces) {
      admin.post(namespace + "auth/userpass/login/heidi", Json.of("password", "CANARY-2"));
    }
    admin.post(
        "auth/approle/role/locked-out/custom-secret-id", Json.of("secret_id", "CANARY-secret-2"));
    Result result =
        run(
            "recover",
            "--snapshot",
            "before.snap",
            "--overwrite",
            "--old-credentials",
            "--json",
            "--confirm",
            "127.0.0.1",
            "auth/approle/role/renamed",
            "auth/approle/role/locked-out",
            "auth/userpass/users/heidi",
            "transit/keys/signing-ecdsa-p256",
            "database/static-roles/fixed");

    assertThat(JsonPlan.of(result, 0).codes("database/static-roles/fixed"))
        .contains(SideEffect.REPLACES_CREDENTIALS, SideEffect.ROTATES_PASSWORD);
    assertThat(logsIn(admin, "renamed", 0)).isTrue();
    assertThat(logsIn(admin, "new", 0)).isFalse();
    assertThat(List.of(0, 1, 2)).allMatch(number -> logsIn(admin, "locked-out", number));
    admin.post("auth/userpass/login/heidi", Json.of("password", "CANARY-1"));
    assertThat(admin.get("transit/keys/signing-ecdsa-p256").data().get("latest_version").getAsInt())
        .isEqualTo(1);
  }

  @Test
  @Tag("openbao-only")
  void oldCredentialsAreRefusedForAListOfPaths() {
    assertThat(run("recover", "--overwrite", "--old-credentials", "--paths", "undo.txt").exitCode())
        .isEqualTo(ExitCode.USAGE);
  }

  @Test
  @Tag("openbao-only")
  void wholeNeedsThePathOfAnEngine() {
    assertThat(run("recover", "--snapshot", "before.snap", "--whole", "kv1/app/").err())
        .contains("--whole needs");
  }

  /** An engine and some items are deleted after the recovery, and one run brings them back. */
  @Nested
  final class SecondIncident {
    private static Result result;
    private static int tidyings;

    @BeforeAll
    static void deleteAndRecover() {
      vault.delete(
          "sys/mounts/kv1",
          "auth/userpass/users/ivan",
          "auth/approle/role/mailer",
          "sys/policies/acl/app-mail");
      TestCommandLine cli = new TestCommandLine(vault.variables());
      cli.when("[y/N]", SecondIncident::tidy);
      result =
          vault.recover(
              cli,
              folder.resolve("before.snap").toString(),
              "--whole",
              "kv1/app/db",
              "kv1/",
              "auth/userpass/users/ivan",
              "auth/approle/role/mailer",
              "sys/policies/acl/app-mail");
      result.assertExitCode(0);
    }

    /** The second tidying starts only when the first has ended. */
    private static void tidy() {
      for (; tidyings < 2; tidyings++) {
        Waiting.until(
            "the start of a tidying",
            Duration.ofSeconds(30),
            () -> admin.post("auth/approle/tidy/secret-id").body().toString().contains("started"));
      }
    }

    /** A deleted role leaves its accessors behind, and the server deletes them once a minute. */
    @Test
    void leftoversThatVanishAfterThePlanComeBackToo() {
      assertThat(tidyings).isEqualTo(2);
      assertThat(logsIn(admin, "mailer", 0)).isTrue();
    }

    @Test
    void wholeEngineAndSingleItemsShareOnePause() {
      assertThat(result.out())
          .containsOnlyOnce(RestoreStageTexts.describeStage(RestoreStage.PAUSING))
          .contains(
              "Recovered kv1/.",
              "Recovered auth/userpass/users/ivan.",
              "Recovered sys/policies/acl/app-mail.");
    }
  }

  @Test
  void roleWhoseRoleIdIsTakenIsRefusedBeforeTheQuestion() {
    admin.post("auth/approle/role/lost", Json.of("role_id", "taken"));
    String snapshot = vault.snapshot();
    admin.delete("auth/approle/role/lost");
    admin.post("auth/approle/role/taker", Json.of("role_id", "taken"));

    assertRefused(
        snapshot,
        "auth/approle/role/lost",
        "This role's original role_id now belongs to another role");
  }

  @Test
  void userOfAMethodThatWasEnabledAgainIsRefusedBeforeTheQuestion() {
    new BaoSetup(admin).enableAuth("userpass", "guests");
    admin.post("auth/guests/users/pat", Json.of("password", "secret"));
    String snapshot = vault.snapshot();
    admin.delete("sys/auth/guests");
    new BaoSetup(admin).enableAuth("userpass", "guests");

    assertRefused(snapshot, "auth/guests/users/pat", "recover auth/guests/ --whole");
  }

  private static void assertRefused(String snapshot, String path, String reason) {
    Result result = run("recover", "--snapshot", snapshot, path);

    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.err()).contains(reason, "Nothing was changed.");
    assertThat(result.out()).doesNotContain("Apply?");
  }

  private static boolean logsIn(BaoApi api, String role, int secretId) {
    return api.call("POST", "auth/approle/login", Optional.of(login(role, secretId))).isSuccess();
  }

  private static JsonObject login(String role, int secretId) {
    return Json.of("role_id", "CANARY-" + role, "secret_id", "CANARY-secret-" + secretId);
  }

  private static String id(String kind, String name) {
    return admin.get("identity/%s/name/%s".formatted(kind, name)).text("id");
  }

  /** Finds the files that the arguments name in the folder, and agrees to all questions. */
  private static Result run(String... arguments) {
    return vault.run(
        new TestCommandLine(vault.variables()),
        List.of("yes"),
        Stream.of(arguments)
            .map(word -> word.matches(".*[.](snap|txt)") ? folder.resolve(word).toString() : word)
            .toArray(String[]::new));
  }
}
