package vaultsnapshot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.support.commands.Contexts;

/** If VAULT_ADDR and BAO_ADDR differ, only commands that change no cluster run. */
final class AddressGuardTest {
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
  private final CommandLine commands =
      new Commands(
              Contexts.printingTo(
                  stream,
                  Map.of("VAULT_ADDR", "https://a.invalid", "BAO_ADDR", "https://b.invalid")))
          .commandLine();

  @ParameterizedTest
  @ValueSource(strings = {"rotate", "raft rotate", "raft list"})
  void newCommandIsRefused(String command) {
    String[] words = command.split(" ");
    Runnable write = () -> stream.print("written");
    (words.length == 1 ? commands : commands.getSubcommands().get(words[0]))
        .addSubcommand(words[words.length - 1], CommandSpec.wrapWithoutInspection(write));

    assertThat(commands.execute(words)).isEqualTo(ExitCode.USAGE);
    assertThat(output.toString(StandardCharsets.UTF_8))
        .contains("VAULT_ADDR and BAO_ADDR are different")
        .doesNotContain("written");
  }

  @Test
  void onlyCommandsThatChangeAClusterAreRefused() {
    assertThat(withSubcommands(commands).filter(CommandPreparation::mayChangeCluster))
        .extracting(CommandLine::getCommandName)
        .containsExactlyInAnyOrder(
            "restore", "recover", "undo", "end-pause", "remove-peer", "join", "bootstrap", "setup");
  }

  private static Stream<CommandLine> withSubcommands(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        command.getSubcommands().values().stream().flatMap(AddressGuardTest::withSubcommands));
  }
}
