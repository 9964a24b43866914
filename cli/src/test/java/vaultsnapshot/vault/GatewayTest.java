package vaultsnapshot.vault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static vaultsnapshot.support.Explained.PERMANENT;
import static vaultsnapshot.support.Explained.TEMPORARY;
import static vaultsnapshot.support.fakes.FakeVault.json;
import static vaultsnapshot.support.fakes.FakeVault.redirect;
import static vaultsnapshot.support.fakes.LoopbackServer.text;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.config.Environment;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.config.VaultSettings;
import vaultsnapshot.core.errors.InputProblems;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.support.Closeables;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;

/** The answers of gateways that nginx doesn't give in {@code GatewayIT}. */
final class GatewayTest {
  private static final String DATA = "/v1/secret/db";
  private static final String TOKEN = "eyJhbGciOi.canary.signature";
  private static final MockResponse FOUND = json(200, "{\"data\":{}}");

  @AutoClose private final Closeables closeables = new Closeables();
  private final FakeVault gateway = closeables.add(FakeVault.startWithoutTls());

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "200 | <html>Sign in, canary</html>",
        "200 | Sign in, canary",
        "401 | {\"message\":\"canary\"}",
        "403 | {\"errors\":[{\"code\":\"canary\"}]}",
        "403 | ''",
        "404 | default backend"
      })
  void gatewaysAnswerIsNeitherASuccessNorVaultsRefusal(int status, String body) {
    gateway.answer("/vault" + DATA, text(status, body));
    LogicalApi api = api("/vault");
    assertThat(
            List.<ThrowingCallable>of(
                () -> api.write("secret/db", Json.of()),
                () -> api.delete("secret/db"),
                () -> api.read("secret/db"),
                () -> api.isReadAllowed("secret/db")))
        .allSatisfy(call ->
            assertThatThrownBy(call)
                .is(PERMANENT)
                .hasMessageContainingAll("doesn't come from Vault", "network.md")
                .hasMessageNotContaining("canary"));
  }

  @Test
  void gatewayIsNamedOnceVaultHasResponded() throws Exception {
    MockResponse page = text(404, "<html>Not found</html>");
    gateway.answer("/vault" + DATA, page, FOUND, page, text(429, "Slow down"));
    LogicalApi api = api("/vault");

    assertThatThrownBy(() -> api.read("secret/db")).hasMessageNotContaining("earlier responses");
    assertThat(api.read("secret/db")).isPresent();
    assertThatThrownBy(() -> api.read("secret/db"))
        .is(PERMANENT)
        .hasMessageContaining("earlier responses at this address did");
    assertThatThrownBy(() -> api.read("secret/db"))
        .hasMessageContaining("the gateway's rate limit");
  }

  @Test
  void redirectToALoginPageIsNamed() {
    gateway.answer("/vault" + DATA, redirect(307, at("/login?state=canary&next=/vault" + DATA)));
    assertThatThrownBy(() -> api("/vault").read("secret/db"))
        .is(PERMANENT)
        .hasMessageContainingAll("a redirect with status 307 to " + gateway.address() + ")")
        .hasMessageNotContaining("canary");
  }

  @Test
  void errorThatRepeatsAHeaderIsRedacted() {
    gateway.answer("/vault" + DATA, FakeVault.error(403, "expired: " + TOKEN));
    assertThatThrownBy(() -> api("/vault").read("secret/db"))
        .hasMessageContaining("expired: (redacted)");
  }

  @Test
  void redirectToTheRootUsesTheConfiguredPath() throws Exception {
    gateway.answer("/vault" + DATA, redirect(307, at(DATA)), FOUND);
    assertThat(api("/vault").read("secret/db")).isPresent();
    assertThat(targets()).containsExactly("/vault" + DATA, "/vault" + DATA);
  }

  @Test
  void redirectTriesThePathOfEachNode() throws Exception {
    gateway.answer("/a" + DATA, redirect(307, at(DATA)));
    gateway.answer("/b" + DATA, redirect(307, at(DATA)));
    gateway.answer("/c" + DATA, FOUND);
    assertThat(api("/a", "/b", "/c").read("secret/db")).isPresent();
    assertThat(targets()).containsExactly("/a" + DATA, "/b" + DATA, "/c" + DATA);
  }

  @Test
  void gatewayWithOnlyStandbysIsNamed() {
    gateway.answer("/vault" + DATA, redirect(307, at(DATA)));
    assertThatThrownBy(() -> api("/vault").read("secret/db"))
        .is(TEMPORARY)
        .hasMessageContainingAll("only standbys respond", "only to the active node");
  }

  @Test
  void otherPathOfTheGatewayGetsNoRequest() {
    gateway.answer("/vault" + DATA, redirect(307, at("/wiki" + DATA)));
    assertThatThrownBy(() -> api("/vault").read("secret/db"))
        .hasMessageContaining("add " + at("/wiki") + " to VAULT_ADDR");
    assertThat(targets()).containsOnly("/vault" + DATA);
  }

  /** Each node can have an ingress of its own. */
  @Test
  void leaderAtAnotherPortGetsTheHeadersAndNoPath() throws Exception {
    FakeVault leader = closeables.add(FakeVault.startWithoutTls()).answer(DATA, FOUND);
    gateway.answer("/vault" + DATA, redirect(307, leader.address() + DATA));
    assertThat(api("/vault").read("secret/db")).isPresent();
    assertThat(leader.requests(DATA).getFirst().getHeaders().get("Proxy-Authorization"))
        .isEqualTo("Bearer " + TOKEN);
  }

  private String at(String path) {
    return gateway.address() + path;
  }

  private List<String> targets() {
    return gateway.requests().stream().map(RecordedRequest::getTarget).toList();
  }

  private LogicalApi api(String... paths) {
    Map<String, String> variables =
        Map.of(
            "VAULT_ADDR",
            Stream.of(paths).map(this::at).collect(Collectors.joining(",")),
            "VAULT_HEADERS",
            Json.of("Proxy-Authorization", "Bearer " + TOKEN).toString());
    VaultSettings settings =
        VaultVariables.readSettings(new Environment(variables, new InputProblems()));
    return LogicalApi.of(
        closeables.add(new TestVaultClient(settings)).client(), new Secret("hvs.token"), "");
  }
}
