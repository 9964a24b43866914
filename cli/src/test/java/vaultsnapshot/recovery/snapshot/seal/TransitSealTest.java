package vaultsnapshot.recovery.snapshot.seal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import vaultsnapshot.support.fakes.FakeVault;
import vaultsnapshot.support.fakes.RefusingPort;

final class TransitSealTest {
  private static final String DECRYPT = "/seal/v1/transit/decrypt/key";

  /** The first field of a Protocol Buffers message, with 10 bytes. */
  private static final SealedBlob MESSAGE = new SealedBlob("\n\nvault:v1:a".getBytes(UTF_8));

  @AutoClose
  private final FakeVault server =
      FakeVault.startWithoutTls()
          .answer(DECRYPT, FakeVault.json(200, "{\"data\":{\"plaintext\":\"YQ==\"}}"));

  @Test
  void proxyOfTheClusterIsNotUsed() throws IOException {
    try (RefusingPort proxy = new RefusingPort()) {
      Map<String, String> variables =
          Map.of(
              "VAULT_PROXY_ADDR",
              "http://" + proxy.address().getAuthority(),
              "VAULT_TRANSIT_SEAL_ADDR",
              server.address() + "/seal",
              "VAULT_TRANSIT_SEAL_TOKEN",
              "token",
              "VAULT_TRANSIT_SEAL_KEY_NAME",
              "key");

      assertThat(new TransitSeal(variables, _ -> {}).decrypt(MESSAGE, new byte[0])).isPresent();
    }
  }

  @Test
  void serverGetsItsOwnHeadersAndNeverThoseOfTheCluster() throws IOException {
    Map<String, String> variables =
        new HashMap<>(
            Map.of(
                "VAULT_HEADERS", "{\"Cookie\":\"cluster\"}",
                "BAO_HEADERS", "{\"Cookie\":\"cluster\"}",
                "VAULT_TRANSIT_SEAL_ADDR", server.address() + "/seal",
                "VAULT_TRANSIT_SEAL_TOKEN", "token",
                "VAULT_TRANSIT_SEAL_KEY_NAME", "key"));
    new TransitSeal(variables, _ -> {}).decrypt(MESSAGE, new byte[0]);
    variables.put("VAULT_TRANSIT_SEAL_HEADERS", "{\"Cookie\":\"own\"}");
    new TransitSeal(variables, _ -> {}).decrypt(MESSAGE, new byte[0]);

    assertThat(server.requests(DECRYPT))
        .map(request -> request.getHeaders().values("Cookie"))
        .containsExactly(List.of(), List.of("own"));
  }
}
