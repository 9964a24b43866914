package vaultsnapshot.cli.stack;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
import vaultsnapshot.cli.plan.text.ShortPathList;
import vaultsnapshot.cli.terminal.SecretsInArguments;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.config.GatewayHeaders;
import vaultsnapshot.core.config.StorageSettings;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.stack.samconfig.SamEnvironment;
import vaultsnapshot.stack.setup.NetworkKind;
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
  private Optional<String> groups = Optional.empty();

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
    Map<String, String> parameters = parseTemplateParameters();
    try (VaultClient vault = ClusterLogin.connectWithRetries(context)) {
      VaultSettings settings = VaultVariables.settings(context.environment());
      Setup setup = new Setup(ClusterLogin.logIn(context, vault), settings, context.aws());
      SetupRequest request =
          new SetupRequest(cluster, role, sam.configFile(context), sam.environment, parameters);
      // Warn before planning, which fails if the environment's Region is down.
      warnIfRegionDiffers(request.readEnvironment());
      SetupPlan plan = setup.plan(request);
      AccountDialog accountDialog = new AccountDialog(context, plan.target());
      context.print(describePlan(plan, accountDialog, settings));
      if (plan.tiesClusterToAccount()
          && !accountDialog.confirmAccountIfUnexpected(cluster, dryRun)) {
        context.print("Nothing was changed.");
        return ExitCode.FAILED;
      }
      if (!dryRun
          && !plan.optionalNodeAddresses().isEmpty()
          && yes.askOptionalQuestion(
              context,
              "Add the node addresses of %s to the stack parameter VaultAddr? Answer no if Lambda can only reach a load balancer."
                  .formatted(cluster))) {
        plan = plan.withNodeAddresses();
      }
      plan = askAboutHeaders(plan, settings.headers());
      printPlanWarnings(plan, settings);
      if (plan.changesNothing()) {
        context.print(
            plan.unverifiedAddress().isPresent()
                ? "Nothing was changed, because setup never replaces a secret."
                : "Setup found nothing to create or update. Nothing was changed.");
      } else if (dryRun) {
        context.print(CommandContext.DRY_RUN_MESSAGE);
        return ExitCode.SUCCESS;
      } else if (yes.askFinalConfirmation(
          context, shortSummary(plan, settings) + "\nApply these changes?")) {
        String arn = setup.apply(plan);
        context.print(
            (plan.missingParts().contains(LoginResource.SECRET)
                    ? "The new Vault credentials work. They are stored in "
                    : "Done. The Vault credentials are stored in ")
                + arn);
      } else {
        context.print("Nothing was changed.");
        return ExitCode.FAILED;
      }
      String options = SamOptions.optionsToSuggest(context, plan.environment());
      // The release archive includes the built function, so it needs no 'sam build'.
      String buildCommandLine =
          Files.exists(sam.file.resolveSibling("function.zip")) ? "" : "  sam build\n";
      context.print(
          "\nNext:\n%s  sam deploy%s%s%s"
              .formatted(
                  buildCommandLine,
                  options,
                  CommandRenderer.withoutInheritedSettings().line("check") + options,
                  CommandRenderer.withoutInheritedSettings().line("backup")
                      + backupOptions(plan.environment())));
      return ExitCode.SUCCESS;
    }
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
    if (plan.missingParts().contains(LoginResource.SECRET)) {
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
    context.inform(
        "Warning: The function won't send the HTTP headers from your VAULT_HEADERS. If it reaches Vault through a gateway that requires them, add the key 'headers' to its Secrets Manager secret. See docs/setup/gateway.md.");
    return plan;
  }

  /**
   * Returns the options for the suggested {@code backup} command. Adds {@code --cluster} for SAM's
   * default environment, because unlike SAM, {@code backup} doesn't fall back to that environment
   * if there are several clusters.
   */
  private String backupOptions(SamEnvironment environment) {
    String options = SamOptions.optionsToSuggest(context, environment);
    return environment.environmentName().equals(SamEnvironment.DEFAULT_NAME)
        ? options + " --cluster " + cluster
        : options;
  }

  /** Validates the options, and returns the CloudFormation template parameters that they set. */
  private Map<String, String> parseTemplateParameters() throws InvalidInputException {
    InputProblems problems = new InputProblems();
    if (!StorageSettings.isValidClusterName(cluster) || SecretsInArguments.hasSecret(cluster)) {
      problems.add(
          "--cluster-name",
          "must be 1 to 63 letters, digits, dots, dashes and underscores, starting with a letter or digit. Names that resemble a Vault token (hvs.XXXX) or an unseal key are rejected, to avoid exposing a secret");
    }
    if (!role.matches("(?!root$|default$)[a-z0-9]([a-z0-9_-]{0,62}[a-z0-9])?")) {
      problems.add(
          "--role-name",
          "must consist of lowercase letters, digits and dashes, and can't be root or default");
    }
    if (!sam.environment.orElse("default").matches("(?!version$)[\\w-]{1,63}")) {
      problems.add("--config-env", "must consist of letters, digits and dashes");
    }
    if (!email.orElse("a@b").matches("\\w[\\w.+'%=&/-]*@[\\w.-]+")) {
      problems.add("--email", "must be a single email address, such as you@example.com");
    }
    if (subnets.isPresent() != groups.isPresent()
        || !subnets.orElse("subnet-0").matches("subnet-[0-9a-f]+(,subnet-[0-9a-f]+)*+")
        || !groups.orElse("sg-0").matches("sg-[0-9a-f]+(,sg-[0-9a-f]+)*+")) {
      problems.add(
          "--subnets and --security-groups",
          "must be used together, with IDs such as subnet-0a1b,subnet-2c3d and sg-4e5f");
    }
    problems.throwIfAny("Invalid arguments");
    Map<String, String> parameters = new LinkedHashMap<>();
    email.ifPresent(value -> parameters.put("AlarmEmail", value));
    subnets.ifPresent(value -> parameters.put("SubnetIds", value));
    groups.ifPresent(value -> parameters.put("SecurityGroupIds", value));
    return parameters;
  }

  private String describePlan(SetupPlan plan, AccountDialog accountDialog, VaultSettings vault)
      throws InvalidInputException {
    TextTable table = new TextTable();
    for (LoginResource part : LoginResource.values()) {
      table.addRow(
          plan.missingParts().contains(part) ? "create" : "keep",
          switch (part) {
            case POLICY -> "the policy '%s', which only allows taking snapshots".formatted(role);
            case AUTH_METHOD -> "the auth method approle/";
            case ROLE -> "the AppRole '%s'".formatted(role);
            case SECRET ->
                "the Secrets Manager secret "
                    + plan.secretArn()
                        .orElse(
                            plan.stackName()
                                + ", containing new AppRole credentials"
                                + (vault.caCertificates().isEmpty() ? "" : ", your CA certificate")
                                + vault
                                    .tlsServerName()
                                    .map(", the TLS server name "::concat)
                                    .orElse(""));
          });
    }
    if (!plan.changedParameters().containsKey("VaultAddr")) {
      table.addRow(
          "keep", "VaultAddr=" + plan.environment().parameters().getOrDefault("VaultAddr", ""));
    }
    plan.changedParameters().forEach((name, value) -> table.addRow("set", name + "=" + value));
    if (plan.secretArn().isEmpty()) {
      table.addRow("set", "CredentialsSecretArn to the new secret");
      plan.target()
          .tags()
          .forEach((key, value) -> table.addRow("tag", "the new secret with " + key + "=" + value));
    }
    accountDialog.addInheritedSettings(table);
    return "Cluster  %s at %s\nAccount  %s\nStack    %s in %s, [%s] in %s\n\n%s%s"
        .formatted(
            cluster,
            SetupPlan.joinAddresses(vault.addresses()),
            accountDialog.accountId(),
            plan.stackName(),
            plan.account().region()
                + plan.account().profile().map(" with the AWS profile "::concat).orElse(""),
            plan.environment().environmentName(),
            sam.file,
            table.text().indent(2),
            plan.optionalNodeAddresses().isEmpty()
                ? ""
                : "\nOptional: the function can also reach the nodes directly if you add their addresses to VaultAddr: "
                    + SetupPlan.joinAddresses(plan.optionalNodeAddresses()));
  }

  /** Repeats the essentials, because questions and warnings can push the plan off the screen. */
  private String shortSummary(SetupPlan plan, VaultSettings vault) {
    List<String> createdItems = new ArrayList<>();
    for (LoginResource part : LoginResource.values()) {
      if (plan.missingParts().contains(part)) {
        createdItems.add(
            switch (part) {
              case POLICY -> "sys/policies/acl/" + role;
              case AUTH_METHOD -> "auth/approle/";
              case ROLE -> "auth/approle/role/" + role;
              case SECRET -> "a secret ID of the AppRole '%s'".formatted(role);
            });
      }
    }

    String text =
        "In short: this sets up the backups of %s (%s). No downtime.\n%s"
            .formatted(
                cluster,
                vault.addresses().getFirst(),
                ShortPathList.line("Creates in Vault", createdItems));
    return text.strip();
  }

  private void warnIfRegionDiffers(SamEnvironment environment) throws InvalidInputException {
    // The Region in the sample's secret ARN is only a placeholder.
    Optional<String> savedRegion =
        environment.isSetUp() ? environment.region() : environment.setting("region");
    if (savedRegion.isEmpty()) {
      return;
    }
    Optional<String> currentRegion = context.aws().explicitRegion(environment.setting("profile"));
    if (currentRegion.isPresent() && !currentRegion.equals(savedRegion)) {
      context.warn(
          "Warning: [%1$s] in %2$s is for %3$s, but your current Region is %4$s. Setup doesn't move an environment or its secret. For a new stack in %4$s, run setup with --region %4$s --config-env NEW, where NEW is an unused name."
              .formatted(
                  environment.environmentName(),
                  environment.file(),
                  savedRegion.get(),
                  currentRegion.get()));
    }
  }

  private void printPlanWarnings(SetupPlan plan, VaultSettings vault) {
    Map<NetworkKind, URI> networks = new TreeMap<>();
    plan.addresses().forEach(address -> networks.putIfAbsent(NetworkKind.of(address), address));
    networks.forEach((network, address) -> {
      String advice =
          switch (network) {
            case PUBLIC -> "";
            case PRIVATE ->
                plan.hasSubnets()
                    ? ""
                    : "is private, so the function needs subnets in your VPC to reach it. Run this command again with --subnets and --security-groups.";
            case THIS_MACHINE ->
                "is this machine, which Lambda can't reach. Before you deploy, set VaultAddr in "
                    + sam.file
                    + " to an address that Lambda can reach.";
            case ONLY_IPV6 ->
                "is IPv6-only, but the function only supports IPv4. Correct VaultAddr in "
                    + sam.file
                    + ".";
          };
      if (!advice.isEmpty()) {
        context.inform("Warning: " + address + " " + advice);
      }
    });
    plan.addressesOfOtherEnvironments().entrySet().stream()
        .findFirst()
        .ifPresent(sharedAddress ->
            context.inform(
                "Warning: %s is also the address of [%s], another environment in your SAM configuration, so two stacks would back up the same cluster. Check VAULT_ADDR and --cluster-name."
                    .formatted(sharedAddress.getKey(), sharedAddress.getValue())));
    plan.unverifiedAddress()
        .ifPresent(address ->
            context.inform(
                "Warning: The Secrets Manager secret has no ca_cert that verifies the certificate of %s. Backups fail if the function gets the same certificate. Follow \"Update the CA certificate\" in docs/setup/login.md."
                    .formatted(address)));
    vault
        .ignoredSettings()
        .describeSkippedCaCertificates()
        .ifPresent(skippedCasMessage ->
            context.inform(
                "Warning: " + skippedCasMessage + ". Setup doesn't store them for the function."));
    if (vault.clientCertificate().isPresent()
        && plan.missingParts().contains(LoginResource.SECRET)) {
      context.inform(
          "Warning: Your client certificate isn't copied to the Secrets Manager secret. If Vault requires one, add client_cert and client_key to the secret.");
    }
  }
}
