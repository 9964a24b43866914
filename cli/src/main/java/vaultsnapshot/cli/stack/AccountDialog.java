package vaultsnapshot.cli.stack;

import java.io.IOException;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.text.Printable;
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

  void addInheritedSettings(TextTable plan) {
    target.inherited().ifPresent(settings -> addRows(plan, settings));
  }

  private static void addRows(TextTable plan, InheritedSettings settings) {
    String from = " from [" + settings.source().environmentName() + "]";
    settings
        .copied()
        .forEach(
            (name, value) -> plan.row("copy", name + "=" + value.replaceAll("\\s+", " ") + from));
    settings
        .skipped()
        .forEach((reason, names) ->
            plan.row("skip", String.join(", ", names) + from + ": " + describe(reason)));
  }

  private static String describe(InheritedSettings.Reason reason) {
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
  boolean confirmAccount(String cluster, boolean dryRun) throws IOException, InterruptedException {
    if (target.mismatch().isEmpty() && target.overriddenProfile().isEmpty()) {
      return true;
    }
    target.mismatch().ifPresent(this::warnAboutAccount);
    target.overriddenProfile().ifPresent(this::warnAboutProfile);
    return dryRun
        || !context.isInteractive()
        || context.confirms(
            "Set up the backups of %s in your current AWS account?".formatted(cluster));
  }

  private void warnAboutProfile(String saved) {
    context.warn(
        "Warning: You passed --profile %3$s, but [%1$s] in %4$s has the AWS profile %2$s. Later commands will use %2$s, and won't find the Secrets Manager secret if that is a different account. Run setup with --profile %2$s, or change the profile in the file."
            .formatted(
                target.environment().environmentName(),
                Printable.shellWord(saved),
                Printable.shellWord(target.account().profile().orElseThrow()),
                target.environment().file()));
  }

  private void warnAboutAccount(DeployTarget.Mismatch other) {
    context.warn(
        "Warning: The SAM environment [%s] uses AWS account %s, but your current account is %s. This cluster's Vault credentials will be stored in your current account. To use the account of [%s], run setup with --profile %s"
            .formatted(
                other.existing().environmentName(),
                other.accountId(),
                accountId(),
                other.existing().environmentName(),
                other.existing().setting("profile").map(Printable::shellWord).orElse("NAME")));
  }
}
