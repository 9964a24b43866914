package vaultsnapshot.cli.recover.paths;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.vault.BaoAnswer;

/** Items whose names mean something else in a URL, a shell or a path. */
@Tag("both-products-weekly")
final class OddNamesIT {
  private static final List<String> IN_URLS =
      List.of("a/b", "a b", "q?#x", "100%", "a%2fb", "ü", "b\\s", "a+b;c", "$1's", "*", "-x");

  /** Only a request's body can give these names. */
  private static final List<String> IN_BODIES =
      List.of(
          "/admins",
          "/admins/eu",
          "a//b",
          "end/",
          "a/../b",
          "..",
          ".",
          " x ",
          "a\nb",
          "a\tb",
          "a\u00a0b",
          "a\u200bb");

  @AutoClose private static OperatedCluster vault;

  @BeforeAll
  static void start() {
    vault = new OperatedCluster(1);
  }

  private static String create(String kind, JsonObject body) {
    return vault.admin().post("identity/" + kind, body).text("id");
  }

  private static BaoAnswer lookUp(String kind, String name) {
    return vault.admin().post("identity/lookup/" + kind, Json.of("name", name));
  }

  private static void deleteIdentities() {
    for (String path : List.of("identity/group/id/", "identity/entity/id/")) {
      vault.admin().list(path).forEach(id -> vault.delete(path + id));
    }
  }

  @BeforeEach
  void startWithoutIdentities() {
    deleteIdentities();
  }

  private static String savedDiff(String before) throws IOException {
    String diff =
        vault.run(new TestCommandLine(vault.variables()), List.of(), "diff", before).out();
    return Files.writeString(vault.file("diff.txt"), diff).toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"prefix", "diff", "undo"})
  void entitiesAndGroupsAreRecovered(String way) throws IOException {
    String accessor = vault.enable("auth/" + way, "jwt");
    List<String> names = Stream.concat(IN_URLS.stream(), IN_BODIES.stream()).toList();
    for (String name : names) {
      String id = create("entity", Json.of("name", name));
      create("entity-alias", Json.of("name", name, "canonical_id", id, "mount_accessor", accessor));
      create("group", Json.of("name", name, "member_entity_ids", List.of(id)));
    }
    String before = vault.snapshot();
    deleteIdentities();

    CommandLineProcess.Result result =
        switch (way) {
          case "prefix" -> vault.recover(before, "identity/group/", "identity/entity/");
          case "diff" -> vault.recover(before, "--paths", savedDiff(before));
          default -> vault.undo(before, "--paths", savedDiff(before));
        };

    result.assertExitCode(0);
    for (String name : names) {
      JsonObject entity = lookUp("entity", name).data();
      assertThat(Json.text(Json.objects(entity, "aliases").getFirst(), "name")).contains(name);
      assertThat(Json.textList(lookUp("group", name).data(), "member_entity_ids"))
          .containsExactly(entity.get("id").getAsString());
    }
  }

  @Test
  void editedGroupsAreRevertedFromASavedDiff() throws IOException {
    IN_BODIES.forEach(name -> create("group", Json.of("name", name, "policies", "dev")));
    String before = vault.snapshot();
    vault
        .admin()
        .list("identity/group/id")
        .forEach(id -> vault.write("identity/group/id/" + id, "{'policies':'admin'}"));

    vault.recover(before, "--paths", savedDiff(before), "--overwrite").assertExitCode(0);

    assertThat(IN_BODIES)
        .allMatch(
            name -> Json.textList(lookUp("group", name).data(), "policies").equals(List.of("dev")));
  }

  @Test
  void pathMeansOnlyTheGroupWithThatName() {
    String id = create("group", Json.of("name", "/dev"));
    create("group", Json.of("name", "/dev/eu"));
    create("group", Json.of("name", "dev"));
    String before = vault.snapshot();
    deleteIdentities();
    String path = "identity/group/name//dev";

    for (String typed : List.of(path, "identity/group/id/" + id)) {
      assertThat(JsonPlan.of(vault.recover(before, typed, "--dry-run", "--json"), 0).changes())
          .containsOnlyKeys(path);
    }
    assertThat(
            JsonPlan.of(
                    vault.recover(
                        before, "identity/group/", "--exclude", path, "--dry-run", "--json"),
                    0)
                .changes())
        .containsOnlyKeys(path + "/eu", "identity/group/name/dev");
  }

  @Test
  void otherItemsAreRecoveredWithEachNameThatTheServerAccepts() throws IOException {
    Map.of(
            "v1", "kv1", "v2", "kv2", "transit", "transit", "pki", "pki", "ssh", "ssh", "totp",
            "totp")
        .forEach(vault::enable);
    List.of("approle", "userpass").forEach(type -> vault.enable("auth/" + type, type));
    Map<String, String> bodies =
        Map.ofEntries(
            Map.entry("v1/", "{'a':'b'}"),
            Map.entry("v2/data/", "{'data':{'a':'b'}}"),
            Map.entry("transit/keys/", "{}"),
            Map.entry("pki/roles/", "{}"),
            Map.entry("ssh/roles/", "{'key_type':'otp','default_user':'a'}"),
            Map.entry("totp/keys/", "{'generate':true,'issuer':'a','account_name':'b'}"),
            Map.entry("sys/policies/acl/", "{'policy':'# empty'}"),
            Map.entry(
                "sys/policies/password/",
                "{'policy':'length=8\nrule \"charset\" {charset=\"ab\"}'}"),
            Map.entry("identity/oidc/scope/", "{}"),
            Map.entry("auth/token/roles/", "{}"),
            Map.entry("auth/approle/role/", "{}"),
            Map.entry("auth/userpass/users/", "{'password':'a'}"));
    List<String> paths = new ArrayList<>(List.of("auth/approle/role/custom"));
    vault.write(paths.getFirst(), "{'role_id':'ab//cd=='}");
    bodies.forEach((prefix, body) -> {
      for (String name :
          Stream.concat(IN_URLS.stream(), Stream.of("A.b-c_d", "a@b.c", "config")).toList()) {
        String path =
            prefix
                + URLEncoder.encode(name, StandardCharsets.UTF_8)
                    .replace("+", "%20")
                    .replace("%2F", "/");
        if (vault.admin().call("POST", path, Optional.of(json(body))).isSuccess()) {
          paths.add(path);
        }
      }
      assertThat(paths.getLast()).startsWith(prefix);
    });
    String before = vault.snapshot();
    for (String path : paths) {
      if (path.startsWith("transit/")) {
        vault.write(path + "/config", "{'deletion_allowed':true}");
      }
      vault.delete(path.replace("v2/data/", "v2/metadata/"));
    }

    vault.recover(before, "--paths", savedDiff(before)).assertExitCode(0);

    assertThat(paths).allMatch(vault::has);
  }

  @Test
  void decomposedAccentIsNamedAsTheCause() {
    vault.enable("accents", "kv1");
    vault.write("accents/caf%C3%A9", "{'value':'old'}");
    String snapshot = vault.snapshot();

    assertThat(vault.recover(snapshot, "accents/cafe\u0301").err()).contains("encoded differently");
    assertThat(vault.recover(snapshot, "accents/cafe").err())
        .contains("accents/café")
        .doesNotContain("encoded differently");
  }
}
