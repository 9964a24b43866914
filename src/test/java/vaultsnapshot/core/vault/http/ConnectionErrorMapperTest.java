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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import vaultsnapshot.core.errors.ConnectionHelp;
import vaultsnapshot.core.vault.http.ConnectionErrorMapper.ConnectionProgress;
import vaultsnapshot.support.clients.TestVaultClient;

final class ConnectionErrorMapperTest {
  @ParameterizedTest
  @EnumSource
  void closedConnectionSuggestsAClientCertificateOnlyIfTheServerAskedForOne(
      ConnectionProgress progress) {
    String message =
        explain(VaultOperation.SNAPSHOT, new SocketException("Connection reset"), progress)
            .getMessage();

    assertThat(message.contains("client_cert"))
        .isEqualTo(progress == ConnectionProgress.ASKED_FOR_CERTIFICATE);
  }

  @Test
  void failedKeyExchangeIsNotBlamedOnTheCa() {
    IOException failure =
        new SSLHandshakeException(
            "Could not derive key", new NoSuchAlgorithmException("Unsupported algorithm: Generic"));
    assertThat(explain(VaultOperation.HEALTH, failure, ConnectionProgress.NONE))
        .hasMessageContaining("Unsupported algorithm: Generic")
        .hasMessageNotContaining("certificate");
  }

  @Test
  void timeoutNamesAuditDevicesOnlyIfTheAddressHasResponded() {
    assertThat(
            explain(
                VaultOperation.LOGIN, new SocketTimeoutException(), ConnectionProgress.RESPONDED))
        .hasMessageContaining("audit devices");
    assertThat(explain(VaultOperation.LOGIN, new SocketTimeoutException(), ConnectionProgress.NONE))
        .hasMessageEndingWith("no response within 20 s. " + ConnectionHelp.SEE_TROUBLESHOOTING);
  }

  private static VaultException explain(
      VaultOperation operation, IOException failure, ConnectionProgress progress) {
    URI address = URI.create("https://vault:8200");
    return new ConnectionErrorMapper(
            TestVaultClient.settings(address), address, operation, progress)
        .toException(failure);
  }

  @Test
  void receivedDataIsNotReported() {
    List<IOException> failures =
        List.of(
            new ClientProtocolException("Invalid header: hvs.echoed"),
            new MalformedChunkCodingException("Bad chunk header: hvs.echoed"));

    for (IOException failure : failures) {
      StringWriter trace = new StringWriter();
      explain(VaultOperation.HEALTH, failure, ConnectionProgress.NONE)
          .printStackTrace(new PrintWriter(trace));

      assertThat(trace.toString())
          .contains("the response isn't valid HTTP")
          .doesNotContain("echoed");
    }
  }
}
