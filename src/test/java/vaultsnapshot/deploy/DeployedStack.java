package vaultsnapshot.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.lambda.PreparedCluster;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.LocalAws;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.function.LambdaHost;
import vaultsnapshot.template.Place;
import vaultsnapshot.template.Stack;
import vaultsnapshot.template.Template;

/** The stacks that {@code sam deploy} creates in LocalStack for two clusters. */
final class DeployedStack implements AutoCloseable {
  private static final String NAME = "vault-snapshot";
  private static final String SECOND_NAME = "vault-snapshot-staging";
  private static final String PARAMETERS = "(?s)parameter_overrides = \\[.*?\\]";

  private final WorkFolder folder = WorkFolder.temporary("deploy");
  private final PreparedCluster cluster = PreparedCluster.shared();
  private final LambdaHost host = LambdaHost.start();
  private final LocalAws aws = LocalAws.start(host.localstackEnvironment());
  private final Map<String, String> parameters = new HashMap<>();
  private final Map<String, String> environment;
  private final Map<String, String> physicalIds;

  DeployedStack() {
    environment = new HashMap<>(aws.environment());
    environment.put("AWS_ENDPOINT_URL", endpoint());
    environment.put("AWS_ENDPOINT_URL_S3", endpoint());
    environment.put("AWS_CA_BUNDLE", aws.caFile().toString());
    environment.put("SAM_CLI_TELEMETRY", "0");
    JsonObject secret = cluster.secret();
    parameters.put("ClusterName", "prod");
    parameters.put("VaultAddr", secret.remove("address").getAsString());
    parameters.put(
        "CredentialsSecretArn",
        aws.secretsManager()
            .createSecret(create -> create.name(NAME).secretString(secret.toString()))
            .arn());
    parameters.put("AlarmEmail", "ops@example.com");
    parameters.put("Schedule", "rate(1 minute)");
    writeProject();
    run(InstalledTools.samPython(), "samcli", "deploy");
    physicalIds = physicalIds(NAME);
    addLifecycleRules();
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

  /** Deploys the stack of a second cluster, as samconfig.toml says. Returns its physical IDs. */
  Map<String, String> deploySecondCluster() {
    run(InstalledTools.samPython(), "samcli", "deploy", "--config-env", "staging");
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

  /** The same files as in the release archive, with edited parameters. */
  private void writeProject() {
    Map<String, String> secondCluster = new HashMap<>(parameters);
    secondCluster.put("ClusterName", "staging");
    Path project = InstalledTools.projectFolder();
    try {
      Files.createSymbolicLink(folder.resolve("events"), project.resolve("events"));
      Files.copy(project.resolve("target/function.zip"), folder.resolve("function.zip"));
      Files.writeString(
          folder.resolve("template.yaml"),
          Files.readString(project.resolve("template.yaml"))
              .replace("CodeUri: .\n", "CodeUri: function.zip\n"));
      Files.writeString(
          folder.resolve("samconfig.toml"),
          Files.readString(project.resolve("samconfig.toml"))
              .replaceAll("template_file = .*", "")
              .replaceFirst(PARAMETERS, parameters(parameters))
              .replaceFirst(
                  "(?s)(staging.deploy.parameters.*)" + PARAMETERS,
                  "$1" + parameters(secondCluster)));
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static String parameters(Map<String, String> values) {
    return values.entrySet().stream()
        .map(parameter -> "'%s=\"%s\"'".formatted(parameter.getKey(), parameter.getValue()))
        .collect(Collectors.joining(", ", "parameter_overrides = [", "]"));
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
            .directory(folder.path().toFile())
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile());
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
            "lambda invoke --cli-read-timeout 0 --function-name %s --payload %s %s"
                .formatted(
                    physicalIds.getOrDefault(function, function), event.replace(" ", ""), answer));
    try {
      String text = Files.readString(answer);
      if (result.contains("FunctionError")) {
        throw new AssertionError(text);
      }
      return Json.object(text).orElseThrow();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  @Override
  public void close() {
    aws.close();
    host.close();
    folder.close();
  }
}
