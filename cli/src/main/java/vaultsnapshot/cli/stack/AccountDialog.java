package vaultsnapshot.cli.stack;

import java.io.IOException;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.text.TerminalText;
import vaultsnapshot.stack.setup.DeployTarget;
import vaultsnapshot.stack.setup.InheritedSettings;

/**
 * Shows which AWS account and inherited settings a new stack gets, and asks for confirmation if the
 * account or profile differs from the one in samconfig.toml.
 */
record AccountDialog(CommandContext context, DeployTarget target) {
  String accountId() {
    return target.accountId().orElse("unknown (sts:GetCallerIdentity failed)");
  }

  void addInheritedSettings(TextTable table) {
    target.inheritedSettings().ifPresent(settings -> addInheritedRows(table, settings));
  }

  private static void addInheritedRows(TextTable table, InheritedSettings settings) {
    String sourceSuffix = " from [" + settings.source().environmentName() + "]";
    settings
        .copiedValues()
        .forEach((name, value) ->
            table.addRow("copy", name + "=" + value.replaceAll("\\s+", " ") + sourceSuffix));
    settings
        .skippedNames()
        .forEach((reason, names) ->
            table.addRow(
                "skip", String.join(", ", names) + sourceSuffix + ": " + describe(reason)));
  }

  private static String describe(InheritedSettings.SkipReason reason) {
    return switch (reason) {
      case OTHER_ACCOUNT -> "not copied to a different AWS account";
      case OTHER_REGION -> "not copied to a different Region";
      case PER_CLUSTER -> "not copied, because each cluster has its own";
    };
  }

  /**
   * Warns of an unexpected AWS account or profile, and returns whether to continue. Scripts aren't
   * prompted, because that would consume the answer meant for another question.
   */
  boolean confirmAccountIfUnexpected(String cluster, boolean dryRun)
      throws IOException, InterruptedException {
    if (target.possibleMismatch().isEmpty() && target.savedProfileIfOther().isEmpty()) {
      return true;
    }
    target.possibleMismatch().ifPresent(this::warnAboutAccount);
    target.savedProfileIfOther().ifPresent(this::warnAboutProfile);
    return dryRun
        || !context.isInteractive()
        || context.askYesOrNo(
            "Set up the backups of %s in your current AWS account?".formatted(cluster));
  }

  private void warnAboutProfile(String savedProfile) {
    context.warn(
        "Warning: You passed --profile %3$s, but [%1$s] in %4$s has the AWS profile %2$s. Later commands will use %2$s, and won't find the Secrets Manager secret if that is a different account. Run setup with --profile %2$s, or change the profile in the file."
            .formatted(
                target.envWithDefaults().environmentName(),
                TerminalText.shellQuote(savedProfile),
                TerminalText.shellQuote(target.aws().profile().orElseThrow()),
                target.envWithDefaults().file()));
  }

  private void warnAboutAccount(DeployTarget.PossibleAccountMismatch mismatch) {
    context.warn(
        "Warning: The SAM environment [%s] uses AWS account %s, but your current account is %s. This cluster's Vault credentials will be stored in your current account. To use the account of [%s], run setup with --profile %s"
            .formatted(
                mismatch.configEnv().environmentName(),
                mismatch.accountId(),
                accountId(),
                mismatch.configEnv().environmentName(),
                mismatch
                    .configEnv()
                    .setting("profile")
                    .map(TerminalText::shellQuote)
                    .orElse("NAME")));
  }
}
