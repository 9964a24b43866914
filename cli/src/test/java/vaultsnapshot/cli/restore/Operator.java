package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandLineProcess.Result;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.shell.Terminal;

/** Runs commands for a cluster with its root token, in a script or on a terminal. */
record Operator(LocalCluster cluster, Path folder) {
  static final String HOST = "127.0.0.1";
  private static final Pattern KEY_QUESTION =
      Pattern.compile("unseal key (\\d) of \\d \\(hidden\\): \\z");

  List<String> keys() {
    return cluster.keys().quorum();
  }

  String snapshot(String name) {
    return cluster.admin().snapshot(folder.resolve(name)).toString();
  }

  Map<String, String> variables() {
    return cluster.variables();
  }

  /** Runs a confirmed command in the test's JVM. Its backup goes into the folder. */
  Result confirmed(List<String> input, String... arguments) {
    TestCommandLine cli = new TestCommandLine(variables()).in(folder);
    return cli.answer(input, withConfirmation(arguments));
  }

  private static String[] withConfirmation(String... arguments) {
    return Stream.concat(Stream.of(arguments), Stream.of("--confirm", HOST)).toArray(String[]::new);
  }

  /** Moves a snapshot of another cluster into this one. It gets more keys than it needs. */
  Result move(Operator former, String snapshot) {
    List<String> input =
        Stream.concat(former.cluster.keys().unsealKeys().stream(), keys().stream()).toList();
    return confirmed(input, "restore", snapshot, "--move", "--no-backup");
  }

  /** Returns the output of a command that must succeed. */
  String script(List<String> input, String... arguments) {
    TestCommandLine cli = new TestCommandLine(variables()).in(folder);
    assertThat(cli.run(input, arguments)).as(() -> cli.out() + cli.err()).isZero();
    return cli.out();
  }

  /**
   * Types a command that must succeed, and confirms it. Returns the screen without line breaks
   * inside of sentences.
   *
   * @param hasKeys false to press Enter at the question for a key
   */
  String type(String command, boolean hasKeys) throws IOException, InterruptedException {
    Map<String, String> variables = variables();
    variables.put("TERM", "dumb");
    String program =
        "stty cols 1000\nvault-snapshot() { %s \"$@\"; }\nbao() { '%s' \"$@\"; }\nvault() { '%s' \"$@\"; }\n"
            .formatted(
                CommandLineProcess.inShell(LocalAws.shared()),
                InstalledTools.openBao(),
                Product.chosen().program());
    return new Terminal(folder, variables)
        .run(program + command, screen -> answer(screen, hasKeys))
        .replace("\r", "");
  }

  private String answer(String screen, boolean hasKeys) {
    Matcher key = KEY_QUESTION.matcher(screen);
    if (key.find()) {
      // The terminal would type nothing for an empty answer.
      return hasKeys ? keys().get(Integer.parseInt(key.group(1)) - 1) : " ";
    }
    if (screen.endsWith("[y/N] ")) {
      return "y";
    }
    return screen.endsWith("host name (127.0.0.1): ") ? HOST : "";
  }
}
