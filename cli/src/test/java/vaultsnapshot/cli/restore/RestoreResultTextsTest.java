package vaultsnapshot.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.terminal.ListLimit;
import vaultsnapshot.recovery.restore.check.ClusterComparison;
import vaultsnapshot.recovery.restore.consequences.LeaseChanges;
import vaultsnapshot.recovery.snapshot.leases.Lease;
import vaultsnapshot.support.plans.Comparisons;

final class RestoreResultTextsTest {
  @Test
  void stepsAreNumberedWithoutGapsAndKeepTheirCommandsIndented() {
    assertThat(
            RestoreResultTexts.formatSteps(
                List.of("", "Check:\n  vault status\nRead it.\n", "", "Log in.")))
        .isEqualTo(
            """
            Next steps:
            1. Check:
                 vault status
               Read it.
            2. Log in.\
            """);
  }

  @ParameterizedTest
  @CsvSource({"10,false,10", "11,false,0", "11,true,11"})
  void manyRevivedTokensAreSummarizedOnATerminal(int count, boolean listsAll, int commands)
      throws Exception {
    Lease token =
        new Lease(true, "", "auth/approle/login/h1", Optional.empty(), Optional.empty(), true);
    LeaseChanges changes =
        new LeaseChanges(List.of(), List.of(), Collections.nCopies(count, token), List.of());
    RevocationTexts texts =
        new RevocationTexts(
            Comparisons.of(ClusterComparison.SourceRelation.SAME_CLUSTER, "awskms", false).target(),
            CommandRenderer.standalone());

    String steps =
        RestoreResultTexts.formatSteps(
            texts.revivedTokenSteps(
                Optional.of(changes), listsAll ? ListLimit.UNLIMITED : new ListLimit(0)));

    assertThat(steps).contains("valid again", token.issuingPath());
    assertThat(steps.lines().filter(line -> line.endsWith(token.id()))).hasSize(commands);
  }

  @Test
  void clientsGetCredentialsBeforeTheyRestart() {
    String lockout = ClientSteps.lockoutStep("vault", CommandRenderer.standalone());

    assertThat(
            RestoreResultTexts.formatSteps(
                ClientSteps.steps(Optional.empty(), lockout, ListLimit.UNLIMITED)))
        .containsSubsequence(
            "\n1. Stop the clients", "\n2. Give new credentials", "\n3. Restart Vault's clients");
  }
}
