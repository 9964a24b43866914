package vaultsnapshot.core.vault.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import org.apache.hc.client5.http.ClientProtocolException;
import org.apache.hc.core5.http.MalformedChunkCodingException;
import org.junit.jupiter.api.Test;
import vaultsnapshot.core.vault.TestVaultClient;

final class ConnectionErrorMapperTest {
  @Test
  void closedConnectionWithoutTlsIsExplained() {
    URI address = URI.create("http://127.0.0.1:8200");
    assertThat(
            ConnectionErrorMapper.explain(
                TestVaultClient.settings(address),
                address,
                VaultRequest.of(VaultOperation.JOIN),
                new SocketException("Connection reset"),
                /* hasResponded= */ false))
        .hasMessageContaining("set VAULT_ADDR to its https:// address");
  }

  @Test
  void failedKeyExchangeIsNotBlamedOnTheCa() {
    IOException failure =
        new SSLHandshakeException(
            "Could not derive key", new NoSuchAlgorithmException("Unsupported algorithm: Generic"));
    assertThat(explain(VaultOperation.HEALTH, failure, /* hasResponded= */ false))
        .hasMessageContaining("Unsupported algorithm: Generic")
        .hasMessageNotContaining("certificate");
  }

  @Test
  void timeoutNamesAuditDevicesOnlyIfTheAddressHasResponded() {
    assertThat(
            explain(VaultOperation.LOGIN, new SocketTimeoutException(), /* hasResponded= */ true))
        .hasMessageContaining("audit devices");
    assertThat(
            explain(VaultOperation.LOGIN, new SocketTimeoutException(), /* hasResponded= */ false))
        .hasMessageEndingWith("no response within 20 s");
  }

  private static VaultException explain(
      VaultOperation operation, IOException failure, boolean hasResponded) {
    URI address = URI.create("https://vault:8200");
    return ConnectionErrorMapper.explain(
        TestVaultClient.settings(address),
        address,
        VaultRequest.of(operation),
        failure,
        hasResponded);
  }

  @Test
  void receivedDataIsNotReported() {
    VaultRequest request = VaultRequest.of(VaultOperation.HEALTH);
    List<IOException> failures =
        List.of(
            new ClientProtocolException("Invalid header: hvs.echoed"),
            new MalformedChunkCodingException("Bad chunk header: hvs.echoed"));

    for (IOException failure : failures) {
      StringWriter trace = new StringWriter();
      URI address = URI.create("https://vault:8200");
      ConnectionErrorMapper.explain(
              TestVaultClient.settings(address),
              address,
              request,
              failure,
              /* hasResponded= */ false)
          .printStackTrace(new PrintWriter(trace));

      assertThat(trace.toString())
          .contains("the response isn't valid HTTP")
          .doesNotContain("echoed");
    }
  }
}
