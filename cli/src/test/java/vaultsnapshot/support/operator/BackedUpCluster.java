package vaultsnapshot.support.operator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import vaultsnapshot.core.catalog.SnapshotName;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.shell.Terminal;

/** A cluster with hourly backups in a bucket, and an operator at a terminal of 100 columns. */
public final class BackedUpCluster implements AutoCloseable {
  private static final int COLUMNS = 100;
  private static final Pattern QUESTION =
      Pattern.compile(
          "(\\[y/N]|\\(127\\.0\\.0\\.1\\):|\\(y/n\\):|\\[q]uit:|one\\s+path\\):|to\\s+quit:|or\\s+clone:|by\\s+spaces:|json]:) \\z");
  private static final Pattern KEY = Pattern.compile("key (\\d) of \\d \\(hidden\\): \\z");

  public final OperatedCluster vault;

  private final Map<String, String> variables = new HashMap<>(Buckets.newBucket("production"));
  private final Instant now = Instant.now().truncatedTo(ChronoUnit.MINUTES);
  private final CommandRunner script;
  private int hoursAgo;

  /**
   * @param hours the number of backups that {@link #backUpUntil} will store
   */
  public BackedUpCluster(int hours) throws IOException {
    // Autopilot runs as in production. Otherwise a pause on Vault shows an extra warning.
    this(hours, LocalCluster.builder().withAutopilot().start());
  }

  public BackedUpCluster(int hours, LocalCluster server) throws IOException {
    vault = new OperatedCluster(server);
    hoursAgo = hours;
    variables.putAll(LocalAws.shared().environment());
    variables.putAll(vault.variables());
    Path bin = Files.createDirectory(vault.file("bin"));
    Files.createSymbolicLink(bin.resolve("vault"), Product.chosen().program().toAbsolutePath());
    Path cli =
        Files.writeString(
            bin.resolve("vault-snapshot"),
            "#!/bin/bash\nexec %s \"$@\"\n"
                .formatted(CommandLineProcess.inShell(LocalAws.shared())));
    assertThat(cli.toFile().setExecutable(true)).isTrue();
    variables.put("PATH", bin + ":" + System.getenv("PATH"));
    script = new CommandRunner(variables);
  }

  /** Runs a command with the keys on standard input. */
  public Result script(String command) {
    return script.answer(vault.keys(), command.split(" "));
  }

  /** Prompts like a terminal, but runs in this JVM, which is faster. */
  public Result atPrompt(String command, String... answers) {
    return vault.run(TestCommandLine.onTerminal(variables), List.of(answers), command.split(" "));
  }

  public Map<String, String> variables() {
    return Map.copyOf(variables);
  }

  /** Returns the time of the backup that is a little more than so many hours old. */
  public Instant time(int hours) {
    return now.minus(Duration.ofHours(hours).plusMinutes(1));
  }

  public String key(int hours) {
    return new SnapshotName("production", time(hours), Optional.empty()).key();
  }

  /**
   * Stores the current data as each backup since the last call, up to the one that is so many hours
   * old.
   */
  public void backUpUntil(int hours) {
    Path file = Path.of(vault.snapshot());
    String clusterId = vault.clusterId();
    for (; hoursAgo >= hours; hoursAgo--) {
      Buckets.put(variables, key(hoursAgo), file, clusterId);
    }
  }

  /**
   * Runs shell commands, enters the keys, and returns what the screen shows afterwards. It ends
   * with the exit code.
   */
  public String type(String commands, String... answers) throws IOException, InterruptedException {
    return type(commands, _ -> {}, answers);
  }

  /** Also passes all output so far to an observer, before each key or answer is typed. */
  public String type(String commands, Consumer<String> atPrompt, String... answers)
      throws IOException, InterruptedException {
    Deque<String> unused = new ArrayDeque<>(List.of(answers));
    String output =
        new Terminal(vault.file(""), variables)
            .run(
                "stty cols %d rows 40; set +e\n%s\necho exit $?".formatted(COLUMNS, commands),
                text -> {
                  String end = text.substring(Math.max(0, text.length() - COLUMNS));
                  Matcher key = KEY.matcher(end);
                  if (key.find()) {
                    atPrompt.accept(Terminal.screenOf(text));
                    return vault.keys().get(Integer.parseInt(key.group(1)) - 1);
                  }
                  if (!QUESTION.matcher(end).find()) {
                    return "";
                  }
                  atPrompt.accept(Terminal.screenOf(text));
                  return Objects.requireNonNullElse(unused.poll(), "q");
                });
    String screen = Terminal.screenOf(output);

    assertThat(unused).as(screen).isEmpty();
    return screen;
  }

  /** Returns the commands on a screen that contain a text. */
  public static List<String> commands(String screen, String text) {
    return screen
        .lines()
        .filter(line -> line.matches(" +(\\w+=\\S+ )*vault(-snapshot)? .*") && line.contains(text))
        .map(String::strip)
        .toList();
  }

  /** Counts the rows of the commands' output, without the exit code. */
  public static int height(String screen) {
    return screen.lines().mapToInt(line -> Math.max(1, Math.ceilDiv(line.length(), COLUMNS))).sum()
        - 1;
  }

  public static String unwrapped(String screen) {
    return screen.replaceAll("\\s+", " ");
  }

  public void put(String secret, String value) {
    vault.putSecret(secret, value);
  }

  public String get(String secret) {
    return vault.getSecret(secret);
  }

  @Override
  public void close() {
    vault.close();
  }
}
