package vaultsnapshot.vault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import java.util.Optional;
import mockwebserver3.MockResponse;
import mockwebserver3.SocketEffect;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import vaultsnapshot.core.config.Secret;
import vaultsnapshot.core.text.Json;
import vaultsnapshot.core.vault.http.VaultException;
import vaultsnapshot.support.clients.TestVaultClient;
import vaultsnapshot.support.fakes.FakeVault;

final class LogicalApiTest {
  private static final String PATH = "/v1/secret/data/a";

  @AutoClose private final FakeVault node = FakeVault.start();

  @AutoClose private final TestVaultClient client = TestVaultClient.of(node.address());

  @Test
  void onlyVaultSaysThatSecretDoesNotExist() throws Exception {
    assertThat(read(FakeVault.json(404, "{\"errors\":[]}"))).isEmpty();
    assertThat(read(FakeVault.json(404, "{\"data\":{\"data\":null,\"metadata\":{}}}"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          200 | <html>Log in</html>         | doesn't come from Vault
          200 | {"data":{"password":"cut o  | no readable JSON object 'data'
          200 | {"data":null}               | no readable JSON object 'data'
          200 | {"errors":[]}               | no readable JSON object 'data'
          204 | ''                          | no readable JSON object 'data'
          404 | <html>Not found</html>      | doesn't come from Vault
          404 | {"message":"no such route"} | doesn't come from Vault
          403 | {"errors":["denied"]}       | If your token has expired, run 'vault login'
          403 | {"errors":["invalid token"]} | The token has expired
          """)
  void otherAnswersAreErrors(int status, String body, String message) {
    assertThatThrownBy(() -> read(FakeVault.json(status, body)))
        .isInstanceOf(VaultException.class)
        .hasMessageContaining(message);
  }

  @Test
  void incompleteBodyIsAnError() {
    MockResponse incomplete =
        new MockResponse.Builder()
            .body("{\"data\":{}}")
            .setHeader("Content-Length", "100")
            .onResponseEnd(new SocketEffect.CloseSocket())
            .build();
    assertThatThrownBy(() -> read(incomplete)).isInstanceOf(VaultException.class);
  }

  @Test
  void largeSecretIsReadOrRefused() throws Exception {
    assertThat(read(secretOf(31)).orElseThrow().get("a").getAsString()).hasSize(31 << 20);
    assertThatThrownBy(() -> read(secretOf(32)))
        .isInstanceOf(VaultException.class)
        .hasMessageContaining("more than 32 MiB");
  }

  /** Unicode has two forms of ü, and Vault stores them as different paths. */
  @Test
  void pathIsSentUnchanged() throws Exception {
    node.answer("/v1/secret/u%CC%88%20%C3%BC", FakeVault.json(200, "{\"data\":{}}"));
    assertThat(read("secret/u\u0308 \u00fc")).isPresent();
  }

  @Test
  void errorDoesNotRepeatTheWrittenValues() {
    node.answer(
        PATH,
        request -> {
          JsonObject error = new JsonObject();
          error.add("errors", new JsonArray());
          error.getAsJsonArray("errors").add("request blocked: " + FakeVault.body(request));
          return FakeVault.json(400, error.toString());
        });
    JsonObject data =
        Json.parseObject(
                "{\"password\":\"canary\",\"list\":[{\"pin\":4711}],\"quoted\":\"a\\\"b\"}")
            .orElseThrow();
    assertThatThrownBy(() ->
            LogicalApi.of(client.client(), new Secret("t"), "")
                .writeRedacting("secret/data/a", data, data))
        .hasMessageContaining("returned 400")
        .message()
        .doesNotContain("canary", "4711", "a\\\"b");
  }

  private static MockResponse secretOf(int mebibytes) {
    return FakeVault.json(200, "{\"data\":{\"a\":\"" + "x".repeat(mebibytes << 20) + "\"}}");
  }

  private Optional<JsonObject> read(MockResponse answer) throws Exception {
    node.answer(PATH, answer);
    return read("secret/data/a");
  }

  private Optional<JsonObject> read(String path) throws Exception {
    return LogicalApi.of(client.client(), new Secret("t"), "").read(path);
  }
}
