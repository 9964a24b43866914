package vaultsnapshot.core.vault.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.secret.SecretStore;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.VaultClient;
import vaultsnapshot.core.vault.VaultSession;
import vaultsnapshot.core.vault.discovery.ActiveNode;
import vaultsnapshot.support.Explained;
import vaultsnapshot.support.Repository;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.LoopbackServer;
import vaultsnapshot.support.fakes.RefusingPort;
import vaultsnapshot.support.manual.Page;
import vaultsnapshot.support.servers.InstalledTools;
import vaultsnapshot.support.servers.WorkFolder;
import vaultsnapshot.support.servers.aws.LocalAws;
import vaultsnapshot.support.servers.vault.BaoSetup;
import vaultsnapshot.support.servers.vault.LocalCluster;
import vaultsnapshot.support.servers.vault.Product;
import vaultsnapshot.support.shell.Shell;

/**
 * Follows docs/setup/login.md from AppRole to IAM authentication, with a real Vault and an STS
 * stub.
 */
@Tag("vault")
final class AwsIamLoginIT {
  private static final String SECRET_KEY = "secret-key";
  private static final String ROLE = "arn:aws:iam::123456789012:role/function";
  private static final String SESSION = "arn:aws:sts::123456789012:assumed-role/function/run";

  @AutoClose private static WorkFolder folder;
  @AutoClose private static LocalCluster cluster;
  private static String globalSts;
  private static Login oldLogin;
  private static Login newLogin;

  @BeforeAll
  static void switchToIam() throws Exception {
    folder = WorkFolder.temporary("iam");
    cluster = LocalCluster.builder().product(Product.VAULT).start();
    globalSts = startSts("us-east-1");
    BaoSetup.AppRole role = new BaoSetup(cluster.admin()).createSnapshotAppRole("snapshot");
    LocalAws aws = LocalAws.shared();
    SecretStore store = new SecretStore(aws.secretsManager(), "iam-" + UUID.randomUUID());
    String content = Json.of("role_id", role.roleId(), "secret_id", role.secretId()).toString();
    store.client().createSecret(secret -> secret.name(store.secretId()).secretString(content));
    oldLogin = store.read(deadline()).login();

    Map<String, String> variables = new HashMap<>(aws.environment());
    variables.put("STACK", store.secretId());
    variables.putAll(cluster.variables());
    String commands = Page.read("docs/setup/login.md").section("Log in with AWS IAM").commands();
    Shell.BASH.type(
        Shell.awsCli(aws)
            + "vault() { '%s' \"$@\"; }\n".formatted(Product.VAULT.program())
            + commands.replace("FUNCTION_ROLE_ARN", ROLE),
        folder.path(),
        variables);
    newLogin = store.read(deadline()).login();
  }

  @BeforeEach
  void useGlobalSts() {
    configure(globalSts, "us-east-1", "");
  }

  @Test
  void newCredentialsMayReadSnapshots() throws Exception {
    assertThat(newLogin).isInstanceOf(Login.Aws.class);
    assertThat(capabilities(newLogin, SECRET_KEY)).containsExactly("read");
  }

  @Test
  void oldSecretIdIsDestroyed() {
    assertThatThrownBy(() -> capabilities(oldLogin, SECRET_KEY))
        .hasMessageContaining("invalid role or secret ID");
  }

  @Test
  void regionAndServerIdAreSigned() throws Exception {
    configure(startSts("eu-west-1"), "eu-west-1", "vault.example.com");
    Login regional =
        new Login.Aws(
            "aws-snapshot",
            Optional.of("snapshot"),
            Optional.of("vault.example.com"),
            Optional.of("eu-west-1"),
            List.of());
    assertThat(capabilities(regional, SECRET_KEY)).containsExactly("read");
  }

  @Test
  void wrongSignatureIsRejected() {
    assertThatThrownBy(() -> capabilities(newLogin, "another-key"))
        .hasMessageContaining("SignatureDoesNotMatch")
        .hasMessageContaining("sts_region")
        .hasMessageNotContainingAny("couldn't reach", "bound_iam_principal_arn");
  }

  @ParameterizedTest
  @CsvSource({
    "400, Throttling, true, STS is throttling",
    "503, ServiceUnavailable, true, unavailable",
    "403, ExpiredToken, true, expired before",
    "403, InvalidClientTokenId, false, sts_region",
    "403, AccessDenied, false, VPC endpoint"
  })
  void errorOfStsDecidesAdviceAndRetry(int status, String code, boolean retries, String advice) {
    MockResponse error =
        new MockResponse.Builder()
            .code(status)
            .setHeader("Content-Type", "text/xml")
            .body("<ErrorResponse>\n<Error>\n<Code>" + code + "</Code></Error></ErrorResponse>")
            .build();
    try (MockWebServer sts = LoopbackServer.start(Optional.empty(), _ -> error)) {
      configure("http://127.0.0.1:" + sts.getPort(), "us-east-1", "");
      assertThatThrownBy(() -> capabilities(newLogin, SECRET_KEY))
          .is(retries ? Explained.TEMPORARY : Explained.PERMANENT)
          .hasMessageContaining(advice)
          .hasMessageNotContaining("bound_iam_principal_arn");
    }
  }

  @Test
  void roleOfAnotherFunctionNamesASharedTerraformProvider() {
    cluster
        .admin()
        .post(
            "auth/aws-snapshot/role/staging",
            Json.of(
                "auth_type",
                "iam",
                "bound_iam_principal_arn",
                ROLE + "-staging",
                "resolve_aws_unique_ids",
                false));
    Login staging =
        new Login.Aws(
            "aws-snapshot", Optional.of("staging"), Optional.empty(), Optional.empty(), List.of());
    assertThatThrownBy(() -> capabilities(staging, SECRET_KEY))
        .is(Explained.PERMANENT)
        .hasMessageContainingAll("bound_iam_principal_arn", "share one Vault provider");
  }

  @Test
  void unreachableStsIsNotBlamedOnTheArn() throws Exception {
    try (RefusingPort closed = new RefusingPort()) {
      configure(closed.address().toString(), "us-east-1", "");
      assertThatThrownBy(() -> capabilities(newLogin, SECRET_KEY))
          .hasMessageContaining("Vault couldn't reach AWS STS")
          .hasMessageNotContaining("bound_iam_principal_arn");
    }
  }

  @Test
  void regionalEndpointAsksForItsRegion() throws Exception {
    configure(startSts("eu-west-1"), "eu-west-1", "");
    assertThatThrownBy(() -> capabilities(newLogin, SECRET_KEY))
        .hasMessageContaining(
            "set sts_region in the Secrets Manager secret to that endpoint's Region")
        .hasMessageNotContaining("GovCloud");
  }

  @Test
  void loginThatTimesOutNamesTheRouteToSts() throws Exception {
    AwsSessionCredentials credentials = AwsSessionCredentials.create("test", SECRET_KEY, "session");
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        VaultClient vault =
            new VaultClient(
                TestVaultClient.settings(List.of(cluster.ca().certificate()), cluster.addresses()),
                aws -> AwsIamLoginRequest.signedBody(aws, credentials, Instant.now()),
                deadline())) {
      configure("http://127.0.0.1:" + silent.getLocalPort(), "us-east-1", "");
      ActiveNode node = vault.findActiveNode();

      assertThatThrownBy(
              () -> vault.withDeadline(Instant.now().plusSeconds(1)).login(node, newLogin))
          .is(Explained.TEMPORARY)
          .hasMessageContaining("timed out. Vault probably can't reach AWS STS")
          .hasMessageContaining("audit devices")
          .hasMessageNotContaining("memory");
    }
  }

  private static List<String> capabilities(Login login, String secretKey) throws Exception {
    AwsSessionCredentials credentials =
        AwsSessionCredentials.create("test", secretKey, "session+token/of=role");
    try (VaultClient vault =
        new VaultClient(
            TestVaultClient.settings(List.of(cluster.ca().certificate()), cluster.addresses()),
            aws -> AwsIamLoginRequest.signedBody(aws, credentials, Instant.now()),
            deadline())) {
      VaultSession session = vault.login(vault.findActiveNode(), login);
      List<String> capabilities = session.readCapabilities("sys/storage/raft/snapshot");
      assertThat(session.revokeOrRenew()).isInstanceOf(SessionEndResult.Revoked.class);
      return capabilities;
    }
  }

  private static void configure(String endpoint, String region, String serverId) {
    cluster
        .admin()
        .post(
            "auth/aws-snapshot/config/client",
            Json.of(
                "sts_endpoint",
                endpoint,
                "sts_region",
                region,
                "iam_server_id_header_value",
                serverId,
                "max_retries",
                0));
  }

  private static String startSts(String region) throws IOException {
    Path script = Repository.file("src/test/python/sts_stub.py");
    Process stub =
        folder.start(
            new ProcessBuilder(
                InstalledTools.localstackPython().toString(),
                script.toString(),
                SECRET_KEY,
                region,
                SESSION));
    return "http://127.0.0.1:" + Integer.parseInt(stub.inputReader().readLine());
  }

  private static Instant deadline() {
    return Instant.now().plusSeconds(60);
  }
}
