package vaultsnapshot.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import mockwebserver3.Dispatcher;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.servers.LocalAws;
import vaultsnapshot.support.servers.Terminal;

/** Shows by the key in each request's signature which login the command has chosen. */
final class AwsLoginIT {
  private static final String EMPTY_BUCKET =
      "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";
  private static final String SESSION =
      """
      <AssumeRoleResponse><AssumeRoleResult><Credentials>
      <AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
      <SessionToken>t</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
      </Credentials></AssumeRoleResult></AssumeRoleResponse>
      """;
  private static final String DENIED =
      "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>";

  @TempDir private Path folder;
  @AutoClose private final MockWebServer aws = new MockWebServer();
  private final Map<String, String> variables = new HashMap<>();

  /** The key and the Region of each request. */
  private final Queue<String> signatures = new ConcurrentLinkedQueue<>();

  /** LocalStack accepts each key and each MFA code. */
  @BeforeEach
  void start() throws IOException {
    aws.setDispatcher(
        new Dispatcher() {
          @Override
          public MockResponse dispatch(RecordedRequest request) {
            return answer(request);
          }
        });
    aws.start();
    Path config =
        Files.writeString(
            folder.resolve("config"),
            """
            [profile one]
            aws_access_key_id = ONE
            aws_secret_access_key = s
            region = eu-west-1
            [profile two]
            aws_access_key_id = TWO
            aws_secret_access_key = s
            region = eu-west-2
            [profile admin]
            role_arn = arn:aws:iam::111122223333:role/admin
            mfa_serial = arn:aws:iam::111122223333:mfa/phone
            source_profile = one
            region = eu-west-3
            """);
    variables.put("PATH", System.getenv("PATH"));
    variables.put("HOME", folder.toString());
    variables.put("AWS_CONFIG_FILE", config.toString());
    variables.put("AWS_ENDPOINT_URL", "http://127.0.0.1:" + aws.getPort());
    variables.put("AWS_EC2_METADATA_DISABLED", "true");
    variables.put("SNAPSHOT_BUCKET", "snapshots");
    variables.put("CLUSTER_NAME", "production");
  }

  private MockResponse answer(RecordedRequest request) {
    String authorization = String.valueOf(request.getHeaders().get("Authorization"));
    signatures.add(
        authorization.replaceFirst(".*Credential=(\\w+)/\\d+/([^/]+)/(\\w+).*", "$1 $2 $3"));
    String body = FakeVault.body(request);
    if (!body.contains("Action=")) {
      return new MockResponse.Builder().body(EMPTY_BUCKET).build();
    }
    return body.contains("mfa%2Fphone") && body.contains("TokenCode=123456")
        ? new MockResponse.Builder().body(SESSION).build()
        : new MockResponse.Builder().code(403).body(DENIED).build();
  }

  @Test
  void profileIsChosenAsSamChoosesIt() throws Exception {
    String keys = "AWS_ACCESS_KEY_ID=SHELL AWS_SECRET_ACCESS_KEY=s ";

    assertThat(signedBy("AWS_PROFILE=one AWS_DEFAULT_PROFILE=two", "list"))
        .containsOnly("TWO eu-west-2 s3");
    assertThat(signedBy(keys + "AWS_PROFILE=one", "list")).containsOnly("SHELL eu-west-1 s3");
    assertThat(signedBy(keys + "AWS_PROFILE=one", "list --profile two"))
        .containsOnly("TWO eu-west-2 s3");

    assertThat(signedBy(keys, "--profile two --region us-east-1 list"))
        .containsOnly("TWO us-east-1 s3");

    Files.writeString(
        folder.resolve("samconfig.toml"),
        """
        [default.global.parameters]
        stack_name = "backups"
        profile = "one"
        region = "us-east-2"
        """);
    assertThat(signedBy(keys + "AWS_PROFILE=two", "check"))
        .containsOnly("ONE us-east-2 cloudformation");
    assertThat(signedBy(keys, "check --profile two --region us-west-2"))
        .containsOnly("TWO us-west-2 cloudformation");
  }

  @Test
  void misspelledProfileIsNamed() throws Exception {
    assertThat(run("AWS_PROFILE=onne", "list", ""))
        .contains(
            "The AWS profile 'onne' of AWS_PROFILE doesn't exist. Your profiles are: admin, one, two",
            "exit 2");
    assertThat(run("", "status --profile tow --region eu-west-1", ""))
        .contains("'tow' of --profile doesn't exist", "exit 2");
    assertThat(run("", "list --profile hvs.CAESIcanaryx7Qk9LmNp2RsT4uVw", ""))
        .contains("exit 2")
        .doesNotContain("canary");
    assertThat(signatures).isEmpty();
  }

  @Test
  void mfaCodeIsAskedOnce() throws Exception {
    String output = run("AWS_PROFILE=admin", "list < /dev/null > listed", "123456");

    assertThat(output)
        .containsOnlyOnce("MFA code for arn:aws:iam::111122223333:mfa/phone")
        .contains("exit 0");
    assertThat(signatures)
        .startsWith("ONE eu-west-3 sts", "ROLE eu-west-3 s3")
        .containsOnlyOnce("ONE eu-west-3 sts");

    assertThat(run("", "list --profile admin", "654321"))
        .containsOnlyOnce("Enter the")
        .contains("Check the MFA code")
        .doesNotContain("sso login", "exit 0");
  }

  @Test
  void scriptWithAnMfaProfileLearnsAWayThatWorks() throws Exception {
    assertThat(run("setsid -w", "list --profile admin", ""))
        .contains(
            "needs an MFA code", "aws configure export-credentials --format env --profile admin")
        .doesNotContain("sso login", "exit 0");
  }

  private List<String> signedBy(String before, String arguments) throws Exception {
    signatures.clear();
    run(before, arguments, "");
    return List.copyOf(signatures);
  }

  private String run(String before, String arguments, String code) throws Exception {
    return new Terminal(folder, variables)
        .run(
            "set +e; %s %s %s; echo \"exit $?\""
                .formatted(before, CommandLineProcess.inShell(LocalAws.shared()), arguments),
            text -> text.endsWith("mfa/phone: ") ? code : "");
  }
}
