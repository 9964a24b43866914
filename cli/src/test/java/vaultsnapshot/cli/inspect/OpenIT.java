package vaultsnapshot.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.support.Machine;
import vaultsnapshot.support.Unchecked;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandLineProcess.Running;
import vaultsnapshot.support.fakes.FakeKms;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.proxies.TcpListener;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.servers.vault.SampleData;
import vaultsnapshot.support.shell.Shell;
import vaultsnapshot.support.shell.Terminal;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Opens a snapshot in a temporary server while its cluster runs. */
final class OpenIT {
  private static final String OWN_TOKEN = "token-of-the-own-cluster";
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir private static Path folder;

  /** Listens at the addresses of all other systems that the snapshot and the variables name. */
  private static final TcpListener OTHER_SYSTEMS = TcpListener.onLoopback();

  private static final AtomicInteger CONNECTIONS = new AtomicInteger();
  private static LocalCluster original;
  private static SampleData data;
  private static Running opened;
  private static BaoApi admin;

  /** The logins of the tests add leases. */
  private static List<String> leasesAtTheStart;

  @BeforeAll
  static void open() throws IOException {
    OTHER_SYSTEMS.start(OpenIT::answer);
    original =
        LocalCluster.builder()
            .configure(settings -> settings.addProperty("unsafe_allow_api_audit_creation", true))
            .start();
    data = SampleData.create(original.admin());
    writeVersions(original.admin());
    String bucket = LocalAws.shared().createUniqueBucket("open");
    Path snapshot = snapshotThatNeedsOtherSystems(original.admin());
    LocalAws.shared().putObject(bucket, "production/20261217T060000Z.snap", snapshot);

    CONNECTIONS.set(0);
    opened =
        cli(Map.of("SNAPSHOT_BUCKET", bucket, "CLUSTER_NAME", "production"))
            .start(original.keys().unsealKeys(), "open", "newest");
    admin = opened.awaitTemporaryServer();
    leasesAtTheStart = admin.list("sys/leases/lookup/");
  }

  private static void writeVersions(BaoApi api) {
    api.post("sys/mounts/versions", json("{'type':'kv','options':{'version':'2'}}"));
    for (String value : List.of("old", "new")) {
      JsonObject body = json("{'data':{'value':'%s'}}", value);
      // A new engine is unavailable for a moment.
      Waiting.until(
          "a new version",
          LIMIT,
          () -> api.call("POST", "versions/data/db", Optional.of(body)).isSuccess());
    }
  }

  /** RabbitMQ's API answers 204. The audit device ignores answers. */
  private static void answer(Socket client) throws IOException {
    CONNECTIONS.incrementAndGet();
    byte[] request = new byte[100_000];
    while (client.getInputStream().read(request) > 0) {
      client
          .getOutputStream()
          .write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    }
  }

  /** Takes a snapshot, and then disables everything in the cluster that needs other systems. */
  private static Path snapshotThatNeedsOtherSystems(BaoApi api) {
    new BaoSetup(api).enableAuth("jwt", "jwt");
    List<String> namespaces = new ArrayList<>(List.of(""));
    // HashiCorp Vault has none.
    if (api.call("POST", "sys/namespaces/team", Optional.of(new JsonObject())).isSuccess()) {
      namespaces.add("team/");
    }
    namespaces.forEach(namespace -> createExpiredLease(api, namespace));
    api.put(
        "sys/audit/socket",
        json("{'type':'socket','options':{'address':'127.0.0.1:%d'}}", OTHER_SYSTEMS.port()));
    Path file = api.snapshot(folder.resolve("original.snap"));
    namespaces.forEach(namespace -> api.delete(namespace + "sys/mounts/rabbitmq"));
    api.delete("sys/audit/socket");
    assertThat(CONNECTIONS).hasValueGreaterThan(1);
    return file;
  }

  /** A server with this lease deletes its user in RabbitMQ as soon as it starts. */
  private static void createExpiredLease(BaoApi api, String namespace) {
    api.post(namespace + "sys/mounts/rabbitmq", json("{'type':'rabbitmq'}"));
    api.post(
        namespace + "rabbitmq/config/connection",
        json(
            "{'connection_uri':'http://127.0.0.1:%d','username':'a','password':'b','verify_connection':false}",
            OTHER_SYSTEMS.port()));
    api.post(namespace + "rabbitmq/config/lease", json("{'ttl':'1s','max_ttl':'1h'}"));
    api.post(namespace + "rabbitmq/roles/app", json("{'vhosts':'{}','tags':'management'}"));
    api.get(namespace + "rabbitmq/creds/app");
  }

  /** Closes the server as people do. This also tests that nothing is left. */
  @AfterAll
  static void closingLeavesNothing() throws IOException {
    try (LocalCluster _ = original;
        TcpListener _ = OTHER_SYSTEMS) {
      Result closed = opened.interrupt().await();
      assertThat(closed.exitCode()).isEqualTo(130);
      assertThat(closed.err()).endsWith("Stopped the temporary server and deleted its data.\n");
      assertThat(serverFolders()).isEmpty();
      assertThat(serverProcesses()).isEmpty();
    }
  }

  @Test
  @Tag("both-products")
  void dataCanBeUsedAsInTheCluster() {
    data.assertUsable(admin);
    assertThat(admin.get("versions/data/db?version=1").data().getAsJsonObject("data").get("value"))
        .hasToString("\"old\"");
    assertThat(admin.get("sys/policies/acl/reader").text("policy")).contains("app/*");
    assertThat(admin.get("auth/people/users/ann").data().get("token_policies"))
        .hasToString("[\"reader\"]");
  }

  @Test
  @Tag("both-products")
  void serverContactsNoOtherSystem() throws IOException {
    assertThat(Files.readString(opened.err()))
        .contains(
            "Mounts that aren't loaded, because they could contact external systems: auth/jwt/ (jwt), rabbitmq/ (rabbitmq)",
            "even if you have since revoked it")
        .contains("production (taken 2026-12-17T06:00:00Z) is open");
    assertThat(leasesAtTheStart).isEmpty();
    assertThat(CONNECTIONS).hasValue(0);
  }

  /** The page's commands, with the paths of this cluster. */
  @ParameterizedTest
  @EnumSource
  @Tag("vault")
  void pageShowsWhoCouldReadASecret(Shell shell) throws Exception {
    String commands =
        Page.read("docs/recover/open.md")
            .section("Who could")
            .commands()
            .replace("secret/data/app/db", "app/db")
            .replace("auth/userpass/", "auth/people/");
    String exports =
        Files.readString(opened.out()).replaceAll("(?m)^(?! *(export|unset) ).*\n", "");
    String vault = "vault() { '%s' \"$@\"; }\n".formatted(Product.chosen().program());

    // The page's loops go on after lists that are empty.
    String screen =
        shell.type("set +e +o pipefail\n" + vault + exports + commands, folder, Map.of());

    assertThat(screen)
        .contains("reader: read", "default: deny")
        .containsPattern("auth/people/users/ann: .*policies +\\[reader]");
  }

  @Test
  void onlyTheOwnerCanReadData() throws IOException {
    List<Path> folders = serverFolders();
    assertThat(folders).hasSize(1);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folders.getFirst())))
        .isEqualTo("rwx------");
    Machine.assumeLinux("/proc");
    List<String> variables = new ArrayList<>();
    for (ProcessHandle process : serverProcesses()) {
      variables.add(Files.readString(Path.of("/proc/" + process.pid() + "/environ")));
    }
    assertThat(variables)
        .anyMatch(server -> server.contains("TMPDIR=" + folders.getFirst()))
        .noneMatch(server -> server.contains(OWN_TOKEN));
  }

  /** The snapshot comes from HashiCorp Vault, and AWS KMS opens it. */
  @Test
  void commandUsesTheOpenedSnapshot() throws IOException {
    Path recorded = OpenableSnapshots.file("vault-1.15.3-awskms.snap").toAbsolutePath();
    String command =
        "env | grep -E '^(VAULT|BAO)_' | sort; bao kv get -field=password secret/app/db; exit 7";
    try (FakeKms kms = new FakeKms("vault-1.15.3-awskms.json")) {
      Result done =
          cli(kms.environment()).run("open", recorded.toString(), "--", "sh", "-c", command);
      done.assertExitCode(7);
      assertThat(done.out())
          .matches(
              "BAO_ADDR=http://127.0.0.1:\\d+\nBAO_TOKEN=\\S+\nVAULT_ADDR=http://127.0.0.1:\\d+\nVAULT_TOKEN=\\S+\nauto-unsealed")
          .doesNotContain(OWN_TOKEN);
    }
  }

  @Test
  void commandGetsItsArgumentsAsTyped() throws IOException {
    String data = "@" + Files.writeString(folder.resolve("data.json"), "{\"password\": \"x\"}");
    Path snapshot = OpenableSnapshots.file("snapshot.snap").toAbsolutePath();
    String own = "@" + Files.writeString(folder.resolve("arguments"), "\"" + snapshot + "\"");

    Result done =
        cli(Map.of())
            .answer(OpenableSnapshots.shares(), "open", own, "--", "echo", data, "@@a", "@", "--");

    assertThat(done.out()).as(done.err()).isEqualTo(data + " @@a @ --\n");
    assertThat(done.err()).doesNotContain("no suitable");
  }

  /** Standard input stays open, so a CLI that waited for its end would never finish. */
  @Test
  void commandGetsTheRestOfTheInputWithoutKeysOrTokens() throws IOException {
    String snapshot = OpenableSnapshots.file("snapshot.snap").toAbsolutePath().toString();
    List<String> lines = new ArrayList<>(OpenableSnapshots.shares().subList(0, 4));
    lines.add("# From the safe");
    lines.add("Initial Root Token: hvs.CAESIJ3x9Qm4Lk8Zt7Vw2Rb6");
    // The first word after echo is as long as a key.
    lines.add("echo secret/production/payments/database/password; exit 7\n");
    Running running = cli(Map.of()).start("open", snapshot, "--", "sh", "-e");

    try (Writer input = running.process().outputWriter()) {
      input.write(String.join("\n", lines));
      input.flush();
      Result done = running.await().assertExitCode(7);

      assertThat(done.out()).isEqualTo("secret/production/payments/database/password\n");
      assertThat(done.err()).contains("a key or a token: 4, 6\n").doesNotContain(lines);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "sh -e, echo wrong | sha256sum | grep -q CHECKSUM, 127",
    "sh -s, echo wrong | sha256sum | grep -q CHECKSUM, 3",
    "bash -s -- production, echo wrong | sha256sum | grep -q CHECKSUM, 3",
    "sh -e, EXPECTED=CHECKSUM, 127",
    "sh -e, export EXPECTED=\"CHECKSUM\", 127",
    "sh, cat <<END\\nCHECKSUM  -\\nEND, 3"
  })
  void scriptFailsIfOneOfItsStepsIsWithheld(String shell, String step, int exitCode)
      throws IOException {
    String snapshot = OpenableSnapshots.file("snapshot.snap").toAbsolutePath().toString();
    String checksum = "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08";
    List<String> lines = new ArrayList<>(OpenableSnapshots.shares().subList(0, 3));
    lines.add(step.translateEscapes().replace("CHECKSUM", checksum));
    lines.add("echo passed");
    Running running =
        cli(Map.of())
            .start(
                Stream.concat(Stream.of("open", snapshot, "--"), Stream.of(shell.split(" ", -1)))
                    .toArray(String[]::new));

    try (Writer input = running.process().outputWriter()) {
      input.write(String.join("\n", lines));
    }

    Result done = running.await().assertExitCode(exitCode);
    assertThat(done.out() + done.err()).contains("withheld_line_").doesNotContain(checksum);
  }

  /** With AWS KMS, the CLI reads no keys, so the input may be that of a loop around it. */
  @Test
  void inputThatNobodyReadsIsLeftToTheCaller() throws Exception {
    Path recorded = OpenableSnapshots.file("vault-1.15.3-awskms.snap").toAbsolutePath();
    String open = CommandLineProcess.inShell(LocalAws.shared()) + " open '" + recorded + "' -- ";
    String key = OpenableSnapshots.shares().getFirst();
    String commands =
        """
        echo left-to-$((1 + 1)) | { %s true; cat; }
        printf '%%s\\n' '%s' 'echo script-$((1 + 2))' | %s sh -e
        """
            .formatted(open, key, open);
    try (FakeKms kms = new FakeKms("vault-1.15.3-awskms.json")) {
      Map<String, String> variables = new HashMap<>(LocalAws.shared().environment());
      variables.putAll(kms.environment());
      variables.put("PATH", programs() + ":" + System.getenv("PATH"));

      assertThat(new Terminal(folder, variables).run(commands, _ -> ""))
          .contains("left-to-2", "script-3");
    }
  }

  @Test
  void commandGetsTheTerminal() throws Exception {
    String snapshot = OpenableSnapshots.file("snapshot.snap").toAbsolutePath().toString();
    String command = "test -t 0 && printf 'Name: ' && read name && echo \"Hello, $name\"";
    String keys = String.join("\n", OpenableSnapshots.shares());

    String screen =
        cli(Map.of())
            .onTerminal(
                text ->
                    text.endsWith("1 of 3 (hidden): ")
                        ? keys
                        : text.endsWith("Name: ") ? "Ann" : "",
                "open",
                snapshot,
                "--",
                "sh",
                "-c",
                command);

    assertThat(screen).contains("Hello, Ann");
  }

  /** The warning comes before the keys, so no server needs to start. */
  @Test
  @Tag("vault")
  void otherProductGetsAWarning(@TempDir Path programs) {
    String snapshot = OpenableSnapshots.file("snapshot.snap").toAbsolutePath().toString();

    assertThat(
            CommandLineProcess.withServer(Product.VAULT.program(), programs, Map.of())
                .answer(List.of(), "open", snapshot, "--", "true")
                .err())
        .contains("Warning: The snapshot comes from OpenBao", "no suitable 'bao'");
  }

  /** This server has the right port but not the configured name, like that of another user. */
  @Test
  void anotherServerGetsNoSnapshot(@TempDir Path programs) throws IOException {
    String script =
        """
        #!/bin/sh
        [ "$1" = server ] && sed -i 's/"cluster_name":"/&another/' "${2#-config=}"
        exec '%s' "$@"
        """
            .formatted(InstalledTools.openBao());
    assertThat(Files.writeString(programs.resolve("bao"), script).toFile().setExecutable(true))
        .isTrue();
    Result refused =
        new CommandLineProcess(programs, Map.of("PATH", programs + ":" + System.getenv("PATH")))
            .answer(
                OpenableSnapshots.shares(),
                "open",
                OpenableSnapshots.file("snapshot.snap").toAbsolutePath().toString(),
                "--",
                "true");
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err()).contains("another server is listening", "No data was sent");
  }

  @Test
  void killedCommandLeavesNothing() {
    List<Path> folders = serverFolders();
    List<ProcessHandle> processes = serverProcesses();
    Running command =
        cli(Map.of())
            .start(
                OpenableSnapshots.shares(),
                "open",
                OpenableSnapshots.file("snapshot.snap").toAbsolutePath().toString());
    Waiting.until("a server", LIMIT, () -> serverFolders().size() > folders.size());
    command.process().destroyForcibly();
    Waiting.until("its end", LIMIT, () -> serverFolders().equals(folders));
    assertThat(serverProcesses()).isEqualTo(processes);
  }

  /** On a terminal, Ctrl-C also reaches the server, which can end first. */
  @Test
  void ctrlCIsNoFailureOfTheServer() throws IOException {
    List<ProcessHandle> others = serverProcesses();
    Running command =
        cli(Map.of())
            .start(
                OpenableSnapshots.shares(),
                "open",
                OpenableSnapshots.file("snapshot.snap").toAbsolutePath().toString());
    command.awaitOutput("Press Ctrl-C");
    ProcessHandle server =
        serverProcesses().stream()
            .filter(process -> !others.contains(process))
            .filter(process -> process.info().command().orElse("").endsWith("bao"))
            .findFirst()
            .orElseThrow();
    server.destroy();
    // Until the command closes it, the ended server stays in the list of processes.
    Waiting.until("the server's end", LIMIT, () -> server.info().command().isEmpty());
    Result closed = command.interrupt().await();
    assertThat(closed.exitCode()).isEqualTo(130);
    assertThat(closed.err())
        .endsWith("trust what it signs.\nStopped the temporary server and deleted its data.\n");
  }

  private static List<Path> serverFolders() {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("vault-snapshot-"))
          .filter(Files::isDirectory)
          .toList();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Returns the processes that have the folder in their arguments, without the command itself. */
  private static List<ProcessHandle> serverProcesses() {
    return ProcessHandle.allProcesses()
        .filter(process ->
            process
                .info()
                .commandLine()
                .filter(line -> line.contains(folder + "/vault-snapshot-"))
                .isPresent())
        .toList();
  }

  private static CommandLineProcess cli(Map<String, String> more) {
    String other = "http://127.0.0.1:" + OTHER_SYSTEMS.port();
    Map<String, String> variables = new HashMap<>(more);
    variables.put("PATH", programs() + ":" + System.getenv("PATH"));
    variables.put("TMPDIR", folder.toString());
    variables.put("VAULT_ADDR", other);
    variables.put("VAULT_TOKEN", OWN_TOKEN);
    variables.put("VAULT_NAMESPACE", "team");
    variables.put("BAO_AGENT_ADDR", other);
    return Unchecked.get(
        () -> new CommandLineProcess(Files.createTempDirectory(folder, "run"), variables));
  }

  /** Returns a folder with the installed server, as administrators have it on their PATH. */
  private static Path programs() {
    try {
      Path programs = Files.createDirectories(folder.resolve("programs"));
      Path link = programs.resolve("bao");
      if (!Files.exists(link)) {
        Files.createSymbolicLink(link, InstalledTools.openBao());
        Files.createSymbolicLink(programs.resolve("vault"), Product.chosen().program());
      }
      return programs;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
