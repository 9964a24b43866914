package vaultsnapshot.programs.drill;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.iam.GuardedAws;
import vaultsnapshot.support.iam.Policies;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.function.LambdaHost;

/** A LocalStack that runs the deployed functions, and has the manual's example buckets. */
final class DrillAccount implements AutoCloseable {
  static final String BUCKET = "my-snapshots";

  private static final String REPLICA = "my-snapshots-replica";
  private static final String KEY = "arn:aws:kms:eu-central-1:123456789012:key/my-key";

  private final LambdaHost lambda = LambdaHost.start();
  private final LocalAws aws = LocalAws.start(lambda.localstackEnvironment());
  private final List<GuardedAws> guards = new ArrayList<>();

  DrillAccount() {
    aws.createBucket(BUCKET);
    aws.createBucket(REPLICA);
  }

  LocalAws aws() {
    return aws;
  }

  /** Installs SAM CLI, and a directory {@code project} in which {@code sam build} has run. */
  static void installSam(RecoveryHost host) throws IOException {
    Path source = Repository.ROOT;
    host.install(
        "sam",
        "SAM_CLI_TELEMETRY=0 exec '%s' -m samcli \"$@\"".formatted(InstalledTools.samPython()));
    // A recent lastVersionCheck keeps SAM from asking PyPI for updates.
    Files.writeString(
        Files.createDirectories(host.file(".aws-sam")).resolve("metadata.json"),
        Json.of("lastVersionCheck", Instant.now().getEpochSecond()).toString());
    Files.writeString(
        Files.createDirectories(host.file("project/.aws-sam/build")).resolve("template.yaml"),
        Files.readString(source.resolve("template.yaml"))
            .replace("CodeUri: .", "CodeUri: " + source.resolve("target/function.zip")));
    Files.createSymbolicLink(host.file("project/vault-snapshot"), host.file("bin/vault-snapshot"));
    Files.copy(source.resolve("template.yaml"), host.file("project/template.yaml"));
    Files.copy(
        source.resolve("src/test/resources/samconfig.toml"), host.file("project/samconfig.toml"));
  }

  /** Returns the command that gives a shell all permissions. */
  String asAdministrator() {
    return useEndpoint(aws.endpoint());
  }

  /** Returns the command that limits a shell to the policy in this section of iam.md. */
  String withPolicy(String section) throws IOException {
    String document = Page.read("docs/reference/iam.md").section(section).blocks("json");
    GuardedAws guard =
        new GuardedAws(aws, Policies.ofDocument(document).withManagedSecretsKey(), KEY);
    guards.add(guard);
    return useEndpoint(guard.proxy().address());
  }

  /** With a host name instead of an address, SAM would put the bucket's name before it. */
  private static String useEndpoint(URI endpoint) {
    return "export AWS_ENDPOINT_URL{,_S3,_SECRETS_MANAGER}="
        + endpoint.toString().replace("localhost", "127.0.0.1");
  }

  /** Lets a newly deployed function run. */
  void connect(String function, String region) {
    Map<String, String> variables = Map.of("AWS_REGION", region, "AWS_DEFAULT_REGION", region);
    lambda.connect(function, options -> options.using(aws).withVariables(variables));
  }

  private List<String> objects() {
    return aws.listObjectKeys(BUCKET);
  }

  /** Downloads the snapshots that the directory doesn't have yet. */
  void download(Path directory) throws IOException {
    Files.createDirectories(directory);
    for (String key : objects().stream().filter(name -> name.endsWith(".snap")).toList()) {
      Path file = directory.resolve(key.replace('/', '-'));
      if (!Files.exists(file)) {
        aws.s3().getObject(get -> get.bucket(BUCKET).key(key), file);
      }
    }
  }

  /** Leaves the bucket's objects only in the replica. */
  void loseRegion() {
    for (String key : objects()) {
      aws.copyObject(BUCKET, key, REPLICA, key);
      aws.s3().deleteObject(delete -> delete.bucket(BUCKET).key(key));
    }
  }

  @Override
  public void close() {
    guards.forEach(GuardedAws::close);
    aws.close();
    lambda.close();
  }
}
