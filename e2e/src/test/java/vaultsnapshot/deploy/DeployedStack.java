package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.commands.StateHome;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.LambdaHost;
import vaultsnapshot.support.servers.vault.ClusterKeys;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.shell.Terminal;
import vaultsnapshot.support.template.Place;
import vaultsnapshot.support.template.Stack;
import vaultsnapshot.support.template.Template;

/** The stacks that the README's commands create in LocalStack for two clusters. */
final class DeployedStack implements AutoCloseable {
  private static final String NAME = "vault-snapshot";
  private static final String SECOND_NAME = "vault-snapshot-staging";

  private final WorkFolder folder = WorkFolder.temporary("deploy");
  private final Path project = folder.resolve("project");
  private final LocalCluster cluster = LocalCluster.start(1);
  private final LambdaHost host = LambdaHost.start();
  private final LocalAws aws = LocalAws.start(host.localstackEnvironment());
  private final Map<String, String> parameters = new HashMap<>();
  private final Map<String, String> environment;
  private final Map<String, String> physicalIds;

  /** Types the README's commands, from its {@code export} to {@code sam deploy}. */
  DeployedStack(String commands) throws IOException, InterruptedException {
    // Maven can need this machine's variables.
    environment = new HashMap<>(System.getenv());
    environment.keySet().removeIf(name -> name.matches("(AWS|VAULT|BAO|SAM)_.*"));
    environment.putAll(aws.environment());
    environment.put("HOME", folder.path().toString());
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("VAULT_ADDR", cluster.vaultAddress());
    environment.put(
        "VAULT_CACERT", cluster.ca().writePem(folder.resolve("vault-ca.pem")).toString());
    environment.put("AWS_ENDPOINT_URL", endpoint());
    environment.put("AWS_ENDPOINT_URL_S3", endpoint());
    environment.put("AWS_CA_BUNDLE", aws.caFile().toString());
    environment.put("SAM_CLI_TELEMETRY", "0");
    // A recent lastVersionCheck keeps SAM from asking PyPI for updates.
    Files.writeString(
        folder.folder(".aws-sam").resolve("metadata.json"),
        Json.of("lastVersionCheck", Instant.now().getEpochSecond()).toString());
    writeProject();
    List<String> lines = withLocalNames(commands).replace("\\\n", "").lines().toList();
    // Each command gets its own shell, and so its own time limit.
    for (String command : lines.subList(1, lines.size())) {
      type(lines.getFirst() + "\n" + command);
    }
    physicalIds = physicalIds(NAME);
    parameters.put("ClusterName", "production");
    parameters.put("VaultAddr", cluster.vaultAddress());
    parameters.put(
        "CredentialsSecretArn",
        aws.secretsManager().describeSecret(secret -> secret.secretId(NAME)).arn());
    parameters.put("AlarmEmail", "you@example.com");
    addLifecycleRules();
    addEncryption();
  }

  /** Puts the cluster's address and a new VPC in the place of the README's examples. */
  private String withLocalNames(String commands) {
    String create = "ec2 create-%s --output text --query %s";
    String vpc = aws(create.formatted("vpc --cidr-block 10.0.0.0/16", "Vpc.VpcId"));
    String subnet =
        aws(create.formatted("subnet --cidr-block 10.0.0.0/24 --vpc-id " + vpc, "Subnet.SubnetId"));
    String group =
        aws(
            create.formatted(
                "security-group --group-name function --description function --vpc-id " + vpc,
                "GroupId"));
    return commands
        .replace("https://vault.example.com:8200", cluster.vaultAddress())
        .replace("subnet-0a1b,subnet-2c3d", subnet)
        .replace("sg-4e5f", group);
  }

  /** LocalStack ignores the lifecycle rules of a bucket in a template. */
  private void addLifecycleRules() {
    Map<String, String> withBucket = new HashMap<>(parameters);
    withBucket.put("ExistingBucketName", physicalId("Bucket"));
    String rules = resolvedTemplate(withBucket).output("LifecycleRules").orElseThrow();
    aws(
        "s3api put-bucket-lifecycle-configuration --bucket %s --lifecycle-configuration %s"
            .formatted(physicalId("Bucket"), rules.replace(" ", "")));
  }

  /** LocalStack ignores the bucket's key too. */
  private void addEncryption() {
    String key =
        aws("kms describe-key --output text --query KeyMetadata.Arn --key-id " + physicalId("Key"));
    aws(
        "s3api put-bucket-encryption --bucket %s --server-side-encryption-configuration Rules=[{ApplyServerSideEncryptionByDefault={SSEAlgorithm=aws:kms,KMSMasterKeyID=%s}}]"
            .formatted(physicalId("Bucket"), key));
  }

  /** Types a command on a terminal, answers its questions, and returns the screen as plain text. */
  String type(String command) throws IOException, InterruptedException {
    String programs =
        "vault() { '%s' \"$@\"; }\nsam() { '%s' -m samcli \"$@\"; }\n"
            .formatted(InstalledTools.openBao(), InstalledTools.samPython());
    return new Terminal(project, environment)
        .run(
            "export TERM=dumb\n" + programs + command,
            screen ->
                screen.endsWith("hidden): ")
                    ? cluster.keys().rootToken()
                    : screen.endsWith("Apply these changes? ") ? "y" : "");
  }

  void writeSecret(String name, String value) throws IOException, InterruptedException {
    type(
        "vault secrets enable -path=secret kv-v2\nuntil vault read secret/config; do sleep 0.2; done\nvault kv put secret/%s value=%s"
            .formatted(name, value));
  }

  /** Returns a command that gets the unseal keys on standard input, and has the program vault. */
  String withUnsealKeys(String command) throws IOException {
    Path keys = Files.write(folder.resolve("keys"), cluster.keys().unsealKeys());
    Path programs = folder.folder("programs");
    Files.createSymbolicLink(programs.resolve("vault"), InstalledTools.openBao());
    Files.createSymbolicLink(programs.resolve("bao"), InstalledTools.openBao());
    return "PATH='%s':\"$PATH\" %s < '%s'".formatted(programs, command, keys);
  }

  /**
   * Returns a new directory with what a user keeps for an outage: the CLI, its settings and a
   * build.
   */
  Path saveProject() throws IOException, InterruptedException {
    Path saved = folder.folder("saved");
    type("cp -R vault-snapshot samconfig.toml .aws-sam '%s'".formatted(saved));
    return saved;
  }

  ClusterKeys keys() {
    return cluster.keys();
  }

  void editSamConfig(String text, String replacement) throws IOException {
    Path config = project.resolve("samconfig.toml");
    assertThat(config).content().contains(text);
    Files.writeString(config, Files.readString(config).replace(text, replacement));
  }

  /**
   * Deploys the stack of a second cluster, as setup says. Returns its physical IDs.
   *
   * @param parameters more elements for the list in samconfig.toml
   */
  Map<String, String> deploySecondCluster(String parameters)
      throws IOException, InterruptedException {
    String screen = type("./vault-snapshot setup --cluster-name staging --email you@example.com");
    assertThat(screen).contains("vault-snapshot backup --config-env staging");
    editSamConfig("\"ClusterName=staging\",", "\"ClusterName=staging\", " + parameters);
    type(screen.lines().filter(line -> line.contains("sam deploy")).findFirst().orElseThrow());
    Map<String, String> ids = physicalIds(SECOND_NAME);
    host.connect(ids.getOrDefault("SnapshotFunction", ""), function -> function.using(aws));
    return ids;
  }

  private Map<String, String> physicalIds(String stack) {
    return aws("cloudformation describe-stack-resources --output text --stack-name "
            + stack
            + " --query StackResources[].[LogicalResourceId,PhysicalResourceId]")
        .lines()
        .map(line -> line.split("\t", 2))
        .collect(Collectors.toMap(ids -> ids[0], ids -> ids[1]));
  }

  /** Copies what the commands need of a clone, with a schedule that the tests can wait for. */
  private void writeProject() throws IOException, InterruptedException {
    Files.createDirectories(project);
    type(
        """
        from='%s'
        cp -R "$from"/{.mvn,events,pom.xml,src/test/resources/samconfig.toml,template.yaml} .
        for part in src/main parent/pom.xml cli/pom.xml cli/src/main e2e/pom.xml; do
          mkdir -p "$(dirname "$part")" && cp -R "$from/$part" "$part"
        done
        """
            .formatted(Repository.ROOT));
    Path config = project.resolve("samconfig.toml");
    Files.writeString(
        config,
        Files.readString(config).replaceFirst("# 'Schedule=.*", "'Schedule=\"rate(1 minute)\"',"));
    // The real script would build the jar again.
    Path command =
        Files.writeString(
            project.resolve("vault-snapshot"),
            "#!/bin/sh\nexec %s \"$@\"\n".formatted(CommandLineProcess.inShell(aws)));
    assertThat(command.toFile().setExecutable(true)).isTrue();
  }

  /** Does what the link in the mail from AWS does. */
  void confirmMail() throws IOException {
    URI tokens =
        URI.create(
            endpoint().replace("https:", "http:")
                + "/_aws/sns/subscription-tokens/"
                + physicalId("AlarmMail"));
    try (InputStream answer = tokens.toURL().openStream()) {
      JsonObject token =
          Json.parseObject(new String(answer.readAllBytes(), StandardCharsets.UTF_8)).orElseThrow();
      aws(
          Page.read("docs/setup/install.md")
              .command("aws sns confirm-subscription")
              .replaceFirst("^aws ", "")
              .replace("TOPIC_ARN", physicalId("AlarmTopic"))
              .replace("TOKEN", token.get("subscription_token").getAsString()));
    }
  }

  /**
   * Returns the template with the values of its parameters and the names that CloudFormation chose.
   */
  Stack resolvedTemplate() {
    return resolvedTemplate(parameters);
  }

  private Stack resolvedTemplate(Map<String, String> parameters) {
    Template template = Template.ofThisProject();
    Map<String, String> names = new HashMap<>(physicalIds);
    names.keySet().retainAll(template.logicalIds());
    names.replaceAll((_, id) -> id.replaceFirst("^(arn:|http).*[:/]", ""));
    return template.deployed(new Place(LocalAws.REGION, "000000000000"), parameters, names);
  }

  LocalAws aws() {
    return aws;
  }

  LambdaHost host() {
    return host;
  }

  String physicalId(String logicalId) {
    return physicalIds.getOrDefault(logicalId, "");
  }

  /** With a host name instead of an address, the CLI would put the bucket's name before it. */
  private String endpoint() {
    return aws.endpoint().toString().replace("localhost", "127.0.0.1");
  }

  /** Runs SAM CLI and returns what it prints. */
  String sam(String command) {
    return run(InstalledTools.samPython(), command.replaceFirst("^sam", "samcli").split(" "));
  }

  /** Runs the AWS CLI and returns what it prints. */
  String aws(String command) {
    return run(
        InstalledTools.localstackPython(),
        ("awscli --endpoint-url " + endpoint() + " " + command).split(" "));
  }

  /** Runs a Python module, which must succeed, and returns what it prints. */
  private String run(Path python, String... module) {
    List<String> command = new ArrayList<>(List.of(python.toString(), "-m"));
    command.addAll(List.of(module));
    Path output = folder.resolve("output");
    Path errors = folder.resolve("errors");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(project.toFile())
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile());
    builder.environment().clear();
    builder.environment().putAll(StateHome.variables());
    builder.environment().putAll(environment);
    try {
      int code = folder.start(builder).onExit().join().exitValue();
      assertThat(code).as("%s%n%s", command, Files.readString(errors)).isZero();
      return Files.readString(output).strip();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Invokes a function by its logical ID, or its name, and returns its answer. */
  JsonObject invoke(String function, String event) {
    Path answer = folder.resolve("answer.json");
    String result =
        aws(
            "lambda invoke --cli-read-timeout 1860 --function-name %s --payload %s %s"
                .formatted(
                    physicalIds.getOrDefault(function, function), event.replace(" ", ""), answer));
    try {
      String text = Files.readString(answer);
      if (result.contains("FunctionError")) {
        throw new AssertionError(text);
      }
      return Json.parseObject(text).orElseThrow();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() {
    aws.close();
    host.close();
    cluster.close();
    folder.close();
  }
}
