package vaultsnapshot.cli.recover.plans;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.operator.Buckets;
import vaultsnapshot.support.operator.OperatedCluster;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.shell.Terminal;

/**
 * An operator handles incidents on a terminal with 80 columns, and enters the keys once for each.
 */
final class OneScreenIT {
  private static final String POLICY = "sys/policies/acl/web";
  private static final String QUESTION = "(127.0.0.1): ";

  @AutoClose private static OperatedCluster vault;
  private static Map<String, String> variables;

  @BeforeAll
  static void overwriteAPolicyTwoHoursAgo() {
    vault = new OperatedCluster(1);
    variables = new HashMap<>(Buckets.newBucket("prod"));
    vault.enable("kv", "kv1");
    vault.enable("auth/userpass", "userpass");
    vault.write(POLICY, "{'policy':'# right'}");
    store("122300Z");
    vault.write(POLICY, "{'policy':'# wrong'}");
    store("132300Z");
    store("142300Z");
    variables.putAll(vault.variables());
  }

  private static void store(String name) {
    Buckets.put(variables, "prod/20251224T" + name + ".snap", Path.of(vault.snapshot()));
  }

  private static Result run(String... arguments) {
    return new CommandRunner(variables).answer(vault.keys(), arguments);
  }

  /** Agrees to everything, and returns the screen without colours and progress. */
  private static String type(String command, Map<String, String> others, List<String> keys)
      throws IOException, InterruptedException {
    Map<String, String> environment = new HashMap<>(LocalAws.shared().environment());
    environment.putAll(variables);
    environment.putAll(others);
    Iterator<String> unused = keys.iterator();
    return new Terminal(vault.file(""), environment)
        .run(
            "stty cols 80; %s %s || echo exit $?"
                .formatted(CommandLineProcess.inShell(LocalAws.shared()), command),
            screen -> {
              if (screen.endsWith("[y/N] ") || screen.endsWith("[y/N]\r\n")) {
                return "y";
              }
              return screen.endsWith(QUESTION)
                  ? "127.0.0.1"
                  : screen.endsWith("(hidden): ") ? unused.next() : "";
            })
        .replace("\r\n", "\n")
        .replaceAll("(?md)^.*\r", "")
        .replaceAll("\\e\\[[\\d;]*[mK]", "");
  }

  private static String type(String command) throws IOException, InterruptedException {
    return type(command, Map.of(), vault.keys());
  }

  private static void assertPlanAndResultFit(String screen, String firstLine) {
    assertThat(screen).contains(firstLine, QUESTION);
    for (String part :
        screen.substring(screen.indexOf(firstLine)).split(Pattern.quote(QUESTION), -1)) {
      assertThat(part.lines().mapToInt(line -> Math.max(1, Math.ceilDiv(line.length(), 80))).sum())
          .as(part)
          .isLessThanOrEqualTo(40);
    }
  }

  private static String unwrapped(String screen) {
    return screen.replaceAll("\\s+", " ");
  }

  @Test
  void overwrittenPolicyComesBackInOneRun() throws Exception {
    vault.write(POLICY, "{'policy':'# wrong'}");

    assertThat(unwrapped(type("recover " + POLICY)))
        .containsSubsequence("one that differs?", "20251224T122300Z.snap", "Recovered " + POLICY)
        .doesNotContain("exit");

    assertThat(vault.read(POLICY, "policy")).isEqualTo("# right");
  }

  @Test
  void missingOverwriteOptionNeedsNoSecondRun() throws Exception {
    vault.write(POLICY, "{'policy':'# newer'}");

    assertThat(unwrapped(type("recover --snapshot 2025-12-24T12:30Z " + POLICY)))
        .containsSubsequence("Overwrites current values", "Apply?")
        .containsOnlyOnce("[y/N]");

    assertThat(vault.read(POLICY, "policy")).isEqualTo("# right");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--json > out.json", "> out.txt"})
  void redirectedRunShowsItsPlanAndItsQuestion(String redirection) throws Exception {
    vault.write(POLICY, "{'policy':'# newer'}");

    assertThat(
            type("recover --snapshot 2025-12-24T12:30Z --overwrite " + POLICY + " " + redirection))
        .containsSubsequence("- # newer", "+ # right", "Apply?")
        .containsOnlyOnce("Apply?");
    assertThat(vault.read(POLICY, "policy")).isEqualTo("# right");
  }

  @Test
  void scriptIsNotOfferedASearch() {
    vault.write(POLICY, "{'policy':'# wrong'}");

    assertThat(run("recover", POLICY).assertExitCode(0).output())
        .contains("1 already matching the snapshot")
        .doesNotContain("Search");
  }

  @Test
  void historyOfAPathEndsWithTheCommandThatWorks() {
    vault.write(POLICY, "{'policy':'# wrong'}");
    String last =
        run("diff", "--since", "2025-12-24", "--path", POLICY).err().lines().toList().getLast();

    run((last.strip().replace("vault-snapshot recover", "recover") + " --yes").split(" "))
        .assertExitCode(0);

    assertThat(vault.read(POLICY, "policy")).isEqualTo("# right");
  }

  @Test
  void timeInTheFutureIsNoticed() throws Exception {
    String seoul =
        LocalDateTime.now(ZoneOffset.ofHours(9)).truncatedTo(ChronoUnit.MINUTES).toString();

    assertThat(unwrapped(type("restore " + seoul, Map.of("TZ", "Asia/Seoul"), List.of())))
        .contains("is in the future", "+09:00", "exit 2");
    assertThat(run("restore", seoul, "--confirm=127.0.0.1").assertExitCode(2).output())
        .contains(seoul + " is in the future", "the date alone", "vault-snapshot list");
    run("restore", Instant.now().plusSeconds(240).toString(), "--dry-run").assertExitCode(0);
    assertThat(run("undo", seoul, "--dry-run").assertExitCode(2).output())
        .contains("FROM", "is in the future");
    assertThat(run("diff", seoul).assertExitCode(2).output()).contains("is in the future");
    assertThat(run("diff", "--since", seoul).assertExitCode(2).output())
        .contains("is in the future");
    assertThat(
            run("restore", LocalDate.now(ZoneOffset.ofHours(14)).toString(), "--dry-run")
                .assertExitCode(0)
                .output())
        .doesNotContain("future");
  }

  @Test
  void timeWithoutAZoneIsShownInBoth() {
    Map<String, String> inSeoul = new HashMap<>(variables);
    inSeoul.put("TZ", "Asia/Seoul");
    CommandRunner cli = new CommandRunner(inSeoul);

    assertThat(
            cli.answer(List.of(), "restore", "2025-12-24T13:00", "--dry-run")
                .assertExitCode(0)
                .output())
        .contains("is from 2025-12-24T12:23:00Z, which is 2025-12-24T21:23+09:00");
    assertThat(
            cli.answer(List.of(), "restore", "2025-12-24T13:00Z", "--dry-run")
                .assertExitCode(0)
                .output())
        .doesNotContain("+09:00");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "recover kv/ --whole --to other/",
        "recover kv/ --whole --snapshot 2020-01-01",
        "undo newest --confirm other.example.com"
      })
  void mistakesShowBeforeTheKeysAreAskedFor(String command) throws Exception {
    assertThat(type(command, Map.of(), List.of())).contains("exit").doesNotContain("hidden");
  }

  @Test
  void largeIncidentWithLaterWorkFits() throws Exception {
    List<String> names = IntStream.range(0, 60).mapToObj(number -> "p" + number).toList();
    vault.identity(
        "group",
        "all",
        "{'member_entity_ids':'%s'}",
        names.stream()
            .map(name -> vault.identity("entity", name, "{}"))
            .collect(Collectors.joining(",")));
    names.forEach(name -> vault.write("kv/app/" + name, "{'a':'old'}"));
    String[] incident =
        vault.around(() -> {
          vault.delete("identity/group/name/all");
          names.forEach(name -> vault.delete("identity/entity/name/" + name));
          names.forEach(name -> vault.write("kv/app/" + name, "{'a':'wrong'}"));
        });
    names.subList(0, 17).forEach(name -> vault.write("kv/app/" + name, "{'a':'later'}"));

    String screen = type("undo " + String.join(" ", incident));

    assertPlanAndResultFit(screen, "Cluster:  ");
    assertThat(unwrapped(screen))
        .containsSubsequence(
            "Irreversible without the backup (43)",
            "Access changes (61)",
            "Conflicts, skipped (17)",
            QUESTION,
            "17 conflicts")
        .containsOnlyOnce("Conflicts, skipped");
    assertThat(vault.undo(incident).assertExitCode(3).output())
        .contains("--exclude kv/app/p0", "--exclude kv/app/p16");
  }

  @Test
  void restoreIntoANewClusterFits() throws Exception {
    for (int number = 0; number < 12; number++) {
      vault.write("auth/userpass/users/u" + number, "{'password':'secret','token_ttl':3}");
      vault.logIn("auth/userpass/login/u" + number, "{'password':'secret'}");
    }
    String snapshot = vault.snapshot();
    try (OperatedCluster fresh = new OperatedCluster(1)) {
      String screen =
          type(
              "restore --move --no-backup " + snapshot,
              fresh.variables(),
              Stream.concat(vault.keys().stream(), fresh.keys().stream()).toList());

      assertPlanAndResultFit(screen, "Snapshot  ");
      assertThat(unwrapped(screen))
          .contains("The snapshot's root tokens and users are valid again");
      assertThat(fresh.admin().withToken(vault.cluster().keys().rootToken()).statusOf("sys/mounts"))
          .hasValue(200);
    }
  }
}
