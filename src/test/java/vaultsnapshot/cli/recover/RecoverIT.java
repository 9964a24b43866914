package vaultsnapshot.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.cli.CommandLineProcess;
import vaultsnapshot.cli.CommandLineProcess.Result;
import vaultsnapshot.cli.CommandRunner;
import vaultsnapshot.cli.FakeKms;
import vaultsnapshot.cli.JsonPlan;
import vaultsnapshot.cli.TestCommandLine;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.plan.FieldDiff;
import vaultsnapshot.recovery.plan.Notice;
import vaultsnapshot.recovery.plan.SideEffect;
import vaultsnapshot.recovery.plan.Skip.Category;
import vaultsnapshot.recovery.snapshot.OpenSnapshot;
import vaultsnapshot.recovery.snapshot.OpenableSnapshots;
import vaultsnapshot.recovery.snapshot.SealedSnapshot;
import vaultsnapshot.recovery.snapshot.kv.KvSecret;
import vaultsnapshot.recovery.snapshot.kv.KvSecrets;
import vaultsnapshot.recovery.snapshot.kv.ListedSecret;
import vaultsnapshot.recovery.snapshot.seal.KeyLine;
import vaultsnapshot.recovery.snapshot.seal.SealKeyUnwrapper;
import vaultsnapshot.recovery.snapshot.seal.ShamirShares;
import vaultsnapshot.support.Seed;
import vaultsnapshot.support.servers.BaoAnswer;
import vaultsnapshot.support.servers.BaoApi;
import vaultsnapshot.support.servers.LocalAws;
import vaultsnapshot.support.servers.LocalCluster;
import vaultsnapshot.support.servers.Terminal;
import vaultsnapshot.support.servers.Waiting;

/**
 * Compares a snapshot of a live OpenBao with its API, and recovers secrets with the packaged jar.
 */
@Tag("both-products")
final class RecoverIT {
  private static final List<String> NAMES =
      List.of("a", "a/b", "team ü/密码", "c?d#e%20", "f'g", "h", "h/i", "j", "k", "l");

  private static final List<String> LOST = List.of("a/one", "a/deep/w%C3%B6rt%20%27x%27");

  private static final FieldDiff CHANGED_PASSWORD =
      new FieldDiff.Sensitive("password", FieldDiff.Edit.CHANGE);

  @TempDir private static Path folder;
  private static LocalCluster openBao;
  private static BaoApi api;

  @BeforeAll
  static void start() {
    openBao = LocalCluster.start(1);
    api = openBao.admin();
    openBao.ca().writePem(folder.resolve("ca.pem"));
  }

  @AfterAll
  static void stop() {
    openBao.close();
  }

  @Test
  void snapshotContainsTheSecretsOfTheApi() throws IOException, InterruptedException {
    Random random = Seed.random();
    for (String mount : List.of("v1", "v2", "deep/v2")) {
      mount(api, mount, mount.equals("v1") ? "1" : "2");
    }
    for (int i = 0; i < 150; i++) {
      change(random);
      if (i == 75) {
        api.post("sys/rotate");
      }
    }
    byte[] archive = Files.readAllBytes(api.snapshot(folder.resolve("random.snap")));
    SealedSnapshot sealed = new SealedSnapshot(() -> new ByteArrayInputStream(archive));
    List<byte[]> keys = new ArrayList<>();
    for (String key : openBao.keys().unsealKeys().subList(0, openBao.keys().threshold())) {
      keys.addAll(KeyLine.keysIn(key.getBytes(StandardCharsets.US_ASCII)));
    }
    try (OpenSnapshot opened = sealed.unseal(SealKeyUnwrapper.of(ShamirShares.combine(keys)))) {
      KvSecrets secrets = new KvSecrets(opened.namespace(""));
      Map<String, ListedSecret> found = new HashMap<>();
      secrets.list("", secret -> found.put(secret.path(), secret));
      // The other tests write to other mounts of the same server.
      found.keySet().removeIf(path -> !path.matches("(v1|v2|deep/v2)/.*"));
      int compared = 0;
      for (String name : NAMES) {
        compared += compareUnversioned(secrets, found, "v1/" + name);
        compared += compareVersions(secrets, found, "v2", name);
        compared += compareVersions(secrets, found, "deep/v2", name);
      }
      assertThat(compared).isGreaterThan(20);
      assertThat(found).isEmpty();
    }
  }

  /** Writes, deletes, undeletes or destroys a random secret. */
  private static void change(Random random) {
    String name = NAMES.get(random.nextInt(NAMES.size()));
    String mount = random.nextBoolean() ? "v2" : "deep/v2";
    JsonObject versions = JsonParser.parseString("{\"versions\": [1, 2]}").getAsJsonObject();
    JsonObject custom =
        JsonParser.parseString("{\"max_versions\": 3, \"custom_metadata\": {\"owner\": \"ä\"}}")
            .getAsJsonObject();
    JsonObject data = randomData(random);
    JsonObject versioned = new JsonObject();
    versioned.add("data", data);
    switch (random.nextInt(12)) {
      case 0 -> call("DELETE", "v1/" + name, new JsonObject());
      case 1 -> call("DELETE", mount + "/data/" + name, new JsonObject());
      case 2 -> call("POST", mount + "/destroy/" + name, versions);
      case 3 -> call("POST", mount + "/undelete/" + name, versions);
      case 4 -> call("POST", mount + "/metadata/" + name, custom);
      case 5 -> call("DELETE", mount + "/metadata/" + name, new JsonObject());
      case 6, 7 -> call("POST", "v1/" + name, data);
      default -> call("POST", mount + "/data/" + name, versioned);
    }
  }

  private static JsonObject randomData(Random random) {
    JsonObject data = new JsonObject();
    data.addProperty("text", "<ü> " + random.nextLong());
    data.addProperty("number", random.nextInt() / 8.0);
    data.addProperty("long", "x".repeat(random.nextInt(20_000)));
    data.add("nested", JsonParser.parseString("{\"list\": [1, null, true, {}]}"));
    return data;
  }

  private static int compareUnversioned(
      KvSecrets secrets, Map<String, ListedSecret> found, String path)
      throws IOException, InterruptedException {
    BaoAnswer live = call("GET", path, new JsonObject());
    assertThat(found.remove(path) != null).as(path).isEqualTo(live.isSuccess());
    if (live.isSuccess()) {
      assertThat(secrets.read(path, Optional.empty()).data()).as(path).isEqualTo(live.data());
    }
    return live.isSuccess() ? 1 : 0;
  }

  private static int compareVersions(
      KvSecrets secrets, Map<String, ListedSecret> found, String mount, String name)
      throws IOException, InterruptedException {
    String path = mount + "/" + name;
    BaoAnswer live = call("GET", mount + "/metadata/" + name, new JsonObject());
    assertThat(found.remove(path) != null).as(path).isEqualTo(live.isSuccess());
    if (!live.isSuccess()) {
      return 0;
    }
    JsonObject versions = live.data().getAsJsonObject("versions");
    for (String number : versions.keySet()) {
      if (!versions.getAsJsonObject(number).get("destroyed").getAsBoolean()) {
        KvSecret secret = secrets.read(path, Optional.of(Long.valueOf(number)));
        JsonObject answer =
            api.call(
                    "GET", encode(mount + "/data/" + name) + "?version=" + number, Optional.empty())
                .data();
        assertThat(secret.metadata()).contains(answer.getAsJsonObject("metadata"));
        JsonElement data = answer.get("data");
        if (!data.isJsonNull()) {
          assertThat(secret.data()).as(path + " " + number).isEqualTo(data);
        }
      }
    }
    return versions.size();
  }

  /** Each test damages its own secret of the newest snapshot in a bucket. */
  @Nested
  final class NewestSnapshot {
    private static CommandRunner cli;

    @BeforeAll
    static void takeASnapshot() throws InterruptedException {
      mount(api, "live", "2");
      List.of("tuned", "deleted", "destroyed")
          .forEach(name -> write(api, "live/data/app/" + name, "old"));
      // A snapshot's time is rounded, so only keys show whether it has a write of the same second.
      Thread.sleep(1_500);
      cli = commandLine(newBucket("live"), variables());
      Result taken = cli.run("snapshot");
      assertThat(taken.exitCode()).as(taken.err()).isZero();
    }

    /** Vault doesn't note when the settings were changed. */
    @Test
    void changedSettingsAreRecovered() {
      api.post(
          "live/metadata/app/tuned",
          Json.of("max_versions", 3, "custom_metadata", Json.of("a", "b")));

      JsonPlan plan =
          JsonPlan.of(cli.answer(answers("yes"), "recover", "live/app/tuned", "--json"), 0);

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

      Result recovered = cli.answer(answers("yes"), "recover", "live/app/destroyed", "--json");

      JsonPlan plan = JsonPlan.of(recovered, 0);
      assertThat(plan.fields("live/app/destroyed")).containsExactly(CHANGED_PASSWORD);
      assertThat(plan.notes("live/app/destroyed")).contains(SideEffect.KEEPS_VERSION.note(1));
      assertThat(plan.written()).containsExactly("live/app/destroyed");
      assertThat(recovered.out() + recovered.err()).doesNotContain("old", "wrong");
      assertThat(api.get("live/data/app/destroyed").data().getAsJsonObject("data"))
          .hasToString("{\"password\":\"old\"}");
      JsonPlan repeated =
          JsonPlan.of(cli.answer(answers("yes"), "recover", "live/app/destroyed", "--json"), 0);
      assertThat(repeated.unchanged()).isEqualTo(1);
      assertThat(repeated.changes()).isEmpty();
    }
  }

  /** It existed twice, and only for a short time. */
  @Test
  @Tag("openbao-only")
  void secretThatTheNewestSnapshotLacksIsFoundInAnOlderOne() {
    mount(api, "lost", "2");
    write(api, "lost/data/app", "first");
    Path first = api.snapshot(folder.resolve("first.snap"));
    api.delete("lost/metadata/app");
    Path without = api.snapshot(folder.resolve("without.snap"));
    write(api, "lost/data/app", "second");
    Path second = api.snapshot(folder.resolve("second.snap"));
    api.delete("lost/metadata/app");
    Map<String, String> bucket = newBucket("lost");
    List<Path> days = List.of(first, without, second, without, without, without);
    for (int day = 1; day <= days.size(); day++) {
      put(bucket, "lost/2026110%dT000000Z.snap".formatted(day), days.get(day - 1));
    }
    CommandRunner cli = commandLine(bucket, variables());
    List<String> answers = new ArrayList<>(answers("yes"));
    answers.add("yes");
    Result recovered = cli.answer(answers, "recover", "lost/app");
    assertThat(recovered.out())
        .as(recovered.err())
        .contains(
            "Search 5 older snapshots (",
            "), the newest first? [y/N]",
            "Snapshot: ",
            "Recovered lost/app.");
    assertThat(recovered.err())
        .contains("lost/app isn't in this snapshot", "Searching snapshot 3 of 5.")
        .endsWith(
            "Reading s3://%s/lost/20261103T000000Z.snap\n"
                .formatted(bucket.get("SNAPSHOT_BUCKET")));
    assertThat(password(api, "lost/data/app")).isEqualTo("second");
  }

  /** The variables of two clusters are mixed up: VAULT_ADDR and CLUSTER_NAME don't match. */
  @Test
  void secretOfAnotherClusterIsAnnounced() {
    try (LocalCluster production = LocalCluster.start(1)) {
      BaoApi live = production.admin();
      mount(live, "shared", "2");
      write(live, "shared/data/app", "production");
      mount(api, "shared", "2");
      write(api, "shared/data/app", "staging");
      Map<String, String> bucket = newBucket("staging");
      Result taken = commandLine(bucket, variables()).run("snapshot");
      assertThat(taken.exitCode()).as(taken.err()).isZero();
      production.ca().writePem(folder.resolve("production.pem"));
      CommandRunner cli =
          commandLine(
              bucket,
              Map.of(
                  "BAO_ADDR", production.vaultAddress(),
                  "BAO_CACERT", folder.resolve("production.pem").toString(),
                  "BAO_TOKEN", production.keys().rootToken()));

      Result refused = cli.answer(answers("no"), "recover", "shared/app", "--json");
      JsonPlan plan = JsonPlan.of(refused, ExitCode.FAILED);
      assertThat(plan.notices())
          .anyMatch(notice ->
              notice.is(Notice.OTHER_CLUSTER) && notice.values().contains(clusterId(api)));
      JsonObject target = plan.json().getAsJsonObject("cluster");
      assertThat(Json.text(target, "id")).contains(clusterId(live));
      assertThat(Json.text(target, "address")).contains(production.vaultAddress());
      assertThat(plan.changes()).containsOnlyKeys("shared/app");
      assertThat(password(live, "shared/data/app")).isEqualTo("production");

      assertThat(cli.answer(answers("yes"), "recover", "shared/app").out())
          .containsSubsequence(production.vaultAddress(), "from another cluster", "Apply?");
      assertThat(password(live, "shared/data/app")).isEqualTo("staging");
    }
  }

  @ParameterizedTest
  @CsvSource({"kv, KV v1", "transit, transit"})
  void secretIsNotWrittenToAnotherEngine(String type, String title) {
    String engine = "now-" + type;
    mount(api, engine, "2");
    write(api, engine + "/data/app", "old");
    String file = snapshot(engine);
    api.delete("sys/mounts/" + engine);
    api.post("sys/mounts/" + engine, Json.of("type", type));
    TestCommandLine cli = new TestCommandLine(variables());

    assertThat(cli.run(answers("yes"), "recover", engine + "/app", "--snapshot", file))
        .isEqualTo(ExitCode.FAILED);

    assertThat(cli.err())
        .contains("%s/app was in KV v2, but %s/ is %s now".formatted(engine, engine, title));
    assertThat(api.statusOf(engine + "/app")).contains(404);
  }

  /** Vault accepts deep nesting, and its answers must not look like a missing secret. */
  @Test
  void unversionedSecretIsOverwrittenOnlyOnRequest() {
    String file = snapshotBeforeAChange("plain");
    TestCommandLine cli = new TestCommandLine(variables());

    assertThat(cli.run(answers("yes"), "recover", "plain/app", "--snapshot", file))
        .isEqualTo(ExitCode.FAILED);
    assertThat(cli.err()).contains("plain/app", "add --overwrite");
    assertThat(api.get("plain/app").data()).isEqualTo(nested("new"));

    cli.run(answers("yes"), "recover", "plain/app", "--snapshot", file, "--overwrite", "--json");
    JsonPlan plan = JsonPlan.parse(cli.out());
    assertThat(plan.fields("plain/app")).containsExactly(CHANGED_PASSWORD);
    assertThat(plan.flagged("irreversible")).containsExactly("plain/app");
    assertThat(cli.err()).containsSubsequence("[y/N]", "Recovered");
    assertThat(api.get("plain/app").data()).isEqualTo(nested("old"));
  }

  @Test
  void unversionedSecretThatChangesDuringTheQuestionStays() {
    String file = snapshotBeforeAChange("raced");
    TestCommandLine cli = new TestCommandLine(variables());
    cli.when("[y/N]", () -> api.post("raced/app", nested("newer")));

    cli.run(answers("yes"), "recover", "raced/app", "--snapshot", file, "--overwrite");

    assertThat(cli.err()).contains("The item has changed since the plan was made");
    assertThat(api.get("raced/app").data()).isEqualTo(nested("newer"));
  }

  /** In a new engine of KV v1, the secret "app" is "old" in the snapshot, and "new" afterwards. */
  private static String snapshotBeforeAChange(String engine) {
    mount(api, engine, "1");
    api.post(engine + "/app", nested("old"));
    String file = snapshot(engine);
    api.post(engine + "/app", nested("new"));
    return file;
  }

  /** Enables an engine with five secrets and a deleted one, and returns their folder in the API. */
  private static String fill(String engine, String version) {
    mount(api, engine, version);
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
    String file = snapshot(engine);
    LOST.forEach(name -> api.delete(secrets + name));
    api.delete(secrets + "other");
    write(api, secrets + "a/changed", "new");

    TestCommandLine cli = new TestCommandLine(variables());
    String path = engine + "/a/";
    cli.run(answers("yes"), "recover", path, "--snapshot", file, "--json");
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

    cli.run(answers(""), "recover", path, "--snapshot", file, "--json");
    assertThat(JsonPlan.parse(cli.out()).changes()).isEmpty();
    assertThat(cli.err()).contains("Nothing was changed.");
    cli.run(answers("yes"), "recover", path, "--snapshot", file, "--overwrite");
    assertThat(password(api, secrets + "a/changed")).isEqualTo("old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  @Tag("openbao-only")
  void secretMayBeTypedWithASlash(String version) {
    String engine = "slash" + version;
    String secrets = fill(engine, version);
    String file = snapshot(engine);
    api.delete(secrets + "other");
    TestCommandLine cli = new TestCommandLine(variables());

    cli.run(answers("yes"), "recover", engine + "/other/", "--snapshot", file, "--json");

    JsonPlan plan = JsonPlan.parse(cli.out());
    assertThat(plan.written()).containsExactly(engine + "/other");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  void disabledEngineIsRecovered(String version) {
    String engine = "disabled" + version;
    fill(engine, version);
    String file = snapshot(engine);
    api.delete("sys/mounts/" + engine);
    TestCommandLine cli = new TestCommandLine(variables());

    cli.run(answers("no"), "recover", engine + "/", "--snapshot", file);
    assertThat(cli.out())
        .contains("vault secrets enable -path=%s -version=%s kv".formatted(engine, version));

    cli.run(answers("yes"), "recover", engine + "/", "--snapshot", file);
    assertThat(cli.out()).as(cli.err()).contains("Recovered 6 items.");
  }

  @Test
  void onlyVersionIsOverwrittenOnlyOnRequest() {
    mount(api, "single", "2");
    api.post("single/config", json("{\"max_versions\": 1}"));
    write(api, "single/data/app", "old");
    String file = api.snapshot(folder.resolve("single.snap")).toString();
    write(api, "single/data/app", "new");
    TestCommandLine cli = new TestCommandLine(variables());
    cli.run(answers("yes"), "recover", "single/app", "--snapshot", file);
    assertThat(cli.err()).contains("single/app", "add --overwrite");
    assertThat(password(api, "single/data/app")).isEqualTo("new");
  }

  /** The same forms as in {@code vault kv get}. */
  @Nested
  @Tag("openbao-only")
  final class Spelling {
    private static String file;

    private final TestCommandLine cli = new TestCommandLine(variables());

    @BeforeAll
    static void takeASnapshot() {
      mount(api, "spelling", "2");
      write(api, "spelling/data/app", "old");
      file = snapshot("spelling");
    }

    @ParameterizedTest
    @ValueSource(strings = {"spelling/app", "/spelling/app", "spelling/app/"})
    void pathIsReadAsVaultDoes(String path) {
      cli.run(answers("no"), "recover", path, "--snapshot", file, "--json");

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
      assertThat(cli.run(answers("no"), "recover", path, "--snapshot", file)).isNotZero();

      assertThat(cli.err()).contains(message).doesNotContain("Internal error");
    }
  }

  @Test
  @Tag("openbao-only")
  void yesDoesNotConfirmARestore() {
    String file = snapshotBeforeAChange("unconfirmed");

    assertThat(commandLine(Map.of(), variables()).answer(keys(), "restore", file, "--yes").err())
        .contains("--confirm is missing");
    assertThat(api.get("unconfirmed/app").data()).isEqualTo(nested("new"));
  }

  @Test
  @Tag("openbao-only")
  void yesAnswersTheQuestionWhetherToWrite() {
    mount(api, "agreed", "2");
    write(api, "agreed/data/app", "old");
    String file = api.snapshot(folder.resolve("agreed.snap")).toString();
    api.delete("agreed/metadata/app");
    CommandRunner cli = commandLine(Map.of(), variables());
    List<String> keys = keys();

    assertThat(
            cli.answer(keys, "recover", "agreed/app", "--snapshot", file, "--yes", "--dry-run")
                .out())
        .contains("dry run");

    assertThat(call("GET", "agreed/data/app", Json.of()).status()).isEqualTo(404);

    Result recovered = cli.answer(keys, "recover", "agreed/app", "--snapshot", file, "--yes");
    assertThat(recovered.exitCode()).as(recovered.err()).isZero();
    assertThat(password(api, "agreed/data/app")).isEqualTo("old");
  }

  /** Of 50 secrets, 25 are deleted and 25 are changed. */
  @Nested
  @Tag("openbao-only")
  final class LongPlan {
    private static String file;

    @BeforeAll
    static void damageManySecrets() {
      mount(api, "many", "1");
      for (int i = 0; i < 25; i++) {
        write(api, "many/gone/" + i, "old");
        write(api, "many/changed/" + i, "old");
      }
      file = snapshot("many");
      for (int i = 0; i < 25; i++) {
        api.delete("many/gone/" + i);
        write(api, "many/changed/" + i, "new");
      }
    }

    @Test
    void terminalShowsFoldersAndCountsLostValues() throws Exception {
      assertThat(onTerminal("recover many/ --overwrite --dry-run --snapshot " + file))
          .containsSubsequence(
              "Irreversible changes (25)", "~ many/changed/", "+ many/gone/  25 items", "add --all")
          .doesNotContain("many/gone/24");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--all", "| cat"})
    void optionOrPipeShowsEachSecret(String end) throws Exception {
      assertThat(onTerminal("recover many/ --overwrite --dry-run --snapshot " + file + " " + end))
          .contains("many/gone/24");
    }

    @Test
    void undoShowsFoldersToo() throws Exception {
      assertThat(onTerminal("undo %s --path many/ --dry-run".formatted(file)))
          .containsSubsequence(
              "Irreversible changes (25)", "~ many/changed/", "+ many/gone/  25 items");
    }
  }

  @Test
  @Tag("openbao-only")
  void listFitsATerminalOfEightyColumns() throws Exception {
    Map<String, String> environment = new HashMap<>(LocalAws.shared().environment());
    environment.putAll(newBucket("production"));
    assertThat(commandLine(environment, variables()).run("snapshot").exitCode()).isZero();
    environment.put("PATH", System.getenv("PATH"));

    String output =
        new Terminal(folder, environment)
            .run(
                "stty cols 80; %s list".formatted(CommandLineProcess.inShell(LocalAws.shared())),
                _ -> "");

    assertThat(output.lines()).allMatch(line -> line.length() <= 80);
    String name = output.replaceFirst("(?s).* kB  verified  (\\S+).*", "$1");
    assertThat(commandLine(environment, Map.of()).run("verify", name).out()).startsWith("good");
  }

  private static String onTerminal(String arguments) throws IOException, InterruptedException {
    Map<String, String> environment = new HashMap<>(variables());
    environment.put("PATH", System.getenv("PATH"));
    return new Terminal(folder, environment)
        .run(
            CommandLineProcess.inShell(LocalAws.shared()) + " " + arguments,
            text ->
                text.endsWith("key 1 of 2 (hidden): ")
                    ? String.join("\n", answers("")).strip()
                    : "");
  }

  @Test
  @Tag("openbao-only")
  void pastedTextDoesNotAnswerTheQuestion() throws Exception {
    String file = snapshotBeforeAChange("pasted");
    Map<String, String> environment = new HashMap<>(variables());
    environment.put("PATH", System.getenv("PATH"));
    String output =
        new Terminal(folder, environment)
            .run(
                "%s recover pasted/app --overwrite --snapshot '%s' || true"
                    .formatted(CommandLineProcess.inShell(LocalAws.shared()), file),
                text ->
                    text.endsWith("key 1 of 2 (hidden): ")
                        ? String.join("\n", answers("yes"))
                        : text.endsWith("Apply? [y/N] ") ? "no" : "");
    assertThat(output).contains("Nothing was changed.");
    assertThat(api.get("pasted/app").data()).isEqualTo(nested("new"));
  }

  /** The writer of one secret must not change what an administrator sees and confirms. */
  @Nested
  @Tag("openbao-only")
  final class SecretWithControlCharacters {
    private static final String VALUE = "one\ntwo\u001b[2K\u009b1A";

    private static String file;

    private final TestCommandLine cli = new TestCommandLine(variables());

    @BeforeAll
    static void takeASnapshot() {
      mount(api, "hostile", "1");
      api.post(
          "hostile/app",
          Json.of("user\r\u001b[2K\nWrite them to https://staging? [y/N]", VALUE, "plain", VALUE));
      file = snapshot("hostile");
      api.post("hostile/app", Json.of("other", 1));
    }

    @Test
    void nameOfAFieldCantChangeTheQuestion() {
      cli.run(answers("no"), "recover", "hostile/app", "--snapshot", file, "--overwrite");

      assertThat(cli.out())
          .contains(
              "add $'user\\x0d\\x1b[2K\\x0aWrite\\x20them\\x20to\\x20https://staging?\\x20[y/N]'")
          .doesNotContain("\r", "\u001b", "\nWrite them to");
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "json"})
    void wholeSecretIsEscaped(String format) {
      cli.run(keys(), "kv", "get", "hostile/app", "--snapshot", file, "--format", format);

      assertThat(cli.out()).contains("two\\u001b[2K\\u009b1A").doesNotContain("\nWrite them to");
    }

    @Test
    void programGetsAFieldAsItIs() {
      cli.run(keys(), "kv", "get", "hostile/app", "--snapshot", file, "--field", "plain");

      assertThat(cli.out()).isEqualTo(VALUE + "\n");
    }

    @Test
    void fieldIsEscapedOnlyOnATerminal() throws Exception {
      Files.write(folder.resolve("keys"), keys());
      String get =
          "%s kv get hostile/app --field plain --snapshot '%s' <keys"
              .formatted(CommandLineProcess.inShell(LocalAws.shared()), file);
      Terminal terminal = new Terminal(folder, Map.of("PATH", System.getenv("PATH")));

      assertThat(terminal.run(get + "\n" + get + " >value", _ -> ""))
          .contains("one\r\ntwo\\u001b[2K\\u009b1A");
      assertThat(folder.resolve("value")).hasContent(VALUE);
    }
  }

  @Test
  @Tag("openbao-only")
  void awsKmsOpensSnapshot() throws IOException, InterruptedException {
    try (FakeKms kms = new FakeKms("awskms-keys.json")) {
      Result read =
          new CommandLineProcess(folder, kms.environment())
              .run(
                  "kv",
                  "list",
                  "--snapshot",
                  OpenableSnapshots.file("awskms.snap").toAbsolutePath().toString());
      assertThat(read.out()).as(read.err()).contains("secret/a/b");
      assertThat(read.err()).contains("KMS key arn:aws:kms:eu-central-1:111122223333:key/");
    }
  }

  /** Whoever can write to the bucket can encrypt a snapshot with a KMS key of another account. */
  @Nested
  @Tag("openbao-only")
  final class SnapshotWithAnotherKmsKey {
    private final Map<String, String> bucket = newBucket("kms");
    private final CommandRunner cli = commandLine(bucket, variables());

    @BeforeEach
    void storeTwoSnapshots() {
      put(bucket, "kms/20261101T000000Z.snap", OpenableSnapshots.file("vault-1.15.3-awskms.snap"));
      put(bucket, "kms/20261102T000000Z.snap", OpenableSnapshots.file("awskms.snap"));
    }

    /** Only a process can have its own address of KMS. */
    private Result recoverWithKms(String... answers) throws IOException {
      try (FakeKms kms = new FakeKms("awskms-keys.json")) {
        Map<String, String> variables = new HashMap<>(cli.variables());
        variables.putAll(kms.environment());
        return new CommandLineProcess(folder, variables)
            .answer(List.of(answers), "recover", "secret/a/b");
      }
    }

    @Test
    void noStopsBeforeTheDecryption() {
      Result refused = cli.answer(List.of("no"), "recover", "secret/a/b");

      assertThat(refused.out())
          .as(refused.err())
          .containsSubsequence("a different seal key", ":111122223333:", ":000000000000:", "[y/N]");
      assertThat(refused.err()).doesNotContain("Decrypting");
      assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    }

    @Test
    void optionYesIsNoConsent() {
      assertThat(cli.answer(List.of("no"), "recover", "secret/a/b", "--yes").err())
          .contains("The snapshot wasn't used")
          .doesNotContain("Decrypting");
    }

    @Test
    void restoreWarnsToo() {
      assertThat(cli.answer(answers(""), "restore", "newest", "--move").out())
          .contains("a different seal key");
    }

    @Test
    void consentLeadsToThePlan() throws IOException {
      assertThat(recoverWithKms("yes", "no").out()).contains("+ secret/a/b", "Apply?");
    }

    @Test
    void nextSnapshotWithThatKeyNeedsNoConsent() throws IOException {
      put(bucket, "kms/20261103T000000Z.snap", OpenableSnapshots.file("awskms.snap"));

      assertThat(recoverWithKms("no").out())
          .contains("+ secret/a/b", "Apply?")
          .doesNotContain("a different seal key");
    }
  }

  private static String snapshot(String name) {
    return api.snapshot(folder.resolve(name + ".snap")).toString();
  }

  static void put(Map<String, String> bucket, String key, Path file) {
    LocalAws.shared()
        .s3()
        .putObject(request -> request.bucket(bucket.get("SNAPSHOT_BUCKET")).key(key), file);
  }

  static Map<String, String> newBucket(String cluster) {
    String bucket = "recover-" + UUID.randomUUID();
    LocalAws.shared().createBucket(bucket);
    return Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", cluster);
  }

  private static CommandRunner commandLine(Map<String, String> bucket, Map<String, String> vault) {
    Map<String, String> variables = new HashMap<>(bucket);
    variables.putAll(vault);
    return new CommandRunner(variables);
  }

  private static Map<String, String> variables() {
    return Map.of(
        "VAULT_ADDR", openBao.vaultAddress(),
        "VAULT_CACERT", folder.resolve("ca.pem").toString(),
        "VAULT_TOKEN", openBao.keys().rootToken());
  }

  private static List<String> keys() {
    return openBao.keys().unsealKeys().subList(0, openBao.keys().threshold());
  }

  /** Returns the unseal keys, followed by the answer to the question. */
  private static List<String> answers(String answer) {
    List<String> answers = new ArrayList<>(keys());
    answers.add(answer);
    return answers;
  }

  private static String clusterId(BaoApi cluster) {
    return cluster.get("sys/seal-status").body().get("cluster_id").getAsString();
  }

  private static String password(BaoApi cluster, String path) {
    return cluster.get(path).data().getAsJsonObject("data").get("password").getAsString();
  }

  private static JsonObject nested(String password) {
    String text = "{\"password\": \"" + password + "\", \"deep\": ";
    return json(text + "[".repeat(290) + "]".repeat(290) + "}");
  }

  private static JsonObject json(String text) {
    return Json.object(text).orElseThrow();
  }

  static void mount(BaoApi api, String path, String version) {
    JsonObject options = new JsonObject();
    options.addProperty("version", version);
    JsonObject body = new JsonObject();
    body.addProperty("type", "kv");
    body.add("options", options);
    api.post("sys/mounts/" + path, body);
    if (version.equals("2")) {
      Waiting.until(
          path + ": KV v2 answers",
          Duration.ofSeconds(30),
          () -> api.statusOf(path + "/config").equals(Optional.of(200)));
    }
  }

  private static void write(BaoApi api, String path, String password) {
    api.post(
        path,
        JsonParser.parseString("{\"data\": {\"password\": \"" + password + "\"}}")
            .getAsJsonObject());
  }

  private static BaoAnswer call(String method, String path, JsonObject body) {
    return api.call(method, encode(path), Optional.of(body).filter(json -> !json.isEmpty()));
  }

  private static String encode(String path) {
    try {
      return new URI(null, null, "/" + path, null).toASCIIString().substring(1);
    } catch (URISyntaxException impossible) {
      throw new IllegalArgumentException(impossible);
    }
  }
}
