package vaultsnapshot.cli.recover.items;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.ItemProblem;
import vaultsnapshot.recovery.plan.MergeSkipReason;
import vaultsnapshot.recovery.plan.Note;
import vaultsnapshot.recovery.plan.OmissionReason;
import vaultsnapshot.recovery.plan.PlanNotice;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.snapshot.names.FullPath;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** Loses keys, CAs, policies, engines and namespaces of a real cluster, and recovers them. */
@Tag("both-products-weekly")
final class RecoverEnginesIT {
  private static final String POLICIES = "sys/policies/acl/";
  private static final String POLICY = "path \"secret/data/app/*\" { capabilities = [\"read\"] }";

  @TempDir private static Path folder;
  @AutoClose private static LocalCluster openBao;
  private static BaoApi api;

  private TestCommandLine cli = new TestCommandLine(variables());

  @BeforeAll
  static void start() {
    openBao = LocalCluster.builder().withRawStorage().start();
    api = openBao.admin();
  }

  @Test
  void transitKeyDecryptsOldTextsAgain() {
    api.post("sys/mounts/transit", json("{'type': 'transit'}"));
    api.post("transit/keys/payments");
    String first = encrypt("transit", "payments", "first");
    api.post("transit/keys/payments/rotate");
    String second = encrypt("transit", "payments", "second");
    String file = snapshot("transit");
    deleteKey("transit/keys/payments");

    recover("transit/keys/payments", file, "yes");

    assertThat(cli.out())
        .as(cli.err())
        .containsSubsequence("transit/keys/payments", "Apply?", "Recovered transit/keys/payments.");
    assertThat(decrypt("transit", "payments", first)).isEqualTo("first");
    assertThat(decrypt("transit", "payments", second)).isEqualTo("second");
    assertThat(recover("transit/", file, "", "--json")).isZero();
    assertThat(plan().unchanged()).isEqualTo(2);
  }

  @Test
  void transitKeyComesBackOnlyBesideANewOneWithItsName() {
    api.post("sys/mounts/taken", json("{'type': 'transit'}"));
    api.post("taken/keys/payments");
    String first = encrypt("taken", "payments", "first");
    String file = snapshot("taken");
    deleteKey("taken/keys/payments");

    api.post("taken/keys/payments");
    String newest = encrypt("taken", "payments", "newest");

    recover("taken/keys/payments", file, "yes", "--overwrite");
    assertThat(cli.err())
        .contains("conflicts with the current key", "--to taken/keys/payments-recovered");
    assertThat(decrypt("taken", "payments", newest)).isEqualTo("newest");

    recover("taken/keys/payments", file, "yes", "--to", "taken/keys/payments-old");
    assertThat(decrypt("taken", "payments-old", first)).isEqualTo("first");
  }

  @ParameterizedTest
  @ValueSource(strings = {"aes256-gcm96", "ed25519"})
  void transitKeyFromTheSameSecondIsStillAnotherKey(String type) {
    String key = type + "/keys/a";
    api.post("sys/mounts/" + type, json("{'type': 'transit'}"));
    api.post(key, Json.of("type", type));
    String file = snapshot(type);
    JsonElement created = Json.objectOrEmpty(api.get(key).data(), "keys").get("1");
    deleteKey(key);
    createKeyAt(
        type,
        created instanceof JsonObject version
            ? OffsetDateTime.parse(version.get("creation_time").getAsString()).toInstant()
            : Instant.ofEpochSecond(created.getAsLong()));

    assertThat(recover(key, file, "", "--json")).isEqualTo(ExitCode.FAILED);
    assertThat(plan().codes(key)).contains(ItemProblem.DIFFERENT_KEY);
  }

  /** Only a key's backup can set its creation time. The mount is named after the type. */
  private static void createKeyAt(String type, Instant time) {
    api.post(
        type + "/keys/other",
        Json.of("type", type, "exportable", true, "allow_plaintext_backup", true));
    byte[] exported = Base64.getDecoder().decode(api.get(type + "/backup/other").text("backup"));
    JsonObject backup =
        Json.parseObject(new String(exported, StandardCharsets.UTF_8)).orElseThrow();
    JsonObject policy = backup.getAsJsonObject("policy");
    policy.addProperty("exportable", false);
    policy.addProperty("allow_plaintext_backup", false);
    JsonObject version = policy.getAsJsonObject("keys").getAsJsonObject("1");
    version.addProperty("time", time.toString());
    version.addProperty("creation_time", time.getEpochSecond());
    api.post(
        type + "/restore/a",
        Json.of(
            "backup",
            Base64.getEncoder()
                .encodeToString(backup.toString().getBytes(StandardCharsets.UTF_8))));
  }

  @Test
  void raisedMinimumVersionOfAKeyIsLoweredAgain() {
    api.post("sys/mounts/raised", json("{'type': 'transit'}"));
    api.post("raised/keys/a");
    JsonObject ciphertext = api.post("raised/encrypt/a", json("{'plaintext': 'aGk='}")).data();
    String file = snapshot("raised");
    api.post("raised/keys/a/rotate");
    api.post("raised/keys/a/config", json("{'min_decryption_version': 2}"));

    assertThat(recover("raised/keys/a", file, "yes", "--json")).as(cli::err).isZero();

    assertThat(plan().fields("raised/keys/a"))
        .contains(new FieldDiff.Value("min_decryption_version", "2", "1"));
    assertThat(api.post("raised/decrypt/a", ciphertext).data())
        .isEqualTo(json("{'plaintext': 'aGk='}"));
  }

  @Test
  void longNumbersAreComparedExactly() {
    KvEngines.mount(api, "exact", "1");
    api.post("exact/number", json("{'id': 1234567890123456789}"));
    String file = snapshot("exact");
    api.post("exact/number", json("{'id': 1234567890123456788}"));

    recover("exact/number", file, "yes", "--overwrite");

    assertThat(api.get("exact/number").data()).hasToString("{\"id\":1234567890123456789}");
  }

  @Test
  void unversionedSecretFitsIntoTheUpgradedEngine() {
    KvEngines.mount(api, "upgraded", "1");
    api.post("upgraded/number", json("{'id': 1234567890123456789}"));
    api.post("upgraded/text", json("{'password': 'old'}"));
    String file = snapshot("upgraded");
    api.delete("upgraded/text");
    api.post("sys/mounts/upgraded/tune", json("{'options': {'version': '2'}}"));
    api.awaitStatus("upgraded/data/number", 200);
    api.post("upgraded/metadata/text", json("{'delete_version_after': '1h'}"));
    assertThat(recover("upgraded/", file, "yes", "--json")).as(cli::err).isZero();
    assertThat(plan().notes("upgraded/text")).contains(SideEffect.DELETED_AFTER.note("1h0m0s"));
    assertThat(cli.out()).doesNotContain("upgraded/number");
    assertThat(api.get("upgraded/data/text").data().get("data"))
        .isEqualTo(json("{'password': 'old'}"));
  }

  @Test
  void recoveredSecretDoesNotExpireUnannounced() {
    KvEngines.mount(api, "expiry", "2");
    api.post("expiry/data/app", json("{'data': {'password': 'old'}}"));
    String file = snapshot("expiry");
    api.post("expiry/metadata/app", json("{'delete_version_after': '20m'}"));
    api.post("expiry/data/app", json("{'data': {'password': 'wrong'}}"));
    api.post("expiry/config", json("{'delete_version_after': '2h'}"));

    assertThat(recover("expiry/app", file, "yes", "--json")).as(cli::err).isZero();

    assertThat(plan().fields("expiry/app")).map(FieldDiff::name).contains("delete_version_after");
    assertThat(plan().notes("expiry/app")).contains(SideEffect.DELETED_AFTER.note("2h0m0s"));
    assertThat(api.get("expiry/metadata/app").text("delete_version_after")).isEqualTo("0s");

    recover("expiry/app", file, "--json");
    assertThat(plan().codes("expiry/app")).contains(OmissionReason.SCHEDULED_DELETION);

    api.post("expiry/config", json("{'delete_version_after': '0s'}"));
    assertThat(recover("expiry/app", file, "yes")).as(cli::err).isZero();
    assertThat(api.get("expiry/data/app").data().toString())
        .contains("old", "\"deletion_time\":\"\"");
  }

  /** Terraform creates a new key with the old name, but the CA has signed the old key's request. */
  @Test
  void pendingKeyComesBackBesideAnotherOneWithItsName() {
    api.post("sys/mounts/pending", json("{'type': 'pki'}"));
    JsonObject key = json("{'key_name': 'ca', 'key_type': 'ec'}");
    api.post("pending/keys/generate/internal", key);
    String original = api.get("pending/key/ca").text("subject_key_id");
    String file = snapshot("pending");
    api.delete("pending/key/ca");
    api.post("pending/keys/generate/internal", key);

    assertThat(recover("pending/", file, "yes")).isEqualTo(ExitCode.FAILED);

    assertThat(cli.err()).contains("pending/key/ca", "couldn't be given its original name");
    assertThat(api.list("pending/keys"))
        .map(id -> api.get("pending/key/" + id).text("subject_key_id"))
        .hasSize(2)
        .contains(original);
    api.delete("pending/key/ca");
    for (int run = 0; run < 2; run++) {
      assertThat(recover("pending/", file, "yes")).as(cli::err).isZero();
    }
    assertThat(api.get("pending/key/ca").text("subject_key_id")).isEqualTo(original);
  }

  @Test
  void engineSettingThatDeletesSecretsIsUndoneInOneRun() {
    KvEngines.mount(api, "shortlived", "2");
    api.post("shortlived/data/app", json("{'data': {'password': 'old'}}"));
    String file = snapshot("shortlived");
    api.post("shortlived/config", json("{'delete_version_after': '1h'}"));
    api.delete("shortlived/metadata/app");

    recover("shortlived/", file, "yes", "--json");
    assertThat(plan().written()).containsExactly("shortlived/app");
    assertThat(plan().skipped(Category.KEPT)).hasSize(1);
    assertThat(plan().codes("shortlived/app")).contains(OmissionReason.SCHEDULED_DELETION);

    assertThat(recover("shortlived/", file, "yes", "--overwrite")).as(cli::err).isZero();
    assertThat(api.get("shortlived/data/app").data().toString()).contains("\"deletion_time\":\"\"");
  }

  /** Terraform has enabled the engine again, with a new CA of the same name. */
  @Test
  void oldCaReplacesANewOneAsTheDefault() {
    JsonObject root = json("{'common_name': 'CA', 'issuer_name': 'root', 'key_type': 'ec'}");
    api.post("sys/mounts/again", json("{'type': 'pki'}"));
    JsonElement original = api.post("again/root/generate/internal", root).data().get("certificate");
    api.post("again/config/cluster", json("{'path': 'https://vault.example.com/v1/again'}"));
    String file = snapshot("again");
    api.delete("sys/mounts/again");
    api.post("sys/mounts/again", json("{'type': 'pki'}"));
    api.post("again/root/generate/internal", root);

    assertThat(recover("again/", file, "yes")).isEqualTo(ExitCode.FAILED);
    assertThat(cli.err()).contains("vault patch again/issuer/root issuer_name=NEW_NAME");
    assertThat(api.list("again/issuers")).hasSize(1);

    api.post("again/issuer/root", json("{'issuer_name': 'new'}"));
    assertThat(recover("again/", file, "yes", "--json")).as(cli::err).isZero();
    assertThat(plan().written()).contains("again/issuer/root");
    assertThat(plan().notices())
        .contains(PlanNotice.WITHOUT_PKI_HISTORY.noteAbout(new FullPath("again/")));
    assertThat(plan().codes("again/config/issuers"))
        .contains(OmissionReason.DIFFERS, SideEffect.SETS_DEFAULT_ISSUER);

    assertThat(recover("again/", file, "yes", "--overwrite")).as(cli::err).isZero();
    assertThat(api.get("again/cert/ca").data().get("certificate")).isEqualTo(original);
    assertThat(api.get("again/config/cluster").data().toString()).contains("vault.example.com");
  }

  @Test
  void roleComesBackAndNamesItsDeletedCa() {
    api.post("sys/mounts/lone", json("{'type': 'pki'}"));
    api.post(
        "lone/root/generate/internal",
        json("{'common_name': 'CA', 'issuer_name': 'root', 'key_type': 'ec'}"));
    api.post("lone/roles/web", json("{'key_type': 'ec', 'allow_any_name': true}"));
    String file = snapshot("lone");
    api.delete("lone/root");
    api.delete("lone/roles/web");

    Note missingCa =
        OmissionReason.ISSUER_NOT_RECOVERED.noteAbout(new FullPath("lone/issuer/root"));
    recover("lone/", file, "no", "--exclude", "lone/issuer/root", "--json");
    assertThat(plan().notes("lone/roles/web")).contains(missingCa);

    assertThat(recover("lone/roles/web", file, "yes", "--json")).as(cli::err).isZero();
    assertThat(plan().notes("lone/roles/web")).contains(missingCa);

    assertThat(recover("lone/", file, "yes")).as(cli::err).isZero();
    assertThat(cli.out()).doesNotContain("roles/web");
    api.post("lone/issue/web", json("{'common_name': 'web', 'ttl': '1h'}"));
  }

  @Test
  void folderBringsBackOrNamesEachOfItsItems() {
    api.post("sys/mounts/gaps", json("{'type': 'pki'}"));
    api.post(
        "gaps/root/generate/internal",
        json("{'common_name': 'CA', 'issuer_name': 'root', 'key_type': 'ec'}"));
    api.post("gaps/config/urls", json("{'ocsp_servers': ['http://example.com']}"));
    api.post("gaps/config/acme", json("{'dns_resolver': '127.0.0.1:53'}"));
    api.post("identity/entity", json("{'name': 'gaps'}"));
    api.post("identity/oidc/key/gaps", json("{'algorithm': 'ES256'}"));
    api.post("identity/mfa/method/totp", json("{'issuer': 'gaps'}"));
    api.post(
        "sys/policies/password/gaps",
        Json.of("policy", "length = 8\nrule \"charset\" { charset = \"ab\" }"));
    String file = snapshot("gaps");
    api.delete("sys/policies/password/gaps");
    api.delete("gaps/issuer/root");
    api.post("gaps/config/urls", json("{'ocsp_servers': []}"));

    assertThat(
            cli.run(
                answers("yes"),
                "recover",
                "gaps/config/",
                "gaps/issuer/root",
                "sys/policies/",
                "identity/",
                "--overwrite",
                "--json",
                "--snapshot",
                file))
        .as(cli::err)
        .isZero();

    assertThat(List.of("gaps/config/acme", "identity/mfa/method/", "identity/oidc/key/"))
        .allSatisfy(
            path -> assertThat(plan().codes(path)).containsExactly(OmissionReason.UNCOMPARED));
    assertThat(plan().changes()).containsEntry("gaps/config/issuers", "create");
    assertThat(plan().flagged("pause")).isEmpty();
    assertThat(api.list("sys/policies/password")).contains("gaps");
    assertThat(Json.textList(api.get("gaps/config/urls").data(), "ocsp_servers")).hasSize(1);
  }

  @Test
  @Tag("openbao-only")
  void typedFolderIsNotNamedAsLeftOut() {
    api.post("identity/entity", json("{'name': 'typed'}"));
    api.post("identity/oidc/key/typed", json("{'algorithm': 'ES256'}"));
    api.post("identity/mfa/method/totp", json("{'issuer': 'typed'}"));
    String file = snapshot("typed");

    cli.run(
        answers(),
        "recover",
        "identity/",
        "identity/oidc/",
        "--dry-run",
        "--snapshot",
        file,
        "--json");

    assertThat(plan().codes("identity/mfa/method/")).containsExactly(OmissionReason.UNCOMPARED);
    assertThat(cli.out()).doesNotContain("identity/oidc/key/");
  }

  @Test
  void chainComesBackIfItsCasAreTypedOneByOne() {
    api.post("sys/mounts/chain", json("{'type': 'pki'}"));
    for (String name : List.of("a", "b")) {
      api.post(
          "chain/root/generate/internal",
          Json.of("common_name", name, "issuer_name", name, "key_type", "ec"));
    }
    api.post("chain/issuer/a", json("{'issuer_name': 'a', 'manual_chain': ['self', 'b']}"));
    String file = snapshot("chain");
    api.delete("sys/mounts/chain");

    assertThat(
            cli.run(
                answers("yes"), "recover", "chain/issuer/a", "chain/issuer/b", "--snapshot", file))
        .as(cli::err)
        .isZero();

    assertThat(Json.textList(api.get("chain/issuer/a").data(), "manual_chain")).hasSize(2);
  }

  @Test
  void engineLosesSettingsThatWereFirstSetLater() {
    KvEngines.mount(api, "tuned", "2");
    api.post("tuned/data/app", json("{'data': {'password': 'old'}}"));
    JsonObject before = api.get("sys/mounts/tuned/tune").data();
    String file = snapshot("tuned");
    api.post(
        "sys/mounts/tuned/tune",
        json(
            "{'max_lease_ttl': '900h', 'description': 'new', 'audit_non_hmac_request_keys': 'data'}"));

    assertThat(recover("tuned/", file, "yes", "--overwrite")).as(cli::err).isZero();

    assertThat(api.get("sys/mounts/tuned/tune").data()).isEqualTo(before);
  }

  @Test
  void lowerLimitOfVersionsIsAnnounced() {
    KvEngines.mount(api, "limited", "2");
    api.post("limited/metadata/app", json("{'max_versions': 2}"));
    api.post("limited/data/app", json("{'data': {'password': 'old'}}"));
    String file = snapshot("limited");
    api.post("limited/metadata/app", json("{'max_versions': 9}"));
    List.of(1, 2).forEach(_ -> api.post("limited/data/app", json("{'data': {'password': 'new'}}")));

    recover("limited/app", file, "no", "--json", "--overwrite");

    assertThat(plan().codes("limited/app")).contains(SideEffect.DESTROYS_VERSIONS);
    assertThat(plan().status()).isEqualTo("cancelled");
  }

  @Test
  void recordThatCannotComeBackIsNamedInItsFolder() {
    // The table knows this engine, but not a record that a future server might add.
    api.post("sys/mounts/acme", json("{'type': 'pki'}"));
    api.post("acme/root/generate/internal", json("{'common_name': 'CA', 'key_type': 'ec'}"));
    String uuid = api.get("sys/mounts/acme").text("uuid");
    String record = "sys/raw/logical/" + uuid + "/acme/future";
    api.post(record, json("{'value': 'a'}"));
    String file = snapshot("acme");
    assertThat(recover("acme/", file, "", "--exact")).as(cli::err).isZero();

    api.delete(record);
    assertThat(recover("acme/", file, "", "--exact", "--json")).isEqualTo(ExitCode.FAILED);
    assertThat(plan().codes("acme/acme/future")).contains(MergeSkipReason.FIXED_RECORD);
    assertThat(recover("acme/acme/", file, "", "--json")).isEqualTo(ExitCode.FAILED);
    assertThat(plan().codes("acme/acme/")).contains(ItemProblem.NO_SINGLE_ITEMS);
  }

  @Test
  void excludedPathMustExist() {
    KvEngines.mount(api, "except", "1");
    List.of("a", "team/b").forEach(name -> api.post("except/" + name, json("{'value': 'old'}")));
    String file = snapshot("except");
    List.of("a", "team/b").forEach(name -> api.delete("except/" + name));

    for (String wrong : List.of("team/", "except/team", "except/taem/")) {
      assertThat(recover("except/", file, "yes", "--exclude", wrong)).isEqualTo(ExitCode.USAGE);
    }
    assertThat(recover("except/", file, "yes", "--exclude", "except/team/")).isZero();
    assertThat(api.list("except")).containsExactly("a");
  }

  @Test
  void blankAtTheEndCountsIfTheNameHasIt() {
    KvEngines.mount(api, "blank", "1");
    api.post("blank/a%20", json("{'name': 'with'}"));
    api.post("blank/a", json("{'name': 'without'}"));
    api.post("blank/b", json("{'name': 'b'}"));
    String file = snapshot("blank");
    api.delete("blank/a%20");
    api.delete("blank/b");

    cli.run(answers("yes"), "recover", "blank/a ", "blank/b ", "--snapshot", file);

    assertThat(api.list("blank")).containsExactly("a", "a ", "b");
    cli.run(answers(), "kv", "get", "blank/a ", "--field", "name", "--snapshot", file);
    assertThat(cli.out()).isEqualTo("with");
  }

  @Test
  void engineOfAnAbsentPathStaysDisabled() {
    for (String engine : List.of("absent", "wanted")) {
      KvEngines.mount(api, engine, "2");
      api.post(engine + "/data/app/db", json("{'data': {'password': 'old'}}"));
    }
    api.delete("absent/data/app/db");
    String file = snapshot("absent");
    api.delete("sys/mounts/absent");
    api.delete("sys/mounts/wanted");

    assertThat(
            cli.run(
                answers("yes"), "recover", "absent/app/", "wanted/", "--snapshot", file, "--json"))
        .isEqualTo(ExitCode.FAILED);

    assertThat(plan().notes("absent/app/")).contains(ItemProblem.ONLY_DELETED_SECRETS.note(1));
    assertThat(api.get("sys/mounts").data().keySet()).contains("wanted/").doesNotContain("absent/");
    assertThat(plan().written()).hasSize(2);
    assertThat(plan().notices())
        .contains(PlanNotice.WITHOUT_KV_HISTORY.noteAbout(new FullPath("wanted/")));
  }

  @Test
  @Tag("openbao-only")
  void commandThatEnablesSurvivesAnyName() {
    String file = snapshotWithASecret("$(pwd)", "app");
    api.delete("sys/mounts/$(pwd)");

    recover("$(pwd)/", file, "no");

    assertThat(cli.out()).contains("vault secrets enable -path='$(pwd)' ");
  }

  @Test
  @Tag("openbao-only")
  void folderNeedsItsSlash() {
    recover("slash/it's", snapshotWithASecret("slash", "it's/db"));

    assertThat(cli.err()).contains("contains secrets, not a secret", "end the path with a slash");
  }

  /** Enables an engine of KV v2 with one secret, and takes a snapshot. */
  private static String snapshotWithASecret(String engine, String name) {
    KvEngines.mount(api, engine, "2");
    api.post(engine + "/data/" + name, json("{'data': {'password': 'old'}}"));
    return snapshot(engine);
  }

  private static void deleteKey(String path) {
    api.post(path + "/config", json("{'deletion_allowed': true}"));
    api.delete(path);
  }

  private static String encrypt(String engine, String key, String text) {
    JsonObject body =
        Json.of(
            "plaintext", Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
    return api.post(engine + "/encrypt/" + key, body).text("ciphertext");
  }

  private static String decrypt(String engine, String key, String ciphertext) {
    JsonObject body = Json.of("ciphertext", ciphertext);
    return new String(
        Base64.getDecoder().decode(api.post(engine + "/decrypt/" + key, body).text("plaintext")),
        StandardCharsets.UTF_8);
  }

  /** The engine is gone too, as after a wrong 'terraform apply'. */
  @Test
  void recoveredCaIssuesCertificatesOfTheOldChain() throws Exception {
    api.post("sys/mounts/pki", json("{'type': 'pki', 'config': {'max_lease_ttl': '87600h'}}"));
    for (String name : List.of("old", "new")) {
      api.post(
          "pki/root/generate/internal",
          json(
              "{'common_name': '%s', 'issuer_name': '%s', 'ttl': '87600h', 'key_type': 'ec'}",
              name, name));
    }
    api.post(
        "pki/issuer/new",
        json(
            "{'issuer_name': 'new', 'usage': 'issuing-certificates,crl-signing', 'leaf_not_after_behavior': 'truncate', 'issuing_certificates': ['http://example.com/ca']}"));
    api.post("pki/config/issuers", json("{'default': 'new'}"));
    JsonObject before = api.get("pki/issuer/new").data();
    X509Certificate root = certificate(api.get("pki/issuer/new").data());
    String file = snapshot("pki");
    api.delete("sys/mounts/pki");

    assertThat(recover("pki", file, "yes", "--json")).isZero();
    assertThat(plan().notices())
        .contains(
            PlanNotice.ENABLES_ENGINE.noteAbout(
                new FullPath("pki/"),
                "vault secrets enable -path=pki -max-lease-ttl=315360000s pki"),
            PlanNotice.WITHOUT_PKI_HISTORY.noteAbout(new FullPath("pki/")));
    assertThat(plan().changes())
        .containsEntry("pki/issuer/new", "create")
        .containsEntry("pki/issuer/old", "create");

    api.post(
        "pki/roles/apps", json("{'allow_any_name': true, 'key_type': 'ec', 'max_ttl': '8760h'}"));
    JsonObject issued =
        api.post("pki/issue/apps", json("{'common_name': 'app', 'ttl': '8760h'}")).data();
    certificate(issued).verify(root.getPublicKey());
    JsonObject after = api.get("pki/issuer/new").data();
    for (String name :
        List.of("usage", "leaf_not_after_behavior", "issuing_certificates", "issuer_name")) {
      assertThat(after.get(name)).isEqualTo(before.get(name));
    }
    recover("pki/", file, "--json");
    assertThat(plan().changes()).isEmpty();
    assertThat(plan().unchanged()).isEqualTo(7);
  }

  @Test
  void recoveredCaDoesNotBecomeTheDefault() {
    api.post("sys/mounts/two", json("{'type': 'pki'}"));
    for (String name : List.of("old", "new")) {
      api.post(
          "two/root/generate/internal",
          Json.of("common_name", name, "issuer_name", name, "key_type", "ec"));
    }
    api.post("two/config/issuers", json("{'default': 'new'}"));
    String file = snapshot("two");
    api.delete("two/issuer/old");

    recover("two/", file, "yes");

    assertThat(cli.out()).contains("Recovered two/issuer/old.");
    assertThat(api.get("two/config/issuers").data().get("default"))
        .isEqualTo(api.get("two/issuer/new").data().get("issuer_id"));
  }

  @Test
  void roleComesBackOnlyFromASnapshotThatHasIt() {
    api.post("sys/mounts/roles", json("{'type': 'pki'}"));
    api.post("roles/root/generate/internal", json("{'common_name': 'CA', 'key_type': 'ec'}"));
    String withoutRole = snapshot("without-role");
    api.post(
        "roles/roles/apps", json("{'allow_any_name': true, 'key_type': 'ec', 'max_ttl': '8760h'}"));
    JsonObject role = api.get("roles/roles/apps").data();
    String withRole = snapshot("with-role");
    assertThat(recover("roles/roles/apps", withoutRole)).isEqualTo(ExitCode.FAILED);
    api.delete("roles/roles/apps");

    assertThat(recover("roles/roles/apps", withRole, "yes")).as(cli::err).isZero();

    assertThat(api.get("roles/roles/apps").data()).isEqualTo(role);
  }

  private static X509Certificate certificate(JsonObject answer) throws Exception {
    byte[] pem = answer.get("certificate").getAsString().getBytes(StandardCharsets.US_ASCII);
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem));
  }

  @Test
  void nameOfAPolicyMayHaveCapitals() {
    String file = snapshotWithPolicies("apps");
    api.delete(POLICIES + "apps");

    recover(POLICIES + "Apps", file, "yes");

    assertThat(policy("apps")).isEqualTo(POLICY);
  }

  @Test
  void folderOfPoliciesBringsBackOnlyTheMissingOnes() {
    String file = snapshotWithPolicies("team/apps", "changed");
    api.delete(POLICIES + "team/apps");
    api.post(POLICIES + "changed", Json.of("policy", "# none"));

    recover(POLICIES, file, "yes", "--json");

    assertThat(plan().changes()).as(cli.err()).containsEntry(POLICIES + "team/apps", "create");
    assertThat(policy("team/apps")).isEqualTo(POLICY);
    assertThat(policy("changed")).isEqualTo("# none");
  }

  @Test
  void oldPolicyGoesToAnotherName() {
    String file = snapshotWithPolicies("edited");
    api.post(POLICIES + "edited", Json.of("policy", "# none"));

    recover(POLICIES + "edited", file, "yes", "--to", POLICIES + "before");

    assertThat(policy("before")).isEqualTo(POLICY);
  }

  @Test
  @Tag("openbao-only")
  void policyKeepsItsNameIfTheTargetIsTheFolder() {
    String file = snapshotWithPolicies("named");
    api.delete(POLICIES + "named");

    recover(POLICIES + "named", file, "yes", "--to", "sys/policies/acl");

    assertThat(cli.out()).as(cli.err()).contains("Recovered sys/policies/acl/named.");
  }

  @Test
  @Tag("openbao-only")
  void absentPolicyGetsAListOfTheOthers() {
    recover(POLICIES + "absent", snapshotWithPolicies("present"), "yes");

    assertThat(cli.err())
        .containsSubsequence(
            "sys/policies/acl/absent isn't in this snapshot.", "The snapshot has: ");
  }

  private static String snapshotWithPolicies(String... names) {
    Stream.of(names).forEach(name -> api.post(POLICIES + name, Json.of("policy", POLICY)));
    return snapshot("policy-" + names[names.length - 1]);
  }

  private static String policy(String name) {
    return api.get(POLICIES + name).text("policy");
  }

  @ParameterizedTest
  @CsvSource({"from-folder, app/", "from-secret, app/db"})
  void secretGoesToAnotherFolderWithItsSettings(String engine, String path) {
    KvEngines.mount(api, engine, "2");
    api.post(
        engine + "/metadata/app/db",
        json(
            "{'max_versions': 7, 'cas_required': true, 'delete_version_after': '3h', 'custom_metadata': {'owner': 'ü'}}"));
    api.post(engine + "/data/app/db", json("{'options': {'cas': 0}, 'data': {'password': 'old'}}"));
    String file = snapshot(engine);
    JsonObject before = api.get(engine + "/metadata/app/db").data();

    assertThat(recover(engine + "/" + path, file, "yes", "--to", engine + "/restored/"))
        .as(() -> cli.out() + cli.err())
        .isZero();

    assertThat(api.get(engine + "/data/restored/db").data().getAsJsonObject("data"))
        .hasToString("{\"password\":\"old\"}");
    JsonObject after = api.get(engine + "/metadata/restored/db").data();
    for (String name :
        List.of("max_versions", "cas_required", "delete_version_after", "custom_metadata")) {
      assertThat(after.get(name)).isEqualTo(before.get(name));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"gone/app", "sys/policies/acl/apps"})
  void expiredTokenIsReportedBeforeTheDownload(String path) {
    Map<String, String> variables = new HashMap<>(variables());
    variables.put("VAULT_TOKEN", "s.expired");
    cli = new TestCommandLine(variables);

    assertThat(cli.run(List.of(), "recover", path, "--snapshot", "newest"))
        .isEqualTo(ExitCode.FAILED);

    assertThat(cli.err())
        .containsAnyOf("If your token has expired", "The token has expired")
        .doesNotContain("Reading ");
  }

  @Test
  void refusedSecretsDontStopTheOthers() {
    KvEngines.mount(api, "partly", "1");
    for (String name : List.of("hidden", "readonly", "free")) {
      api.post("partly/" + name, json("{'password': 'old'}"));
    }
    String file = snapshot("partly");
    api.delete("partly/readonly");
    api.delete("partly/free");
    JsonObject policy = new JsonObject();
    policy.addProperty(
        "policy",
        """
        path "partly/readonly" { capabilities = ["read"] }
        path "partly/free" { capabilities = ["read", "create", "update"] }
        """);
    api.post("sys/policies/acl/partly", policy);
    String token = api.createToken(json("{'policies': ['partly']}"));

    Map<String, String> variables = new HashMap<>(variables());
    variables.put("VAULT_TOKEN", token);
    cli = new TestCommandLine(variables);
    assertThat(recover("partly/", file, "yes", "--json")).isEqualTo(ExitCode.FAILED);
    assertThat(Json.objects(plan().json(), "skipped"))
        .filteredOn(skip -> skip.get("category").getAsString().equals("failed"))
        .map(skip -> skip.get("path").getAsString())
        .containsExactly("partly/hidden");
    assertThat(plan().changes()).containsOnlyKeys("partly/free", "partly/readonly");
    assertThat(plan().written()).containsExactly("partly/free");
    assertThat(plan().skipped(Category.FAILED)).containsExactly("partly/hidden", "partly/readonly");
    assertThat(cli.err()).contains("partly/hidden", "partly/readonly", "permission denied");
    assertThat(api.get("partly/free").data()).isEqualTo(json("{'password': 'old'}"));
  }

  @Test
  void customMetadataComesBackWithoutANewVersion() {
    KvEngines.mount(api, "meta", "2");
    api.post("meta/config", json("{'max_versions': 3, 'delete_version_after': '1h'}"));
    for (String name : List.of("a", "b")) {
      api.post("meta/metadata/" + name, json("{'custom_metadata': {'owner': 'team'}}"));
      api.post("meta/data/" + name, json("{'data': {'password': 'old'}}"));
    }

    String file = snapshot("meta");
    for (String name : List.of("a", "b")) {
      api.delete("meta/metadata/" + name);
      api.post("meta/data/" + name, json("{'data': {'password': 'old'}}"));
    }

    recover("meta/a", file, "yes", "--json");
    assertOnlyMetadataChanges("meta/a");
    recover("meta/", file, "yes", "--overwrite", "--json");
    assertOnlyMetadataChanges("meta/b");
    assertThat(plan().unchanged()).isEqualTo(3);
    for (String name : List.of("a", "b")) {
      JsonObject live = api.get("meta/metadata/" + name).data();
      assertThat(live.getAsJsonObject("custom_metadata")).hasToString("{\"owner\":\"team\"}");
      assertThat(live.get("current_version").getAsInt()).as("no new version").isEqualTo(1);
    }
  }

  private void assertOnlyMetadataChanges(String path) {
    assertThat(plan().changes()).containsOnlyKeys(path);
    assertThat(plan().codes(path)).containsExactly(SideEffect.RECREATED);
    assertThat(plan().fields(path)).map(FieldDiff::name).containsExactly("custom_metadata");
  }

  @Test
  void disabledEngineComesBackWithItsSettings() {
    KvEngines.mount(api, "configured", "2");
    api.post("configured/config", json("{'max_versions': 3, 'delete_version_after': '1h'}"));
    api.post("configured/data/app", json("{'data': {'password': 'old'}}"));
    JsonObject settings = api.get("configured/config").data();
    String file = snapshot("configured");
    api.delete("sys/mounts/configured");

    recover("configured/", file, "yes");

    assertThat(api.get("configured/config").data()).isEqualTo(settings);
  }

  @Test
  void absentRoleDoesNotEnableItsEngine() {
    api.post("sys/mounts/ssh", json("{'type': 'ssh'}"));
    String file = snapshot("ssh");
    api.delete("sys/mounts/ssh");

    recover("ssh/roles/a", file, "yes");

    assertThat(cli.err()).contains("ssh/roles/a isn't in this snapshot");
    assertThat(api.get("sys/mounts").data().keySet()).doesNotContain("ssh/");
  }

  @Test
  @Tag("openbao-only")
  void absentTokenRoleIsNamed() {
    recover("auth/token/roles/a", snapshot("token-role"), "yes");

    assertThat(cli.err()).contains("auth/token/roles/a isn't in this snapshot");
  }

  @Test
  @Tag("openbao-only")
  void targetWithAPartOfTheApisPathIsRefused() {
    recover("target/app", snapshotWithASecret("target", "app"), "yes", "--to", "target/data/other");

    assertThat(cli.err()).contains("without data/ or metadata/. Use target/other.");
  }

  @Test
  @Tag("openbao-only")
  void ownEngineAsTheTargetMeansTheSamePath() {
    recover("own/app", snapshotWithASecret("own", "app"), "yes", "--to", "own", "--json");

    assertThat(plan().unchanged()).isEqualTo(1);
  }

  @Test
  @Tag("openbao-only")
  void extraSlashesAreIgnored() {
    recover("extra//app", snapshotWithASecret("extra", "app"), "yes", "--to", "/extra//other");

    assertThat(cli.out()).as(cli.err()).contains("Recovered extra/other.");
  }

  @Test
  @Tag("openbao-only")
  void versionNeedsThePathOfOneSecret() {
    recover("versions", snapshotWithASecret("versions", "app"), "yes", "--secret-version", "1");

    assertThat(cli.err()).contains("needs the path of one KV secret");
  }

  @Test
  @Tag("openbao-only")
  void caCantGoToAnotherName() {
    api.post("sys/mounts/named-ca", json("{'type': 'pki'}"));
    api.post(
        "named-ca/root/generate/internal",
        json("{'common_name': 'a', 'issuer_name': 'root', 'key_type': 'ec'}"));

    recover("named-ca/issuer/root", snapshot("named-ca"), "yes", "--to", "named-ca/issuer/old");

    assertThat(cli.err()).contains("can't rename it");
  }

  @Test
  void engineThatGoesIntoAFolderDoesNotTuneTheOtherEngine() {
    KvEngines.mount(api, "guest", "2");
    KvEngines.mount(api, "host", "2");
    api.post("sys/mounts/guest/tune", json("{'description': 'old'}"));
    api.post("guest/data/app", json("{'data': {'password': 'old'}}"));

    assertThat(recover("guest/", snapshot("guest"), "yes", "--to", "host/sub/", "--overwrite"))
        .as(cli::err)
        .isZero();

    assertThat(api.get("sys/mounts/host/tune").text("description")).isEmpty();
  }

  /** If the first write is refused, OpenBao never stores the salt that it uses from then on. */
  @Test
  void engineWithoutSaltIsRecovered() {
    KvEngines.mount(api, "unsalted", "2");
    JsonObject large = new JsonObject();
    JsonObject data = new JsonObject();
    data.addProperty("file", "x".repeat(1_200_000));
    large.add("data", data);
    assertThat(api.call("POST", "unsalted/data/large", Optional.of(large)).isSuccess()).isFalse();
    for (String name : List.of("a", "b")) {
      api.post("unsalted/data/" + name, json("{'data': {'name': '%s'}}", name));
    }
    String file = snapshot("unsalted");
    for (String name : List.of("a", "b")) {
      api.delete("unsalted/metadata/" + name);
    }

    recover("unsalted/", file, "yes");
    for (String name : List.of("a", "b")) {
      assertThat(api.get("unsalted/data/" + name).data().getAsJsonObject("data"))
          .as(cli.out() + cli.err())
          .isEqualTo(json("{'name': '%s'}", name));
    }
  }

  @Test
  @Tag("openbao-only")
  void namespaceIsRecovered() {
    // Without a secret in the root namespace, 'kv list' fails there.
    KvEngines.mount(api, "beside-team", "1");
    api.post("beside-team/app", json("{'password': 'old'}"));
    api.post("sys/namespaces/team");
    api.post("team/sys/namespaces/child");
    api.post("team/child/sys/mounts/secret", json("{'type': 'kv', 'options': {'version': '2'}}"));
    api.awaitStatus("team/child/secret/config", 200);
    api.post("team/child/secret/data/app", json("{'data': {'password': 'old'}}"));
    String file = snapshot("namespace");
    api.delete("team/child/sys/mounts/secret");

    Map<String, String> variables = new HashMap<>(variables());
    variables.put("BAO_NAMESPACE", "team/child/");
    cli = new TestCommandLine(variables);
    recover("secret/", file, "yes");
    assertThat(api.get("team/child/secret/data/app").data().getAsJsonObject("data"))
        .as(cli.out() + cli.err())
        .isEqualTo(json("{'password': 'old'}"));
    cli.run(answers(), "kv", "get", "secret/app", "--field", "password", "--snapshot", file);
    assertThat(cli.out()).isEqualTo("old");
    TestCommandLine inTheRoot = new TestCommandLine(variables());
    assertThat(inTheRoot.run(answers(), "kv", "list", "--snapshot", file))
        .as(inTheRoot::err)
        .isZero();
  }

  /**
   * Recovers {@code path}. The options begin with {@code --}, and the answers stand before them.
   */
  private int recover(String path, String file, String... others) {
    List<String> answers = Stream.of(others).takeWhile(other -> !other.startsWith("--")).toList();
    Stream<String> options = Stream.of(others).skip(answers.size());
    return cli.run(
        answers(answers.toArray(String[]::new)),
        Stream.concat(Stream.of("recover", path, "--snapshot", file), options)
            .toArray(String[]::new));
  }

  /** Returns the output of the last run, which needs {@code --json}. */
  private JsonPlan plan() {
    return JsonPlan.parse(cli.out());
  }

  private static String snapshot(String name) {
    return api.snapshot(folder.resolve(name + ".snap")).toString();
  }

  /** Returns the unseal keys, followed by the answers to the questions. */
  private static List<String> answers(String... answers) {
    List<String> all = new ArrayList<>(openBao.keys().quorum());
    all.addAll(List.of(answers));
    return all;
  }

  private static Map<String, String> variables() {
    return openBao.variables();
  }
}
