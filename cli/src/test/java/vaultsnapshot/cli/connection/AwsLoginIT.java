package vaultsnapshot.cli.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import mockwebserver3.Dispatcher;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import okio.Buffer;
import okio.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.archive.Sha256;
import vaultsnapshot.support.commands.CommandLineProcess;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.shell.Terminal;

/** Shows by the key in each request's signature which login the command has chosen. */
final class AwsLoginIT {
  private static final String EMPTY_BUCKET =
      "<ListBucketResult><Name>backups</Name><IsTruncated>false</IsTruncated></ListBucketResult>";
  private static final String SESSION =
      """
      <AssumeRoleResponse><AssumeRoleResult><Credentials>
      <AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
      <SessionToken>t</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
      </Credentials></AssumeRoleResult></AssumeRoleResponse>
      """;
  private static final String KEYS = "AWS_ACCESS_KEY_ID=SHELL AWS_SECRET_ACCESS_KEY=s ";
  private static final String NO_STACKS = "<Response><Result></Result></Response>";
  private static final String HOST_ROLE_PATH = "/host-role";
  private static final String HOST_ROLE =
      """
      {"AccessKeyId":"HOST","SecretAccessKey":"s","Token":"t","Expiration":"2999-01-01T00:00:00Z"}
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
            [profile only-region]
            region = eu-west-1
            [sso-session company]
            sso_start_url = https://example.invalid/start
            sso_region = eu-west-1
            [profile sso]
            sso_session = company
            sso_account_id = 111122223333
            sso_role_name = backup
            [profile role-after-sso]
            role_arn = arn:aws:iam::111122223333:role/admin
            source_profile = sso
            [profile refused-role]
            role_arn = arn:aws:iam::111122223333:role/admin
            source_profile = one
            [profile process]
            credential_process = sh ./process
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
    if (request.getTarget().equals(HOST_ROLE_PATH)) {
      signatures.add("asked for the host's role");
      return new MockResponse.Builder().body(HOST_ROLE).build();
    }
    if (request.getMethod().equals("CONNECT")) {
      signatures.add("CONNECT " + request.getTarget());
      return new MockResponse.Builder().code(403).build();
    }
    String authorization = String.valueOf(request.getHeaders().get("Authorization"));
    signatures.add(
        authorization.replaceFirst(".*Credential=(\\w+)/\\d+/([^/]+)/(\\w+).*", "$1 $2 $3"));
    String body = FakeVault.body(request);
    if (body.contains("Action=ListStacks") || body.contains("Action=DescribeStacks")) {
      return new MockResponse.Builder().body(NO_STACKS).build();
    }
    if (!body.contains("Action=")) {
      return new MockResponse.Builder().body(EMPTY_BUCKET).build();
    }
    return body.contains("mfa%2Fphone") && body.contains("TokenCode=123456")
        ? new MockResponse.Builder().body(SESSION).build()
        : new MockResponse.Builder().code(403).body(DENIED).build();
  }

  @ParameterizedTest
  @CsvSource({
    "AWS_PROFILE=one AWS_DEFAULT_PROFILE=two, list, TWO eu-west-2 s3",
    KEYS + "AWS_PROFILE=one, list, SHELL eu-west-1 s3",
    KEYS + "AWS_PROFILE=one, list --profile two, TWO eu-west-2 s3",
    KEYS + ", --profile two --region us-east-1 list, TWO us-east-1 s3",
    "AWS_PROFILE=one AWS_ENDPOINT_URL_S3=, list, ONE eu-west-1 s3",
    "AWS_PROFILE=one AWS_ENDPOINT_URL_S3=$AWS_ENDPOINT_URL AWS_ENDPOINT_URL=, list, ONE eu-west-1 s3"
  })
  void profileIsChosenAsSamChoosesIt(String before, String command, String signature)
      throws Exception {
    assertThat(signedBy(before, command)).containsOnly(signature);
  }

  @ParameterizedTest
  @CsvSource({
    KEYS + "AWS_PROFILE=two, check, ONE us-east-2 cloudformation",
    KEYS + ", check --profile two --region us-west-2, TWO us-west-2 cloudformation"
  })
  void onlyOptionsWinOverSamconfig(String before, String command, String signature)
      throws Exception {
    Files.writeString(
        folder.resolve("samconfig.toml"),
        """
        [default.global.parameters]
        stack_name = "backups"
        profile = "one"
        region = "us-east-2"
        """);
    assertThat(signedBy(before, command)).containsOnly(signature);
  }

  @Test
  void profileWithARoleWinsOverAWebIdentity() throws Exception {
    Files.writeString(folder.resolve("token"), "identity");
    String identity =
        "AWS_WEB_IDENTITY_TOKEN_FILE=token AWS_ROLE_ARN=arn:aws:iam::444455556666:role/other AWS_REGION=eu-west-1 ";

    assertThat(run(identity + "AWS_PROFILE=admin", "list", "123456")).contains("exit 0");

    // A request for the web identity has no signature.
    assertThat(signatures).containsOnly("ONE eu-west-1 sts", "ROLE eu-west-1 s3");
  }

  @Test
  void emptyEndpointVariableLeavesTheProfilesEndpoint() throws Exception {
    Files.writeString(
        folder.resolve("config"),
        """
        [profile local]
        aws_access_key_id = LOCAL
        aws_secret_access_key = s
        region = eu-west-1
        services = local
        [services local]
        s3 =
          endpoint_url = %s
        """
            .formatted(variables.get("AWS_ENDPOINT_URL")));
    assertThat(signedBy("AWS_PROFILE=local AWS_ENDPOINT_URL=", "list"))
        .containsOnly("LOCAL eu-west-1 s3");
  }

  /** The request for new credentials isn't signed, so only the host's name shows its Region. */
  @Test
  void consoleLoginIsRenewedInTheProfilesRegion() throws Exception {
    String session = "arn:aws:iam::111122223333:user/operator";
    Files.writeString(
        folder.resolve("config"),
        "[profile console]\nregion = eu-west-1\nlogin_session = " + session + "\n");
    String hash = Sha256.hex(session.getBytes(StandardCharsets.UTF_8));
    Files.writeString(folder.resolve(hash + ".json"), expiredConsoleLogin());
    variables.remove("AWS_ENDPOINT_URL");
    variables.put("AWS_LOGIN_CACHE_DIRECTORY", folder.toString());
    variables.put("HTTPS_PROXY", "http://127.0.0.1:" + aws.getPort());

    assertThat(signedBy("AWS_PROFILE=console", "list --region us-east-2"))
        .containsOnly("CONNECT eu-west-1.signin.aws.amazon.com:443");
  }

  private static String expiredConsoleLogin() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    KeyPair pair = generator.generateKeyPair();
    byte[] secret = pair.getPrivate().getEncoded();
    byte[] point = pair.getPublic().getEncoded();
    // The SDK reads only SEC 1, which Java can't write.
    ByteString sec1 =
        new Buffer()
            .write(ByteString.decodeHex("30770201010420"))
            .write(secret, secret.length - 32, 32)
            .write(ByteString.decodeHex("a00a06082a8648ce3d030107a144034200"))
            .write(point, point.length - 65, 65)
            .readByteString();
    return """
    {"accessToken": {"accessKeyId": "OLD", "secretAccessKey": "s", "sessionToken": "t",
      "accountId": "111122223333", "expiresAt": "2020-01-01T00:00:00Z"},
     "tokenType": "aws_sigv4", "clientId": "cli", "refreshToken": "r",
     "dpopKey": "-----BEGIN EC PRIVATE KEY-----\\n%s\\n-----END EC PRIVATE KEY-----\\n"}
    """
        .formatted(sec1.base64());
  }

  @Test
  void misspelledProfileIsNamed() throws Exception {
    assertThat(run("AWS_PROFILE=onne", "list", ""))
        .contains(
            "The AWS profile 'onne' from AWS_PROFILE doesn't exist. Your profiles are: admin, one, ",
            "exit 2");
    assertThat(signatures).isEmpty();
  }

  @Test
  void misspelledProfileOptionIsNamed() throws Exception {
    assertThat(run("", "status --profile tow --region eu-west-1", ""))
        .contains("'tow' from --profile doesn't exist", "exit 2");
    assertThat(signatures).isEmpty();
  }

  @Test
  void secretInThePlaceOfAProfileIsNotShown() throws Exception {
    assertThat(run("", "list --profile hvs." + "CAESIcanaryx7Qk9LmNp2RsT4uVw", ""))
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
  }

  @Test
  void wrongMfaCodeIsNamed() throws Exception {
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "AWS_PROFILE=sso | list | profile 'sso' failed to provide | run: aws sso login --profile sso",
        "'' | status --profile role-after-sso | profile 'role-after-sso' failed to provide | run: aws sso login --profile sso",
        "AWS_PROFILE=process | status | The vault is locked | profile 'process' gets its credentials from an external tool",
        "'' | list --profile process | The vault is locked | profile 'process' gets its credentials from an external tool",
        "'' | list --profile only-region | has no credentials | aws configure --profile only-region"
      })
  void failedLoginIsNamedAndNothingElseIsTried(
      String before, String command, String cause, String remedy) throws Exception {
    process("echo 'The vault is locked' >&2; exit 1");

    String output = run(onHostWithRole() + before, command + " --region eu-west-1", "");

    assertThat(output)
        .containsOnlyOnce("The AWS profile")
        .contains(cause, remedy, command.startsWith("list") ? "exit 3" : "exit 2")
        .doesNotContain("network", "Internal error");
    assertThat(signatures).isEmpty();
  }

  @Test
  void refusedRoleIsNamed() throws Exception {
    assertThat(run(onHostWithRole() + "AWS_PROFILE=refused-role", "list --region eu-west-1", ""))
        .contains("'refused-role' failed to provide credentials: AccessDenied", "exit 3");
    assertThat(signatures).singleElement().asString().matches("ONE .* sts");
  }

  @Test
  void outputOfAProcessIsNotShown() throws Exception {
    process("echo canarysecretkey");

    assertThat(run("", "list --profile process --region eu-west-1", ""))
        .contains("isn't valid JSON", "exit 3")
        .doesNotContain("canary");
  }

  @Test
  void profileWithoutASourceLeavesTheHostsRole() throws Exception {
    assertThat(signedBy(onHostWithRole() + "AWS_PROFILE=only-region", "list"))
        .containsOnlyOnce("asked for the host's role")
        .contains("HOST eu-west-1 s3");
  }

  @Test
  void processRunsOnceForAllClients() throws Exception {
    assertThat(runsOfProcessWithKeysUntil("2999-01-01T00:00:00Z")).isOne();
  }

  @Test
  void expiredCredentialsAreRenewed() throws Exception {
    assertThat(runsOfProcessWithKeysUntil("2020-01-01T00:00:00Z")).isGreaterThan(1);
  }

  /** The command has one client for each of the two Regions. */
  private int runsOfProcessWithKeysUntil(String expiration) throws Exception {
    process(
        """
        echo >> runs
        echo '{"Version":1,"AccessKeyId":"PROCESS","SecretAccessKey":"s","Expiration":"%s"}'
        """
            .formatted(expiration));
    Files.writeString(
        folder.resolve("samconfig.toml"),
        """
        [default.deploy.parameters]
        stack_name = "backups"
        region = "us-east-2"
        parameter_overrides = "ClusterName=a CredentialsSecretArn=arn:aws:secretsmanager:us-east-2:444455556666:secret:a"
        """);
    assertThat(signedBy("AWS_PROFILE=process AWS_REGION=eu-west-1", "status"))
        .contains("PROCESS us-east-2 cloudformation", "PROCESS eu-west-1 cloudformation");
    return Files.readAllLines(folder.resolve("runs")).size();
  }

  private void process(String script) throws IOException {
    Files.writeString(folder.resolve("process"), script);
  }

  private String onHostWithRole() {
    return "AWS_CONTAINER_CREDENTIALS_FULL_URI=http://127.0.0.1:%d%s "
        .formatted(aws.getPort(), HOST_ROLE_PATH);
  }

  private List<String> signedBy(String before, String arguments) throws Exception {
    signatures.clear();
    assertThat(run(before, arguments, "")).doesNotContain("Internal error");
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
