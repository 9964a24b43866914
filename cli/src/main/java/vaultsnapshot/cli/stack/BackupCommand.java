package vaultsnapshot.cli.stack;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import vaultsnapshot.cli.backups.BackupOptions;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.context.Trait;
import vaultsnapshot.cli.context.Traits;
import vaultsnapshot.core.catalog.Receipt;
import vaultsnapshot.core.errors.ExplainedException;
import vaultsnapshot.stack.BackupInvoker;
import vaultsnapshot.stack.BackupStack;

@Traits(Trait.LEAVES_CLUSTER_UNCHANGED)
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    header = "Invoke the backup function now.",
    footer = {
      "  vault-snapshot backup",
      "  vault-snapshot backup --cluster production --label before-upgrade"
    },
    description =
        "Waits for the backup to finish. On a new stack, it also runs the daily backup audit right away, which clears the stack's initial alarms.")
public final class BackupCommand implements Callable<Integer> {
  private final CommandContext context;

  @Mixin private final BackupOptions options = new BackupOptions();

  @Mixin private final StackOptions stackOptions = new StackOptions();

  public BackupCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    String label = options.requireValidLabel();
    BackupStack stack = findStack();
    stack.requireSupported();
    context.printStderr(
        "Backing up %s with the stack %s in %s."
            .formatted(stack.clusterName(), stack.name(), stack.aws().region()));
    BackupInvoker invoker =
        new BackupInvoker(
            stack, StackOptions.suggestedCommand("list", stack), context::printStderr);
    Receipt receipt = invoker.takeBackup(label);
    options.printReceipt(context, receipt, /* prefix= */ "");
    if (invoker.needsFirstAudit(receipt, context.clock().instant())) {
      runFirstAudit(invoker);
    }
    return ExitCode.SUCCESS;
  }

  /** Without an option, CLUSTER_NAME decides, not the default section of samconfig.toml. */
  private BackupStack findStack() throws IOException {
    return stackOptions.hasStackNameOrConfigEnv()
        ? stackOptions.find(context).stack()
        : stackOptions.findByClusterVariable(context).stack();
  }

  /** A failed audit doesn't fail the command, or a script would repeat a successful backup. */
  private void runFirstAudit(BackupInvoker invoker) {
    context.printStderr(
        "The stack is new. Checking the newest snapshot's age and running the first backup audit, which verifies the stored snapshots.");
    try {
      List<String> problems = invoker.runAudit();
      problems.forEach(
          problem -> context.printStderr("The backup audit found a problem: " + problem));
      if (problems.isEmpty()) {
        context.printStderr(
            "The backup audit passed. Any initial alarms on the new stack will clear within an hour.");
      }
    } catch (ExplainedException failure) {
      context.printStderr(
          "Warning: The backup is stored, but the first backup audit (a daily check of the bucket) didn't finish. The new stack's alarms may keep firing until an audit succeeds. Cause: "
              + failure.getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      context.printStderr(
          "Interrupted. The backup is stored, but the backup audit didn't run. The new stack's alarms may keep firing until the daily backup audit checks the stored snapshots.");
    }
  }
}
