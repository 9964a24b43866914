package vaultsnapshot.cli.selection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.snapshots.OtherToolsFiles.dated;
import static vaultsnapshot.support.snapshots.OtherToolsFiles.gzip;

import com.google.gson.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import vaultsnapshot.core.archive.ArchiveReader;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.KvStore;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.shell.Shell;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Each command on the snapshots that another tool took of a real cluster. */
@Tag("both-products-weekly")
final class HistoryIT {
  enum Storage {
    S3,
    DIRECTORY
  }

  private static final Map<String, String> SECRET = Map.of("password", "correct horse");

  /** The layouts of real tools. Their times are wrong, and the first has a second gzip layer. */
  private static final List<String> NAMES =
      List.of(
          "vault-2040-01-01-183921-%d.bak",
          "raft-snapshot-2031-01-01T18-39-2%dZ+0900.snap",
          "2027/01/01/vault-18392%d.snap",
          "bao_2019-01-01-183%d.snapshot");

  @AutoClose private static LocalCluster cluster;
  private static BaoApi api;
  private static KvStore secrets;

  @TempDir private Path folder;
  private final String bucket = "history-" + UUID.randomUUID();
  private final String own = "t" + UUID.randomUUID().toString().substring(0, 8);
  private final Map<String, String> variables = new HashMap<>();
  private Storage storage = Storage.S3;
  private int taken;

  /** The time of the last snapshot. Archives have whole seconds, so the next one must wait. */
  private Instant lastTime = Instant.EPOCH;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(1);
    api = cluster.admin();
    secrets = new BaoSetup(api).kv("secret");
  }

  @BeforeEach
  void configure() {
    LocalAws.shared().createBucket(bucket);
    variables.putAll(cluster.variables());
    variables.put("PATH", Product.chosen().program().getParent() + ":" + System.getenv("PATH"));
  }

  @ParameterizedTest
  @EnumSource
  void destroyedSecretIsFoundWithoutNamingASnapshot(Storage chosen) throws IOException {
    storage = chosen;
    String path = "secret/" + own;
    secrets.write(own, SECRET);
    String first = takeOld(5);
    secrets.delete(own);
    takeOld(4);
    store("truncated.snap", Arrays.copyOf(dated(snapshot(api), ago(3)), 3_000));
    takeOld(2);

    assertThat(run(0, List.of(), "list").out()).contains("4 listed");
    assertThat(run(0, List.of(), "verify").out()).startsWith("good");
    assertThat(run(0, List.of(), "usage", "270m").out()).contains("secret/");
    assertThat(run(0, List.of(), "kv", "get", path, "--snapshot", "270m").out())
        .contains("correct horse");
    assertThat(run(0, List.of(), "kv", "list", "--snapshot", "270m").out()).contains(own);
    assertThat(run(0, List.of(), "diff", "270m", "newest").out()).contains("- " + path);
    assertThat(run(0, List.of(), "diff", "270m").out()).contains("- " + path);
    assertThat(run(1, List.of(), "diff", "--since", "1d", "--path", path).err())
        .contains(
            "Skipped " + history() + "truncated.snap", "recover " + path, "--history " + history());

    Result recovered = run(0, List.of("yes", "yes"), "recover", path);

    assertThat(recovered.err())
        .contains("Not searched: " + history() + "truncated.snap", "Reading " + first);
    assertThat(secrets.read(own)).contains(SECRET);
  }

  @ParameterizedTest
  @EnumSource
  void snapshotInATierWinsOverAnOlderManualOne(Storage chosen) throws IOException {
    storage = chosen;
    secrets.write(own, Map.of("password", "outdated"));
    store("manual.snap", dated(snapshot(api), ago(900)));
    secrets.write(own, SECRET);
    store("daily/a.snap", dated(snapshot(api), ago(5)));
    secrets.delete(own);
    byte[] newest = dated(snapshot(api), ago(1));
    store("daily/b.snap", newest);
    store("hourly/b.snap", newest);

    assertThat(run(0, List.of("yes", "yes"), "recover", "secret/" + own).err())
        .contains("Searching snapshot 1 of 2.");
    assertThat(secrets.read(own)).contains(SECRET);
  }

  @ParameterizedTest
  @EnumSource
  void undoKeepsLaterWorkIfItsEndLiesBetweenTwoSnapshots(Storage chosen) throws IOException {
    storage = chosen;
    writePolicy(own, "good");
    writePolicy(own + "-later", "old");
    take();
    Instant from = lastTime;
    take();
    Instant to = lastTime.plusSeconds(1);
    writePolicy(own, "bad");
    lastTime = to;
    take();
    writePolicy(own + "-later", "new");
    take();

    Result refused = run(2, List.of(), "undo", from.toString(), to.toString(), "--confirm", host());
    assertThat(refused.err()).contains("No snapshot matches your end time");
    PrintedCommand advice = PrintedCommand.allIn(refused.err()).getFirst();
    assertThat(advice.arguments()).contains(from.toString(), to.toString());
    assertThat(advice.valueOf("--history")).contains(history());
    Path plan = folder.resolve("plan.json");
    runPlain(0, List.of(), advice.withPlanFile(plan).arguments());
    run(0, List.of(), "undo", "--plan", plan.toString(), "--confirm", host());

    assertThat(policy(own)).contains("good");
    assertThat(policy(own + "-later")).contains("new");
  }

  @ParameterizedTest
  @EnumSource
  void undoFindsTheLastCopyOfADeletedKey(Storage chosen) throws IOException {
    storage = chosen;
    api.post("sys/mounts/" + own, Json.of("type", "transit"));
    api.post(own + "/keys/app", Json.of());
    api.post(own + "/keys/app/config", Json.of("deletion_allowed", true));
    takeOld(3);
    api.post(own + "/keys/app/rotate");
    String last = takeOld(2);
    api.delete(own + "/keys/app");
    takeOld(1);

    assertThat(run(-1, List.of(), "undo", "150m", "--dry-run").out()).contains(last);
  }

  @Test
  void pickerListsTheIntervalsOfAHistory() throws IOException {
    storage = Storage.DIRECTORY;
    writePolicy(own, "good");
    takeOld(3);
    writePolicy(own, "bad");
    takeOld(2);
    TestCommandLine cli = TestCommandLine.onTerminal(variables);

    cli.run(
        withKeys(List.of("1")),
        "undo",
        "--path",
        "sys/policies/acl/" + own,
        "--dry-run",
        "--history",
        history());

    assertThat(cli.out())
        .as(cli.err())
        .containsPattern("(?s)ROW .*~ sys/policies/acl/%s.*dry run".formatted(own));
  }

  @Test
  void savedPlanHasAnAbsoluteLocationAndAppliesWithTheOption() throws IOException {
    storage = Storage.DIRECTORY;
    secrets.write(own, SECRET);
    String location = takeOld(1);
    secrets.delete(own);
    String relative = Path.of("").toAbsolutePath().relativize(Path.of(history())).toString();
    Path plan = folder.resolve("plan.json");

    runPlain(
        0,
        List.of(),
        List.of("recover", "secret/" + own, "--history", relative, "--out", plan.toString()));
    JsonObject saved = Json.parseObject(Files.readString(plan)).orElseThrow();
    assertThat(saved.toString())
        .contains("\"" + location + "\"", Sha256.hex(Files.readAllBytes(Path.of(location))));
    assertThat(saved.get("request").toString()).doesNotContain("history");
    run(0, List.of(), "recover", "--plan", plan.toString(), "--yes");

    assertThat(secrets.read(own)).contains(SECRET);
  }

  @ParameterizedTest
  @EnumSource
  void restoreSendsTheInnerArchiveAndKeepsItsBackupOutsideTheHistory(Storage chosen)
      throws IOException {
    storage = chosen;
    secrets.write(own, SECRET);
    takeOld(3);
    secrets.write(own, Map.of("password", "wrong"));
    takeOld(1);
    variables.putAll(LocalAws.shared().environment());
    variables.putAll(Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", "vault"));
    String before = run(0, List.of(), "list").out();
    Path directory = Files.createDirectories(folder.resolve("vault"));
    TestCommandLine cli = new TestCommandLine(variables).in(directory);

    int exitCode = cli.run(List.of(), "restore", "2h", "--confirm", host(), "--history", history());

    assertThat(exitCode).as(cli.out() + cli.err()).isZero();
    assertThat(secrets.read(own)).contains(SECRET);
    assertThat(Path.of(PrintedCommand.backupIn(cli.out()).orElseThrow())).isRegularFile();
    assertThat(run(0, List.of(), "list").out()).isEqualTo(before);
  }

  @Test
  void restoreNamesABrokenLinkBeforeItWrites() throws IOException {
    storage = Storage.DIRECTORY;
    takeOld(3);
    Files.createSymbolicLink(Path.of(history(), "last.snap"), folder.resolve("unmounted/a.snap"));

    assertThat(run(0, List.of(), "restore", "newest", "--dry-run").err())
        .containsOnlyOnce("last.snap");
  }

  @Test
  void searchSkipsAClusterWithOtherKeys() throws IOException {
    storage = Storage.DIRECTORY;
    store("other-keys.snap", dated(OpenableSnapshots.read("snapshot.snap"), ago(3)));
    takeOld(1);

    assertThat(run(3, List.of("yes"), "recover", "secret/" + own).err())
        .contains("other-keys.snap: It has other keys", "skipped all older snapshots");
  }

  @Test
  void searchSkipsAClusterWithTheSameSealKey() throws IOException {
    storage = Storage.DIRECTORY;
    try (LocalCluster staging = LocalCluster.builder().autoUnseal("shared").start();
        LocalCluster production = LocalCluster.builder().autoUnseal("shared").start()) {
      new BaoSetup(staging.admin()).kv("secret").write(own, SECRET);
      KvStore target = new BaoSetup(production.admin()).kv("secret");
      store("staging.snap", dated(snapshot(staging.admin()), ago(2)));
      store("production.snap", dated(snapshot(production.admin()), ago(1)));
      variables.putAll(production.variables());
      List<String> input = new ArrayList<>(List.of("yes", "yes"));
      if (Product.chosen() == Product.OPENBAO) {
        input.addFirst(LocalNode.sealKey("shared"));
      }

      Result result =
          new CommandRunner(variables)
              .answer(input, "recover", "secret/" + own, "--history", history());

      assertThat(result.err()).contains("staging.snap: It has another cluster ID");
      assertThat(target.read(own)).isEmpty();
    }
  }

  @Test
  @Tag("openbao-only")
  void afterASwitchRecoverPrintsTheCommandThatFindsTheSecret() throws IOException {
    secrets.write(own, SECRET);
    takeOld(3);
    secrets.delete(own);
    variables.putAll(Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", "vault"));
    runPlain(0, List.of(), List.of("snapshot"));

    Result missing = runPlain(3, List.of(), List.of("recover", "secret/" + own, "--yes"));
    assertThat(missing.err()).contains("also has 1 snapshot from another tool");
    List<String> advice = PrintedCommand.allIn(missing.err()).getLast().arguments();
    assertThat(advice).doesNotContain("--yes");
    runPlain(0, List.of("yes", "yes"), advice);

    assertThat(secrets.read(own)).contains(SECRET);
  }

  @Test
  void restoreSaysToInitializeANewNode() throws IOException {
    storage = Storage.DIRECTORY;
    takeOld(1);
    variables.remove("VAULT_TOKEN");
    assertThat(run(2, List.of(), "restore", "newest").err()).contains("vault login");
    LocalNode node = cluster.startUninitializedNode();
    try {
      variables.put("VAULT_ADDR", node.address().toString());

      assertThat(run(2, List.of(), "restore", "newest").err())
          .contains("operator init")
          .doesNotContain("vault login");
      variables.put("VAULT_TOKEN", "of-another-cluster");
      assertThat(run(3, List.of(), "restore", "newest").err())
          .contains("operator init")
          .doesNotContain("vault login");
    } finally {
      node.kill();
    }
  }

  @ParameterizedTest
  @EnumSource
  void restoreTestReportsTheHashOfTheStoredBytes(Storage chosen) throws IOException {
    storage = chosen;
    byte[] stored = gzip(snapshot(api));
    store("vault.snap.gz", stored);

    Result result =
        runPlain(
            0,
            List.of(),
            List.of("open", "--record", "newest", "--history", history(), "--", "true"));

    assertThat(result.err()).contains("sha256=" + Sha256.hex(stored), "result=passed");
  }

  @Test
  @Tag("openbao-only")
  void documentedWorkflowPassesActionlint() throws Exception {
    Path file = Files.writeString(folder.resolve("restore-test.yml"), workflow());

    Process lint =
        new ProcessBuilder(InstalledTools.actionlint().toString(), file.toString())
            .redirectErrorStream(true)
            .start();

    assertThat(new String(lint.getInputStream().readAllBytes(), UTF_8)).isEmpty();
    assertThat(lint.waitFor()).isZero();
  }

  @Test
  @Tag("openbao-only")
  void documentedWorkflowPassesOnlyWithARecentSnapshot() throws Exception {
    Machine.assumeLinux("GNU tar");
    secrets.write("canary", Map.of("value", "the-canary-value"));
    Path release = Files.createDirectory(folder.resolve("vault-snapshot-1.0"));
    Files.writeString(
            release.resolve("vault-snapshot"),
            "#!/bin/sh\nexec %s \"$@\"\n".formatted(CommandLineProcess.inShell(LocalAws.shared())))
        .toFile()
        .setExecutable(true);
    Path server = Product.chosen().program();
    Files.writeString(folder.resolve("server"), "#!/bin/sh\nexec '%s' \"$@\"\n".formatted(server));
    assertThat(step("tar -czf cli.tar.gz vault-snapshot-1.0").exitCode()).isZero();
    LocalAws.shared().putObject(bucket, "vault-snapshot.tar.gz", folder.resolve("cli.tar.gz"));
    LocalAws.shared().putObject(bucket, server.getFileName().toString(), folder.resolve("server"));
    List<String> steps =
        Pattern.compile("(?m)^ {8}run: \\|\\n((?: {10}.*\\n)+)")
            .matcher(workflow())
            .results()
            .map(run ->
                run.group(1)
                    .replaceAll("my-tools|my-snapshots", bucket)
                    .replace("/production/", "/vault/")
                    .replaceAll("\\bvault(?![-/])\\b", server.getFileName().toString()))
            .toList();
    assertThat(steps).hasSize(2);
    Result installed = step(steps.getFirst());
    installed.assertExitCode(0);

    takeOld(27);
    Result old = step(steps.getLast());
    takeOld(25);
    Result recent = step(steps.getLast());

    old.assertExitCode(1);
    assertThat(old.out()).contains("--max-age", "result=failed");
    recent.assertExitCode(0);
    assertThat(recent.out()).contains("result=passed").doesNotContain("the-canary-value");
  }

  private static String workflow() throws IOException {
    return Page.read("docs/operate/restore-test.md").blocks("yaml");
  }

  /** Runs a step as GitHub's runner does. */
  private Result step(String script) throws IOException, InterruptedException {
    Path addedPath = folder.resolve("github-path");
    ProcessBuilder builder =
        new ProcessBuilder(
                "bash",
                "--noprofile",
                "--norc",
                "-eo",
                "pipefail",
                "-c",
                Shell.awsCli(LocalAws.shared()) + script)
            .directory(folder.toFile())
            .redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().putAll(LocalAws.shared().environment());
    builder
        .environment()
        .putAll(
            Map.of(
                "HOME", folder.toString(),
                "GITHUB_PATH", addedPath.toString(),
                "PATH",
                    (Files.exists(addedPath) ? Files.readString(addedPath).strip() + ":" : "")
                        + "/usr/bin:/bin",
                "UNSEAL_KEYS", String.join("\n", withKeys(List.of()))));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.waitFor(), output, "");
  }

  private static Instant ago(int hours) {
    return Instant.now().minus(Duration.ofHours(hours));
  }

  private static String host() {
    return cluster.leader().address().getHost();
  }

  private static void writePolicy(String name, String path) {
    new BaoSetup(api).policy(name, "path \"%s\" { capabilities = [\"read\"] }".formatted(path));
  }

  private static String policy(String name) {
    return api.get("sys/policies/acl/" + name).text("policy");
  }

  private static byte[] snapshot(BaoApi server) throws IOException {
    try (InputStream in = server.open("sys/storage/raft/snapshot")) {
      return in.readAllBytes();
    }
  }

  /**
   * Stores a snapshot with its true time, which is later than {@link #lastTime}, and returns its
   * location.
   */
  private String take() throws IOException {
    Waiting.until(
        "the next second",
        Duration.ofSeconds(10),
        () -> Instant.now().isAfter(lastTime.plusSeconds(1)));
    byte[] snapshot = snapshot(api);
    try (ArchiveReader archive = new ArchiveReader(new ByteArrayInputStream(snapshot))) {
      lastTime = archive.takenAt();
    }
    return storeNext(snapshot);
  }

  private String takeOld(int hoursAgo) throws IOException {
    return storeNext(dated(snapshot(api), ago(hoursAgo)));
  }

  private String storeNext(byte[] snapshot) throws IOException {
    String name = NAMES.get(taken).formatted(taken++);
    return store(name, name.endsWith(".bak") ? gzip(snapshot) : snapshot);
  }

  private String store(String name, byte[] content) throws IOException {
    if (storage == Storage.S3) {
      LocalAws.shared().putObject(bucket, "vault/" + name, content);
    } else {
      Path file = Path.of(history(), name);
      Files.createDirectories(file.getParent());
      Files.write(file, content);
    }
    return history() + name;
  }

  private String history() {
    return storage == Storage.S3 ? "s3://" + bucket + "/vault/" : folder.resolve("vault") + "/";
  }

  private static List<String> withKeys(List<String> answers) {
    return Stream.concat(
            cluster.keys().unsealKeys().stream().limit(cluster.keys().threshold()),
            answers.stream())
        .toList();
  }

  private Result run(int exitCode, List<String> answers, String... arguments) {
    return runPlain(
        exitCode,
        answers,
        Stream.concat(Stream.of(arguments), Stream.of("--history", history())).toList());
  }

  /** Runs a command with the unseal keys. A negative exit code accepts any. */
  private Result runPlain(int exitCode, List<String> answers, List<String> arguments) {
    Result result =
        new CommandRunner(variables).answer(withKeys(answers), arguments.toArray(String[]::new));
    if (exitCode >= 0) {
      result.assertExitCode(exitCode);
    }
    return result;
  }
}
