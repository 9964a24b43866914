package vaultsnapshot.cli.recover.incidents;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import vaultsnapshot.cli.terminal.Layout;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.cluster.RequiredCapabilities;
import vaultsnapshot.support.commands.AttendedTerminal;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.LocalCluster;

/**
 * A company's cluster after two years, which people and CI keep using between its hourly backups.
 * KV v2 dates its versions with the real time, so an hour lasts only a few seconds here.
 */
final class LivedInCluster implements AutoCloseable {

  static final Layout.TerminalSize TERMINAL = new Layout.TerminalSize(50, 120);

  /** Each has a policy, a group, an AppRole and secrets. */
  private static final List<String> TEAMS =
      List.of("payments", "search", "mobile", "analytics", "web", "billing", "support", "apollo");

  private static final List<String> SECRETS = List.of("db", "api", "smtp");
  private static final int FULL_HISTORY = 10;
  private static final int NEWCOMERS = 10;

  /** Autopilot runs as in production. Otherwise a pause on Vault shows an extra warning. */
  final OperatedCluster vault = new OperatedCluster(LocalCluster.builder().withAutopilot().start());

  private final Map<String, String> bucket = newBucket();
  private final Map<String, String> secretIds = new HashMap<>();
  private final String peopleAccessor;
  private final AttendedTerminal terminal;
  private int builds;
  private int hours;

  @FunctionalInterface
  interface Incident {
    void run() throws InterruptedException;
  }

  /** The times of an incident, as a person types them. */
  record Times(Instant start, Instant end) {
    @Override
    public String toString() {
      return start + " " + end;
    }
  }

  LivedInCluster() throws IOException {
    vault.enable("secret", "kv2");
    vault.enable("invoices", "kv2");
    vault.enable("auth/approle", "approle");
    vault.enable("auth/jobs", "approle");
    peopleAccessor = vault.enable("auth/people", "userpass");

    TEAMS.forEach(this::addTeam);
    IntStream.range(10, 40).forEach(i -> addWithFullHistory("analytics/feeds/" + i));
    vault.write("invoices/data/bank", "{'data':{'password':'right'}}");
    addRole("jobs", "web");
    vault.write("auth/jobs/role/apollo", "{'token_policies':'apollo'}");
    runBuilds(FULL_HISTORY);

    addPerson("ann", "support", "apollo");
    addPerson("bob", "payments");
    addPerson("carol", "web", "analytics");
    addPerson("dave", "billing");
    addPerson("erin", "support");
    vault.putPolicy("contractor", "path \"sys/*\" { capabilities = [\"deny\"] }");
    vault.write("auth/people/users/erin", "{'token_policies':'contractor'}");
    addPerson("frank", "web");
    vault.delete("auth/people/users/frank"); // He has left, and Vault keeps his entity.
    IntStream.range(0, NEWCOMERS).forEach(i -> addUser("newcomer" + i));

    terminal = operatorsTerminal();
  }

  /** The name has a usual length, because the screens show it. */
  private static Map<String, String> newBucket() {
    String name = "acme-" + UUID.randomUUID().toString().substring(0, 8);
    LocalAws.shared().createBucket(name);
    return Map.of("SNAPSHOT_BUCKET", name, "CLUSTER_NAME", "production");
  }

  private AttendedTerminal operatorsTerminal() throws IOException {
    vault.putPolicy(
        "operator",
        RequiredCapabilities.formatPolicy(
            RequiredCapabilities.UNDO.rules(List.of("secret/", "invoices/"))));
    Path home = Files.createDirectory(vault.file("home"));
    Map<String, String> variables = new HashMap<>(bucket);
    variables.putAll(LocalAws.shared().environment());
    variables.putAll(vault.variables());
    variables.put("VAULT_TOKEN", vault.logInWithPolicy("operator"));
    variables.put("HOME", home.toString());
    // The runner points this JVM's AWS clients to LocalStack.
    return new AttendedTerminal(
        TERMINAL, new CommandRunner(variables).variables(), home, vault.keys());
  }

  private void addTeam(String team) {
    vault.putPolicy(team, policyOf(team));
    vault.identity("group", team, "{'policies':['%s']}", team);
    addRole("approle", team);
    SECRETS.forEach(secret -> addWithFullHistory(team + "/" + secret));
    put(team + "/admin", "right");
  }

  private void addWithFullHistory(String secret) {
    IntStream.range(1, FULL_HISTORY).forEach(i -> put(secret, "retired" + i));
    put(secret, "right");
  }

  private static String policyOf(String team) {
    return """
    path "secret/data/%1$s/*" { capabilities = ["read"] }
    path "secret/data/%1$s/admin" { capabilities = ["deny"] }
    """
        .formatted(team);
  }

  /** Creates a role with a team's policy, and hands its new credentials to the application. */
  void addRole(String method, String team) {
    String role = "auth/%s/role/%s".formatted(method, team);
    vault.write(role, "{'token_policies':'%s','role_id':'%s'}", team, team);
    secretIds.put(role, vault.write(role + "/secret-id", "{}").get("secret_id").getAsString());
  }

  void addUser(String name) {
    vault.write("auth/people/users/" + name, "{'password':'right'}");
  }

  private void addPerson(String name, String... teams) {
    addUser(name);
    addEntity(name, teams);
  }

  void addEntity(String name, String... teams) {
    String id = vault.identity("entity", name, "{}");
    vault.alias(id, peopleAccessor, name);
    for (String team : teams) {
      JsonObject group = vault.read("identity/group/name/" + team);
      JsonArray members =
          group.get("member_entity_ids") instanceof JsonArray ids ? ids : new JsonArray();
      members.add(id);
      vault.admin().post("identity/group/name/" + team, Json.of("member_entity_ids", members));
    }
  }

  void put(String secret, String password) {
    vault.write("secret/data/" + secret, "{'data':{'user':'app','password':'%s'}}", password);
  }

  String passwordOf(String secret) {
    return vault
        .read("secret/data/" + secret)
        .getAsJsonObject("data")
        .get("password")
        .getAsString();
  }

  private void runBuilds(int count) {
    IntStream.range(0, count).forEach(_ -> put("ci/token", "build" + ++builds));
  }

  boolean hasLatestBuild() {
    return passwordOf("ci/token").equals("build" + builds);
  }

  JsonObject logInPerson(String name) {
    return vault.logIn("auth/people/login/" + name, "{'password':'right'}");
  }

  JsonObject logInApplication(String method, String team) {
    return vault.logIn(
        "auth/%s/login".formatted(method),
        "{'role_id':'%s','secret_id':'%s'}",
        team,
        secretIds.get("auth/%s/role/%s".formatted(method, team)));
  }

  /** Lets an incident happen in this hour, with a CI build just before it and just after it. */
  Times during(Incident incident) throws InterruptedException {
    runBuilds(1);
    Instant start = nextSecond();
    incident.run();
    Instant end = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    nextSecond();
    runBuilds(1);
    return new Times(start, end);
  }

  /** Ends the hour with a backup. In the next one, somebody's first login creates an entity. */
  void backUp() throws InterruptedException {
    Instant time = nextSecond();
    String key = new SnapshotName("production", time, Optional.empty()).key();
    Path file = Path.of(vault.snapshot());
    // A snapshot's own time is rounded, and what follows must be later than that too.
    Instant latestTime = Instant.now().plusMillis(500).truncatedTo(ChronoUnit.SECONDS);
    Buckets.put(bucket, key, file, vault.clusterId());
    logInPerson("newcomer" + hours++);
    sleepUntil(latestTime.plusMillis(600));
  }

  /** Typed times and the names of snapshots have whole seconds. */
  static Instant nextSecond() throws InterruptedException {
    Instant next = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    sleepUntil(next);
    return next;
  }

  private static void sleepUntil(Instant time) throws InterruptedException {
    Thread.sleep(Duration.between(Instant.now(), time).plusMillis(1));
  }

  AttendedTerminal.Session type(String command) {
    return terminal.run(command.split(" "));
  }

  @Override
  public void close() {
    vault.close();
  }
}
