package vaultsnapshot.cli.stack;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.plan.text.ShortPathList;
import vaultsnapshot.cli.terminal.TextTable;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.InvalidInputException;
import vaultsnapshot.stack.setup.NetworkKind;
import vaultsnapshot.stack.setup.SetupPlan;
import vaultsnapshot.stack.setup.SetupPlan.LoginResource;

/** The plan, summary and warnings that {@code setup} prints. */
record SetupTexts(String cluster, String role, Path samFile, VaultSettings vault) {
  String describePlan(SetupPlan plan, AccountDialog accountDialog) throws InvalidInputException {
    TextTable table = new TextTable();
    for (LoginResource part : LoginResource.values()) {
      table.addRow(
          plan.missingResources().contains(part) ? "create" : "keep",
          switch (part) {
            case POLICY -> "the policy '%s', which only allows taking snapshots".formatted(role);
            case AUTH_METHOD -> "the auth method approle/";
            case ROLE -> "the AppRole '%s'".formatted(role);
            case SECRET ->
                "the Secrets Manager secret " + plan.secretArn().orElse(describeNewSecret(plan));
          });
    }
    if (!plan.changedParameters().containsKey("VaultAddr")) {
      table.addRow(
          "keep", "VaultAddr=" + plan.originalEnv().parameters().getOrDefault("VaultAddr", ""));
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
            plan.aws().region()
                + plan.aws().profile().map(" with the AWS profile "::concat).orElse(""),
            plan.originalEnv().environmentName(),
            samFile,
            table.text().indent(2),
            plan.extraNodeAddresses().isEmpty()
                ? ""
                : "\nOptional: the function can also reach the nodes directly if you add their addresses to VaultAddr: "
                    + SetupPlan.joinAddresses(plan.extraNodeAddresses()));
  }

  private String describeNewSecret(SetupPlan plan) {
    return plan.stackName()
        + ", containing new AppRole credentials"
        + (vault.caCertificates().isEmpty() ? "" : ", your CA certificate")
        + vault.tlsServerName().map(name -> ", the TLS server name " + name).orElse("");
  }

  /** Repeats the essentials, because questions and warnings can push the plan off the screen. */
  String shortSummary(SetupPlan plan) {
    List<String> createdItems = new ArrayList<>();
    for (LoginResource part : LoginResource.values()) {
      if (plan.missingResources().contains(part)) {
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

  void printWarnings(CommandContext context, SetupPlan plan) {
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
                    + samFile
                    + " to an address that Lambda can reach.";
            case ONLY_IPV6 ->
                "is IPv6-only, but the function only supports IPv4. Correct VaultAddr in "
                    + samFile
                    + ".";
          };
      if (!advice.isEmpty()) {
        context.printStderr("Warning: " + address + " " + advice);
      }
    });
    plan.otherEnvsByAddress().entrySet().stream()
        .findFirst()
        .ifPresent(sharedAddress ->
            context.printStderr(
                "Warning: %s is also the address of [%s], another environment in your SAM configuration, so two stacks would back up the same cluster. Check VAULT_ADDR and --cluster-name."
                    .formatted(sharedAddress.getKey(), sharedAddress.getValue())));
    plan.untrustedAddress()
        .ifPresent(address ->
            context.printStderr(
                "Warning: The Secrets Manager secret has no ca_cert that verifies the certificate of %s. Backups fail if the function gets the same certificate. Follow \"Update the CA certificate\" in docs/setup/login.md."
                    .formatted(address)));
    vault
        .ignoredSettings()
        .describeSkippedCas()
        .ifPresent(skippedCasMessage ->
            context.printStderr(
                "Warning: " + skippedCasMessage + ". Setup doesn't store them for the function."));
    if (vault.clientCertificate().isPresent()
        && plan.missingResources().contains(LoginResource.SECRET)) {
      context.printStderr(
          "Warning: Your client certificate isn't copied to the Secrets Manager secret. If Vault requires one, add client_cert and client_key to the secret.");
    }
  }
}
