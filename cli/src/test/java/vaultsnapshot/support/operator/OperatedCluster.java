package vaultsnapshot.support.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.support.JsonText.json;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.recovery.cluster.RateLimits;
import vaultsnapshot.recovery.gate.ClientPause;
import vaultsnapshot.recovery.gate.PauseGate;
import vaultsnapshot.recovery.snapshot.ServerVersion;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.PrintedCommand;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.simulation.AdviceJudge;
import vaultsnapshot.support.simulation.ClusterView;
import vaultsnapshot.support.simulation.Thing;
import vaultsnapshot.vault.LogicalApi;
import vaultsnapshot.vault.VaultVariables;

/** A real cluster, and an operator who types commands for it. JSON has single quotes here. */
public final class OperatedCluster implements AutoCloseable {

  private final LocalCluster cluster;
  private final WorkFolder folder = WorkFolder.temporary("operator");
  private final Map<String, String> variables = new HashMap<>();

  private int snapshots;

  public OperatedCluster(int nodes) {
    this(LocalCluster.start(nodes));
  }

  public OperatedCluster(LocalCluster cluster) {
    this.cluster = cluster;
    variables.putAll(cluster.variables());
  }

  public LocalCluster cluster() {
    return cluster;
  }

  public BaoApi admin() {
    return cluster.admin();
  }

  public Map<String, String> variables() {
    return Map.copyOf(variables);
  }

  public Path file(String name) {
    return folder.resolve(name);
  }

  /** Returns the answer's data, if it has any. */
  public JsonObject write(String path, String body, Object... values) {
    return Json.objectOrEmpty(admin().post(path, json(body, values)).body(), "data");
  }

  public JsonObject read(String path) {
    return admin().get(path).data();
  }

  public String read(String path, String field) {
    return read(path).get(field).getAsString();
  }

  /** Writes a secret with the one field {@code value} to the KV v2 engine at {@code secret/}. */
  public void putSecret(String name, String value) {
    write("secret/data/" + name, "{'data':{'value':'%s'}}", value);
  }

  /** Returns the field {@code value} of a KV v2 secret in {@code secret/}. */
  public String getSecret(String name) {
    return read("secret/data/" + name).getAsJsonObject("data").get("value").getAsString();
  }

  public String clusterId() {
    return admin().get("sys/health").body().get("cluster_id").getAsString();
  }

  public boolean has(String path) {
    return admin().statusOf(path).equals(Optional.of(200));
  }

  /** Waits until a path can be read. */
  public void awaitReadable(String path) {
    Waiting.until(path + " can be read", Duration.ofMinutes(1), () -> has(path));
  }

  public void delete(String... paths) {
    Stream.of(paths).forEach(admin()::delete);
  }

  /** Enables an engine or an auth method, and returns its accessor. */
  public String enable(String path, String type) {
    if (type.startsWith("kv")) {
      KvEngines.mount(admin(), path, type.substring("kv".length()));
    } else {
      write((path.startsWith("auth/") ? "sys/" : "sys/mounts/") + path, "{'type':'%s'}", type);
    }
    return read((path.startsWith("auth/") ? "sys/" : "sys/mounts/") + path, "accessor");
  }

  /** Creates or replaces an ACL policy. */
  public void putPolicy(String name, String hcl) {
    new BaoSetup(admin()).policy(name, hcl);
  }

  /** Leaves the pause that a killed command leaves. */
  public void leavePause() throws IOException, InterruptedException {
    Environment environment = new Environment(variables(), new InputProblems());
    try (VaultClient client =
        new VaultClient(VaultVariables.readSettings(environment), Instant.now().plusSeconds(60))) {
      LogicalApi api = LogicalApi.of(client, new Secret(cluster.keys().rootToken()), "");
      List<String> logins =
          admin().get("sys/auth").data().entrySet().stream()
              .filter(mount -> mount.getValue().toString().contains("\"type\":\"userpass\""))
              .map(mount -> "auth/" + mount.getKey())
              .toList();
      ClientPause pause = ClientPause.of(RateLimits.read(api), logins.size(), "ann", Instant.now());
      pause.store(api);
      ServerVersion version =
          new ServerVersion(api.isOpenBao(), Optional.empty()).withNumber(api.readServerVersion());
      new PauseGate(api, pause, version, InstantSource.system())
          .close(logins, /* mayLoseWrites= */ false);
    }
  }

  public void move(String from, String to) {
    String id =
        write("sys/remount", "{'from':'%s','to':'%s'}", from, to).get("migration_id").getAsString();
    Waiting.until(
        "the move",
        Duration.ofSeconds(30),
        () -> read("sys/remount/status/" + id).toString().contains("success"));
  }

  /** Creates an entity or a group, and returns its ID. */
  public String identity(String kind, String name, String body, Object... values) {
    write("identity/%s/name/%s".formatted(kind, name), body, values);
    return id(kind, name);
  }

  public String id(String kind, String name) {
    return read("identity/%s/name/%s".formatted(kind, name), "id");
  }

  public void alias(String entity, String accessor, String name) {
    write(
        "identity/entity-alias",
        "{'name':'%s','canonical_id':'%s','mount_accessor':'%s'}",
        name,
        entity,
        accessor);
  }

  /** Logs in, and returns the answer's {@code auth}. */
  public JsonObject logIn(String path, String body, Object... values) {
    return admin().withToken("").post(path, json(body, values)).auth();
  }

  /** Logs in, and returns the token. */
  public String logInForToken(String path, String body, Object... values) {
    return logIn(path, body, values).get("client_token").getAsString();
  }

  /** Returns an orphan token with this policy and {@code default}. */
  public String logInWithPolicy(String policy) {
    return admin().post("auth/token/create-orphan", Json.of("policies", List.of(policy))).token();
  }

  /** Returns whether the token of a login may read a path. */
  public boolean mayRead(JsonObject login, String path) {
    return admin()
        .withToken(login.get("client_token").getAsString())
        .statusOf(path)
        .equals(Optional.of(200));
  }

  /** Returns the snapshots before and after an incident. */
  public String[] around(Runnable incident) {
    String from = snapshot();
    incident.run();
    return new String[] {from, snapshot()};
  }

  /** Runs the first command that an output shows for reading or recovering something. */
  public Result follow(String output) {
    Matcher command = Pattern.compile("run:\\s+vault-snapshot ((?:recover|kv) .*)").matcher(output);
    assertThat(command.find()).as(output).isTrue();
    return run(new TestCommandLine(variables), List.of("yes"), command.group(1).split(" "));
  }

  /** Returns what is wrong with the commands that a JSON plan suggests. */
  public List<String> judgeAdvice(Result plan, Map<String, Thing> snapshot) {
    return new AdviceJudge(
            JsonPlan.parse(plan.out()),
            plan.err(),
            ClusterView.quotaPaths(snapshot),
            command -> paste(command.asJsonDryRun()))
        .findFaults();
  }

  /** Returns the name of a file with a new snapshot. */
  public String snapshot() {
    return admin().snapshot(folder.resolve(++snapshots + ".snap")).toString();
  }

  /** Restores a snapshot with the server's own means, and waits until that has ended. */
  public void restore(String snapshot) {
    restore(snapshot, admin());
  }

  public void restore(String snapshot, BaoApi root) {
    root.post("cubbyhole/newer", json("{'than':'the snapshot'}"));
    root.restore(Path.of(snapshot), false);
    Waiting.until(
        "the restore",
        Duration.ofMinutes(1),
        () ->
            root.statusOf("cubbyhole/newer").equals(Optional.of(404))
                && root.statusOf("sys/mounts").equals(Optional.of(200))
                && has("sys/health"));
  }

  public List<String> keys() {
    return cluster.keys().quorum();
  }

  /**
   * Returns the lines of {@code diff}, with single blanks. One snapshot is compared with the
   * cluster.
   */
  public List<String> diff(String... snapshots) {
    Result result =
        run(
            new TestCommandLine(variables),
            List.of(),
            Stream.concat(Stream.of("diff"), Stream.of(snapshots)).toArray(String[]::new));
    result.assertExitCode(0);
    return result
        .out()
        .lines()
        .map(line -> line.replaceAll(" +", " ").replaceFirst(",? at [-\\dT:Z]+$", ""))
        .toList();
  }

  /** Runs {@code recover}, and agrees to all that it asks. */
  public Result recover(String snapshot, String... arguments) {
    return recover(new TestCommandLine(variables), snapshot, arguments);
  }

  public Result recover(TestCommandLine cli, String snapshot, String... arguments) {
    return run(
        cli,
        List.of("yes"),
        join(List.of("recover", "--snapshot", snapshot, "--confirm", "127.0.0.1"), arguments));
  }

  /** Runs {@code undo}. Standard input has the keys once, and nothing else. */
  public Result undo(String... arguments) {
    return undo(new TestCommandLine(variables), arguments);
  }

  /** Runs {@code undo}, and presses Ctrl-C at the first output that matches. */
  public Result undoUntil(Predicate<String> output, String... arguments) {
    TestCommandLine cli = new TestCommandLine(variables);
    AtomicBoolean isPressed = new AtomicBoolean();
    cli.when(
        text -> output.test(text) && !isPressed.getAndSet(true), Thread.currentThread()::interrupt);
    try {
      return undo(cli, arguments);
    } finally {
      Thread.interrupted();
    }
  }

  /** Runs {@code undo}, and lets it crash between its pause and the steps that follow that. */
  public Result undoAndCrashAfterPause(String... arguments) {
    return undo(crashingAfterPause(), arguments);
  }

  public TestCommandLine crashingAfterPause() {
    TestCommandLine cli = new TestCommandLine(variables);
    cli.when(
        "The data is written.",
        () -> {
          throw new IllegalStateException("The test lets the command crash");
        });
    return cli;
  }

  public Result undo(TestCommandLine cli, String... arguments) {
    return run(cli, List.of(), join(List.of("undo", "--confirm", "127.0.0.1"), arguments));
  }

  public TestCommandLine withToken(String token) {
    Map<String, String> others = new HashMap<>(variables);
    others.put("VAULT_TOKEN", token);
    return new TestCommandLine(others);
  }

  private static String[] join(List<String> first, String... rest) {
    return Stream.concat(first.stream(), Stream.of(rest)).toArray(String[]::new);
  }

  public Result run(TestCommandLine cli, List<String> answers, String... arguments) {
    cli.in(folder.folder("working directory"));
    return cli.answer(Stream.concat(keys().stream(), answers.stream()).toList(), arguments);
  }

  /**
   * Runs a printed command with the variables that precede it, and with more options. Its {@code
   * plan.json} is a {@link #file}, because the JVM's working directory is the repository.
   */
  public Result paste(PrintedCommand command, String... options) {
    Map<String, String> all = new HashMap<>(variables);
    all.putAll(command.variables());
    List<String> arguments = command.withPlanFile(file("plan.json")).arguments();
    return run(new TestCommandLine(all), List.of(), join(arguments, options));
  }

  @Override
  public void close() {

    cluster.close();
    folder.close();
  }
}
