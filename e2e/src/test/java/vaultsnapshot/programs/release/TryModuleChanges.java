package vaultsnapshot.programs.release;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.assertj.core.api.AutoCloseableSoftAssertions;
import org.assertj.core.api.SoftAssertions;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.Output;
import software.amazon.awssdk.services.cloudformation.model.Parameter;
import software.amazon.awssdk.services.cloudformation.model.Stack;
import software.amazon.awssdk.services.lambda.LambdaClient;
import vaultsnapshot.core.config.Version;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.LambdaHost;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Checks that after each successful apply, the stack is what the configuration says. The steps
 * change one stack. tools/try-module runs this.
 */
public final class TryModuleChanges {
  private static final String ARCHIVE = "vault-snapshot-" + Version.NUMBER;
  private static final String STACK = "vault-snapshot";
  private static final String ADMINISTRATOR = "arn:aws:iam::000000000000:role/administrator";
  private static final String NOTHING_DESTROYED = ", 0 destroyed.";

  private static final String CONFIGURATION =
      """
      module "backup" {
        source     = "./%s/terraform"
        name       = "vault-snapshot"
        parameters = {
          %s
        }
      }

      resource "terraform_data" "users_own" {
        triggers_replace = [module.backup.bucket_name, module.backup.function_name, module.backup.function_role_arn]
      }

      output "kms_key_arn" {
        value = coalesce(module.backup.kms_key_arn, "none")
      }
      """;

  private final LocalAws aws;
  private final LocalCluster vault;
  private final TerraformProject project;
  private final SoftAssertions softly;
  private final CloudFormationClient stacks;
  private final Map<String, String> parameters = new LinkedHashMap<>();

  private TryModuleChanges(
      LocalAws aws, LocalCluster vault, TerraformProject project, SoftAssertions softly) {
    this.aws = aws;
    this.vault = vault;
    this.project = project;
    this.softly = softly;
    this.stacks = aws.client(CloudFormationClient.builder());
  }

  /** The argument is the archive for this machine. */
  public static void main(String[] arguments) throws Exception {
    try (LambdaHost host = LambdaHost.start();
        LocalAws aws = LocalAws.start(host.localstackEnvironment());
        LocalCluster vault = LocalCluster.builder().product(Product.VAULT).start();
        TerraformProject project = new TerraformProject(aws, vault);
        AutoCloseableSoftAssertions softly = new AutoCloseableSoftAssertions()) {
      project.type("tar -xzf '%s'".formatted(Path.of(arguments[0]).toAbsolutePath()));
      TryModuleChanges steps = new TryModuleChanges(aws, vault, project, softly);
      steps.deploy();
      steps.documentedStepsReplaceNothing();
      steps.emptiedParameterApplies();
      steps.failedUpdateIsRepeated();
      steps.failedUploadIsRepeated();
      steps.manualRepairsFailedRemoval();
      steps.outputFollowsItsParameter();
      steps.staleOutputFails();
    }
  }

  private void deploy() throws IOException, InterruptedException {
    set("ClusterName", "production");
    set("VaultAddr", vault.vaultAddress());
    set("AlarmEmail", "you@example.com");
    set("Schedule", "none");
    // LocalStack can't change the encryption of the stack's own bucket in place.
    aws.createBucket("first");
    set("ExistingBucketName", "first");
    set("EncryptionKey", "sse-s3");
    set("AdministratorArns", ADMINISTRATOR);
    project.type("terraform init; terraform apply");
  }

  private void documentedStepsReplaceNothing() throws IOException, InterruptedException {
    set("MaxAgeHours", "4");
    String commands =
        Page.read("docs/reference/terraform.md").section("Unknown outputs").commands();

    String output = project.type(commands);

    softly
        .assertThat(output)
        .contains(NOTHING_DESTROYED, "No changes.")
        .doesNotContain("be replaced");
  }

  private void emptiedParameterApplies() throws IOException, InterruptedException {
    set("AdministratorArns", "");

    String output = project.type("terraform apply");

    softly.assertThat(deployed("AdministratorArns")).as("the emptied parameter").isEmpty();
    softly.assertThat(output).as("the user's own resource").contains(NOTHING_DESTROYED);
  }

  private void failedUpdateIsRepeated() throws IOException, InterruptedException {
    remove("Schedule");
    applyWhileDenied("CLOUDFORMATION", "updating CloudFormation Stack");

    project.type("terraform apply");

    softly.assertThat(deployed("Schedule")).as("the removed parameter").isEqualTo("rate(1 hour)");
  }

  private void failedUploadIsRepeated() throws IOException, InterruptedException {
    Path code = project.resolve(ARCHIVE + "/function.zip");
    try (FileSystem zip = FileSystems.newFileSystem(code)) {
      Files.writeString(zip.getPath("added"), "by the next version");
    }
    applyWhileDenied("S3", "uploading S3 Object");

    String output = project.type("terraform apply");

    String function = output("SnapshotFunction");
    try (LambdaClient lambda = aws.client(LambdaClient.builder())) {
      softly
          .assertThat(
              lambda.getFunctionConfiguration(request -> request.functionName(function)).codeSize())
          .as("the size of the deployed code")
          .isEqualTo(Files.size(code));
    }
    softly.assertThat(output).as("the user's own resource").contains(NOTHING_DESTROYED);
  }

  /** Follows "After a failed update" in the module's reference. */
  private void manualRepairsFailedRemoval() throws IOException, InterruptedException {
    set("AdministratorArns", ADMINISTRATOR);
    project.type("terraform apply");
    remove("AdministratorArns");
    applyWhileDenied("CLOUDFORMATION", "updating CloudFormation Stack");

    set("AdministratorArns", ADMINISTRATOR);
    project.type("terraform apply");
    remove("AdministratorArns");
    project.type("terraform apply");

    softly.assertThat(deployed("AdministratorArns")).as("the removed parameter").isEmpty();
  }

  /** The new value is unknown in the plan, which makes all of the stack's parameters unknown. */
  private void outputFollowsItsParameter() throws IOException, InterruptedException {
    softly.assertThat(project.type("terraform output kms_key_arn")).contains("none");
    String key = aws.kmsKey("snapshots");
    project.write(
        "key.tf", "resource \"terraform_data\" \"key\" { input = \"%s\" }\n".formatted(key));
    set("EncryptionKey", "${terraform_data.key.output}");

    String output = project.type("terraform apply");

    softly.assertThat(deployed("EncryptionKey")).isEqualTo(key);
    softly
        .assertThat(output)
        .contains("kms_key_arn = \"%s\"".formatted(key))
        .doesNotContain("users_own must be");

    aws.createBucket("second");
    set("ExistingBucketName", "second");
    softly.assertThat(project.type("terraform apply")).contains("users_own must be replaced");
  }

  /** The output changes as it would if a new template replaced the function's role. */
  private void staleOutputFails() throws IOException, InterruptedException {
    String template = ARCHIVE + "/template.yaml";
    project.write(
        template,
        project
            .read(template)
            .replace("Value: !GetAtt SnapshotRole.Arn", "Value: !GetAtt AuditRole.Arn"));
    String option = "-replace='MODULE.terraform_data.output[\"function_role_arn\"]'";

    softly.assertThat(project.type("terraform apply", 1)).contains(option);
    softly
        .assertThat(
            Json.textList(
                vault.admin().get("auth/" + STACK + "/role/snapshot").data(),
                "bound_iam_principal_arn"))
        .containsExactly(output("FunctionRoleArn"));
    softly
        .assertThat(project.type("terraform apply " + option.replace("MODULE", "module.backup")))
        .contains("users_own must be replaced");
  }

  /** A saved plan reads nothing again, so only the write fails. */
  private void applyWhileDenied(String service, String error)
      throws IOException, InterruptedException {
    HttpServer denying =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    denying.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(403, -1);
          }
        });
    denying.start();
    try {
      String commands =
          """
          terraform plan -out=saved
          export AWS_ENDPOINT_URL_%s=http://127.0.0.1:%d
          terraform apply saved
          """
              .formatted(service, denying.getAddress().getPort());
      softly.assertThat(project.type(commands, 1)).contains(error);
    } finally {
      denying.stop(0);
    }
  }

  private void set(String parameter, String value) throws IOException {
    parameters.put(parameter, value);
    write();
  }

  private void remove(String parameter) throws IOException {
    parameters.remove(parameter);
    write();
  }

  private void write() throws IOException {
    String lines =
        parameters.entrySet().stream()
            .map(entry -> "%s = \"%s\"".formatted(entry.getKey(), entry.getValue()))
            .collect(Collectors.joining("\n"));
    project.write("main.tf", CONFIGURATION.formatted(ARCHIVE, lines));
  }

  private String deployed(String name) {
    return stack().parameters().stream()
        .filter(parameter -> parameter.parameterKey().equals(name))
        .map(Parameter::parameterValue)
        .findFirst()
        .orElseThrow();
  }

  private String output(String name) {
    return stack().outputs().stream()
        .filter(output -> output.outputKey().equals(name))
        .map(Output::outputValue)
        .findFirst()
        .orElseThrow();
  }

  private Stack stack() {
    return stacks.describeStacks(request -> request.stackName(STACK)).stacks().getFirst();
  }
}
