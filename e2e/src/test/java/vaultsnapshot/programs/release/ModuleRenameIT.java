package vaultsnapshot.programs.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/** Applies only the module's Vault resources, because its stack takes minutes to deploy. */
final class ModuleRenameIT {
  private static final String INPUTS =
      """
      variable "name" {}
      variable "sts_endpoint" { default = "https://127.0.0.1" }
      locals {
        login_count = 1
        region      = "eu-central-1"
        vault_role  = "snapshot"
      }
      """;

  @Test
  void manualsPolicyAllowsAnUpgradeAndARename() throws Exception {
    try (LocalCluster vault = LocalCluster.builder().product(Product.VAULT).start();
        TerraformProject project = new TerraformProject(LocalAws.shared(), vault)) {
      // Up to version 0.11, the module didn't have this setting.
      project.write("main.tf", vaultResources().replace("disable_remount = true", ""));
      project.type("terraform init; terraform apply -var name=vault-snapshot");
      project.write("main.tf", vaultResources());
      assertThat(project.type("terraform apply -var name=vault-snapshot")).contains(" 0 destroyed");

      project.setVariable(
          "VAULT_TOKEN", TerraformProject.limitedToken(vault, "vault-snapshot", "renamed"));
      project.type("terraform apply -var name=renamed");

      assertThat(vault.admin().get("auth/renamed/role/snapshot").data().toString())
          .contains("role/function", "renamed-auth_aws_");
      assertThat(vault.admin().get("sys/auth").data().keySet()).doesNotContain("vault-snapshot/");
    }
  }

  private static String vaultResources() throws IOException {
    String login = Files.readString(Repository.file("terraform/login.tf"));
    return INPUTS
        + login
            .substring(login.indexOf("resource \"vault_"))
            .replace("${data.aws_partition.current.dns_suffix}", "invalid")
            .replace(
                "aws_cloudformation_stack.this.outputs.FunctionRoleArn",
                "\"arn:aws:iam::123456789012:role/function\"");
  }
}
