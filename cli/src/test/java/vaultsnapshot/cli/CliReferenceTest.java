package vaultsnapshot.cli;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import vaultsnapshot.support.GoldenFile;

/** Generates the CLI reference from each command's help, and compares it with the manual's copy. */
final class CliReferenceTest {
  private static final String UPDATE = "./test CliReferenceTest -Dgolden=update";

  @Test
  void referenceMatchesTheHelp() throws IOException {

    List<CommandLine> commands = withSubcommands(CommandTree.commands()).toList();
    String expected =
        """
        # CLI reference

        <!-- Generated. To update, run: %s -->

        This page contains the `--help` output of every command, with the common options listed only once. For snapshot selection, credentials
        and scripting, see [Using the CLI](command.md).

        %s
        %s\
        """
            .formatted(
                UPDATE,
                commands.stream().map(CliReferenceTest::link).collect(Collectors.joining(", ")),
                commands.stream().map(CliReferenceTest::section).collect(Collectors.joining()));
    GoldenFile.assertMatches("docs/reference/cli.md", expected);
  }

  private static Stream<CommandLine> withSubcommands(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        command.getSubcommands().values().stream()
            .filter(subcommand -> !subcommand.getCommandSpec().usageMessage().hidden())
            .distinct()
            .sorted(Comparator.comparing(CommandLine::getCommandName))
            .flatMap(CliReferenceTest::withSubcommands));
  }

  private static String link(CommandLine command) {
    String name = command.getCommandSpec().qualifiedName();
    return "[`%s`](#%s)".formatted(name.replace("vault-snapshot ", ""), name.replace(' ', '-'));
  }

  private static String section(CommandLine command) {
    String help = command.getUsageMessage().replaceAll("(?m) +$", "").strip();
    if (command.getParent() != null) {
      help =
          help.replaceAll("(?m)^ +(-h, --help|-V, --version|--profile=NAME|--region=NAME) .*\n", "")
              .replace("\n\n\n", "\n\n");
    }
    return "\n## %s\n\n```text\n%s\n```\n"
        .formatted(command.getCommandSpec().qualifiedName(), help);
  }
}
