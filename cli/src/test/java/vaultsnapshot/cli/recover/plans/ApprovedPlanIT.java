package vaultsnapshot.cli.recover.plans;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.FaultyConnection;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.backends.LocalIssuer;

/** What is written is what the reviewer approved, whatever has happened since. */
final class ApprovedPlanIT {
  @AutoClose private static OperatedCluster vault;
  private static int tests;
  private final String name = "t" + ++tests;
  private final Path file = vault.file(name + ".json");

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
    vault.enable("auth/approle", "approle");
  }

  private String snapshotWithSecrets() {
    vault.enable(name, "kv2");
    vault.write(name + "/metadata/a", "{'custom_metadata':{'team':'a'}}");
    Stream.of("a", "b").forEach(secret -> put(secret, "right"));
    return vault.snapshot();
  }

  private void put(String secret, String value) {
    vault.write(name + "/data/" + secret, "{'data':{'password':'%s'}}", value);
  }

  /** The arguments are for {@code recover}. An undo reverts everything. */
  private void save(String command, String snapshot, String... arguments) {
    (command.equals("undo")
            ? vault.undo(snapshot, "--out=" + file)
            : vault.recover(
                snapshot,
                Stream.concat(Stream.of(arguments), Stream.of("--out=" + file))
                    .toArray(String[]::new)))
        .assertExitCode(0);
  }

  private Result apply(TestCommandLine cli, String command) {
    return vault.run(
        cli, List.of(), command, "--plan=" + file, "--json", "--yes", "--confirm=127.0.0.1");
  }

  private JsonPlan apply(String command, int exitCode) {
    return JsonPlan.of(apply(new TestCommandLine(vault.variables()), command), exitCode);
  }

  private void assertOutOfDate(String command) {
    assertThat(apply(command, 3).status()).isEqualTo("out-of-date");
  }

  private void edit(Consumer<JsonObject> change) throws IOException {
    JsonObject plan = Json.parseObject(Files.readString(file)).orElseThrow();
    change.accept(plan);
    Files.writeString(file, plan.toString());
  }

  @Test
  void anotherDestroyedSecretIdStaysDestroyed() {
    String role = "auth/approle/role/" + name;
    vault.write(role, "{}");
    List<JsonElement> ids =
        Stream.generate(() -> vault.write(role + "/secret-id", "{}").get("secret_id"))
            .limit(2)
            .toList();
    String snapshot = vault.snapshot();
    vault.write(role + "/secret-id/destroy", "{'secret_id':%s}", ids.getFirst());
    save("recover", snapshot, role, "--overwrite", "--old-credentials");
    vault.write(role + "/secret-id/destroy", "{'secret_id':%s}", ids.getLast());

    assertOutOfDate("recover");
  }

  @ParameterizedTest
  @CsvSource({"recover,/a", "recover,/", "undo,/"})
  void destroyedVersionStaysDestroyed(String command, String path) {
    String snapshot = snapshotWithSecrets();
    vault.delete(name + "/data/a");
    save(command, snapshot, name + path);
    vault.write(name + "/destroy/a", "{'versions':[1]}");

    assertOutOfDate(command);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void unreadableLimitsAloneDoNotOutdateAPlan(boolean evicts) {
    String snapshot = snapshotWithSecrets();
    vault.write(name + "/config", "{'max_versions':2}");
    put("a", "wrong");
    if (evicts) {
      // The truncated history now looks like a limit to a token that can't read the real one.
      put("a", "worse");
    }
    vault.write(name + "/config", "{'max_versions':10}");
    save("recover", snapshot, name + "/a");
    vault
        .admin()
        .post(
            "sys/policies/acl/" + name,
            Json.of(
                "policy",
                "path \"%s/+/a\" { capabilities = [\"read\", \"update\"] }".formatted(name)));
    String token = vault.admin().createTokenWithPolicy(name);

    JsonPlan result = JsonPlan.of(apply(vault.withToken(token), "recover"), evicts ? 3 : 0);
    assertThat(result.status()).isEqualTo(evicts ? "out-of-date" : "complete");
    assertThat(result.codes(name + "/a"))
        .contains(evicts ? SideEffect.EVICTS_VERSIONS : OmissionReason.UNREADABLE_LIMITS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{token_num_uses:4,token_ttl:240}", "{token_ttl:120}"})
  void listedConflictThatIsEditedAgainStillFails(String edit) {
    String role = "auth/approle/role/" + name;
    vault.write(role, "{'token_ttl':60,'token_num_uses':1}");
    String from = snapshotWithSecrets();
    vault.write(role, "{'token_ttl':120,'token_num_uses':2}");
    put("a", "wrong");
    String to = vault.snapshot();
    vault.write(role, "{'token_ttl':180,'token_num_uses':1}");
    vault.undo(from, to, "--out=" + file).assertExitCode(3);
    vault.write(role, edit);

    JsonPlan result = apply("undo", 3);

    assertThat(result.written()).containsExactly(name + "/a");
    assertThat(result.skipped(Skip.Category.CONFLICT)).containsExactly(role);
    assertThat(Json.textList(result.json(), "excluded")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyAMemberFromTheSnapshotMayLogInToARecreatedGroup(boolean isStranger) {
    LocalIssuer provider = new LocalIssuer();
    String mount = "auth/" + name;
    String group = "identity/group/name/" + name;
    String accessor = vault.enable(mount, "jwt");
    vault.write(mount + "/config", "{'jwt_validation_pubkeys':['%s']}", provider.publicKeyPem());
    vault.write(
        mount + "/role/sso",
        "{'role_type':'jwt','user_claim':'sub','groups_claim':'sub','bound_audiences':'%s'}",
        LocalIssuer.AUDIENCE);
    Runnable createEntity =
        () -> vault.alias(vault.identity("entity", name, "{}"), accessor, "ann");
    Consumer<String> createGroup =
        policy ->
            vault.write(
                "identity/group-alias",
                "{'name':'ann','canonical_id':'%s','mount_accessor':'%s'}",
                vault.identity("group", name, "{'type':'external','policies':'%s'}", policy),
                accessor);
    Runnable logIn =
        () ->
            vault.logIn(
                mount + "/login",
                "{'role':'sso','jwt':'%s'}",
                provider.token("ann", Duration.ofHours(1)));
    createEntity.run();
    createGroup.accept("right");
    logIn.run();
    String from = vault.snapshot();
    vault.delete(group);
    createGroup.accept("wrong");
    vault.undo(from, vault.snapshot(), "--out=" + file).assertExitCode(0);
    if (isStranger) {
      vault.delete("identity/entity/name/" + name);
      createEntity.run();
    }
    logIn.run();

    JsonPlan result = apply("undo", isStranger ? 3 : 0);

    assertThat(result.codes(group))
        .contains(isStranger ? SideEffect.GAINS_ALIAS_MEMBERS : SideEffect.REGAINS_ALIAS_MEMBERS);
    assertThat(Json.textList(vault.read(group), "policies"))
        .containsExactly(isStranger ? "wrong" : "right");
  }

  @Test
  void missingEnforcementIsReportedEvenIfTheFileLacksIt() throws IOException {
    String enforcement = "identity/mfa/login-enforcement/" + name;
    String entity = "identity/entity/name/" + name;
    vault.write(
        enforcement,
        "{'mfa_method_ids':%s,'auth_method_types':'approle'}",
        vault.write("identity/mfa/method/totp", "{'issuer':'test'}").get("method_id"));
    vault.identity("entity", name, "{}");
    String snapshot = vault.snapshot();
    vault.delete(enforcement, entity);
    vault.recover(snapshot, "identity/", "--out=" + file).assertExitCode(3);
    // Version 0.17 didn't look for enforcements.
    edit(plan -> plan.add("skipped", new JsonArray()));

    JsonPlan result = apply("recover", 3);

    assertThat(result.written()).containsExactly(entity);
    assertThat(result.codes(enforcement)).contains(ItemProblem.ENFORCEMENT_MISSING);
    assertThat(Json.textList(result.json(), "excluded")).isEmpty();
  }

  @Test
  void undoDoesNotFollowAMovedMount() {
    String snapshot = snapshotWithSecrets();
    put("a", "wrong");
    vault.undo(snapshot, vault.snapshot(), "--out=" + file).assertExitCode(0);
    vault.move(name, name + "-public");

    assertOutOfDate("undo");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void mountWithOneOfItsSecretsIsNotDone(boolean byLine) throws IOException {
    String snapshot = snapshotWithSecrets();
    vault.delete("sys/mounts/" + name);
    vault
        .undo(
            snapshot,
            byLine
                ? "--paths=" + Files.writeString(vault.file("lines"), name + "/")
                : vault.snapshot(),
            "--out=" + file)
        .assertExitCode(0);
    vault.undo(snapshot, "--path", name + "/a").assertExitCode(0);

    assertOutOfDate("undo");
  }

  @Test
  void deletionsScheduledDuringTheReviewAreCancelled() {
    String snapshot = snapshotWithSecrets();
    vault.write(name + "/config", "{'delete_version_after':'1h'}");
    save("undo", snapshot);
    Stream.of("a", "new").forEach(secret -> put(secret, "later"));

    apply("undo", 0);

    assertThat(List.of("a", "new"))
        .allSatisfy(secret ->
            assertThat(vault.read(name + "/data/" + secret).toString())
                .contains("later", "\"deletion_time\":\"\""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void editedExclusionsAreRejected(String command) throws IOException {
    String snapshot = snapshotWithSecrets();
    vault.delete(name + "/metadata/a");
    save(command, snapshot, name + "/");

    edit(plan -> plan.getAsJsonArray("excluded").add(name));
    assertThat(apply(command, 2).status()).isEqualTo("not-started");
    edit(plan -> plan.remove("excludedMac"));
    assertThat(apply(command, 2).status()).isEqualTo("not-started");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void planResumesAfterASecretsMetadata(String command) {
    String snapshot = snapshotWithSecrets();
    vault.delete(name + "/metadata/a");
    save(command, snapshot, name + "/");
    try (FaultyConnection connection = new FaultyConnection(vault)) {
      connection.failOnce((name + "/data/a")::equals, FaultyConnection.Fault.UNAVAILABLE);
      assertThat(JsonPlan.of(apply(connection.cli(), command), 3).codes(name + "/a"))
          .contains(ItemProblem.PARTLY_WRITTEN);
    }

    assertThat(apply(command, 0).written()).containsExactly(name + "/a");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void unlistedEditOfAnEntityDoesNotBlockItsMembership(String command) {
    String id = vault.identity("entity", name, "{}");
    vault.identity("group", name, "{}");
    String snapshot = vault.snapshot();
    vault.identity("group", name, "{'member_entity_ids':'%s'}", id);
    save(command, snapshot, "identity/", "--overwrite");
    vault.identity("entity", name, "{'policies':'later'}");

    assertThat(apply(command, 0).written()).containsExactly("identity/group/name/" + name);
    assertThat(vault.read("identity/entity/name/" + name).toString())
        .contains("later", "\"group_ids\":[]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"recover", "undo"})
  void limitLoweredAtThePromptDestroysNothing(String command) {
    String snapshot = snapshotWithSecrets();
    put("a", "wrong");
    TestCommandLine cli = new TestCommandLine(vault.variables());
    cli.when("Plan:", () -> vault.write(name + "/config", "{'max_versions':1}"));

    (command.equals("undo") ? vault.undo(cli, snapshot) : vault.recover(cli, snapshot, name + "/a"))
        .assertExitCode(3);

    assertThat(vault.has(name + "/data/a?version=1")).isTrue();
  }

  @Test
  void membersWhoFollowAGroupAliasAreAPartOfThePlan() throws IOException {
    LocalIssuer provider = new LocalIssuer();
    String accessor = vault.enable("auth/jwt", "jwt");
    vault.write("auth/jwt/config", "{'jwt_validation_pubkeys':['%s']}", provider.publicKeyPem());
    vault.write(
        "auth/jwt/role/sso",
        "{'role_type':'jwt','user_claim':'sub','groups_claim':'sub','bound_audiences':'%s'}",
        LocalIssuer.AUDIENCE);
    vault.alias(vault.identity("entity", "ann", "{}"), accessor, "ann");
    String guests = vault.identity("group", "guests", "{'type':'external'}");
    String alias = "{'name':'ann','canonical_id':'%s','mount_accessor':'%s'}";
    String id =
        vault
            .write(
                "identity/group-alias",
                alias,
                vault.identity("group", "admins", "{'type':'external'}"),
                accessor)
            .get("id")
            .getAsString();
    String snapshot = vault.snapshot();
    vault.write("identity/group-alias/id/" + id, alias, guests, accessor);
    save("undo", snapshot);
    vault.logIn(
        "auth/jwt/login", "{'role':'sso','jwt':'%s'}", provider.token("ann", Duration.ofHours(1)));

    assertOutOfDate("undo");
    save("undo", snapshot);
    JsonPlan plan = JsonPlan.parse(Files.readString(file));
    assertThat(plan.notes("identity/group/name/admins"))
        .contains(SideEffect.GAINS_ALIAS_MEMBERS.note("ann"));
    assertThat(plan.notes("identity/group/name/guests"))
        .contains(SideEffect.LOSES_ALIAS_MEMBERS.note("ann"));
  }

  @Test
  void groupsExcludedAtThePromptGainNoMember() {
    vault.identity(
        "group", name, "{'member_entity_ids':'%s'}", vault.identity("entity", name, "{}"));
    vault.identity("group", name + "-edited", "{}");
    String snapshot = vault.snapshot();
    vault.delete("identity/entity/name/" + name, "identity/group/name/" + name + "-edited");

    vault
        .run(
            TestCommandLine.onTerminal(vault.variables()),
            List.of("n", "e identity/group/", "y"),
            "recover",
            "identity/",
            "--snapshot",
            snapshot)
        .assertExitCode(0);

    assertThat(Json.textList(vault.read("identity/entity/name/" + name), "group_ids")).isEmpty();
  }

  @Test
  void offerToOverwriteCoversOnlyTheNamedItems() {
    String policy = "sys/policies/acl/" + name;
    String entity = "identity/entity/name/" + name;
    vault.write(policy, "{'policy':'# right'}");
    vault.write(entity, "{'policies':'right'}");
    String snapshot = snapshotWithSecrets();
    vault.write(policy, "{'policy':'# wrong'}");
    vault.write(entity, "{'policies':'wrong'}");
    put("a", "rotated");
    vault
        .run(
            TestCommandLine.onTerminal(vault.variables()),
            List.of("s " + file, "q"),
            "recover",
            name + "/",
            policy,
            entity,
            "--snapshot",
            snapshot)
        .assertExitCode(3);

    assertThat(apply("recover", 0).written()).containsExactly(entity, policy);
    assertThat(vault.read(name + "/data/a").toString()).contains("rotated");
  }
}
