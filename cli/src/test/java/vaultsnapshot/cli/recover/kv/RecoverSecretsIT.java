package vaultsnapshot.cli.recover.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.recover.kv.KvCluster.commandLine;
import static vaultsnapshot.cli.recover.kv.KvCluster.json;
import static vaultsnapshot.cli.recover.kv.KvCluster.nested;
import static vaultsnapshot.cli.recover.kv.KvCluster.password;
import static vaultsnapshot.cli.recover.kv.KvCluster.write;

import com.google.gson.JsonObject;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.plan.SnapshotWarning;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.KvEngines;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;

/** Recovers single KV secrets, prefixes and disabled KV engines. */
@Tag("both-products")
final class RecoverSecretsIT {
  private static final List<String> LOST = List.of("a/one", "a/deep/w%C3%B6rt%20%27x%27");

  private static final FieldDiff CHANGED_PASSWORD =
      new FieldDiff.Sensitive("password", FieldDiff.Edit.CHANGE);

  @TempDir private static Path folder;
  @AutoClose private static KvCluster vault;
  private static BaoApi api;

  @BeforeAll
  static void start() {
    vault = new KvCluster(folder);
    api = vault.admin();
  }

  /** Each test damages its own secret of the newest snapshot in a bucket. */
  @Nested
  final class NewestSnapshot {
    private static CommandRunner cli;

    @BeforeAll
    static void takeASnapshot() throws InterruptedException {
      KvEngines.mount(api, "live", "2");
      List.of("tuned", "deleted", "destroyed")
          .forEach(name -> write(api, "live/data/app/" + name, "old"));
      // A snapshot's time is rounded, so only keys show whether it has a write of the same second.
      Thread.sleep(1_500);
      cli = commandLine(Buckets.newBucket("live"), vault.variables());
      Result taken = cli.run("snapshot");
      taken.assertExitCode(0);
    }

    /** Vault doesn't note when the settings were changed. */
    @Test
    void changedSettingsAreRecovered() {
      api.post(
          "live/metadata/app/tuned",
          Json.of("max_versions", 3, "custom_metadata", Json.of("a", "b")));

      JsonPlan plan =
          JsonPlan.of(cli.answer(vault.answers("yes"), "recover", "live/app/tuned", "--json"), 0);

      assertThat(plan.fields("live/app/tuned"))
          .map(FieldDiff::name)
          .contains("max_versions", "custom_metadata");
      assertThat(plan.written()).containsExactly("live/app/tuned");
    }

    @Test
    void deletedVersionNeedsNoKeys() {
      api.delete("live/data/app/deleted");

      assertThat(cli.run("recover", "live/app/deleted").out())
          .contains("vault kv undelete -versions=1 live/app/deleted");
    }

    @Test
    void destroyedSecretIsRecovered() {
      api.delete("live/metadata/app/destroyed");
      write(api, "live/data/app/destroyed", "wrong");

      Result recovered =
          cli.answer(vault.answers("yes"), "recover", "live/app/destroyed", "--json");

      JsonPlan plan = JsonPlan.of(recovered, 0);
      assertThat(plan.fields("live/app/destroyed")).containsExactly(CHANGED_PASSWORD);
      assertThat(plan.notes("live/app/destroyed")).contains(SideEffect.KEEPS_VERSION.note(1));
      assertThat(plan.written()).containsExactly("live/app/destroyed");
      assertThat(recovered.out() + recovered.err()).doesNotContain("old", "wrong");
      assertThat(api.get("live/data/app/destroyed").data().getAsJsonObject("data"))
          .hasToString("{\"password\":\"old\"}");
      JsonPlan repeated =
          JsonPlan.of(
              cli.answer(vault.answers("yes"), "recover", "live/app/destroyed", "--json"), 0);
      assertThat(repeated.unchanged()).isEqualTo(1);
      assertThat(repeated.changes()).isEmpty();
    }
  }

  /** It existed twice, and only for a short time. */
  @Test
  @Tag("openbao-only")
  void secretThatTheNewestSnapshotLacksIsFoundInAnOlderOne() {
    KvEngines.mount(api, "lost", "2");
    write(api, "lost/data/app", "first");
    Path first = api.snapshot(folder.resolve("first.snap"));
    api.delete("lost/metadata/app");
    Path without = api.snapshot(folder.resolve("without.snap"));
    write(api, "lost/data/app", "second");
    Path second = api.snapshot(folder.resolve("second.snap"));
    api.delete("lost/metadata/app");
    Map<String, String> bucket = Buckets.newBucket("lost");
    List<Path> days = List.of(first, without, second, without, without, without);
    for (int day = 1; day <= days.size(); day++) {
      Buckets.put(bucket, "lost/2026110%dT000000Z.snap".formatted(day), days.get(day - 1));
    }
    CommandRunner cli = commandLine(bucket, vault.variables());
    List<String> answers = new ArrayList<>(vault.answers("yes"));
    answers.add("yes");
    Result recovered = cli.answer(answers, "recover", "lost/app");
    assertThat(recovered.out())
        .as(recovered.err())
        .contains("Search 5 older snapshots (", ")? [y/N]", "Snapshot: ", "Recovered lost/app.");
    assertThat(recovered.err())
        .contains("lost/app isn't in this snapshot", "Searching snapshot 3 of 5.")
        .endsWith(
            "Reading s3://%s/lost/20261103T000000Z.snap\n"
                .formatted(bucket.get("SNAPSHOT_BUCKET")));
    assertThat(password(api, "lost/data/app")).isEqualTo("second");
  }

  /** The variables of two clusters are mixed up: VAULT_ADDR and CLUSTER_NAME don't match. */
  @Test
  void secretOfAnotherClusterNeedsTheHostName() {
    try (LocalCluster production = LocalCluster.start(1)) {
      BaoApi live = production.admin();
      KvEngines.mount(live, "shared", "2");
      write(live, "shared/data/app", "production");
      KvEngines.mount(api, "shared", "2");
      write(api, "shared/data/app", "staging");
      Map<String, String> bucket = Buckets.newBucket("staging");
      Result taken = commandLine(bucket, vault.variables()).run("snapshot");
      taken.assertExitCode(0);
      production.ca().writePem(folder.resolve("production.pem"));
      // This token can't read the Raft configuration, which has the nodes' names.
      new BaoSetup(live)
          .policy("shared", "path \"shared/*\" { capabilities = [\"read\", \"update\"] }");
      String token = live.createToken(Json.of("policies", List.of("shared")));
      CommandRunner cli =
          commandLine(
              bucket,
              Map.of(
                  "BAO_ADDR", production.vaultAddress(),
                  "BAO_CACERT", folder.resolve("production.pem").toString(),
                  "BAO_TOKEN", token));

      Result refused = cli.answer(vault.answers("no"), "recover", "shared/app", "--json");
      JsonPlan plan = JsonPlan.of(refused, ExitCode.FAILED);
      assertThat(plan.notices())
          .anyMatch(notice ->
              notice.is(SnapshotWarning.OTHER_CLUSTER) && notice.values().contains(clusterId(api)));
      JsonObject target = plan.json().getAsJsonObject("cluster");
      assertThat(Json.text(target, "id")).contains(clusterId(live));
      assertThat(Json.text(target, "address")).contains(production.vaultAddress());
      assertThat(plan.changes()).containsOnlyKeys("shared/app");
      assertThat(password(live, "shared/data/app")).isEqualTo("production");

      Result unconfirmed = cli.answer(vault.keys(), "recover", "shared/app", "--yes");
      assertThat(unconfirmed.assertExitCode(2).out())
          .containsSubsequence(production.vaultAddress(), "from another cluster");
      assertThat(password(live, "shared/data/app")).isEqualTo("production");

      PrintedCommand advice = PrintedCommand.allIn(unconfirmed.err()).getLast();
      cli.answer(vault.keys(), advice.arguments().toArray(String[]::new)).assertExitCode(0);
      assertThat(password(live, "shared/data/app")).isEqualTo("staging");
    }
  }

  /** Only the nodes can resolve the leader's name, as with {@code kubectl port-forward}. */
  @Test
  void secretOfAnotherClusterIsRecoveredThroughATunnelToAStandby() {
    KvEngines.mount(api, "tunnel", "2");
    write(api, "tunnel/data/app", "staging");
    String file = vault.snapshot("tunnel");
    URI advertised = URI.create("https://vault-0.invalid:8200");
    try (LocalCluster production =
        LocalCluster.builder().nodes(2).advertising(advertised).start()) {
      BaoApi live = production.admin();
      KvEngines.mount(live, "tunnel", "2");
      String standby = production.standbys().getFirst().address().toString();
      Map<String, String> variables = production.variables(Map.of("VAULT_ADDR", standby));
      Function<String, Result> recoverWith =
          option ->
              new TestCommandLine(variables)
                  .answer(
                      vault.keys(), "recover", "tunnel/app", "--snapshot", file, "--yes", option);

      assertThat(recoverWith.apply("--no-backup").assertExitCode(2).output())
          .contains("--confirm vault-0.invalid");
      assertThat(recoverWith.apply("--confirm=127.0.0.1").assertExitCode(2).output())
          .contains("expected 'vault-0.invalid'");
      recoverWith.apply("--confirm=vault-0.invalid").assertExitCode(0);

      assertThat(password(live, "tunnel/data/app")).isEqualTo("staging");
    }
  }

  @ParameterizedTest
  @CsvSource({"kv, KV v1", "transit, transit"})
  void secretIsNotWrittenToAnotherEngine(String type, String title) {
    String engine = "now-" + type;
    KvEngines.mount(api, engine, "2");
    write(api, engine + "/data/app", "old");
    String file = vault.snapshot(engine);
    api.delete("sys/mounts/" + engine);
    api.post("sys/mounts/" + engine, Json.of("type", type));
    TestCommandLine cli = new TestCommandLine(vault.variables());

    assertThat(cli.run(vault.answers("yes"), "recover", engine + "/app", "--snapshot", file))
        .isEqualTo(ExitCode.FAILED);

    assertThat(cli.err())
        .contains("%s/app was in KV v2, but %s/ is %s now".formatted(engine, engine, title));
    assertThat(api.statusOf(engine + "/app")).contains(404);
  }

  /** Vault accepts deep nesting, and its answers must not look like a missing secret. */
  @Test
  void unversionedSecretIsOverwrittenOnlyOnRequest() {
    String file = vault.snapshotBeforeAChange("plain");
    TestCommandLine cli = new TestCommandLine(vault.variables());

    assertThat(cli.run(vault.answers("yes"), "recover", "plain/app", "--snapshot", file))
        .isEqualTo(ExitCode.FAILED);
    assertThat(cli.err()).contains("recover plain/app --overwrite");
    assertThat(api.get("plain/app").data()).isEqualTo(nested("new"));

    cli.run(
        vault.answers("yes"), "recover", "plain/app", "--snapshot", file, "--overwrite", "--json");
    JsonPlan plan = JsonPlan.parse(cli.out());
    assertThat(plan.fields("plain/app")).containsExactly(CHANGED_PASSWORD);
    assertThat(plan.flagged("irreversible")).containsExactly("plain/app");
    assertThat(cli.err()).containsSubsequence("[y/N]", "Recovered");
    assertThat(api.get("plain/app").data()).isEqualTo(nested("old"));
  }

  @Test
  void unversionedSecretThatChangesDuringTheQuestionStays() {
    String file = vault.snapshotBeforeAChange("raced");
    TestCommandLine cli = new TestCommandLine(vault.variables());
    cli.when("[y/N]", () -> api.post("raced/app", nested("newer")));

    cli.run(vault.answers("yes"), "recover", "raced/app", "--snapshot", file, "--overwrite");

    assertThat(cli.err()).contains("The item has changed since the plan was made");
    assertThat(api.get("raced/app").data()).isEqualTo(nested("newer"));
  }

  /** Enables an engine with five secrets and a deleted one, and returns their folder in the API. */
  private static String fill(String engine, String version) {
    KvEngines.mount(api, engine, version);
    String secrets = engine + (version.equals("2") ? "/data/" : "/");
    LOST.forEach(name -> write(api, secrets + name, "old"));
    List.of("a/changed", "a/same", "other", "a/deleted")
        .forEach(name -> write(api, secrets + name, "old"));
    api.delete(secrets + "a/deleted");
    return secrets;
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  void folderIsRecovered(String version) {
    String engine = "folder" + version;
    String secrets = fill(engine, version);
    String file = vault.snapshot(engine);
    LOST.forEach(name -> api.delete(secrets + name));
    api.delete(secrets + "other");
    write(api, secrets + "a/changed", "new");

    TestCommandLine cli = new TestCommandLine(vault.variables());
    String path = engine + "/a/";
    cli.run(vault.answers("yes"), "recover", path, "--snapshot", file, "--json");
    JsonPlan plan = JsonPlan.parse(cli.out());
    assertThat(plan.changes().values()).as(cli.err()).containsExactly("create", "create");
    assertThat(plan.skipped(Category.KEPT)).containsExactly(path + "changed");
    assertThat(plan.unchanged()).isEqualTo(1);
    assertThat(cli.err()).containsSubsequence("Apply?", "Recovered 2 items.");
    assertThat(LOST).map(name -> password(api, secrets + name)).containsOnly("old");
    assertThat(password(api, secrets + "a/changed")).isEqualTo("new");
    for (String absent : List.of("other", "a/deleted")) {
      assertThat(api.statusOf(secrets + absent)).contains(404);
    }

    cli.run(vault.answers(""), "recover", path, "--snapshot", file, "--json");
    assertThat(JsonPlan.parse(cli.out()).changes()).isEmpty();
    assertThat(cli.err()).contains("Nothing was changed.");
    cli.run(vault.answers("yes"), "recover", path, "--snapshot", file, "--overwrite");
    assertThat(password(api, secrets + "a/changed")).isEqualTo("old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  @Tag("openbao-only")
  void secretMayBeTypedWithASlash(String version) {
    String engine = "slash" + version;
    String secrets = fill(engine, version);
    String file = vault.snapshot(engine);
    api.delete(secrets + "other");
    TestCommandLine cli = new TestCommandLine(vault.variables());

    cli.run(vault.answers("yes"), "recover", engine + "/other/", "--snapshot", file, "--json");

    JsonPlan plan = JsonPlan.parse(cli.out());
    assertThat(plan.written()).containsExactly(engine + "/other");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  void disabledEngineIsRecovered(String version) {
    String engine = "disabled" + version;
    fill(engine, version);
    String file = vault.snapshot(engine);
    api.delete("sys/mounts/" + engine);
    TestCommandLine cli = new TestCommandLine(vault.variables());

    cli.run(vault.answers("no"), "recover", engine + "/", "--snapshot", file);
    assertThat(cli.out())
        .contains("vault secrets enable -path=%s -version=%s kv".formatted(engine, version));

    cli.run(vault.answers("yes"), "recover", engine + "/", "--snapshot", file);
    assertThat(cli.out()).as(cli.err()).contains("Recovered 6 items.");
  }

  @Test
  void onlyVersionIsOverwrittenOnlyOnRequest() {
    KvEngines.mount(api, "single", "2");
    api.post("single/config", json("{\"max_versions\": 1}"));
    write(api, "single/data/app", "old");
    String file = api.snapshot(folder.resolve("single.snap")).toString();
    write(api, "single/data/app", "new");
    TestCommandLine cli = new TestCommandLine(vault.variables());
    cli.run(vault.answers("yes"), "recover", "single/app", "--snapshot", file);
    assertThat(cli.err()).contains("recover single/app --overwrite");
    assertThat(password(api, "single/data/app")).isEqualTo("new");
  }

  /** The same forms as in {@code vault kv get}. */
  @Nested
  @Tag("openbao-only")
  final class Spelling {
    private static String file;

    private final TestCommandLine cli = new TestCommandLine(vault.variables());

    @BeforeAll
    static void takeASnapshot() {
      KvEngines.mount(api, "spelling", "2");
      write(api, "spelling/data/app", "old");
      file = vault.snapshot("spelling");
    }

    @ParameterizedTest
    @ValueSource(strings = {"spelling/app", "/spelling/app", "spelling/app/"})
    void pathIsReadAsVaultDoes(String path) {
      cli.run(vault.answers("no"), "recover", path, "--snapshot", file, "--json");

      assertThat(JsonPlan.parse(cli.out()).unchanged()).as(cli.err()).isEqualTo(1);
      assertThat(cli.err()).contains("Nothing was changed.");
    }

    @ParameterizedTest
    @CsvSource(
        quoteCharacter = '`',
        value = {
          "``, Specify a secret's path",
          "/, Specify a secret's path",
          "missing, `missing isn't in this snapshot.\nThe snapshot has: `",
          "spelling/data/app, but spelling/app is"
        })
    void wrongPathIsExplained(String path, String message) {
      assertThat(cli.run(vault.answers("no"), "recover", path, "--snapshot", file)).isNotZero();

      assertThat(cli.err()).contains(message).doesNotContain("Internal error");
    }
  }

  private static String clusterId(BaoApi cluster) {
    return cluster.get("sys/seal-status").body().get("cluster_id").getAsString();
  }
}
