package vaultsnapshot.cli.approval;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import vaultsnapshot.cli.plan.PlanReport.Operation;
import vaultsnapshot.support.commands.TestCommandLine;

final class PlanOptionsTest {
  @Test
  void planRefusesAnOptionThatNobodyDeclaredHarmless() {
    PlanOptions options = new PlanOptions();
    CommandLine command = new CommandLine(options);
    command.getCommandSpec().addOption(OptionSpec.builder("--new-filter").build());
    ParseResult arguments = command.parseArgs("--plan=plan.json", "--new-filter");

    assertThatThrownBy(() -> options.checkOutFileAndReadPlan(Operation.RECOVER, arguments))
        .hasMessageContaining("can't be combined with --new-filter");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "recover --spare-key=key.json --cluster=production",
        "recover --history=docs",
        "undo --cluster=production",
        "undo --history=docs"
      })
  void planAcceptsTheOptionsThatSelectNothing(String command) {
    String harmless =
        " --plan=missing.json --dry-run --all --json --parallelism=2 --no-backup -y --confirm=host --allow-lost-writes --profile=ops --region=eu-west-1";
    TestCommandLine cli = new TestCommandLine(Map.of());

    cli.run(List.of(), (command + harmless).split(" ", -1));

    assertThat(cli.err()).contains("missing.json").doesNotContain("can't be combined");
  }
}
