package vaultsnapshot.cli.stack;

import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import vaultsnapshot.cli.advice.CommandRenderer;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.cli.context.Trait;
import vaultsnapshot.cli.context.Traits;
import vaultsnapshot.cli.options.ClusterLogin;
import vaultsnapshot.cli.options.YesOption;
import vaultsnapshot.cli.terminal.ArgumentRedactor;
import vaultsnapshot.core.config.GatewayHeaders;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.stack.samconfig.SamConfigEnv;
import vaultsnapshot.stack.setup.Setup;
import vaultsnapshot.stack.setup.SetupPlan;
import vaultsnapshot.stack.setup.SetupPlan.LoginResource;
import vaultsnapshot.stack.setup.SetupRequest;
import vaultsnapshot.vault.VaultVariables;

/** Prepares a cluster and {@code samconfig.toml} for {@code sam deploy}. */
@Traits(Trait.WITHOUT_CLUSTER_OPTION)
@Command(
    name = "setup",
    mixinStandardHelpOptions = true,
    header = "Create the function's Vault credentials and edit samconfig.toml.",
    footer = {
      "  vault-snapshot setup --cluster-name production --email ops@example.com",
      "  vault-snapshot setup --cluster-name staging --config-env staging --dry-run"
    },
    description =
        "Prompts before making changes, and never replaces an existing policy, role or secret. Requires VAULT_ADDR, a Vault admin token and AWS credentials. See docs/setup/install.md.")
public final class SetupCommand implements Callable<Integer> {
  private final CommandContext context;

  @Option(
      names = "--cluster-name",
      paramLabel = "NAME",
      required = true,
      description = "Name the cluster. Also used as its S3 prefix.")
  private String cluster = "";

  @Option(
      names = "--email",
      paramLabel = "ADDRESS",
      description = "Send alerts to this email address.")
  private Optional<String> email = Optional.empty();

  @Option(
      names = "--subnets",
      paramLabel = "IDS",
      description = "Run the function in these subnets.")
  private Optional<String> subnets = Optional.empty();

  @Option(
      names = "--security-groups",
      paramLabel = "IDS",
      description = "Attach these security groups to the function.")
  private Optional<String> securityGroups = Optional.empty();

  @Option(
      names = "--role-name",
      paramLabel = "NAME",
      description = "Set the name of the AppRole and its policy (default: snapshot).")
  private String role = "snapshot";

  @Option(names = "--dry-run", description = "Show the plan without changing anything.")
  private boolean dryRun;

  @Mixin private final YesOption yes = new YesOption();
  @Mixin private final SamOptions sam = new SamOptions();

  public SetupCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    requireValidOptions();
    try (VaultClient vault = ClusterLogin.newRetryingClient(context)) {
      VaultSettings settings = VaultVariables.readSettings(context.environment());
      Setup setup = new Setup(ClusterLogin.openSession(context, vault), settings, context.aws());
      SetupRequest request =
          new SetupRequest(
              cluster, role, sam.resolveFile(context), sam.configEnvName, templateParameters());
      // Warn before planning, which fails if the Region in samconfig.toml is down.
      warnIfRegionDiffers(request.chooseEnvironment());
      return reviewAndApply(setup, setup.plan(request), settings);
    }
  }

  private int reviewAndApply(Setup setup, SetupPlan draft, VaultSettings settings)
      throws IOException, InterruptedException {
    SetupTexts texts = new SetupTexts(cluster, role, sam.file, settings);
    AccountDialog account = new AccountDialog(context, draft.target());
    context.print(texts.describePlan(draft, account));
    if (draft.createsOrLinksSecret() && !account.confirmAccountIfUnexpected(cluster, dryRun)) {
      return cancel();
    }

    SetupPlan plan = askAboutHeaders(askAboutNodeAddresses(draft), settings.headers());
    texts.printWarnings(context, plan);
    if (plan.changesNothing()) {
      // If the secret's CAs don't trust Vault's address, the user must add a CA certificate.
      context.print(
          plan.untrustedAddress().isPresent()
              ? "Nothing was changed, because setup never replaces a secret."
              : "Setup found nothing to create or update. Nothing was changed.");
      printNextSteps(plan.originalEnv());
      return ExitCode.SUCCESS;
    }
    if (dryRun) {
      context.print(CommandContext.DRY_RUN_MESSAGE);
      return ExitCode.SUCCESS;
    }
    if (!yes.askFinalConfirmation(context, texts.shortSummary(plan) + "\nApply these changes?")) {
      return cancel();
    }

    String arn = setup.apply(plan);
    context.print(
        plan.missingResources().contains(LoginResource.SECRET)
            ? "The new Vault credentials work. They are stored in " + arn
            : "Done. The Vault credentials are stored in " + arn);
    printNextSteps(plan.originalEnv());
    return ExitCode.SUCCESS;
  }

  private int cancel() {
    context.print("Nothing was changed.");
    return ExitCode.FAILED;
  }

  private SetupPlan askAboutNodeAddresses(SetupPlan plan) throws IOException, InterruptedException {
    if (dryRun || plan.extraNodeAddresses().isEmpty()) {
      return plan;
    }
    String question =
        "Add the node addresses of %s to the stack parameter VaultAddr? Answer no if Lambda can only reach a load balancer."
            .formatted(cluster);
    return yes.askEvenWithYes(context, question) ? plan.withExtraNodeAddresses() : plan;
  }

  /**
   * Asks before copying VAULT_HEADERS into the Secrets Manager secret. The headers may contain the
   * user's personal token for a gateway, and backups would stop when that token expires.
   */
  private SetupPlan askAboutHeaders(SetupPlan plan, GatewayHeaders headers)
      throws IOException, InterruptedException {
    if (headers.isEmpty() || plan.hasGatewayHeaders()) {
      return plan;
    }
    if (plan.missingResources().contains(LoginResource.SECRET)) {
      context.print(
          "VAULT_HEADERS adds these HTTP headers to your Vault requests: "
              + String.join(", ", headers.valuesByName().keySet()));
      if (dryRun) {
        context.print(
            "Without --dry-run, the command asks whether to copy these headers into the Secrets Manager secret.");
        return plan;
      } else if (context.askYesOrNo(
          "Copy these headers into the Secrets Manager secret of %s? Answer no if they contain a personal token, because backups stop when that token expires."
              .formatted(cluster))) {
        return plan.withGatewayHeaders();
      }
    }
    context.printStderr(
        "Warning: The function won't send the HTTP headers from your VAULT_HEADERS. If it reaches Vault through a gateway that requires them, add the key 'headers' to its Secrets Manager secret. See docs/setup/gateway.md.");
    return plan;
  }

  private void printNextSteps(SamConfigEnv configEnv) {
    String options = SamOptions.optionsToSuggest(context, configEnv);
    // The release archive includes the built function, so it needs no 'sam build'.
    String build = Files.exists(sam.file.resolveSibling("function.zip")) ? "" : "  sam build\n";
    String check = CommandRenderer.standalone().onNewLine("check") + options;
    String backup = CommandRenderer.standalone().onNewLine("backup") + options;
    // Unlike SAM, 'backup' doesn't fall back to the default environment among several clusters.
    if (configEnv.environmentName().equals(SamConfigEnv.DEFAULT_NAME)) {
      backup += " --cluster " + cluster;
    }
    context.print("\nNext:\n%s  sam deploy%s%s%s".formatted(build, options, check, backup));
  }

  private void requireValidOptions() throws InvalidInputException {
    InputProblems problems = new InputProblems();
    if (!StorageSettings.isValidClusterName(cluster) || ArgumentRedactor.looksSecret(cluster)) {
      problems.add(
          "--cluster-name",
          "must be 1 to 63 letters, digits, dots, dashes and underscores, starting with a letter or digit. Names that resemble a Vault token (hvs.XXXX) or an unseal key are rejected, to avoid exposing a secret");
    }
    if (!role.matches("(?!root$|default$)[a-z0-9]([a-z0-9_-]{0,62}[a-z0-9])?")) {
      problems.add(
          "--role-name",
          "must consist of lowercase letters, digits and dashes, and can't be root or default");
    }
    // samconfig.toml has a top-level key named version.
    if (isInvalid(sam.configEnvName, "(?!version$)[\\w-]{1,63}")) {
      problems.add("--config-env", "must consist of letters, digits and dashes");
    }
    if (isInvalid(email, "\\w[\\w.+'%=&/-]*@[\\w.-]+")) {
      problems.add("--email", "must be a single email address, such as you@example.com");
    }
    if (subnets.isPresent() != securityGroups.isPresent()
        || isInvalid(subnets, "subnet-[0-9a-f]+(,subnet-[0-9a-f]+)*+")
        || isInvalid(securityGroups, "sg-[0-9a-f]+(,sg-[0-9a-f]+)*+")) {
      problems.add(
          "--subnets and --security-groups",
          "must be used together, with IDs such as subnet-0a1b,subnet-2c3d and sg-4e5f");
    }
    problems.throwIfAny("Invalid arguments");
  }

  private static boolean isInvalid(Optional<String> option, String regex) {
    return option.isPresent() && !option.get().matches(regex);
  }

  private Map<String, String> templateParameters() {
    Map<String, String> parameters = new LinkedHashMap<>();
    email.ifPresent(value -> parameters.put("AlarmEmail", value));
    subnets.ifPresent(value -> parameters.put("SubnetIds", value));
    securityGroups.ifPresent(value -> parameters.put("SecurityGroupIds", value));
    return parameters;
  }

  private void warnIfRegionDiffers(SamConfigEnv configEnv) throws InvalidInputException {
    // In the samconfig.toml that the release ships, the secret ARN's Region is a placeholder.
    Optional<String> savedRegion =
        configEnv.isSetUp() ? configEnv.region() : configEnv.setting("region");
    if (savedRegion.isEmpty()) {
      return;
    }
    Optional<String> currentRegion = context.aws().configuredRegion(configEnv.setting("profile"));
    if (currentRegion.isPresent() && !currentRegion.equals(savedRegion)) {
      context.warn(
          "Warning: [%1$s] in %2$s is for %3$s, but your current Region is %4$s. Setup doesn't move an environment or its secret. For a new stack in %4$s, run setup with --region %4$s --config-env NEW, where NEW is an unused name."
              .formatted(
                  configEnv.environmentName(),
                  configEnv.file(),
                  savedRegion.get(),
                  currentRegion.get()));
    }
  }
}
