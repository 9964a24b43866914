package vaultsnapshot.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.support.commands.Contexts;

final class CommandContextTest {
  @ParameterizedTest
  @CsvSource({"USER, ~/revert.txt", "SUDO_USER, /root/revert.txt", "DOAS_USER, /root/revert.txt"})
  void pathIsWholeIfTheUsersShellHasAnotherHome(String variable, String printed) {
    CommandContext context = Contexts.silent(Map.of("HOME", "/root", variable, "ann"));

    assertThat(context.shortPath(Path.of("/root/revert.txt"))).isEqualTo(printed);
  }
}
