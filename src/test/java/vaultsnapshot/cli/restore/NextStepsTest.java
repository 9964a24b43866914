package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import vaultsnapshot.cli.terminal.Folding;

final class NextStepsTest {
  @Test
  void stepsAreNumberedWithoutGapsAndKeepTheirCommandsIndented() {
    assertThat(NextSteps.numbered(List.of("", "Check:\n  vault status\nRead it.\n", "", "Log in.")))
        .isEqualTo(
            """
            Next steps:
            1. Check:
                 vault status
               Read it.
            2. Log in.\
            """);
  }

  @Test
  void clientsGetCredentialsBeforeTheyRestart() {
    assertThat(NextSteps.numbered(ClientTexts.steps(Optional.empty(), Folding.NONE)))
        .containsSubsequence("\n1. Give new credentials", "\n2. Restart Vault's clients");
  }
}
