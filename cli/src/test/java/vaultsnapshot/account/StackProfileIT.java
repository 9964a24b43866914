package vaultsnapshot.account;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.snapshots.OpenableSnapshots;

/** Decrypts a snapshot with KMS auto-unseal, from a stack whose profile is in samconfig.toml. */
final class StackProfileIT {
  private static final String BUCKET = "stack-profile";
  private static final String STACK =
      """
      <DescribeStacksResponse><DescribeStacksResult><Stacks><member>
      <StackName>backups</StackName><StackId>1</StackId><StackStatus>CREATE_COMPLETE</StackStatus>
      <CreationTime>2026-01-01T00:00:00Z</CreationTime>
      <Parameters><member><ParameterKey>ClusterName</ParameterKey><ParameterValue>kms</ParameterValue></member></Parameters>
      <Outputs><member><OutputKey>BucketName</OutputKey><OutputValue>stack-profile</OutputValue></member>
      <member><OutputKey>SnapshotFunction</OutputKey><OutputValue>backup</OutputValue></member></Outputs>
      </member></Stacks></DescribeStacksResult></DescribeStacksResponse>
      """;

  @TempDir private static Path home;
  private final Queue<String> kmsSigners = new ConcurrentLinkedQueue<>();
  @AutoClose private final MockWebServer aws = LoopbackServer.start(Optional.empty(), this::answer);

  @BeforeAll
  static void deploy() throws IOException {
    LocalAws.shared().createBucket(BUCKET);
    LocalAws.shared()
        .putObject(BUCKET, "kms/20261101T000000Z.snap", OpenableSnapshots.file("awskms.snap"));
    Files.writeString(
        Files.createDirectory(home.resolve(".aws")).resolve("credentials"),
        "[ops]\naws_access_key_id = OPS\naws_secret_access_key = s\n");
    Files.writeString(
        home.resolve("samconfig.toml"),
        """
        [default.deploy.parameters]
        stack_name = "backups"
        profile = "ops"
        region = "us-east-2"
        parameter_overrides = "ClusterName=kms CredentialsSecretArn=arn:aws:secretsmanager:us-east-2:444455556666:secret:a"
        """);
  }

  @ParameterizedTest
  @CsvSource({
    "'', OPS eu-central-1",
    "SHELL, SHELL eu-central-1",
    "DENIED, DENIED eu-central-1 OPS eu-central-1"
  })
  void sealUsesTheShellsCredentialsAndThenTheProfile(String shellKey, String signers) {
    String stub = aws.url("/").toString();
    Map<String, String> variables =
        Map.of(
            "HOME",
            home.toString(),
            "AWS_EC2_METADATA_DISABLED",
            "true",
            "AWS_ENDPOINT_URL",
            stub,
            "AWS_ENDPOINT_URL_KMS",
            stub,
            "AWS_REGION",
            "eu-west-1",
            "AWS_ACCESS_KEY_ID",
            shellKey);

    CommandLineProcess.Result listed = new CommandLineProcess(home, variables).run("kv", "list");

    assertThat(listed.out()).as(listed.err()).contains("secret/a/b");
    assertThat(String.join(" ", new LinkedHashSet<>(kmsSigners))).isEqualTo(signers);
  }

  private MockResponse answer(RecordedRequest request) {
    Optional<JsonObject> decrypt = Json.parseObject(FakeVault.body(request));
    if (decrypt.isEmpty()) {
      return LoopbackServer.text(200, STACK);
    }
    String signer =
        request
            .getHeaders()
            .get("Authorization")
            .replaceFirst(".*Credential=(\\w+)/\\d+/([^/]+)/.*", "$1 $2");
    kmsSigners.add(signer);
    if (signer.startsWith("DENIED")) {
      return LoopbackServer.text(400, Json.of("__type", "AccessDeniedException").toString());
    }
    JsonObject keys = OpenableSnapshots.json("awskms-keys.json").getAsJsonObject("awskms");
    String wrapped = decrypt.get().get("CiphertextBlob").getAsString();
    return LoopbackServer.text(
        200, Json.of("Plaintext", keys.get(wrapped).getAsString()).toString());
  }
}
