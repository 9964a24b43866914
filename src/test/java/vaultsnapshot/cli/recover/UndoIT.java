package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.cli.recover.OperatedCluster.output;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.cli.CommandRunner;
import vaultsnapshot.cli.TestCommandLine;
import vaultsnapshot.cli.WritingClient;
import vaultsnapshot.cli.restore.StageTexts;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.restore.Stage;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.LocalNode;
import vaultsnapshot.support.servers.Product;
import vaultsnapshot.support.servers.Waiting;

/** Takes back accidents on three nodes, while people go on working. */
@Tag("both-products")
final class UndoIT {
  private static final String PASSWORD = "{'password':'secret'}";

  @AutoClose private static OperatedCluster vault;
  private static String userpass;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(3);
    vault.enable("secret", "kv2");
    vault.enable("busy", "kv1");
    vault.enable("auth/approle", "approle");
    userpass = vault.enable("auth/userpass", "userpass");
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

  @Test
  void accidentGoesBackAndLaterWorkStays() {
    List.of("wrong", "deleted-before").forEach(name -> secret(name, "old"));
    vault.delete("secret/data/deleted-before");
    vault.write("busy/plain", "{'value':'old'}");
    List.of("mailer", "web", "again").forEach(name -> appRole(name, "old"));
    String mailer = vault.read("auth/approle/role/mailer/role-id", "role_id");
    String again = vault.read("auth/approle/role/again/role-id", "role_id");
    List.of("ann", "bob").forEach(name -> vault.write("auth/userpass/users/" + name, PASSWORD));
    String ann = vault.identity("entity", "ann", "{}");
    vault.alias(ann, userpass, "ann");
    String dev = vault.identity("group", "dev", "{'member_entity_ids':'%s','policies':'dev'}", ann);
    vault.enable("pay", "kv1");
    vault.write("pay/card", "{'value':'old'}");
    vault.enable("transit", "transit");
    vault.write("transit/keys/k", "{}");
    vault.write("transit/keys/k/config", "{'deletion_allowed':true}");
    String oldText = encrypt("transit", "k");
    String from = vault.snapshot();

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
    String to = vault.snapshot();

    vault.write("pay/card", "{'value':'later'}");
    String newText = encrypt("transit", "k");
    vault.write("auth/userpass/users/bob/password", "{'password':'later'}");
    vault.write("auth/approle/role/web/custom-secret-id", "{'secret_id':'later'}");
    vault.logIn("auth/userpass/login/ann", PASSWORD);
    vault.logIn(
        "auth/approle/login",
        "{'role_id':'%s','secret_id':'new'}",
        vault.read("auth/approle/role/again/role-id", "role_id"));
    List<String> beforeDryRun = vault.diff(from);
    output(vault.undo(from, to, "--dry-run"), 0);
    assertThat(vault.diff(from)).isEqualTo(beforeDryRun);

    Result result;
    try (WritingClient client = new WritingClient(vault.cluster(), "busy/client/")) {
      result = vault.undo(from, to);
      client.assertNothingIsLost(vault.admin());
    }

    assertThat(output(result, 0).replaceAll("\\s+", " "))
        .containsOnlyOnce(StageTexts.stage(Stage.PAUSING))
        .containsSubsequence(
            "Gets access again",
            "its present secret IDs (1) stop working",
            "auth/approle/role/mailer comes back; with its secret IDs (1)",
            "identity/group/name/dev comes back with its old ID",
            "Comes back",
            "the present engine moves to pay-replaced/",
            "kept as transit/keys/k-replaced",
            "Goes back",
            "auth/approle/role/web change token_ttl from 1m to 1h",
            "busy/plain change value; this can't be undone",
            "Added, and stays secret/added",
            "Added since",
            "secret/added",
            "Credentials that were changed since, and stay auth/userpass/users/bob password",
            "doesn't lock an attacker out",
            "Undone.")
        .doesNotContain(mailer, again);
    assertThat(Stream.of("wrong", "added").map(UndoIT::valueOf)).containsExactly("old", "accident");
    assertThat(vault.has("secret/data/wrong?version=2")).isTrue();
    assertThat(vault.has("secret/data/deleted-before")).isFalse();
    assertThat(vault.read("pay/card", "value")).isEqualTo("old");
    assertThat(vault.read("pay-replaced/card", "value")).isEqualTo("later");
    // The renamed key must write to its own record.
    vault.write("transit/keys/k-replaced/rotate", "{}");
    assertDecrypts("transit", "k-replaced", newText);
    assertDecrypts("transit", "k", oldText);
    assertThat(vault.diff(from)).noneMatch(line -> line.startsWith("~ transit/keys/k "));
    for (String roleId : List.of(mailer, again)) {
      vault.logIn("auth/approle/login", "{'role_id':'%s','secret_id':'old'}", roleId);
    }
    vault.logIn(
        "auth/approle/login",
        "{'role_id':'%s','secret_id':'later'}",
        vault.read("auth/approle/role/web/role-id", "role_id"));
    assertThat(
            Json.texts(vault.logIn("auth/userpass/login/bob", "{'password':'later'}"), "policies"))
        .containsExactly("default");
    assertThat(Json.texts(vault.logIn("auth/userpass/login/ann", PASSWORD), "identity_policies"))
        .containsExactly("dev");
    assertThat(vault.id("group", "dev")).isEqualTo(dev);
    // The standbys of OpenBao still have the entity and the group that were removed.
    assertThat(
            result
                .err()
                .matches(
                    "(?s).*standbys use the recovered [^\n]*identity/group/name/dev.*node\\d.*"))
        .isEqualTo(Product.chosen() == Product.OPENBAO);

    assertThat(output(vault.undo(from, to), 0))
        .contains("There is nothing to undo")
        .doesNotContain("Pausing", "Comes back", "Goes back", "secret/wrong");
    for (LocalNode standby : vault.cluster().standbys()) {
      standby.kill();
      vault.cluster().startNode(standby);
    }
  }

  @Test
  void eachNodeKnowsTheRecoveredIdentities() {
    String entity = vault.identity("entity", "known", "{}");
    String group = vault.identity("group", "known", "{'member_entity_ids':'%s'}", entity);
    String external = vault.identity("group", "outside", "{'type':'external'}");
    String from = vault.snapshot();
    vault.delete(
        "identity/entity/name/known", "identity/group/name/known", "identity/group/name/outside");

    assertThat(output(vault.undo(from), 0)).doesNotContain("restart and unseal", "Restart");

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

  @Test
  @Tag("openbao-only")
  void optionsChooseAndNothingPausesWithoutNeed() throws IOException {
    List<String> names = List.of("app/a", "app/b", "app/kept", "line", "other");
    names.forEach(name -> secret(name, "old"));
    vault.identity("group", "same-id", "{'policies':'a'}");
    String from = vault.snapshot();
    names.forEach(name -> secret(name, "new"));
    vault.write("identity/group/name/same-id", "{'policies':'a,b'}");
    String to = vault.snapshot();
    Path lines =
        Files.write(
            vault.file("undo.txt"),
            List.of("~ secret/line  version 1 -> 2", "~ identity/group/name/same-id"));

    assertThat(output(vault.undo(from, to, "--exclude", "secret/app/kpet"), 2))
        .contains("nothing has changed at secret/app/kpet");
    assertThat(
            output(
                vault.run(new TestCommandLine(vault.variables()), List.of("yes"), "undo", from, to),
                2))
        .contains("--confirm");
    assertThat(names).map(UndoIT::valueOf).containsOnly("new");
    assertThat(
            output(
                vault.undo(
                    from,
                    to,
                    "--path",
                    "secret/app",
                    "--exclude",
                    "secret/app/kept",
                    "--paths",
                    lines.toString()),
                0))
        .doesNotContain("Pausing");

    assertThat(names).map(UndoIT::valueOf).containsExactly("old", "old", "new", "old", "new");
    assertThat(Json.texts(vault.read("identity/group/name/same-id"), "policies"))
        .containsExactly("a");
  }

  @Test
  void loginMethodsThatWereEnabledAgainStopEverything() {
    secret("waits", "old");
    for (String path : List.of("auth/one", "auth/two")) {
      vault.enable(path, "userpass");
      vault.write(path + "/users/old", PASSWORD);
    }
    vault.write("sys/quotas/rate-limit/one", "{'path':'auth/one/','rate':500}");
    String from = vault.snapshot();
    secret("waits", "accident");
    for (String path : List.of("auth/one", "auth/two")) {
      vault.delete("sys/" + path);
      vault.enable(path, "userpass");
      vault.write(path + "/users/new", PASSWORD);
    }
    vault.write("sys/quotas/rate-limit/one", "{'path':'auth/one/','rate':500}");
    vault.logIn("auth/one/login/new", PASSWORD);
    String to = vault.snapshot();

    assertThat(output(vault.undo(from, to), 3))
        .contains(
            "Both revoke its tokens (1)",
            "vault auth disable one/",
            "vault auth move auth/two/ auth/two-replaced/");
    assertThat(valueOf("waits")).isEqualTo("accident");

    vault.delete("sys/auth/one");
    vault.move("auth/two", "auth/two-replaced");
    output(vault.undo(from, to), 0);
    List.of("one", "two").forEach(method -> vault.logIn("auth/" + method + "/login/old", PASSWORD));
    assertThat(vault.read("sys/quotas/rate-limit/one", "path")).isEqualTo("auth/one/");
  }

  @Test
  void laterWorkOnIdentitiesIsNeitherLostNorHidesDamage() {
    List<String> people = List.of("rejoins", "locked-out");
    people.forEach(name -> vault.write("auth/userpass/users/" + name, PASSWORD));
    people.forEach(name -> vault.alias(vault.identity("entity", name, "{}"), userpass, name));
    vault.identity("group", "edited", "{'member_entity_ids':'%s'}", vault.id("entity", "rejoins"));
    vault.identity("group", "new-id", "{}");
    String from = vault.snapshot();
    vault.delete(
        "identity/entity/name/rejoins",
        "identity/entity/name/locked-out",
        "identity/group/name/new-id");
    vault.identity("group", "new-id", "{}");
    String to = vault.snapshot();
    vault.write("identity/group/name/edited", "{'policies':'later'}");
    vault.write("identity/group/name/new-id", "{'policies':'later'}");
    vault.write(
        "identity/entity/id/"
            + vault
                .logIn("auth/userpass/login/locked-out", PASSWORD)
                .get("entity_id")
                .getAsString(),
        "{'disabled':true}");

    assertThat(output(vault.undo(from, to, "--path", "identity/group/name/new-id"), 3))
        .contains("Conflicts", "the accident created a new one, and that was edited");
    assertThat(output(vault.undo(from, to, "--exclude", "identity/group/name/new-id"), 3))
        .contains("it doesn't get its old alias")
        .doesNotContain("Undone.");
    assertThat(output(vault.recover(from, "identity/entity/name/locked-out"), 3))
        .contains("belongs to the disabled entity");

    assertThat(
            Json.texts(vault.logIn("auth/userpass/login/rejoins", PASSWORD), "identity_policies"))
        .containsExactly("later");
    assertThatThrownBy(() -> vault.logIn("auth/userpass/login/locked-out", PASSWORD))
        .hasMessageContaining("403");
  }

  @Test
  @Tag("openbao-only")
  void whatIsNotBackIsListed() {
    secret("busy", "old");
    vault.write("busy/raced", "{'value':'old'}");
    String from = vault.snapshot();
    vault.write("busy/raced", "{'value':'accident'}");
    TestCommandLine cli = new TestCommandLine(vault.variables());
    cli.when(
        "Comparing the cluster",
        () -> vault.write("busy/raced", "{'value':'the pipeline still runs'}"));

    Result result = vault.run(cli, List.of(), "undo", from, "--confirm", "127.0.0.1");

    assertThat(output(result, 3))
        .containsSubsequence("Comparing the cluster", "Conflicts", "busy/raced")
        .doesNotContain("Undone.");
  }

  @Test
  @Tag("openbao-only")
  void planNamesTheLastSnapshotThatHasADeletedEngine() {
    vault.enable("growing", "kv1");
    Map<String, String> bucket = new HashMap<>(RecoverIT.newBucket("prod"));
    for (int hour = 0; hour < 6; hour++) {
      if (hour < 3) {
        vault.write("growing/" + hour, "{'a':'b'}");
      } else if (hour == 3) {
        vault.delete("sys/mounts/growing");
      }
      RecoverIT.put(
          bucket, "prod/20251224T0%d0000Z.snap".formatted(hour), Path.of(vault.snapshot()));
    }
    bucket.putAll(vault.variables());

    Result result =
        new CommandRunner(bucket)
            .answer(vault.keys(), "undo", "2025-12-24T00:00Z", "2025-12-24T05:00Z", "--dry-run");

    assertThat(output(result, 0))
        .containsPattern("growing/.*\n.*newer data.* s3://\\S+/prod/20251224T020000Z.snap");
  }
}
