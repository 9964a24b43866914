package vaultsnapshot.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import mockwebserver3.MockWebServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.shell.Terminal;

/** Types the tutorial into the playground, as a user whose own settings all lead to a decoy. */
@Tag("both-products-weekly")
final class TutorialIT {
  private static final String PROMPT = "(playground) ~ $ ";
  private static final Pattern KEY = Pattern.compile("(?m)^  ([\\w+/=]{44,})\\r?$");
  private static final Pattern QUESTION =
      Pattern.compile("(?:key (\\d) of \\d \\(hidden\\):|name\\s+\\((\\S+)\\):|\\[y/N]) $");

  private static final Pattern SUGGESTED = Pattern.compile("(?m)^  (vault-snapshot .*)");
  private static final Pattern ROW_OF_DELETION =
      Pattern.compile("(?m)^ *(\\d+) .* - secret/payments/db");

  /** Stands for the last command that the CLI has suggested. */
  private static final String PASTE = "PASTE";

  /** As {@code ./demo --shell}, but without a build, which would replace the jar of other tests. */
  private static final String START =
      "import sys; from local import console, playground, program; console.run_main(lambda: playground.run([*sys.argv[1:], *program.options()]), 'demo')";

  @AutoClose
  private static final MockWebServer DECOY =
      LoopbackServer.start(Optional.empty(), _ -> LoopbackServer.text(403, ""));

  @TempDir private static Path home;
  private static Page tutorial;
  private static String screen;
  private static List<ProcessHandle> processes;
  private static List<Path> folders;

  @BeforeAll
  static void rehearse() throws Exception {
    tutorial = Page.read("docs/tutorial.md");
    Queue<String> lines =
        new ArrayDeque<>(List.of("sh -c 'echo waiting$((1 + 1)); exec sleep 200'", "set -e"));
    for (String command : tutorial.commands().lines().skip(1).toList()) {
      lines.add(command);
      if (command.contains("diff --since")) {
        lines.addAll(followAdviceAndLoseTheSecretAgain());
      }
    }
    lines.addAll(
        List.of(
            "env",
            "vault-snapshot status || true",
            "VAULT_TOKEN= vault token lookup || true",
            "VAULT_TOKEN= vault-snapshot snapshot || true",
            "echo finished$((1 + 1))",
            "exit"));
    screen =
        play(
            home,
            text -> {
              if (text.endsWith(PROMPT)) {
                processes = processesIn(home);
                folders = workFoldersOf(processes);
                String line = lines.remove();
                return line.equals(PASTE) ? lastMatch(SUGGESTED, text) : line;
              }
              return text.endsWith("waiting2\r\n") ? Terminal.CTRL_C : answer(text);
            });
  }

  private static List<String> followAdviceAndLoseTheSecretAgain() {
    String readSmtp = "\"$(vault kv get secret/mailer/smtp)\"";
    return List.of(
        "rotated=" + readSmtp,
        PASTE,
        "echo advice recovered $(vault kv get -field=password secret/payments/db)",
        "echo rotation $([ \"$rotated\" = " + readSmtp + " ] && echo kept)",
        tutorial.command("vault kv metadata delete"));
  }

  private static String lastMatch(Pattern pattern, String output) {
    return pattern.matcher(Terminal.screenOf(output)).results().toList().getLast().group(1);
  }

  @Test
  void printedAdviceRevertsTheDeletionAndKeepsTheRotation() {
    assertThat(screen).contains("advice recovered correct-horse", "rotation kept");
  }

  @Test
  void commandsWorkAsDocumentedEvenAfterCtrlC() {
    assertThat(screen).contains("finished2", "Undone");
    assertThat(comparable(screen))
        .containsSubsequence(comparable(tutorial.blocks("text")).lines().toList());
  }

  private static String comparable(String text) {
    return text.replaceAll("\\d{8}T\\d{6}Z", "STAMP")
        .replaceAll(" +", " ")
        .replaceAll("[-\\d]{10}T[:\\d]{8}Z", "TIME");
  }

  @Test
  void nothingOfTheUserIsUsed() {
    assertThat(DECOY.getRequestCount()).isZero();
    assertThat(home.resolve("used")).doesNotExist();
    assertThat(screen).doesNotContain("decoy", DECOY.url("/").toString());
  }

  @Test
  void exitStopsTheServersAndDeletesTheirData() {
    assertThat(processes).hasSizeGreaterThan(3).noneMatch(ProcessHandle::isAlive);
    assertThat(folders).hasSize(3).noneMatch(Files::exists);
  }

  @Test
  void closingTheTerminalStopsTheServersAndDeletesTheirData(@TempDir Path otherHome) {
    List<ProcessHandle> started = new ArrayList<>();
    List<Path> used = new ArrayList<>();
    Function<String, String> closeAtPrompt =
        text -> {
          if (text.endsWith(PROMPT) && started.isEmpty()) {
            started.addAll(processesIn(otherHome));
            used.addAll(workFoldersOf(started));
            // The first is 'script', which holds the terminal.
            started.getFirst().destroyForcibly();
          }
          return "";
        };

    assertThatThrownBy(() -> play(otherHome, closeAtPrompt)).hasMessageContaining(PROMPT);

    assertThat(started).hasSizeGreaterThan(3);
    // An orphan that has ended counts as alive until init reaps it, but it has no command.
    Waiting.until(
        "the servers have stopped",
        Duration.ofMinutes(2),
        () -> started.stream().allMatch(process -> process.info().command().isEmpty()));
    assertThat(used).hasSize(3).noneMatch(Files::exists);
  }

  private static String answer(String text) {
    if (text.endsWith("[q]uit: ")) {
      return lastMatch(ROW_OF_DELETION, text);
    }
    Matcher question = QUESTION.matcher(text.substring(Math.max(0, text.length() - 80)));
    if (!text.endsWith(" ") || !question.find()) {
      return "";
    }
    if (question.group(1) != null) {
      return KEY.matcher(text)
          .results()
          .toList()
          .get(Integer.parseInt(question.group(1)) - 1)
          .group(1);
    }
    return Objects.requireNonNullElse(question.group(2), "y");
  }

  /** Returns what runs in the terminal that this test has opened in the folder, parents first. */
  private static List<ProcessHandle> processesIn(Path folder) {
    return ProcessHandle.current()
        .children()
        .filter(child -> child.info().commandLine().orElse("").contains(folder.toString()))
        .flatMap(ProcessHandle::descendants)
        .toList();
  }

  /** Returns the working directories of OpenBao, LocalStack and the shell. */
  private static List<Path> workFoldersOf(List<ProcessHandle> running) {
    Set<Path> found = new HashSet<>();
    for (ProcessHandle process : running) {
      try {
        found.add(Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd")));
      } catch (IOException ended) {
        // It was a short-lived child of a server.
      }
    }
    return found.stream()
        .filter(folder -> folder.toString().matches(".*/vault-snapshot-\\w+-\\d+.*"))
        .toList();
  }

  private static String play(Path folder, Function<String, String> answers) throws Exception {
    String command =
        Stream.of(
                "python3",
                "-B",
                "-c",
                START,
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-Dproduct=" + Product.chosen(),
                "-Dserver=" + Product.chosen().program())
            .map(TerminalText::shellQuote)
            .collect(Collectors.joining(" "));
    return new Terminal(folder, userWithDecoys(folder)).run("exec " + command, answers);
  }

  private static Map<String, String> userWithDecoys(Path folder) throws IOException {
    String decoy = DECOY.url("/").toString();
    Path bin = Files.createDirectory(folder.resolve("decoy-bin"));
    for (String name :
        List.of(".bashrc", ".bash_profile", ".profile", "decoy-bin/vault", "decoy-bin/helper")) {
      Path script =
          Files.writeString(
              folder.resolve(name), "#!/bin/sh\ntouch '" + folder.resolve("used") + "'\n");
      assertThat(script.toFile().setExecutable(true)).isTrue();
    }
    for (String name : List.of(".vault", ".bao")) {
      Files.writeString(folder.resolve(name), "token_helper = \"" + bin.resolve("helper") + "\"\n");
    }
    Files.writeString(
        Files.createDirectory(folder.resolve(".aws")).resolve("config"),
        "[default]\nendpoint_url = " + decoy);
    Files.writeString(
        folder.resolve("samconfig.toml"),
        "[default.global.parameters]\nstack_name = \"decoy\"\nprofile = \"decoy\"\n");

    Map<String, String> variables = new HashMap<>();
    Stream.of(
            "VAULT_ADDR",
            "BAO_ADDR",
            "VAULT_AGENT_ADDR",
            "VAULT_PROXY_ADDR",
            "HTTPS_PROXY",
            "AWS_ENDPOINT_URL",
            "AWS_ENDPOINT_URL_CLOUDFORMATION",
            "AWS_CONTAINER_CREDENTIALS_FULL_URI")
        .forEach(name -> variables.put(name, decoy));
    Stream.of("BAO_TOKEN", "VAULT_NAMESPACE", "AWS_PROFILE", "AWS_SESSION_TOKEN")
        .forEach(name -> variables.put(name, "decoy"));
    variables.put("JAVA_TOOL_OPTIONS", "-Daws.endpointUrlS3=" + decoy);
    variables.put("PROMPT_COMMAND", bin.resolve("helper").toString());
    variables.put("AWS_EC2_METADATA_DISABLED", "true");
    variables.put("HOME", folder.toString());
    variables.put("PATH", bin + ":" + System.getenv("PATH"));
    variables.put("PYTHONPATH", Repository.file("tools").toString());
    variables.put("TERM", "vt100");
    return variables;
  }
}
