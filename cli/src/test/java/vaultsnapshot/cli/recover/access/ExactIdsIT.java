package vaultsnapshot.cli.recover.access;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.clients.Authenticator;
import vaultsnapshot.support.clients.IdToken;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.backends.LocalIssuer;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.shell.Terminal;

/** What comes back in a pause keeps its IDs, and no run breaks what works. Logins judge that. */
@Tag("both-products-weekly")
final class ExactIdsIT {
  private static final String PASSWORD = "{'password':'secret'}";

  @AutoClose private static OperatedCluster vault;
  private static String userpass;
  private static String approle;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    userpass = vault.enable("auth/userpass", "userpass");
    approle = vault.enable("auth/approle", "approle");
    vault.enable("kv", "kv1");
    vault.write("kv/shared", "{'a':'b'}");
    policy("reader", "kv/shared");
  }

  private static void policy(String name, String path) {
    vault.write(
        "sys/policies/acl/" + name, "{'policy':'path \"%s\" { capabilities = [\"read\"] }'}", path);
  }

  /** Creates a user with an entity, and returns the entity's ID. */
  private static String person(String name, String entity) {
    vault.write("auth/userpass/users/" + name, PASSWORD);
    String id = vault.identity("entity", name, entity);
    vault.alias(id, userpass, name);
    return id;
  }

  private static JsonObject logIn(String name) {
    return vault.logIn("auth/userpass/login/" + name, PASSWORD);
  }

  private static boolean needsCode(String name) {
    return logIn(name).get("client_token").getAsString().isEmpty();
  }

  private static String totpMethod() {
    return vault
        .write("identity/mfa/method/totp", "{'issuer':'Example'}")
        .get("method_id")
        .getAsString();
  }

  private static void enforce(String name, String method, String group) {
    vault.write(
        "identity/mfa/login-enforcement/" + name,
        "{'mfa_method_ids':'%s','identity_group_ids':'%s'}",
        method,
        group);
  }

  private static void assertRefersTo(List<Note> notes, ItemProblem problem, String path) {
    assertThat(notes)
        .filteredOn(note -> note.is(problem))
        .flatMap(Note::paths)
        .contains(new FullPath(path));
  }

  @Test
  void mfaStaysOnAfterItsGroupWasReplaced() {
    String ann = person("ann", "{}");
    String method = totpMethod();
    Authenticator phone = new Authenticator(vault.admin(), method, ann);
    String group = vault.identity("group", "staff", "{'member_entity_ids':'%s'}", ann);
    enforce("staff", method, group);
    String before = vault.snapshot();
    vault.delete("identity/group/name/staff");
    enforce("staff", method, vault.identity("group", "staff", "{'member_entity_ids':'%s'}", ann));
    String enforcement = "identity/mfa/login-enforcement/staff";
    assertThat(vault.diff(before)).contains("~ identity/group/name/staff created again");

    String staff = "identity/group/name/staff";
    assertRefersTo(
        JsonPlan.of(vault.recover(before, enforcement, "--overwrite", "--json"), 3)
            .notes(enforcement),
        ItemProblem.BREAKS_REFERENCE,
        staff);
    assertRefersTo(
        JsonPlan.of(vault.recover(before, staff, "--exact", "--overwrite", "--json"), 3)
            .notes(staff),
        ItemProblem.ID_IN_USE,
        enforcement);
    assertThat(needsCode("ann")).isTrue();

    JsonPlan plan =
        JsonPlan.of(vault.recover(before, enforcement, staff, "--overwrite", "--json"), 0);
    assertThat(plan.codes(staff)).contains(SideEffect.RECREATED, SideEffect.ORIGINAL_ID);
    assertThat(plan.flagged("pause")).contains(staff);
    assertThat(vault.id("group", "staff")).isEqualTo(group);
    assertThat(needsCode("ann")).isTrue();
    assertThat(phone.finish(vault.admin(), logIn("ann")).get("client_token").getAsString())
        .isNotEmpty();
    assertThat(vault.diff(before)).isEmpty();
  }

  /** Items that need a pause are deleted, and so are engines that alone would need none. */
  @Nested
  final class RunThatPausesAnyway {
    private static String method;
    private static Authenticator phone;
    private static String idToken;
    private static String issuer;
    private static String serial;
    private static Result planWithoutTheMethod;
    private static JsonPlan plan;

    @BeforeAll
    static void deleteAndRecover() {
      createItems();
      createEngines();
      String before = vault.snapshot();
      vault.delete(
          "identity/mfa/login-enforcement/bob",
          "identity/mfa/method/totp/" + method,
          "identity/oidc/role/team",
          "identity/oidc/key/team",
          "sys/mounts/ca",
          "sys/mounts/history",
          "sys/mounts/partly");
      // The server deletes the public keys when it next looks for expired ones, as after a restore.
      vault.admin().restore(Path.of(vault.snapshot()), false);
      vault.awaitReadable("kv/shared");

      planWithoutTheMethod =
          vault.recover(before, "identity/mfa/login-enforcement/bob", "--dry-run", "--json");
      plan =
          JsonPlan.of(
              vault.recover(
                  before,
                  "--json",
                  "identity/mfa/",
                  "identity/oidc/",
                  "ca/",
                  "history/",
                  "partly/",
                  "--exclude",
                  "partly/b"),
              0);
    }

    private static void createItems() {
      String bob = person("bob", "{}");
      method = totpMethod();
      phone = new Authenticator(vault.admin(), method, bob);
      enforce("bob", method, vault.identity("group", "bobs", "{'member_entity_ids':'%s'}", bob));
      vault.write("identity/oidc/key/team", "{'allowed_client_ids':'*'}");
      vault.write("identity/oidc/role/team", "{'key':'team'}");
      policy("oidc", "identity/oidc/token/team");
      person("sam", "{'policies':'oidc'}");
      idToken =
          vault
              .admin()
              .withToken(logIn("sam").get("client_token").getAsString())
              .get("identity/oidc/token/team")
              .text("token");
    }

    private static void createEngines() {
      vault.enable("ca", "pki");
      issuer =
          vault
              .write("ca/root/generate/internal", "{'common_name':'CA','key_type':'ec'}")
              .get("issuer_id")
              .getAsString();
      vault.write("ca/roles/web", "{'allow_any_name':true,'key_type':'ec','max_ttl':'1h'}");
      serial =
          vault.write("ca/issue/web", "{'common_name':'a'}").get("serial_number").getAsString();
      vault.write("ca/revoke", "{'serial_number':'%s'}", serial);
      vault.enable("history", "kv2");
      List.of(1, 2)
          .forEach(version -> vault.write("history/data/a", "{'data':{'version':%d}}", version));
      vault.enable("partly", "kv2");
      List.of("a", "b").forEach(name -> vault.write("partly/data/" + name, "{'data':{'a':1}}"));
    }

    @Test
    void planNamesTheMethodThatAnEnforcementNeeds() {
      String enforcement = "identity/mfa/login-enforcement/bob";
      JsonPlan incomplete = JsonPlan.of(planWithoutTheMethod, 3);

      assertThat(incomplete.skipped(Category.NEEDS_REPAIR)).containsExactly(enforcement);
      assertRefersTo(
          incomplete.notes(enforcement),
          ItemProblem.DEAD_REFERENCE,
          "identity/mfa/method/" + method);
    }

    @Test
    void mfaMethodAcceptsTheCodesOfTheOldPhone() {
      assertThat(phone.finish(vault.admin(), logIn("bob")).get("client_token").getAsString())
          .isNotEmpty();
    }

    @Test
    void oidcKeyVerifiesOldTokens() throws GeneralSecurityException {
      assertThat(IdToken.verify(vault.admin(), idToken).get("sub").getAsString())
          .isEqualTo(vault.id("entity", "sam"));
    }

    @Test
    void caComesBackWithItsIdAndItsRevocations() {
      assertThat(plan.notices()).contains(PlanNotice.WHOLE_MOUNTS.note());
      assertThat(vault.read("ca/config/issuers", "default")).isEqualTo(issuer);
      assertThat(vault.read("ca/cert/" + serial, "revocation_time")).isNotEqualTo("0");
    }

    @Test
    void secretComesBackWithItsVersions() {
      assertThat(vault.has("history/data/a?version=2")).isTrue();
    }

    @Test
    void excludedSecretStaysDeleted() {
      assertThat(vault.admin().list("partly/metadata")).containsExactly("a");
    }
  }

  @Test
  void aliasAndRoleIdChangeOnlyTogether() {
    String role = "auth/approle/role/mailer";
    vault.write(role, "{'bind_secret_id':false,'token_bound_cidrs':'127.0.0.1/32'}");
    String oldRoleId = vault.read(role + "/role-id", "role_id");
    String entity = vault.identity("entity", "mailer", "{'policies':'reader'}");
    vault.alias(entity, approle, oldRoleId);
    String before = vault.snapshot();
    vault.delete(role);
    vault.write(role, "{'bind_secret_id':false,'token_bound_cidrs':'127.0.0.1/32','token_ttl':60}");
    String newRoleId = vault.read(role + "/role-id", "role_id");
    String alias =
        Json.objects(vault.read("identity/entity/name/mailer"), "aliases")
            .getFirst()
            .get("id")
            .getAsString();
    vault.write(
        "identity/entity-alias/id/" + alias,
        "{'name':'%s','canonical_id':'%s','mount_accessor':'%s'}",
        newRoleId,
        entity,
        approle);
    assertThat(vault.diff(before))
        .anyMatch(line -> line.startsWith("~ " + role + " created again"));

    // Without a pause too.
    assertThat(
            vault
                .recover(before, "identity/entity/name/mailer", "--overwrite")
                .assertExitCode(3)
                .output())
        .contains("refers to " + role, "Recover both in one command")
        .doesNotContain(oldRoleId, newRoleId);
    assertRefersTo(
        JsonPlan.of(vault.recover(before, role, "--overwrite", "--old-credentials", "--json"), 3)
            .notes(role),
        ItemProblem.ID_IN_USE,
        "identity/entity/name/mailer");
    assertThat(
            vault.mayRead(
                vault.logIn("auth/approle/login", "{'role_id':'%s'}", newRoleId), "kv/shared"))
        .isTrue();

    vault
        .recover(before, role, "identity/entity/name/mailer", "--overwrite", "--old-credentials")
        .assertExitCode(0);
    assertThat(
            vault.mayRead(
                vault.logIn("auth/approle/login", "{'role_id':'%s'}", oldRoleId), "kv/shared"))
        .isTrue();
  }

  @Test
  void policyKeepsTheAccessorThatWorks() {
    String template = "kv/{{identity.entity.aliases.%s.name}}";
    policy("own-folder", template.formatted(vault.enable("auth/people", "userpass")));
    String before = vault.snapshot();
    vault.delete("sys/auth/people");
    String accessor = vault.enable("auth/people", "userpass");
    policy("own-folder", template.formatted(accessor));

    assertThat(
            vault
                .recover(before, "sys/policies/acl/own-folder", "--overwrite")
                .assertExitCode(3)
                .output())
        .contains("recover sys/policies/acl/own-folder auth/people/ --whole --overwrite");
    assertThat(vault.read("sys/policies/acl/own-folder", "policy")).contains(accessor);
  }

  @Test
  void singleCaKeepsItsIdAndItsRevocationIsNamed() {
    vault.enable("root", "pki");
    vault.write("root/root/generate/internal", "{'common_name':'Root','key_type':'ec'}");
    vault.enable("sub", "pki");
    String request =
        vault
            .write("sub/intermediate/generate/internal", "{'common_name':'Sub','key_type':'ec'}")
            .get("csr")
            .getAsString();
    JsonObject signed =
        vault.write("root/root/sign-intermediate", "{'csr':'%s','ttl':'48h'}", request);
    vault.write("sub/intermediate/set-signed", "{'certificate':%s}", signed.get("certificate"));
    String issuer = vault.read("sub/config/issuers", "default");
    vault.write(
        "sub/roles/web",
        "{'allow_any_name':true,'key_type':'ec','max_ttl':'1h','issuer_ref':'%s'}",
        issuer);
    String before = vault.snapshot();
    vault.delete("sub/root");
    vault.write("root/revoke", "{'serial_number':%s}", signed.get("serial_number"));

    JsonPlan plan =
        JsonPlan.of(vault.recover(before, "sub/issuer/" + issuer, "--exact", "--json"), 3);
    assertRefersTo(plan.notes("sub/issuer/" + issuer), ItemProblem.REVOKED_BY_PARENT, "root/");

    assertThat(vault.read("sub/config/issuers", "default")).isEqualTo(issuer);
    vault.write("sub/issue/web", "{'common_name':'a'}");
    assertThat(vault.read("sub/issuer/" + issuer + "/crl", "crl")).contains("BEGIN X509 CRL");
    assertThat(
            vault.read("root/cert/" + signed.get("serial_number").getAsString(), "revocation_time"))
        .isNotEqualTo("0");
  }

  /** One entity is deleted and one is merged, and a transit key becomes exportable. */
  @Nested
  final class ExactOverwrite {
    private static final String KEY = "transit/keys/k";

    private static String deleted;
    private static String team;
    private static JsonObject token;
    private static String merged;
    private static String other;
    private static String fromLogin;
    private static List<String> ciphertexts;
    private static Result planWithoutPause;
    private static Result declined;
    private static JsonPlan plan;
    private static List<String> left;

    @BeforeAll
    static void changeAndRecover() {
      createEntities();
      vault.enable("transit", "transit");
      vault.write(KEY, "{}");
      String first = encrypt();
      String before = vault.snapshot();

      vault.delete("identity/entity/id/" + deleted);
      fromLogin = logIn("deleted").get("entity_id").getAsString();
      vault.write(
          "identity/entity/merge", "{'from_entity_ids':'%s','to_entity_id':'%s'}", merged, other);
      assertThat(vault.mayRead(token, "kv/shared")).isFalse();
      vault.write(KEY + "/rotate", "{}");
      ciphertexts = List.of(first, encrypt());
      vault.write(KEY + "/config", "{'exportable':true,'min_decryption_version':2}");

      planWithoutPause = vault.recover(before, KEY, "--dry-run", "--json");
      String[] arguments = {
        "recover",
        "--snapshot",
        before,
        "--confirm",
        "127.0.0.1",
        "--exact",
        "--overwrite",
        "--json",
        "identity/entity/name/deleted",
        "identity/entity/name/merged",
        KEY
      };
      TestCommandLine cli = new TestCommandLine(vault.variables());
      declined = vault.run(cli, List.of("no"), arguments);
      plan = JsonPlan.of(vault.run(cli, List.of("yes"), arguments), 0);
      left = vault.diff(before);
    }

    private static void createEntities() {
      policy("by-id", "kv/{{identity.entity.id}}");
      deleted = person("deleted", "{'policies':'by-id'}");
      vault.write("kv/" + deleted, "{'a':'b'}");
      team =
          vault.identity(
              "group", "readers", "{'policies':'reader','member_entity_ids':'%s'}", deleted);
      vault.write("sys/auth/local", "{'type':'userpass','local':true}");
      vault.write("auth/local/users/deleted", PASSWORD);
      vault.alias(deleted, vault.read("sys/auth/local", "accessor"), "deleted");
      token = logIn("deleted");
      merged = person("merged", "{}");
      other = vault.identity("entity", "other", "{'policies':'reader'}");
    }

    private static String encrypt() {
      return vault
          .write("transit/encrypt/k", "{'plaintext':'aGk='}")
          .get("ciphertext")
          .getAsString();
    }

    @Test
    void noChangesNothing() {
      assertThat(declined.assertExitCode(3).output()).contains("Nothing was changed.");
    }

    @Test
    void tokenOfTheDeletedEntityWorksAgain() {
      assertThat(vault.mayRead(token, "kv/shared")).isTrue();
      assertThat(vault.mayRead(token, "kv/" + deleted)).isTrue();
      assertThat(vault.id("group", "readers")).isEqualTo(team);
    }

    @Test
    void deletedEntityReplacesTheOneThatALoginHasCreated() {
      assertThat(plan.changes().keySet())
          .flatMap(plan::codes)
          .contains(SideEffect.DELETES_LOGIN_ENTITY);
      assertThat(logIn("deleted").get("entity_id").getAsString()).isEqualTo(deleted);
      assertThat(vault.has("identity/entity/id/" + fromLogin)).isFalse();
    }

    @Test
    void aliasOfALocalAuthMethodComesBack() {
      assertThat(vault.logIn("auth/local/login/deleted", PASSWORD).get("entity_id").getAsString())
          .isEqualTo(deleted);
    }

    @Test
    void mergedEntityTakesItsAliasBack() {
      assertThat(plan.fields("identity/entity/name/other"))
          .contains(new FieldDiff.ListDiff("aliases", List.of("auth/userpass/merged"), List.of()));
      assertThat(logIn("merged").get("entity_id").getAsString()).isEqualTo(merged);
      assertThat(vault.id("entity", "other")).isEqualTo(other);
    }

    @Test
    void exportableGoesOffOnlyInAPause() {
      JsonPlan online = JsonPlan.of(planWithoutPause, 3);

      assertThat(online.notes(KEY)).contains(ItemProblem.NEEDS_EXACT.note("exportable"));
      assertThat(online.fields(KEY)).map(FieldDiff::name).doesNotContain("exportable");
      assertThat(vault.read(KEY, "exportable")).isEqualTo("false");
    }

    @Test
    void oldAndNewVersionsOfTheKeyDecrypt() {
      for (String text : ciphertexts) {
        assertThat(vault.write("transit/decrypt/k", "{'ciphertext':'%s'}", text).toString())
            .contains("aGk=");
      }
    }

    @Test
    void onlyTheRotatedKeyStillDiffers() {
      assertThat(left).singleElement().asString().startsWith("~ " + KEY + " ");
    }
  }

  /** An external group and an entity are deleted. Its user logs in during the first of two runs. */
  @Nested
  final class LoginAfterThePlan {
    private static String group;
    private static JsonObject leaver;
    private static String late;
    private static Result firstRun;

    @BeforeAll
    static void deleteAndRecover() {
      LocalIssuer provider = new LocalIssuer();
      String accessor = vault.enable("auth/jwt", "jwt");
      vault.write("auth/jwt/config", "{'jwt_validation_pubkeys':['%s']}", provider.publicKeyPem());
      // The test's provider has no claim for groups, so the subject is also the name of one.
      vault.write(
          "auth/jwt/role/sso",
          "{'role_type':'jwt','user_claim':'sub','groups_claim':'sub','bound_audiences':'%s'}",
          LocalIssuer.AUDIENCE);
      group = vault.identity("group", "admins", "{'type':'external','policies':'reader'}");
      vault.write(
          "identity/group-alias",
          "{'name':'leaver','canonical_id':'%s','mount_accessor':'%s'}",
          group,
          accessor);
      leaver =
          vault.logIn(
              "auth/jwt/login",
              "{'role':'sso','jwt':'%s'}",
              provider.token("leaver", Duration.ofHours(1)));
      assertThat(vault.mayRead(leaver, "kv/shared")).isTrue();
      late = person("late", "{}");
      String before = vault.snapshot();
      vault.delete("identity/group/name/admins", "identity/entity/name/late");

      TestCommandLine interrupted = new TestCommandLine(vault.variables());
      interrupted.when("[y/N]", () -> logIn("late"));
      String[] arguments = {"--exact", "identity/group/name/admins", "identity/entity/name/late"};
      firstRun = vault.recover(interrupted, before, arguments);
      vault.recover(before, arguments).assertExitCode(0);
    }

    @Test
    void loginStopsTheFirstRun() {
      assertThat(firstRun.assertExitCode(3).output())
          .contains("identity/entity/name/late has changed since the plan was made");
    }

    @Test
    void entityGetsItsOldIdInTheSecondRun() {
      assertThat(logIn("late").get("entity_id").getAsString()).isEqualTo(late);
    }

    @Test
    void externalGroupGetsItsIdButNoOldMembers() {
      assertThat(vault.id("group", "admins")).isEqualTo(group);
      assertThat(vault.mayRead(leaver, "kv/shared")).isFalse();
    }
  }

  @Test
  void commandDoesNotLockItselfOut() {
    vault.putPolicy("admin", BaoSetup.ADMIN_HCL);
    String operator = person("operator", "{}");
    vault.identity("group", "operators", "{'policies':'admin'}");
    vault.identity("entity", "gone", "{}");
    String before = vault.snapshot();
    vault.write("identity/group/name/operators", "{'member_entity_ids':'%s'}", operator);
    vault.delete("identity/entity/name/gone");
    String token = logIn("operator").get("client_token").getAsString();

    Result result =
        vault.recover(
            vault.withToken(token),
            before,
            "--exact",
            "--overwrite",
            "identity/group/name/operators",
            "identity/entity/name/gone");

    assertThat(result.assertExitCode(3).output())
        .contains("would lose the policy admin", "vault token create -orphan")
        .doesNotContain("Pausing");
    String orphan =
        vault
            .admin()
            .withToken(token)
            .createToken(
                json(
                    "{'no_parent':true,'no_default_policy':true,'policies':['admin'],'ttl':'1h'}"));
    vault
        .recover(
            vault.withToken(orphan),
            before,
            "--exact",
            "--overwrite",
            "--dry-run",
            "identity/group/name/operators",
            "identity/entity/name/gone")
        .assertExitCode(0);
  }

  @Test
  @Tag("openbao-only")
  void planNamesAllObstaclesAtOnce() {
    for (String path : List.of("auth/one", "auth/two")) {
      vault.enable(path, "userpass");
      vault.write(path + "/users/old", PASSWORD);
    }
    vault.write("kv/waits", "{'a':'b'}");
    String before = vault.snapshot();
    vault.delete("kv/waits");
    for (String path : List.of("auth/one", "auth/two")) {
      vault.delete("sys/" + path);
      vault.enable(path, "userpass");
      vault.write(path + "/users/new", PASSWORD);
    }

    assertThat(
            vault.recover(before, "auth/one/", "auth/two/", "kv/waits").assertExitCode(3).output())
        .contains("vault auth move auth/one/ auth/one-replaced/", "vault auth disable two/");
    assertThat(vault.has("kv/waits")).isFalse();
  }

  @Test
  void autopilotComesBackOnlyByItsName() {
    String path = "sys/storage/raft/autopilot/configuration";
    String before = vault.snapshot();
    vault.write(path, "{'max_trailing_logs':77}");

    assertThat(vault.diff(before)).containsExactly("~ " + path + " max_trailing_logs 1000 -> 77");
    assertThat(vault.recover(before, "sys/", "--overwrite").assertExitCode(0).output())
        .doesNotContain("autopilot");
    assertThat(
            JsonPlan.of(vault.recover(before, path, "--overwrite", "--json"), 0).flagged("pause"))
        .isEmpty();
    assertThat(vault.read(path, "max_trailing_logs")).isEqualTo("1000");
  }

  @Test
  void addressOfAConnectionStaysWithItsCurrentPassword() {
    vault.enable("queue", "rabbitmq");
    String connection =
        "{'connection_uri':'http://127.0.0.1:%d','username':'vault','password':'%s','verify_connection':false}";
    vault.write("queue/config/connection", connection, 1, "retired");
    vault.write("queue/roles/app", "{'tags':'a'}");
    String before = vault.snapshot();
    vault.write("queue/config/connection", connection, 2, "present");
    vault.delete("queue/roles/app");

    JsonPlan plan =
        JsonPlan.of(
            vault.recover(
                before, "queue/config/connection", "queue/roles/app", "--overwrite", "--json"),
            3);
    assertThat(plan.notes("queue/config/connection"))
        .contains(
            MergeSkipReason.KEPT_CREDENTIALS.note("password"),
            ItemProblem.ACCOUNT_KEPT.note("connection_uri"));

    assertThat(vault.diff(before))
        .containsExactly("~ queue/config/connection connection_uri, password");
  }

  @Test
  @Tag("openbao-only")
  void planRefusesATakenName() {
    String id = vault.identity("entity", "max", "{}");
    String before = vault.snapshot();
    vault.write("identity/entity/id/" + id, "{'name':'max-old'}");
    vault.identity("entity", "max", "{}");

    Result result =
        vault.recover(
            before, "identity/entity/name/max", "--exact", "--overwrite", "--dry-run", "--json");

    assertThat(JsonPlan.of(result, 3).codes("identity/entity/name/max"))
        .contains(ItemProblem.NAME_IN_USE);
  }

  @Test
  @Tag("openbao-only")
  void wholeHidesNoRefusal() {
    Result result = vault.recover(vault.snapshot(), "sys/audit/file", "--whole", "--json");

    assertThat(JsonPlan.of(result, 3).codes("sys/audit/file"))
        .contains(MergeSkipReason.AUDIT_DEVICE);
  }

  @Test
  @Tag("openbao-only")
  void terminalOffersThePause() throws Exception {
    String id = vault.identity("group", "offered", "{}");
    String before = vault.snapshot();
    vault.delete("identity/group/name/offered");
    String command = "'%s/bin/java' -jar '%s' recover identity/group/name/offered --snapshot '%s'";

    String output =
        new Terminal(Path.of(before).getParent(), vault.variables())
            .run(
                command.formatted(
                    System.getProperty("java.home"), InstalledTools.commandLineJar(), before),
                text -> {
                  if (text.endsWith("(hidden): ")) {
                    return vault.keys().get(text.endsWith("1 of 2 (hidden): ") ? 0 : 1);
                  }
                  if (text.endsWith("(127.0.0.1): ")) {
                    return "127.0.0.1";
                  }
                  return text.matches("(?s).*\\[y/N]\\s+") ? "yes" : "";
                });

    assertThat(output)
        .containsSubsequence("new IDs", "Plan with a pause?", "[pause]", "with its original ID");
    assertThat(vault.id("group", "offered")).isEqualTo(id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"group", "entity"})
  void planNamesThePoliciesThatOnlyTheReplacedOneHas(String kind) {
    String path = "identity/" + kind + "/name/replaced";
    vault.identity(kind, "replaced", "{'policies':['both','original']}");
    String before = vault.snapshot();
    vault.delete(path);
    vault.identity(kind, "replaced", "{'policies':['both','later']}");

    assertThat(
            List.of(
                vault.undo(before, "--dry-run"),
                vault.recover(before, path, "--exact", "--overwrite", "--dry-run")))
        .allSatisfy(plan ->
            assertThat(plan.assertExitCode(0).output())
                .contains("-/+ " + path, "policies: -later"));
  }
}
