package vaultsnapshot.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static vaultsnapshot.cli.CommandTree.commands;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import vaultsnapshot.support.commands.TestCommandLine;

final class HelpTest {
  private static final int SCREEN_COLUMNS = 80;

  private final TestCommandLine cli = new TestCommandLine(Map.of());

  static Stream<String> names() {
    return withSubcommands(commands())
        .map(command ->
            command.getCommandSpec().qualifiedName().replaceFirst("vault-snapshot ?", ""));
  }

  private static Stream<CommandLine> withSubcommands(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        command.getSubcommands().values().stream()
            .filter(subcommand -> !subcommand.getCommandSpec().usageMessage().hidden())
            .flatMap(HelpTest::withSubcommands));
  }

  @Test
  void overviewNeedsNoOptionsOfTheCommands() {
    CommandLine overview = commands("--help");

    assertThat(overview.getUsageMessage()).isEqualTo(commands().getUsageMessage());
    assertThat(overview.getSubcommands().values())
        .allMatch(command -> command.getCommandSpec().options().isEmpty());
  }

  @ParameterizedTest
  @MethodSource("names")
  void helpHasTwoOrThreeExamplesThatParse(String name) {
    String help = run(name + " --help");
    assertThat(run("help " + name)).isEqualTo(help);
    assertThat(help.lines()).allMatch(line -> line.length() <= SCREEN_COLUMNS);

    List<String> examples =
        help.substring(help.indexOf("Examples:\n"))
            .lines()
            .skip(1)
            .takeWhile(line -> !line.isEmpty())
            .toList();
    assertThat(examples)
        .hasSizeBetween(2, 3)
        .anyMatch(line -> line.contains("vault-snapshot " + name));
    for (String example : examples) {
      assertThat(example).matches("  (source <\\()?vault-snapshot .*");
      commands().parseArgs(example.replaceAll("^.*vault-snapshot |\\)$", "").split(" "));
    }
  }

  @Test
  void overviewHasEachCommandUnderItsPurpose() {
    String overview = run("help");

    assertThat(names().filter(name -> name.matches("\\S+")))
        .allMatch(name -> overview.contains("\n  " + name + " "));
    assertThat(overview)
        .containsSubsequence(
            "Set up:",
            "  setup",
            "monitor:",
            "  status",
            "Inspect snapshots:",
            "  diff",
            "Recover data:",
            "  recover",
            "  undo",
            "  restore");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "list",
        "verify",
        "diff",
        "usage",
        "kv list",
        "kv get",
        "check",
        "status",
        "backup",
        "snapshot",
        "raft peers"
      })
  void commandsThatReportHaveJson(String name) {
    assertThat(run("help " + name)).contains("--json");
  }

  private String run(String arguments) {
    assertThat(cli.run(List.of(), arguments.strip().split(" "))).as(cli.err()).isZero();
    return cli.out();
  }
}
