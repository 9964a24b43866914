package vaultsnapshot.cli.stack;

import static vaultsnapshot.core.text.Printable.shellWord;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.terminal.CommandContext;
import vaultsnapshot.cli.terminal.ExitCode;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.text.RecordJson;
import vaultsnapshot.stack.AwsAccount;
import vaultsnapshot.stack.SamConfig;
import vaultsnapshot.stack.StackCheck;
import vaultsnapshot.stack.StackCheck.Finding;
import vaultsnapshot.stack.StackCheck.Report;
import vaultsnapshot.stack.StackCheck.Result;

/** Runs the setup check in the deployed function, and shows its result. */
@Command(
    name = "check",
    mixinStandardHelpOptions = true,
    header = "Check the deployed function, its bucket and the alarm mail.",
    description = "The exit code is 0 if all is well, and 1 after a failed check or a warning.")
public final class CheckCommand implements Callable<Integer> {
  private final CommandContext context;

  @Mixin private final SamOptions sam = new SamOptions();

  @Option(
      names = "--stack-name",
      paramLabel = "NAME",
      description = "Check this stack in AWS_REGION, without samconfig.toml.")
  private Optional<String> stack = Optional.empty();

  public CheckCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    StackCheck check = find();
    context.note(
        "Checking the stack %s in %s. This can take two minutes."
            .formatted(check.stack(), check.account().region()));
    Report report = check.run();
    context.print(describe(report, check.account()));
    return report.allIsWell() ? ExitCode.SUCCESS : ExitCode.DAMAGED;
  }

  private StackCheck find() throws IOException {
    if (stack.isPresent()) {
      if (sam.environment.isPresent()) {
        throw new InvalidInputException("--stack-name", "can't be used with --config-env.");
      }
      return new StackCheck(AwsAccount.ofShell(Optional.empty()), stack.get());
    }
    SamConfig config = SamConfig.read(sam.file).in(sam.environment.orElse(SamConfig.DEFAULT));
    String name =
        config
            .setting("stack_name")
            .orElseThrow(() ->
                new InvalidInputException(
                    sam.file.toString(),
                    "has no stack_name in this environment. Check --config-env, or use --stack-name."));
    return new StackCheck(AwsAccount.of(config), name);
  }

  private static String describe(Report report, AwsAccount account) {
    TextTable table = new TextTable();
    int others = 0;
    for (Finding finding : report.findings()) {
      if (finding.result() == Result.PASSED && !finding.check().equals(StackCheck.MAIL)) {
        others++;
      } else {
        table.row(
            RecordJson.label(finding.result()).replace('-', ' '), finding.check(), finding.text());
      }
    }
    if (others > 0) {
      table.row("passed", others + " more");
    }
    return
"""
%s

%s

To take a backup now:
  AWS_MAX_ATTEMPTS=1 aws lambda invoke --cli-read-timeout 0 %s --function-name %s answer.json
For list and recover:
  export %sAWS_REGION=%s SNAPSHOT_BUCKET=%s CLUSTER_NAME=%s\
"""
        .formatted(
            table.text(),
            report.allIsWell()
                ? "All is well."
                : "Fix the problems above, and run this command again.",
            account.cliOptions(),
            shellWord(report.function()),
            account.profile().map(name -> "AWS_PROFILE=" + shellWord(name) + " ").orElse(""),
            shellWord(account.region()),
            shellWord(report.bucket()),
            shellWord(report.cluster()));
  }
}
