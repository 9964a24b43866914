package vaultsnapshot.cli.stack;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.cloudformation.CloudFormationClient;
import software.amazon.awssdk.services.secretsmanager.SecretsManagerClient;
import vaultsnapshot.cli.context.CommandContext;
import vaultsnapshot.cli.context.ExitCode;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.SampleSamConfig;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.CommandRunner;
import vaultsnapshot.support.commands.TestCommandLine;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.fakes.SharedCertificates;
import vaultsnapshot.support.manual.InstallGuide;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.LocalCa;
import vaultsnapshot.support.servers.Waiting;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoApi;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.shell.Shell;
import vaultsnapshot.support.shell.Terminal;

@Tag("both-products")
final class SetupIT {
  private static final String ENDPOINT = "aws.endpointUrlSecretsManager";
  private static final String POLICY = "sys/policies/acl/snapshot";
  private static final String ROLE = "auth/approle/role/snapshot";
  private static final List<String> YES = List.of("y", "y");

  @AutoClose private static LocalCluster cluster;
  private static BaoApi admin;
  private static SecretsManagerClient secrets;

  @TempDir private Path folder;
  private final String stack = "stack-" + UUID.randomUUID();
  private final Map<String, String> variables = new HashMap<>();
  private Path file;
  private TestCommandLine cli;

  @BeforeAll
  static void start() {
    cluster = LocalCluster.start(1);
    admin = cluster.admin();
    secrets = LocalAws.shared().secretsManager();
    // Its class points this JVM's SDK to LocalStack.
    new CommandRunner(Map.of()).run("--version");
    System.setProperty(ENDPOINT, LocalAws.shared().endpoint().toString());
  }

  @BeforeEach
  void reset() throws IOException {
    admin.delete("sys/auth/approle");
    admin.delete(POLICY);
    String sample = Files.readString(SampleSamConfig.FILE);
    file =
        Files.writeString(
            folder.resolve("samconfig.toml"),
            sample.replace("stack_name = \"vault-snapshot", "stack_name = \"" + stack));
    // Like a load balancer, this isn't the node's own address.
    variables.put("VAULT_ADDR", cluster.vaultAddress().replace("127.0.0.1", "localhost"));
    variables.put("VAULT_CACERT", cluster.ca().writePem(folder.resolve("ca.pem")).toString());
    variables.put("VAULT_TLS_SERVER_NAME", "localhost");
    variables.put("VAULT_TOKEN", cluster.keys().rootToken());
    cli = new TestCommandLine(variables);
  }

  @Test
  void createsAWorkingLogin() throws IOException {
    String before = Files.readString(file);
    List<String> tokens = admin.list("auth/token/accessors");
    assertThat(setUp(YES)).as(cli.err()).isZero();
    assertThat(admin.list("auth/token/accessors")).isEqualTo(tokens);

    JsonObject secret = storedSecret(stack);
    assertThat(secret.keySet())
        .containsExactly("role_id", "secret_id", "ca_cert", "tls_server_name");
    assertThat(secret.get("ca_cert").getAsString()).isEqualToIgnoringWhitespace(cluster.ca().pem());
    String token = admin.post("auth/approle/login", secret).token();
    assertThat(admin.withToken(token).snapshot(folder.resolve("snapshot"))).isNotEmptyFile();
    assertThat(cli.out() + cli.err() + Files.readString(file))
        .doesNotContain(secret.get("secret_id").getAsString());
    assertThat(cli.err()).contains("is this machine, which Lambda can't reach");
    assertThat(Files.readString(file))
        .contains(before.lines().filter(line -> line.contains("#")).toList())
        .endsWith(before.substring(before.indexOf("[staging.global")))
        .contains(
            "\"ClusterName=main\"",
            "\"VaultAddr=" + variables.get("VAULT_ADDR") + "," + cluster.vaultAddress() + "\"",
            "\"CredentialsSecretArn="
                + secrets.describeSecret(request -> request.secretId(stack)).arn()
                + "\"",
            "\"AlarmEmail=ops@example.com\"",
            "\nregion = \"eu-central-1\"");
  }

  @Test
  void caThatJavaCantParseIsNamedAndLeftOut() throws IOException {
    Files.writeString(
        folder.resolve("ca.pem"), SharedCertificates.CA_WITHOUT_SUBJECT + cluster.ca().pem());

    assertThat(setUp(YES)).as(cli.err()).isZero();

    assertThat(cli.err()).contains("Java can't parse them: certificate 1 of 2");
    assertThat(storedSecret(stack).get("ca_cert").getAsString())
        .isEqualToIgnoringWhitespace(cluster.ca().pem());
  }

  @Test
  void secondRunChangesNothing() throws IOException {
    assertThat(setUp(YES)).as(cli.err()).isZero();
    String state = state();

    assertThat(setUp(List.of())).as(cli.err()).isZero();

    assertThat(cli.out()).contains("Setup found nothing to create or update. Nothing was changed.");
    assertThat(state()).isEqualTo(state);
  }

  @Test
  @Tag("openbao-only")
  void outdatedCaIsReportedUntilTheDocumentedUpdate() throws Exception {
    assertThat(setUp(YES)).as(cli.err()).isZero();
    String oldCa = new LocalCa().pem();
    JsonObject secret = storedSecret(stack);
    secret.addProperty("ca_cert", oldCa);
    secrets.putSecretValue(request -> request.secretId(stack).secretString(secret.toString()));
    String state = state();

    assertThat(setUp(List.of())).as(cli.err()).isZero();
    assertThat(cli.err()).contains("no ca_cert that verifies", "Update the CA certificate");
    assertThat(cli.out()).doesNotContain("nothing to create or update");
    assertThat(state()).isEqualTo(state);

    Files.writeString(folder.resolve("vault-ca.pem"), oldCa + cluster.ca().pem());
    String update =
        Page.read("docs/setup/login.md").section("Update the CA certificate").commands();
    Shell.BASH.type(
        Shell.awsCli(LocalAws.shared()) + "STACK=" + stack + "\n" + update,
        folder,
        LocalAws.shared().environment());
    cli = new TestCommandLine(variables);
    assertThat(setUp(List.of())).as(cli.err()).isZero();
    assertThat(cli.err()).doesNotContain("ca_cert");
  }

  @Test
  @Tag("openbao-only")
  void newCloneFindsTheSameLogin() throws IOException {
    String sample = Files.readString(file);
    assertThat(setUp(YES)).as(cli.err()).isZero();
    String state = state();
    String filled = Files.readString(file);
    Files.writeString(file, sample);

    assertThat(setUp(YES)).as(cli.err()).isZero();
    assertThat(file).hasContent(filled);
    assertThat(state()).isEqualTo(state);
  }

  @Test
  @Tag("openbao-only")
  void anotherRegionNeedsANewEnvironment() throws IOException {
    assertThat(setUp(List.of("n", "y"))).as(cli.err()).isZero();
    String oldAddress = variables.put("VAULT_ADDR", cluster.vaultAddress());
    cli = new TestCommandLine(variables);

    assertThat(setUp(List.of(), "--region", "eu-west-1")).as(cli.err()).isZero();

    assertThat(cli.err()).contains("is for eu-central-1", "--region eu-west-1 --config-env NEW");
    assertThat(cli.out()).contains("keep  VaultAddr=" + oldAddress);
  }

  @Test
  @Tag("openbao-only")
  void shellsRegionIsComparedEvenIfPlanningFails() throws IOException {
    Files.writeString(
        file, Files.readString(file).replaceFirst("# region = .*", "region = 'eu-west-1'"));
    addOtherPolicy();

    assertRefused("is for eu-west-1, but your current Region is eu-central-1");
  }

  @Test
  @Tag("openbao-only")
  void stackOfAnotherApplicationIsRefused() throws IOException {
    try (CloudFormationClient stacks = LocalAws.shared().client(CloudFormationClient.builder())) {
      stacks.createStack(request ->
          request.stackName(stack).templateBody("Resources: {Orders: {Type: 'AWS::SNS::Topic'}}"));
      Waiting.until(
          "the stack",
          Duration.ofMinutes(1),
          () ->
              stacks
                  .describeStacks(request -> request.stackName(stack))
                  .stacks()
                  .getFirst()
                  .stackStatusAsString()
                  .equals("CREATE_COMPLETE"));

      assertRefused("belongs to another application");
      assertThat(setUp(YES, "--config-env", "staging")).as(cli.err()).isZero();
    }
  }

  @Test
  @Tag("openbao-only")
  void laterOptionsKeepTheRest() throws IOException {
    assertThat(setUp(List.of("n", "y"))).as(cli.err()).isZero();
    assertThat(setUp(YES, "--subnets", "subnet-1,subnet-2", "--security-groups", "sg-1")).isZero();
    assertThat(Files.readString(file))
        .contains(
            "\"SubnetIds=subnet-1,subnet-2\"",
            "\"SecurityGroupIds=sg-1\"",
            "\"VaultAddr=" + variables.get("VAULT_ADDR") + "\"");
  }

  @Test
  @Tag("openbao-only")
  void secondClusterKeepsTheFirst() throws IOException {
    assertThat(setUp(List.of("n", "y"))).as(cli.err()).isZero();
    String first = Files.readString(file);

    assertThat(
            cli.run(
                YES,
                "setup",
                "--config-file",
                file.toString(),
                "--cluster-name",
                "staging",
                "--email",
                "b@example.com"))
        .as(cli.err())
        .isZero();
    // You forgot to change VAULT_ADDR, or mistyped the cluster's name.
    assertThat(cli.err())
        .contains(variables.get("VAULT_ADDR") + " is also the address of [default]");
    assertThat(cli.out()).contains("sam deploy --config-file " + file + " --config-env staging");
    assertThat(Files.readString(file))
        .startsWith(first.substring(0, first.indexOf("[staging.global")))
        .contains("AlarmEmail=b@example.com");
    assertThat(storedSecret(stack + "-staging")).isNotEqualTo(storedSecret(stack));
  }

  @Test
  @Tag("openbao-only")
  void dryRunChangesNothing() throws IOException {
    String state = state();
    assertThat(setUp(List.of(), "--dry-run")).as(cli.err()).isZero();
    assertThat(cli.out())
        .contains(
            "create  the policy 'snapshot'",
            "create  the Secrets Manager secret",
            CommandContext.DRY_RUN_MESSAGE);
    assertThat(state()).isEqualTo(state);
  }

  static List<List<String>> answersWithoutConsent() {
    return List.of(List.of("y", "n"), List.of());
  }

  @ParameterizedTest
  @MethodSource("answersWithoutConsent")
  @Tag("openbao-only")
  void nothingChangesWithoutConsent(List<String> answers) throws IOException {
    String state = state();

    assertThat(setUp(answers)).isEqualTo(ExitCode.FAILED);

    assertThat(state()).isEqualTo(state);
  }

  @Test
  @Tag("openbao-only")
  void yesWithoutInputDeclinesTheNodes() throws IOException {
    String state = state();

    assertThat(setUp(List.of())).isEqualTo(ExitCode.FAILED);
    assertThat(state()).isEqualTo(state);

    assertThat(setUp(List.of(), "--yes")).as(cli.err()).isZero();
    assertThat(cli.out()).contains("Assuming no");
    assertThat(file).content().contains("VaultAddr=" + variables.get("VAULT_ADDR") + "\"");
  }

  @Test
  @Tag("openbao-only")
  void privateAddressesNeedSubnets() throws IOException {
    assertThat(setUp(List.of("n", "y"))).as(cli.err()).isZero();
    // The command only classifies the function's addresses, and doesn't connect to them.
    Files.writeString(
        file, Files.readString(file).replace(variables.get("VAULT_ADDR"), "https://10.0.0.1:8200"));
    assertThat(setUp(List.of())).isZero();
    assertThat(cli.err())
        .contains("https://10.0.0.1:8200 is private, so the function needs subnets");
    assertThat(setUp(YES, "--subnets", "subnet-1", "--security-groups", "sg-1")).isZero();
    assertThat(cli.err()).isEmpty();
  }

  @Test
  @Tag("openbao-only")
  void ipv6AddressIsReported() throws IOException {
    assertThat(setUp(List.of("n", "y"))).as(cli.err()).isZero();
    String address = "https://[2001:db8::1]:8200";
    Files.writeString(file, Files.readString(file).replace(variables.get("VAULT_ADDR"), address));
    assertThat(setUp(List.of())).isZero();
    assertThat(cli.err()).contains(address + " is IPv6-only, but the function only supports IPv4");
  }

  @Test
  @Tag("openbao-only")
  void interruptionIsNoFaultOfTheNetwork() {
    Thread command = Thread.currentThread();
    try (MockWebServer aws =
        LoopbackServer.start(
            Optional.empty(),
            _ -> {
              command.interrupt();
              return new MockResponse.Builder().code(400).build();
            })) {
      System.setProperty(ENDPOINT, aws.url("/").toString());
      try {
        assertThat(setUp(YES)).isEqualTo(ExitCode.FAILED);
      } finally {
        Thread.interrupted();
        System.setProperty(ENDPOINT, LocalAws.shared().endpoint().toString());
      }
    }
    assertThat(cli.err()).isEqualTo("Interrupted.\n");
  }

  @Test
  void expiredTokenNeedsALogin() {
    variables.put("VAULT_TOKEN", "expired");
    cli = new TestCommandLine(variables);
    assertThat(setUp(YES)).isEqualTo(ExitCode.FAILED);
    assertThat(cli.err()).startsWith("Your token couldn't be checked. Log in");
  }

  @Test
  void newLoginGetsTheAddressOfItsCluster() throws IOException {
    assertThat(setUp(YES)).as(cli.err()).isZero();
    secrets.deleteSecret(request -> request.secretId(stack).forceDeleteWithoutRecovery(true));
    Files.writeString(
        file,
        Files.readString(file).replace(variables.get("VAULT_ADDR"), "https://127.0.0.2:8200"));
    assertThat(setUp(YES)).as(cli.err()).isZero();
    assertThat(Files.readString(file))
        .contains(variables.get("VAULT_ADDR"))
        .doesNotContain("127.0.0.2");
  }

  @Test
  void policyAndRoleOfTheManualStepsAreKept() throws IOException {
    String rules =
        String.join(
            "\n",
            Page.read("docs/setup/manual-setup.md")
                .commands()
                .lines()
                .filter(line -> line.startsWith("path "))
                .toList()
                .reversed());
    admin.put(POLICY, Json.of("policy", "# Ours\n" + rules.replace("{ ", "{\n  ")));
    JsonObject role = Json.of("token_policies", "snapshot");
    InstallGuide.read()
        .roleSettings()
        .forEach((name, value) -> role.addProperty(name, value.toString()));
    createRole(role);
    assertThat(setUp(YES)).as(cli.err()).isZero();
    assertThat(cli.out())
        .contains("keep    the policy", "keep    the AppRole", "The new Vault credentials work");
  }

  @ParameterizedTest
  @CsvSource({
    "policy, has different rules",
    "role, 'token_no_default_policy, token_ttl, secret_id_num_uses'",
    "method, a different type of auth method",
    "secret ID, which updates the existing secret"
  })
  void otherContentOfVaultIsNeverReplaced(String what, String message) throws IOException {
    switch (what) {
      case "policy" -> addOtherPolicy();
      case "role" -> createRole(Json.of("token_policies", "snapshot", "secret_id_num_uses", 1));
      case "method" -> admin.post("sys/auth/approle", Json.of("type", "userpass"));
      default -> {
        assertThat(setUp(YES)).isZero();
        admin.post(ROLE + "/secret-id/destroy", storedSecret(stack));
      }
    }

    assertRefused(message);
  }

  @ParameterizedTest
  @CsvSource({
    "canary, has no valid credentials",
    "'{\"secret_id\": \"canary\",}', near line 1",
    "'{\"role\": \"a\"}', an auth method other than AppRole"
  })
  @Tag("openbao-only")
  void otherSecretIsNeverReplaced(String content, String message) throws IOException {
    secrets.createSecret(request -> request.name(stack).secretString(content));

    assertRefused(message);
  }

  @Test
  @Tag("openbao-only")
  void deletedSecretIsNeverReplaced() throws IOException {
    secrets.createSecret(request -> request.name(stack).secretString("canary"));
    secrets.deleteSecret(request -> request.secretId(stack));

    assertRefused("marked for deletion");
  }

  private void assertRefused(String message) throws IOException {
    String state = state();
    assertThat(setUp(YES)).as(cli.err()).isEqualTo(ExitCode.USAGE);
    assertThat(cli.err()).contains(message, "Nothing was changed").doesNotContain("canary");
    assertThat(state()).isEqualTo(state);
  }

  @Test
  void policyThatAppearsDuringTheQuestionStays() {
    cli.when("Apply these changes?", SetupIT::addOtherPolicy);
    assertThat(setUp(YES)).isEqualTo(ExitCode.USAGE);
    assertThat(admin.get(POLICY).data().toString()).contains("secret/*");
    cli = new TestCommandLine(variables);
    assertThat(setUp(YES, "--role-name", "backup")).as(cli.err()).isZero();
  }

  @Test
  void tokenThatMayCreateOnlyAPartCreatesNothing() throws IOException {
    admin.put(
        "sys/policies/acl/half",
        Json.of(
            "policy",
            "path \"*\" { capabilities = [\"read\"] }\npath \"sys/policies/*\" { capabilities = [\"create\", \"read\", \"update\"] }"));
    variables.put("VAULT_TOKEN", admin.createTokenWithPolicy("half"));
    cli = new TestCommandLine(variables);
    String state = state();
    assertThat(setUp(YES)).isEqualTo(ExitCode.FAILED);
    assertThat(cli.err())
        .contains("lacks the capability 'create' or 'update' for sys/auth/approle, " + ROLE);
    assertThat(state()).isEqualTo(state);
  }

  @Test
  void deniedReadNamesItsPath() {
    variables.put("VAULT_TOKEN", admin.createTokenWithPolicy("default"));
    cli = new TestCommandLine(variables);
    assertThat(setUp(YES)).isEqualTo(ExitCode.FAILED);
    assertThat(cli.err()).contains(POLICY, ROLE).doesNotContainIgnoringCase("recover");
  }

  @Test
  void loginThatAwsRefusesIsDestroyed() throws IOException {
    // LocalStack checks no permissions.
    try (MockWebServer aws = new MockWebServer()) {
      for (String error : List.of("ResourceNotFound", "ResourceNotFound", "AccessDenied")) {
        aws.enqueue(
            new MockResponse.Builder()
                .code(400)
                .body("{\"__type\": \"" + error + "Exception\"}")
                .build());
      }
      aws.start();
      System.setProperty(ENDPOINT, aws.url("/").toString());
      assertThat(setUp(YES)).as(cli.err()).isEqualTo(ExitCode.FAILED);
    } finally {
      System.setProperty(ENDPOINT, LocalAws.shared().endpoint().toString());
    }
    assertThat(cli.err())
        .contains("secretsmanager:CreateSecret", "this permission", "run the command again");
    assertThat(admin.statusOf(ROLE + "/secret-id?list=true")).contains(404);
    assertThat(setUp(YES)).as(cli.err()).isZero();
  }

  /** A plain "sam deploy" would deploy the stack of the first cluster. */
  @Test
  @Tag("openbao-only")
  void checkBeforeTheDeploymentNamesNoWrongCommand() {
    System.setProperty("aws.endpointUrlCloudFormation", LocalAws.shared().endpoint().toString());
    assertThat(
            cli.run(
                List.of(), "check", "--config-file", file.toString(), "--config-env", "staging"))
        .isEqualTo(ExitCode.USAGE);
    assertThat(cli.err())
        .contains(stack + "-staging doesn't exist in eu-central-1")
        .doesNotContain("'sam deploy'");
  }

  @Test
  @Tag("openbao-only")
  void missingMailAddressIsRefused() {
    assertThat(cli.run(YES, "setup", "--config-file", file.toString(), "--cluster-name", "main"))
        .isEqualTo(ExitCode.USAGE);
    assertThat(cli.err()).startsWith("--email is missing");
  }

  @Test
  @Tag("openbao-only")
  void snapshotOnATerminalShowsNoLog() throws Exception {
    LocalAws aws = LocalAws.shared();
    aws.createBucket(stack);
    variables.putAll(aws.environment());
    variables.putAll(Map.of("SNAPSHOT_BUCKET", stack, "CLUSTER_NAME", "main"));
    String screen =
        new Terminal(folder, variables).run(CommandLineProcess.inShell(aws) + " snapshot", _ -> "");
    assertThat(screen)
        .contains("Taking a snapshot of main.", "stored s3://" + stack + "/main/")
        .doesNotContain("{", "RETENTION_DAYS");
  }

  @Test
  @Tag("openbao-only")
  void secondClusterInheritsTagsForItsSecret() throws IOException {
    addFirstCluster("000000000000");
    assertThat(setUp(YES, "--config-env", "staging")).as(cli.err()).isZero();
    assertThat(cli.out())
        .contains("Account  000000000000", "copy    tags=team=platform from [default]");
    assertThat(cli.err()).doesNotContain("AWS account");
    assertThat(secrets.describeSecret(request -> request.secretId(stack + "-staging")).tags())
        .extracting(tag -> tag.key() + "=" + tag.value())
        .containsExactly("team=platform");
    assertThat(file).content().contains("s3_prefix = \"" + stack + "-staging\"");
  }

  @Test
  @Tag("openbao-only")
  void scriptIsWarnedAboutAnotherAccount() throws IOException {
    addFirstCluster("111122223333");
    assertThat(setUp(YES, "--config-env", "staging")).as(cli.err()).isZero();
    assertThat(cli.err())
        .contains("111122223333, but your current account is 000000000000", "--profile company");
    assertThat(cli.out()).contains("skip    profile, tags from [default]");
  }

  @Test
  @Tag("openbao-only")
  void terminalAsksAboutAnotherAccount() throws Exception {
    addFirstCluster("111122223333");
    String state = state();
    String screen = setUpOnATerminal(LocalAws.shared().environment());
    assertThat(screen).contains("in your current AWS account?", "exit 3");
    assertThat(state()).isEqualTo(state);
  }

  @Test
  @Tag("openbao-only")
  void missingCredentialsSuggestTheFirstClustersProfile() throws Exception {
    addFirstCluster("111122223333");
    Map<String, String> aws = new HashMap<>(LocalAws.shared().environment());
    aws.keySet().removeIf(name -> name.contains("ACCESS_KEY"));
    assertThat(setUpOnATerminal(aws)).contains("add --profile company", "exit 2");
  }

  @Test
  @Tag("openbao-only")
  void secretOfAnotherClusterIsNotToBeRotated() throws IOException {
    String arn = secrets.createSecret(request -> request.name(stack).secretString("canary")).arn();

    assertRefused("may belong to another cluster");
    assertThat(cli.err()).contains(arn + " has no", "--config-env").doesNotContain("Rotate");
  }

  @Test
  @Tag("openbao-only")
  void unreadableSecretInAnotherAccountIsExplained() throws IOException {
    Files.writeString(
        file,
        Files.readString(file)
            .replaceFirst("123456789012", "111122223333")
            .replace("=production", "=main"));
    MockResponse found =
        new MockResponse.Builder()
            .body("{\"ARN\": \"arn:aws:secretsmanager:eu-central-1:111122223333:secret:s-a1B2c3\"}")
            .build();
    MockResponse denied =
        new MockResponse.Builder()
            .code(400)
            .body("{\"__type\": \"AccessDeniedException\"}")
            .build();
    try (MockWebServer aws = new MockWebServer()) {
      List.of(denied, found, denied).forEach(aws::enqueue);
      aws.start();
      System.setProperty(ENDPOINT, aws.url("/").toString());
      for (String action : List.of("DescribeSecret", "GetSecretValue")) {
        assertThat(setUp(YES)).as(cli.err()).isEqualTo(ExitCode.FAILED);
        assertThat(cli.err())
            .contains(
                action,
                "111122223333, but your current account is 000000000000",
                "If the secret is in the wrong account");
      }
    } finally {
      System.setProperty(ENDPOINT, LocalAws.shared().endpoint().toString());
    }
  }

  @Test
  @Tag("openbao-only")
  void firstClusterAsksAboutAnotherAccountAndProfile() throws Exception {
    Files.writeString(
        file,
        "[default.deploy.parameters]\nprofile = 'prod'\nrole_arn = 'arn:aws:iam::111122223333:role/cfn'\nstack_name = '%s'"
            .formatted(stack));
    Path credentials =
        Files.writeString(
            folder.resolve("credentials"),
            "[other]\naws_access_key_id=test\naws_secret_access_key=test\n");
    Map<String, String> aws = new HashMap<>(LocalAws.shared().environment());
    aws.put("AWS_SHARED_CREDENTIALS_FILE", credentials.toString());
    assertThat(setUpOnATerminal(aws, "--profile", "other"))
        .contains(
            "uses AWS account 111122223333",
            "has the AWS profile prod",
            "in your current AWS account?",
            "exit 3");
  }

  private String setUpOnATerminal(Map<String, String> awsVariables, String... options)
      throws Exception {
    LocalAws aws = LocalAws.shared();
    variables.putAll(awsVariables);
    variables.putAll(
        Map.of(
            "HOME",
            folder.toString(),
            "TERM",
            "dumb",
            "AWS_ENDPOINT_URL",
            aws.endpoint().toString()));
    return new Terminal(folder, variables)
        .run(
            CommandLineProcess.inShell(aws)
                + " setup --cluster-name staging --email a@example.com --yes "
                + String.join(" ", options)
                + " || echo exit $?",
            screen -> screen.endsWith("[y/N] ") ? "n" : "");
  }

  private void addFirstCluster(String account) throws IOException {
    Files.writeString(
        file,
        Files.readString(file)
            .replaceFirst("123456789012", account)
            .replaceFirst("capabilities", "profile = \"company\"\ntags = \"team=platform\"\n$0"));
  }

  private int setUp(List<String> answers, String... options) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "setup",
                "--cluster-name",
                "main",
                "--email",
                "ops@example.com",
                "--config-file",
                file.toString()));
    arguments.addAll(List.of(options));
    return cli.run(answers, arguments.toArray(String[]::new));
  }

  private static void addOtherPolicy() {
    admin.put(POLICY, Json.of("policy", "path \"secret/*\" { capabilities = [\"read\"] }"));
  }

  private static void createRole(JsonObject settings) {
    admin.post("sys/auth/approle", Json.of("type", "approle"));
    admin.post(ROLE, settings);
  }

  private static JsonObject storedSecret(String name) {
    return Json.parseObject(
            secrets.getSecretValue(request -> request.secretId(name)).secretString())
        .orElseThrow();
  }

  /** Returns all that the command could change. */
  private String state() throws IOException {
    return Files.readString(file)
        + Stream.of(POLICY, "sys/auth", ROLE, ROLE + "/secret-id?list=true")
            .map(path ->
                String.valueOf(admin.call("GET", path, Optional.empty()).body().get("data")))
            .toList()
        + secrets.listSecretsPaginator().stream()
            .flatMap(page -> page.secretList().stream())
            .filter(secret -> secret.name().startsWith(stack))
            .map(secret -> secret.arn() + secret.secretVersionsToStages())
            .toList();
  }
}
