package vaultsnapshot.programs.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.yaml.snakeyaml.Yaml;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.cloudformation.model.Stack;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.s3.model.Bucket;
import vaultsnapshot.core.config.Version;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.SampleSamConfig;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.LambdaHost;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.LocalNode;
import vaultsnapshot.support.servers.vault.Product;

/**
 * Follows docs/setup/terraform.md with a release archive, from the first apply to destroy.
 * scripts_test.py runs this. The steps share their stacks, because each run of OpenTofu is slow.
 */
public final class TryModule {
  private static final String ARCHIVE = "vault-snapshot-" + Version.NUMBER;
  private static final String NEXT_VERSION = "99.0.0";
  private static final String CLI = ARCHIVE + "/vault-snapshot ";
  private static final String STACK = "vault-snapshot";
  private static final String OLD_STACK = "From-Packaged";

  /** What the manual recommended before the module existed. */
  private static final String OLD_RECIPE =
      """
      resource "aws_cloudformation_stack" "vault_snapshot" {
        name          = "%s"
        capabilities  = ["CAPABILITY_IAM", "CAPABILITY_AUTO_EXPAND"]
        template_body = file("%s/packaged.yaml")
        parameters = {
          ClusterName          = "staging"
          VaultAddr            = "%s"
          CredentialsSecretArn = "%s"
          AlarmEmail           = "you@example.com"
        }
      }
      """;

  private final LambdaHost host;
  private final LocalAws aws;
  private final LocalCluster vault;
  private final TerraformProject project;
  private final CloudFormationClient stacks;
  private final Page page = Page.read("docs/setup/terraform.md");
  private final Page reference = Page.read("docs/reference/terraform.md");
  private final Page upgrade = Page.read("docs/operate/upgrade.md");

  private TryModule(LambdaHost host, LocalAws aws, LocalCluster vault, TerraformProject project)
      throws IOException {
    this.host = host;
    this.aws = aws;
    this.vault = vault;
    this.project = project;
    this.stacks = aws.client(CloudFormationClient.builder());
  }

  /** The argument is the archive for this machine. */
  public static void main(String[] arguments) throws Exception {
    Path archive = Path.of(arguments[0]).toAbsolutePath();
    try (LambdaHost host = LambdaHost.start();
        LocalAws aws = LocalAws.start(host.localstackEnvironment());
        // OpenBao 2.7 has no aws auth method.
        LocalCluster vault = LocalCluster.builder().product(Product.VAULT).start();
        TerraformProject project = new TerraformProject(aws, vault)) {
      project.type("tar -xzf '%s'".formatted(archive));
      new ModuleRefusals(project, ARCHIVE).check();
      new TryModule(host, aws, vault, project).run(archive);
    }
  }

  private void run(Path archive) throws Exception {
    installFromUrl(archive);
    apply();
    JsonObject outputs =
        Json.parseObject(project.type("terraform output -json backup")).orElseThrow();
    JsonObject receipt = backUpThroughTheCreatedLogin(outputs);
    assertThat(project.type("terraform plan")).contains("No changes.");
    checkLoginAndTags(outputs);
    checkOnlyCommentsWereRemoved();

    BaoSetup.AppRole role = createOwnSecret();
    writeOldRecipe();
    upgradeWhileVaultIsSealed();
    migrateOldRecipe();
    checkStateHasNoCredential(role);
    checkNextPlan();

    destroy(outputs, receipt);
  }

  private void installFromUrl(Path archive)
      throws IOException, InterruptedException, NoSuchAlgorithmException {
    HttpServer server =
        SimpleFileServer.createFileServer(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
            archive.getParent(),
            SimpleFileServer.OutputLevel.NONE);
    server.start();
    try {
      String source =
          hcl("Pin the archive")
              .replaceFirst(
                  "https://.*?\\.tar\\.gz",
                  "http://127.0.0.1:%d/%s"
                      .formatted(server.getAddress().getPort(), archive.getFileName()));
      writeModule(source.replace("HASH", "0".repeat(64)));
      assertThat(project.type("terraform get", 1)).containsIgnoringCase("checksums did not match");
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(archive));
      writeModule(source.replace("HASH", HexFormat.of().formatHex(hash)));
      project.type("terraform init");
    } finally {
      server.stop(0);
    }
  }

  private void apply() throws IOException, InterruptedException {
    project.write("pager.tf", Page.read("docs/setup/pagers.md").section("1.").blocks("hcl"));
    project.write("replica.tf", hcl("Replicate"));
    project.type(
        "terraform fmt -check -diff -recursive %s/terraform; terraform validate; terraform apply"
            .formatted(ARCHIVE));
    connectFunctions(STACK);
  }

  /** LocalStack's STS tells Vault which role signed the login. */
  private JsonObject backUpThroughTheCreatedLogin(JsonObject outputs)
      throws IOException, InterruptedException {
    JsonObject receipt = backUp("");
    assertThat(receipt.get("bucket")).isEqualTo(outputs.get("bucket_name"));
    // The check warns, because LocalStack ignores the bucket's lifecycle rules and encryption.
    assertThat(project.type(CLI + "check", 1))
        .contains("Checking the stack " + STACK)
        .doesNotContain("sam ");
    return receipt;
  }

  private void checkLoginAndTags(JsonObject outputs) throws IOException {
    JsonObject role = vault.admin().get("auth/" + STACK + "/role/snapshot").data();
    assertThat(Json.textList(role, "bound_iam_principal_arn"))
        .containsExactly(text(outputs, "function_role_arn"));
    assertThat(Json.bool(role, "token_no_default_policy")).contains(true);
    List<String> policies = Json.textList(role, "token_policies");
    assertThat(policies).hasSize(1);
    String rules =
        text(vault.admin().get("sys/policies/acl/" + policies.getFirst()).data(), "policy");
    assertThat(Page.read("docs/setup/manual-setup.md").commands())
        .contains("<<'EOT'\n" + rules + "EOT");
    assertThat(stack(STACK).tags().toString()).contains("platform");
    assertThat(aws.secretsManager().listSecrets().secretList().getFirst().tags().toString())
        .contains("platform");
  }

  /** A line in a block scalar can look like a comment. */
  private void checkOnlyCommentsWereRemoved() throws IOException {
    String deployed = stacks.getTemplate(request -> request.stackName(STACK)).templateBody();
    assertThat(deployed).doesNotContainPattern("(?m)^ *#");
    assertThat(parse(deployed)).isEqualTo(parse(project.read(ARCHIVE + "/template.yaml")));
  }

  private static List<String> parse(String template) {
    List<String> events = new ArrayList<>();
    new Yaml()
        .parse(new StringReader(template.replaceAll("CodeUri: .*", "CodeUri: .")))
        .forEach(event -> events.add(event.toString()));
    return events;
  }

  private BaoSetup.AppRole createOwnSecret() throws IOException {
    BaoSetup.AppRole role = new BaoSetup(vault.admin()).createSnapshotAppRole("snapshot");
    JsonObject secret = Json.of("role_id", role.roleId(), "secret_id", role.secretId());
    secret.addProperty("ca_cert", project.read("vault-ca.pem"));
    aws.secretsManager()
        .createSecret(request -> request.name(OLD_STACK).secretString(secret.toString()));
    return role;
  }

  private void writeOldRecipe() throws IOException, InterruptedException {
    aws.createBucket("my-bucket");
    project.type(
        "cd %s; sam package --s3-bucket my-bucket --output-template-file packaged.yaml --config-file '%s'"
            .formatted(ARCHIVE, SampleSamConfig.FILE));
    assertThat(Files.size(project.resolve(ARCHIVE + "/packaged.yaml")))
        .as("CloudFormation's limit for template_body")
        .isLessThanOrEqualTo(51_200);
    project.write(
        "staging.tf",
        OLD_RECIPE.formatted(OLD_STACK, ARCHIVE, vault.vaultAddress(), ownSecretArn()));
  }

  /** The same run deploys the old recipe, for the next step. */
  private void upgradeWhileVaultIsSealed() throws IOException, InterruptedException {
    String id = stack(STACK).stackId();
    writeNextArchive();
    writeModule("source = \"./next/terraform\"\n");
    LocalNode node = vault.leader();
    vault.admin().post("sys/seal");

    project.type(
        "terraform init\n%s -target=aws_cloudformation_stack.vault_snapshot"
            .formatted(
                reference.section("Apply while Vault is sealed").command("terraform apply")));

    node.unseal(vault.keys());
    Waiting.until("the node is active", Duration.ofMinutes(1), node::isLeader);
    assertThat(stack(STACK).stackId()).isEqualTo(id);
    assertThat(text(backUp("--cluster production --label upgraded"), "toolVersion"))
        .isEqualTo(NEXT_VERSION);
    String packages =
        buckets().stream().filter(name -> name.contains("-package-")).findFirst().orElseThrow();
    assertThat(aws.s3().listObjectVersions(request -> request.bucket(packages)).versions())
        .as("the new package, and the old one for a rollback")
        .hasSize(2);
  }

  /** The function reports another version. The template has CRLF, and a comment above the limit. */
  private void writeNextArchive() throws IOException, InterruptedException {
    project.type("mkdir next; cp -R %1$s/terraform %1$s/function.zip next".formatted(ARCHIVE));
    try (FileSystem zip = FileSystems.newFileSystem(project.resolve("next/function.zip"))) {
      Files.writeString(zip.getPath("vaultsnapshot/core/config/version"), NEXT_VERSION);
    }
    project.write(
        "next/template.yaml",
        (project.read(ARCHIVE + "/template.yaml") + "#".repeat(51_200) + "\n")
            .replace("\n", "\r\n"));
  }

  private void migrateOldRecipe() throws IOException, InterruptedException {
    connectFunctions(OLD_STACK);
    JsonObject before = backUp("--cluster staging --label before");
    String module =
        hcl("Use your own secret")
            .replace(ARCHIVE, "next")
            .replace("\"" + STACK + "\"", "\"" + OLD_STACK + "\"")
            .replace("production", "staging")
            .replaceFirst("arn:aws:secretsmanager:[^\"]+", ownSecretArn());
    project.write(
        "staging.tf",
        (module + upgrade.section("Migrate").blocks("hcl")).replace("backup", "staging"));

    assertThat(project.type("terraform init; terraform apply")).contains(", 0 destroyed.");

    JsonObject after = backUp("--cluster staging --label after");
    assertThat(text(after, "toolVersion")).isEqualTo(NEXT_VERSION);
    assertThat(after.get("bucket")).isEqualTo(before.get("bucket"));
    assertThat(after.get("previousKey")).isEqualTo(before.get("key"));
  }

  private void checkStateHasNoCredential(BaoSetup.AppRole role) throws IOException {
    String state = project.read("terraform.tfstate");
    assertThat(state)
        .doesNotContain(role.roleId(), role.secretId(), "PRIVATE KEY")
        .doesNotContainPattern("hv[sb]\\.\\w{20}");
    assertThat(Json.objects(Json.parseObject(state).orElseThrow(), "resources"))
        .filteredOn(resource -> text(resource, "type").equals("aws_secretsmanager_secret_version"))
        .flatMap(resource -> Json.objects(resource, "instances"))
        .map(instance -> text(instance.getAsJsonObject("attributes"), "secret_string"))
        .flatMap(secret -> Json.parseObject(secret).orElseThrow().keySet())
        .containsExactlyInAnyOrder("method", "mount", "role", "sts_region", "ca_cert");
  }

  /**
   * Only plans, so that Vault never calls the default STS endpoint. Only that endpoint, the stack
   * and the role may change. {@link TryModuleChanges} applies such changes.
   */
  private void checkNextPlan() throws IOException, InterruptedException {
    project.write(
        "main.tf",
        project
            .read("main.tf")
            .replaceFirst("sts_endpoint = .*", "")
            .replaceFirst("AlarmEmail = .*", "AlarmEmail = \"\""));
    assertThat(project.type("terraform plan"))
        .contains(
            "-> \"https://sts.eu-central-1.amazonaws.com\"",
            "Plan: 0 to add, 3 to change, 0 to destroy.")
        .containsPattern("- \"AlarmEmail\" .* -> null")
        .doesNotContainPattern("~ (bucket_name|kms_key_arn|function_name|function_role_arn) ");
  }

  private void destroy(JsonObject outputs, JsonObject receipt)
      throws IOException, InterruptedException {
    project.type("terraform apply -destroy");

    assertThat(project.type(CLI + "status", 1)).contains("No backup stack was found");
    assertThat(vault.admin().get("sys/auth").data().keySet()).containsOnly("token/", "approle/");
    assertThat(vault.admin().list("sys/policies/acl")).noneMatch(name -> name.startsWith(STACK));
    assertThat(buckets()).noneMatch(name -> name.contains("-package-"));
    assertThat(aws.secretsManager().listSecrets().secretList())
        .singleElement()
        .matches(secret -> secret.name().equals(OLD_STACK));
    project.type(CLI + "verify s3://" + text(receipt, "bucket") + "/" + text(receipt, "key"));
    try (KmsClient kms = aws.client(KmsClient.builder())) {
      String key = text(outputs, "kms_key_arn");
      assertThat(kms.describeKey(request -> request.keyId(key)).keyMetadata().enabled()).isTrue();
    }
  }

  /** Writes the page's first example, with unset and sensitive values, and an unknown topic. */
  private void writeModule(String source) throws IOException {
    String settings =
        "tags = { team = \"platform\", owner = null }\nsts_endpoint = \"http://127.0.0.1:%d\"\n"
            .formatted(aws.endpoint().getPort());
    project.write(
        "main.tf",
        hcl("1.")
            .replaceFirst("source = .*\n", source + settings)
            .replace("{ ca_cert", "{ tls_server_name = null, ca_cert")
            .replaceFirst(
                "AlarmEmail .*",
                """
                AlarmEmail = "you@example.com"
                AlarmTopicArn = aws_sns_topic.pager.arn
                MaxAgeHours = sensitive(4)
                CredentialsSecretArn = null
                RetentionDays = null
                SubnetIds = join(",", [])
                """));
  }

  private String hcl(String heading) {
    return page.section(heading)
        .blocks("hcl")
        .replace("VERSION", Version.NUMBER)
        .replace("https://vault.example.com:8200", vault.vaultAddress());
  }

  private JsonObject backUp(String options) throws IOException, InterruptedException {
    project.type(CLI + "backup --json " + options + " > receipt.json");
    JsonObject receipt = Json.parseObject(project.read("receipt.json")).orElseThrow();
    assertThat(text(receipt, "status")).isEqualTo("stored");
    return receipt;
  }

  private void connectFunctions(String stack) {
    stacks.describeStackResources(request -> request.stackName(stack)).stackResources().stream()
        .filter(resource -> resource.resourceType().equals("AWS::Lambda::Function"))
        .forEach(
            function -> host.connect(function.physicalResourceId(), options -> options.using(aws)));
  }

  private Stack stack(String name) {
    return stacks.describeStacks(request -> request.stackName(name)).stacks().getFirst();
  }

  private String ownSecretArn() {
    return aws.secretsManager().describeSecret(request -> request.secretId(OLD_STACK)).arn();
  }

  private List<String> buckets() {
    return aws.s3().listBuckets().buckets().stream().map(Bucket::name).toList();
  }

  private static String text(JsonObject object, String key) {
    return Json.text(object, key).orElseThrow();
  }
}
