package vaultsnapshot.cli.recover.plans;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.approval.PathsFile;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.recovery.recover.model.RequestedPath;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.JsonPlan;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.shell.Terminal;

/**
 * An engineer reviews an undo on a terminal, narrows it, and applies it, with the keys entered
 * once.
 */
final class PlanReviewIT {
  private static final String POLICY = "sys/policies/acl/payments";

  @AutoClose private static OperatedCluster vault;
  private static String screen;
  private static String patch;

  @BeforeAll
  static void undoAnIncident() throws IOException, InterruptedException {
    vault = new OperatedCluster(1);
    Map<String, String> variables = new HashMap<>(Buckets.newBucket("prod"));
    vault.enable("secret", "kv2");
    vault.enable("auth/userpass", "userpass");
    List<String> services = IntStream.range(0, 45).mapToObj(number -> "svc-" + number).toList();
    Stream.concat(services.stream(), Stream.of("early", "late", "twice", "destroyed", "tuned"))
        .forEach(name -> put(name, "old"));
    Stream.of("ann", "ken")
        .forEach(name -> vault.write("auth/userpass/users/" + name, "{'password':'secret'}"));
    vault.write(POLICY, "{'policy':'# right'}");
    String snapshot = vault.snapshot();
    Buckets.put(
        variables,
        "prod/" + SnapshotName.formatTime(Instant.now().minusSeconds(60)) + ".snap",
        Path.of(snapshot));
    put("early", "rotated");
    vault.delete("auth/userpass/users/ken");

    Instant start = nextSecond();
    services.forEach(name -> vault.delete("secret/metadata/" + name));
    vault.delete("auth/userpass/users/ann");
    vault.write(POLICY, "{'policy':'# wrong'}");
    put("twice", "wrong");
    Instant end = nextSecond().minusSeconds(1);

    Stream.of("late", "twice", "destroyed", "tuned").forEach(name -> put(name, "rotated"));
    vault.write("secret/destroy/destroyed", "{'versions':[1]}");
    vault.write("secret/metadata/tuned", "{'max_versions':20}");
    patch =
        vault
            .run(
                new TestCommandLine(vault.variables()),
                List.of(),
                "diff",
                snapshot,
                "--patch",
                "--path",
                POLICY)
            .out();
    variables.putAll(vault.variables());
    screen =
        type(
            "undo " + start + " " + end + " || echo exit $?",
            variables,
            "d",
            "e nothing/here",
            "e",
            "auth/userpass/users/ken",
            "s",
            "",
            "typo",
            "127.0.0.1");
  }

  private static Instant nextSecond() throws InterruptedException {
    Instant next = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    Thread.sleep(Duration.between(Instant.now(), next).plusMillis(10));
    return next;
  }

  private static void put(String name, String password) {
    vault.write("secret/data/" + name, "{'data':{'password':'%s'}}", password);
  }

  private static String get(String name) {
    return vault.read("secret/data/" + name).getAsJsonObject("data").get("password").getAsString();
  }

  private static String type(String command, Map<String, String> variables, String... answers)
      throws IOException, InterruptedException {
    Map<String, String> environment = new HashMap<>(LocalAws.shared().environment());
    environment.putAll(variables);
    Iterator<String> input =
        Stream.concat(vault.keys().stream(), Stream.of(answers).map(answer -> answer + " "))
            .iterator();
    Pattern prompt = Pattern.compile("(\\(hidden\\)|127.0.0.1\\)|one\\spath\\)|spaces|json]): \\z");
    return new Terminal(vault.file(""), environment)
        .run(
            "stty cols 80; " + CommandLineProcess.inShell(LocalAws.shared()) + " " + command,
            text ->
                prompt.matcher(text.substring(Math.max(0, text.length() - 20))).find()
                    ? answer(text, input)
                    : "")
        .replace("\r\n", "\n")
        .replaceAll("(?md)^.*\r", "")
        .replaceAll("\\e\\[[\\d;]*[mK]", "");
  }

  /** Reads all pages, whose number depends on the window. */
  private static String answer(String screen, Iterator<String> input) {
    return screen.endsWith("path): ") ? " " : input.next();
  }

  @Test
  void firstScreenShowsTheRotationsTheUsersAndThePolicy() {
    String first = screen.substring(screen.indexOf("Cluster: "), screen.indexOf("(127.0.0.1): "));
    assertThat(first)
        .containsSubsequence(
            "Access changes",
            "ken",
            "- # wrong",
            "+ # right",
            "Conflicts",
            "secret/twice",
            "and kept",
            "secret/early",
            "secret/late");
    assertThat(first.lines()).hasSizeLessThanOrEqualTo(40);
  }

  @Test
  void detailsListEveryItem() {
    assertThat(screen)
        .containsSubsequence("+ secret/svc-0\n", "Enter for more", "+ secret/svc-9\n");
  }

  @Test
  void secretsThatWereWrittenOnlyOutsideOrAgainAfterTheTimesStay() {
    assertThat(Stream.of("early", "late", "twice", "destroyed", "tuned").map(PlanReviewIT::get))
        .containsOnly("rotated");
    assertThat(get("svc-7")).isEqualTo("old");
  }

  @Test
  void excludedUserStaysOutAndTheResultSaysSo() {
    assertThat(vault.admin().list("auth/userpass/users")).containsExactly("ann");
    assertThat(screen.substring(screen.lastIndexOf("(127.0.0.1): ")))
        .containsSubsequence("Excluded (1)", "ken", "secret/early", "secret/late", "exit 3");
  }

  @Test
  void planSavedAtThePromptIsTheNarrowedOne() throws IOException {
    assertThat(JsonPlan.parse(Files.readString(vault.file("plan.json"))).changes())
        .containsKey(POLICY)
        .doesNotContainKeys("secret/early", "auth/userpass/users/ken");
  }

  @Test
  void recordLiesNextToTheBackup() throws IOException {
    try (Stream<Path> files = Files.list(vault.file(""))) {
      String backup =
          files
              .map(Path::toString)
              .filter(name -> name.endsWith("-before-restore.snap"))
              .findFirst()
              .orElseThrow();
      JsonPlan run =
          JsonPlan.parse(Files.readString(Path.of(backup.replaceFirst("snap$", "json"))));

      assertThat(run.status()).isEqualTo("partial");
      assertThat(run.written()).contains("auth/userpass/users/ann");
      assertThat(Json.text(run.result(), "user")).hasValue(System.getProperty("user.name"));
      assertThat(Json.text(run.result(), "tokenName")).hasValue("root");
      assertThat(run.result().keySet()).contains("startedAt", "finishedAt");
    }
  }

  @Test
  void patchOfDiffIsStillAListOfPaths() throws IOException {
    assertThat(patch.lines())
        .containsExactly("~ " + POLICY + "  policy", "#   - # right", "#   + # wrong");
    assertThat(PathsFile.parse(patch)).containsExactly(RequestedPath.of(POLICY));
  }
}
