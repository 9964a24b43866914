package vaultsnapshot.cli.recover.plans;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.operator.OperatedCluster;

/** What plans show of a real cluster, and what they must never show. */
@Tag("both-products-weekly")
final class PlanContentIT {
  /** Every field that can hold a secret gets a value of its own in the place of {@code CANARY}. */
  private static final Map<String, String> ITEMS =
      Map.ofEntries(
          Map.entry(
              "kv/db",
              "{'password':'CANARY','policy':'CANARY','token_policies':['CANARY'],'pin':NUMBER}"),
          Map.entry(
              "secret/data/db",
              "{'data':{'password':'CANARY','ttl':NUMBER,'inner':{'CANARY':true}}}"),
          Map.entry("secret/metadata/db", "{'custom_metadata':{'policies':'CANARY'}}"),
          Map.entry("auth/userpass/users/ann", "{'password':'CANARY'}"),
          Map.entry("auth/approle/role/web/role-id", "{'role_id':'CANARY'}"),
          Map.entry("auth/approle/role/web/custom-secret-id", "{'secret_id':'CANARY'}"),
          Map.entry(
              "auth/kubernetes/config",
              "{'kubernetes_host':'https://u:CANARY@127.0.0.1:1','kubernetes_ca_cert':CA,'token_reviewer_jwt':'CANARY','disable_local_ca_jwt':true}"),
          Map.entry(
              "database/config/pg",
              "{'plugin_name':'postgresql-database-plugin','verify_connection':false,'connection_url':'postgres://u:CANARY@127.0.0.1:1/db','username':'CANARY','password':'CANARY','pin':NUMBER}"),
          Map.entry("database/roles/app", "{'db_name':'pg','creation_statements':['CANARY']}"),
          Map.entry(
              "ssh/roles/ops",
              "{'key_type':'ca','allow_user_certificates':true,'default_critical_options':{'force-command':'CANARY'}}"),
          Map.entry("totp/keys/vpn", "{'key':'CANARY'}"),
          Map.entry("identity/entity/name/ann", "{'metadata':{'pin':'CANARY'}}"),
          Map.entry("sys/mounts/kv/tune", "{'description':'CANARY'}"));

  private static final Random RANDOM = new Random(1);
  private static final List<String> CANARIES = new ArrayList<>();
  private static final List<String> OUTPUTS = new ArrayList<>();

  @AutoClose private static OperatedCluster vault;
  private static JsonPlan recover;
  private static JsonPlan undo;

  @BeforeAll
  static void overwriteEverything() throws IOException {
    vault = new OperatedCluster(1);
    vault.enable("kv", "kv1");
    vault.enable("secret", "kv2");
    List<String> mounts =
        List.of(
            "auth/userpass",
            "auth/approle",
            "auth/kubernetes",
            "database",
            "ssh",
            "totp",
            "transit",
            "pki");
    mounts.forEach(path -> vault.enable(path, path.replace("auth/", "")));
    plant("1h", "example.com");
    String snapshot = vault.snapshot();
    vault.write("transit/keys/data/config", "{'deletion_allowed':true}");
    vault.delete("transit/keys/data", "ssh/config/ca", "identity/oidc/client/app");
    plant("24h", "example.org");

    String file = vault.file("plan.json").toString();
    List<String> all =
        new ArrayList<>(
            List.of(
                "--overwrite",
                "--old-credentials",
                "kv/",
                "secret/",
                "identity/",
                "transit/keys/data"));
    mounts.forEach(path -> all.add(path + "/"));
    keep(vault.undo(snapshot, "--out", file));
    undo = JsonPlan.parse(Files.readString(Path.of(file)));
    keep(
        vault.recover(
            snapshot,
            Stream.concat(all.stream(), Stream.of("--out", file)).toArray(String[]::new)));
    recover = JsonPlan.parse(Files.readString(Path.of(file)));
    OUTPUTS.addAll(
        List.of(undo.toString(), recover.toString(), vault.diff(snapshot, "--patch").toString()));
    // This prints the same document that is saved next to the backup.
    Result applied =
        vault.recover(
            snapshot, Stream.concat(all.stream(), Stream.of("--json")).toArray(String[]::new));
    assertThat(JsonPlan.parse(applied.out()).written())
        .as(applied.err())
        .contains("kv/db", "auth/userpass/users/ann");
    keep(applied);
    vault.delete(
        "auth/approle/role/web",
        "sys/auth/userpass",
        "kv/db",
        "database/config/pg",
        "identity/entity/name/ann");
    keep(vault.undo(snapshot, "--dry-run"));
  }

  private static void keep(Result result) {
    OUTPUTS.add(result.out() + result.err());
  }

  private static void plant(String ttl, String domain) throws IOException {
    vault.write("auth/approle/role/web", "{'token_ttl':'%s'}", ttl);
    vault.write("pki/roles/web", "{'ttl':'%s','allowed_domains':'%s'}", ttl, domain);
    vault.write("ssh/config/ca", "{'key_type':'ed25519'}");
    vault.write("transit/keys/data", "{'exportable':true}");
    CANARIES.add(
        vault
            .read("transit/export/encryption-key/data")
            .getAsJsonObject("keys")
            .get("1")
            .getAsString());
    vault.write("identity/oidc/client/app", "{}");
    CANARIES.add(vault.read("identity/oidc/client/app", "client_secret"));
    String ca = new JsonPrimitive(vault.cluster().ca().pem()).toString();
    ITEMS.forEach((path, body) ->
        vault.write(
            path,
            Pattern.compile("CANARY|NUMBER")
                .matcher(body)
                .replaceAll(found -> canary(found.group()))
                .replace(":CA,", ":" + ca + ",")));
  }

  private static String canary(String kind) {
    IntStream characters =
        kind.equals("NUMBER") ? RANDOM.ints(12, '1', '9') : RANDOM.ints(16, 'A', 'Z');
    CANARIES.add(characters.mapToObj(Character::toString).collect(Collectors.joining()));
    return CANARIES.getLast();
  }

  @Test
  void noPlanResultOrFileHasASecret() {
    assertThat(recover.changes())
        .containsKeys(
            "secret/db",
            "auth/kubernetes/config",
            "database/config/pg",
            "totp/keys/vpn",
            "identity/oidc/client/app");
    assertThat(String.join("\n", OUTPUTS))
        .doesNotContainIgnoringCase(CANARIES.toArray(String[]::new))
        .doesNotContain("PRIVATE KEY", "$2a$", vault.cluster().keys().rootToken())
        .doesNotContain(vault.keys());
  }

  @Test
  void settingsShowBothValues() {
    for (JsonPlan plan : List.of(recover, undo)) {
      assertThat(plan.fields("auth/approle/role/web"))
          .contains(new FieldDiff.Value("token_ttl", "24h", "1h"));
      assertThat(plan.fields("pki/roles/web"))
          .contains(
              new FieldDiff.Value("ttl", "24h", "1h"),
              new FieldDiff.ListDiff(
                  "allowed_domains", List.of("example.org"), List.of("example.com")));
    }
  }

  @Test
  void rolesOfEnginesAndSshCasAreAccessChanges() {
    for (JsonPlan plan : List.of(recover, undo)) {
      assertThat(plan.flagged("access"))
          .contains("ssh/roles/ops", "database/roles/app", "pki/roles/web")
          .anyMatch(path -> path.matches("ssh/(config/ca|issuer/.+)"))
          .doesNotContain("kv/db", "transit/keys/data");
    }
  }

  @Test
  void replacingARecreatedKeyIsIrreversibleUnlessTheKeyIsKept() {
    assertThat(recover.flagged("irreversible"))
        .contains("transit/keys/data", "kv/db")
        .doesNotContain("secret/db");
    assertThat(undo.flagged("irreversible")).contains("kv/db").doesNotContain("transit/keys/data");
  }

  @Test
  void rotatedKeyIsNotCalledRecreated() {
    String key = "transit/keys/rotated";
    vault.write(key, "{}");
    String snapshot = vault.snapshot();
    vault.write(key + "/rotate", "{}");

    JsonPlan plan =
        JsonPlan.of(vault.undo(snapshot, "--old-credentials", key, "--dry-run", "--json"), 0);

    assertThat(plan.changes()).containsEntry(key, "replace");
    assertThat(plan.codes(key)).containsExactly(SideEffect.RENAMES_KEY);
  }
}
