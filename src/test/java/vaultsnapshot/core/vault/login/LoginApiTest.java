package vaultsnapshot.core.vault.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.PERMANENT;
import static vaultsnapshot.support.Explained.TEMPORARY;
import static vaultsnapshot.support.clients.TestVaultClient.activeNode;
import static vaultsnapshot.support.fakes.FakeVault.error;
import static vaultsnapshot.support.fakes.FakeVault.json;

import com.google.gson.Gson;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.secret.Login;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.RecordedResponses;

final class LoginApiTest {
  private static final String APPROLE = "/v1/auth/approle/login";
  private static final Secret PASSWORD = new Secret("pass-word");
  private static final Login LOGIN =
      new Login.AppRole("approle", "role-1", Optional.of(new Secret("secret-id-1")));

  @AutoClose private final FakeVault node = FakeVault.start();
  @AutoClose private TestVaultClient client = TestVaultClient.of(node.address());

  static Stream<Arguments> requests() {
    return Stream.of(
        Arguments.of(LOGIN, APPROLE, "{\"role_id\":\"role-1\",\"secret_id\":\"secret-id-1\"}"),
        Arguments.of(
            new Login.AppRole("team/approle", "role-1", Optional.empty()),
            "/v1/auth/team/approle/login",
            "{\"role_id\":\"role-1\"}"),
        Arguments.of(
            new Login.Userpass("userpass", "back up/1", PASSWORD),
            "/v1/auth/userpass/login/back%20up%2F1",
            "{\"password\":\"pass-word\"}"),
        Arguments.of(
            new Login.Ldap("ldap", "backup", PASSWORD),
            "/v1/auth/ldap/login/backup",
            "{\"password\":\"pass-word\"}"),
        Arguments.of(
            new Login.Cert("cert", Optional.of("backup")),
            "/v1/auth/cert/login",
            "{\"name\":\"backup\"}"),
        Arguments.of(new Login.Cert("cert", Optional.empty()), "/v1/auth/cert/login", "{}"),
        Arguments.of(
            new Login.Aws(
                "aws", Optional.of("backup"), Optional.empty(), Optional.empty(), List.of()),
            "/v1/auth/aws/login",
            "{\"role\":\"backup\",\"iam_request_headers\":\"e30=\"}"),
        Arguments.of(
            new Login.Jwt("jwt", Optional.of("backup"), new Secret("a.b.c")),
            "/v1/auth/jwt/login",
            "{\"role\":\"backup\",\"jwt\":\"a.b.c\"}"));
  }

  @ParameterizedTest
  @MethodSource("requests")
  void eachMethodSendsDocumentedRequest(Login login, String path, String body)
      throws IOException, InterruptedException {
    node.answer(path, RecordedResponses.answer("approle-login"));
    VaultToken token = client.login(activeNode(node.address()), login);
    assertThat(token.value().value()).isEqualTo(FakeVault.TOKEN);
    assertThat(token.kind()).isEqualTo(VaultToken.Kind.SERVICE);
    RecordedRequest request = node.requests(path).getFirst();
    assertThat(request.getMethod()).isEqualTo("POST");
    assertThat(FakeVault.body(request)).isEqualTo(body);
    assertThat(request.getHeaders().get("X-Vault-Token")).isNull();
  }

  @Test
  void givenTokenIsNotUsed() throws IOException, InterruptedException {
    Login given = new Login.Token(new Secret("hvs.given"));
    VaultToken token = client.login(activeNode(node.address()), given);
    assertThat(token.kind()).isEqualTo(VaultToken.Kind.FROM_USER);
    assertThat(node.requests())
        .singleElement()
        .satisfies(request ->
            assertThat(request.getHeaders().get("X-Vault-Token"))
                .as("a use of the token")
                .isNull());
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 401, 403, 404, 405})
  void refusedLoginIsPermanentFailure(int status) {
    node.answer(APPROLE, error(status, "invalid role or secret ID"));

    assertThatThrownBy(() -> client.login(activeNode(node.address()), LOGIN))
        .is(PERMANENT)
        .hasMessageContaining("returned " + status + ": 'invalid role or secret ID");
    assertThat(node.requests(APPROLE)).hasSize(1);
  }

  @Test
  void rateLimitIsRetryableAfterRequestedPause() {
    MockResponse limited =
        json(429, "{\"errors\":[]}").newBuilder().setHeader("Retry-After", "7").build();
    node.answer(APPROLE, limited);

    assertThatThrownBy(() -> client.login(activeNode(node.address()), LOGIN))
        .isInstanceOfSatisfying(
            VaultException.class,
            failure -> assertThat(failure.retryAfter()).isEqualTo(Duration.ofSeconds(7)))
        .is(TEMPORARY);
    assertThat(node.requests(APPROLE)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"auth\":{\"client_token\":\"\"}} | second factor (MFA)",
        "{\"welcome\":true} | the response has no token"
      })
  void responseWithoutTokenIsPermanentFailure(String body, String reason) {
    node.answer(APPROLE, json(200, body));
    assertThatThrownBy(() -> client.login(activeNode(node.address()), LOGIN))
        .is(PERMANENT)
        .hasMessageContaining(reason);
  }

  @Test
  void batchTokenIsRecognized() throws IOException, InterruptedException {
    node.answer(
        APPROLE,
        json(
            200,
            "{\"auth\":{\"client_token\":\"hvb.1\",\"token_type\":\"batch\",\"num_uses\":0}}"));
    VaultToken token = client.login(activeNode(node.address()), LOGIN);
    assertThat(token.kind()).isEqualTo(VaultToken.Kind.BATCH);
  }

  /**
   * The client also replaces asterisks and cuts long messages. If it did this first, it wouldn't
   * find the changed secret.
   */
  @Test
  void secretInVaultErrorIsRedacted() {
    Login login = new Login.AppRole("approle", "r", Optional.of(new Secret("my*own*secret")));
    String error = "my*own*secret " + "x".repeat(977) + " my*own*secret";
    node.answer(APPROLE, error(400, error));
    assertThatThrownBy(() -> client.login(activeNode(node.address()), login))
        .hasMessageContaining("(redacted) xxx")
        .hasMessageNotContaining("my own")
        .hasMessageNotContaining("my*");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ca\"nary", "ca\\nary", "ca\nnary", "ca<nary", "canary\\", "cänary"})
  void passwordInRepeatedRequestIsRedacted(String password) {
    Login login = new Login.Userpass("userpass", "backup", new Secret(password));
    Gson htmlSafe = new Gson();
    node.answer(
        "/v1/auth/userpass/login/backup",
        request -> {
          String body = FakeVault.body(request);
          String escapedAgain = htmlSafe.toJson(JsonParser.parseString(body));
          return json(
              400,
              htmlSafe.toJson(
                  Map.of(
                      "errors",
                      List.of("refused: " + body, escapedAgain, htmlSafe.toJson(escapedAgain)))));
        });
    assertThatThrownBy(() -> client.login(activeNode(node.address()), login))
        .hasMessageContaining("returned 400")
        .hasMessageNotContaining("nary");
  }

  @Test
  void secretThatEqualsTheNumberOfErrorsDoesntGarbleTheMessage() {
    Login login = new Login.AppRole("approle", "role", Optional.of(new Secret("1")));
    node.answer(APPROLE, error(403, "1 error occurred:\\n\\t* permission denied\\n\\n"));
    assertThatThrownBy(() -> client.login(activeNode(node.address()), login))
        .hasMessageContaining(": 'permission denied'");
  }

  @Test
  void awsSignatureInVaultErrorIsRedacted() {
    node.answer("/v1/auth/aws/login", error(400, "bad e30= here"));
    Login aws =
        new Login.Aws("aws", Optional.of("backup"), Optional.empty(), Optional.empty(), List.of());
    assertThatThrownBy(() -> client.login(activeNode(node.address()), aws))
        .hasMessageContaining("bad (redacted) here")
        .hasMessageNotContaining("e30=");
  }

  /** By default, Vault sends the login to the global endpoint, for which it isn't signed. */
  @Test
  void refusedRegionalAwsLoginNamesVaultsSetting() {
    node.answer("/v1/auth/aws/login", error(400, "error making upstream request"));
    Login aws =
        new Login.Aws(
            "aws", Optional.empty(), Optional.empty(), Optional.of("cn-north-1"), List.of());
    assertThatThrownBy(() -> client.login(activeNode(node.address()), aws))
        .hasMessageContaining(
            "vault write auth/aws/config/client sts_region=cn-north-1 sts_endpoint=https://sts.cn-north-1.amazonaws.com.cn");
  }

  @Test
  void mountWithParentDirectoryIsRefused() {
    Login login = new Login.AppRole("../sys", "role-1", Optional.empty());
    assertThatThrownBy(() -> client.login(activeNode(node.address()), login))
        .is(PERMANENT)
        .hasMessageContaining("'..'");
    assertThat(node.requests()).isEmpty();
  }
}
