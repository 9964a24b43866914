package vaultsnapshot.programs.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import software.amazon.awssdk.services.lambda.LambdaClient;
import vaultsnapshot.core.config.Version;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.LambdaHost;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Deploys two stacks with one Vault provider, and follows the manual from that mistake to its
 * example for several clusters. tools/try-module runs this.
 */
record TrySeveralClusters(
    LocalAws aws, LocalCluster production, LocalCluster staging, TerraformProject project) {
  private static final String ARCHIVE = "vault-snapshot-" + Version.NUMBER;
  private static final String STAGING = "vault-snapshot-staging";
  private static final String PRODUCTION = "vault-snapshot-production";

  private static final String MISTAKE =
      """
      module "backup" {
        for_each = {
          production = "https://vault.example.com:8200"
          staging    = "https://vault.staging.example.com:8200"
        }
        source          = "./vault-snapshot-VERSION/terraform"
        name            = "vault-snapshot-${each.key}"
        parameters      = { ClusterName = each.key, VaultAddr = each.value, AlarmEmail = "you@example.com" }
        secret_settings = { ca_cert = file("vault-ca.pem") }
      }
      """;

  /** The argument is the archive for this machine. */
  public static void main(String[] arguments) throws Exception {
    try (LambdaHost host = LambdaHost.start();
        LocalAws aws = LocalAws.start(host.localstackEnvironment());
        LocalCluster production = LocalCluster.builder().product(Product.VAULT).start();
        LocalCluster staging = LocalCluster.builder().product(Product.VAULT).start();
        TerraformProject project = new TerraformProject(aws, production)) {
      project.type("tar -xzf '%s'".formatted(Path.of(arguments[0]).toAbsolutePath()));
      staging.ca().writePem(project.resolve("staging-ca.pem"));
      project.type("cat staging-ca.pem >> vault-ca.pem");
      TrySeveralClusters steps = new TrySeveralClusters(aws, production, staging, project);
      steps.shareOneProvider();
      steps.followTheManual();
      steps.checkBackups(host);
    }
  }

  private void shareOneProvider() throws IOException, InterruptedException {
    project.setVariable("VAULT_TOKEN", production.keys().rootToken());
    write(MISTAKE);
    // LocalStack's SAM transform changes an environment variable, so two at once can fail.
    project.type("terraform init; terraform apply -parallelism=1");
    assertThat(production.admin().get("sys/auth").data().keySet()).contains(STAGING + "/");
  }

  private void followTheManual() throws IOException, InterruptedException {
    Page removal = Page.read("docs/reference/terraform.md").section("Remove a stray login");
    project.type(removal.commands());
    write(
        Page.read("docs/setup/terraform.md").section("Back up several clusters").blocks("hcl")
            + removal.blocks("hcl"));
    project.setVariable("VAULT_TOKEN", "");
    project.setVariable(
        "TF_VAR_vault_tokens",
        Json.of(
                "production", TerraformProject.limitedToken(production, PRODUCTION),
                "staging", TerraformProject.limitedToken(staging, STAGING))
            .toString());

    assertThat(project.type("terraform init; terraform apply"))
        .doesNotContainPattern("\\.aws_\\S+: Destroying");

    assertThat(production.admin().get("sys/auth").data().keySet())
        .containsOnly("token/", PRODUCTION + "/");
    assertThat(production.admin().list("sys/policies/acl"))
        .noneMatch(name -> name.startsWith(STAGING));
    assertThat(staging.admin().get("sys/auth").data().keySet())
        .containsOnly("token/", STAGING + "/");
    assertThat(project.read("terraform.tfstate")).doesNotContainPattern("hv[sb]\\.\\w{20}");
  }

  private void checkBackups(LambdaHost host) throws IOException, InterruptedException {
    try (LambdaClient lambda = aws.client(LambdaClient.builder())) {
      lambda
          .listFunctions()
          .functions()
          .forEach(
              function -> host.connect(function.functionName(), options -> options.using(aws)));
    }
    for (String cluster : List.of("production", "staging")) {
      assertThat(project.type(ARCHIVE + "/vault-snapshot backup --cluster " + cluster))
          .contains("stored s3://");
    }
  }

  private void write(String configuration) throws IOException {
    String sts = "sts_endpoint = \"http://127.0.0.1:%d\"\n".formatted(aws.endpoint().getPort());
    project.write(
        "main.tf",
        configuration
            .replace("VERSION", Version.NUMBER)
            .replace("secret_settings", sts + "secret_settings")
            .replace("https://vault.example.com:8200", production.vaultAddress())
            .replace("https://vault.staging.example.com:8200", staging.vaultAddress()));
  }
}
